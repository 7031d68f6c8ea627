# SPDX-License-Identifier: Apache-2.0
"""deadshare.py DIRECTORY: mounts a file system there that never answers, like a hung NAS. It fails all calls when this process ends."""

import ctypes
import os
import signal
import sys

fuse = os.open("/dev/fuse", os.O_RDWR)
options = f"fd={fuse},rootmode=40000,user_id=0,group_id=0,allow_other"
libc = ctypes.CDLL(None, use_errno=True)
if libc.mount(b"deadshare", os.fsencode(sys.argv[1]), b"fuse", 0, options.encode()):
    sys.exit(os.strerror(ctypes.get_errno()))
signal.pause()
