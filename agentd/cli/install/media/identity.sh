#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# Run as root in a guest of Domus. Each copy of that guest then renews its identity at its first
# boot, before its network starts: see domus-template(7).
set -eu
mkdir -p /usr/local/sbin /etc/systemd/system/sysinit.target.wants
cat >/usr/local/sbin/domus-identity <<'END'
#!/bin/sh
# A guest whose uuid is not the one in /etc/domus-identity is a copy.
set -eu
uuid=$(tr A-F a-f </sys/class/dmi/id/product_uuid)
[ "$uuid" != "$(cat /etc/domus-identity 2>/dev/null)" ] || exit 0
rm -f /etc/ssh/ssh_host_*key /etc/ssh/ssh_host_*key.pub /var/lib/systemd/random-seed \
  /var/lib/dhcp/*.leases /var/lib/dhcpcd/*.lease* /var/lib/dhcpcd/duid /var/lib/dhcpcd/secret \
  /var/lib/NetworkManager/*.lease /var/lib/NetworkManager/secret_key
# A read-only file is a mount: systemd has drawn an id for this boot, and stores it later.
[ ! -w /etc/machine-id ] || echo "$uuid" | tr -d - >/etc/machine-id
[ -L /var/lib/dbus/machine-id ] || rm -f /var/lib/dbus/machine-id
name=$(sed -n 's/^ds=nocloud;.*;h=//p' /sys/class/dmi/id/product_serial | tr _ -)
if [ -n "$name" ]; then
  old=$(sed '1!d; s/[^A-Za-z0-9-].*//' /etc/hostname 2>/dev/null || :)
  [ "${old:-localhost}" = localhost ] ||
    sed -Ei "/^127\./s/([[:blank:]])$old\b/\1${name%%.*}/g" /etc/hosts || :
  echo "$name" >/etc/hostname
  echo "$name" >/proc/sys/kernel/hostname || :
fi
[ ! -x /usr/sbin/sshd ] || ssh-keygen -A
sync
echo "$uuid" >/etc/domus-identity
sync
[ ! -d /run/systemd/system ] || systemctl --no-block try-restart systemd-journald.service
END
chmod 755 /usr/local/sbin/domus-identity
cat >/etc/systemd/system/domus-identity.service <<'END'
[Unit]
Description=Renew the identity of a copied guest
DefaultDependencies=no
After=systemd-remount-fs.service
RequiresMountsFor=/var/lib /usr/local/sbin
Wants=network-pre.target
Before=sysinit.target network-pre.target systemd-random-seed.service cloud-init-local.service
[Service]
Type=oneshot
RemainAfterExit=yes
ExecStart=/usr/local/sbin/domus-identity
END
ln -sf ../domus-identity.service /etc/systemd/system/sysinit.target.wants/
tr A-F a-f </sys/class/dmi/id/product_uuid >/etc/domus-identity
echo "copies of this guest will renew their identity"
