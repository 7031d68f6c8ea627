# SPDX-License-Identifier: Apache-2.0
# The routes of the HTTPS API, and all that parses a request; no I/O.
ROOMS += rest
rest.dir := agentd/webd/rest
rest.may := base proto
rest.pkg := jansson
rest.units := rest
test_rest.may := cli
