# SPDX-License-Identifier: Apache-2.0
# Fuzzing with clang's libFuzzer (packaging/deps.sh install fuzz). What it finds, and what it learns, goes to BUILD/fuzz; an input that
# broke something belongs into tests/fuzz/rules, storage, load or web, which the unit test fuzz goes through.
#	make fuzz [FUZZ_SECONDS=60] [SEED=n]
ROOMS += fuzz
fuzz.dir := tests/fuzz
fuzz.may := base policy storage crowd hypervisor history inventory qemu proto rest backup_writer
fuzz.pkg := jansson
fuzz.units := fuzz

FUZZ_SECONDS ?= 60
FUZZ := $(BUILD)/fuzz
.PHONY: fuzz fuzz-program
# An empty vector is walked from NULL to NULL + 0, of which clang's sanitizer complains and gcc's does not.
# Only clang warns of rows of a table that leave their last members zero.
FUZZ_CFLAGS := -O1 -g -fsanitize=fuzzer-no-link -fno-sanitize=pointer-overflow -Wno-missing-field-initializers
fuzz-program:
	@packaging/deps.sh install fuzz
	+@$(MAKE) --no-print-directory FUZZING=1 SAN=1 CC=clang-22 BUILD=$(FUZZ) CFLAGS="$(FUZZ_CFLAGS)" \
		LDFLAGS=-fsanitize=fuzzer $(FUZZ)/san/bin/domus-fuzz-rules

fuzz: fuzz-program
	@mkdir -p $(FUZZ)/corpus $(FUZZ)/images $(FUZZ)/load $(FUZZ)/web
	FUZZ=web $(FUZZ)/san/bin/domus-fuzz-rules -max_total_time=$(FUZZ_SECONDS) -seed=$(or $(SEED),0) -max_len=2000 -timeout=10 \
		-artifact_prefix=$(FUZZ)/ -print_final_stats=1 $(FUZZ)/web tests/fuzz/web
	FUZZ=load $(FUZZ)/san/bin/domus-fuzz-rules -max_total_time=$(FUZZ_SECONDS) -seed=$(or $(SEED),0) -max_len=6000 -timeout=10 \
		-artifact_prefix=$(FUZZ)/ -print_final_stats=1 $(FUZZ)/load tests/fuzz/load
	FUZZ=storage $(FUZZ)/san/bin/domus-fuzz-rules -max_total_time=$(FUZZ_SECONDS) -seed=$(or $(SEED),0) -max_len=6000 -timeout=10 \
		-artifact_prefix=$(FUZZ)/ -print_final_stats=1 $(FUZZ)/images tests/fuzz/storage
	$(FUZZ)/san/bin/domus-fuzz-rules -max_total_time=$(FUZZ_SECONDS) -seed=$(or $(SEED),0) -max_len=2000 -timeout=10 -dict=tests/fuzz/rules.dict \
		-artifact_prefix=$(FUZZ)/ -print_final_stats=1 $(FUZZ)/corpus tests/fuzz/rules tests/golden/policy

ifdef FUZZING
PROGRAMS += domus-fuzz-rules
domus-fuzz-rules.main := tests/fuzz/main.c
domus-fuzz-rules.may := base policy storage fuzz
endif
