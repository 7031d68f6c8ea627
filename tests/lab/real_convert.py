# SPDX-License-Identifier: Apache-2.0
"""The real virt-v2v converts a Debian whose initramfs has no virtio driver."""

import shutil
from pathlib import Path

import debroot
from clusterkit import Cluster
from guestfskit import lend_package_database
from installkit import BOOT_S, cloud_image
from labkit import wait_for

PACKAGES = "linux-image-cloud-amd64,initramfs-tools,grub2-common,grub-pc-bin,zstd"
ARGUMENTS = "console=ttyS0 mitigations=off no_timer_check init=/report"
FILES = {
    "etc/initramfs-tools/conf.d/few": "MODULES=list\n",
    "etc/fstab": "/dev/sda1 / ext4 defaults 0 0\n",
    "etc/default/grub": f'GRUB_TIMEOUT=0\nGRUB_TERMINAL=console\nGRUB_CMDLINE_LINUX="{ARGUMENTS}"\n',
    "boot/grub/grub.cfg": f"linux /vmlinuz root=/dev/sda1 {ARGUMENTS}\ninitrd /initrd.img\nboot\n",
    "report": "#!/bin/sh\ngrep ' / ' /proc/mounts >/dev/vdb; sync; exec sleep infinity\n",
}
VMX = """config.version = "8"
virtualHW.version = "14"
displayName = "old"
memSize = "512"
scsi0.present = "TRUE"
scsi0:0.present = "TRUE"
scsi0:0.fileName = "old.vmdk"
scsi0:1.present = "TRUE"
scsi0:1.fileName = "data-flat.vmdk"
ethernet0.present = "TRUE"
ethernet0.virtualDev = "vmxnet3"
"""


def make_image(folder: Path) -> None:
    root, files = folder / "root", folder / "files"
    for name, text in FILES.items():
        (files / name).parent.mkdir(parents=True, exist_ok=True)
        (files / name).write_text(text)
    (files / "report").chmod(0o755)
    debroot.run("unshare", "--mount", "mmdebstrap", "--mode=root", "--variant=minbase", f"--include={PACKAGES}", "--dpkgopt=force-unsafe-io",
                f"--essential-hook=sync-in {files}/etc /etc", f"--customize-hook=sync-in {files} /", "bookworm", root)
    assert "virtio_blk" not in debroot.run("lsinitramfs", *root.glob("boot/initrd.img-*"))
    shutil.copytree("/usr/lib/grub/i386-pc", root / "boot/grub/i386-pc")
    cloud_image.make_disk(root, folder / "disk")
    debroot.run("qemu-img", "convert", "-O", "vmdk", folder / "disk", folder / "old.vmdk")
    shutil.rmtree(root)
    (folder / "disk").unlink()


def test_a_guest_of_vmware_boots_from_virtio(make_lab, build: Path) -> None:
    image = debroot.cached(build / "cache/convert", (PACKAGES, FILES), make_image) / "old.vmdk"
    cluster = Cluster(make_lab(1))
    cluster.form()
    srv = cluster.lab.folder / "srv"
    lend_package_database(cluster.node("n1"))
    shutil.copy(image, srv)
    (srv / "data-flat.vmdk").write_bytes(bytes(1 << 20))
    (srv / "old.vmx").write_text(VMX)
    done = cluster.node("n1").exec("domus", "guest", "create", "/srv/old.vmx", "--import", "--convert", "--bridge", "br0", timeout=3600)
    print(done.stdout, done.stderr)
    spec = cluster.guest("old")["spec"]
    assert spec["nics"][0].get("model", "virtio") == "virtio"
    data = cluster.disk(spec["disks"][1]["volume"])
    wait_for(lambda: data.read_bytes().startswith(b"/dev/vda1 / ext4"), BOOT_S, "the guest has not booted", 1)
