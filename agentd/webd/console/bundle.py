#!/usr/bin/python3
# SPDX-License-Identifier: Apache-2.0
"""Builds the console for domus-webd: bundle.py OPENAPI.JSON NODE_LIBS NOVNC DIRECTORY.

DIRECTORY gets each file, plain and gzipped, and files.inc, which embeds them in serve/files.c.
"""

from __future__ import annotations

import gzip
import json
import os
import shutil
import subprocess
import sys
from pathlib import Path

SOURCE = Path(__file__).parent
TYPES = {".html": "text/html; charset=utf-8", ".css": "text/css", ".js": "text/javascript"}


def write_routes(description: Path, target: Path) -> None:
    """What api/routes.ts needs of the description, which is too large for a first view."""
    routes = {}
    for path, item in json.loads(description.read_text())["paths"].items():
        for verb, operation in item.items():
            headers = [parameter["$ref"].rpartition("/")[2] for parameter in operation["parameters"] if "$ref" in parameter]
            routes[operation["operationId"]] = {"verb": verb.upper(), "path": path, "role": operation["x-role"], "headers": headers,
                                                "command": operation.get("x-command"), "words": operation.get("x-words")}
    target.write_text(json.dumps(routes))


def run_esbuild(libraries: Path, novnc: Path, out: Path) -> None:
    """xterm's style sheet has moved between Debian 12 and 13."""
    aliases = {"novnc": novnc / "core/rfb.js", "xterm-style": min(libraries.glob("xterm/*/xterm.css")), "routes": out / "routes.json"}
    subprocess.run(["esbuild", str(SOURCE / "main.tsx"), "--bundle", "--minify", "--splitting", "--format=esm", "--target=es2022", "--jsx=automatic",
                    "--log-level=warning", '--define:process.env.NODE_ENV="production"', "--entry-names=[name]-[hash]", f"--outdir={out}/site/assets",
                    *(f"--alias:{name}={path.absolute()}" for name, path in aliases.items())], env=os.environ | {"NODE_PATH": str(libraries)}, check=True)


def write_index(site: Path) -> None:
    """It names the shared chunks too, which saves the browser a round trip."""
    tags = {"main-*.css": '<link rel="stylesheet" href="/{}">', "chunk-*.js": '<link rel="modulepreload" href="/{}">',
            "main-*.js": '<script type="module" src="/{}"></script>'}
    lines = [tag.format(path.relative_to(site)) for pattern, tag in tags.items() for path in sorted(site.glob(f"assets/{pattern}"))]
    (site / "index.html").write_text((SOURCE / "index.html").read_text().replace("<!-- assets -->", "\n".join(lines)))


def write_list(site: Path, target: Path) -> None:
    """index.html is the first."""
    arrays, rows = [], []
    for number, path in enumerate([site / "index.html", *sorted(site.glob("assets/*"))]):
        Path(f"{path}.gz").write_bytes(gzip.compress(path.read_bytes(), mtime=0))
        forms = {f"plain{number}": path, f"gzip{number}": Path(f"{path}.gz")}
        arrays += [f'static const unsigned char {name}[] = {{\n#embed "{file.relative_to(target.parent)}"\n}};\n' for name, file in forms.items()]
        spans = ", ".join(f"{{ {name}, sizeof({name}) }}" for name in forms)
        rows.append(f'\t{{ "/{path.relative_to(site)}", "{TYPES[path.suffix]}", {spans} }},\n')
    target.write_text("".join([*arrays, "static const struct file files[] = {\n", *rows, "};\n"]))


def main(description: Path, libraries: Path, novnc: Path, out: Path) -> None:
    shutil.rmtree(out, ignore_errors=True)
    out.mkdir(parents=True)
    write_routes(description, out / "routes.json")
    run_esbuild(libraries, novnc, out)
    write_index(out / "site")
    write_list(out / "site", out / "files.inc")


if __name__ == "__main__":
    main(*map(Path, sys.argv[1:]))
