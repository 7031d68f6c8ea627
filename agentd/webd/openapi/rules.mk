# SPDX-License-Identifier: Apache-2.0
# The OpenAPI description is made at build time, since it needs the command line's tables.
ROOMS += openapi
openapi.dir := agentd/webd/openapi
openapi.may := base proto rest client cli
openapi.pkg := jansson

PROGRAMS += domus-openapi
domus-openapi.main := agentd/webd/openapi/main.c
domus-openapi.may := base proto rest openapi
$(B)/made/openapi.json: agentd/webd/openapi/schemas.json $(B)/bin/domus-openapi
	@mkdir -p $(@D)
	$(Q)$(B)/bin/domus-openapi <$< >$@
