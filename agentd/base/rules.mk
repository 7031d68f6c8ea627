# SPDX-License-Identifier: Apache-2.0
ROOMS += base
base.dir := agentd/base
base.pkg := glib-2.0 jansson libqb
base.cflags := -Wconversion
base.pure := err.c mem.c vec.c buf.c map.c table.c utf8.c saved.c meant.c id.c wire.c jsonw.c record.c record_json.c timers.c venv.c url.c
base.adapters := loop.c log.c child.c
base.units := err mem vec buf map table env id wire jsonw loop child resident log lock zoneinfo url net_disk
