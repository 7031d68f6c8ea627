# SPDX-License-Identifier: Apache-2.0
ROOMS += webd
webd.dir := agentd/webd
webd.inner := serve
webd.may := base proto rest
webd.pkg := jansson libmicrohttpd openssl
webd.libs := -lwslay
webd.adapters := %

PROGRAMS += domus-webd
domus-webd.main := agentd/webd/main.c
domus-webd.may := base proto rest webd
domus-webd.install := sbin
MANUALS += agentd/webd/domus-webd.8.scd

# It embeds these files.
$(B)/obj/agentd/webd/serve/files.o: private MADE_CFLAGS := --embed-dir=$(B)/made
$(B)/obj/agentd/webd/serve/files.o: $(B)/made/openapi.json $(B)/made/console/files.inc

.PHONY: install-monitoring
install: install-monitoring
install-monitoring:
	install -D -m 0644 -t $(DESTDIR)$(PREFIX)/share/domus/monitoring agentd/webd/monitoring/*
