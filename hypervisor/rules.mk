# SPDX-License-Identifier: Apache-2.0
ROOMS += hypervisor
hypervisor.dir := hypervisor
hypervisor.may := base
hypervisor.pkg := jansson libcrypto
hypervisor.adapters := qmp_conn.c qemu.c qemu_create.c qemu_disk.c qemu_copy.c qemu_watch.c \
	qemu_adopt.c qemu_incoming.c qemu_migrate.c qemu_taps.c qemu_room.c qemu_console.c qemu_port.c qemu_left.c \
	stream_in.c stream_out.c qemu_flush.c qemu_wake.c qemu_words.c
hypervisor.units := spec qmp accel qemu_argv qemu_record tcp_left qemu_proc qemu_room qemu_tap qemu qemu_copy qemu_move qemu_sleep stream hyp_sim
MANUALS += hypervisor/hypervisor.7.scd
hypervisor.adapters += qemu_keep.c qemu_visit.c qemu_ping.c qemu_usage.c
hypervisor.units += keys
hypervisor.adapters += qemu_change.c qemu_wire.c qemu_state.c qemu_offers.c qemu_relock.c
hypervisor.units += machines qemu_ladder
MANUALS += hypervisor/guest.5.scd

hypervisor.adapters += qemu_home.c qemu_lend.c qemu_way.c qemu_ladder.c qemu_carry.c stream_cut.c qemu_relay.c qemu_slice.c
PROGRAMS += domus-launch
domus-launch.main := hypervisor/launch/main.c
domus-launch.may := base hypervisor
domus-launch.install := sbin
unit golden: $(B)/bin/domus-launch
