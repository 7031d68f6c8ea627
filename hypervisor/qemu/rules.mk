# SPDX-License-Identifier: Apache-2.0
ROOMS += qemu
qemu.dir := hypervisor/qemu
qemu.inner := machine migration
qemu.may := base hypervisor spec net
qemu.pkg := jansson
qemu.adapters := chain_open.c qmp_conn.c qemu.c qemu_adopt.c qemu_backup_worker.c qemu_change.c qemu_console.c qemu_converge.c qemu_copy.c \
	qemu_create.c qemu_disk.c qemu_fd_pass.c qemu_flush.c qemu_guest_query.c qemu_home.c qemu_incoming.c qemu_left.c \
	qemu_migrate.c qemu_mirror.c qemu_mirror_plan.c qemu_offers.c qemu_parameters.c qemu_pci.c qemu_ping.c qemu_port.c qemu_quiesce.c qemu_relay.c qemu_relock.c qemu_slice.c qemu_state.c \
	qemu_stderr.c qemu_storage_migration.c qemu_taps.c qemu_thin_grow.c qemu_tunnel.c qemu_usage.c qemu_wake.c qemu_watch.c qemu_wire.c
qemu.units := qmp qga accel machines qemu qemu_argv qemu_copy qemu_ladder qemu_move qemu_proc qemu_record qemu_room qemu_sleep

PROGRAMS += domus-launch
domus-launch.main := hypervisor/qemu/launch/main.c
domus-launch.may := base qemu
domus-launch.install := sbin
unit golden: $(B)/bin/domus-launch

PROGRAMS += domus-relay
domus-relay.main := hypervisor/qemu/relay/main.c
domus-relay.may := base qemu net
domus-relay.install := sbin
