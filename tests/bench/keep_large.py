# SPDX-License-Identifier: Apache-2.0
"""Migrations of a guest of 2 GiB with half its memory in use: by Domus with and without encryption, and by `virsh migrate --tls`, in turns.

The guest is idle, or rewrites 16 MiB each second. Each time is that of the whole command.
"""

from __future__ import annotations

import os
import statistics
import sys
from pathlib import Path

sys.path[:0] = [str(Path(__file__).parents[1] / "lab"), str(Path(__file__).parents[1])]

import figures  # noqa: E402
from bench_ocf import DOMAIN, WithLibvirt  # noqa: E402
from clusterkit import Cluster  # noqa: E402
from guest import kernel  # noqa: E402
from host_memory import touch_free_memory  # noqa: E402
from keep_migrate import total  # noqa: E402
from labkit import Lab, wait_for  # noqa: E402
from shellkit import INIT, initrd  # noqa: E402

RUNS = int(os.environ.get("RUNS") or 7)
FILL = b"""mkdir /m; mount -t tmpfs -o size=1100m none /m; head -c 16777216 /dev/urandom >/m/0
for n in $(seq 63); do cp /m/0 /m/$n; done
echo full | dd of=/dev/vda conv=fsync
while sleep 1; do ! grep -q writing /proc/cmdline || dd if=/m/0 of=/m/1 bs=1M conv=notrunc 2>/dev/null; done
"""
CERTIFICATES = """set -e; mkdir /srv/pki; cd /srv/pki
new() { name=$1; shift; openssl req -x509 -newkey rsa:2048 -nodes -subj /CN=$name -keyout $name-key.pem -out $name-cert.pem "$@"; }
new ca
for end in server client; do new $end -CA ca-cert.pem -CAkey ca-key.pem -addext basicConstraints=CA:FALSE -addext subjectAltName=DNS:n1,DNS:n2; done
"""


def set_up(cluster: Cluster) -> None:
    lab = cluster.lab
    (lab.folder / "vmlinux").symlink_to(lab.build / "guest/vmlinux")
    with initrd(lab.build, lab.folder / "initrd.img", False).open("ab") as out:
        out.writelines((kernel.cpio_entry(1000, "init", 0o100755, INIT.partition(b"ip addr")[0] + FILL), kernel.cpio_entry(1001, "TRAILER!!!", 0)))
    lab.nodes[0].shell(CERTIFICATES)
    for node in lab.nodes[:2]:
        WithLibvirt(cluster).start_libvirt(node, 'migrate_tls_x509_cert_dir="/srv/pki"')


def start_both(cluster: Cluster, load: str) -> None:
    folder, cmdline = cluster.lab.folder, f"console=ttyS0 quiet {load}"
    cluster.define(load, memory_mib=2048, initrd=str(folder / "initrd.img"), cmdline=cmdline)
    cluster.ask("guest", "start", load, "--on", "n1")
    (folder / "srv/peer.raw").write_bytes(bytes(1 << 20))
    (folder / "srv/peer.xml").write_text(DOMAIN.format(guest=folder, cmdline=cmdline).replace(">128<", ">2048<"))
    cluster.node("n1").exec("virsh", "create", "/srv/peer.xml")
    for disk in (cluster.disk(load), folder / "srv/peer.raw"):
        wait_for(lambda: disk.read_bytes().startswith(b"full"), 600, "a guest does not fill its memory", 0.5)


def measure(cluster: Cluster, load: str) -> dict[str, list[float]]:
    n1, n2 = source, target = cluster.lab.nodes[:2]
    found: dict[str, list[float]] = {"total": [], "plain_total": [], "virsh_tls_total": []}
    start_both(cluster, load)
    for run in range(RUNS):
        for name, node in zip(("total", "plain_total")[::-1 if run % 2 else 1], (n2, n1)):
            touch_free_memory()
            found[name].append(total(lambda: n1.exec("domus", "guest", "migrate", load, node.name, *["--plain"] * (name != "total"))))
        uri = f"qemu+tcp://{target.name}/system"
        touch_free_memory()
        found["virsh_tls_total"].append(total(lambda: source.exec("virsh", "migrate", "--live", "--unsafe", "--tls", "peer", uri)))
        source, target = target, source
    source.exec("virsh", "destroy", "peer")
    cluster.ask("guest", "stop", load, "--now")
    return found


def write(build: Path, prefix: str, found: dict[str, list[float]]) -> None:
    median = {name: statistics.median(values) for name, values in found.items()}
    summed = {f"{prefix}_{name}_ms": {"value": round(median[name]), "unit": "ms", "runs": RUNS, "min": round(min(values)), "max": round(max(values))}
              for name, values in found.items()}
    for name, peer in (("tls_cost", "plain_total"), ("ratio_virsh_tls", "virsh_tls_total")):
        summed[f"{prefix}_{name}"] = {"value": round(median["total"] / median[peer], 2), "unit": ": 1", "runs": RUNS}
    print(*(f"{name:42} {one}" for name, one in summed.items()), sep="\n", flush=True)
    figures.write(build, "keep", summed)


def main() -> None:
    cluster = Cluster(Lab(f"keep-{os.getpid()}"))
    try:
        cluster.lab.up(3)
        cluster.form()
        set_up(cluster)
        for load, prefix in (("idle", "migrate.large"), ("writing", "migrate.large_writing")):
            write(cluster.lab.build, prefix, measure(cluster, load))
    finally:
        cluster.lab.down()


if __name__ == "__main__":
    main()
