# SPDX-License-Identifier: Apache-2.0
# The rooms after engine: what engine.h shows of itself.
ROOMS += repository
repository.dir := agentd/daemon/repository
repository.may := base policy engine hypervisor spec guard cluster storage fence
repository.pkg := jansson libcrypto
repository.adapters := %
