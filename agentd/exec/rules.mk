# SPDX-License-Identifier: Apache-2.0
ROOMS += exec
exec.dir := agentd/exec
exec.may := base policy storage hypervisor spec fence
exec.adapters := incarnation.c
exec.units := incarnation exec_lock exec_volumes exec_devices place marks
test_incarnation.may := qemu
test_exec_lock.may := arena
test_exec_volumes.may := arena
test_exec_devices.may := arena
test_place.may := arena
test_marks.may := arena
exec.units += levels
test_levels.may := arena
exec.units += pulse
test_pulse.may := arena
exec.units += copy_report
