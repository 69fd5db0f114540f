# SPDX-License-Identifier: Apache-2.0
"""Hooks of mkdocs. They show tables as GitHub does, keep the site small, and let file:// search.

A page from file:// may neither fetch the search index nor start a worker from a file. So
search/offline.js has both as data, and only such a page loads it.
"""

import json
import re
import shutil
from pathlib import Path

from mkdocs.utils import get_relative_url

# mkdocs-material 8 reads __search.index. Version 9 loads search_index.js, and reads __index.
OFFLINE = """var __index = %s, __search = {index: Promise.resolve(__index)};
Worker = class extends Worker {
    constructor() { super(URL.createObjectURL(new Blob([%s]))); }
};
"""
LOADER = """<script>if (location.protocol === "file:") document.write('<script src="%s"><\\/script>')</script>"""


def on_page_content(html, **_):
    """GitHub needs a backslash before a | in a table's code. mkdocs would show it."""
    return re.sub(r"<td>.*", lambda cell: cell[0].replace("\\|", "|"), html)


def on_post_page(output, page, **_):
    loader = LOADER % get_relative_url("search/offline.js", page.url)
    return output.replace("</head>", loader + "</head>", 1)


def on_post_build(config):
    site = Path(config["site_dir"])
    index = (site / "search/search_index.json").read_text("utf-8")
    (worker,) = site.glob("assets/javascripts/workers/search.*.js")
    offline = OFFLINE % (index, json.dumps(worker.read_text("utf-8")))
    (site / "search/offline.js").write_text(offline, "utf-8")
    (site / "search/search_index.js").write_text("// offline.js has the index.\n", "utf-8")

    # The search needs these only for other languages than English.
    shutil.rmtree(site / "assets/javascripts/lunr")
    for unused in [*site.rglob("*.map"), *site.glob("sitemap.*"), site / "site/hooks.py", site / "site/mkdocs.yml"]:
        unused.unlink()
    shutil.rmtree(site / "site/__pycache__", ignore_errors=True)
