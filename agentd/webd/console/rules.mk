# SPDX-License-Identifier: Apache-2.0
# The web console is bundled from the distribution's libraries, and built into domus-webd.

# The first holds react, react-dom, scheduler and xterm.
NODE_LIBS ?= /usr/share/nodejs
NOVNC ?= /usr/share/novnc

$(B)/made/console/files.inc: $(B)/made/openapi.json $(shell find agentd/webd/console)
	$(if $(V),,@echo "  WEB  $(@D)")
	$(Q)$(PYTHON) agentd/webd/console/bundle.py $< $(NODE_LIBS) $(NOVNC) $(@D)
