# SPDX-License-Identifier: Apache-2.0
ROOMS += spec
spec.dir := hypervisor/spec
spec.may := base
spec.pkg := jansson
spec.units := spec spec_vhost
test_spec.may := hypervisor
MANUALS += hypervisor/spec/guest.5.scd
