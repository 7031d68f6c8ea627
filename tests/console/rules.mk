# SPDX-License-Identifier: Apache-2.0
# The web console's checks. Their tools come from npm, since Debian's are too old; the product needs none of them.
#	make check-console [K=word] [ONLY=pattern]	the browser tests that CI leaves out, and BUILD/pictures of every view
#	make picture					docs/overview.png
#	make demo-web [PORT=N]				three nodes with guests, and their console on the loopback
.PHONY: lint-console format-console check-console picture demo-web

export NODE_MODULES := $(abspath $(BUILD))/npm/node_modules
NPM_TOOLS := $(BUILD)/npm/node_modules/.package-lock.json
$(NPM_TOOLS): tests/console/package.json tests/console/package-lock.json
	@install -D -m 0644 -t $(BUILD)/npm $^
	@npm ci --loglevel error --engine-strict --ignore-scripts --no-audit --prefix $(BUILD)/npm >/dev/null

$(B)/made/openapi.d.ts: $(B)/made/openapi.json $(NPM_TOOLS)
	@$(NODE_MODULES)/.bin/openapi-typescript $< --empty-objects-unknown -o $@ >/dev/null

PRETTIER := $(NODE_MODULES)/.bin/prettier --log-level warn --print-width 160 'agentd/webd/console/**/*.{ts,tsx}' 'tests/console/*.js'
lint: lint-console
lint-console: $(B)/made/openapi.d.ts
	@echo '{ "extends": "$(CURDIR)/tests/lint/tsconfig.json" }' >$(BUILD)/console-types.json
	@$(NODE_MODULES)/typescript7/bin/tsc --strict -p $(BUILD)/console-types.json
	@NODE_PATH=$(NODE_MODULES) $(NODE_MODULES)/.bin/eslint --max-warnings 0 -c tests/lint/eslint.config.cjs agentd/webd/console tests/console
	@$(PRETTIER) --check

format-console: $(NPM_TOOLS)
	@$(PRETTIER) --write

check-lab check-web bench-web: $(NPM_TOOLS)

check-console: deps
	+@$(MAKE) -s --no-print-directory all $(LAB_NEEDS) $(NPM_TOOLS)
	@BUILD=$(abspath $(B)) $(PYTHON) -m pytest -q -p no:cacheprovider \
		--basetemp=$(abspath $(B))/pytest-console $(if $K,-k "$K") tests/lab/real_console.py

picture:
	+@$(MAKE) --no-print-directory check-console K=test_pictures ONLY=README
	cp $(B)/pictures/README.png docs/overview.png

demo-web: deps
	+@$(MAKE) -s --no-print-directory all $(LAB_NEEDS)
	@BUILD=$(abspath $(B)) $(PYTHON) tests/lab/demo_web.py
