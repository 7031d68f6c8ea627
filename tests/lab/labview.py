# SPDX-License-Identifier: Apache-2.0
"""Shows a directory of a place's own kernel on this machine, by FUSE: labview.py PLACE_FOLDER INNER_DIRECTORY MOUNT_POINT.

So a test reads and writes a NAS's files as its administrator would, behind the clients' backs. Nothing is cached, and no lock is passed on.
"""

from __future__ import annotations

import errno
import stat
import sys
from pathlib import Path

from fusepy import FUSE, FuseOSError, Operations

from labproc import is_alive, read_life
from labwire import Wire

UNCACHED = {"attr_timeout": 0, "entry_timeout": 0, "negative_timeout": 0, "direct_io": True, "big_writes": True, "use_ino": True, "hard_remove": True}
ANSWER_S = 120


class View(Operations):
    use_ns = True

    def __init__(self, folder: Path, top: str) -> None:
        self.folder, self.top = folder, top
        self.life, self.wire = None, None

    def while_off(self, name: str, arguments: tuple):
        """The directory is empty then, and takes nothing."""
        if arguments[0] == f"{self.top}/" and name in ("lstat", "listdir"):
            return {"st_mode": stat.S_IFDIR | 0o555, "st_nlink": 2, "st_ino": 1} if name == "lstat" else []
        raise FuseOSError(errno.ENOENT if name == "lstat" else errno.EHOSTDOWN)

    def call(self, name: str, *arguments: object):
        life = read_life(self.folder)
        if not is_alive(life):
            return self.while_off(name, arguments)
        try:
            wire, self.wire = self.wire if life == self.life and self.wire else Wire.to(life.pid, ANSWER_S), None
            code, result = wire.exchange(name, *arguments)
        except OSError as error:
            raise FuseOSError(errno.EHOSTDOWN) from error
        self.life, self.wire = life, wire
        if code:
            raise FuseOSError(code)
        return result

    def at(self, name: str, path: str, *arguments: object):
        return self.call(name, self.top + path, *arguments)

    def getattr(self, path, fh=None):
        return self.at("lstat", path)

    def readdir(self, path, fh):
        """The C library skips an entry whose inode number is 0."""
        return [(name, {"st_ino": 1}, 0) for name in (".", "..", *self.at("listdir", path))]

    def readlink(self, path):
        return self.at("readlink", path)

    def statfs(self, path):
        return self.at("statvfs", path)

    def read(self, path, size, offset, fh):
        return self.at("read", path, size, offset)

    def write(self, path, data, offset, fh):
        return self.at("write", path, data, offset)

    def create(self, path, mode, fi=None):
        return self.at("create", path, mode) or 0

    def mkdir(self, path, mode):
        self.at("mkdir", path, mode)

    def mknod(self, path, mode, dev):
        self.at("mknod", path, mode, dev)

    def rmdir(self, path):
        self.at("rmdir", path)

    def unlink(self, path):
        self.at("unlink", path)

    def chmod(self, path, mode):
        self.at("chmod", path, mode)

    def chown(self, path, uid, gid):
        self.at("lchown", path, uid, gid)

    def truncate(self, path, length, fh=None):
        self.at("truncate", path, length)

    def utimens(self, path, times=None):
        self.at("utime", path, times)

    def fsync(self, path, datasync, fh):
        self.at("fsync", path)

    def rename(self, old, new):
        self.at("rename", old, self.top + new)

    def link(self, target, source):
        self.at("link", source, self.top + target)

    def symlink(self, target, source):
        self.call("symlink", source, self.top + target)


if __name__ == "__main__":
    FUSE(View(Path(sys.argv[1]), sys.argv[2]), sys.argv[3], foreground=True, nothreads=True, fsname="labview", **UNCACHED)
