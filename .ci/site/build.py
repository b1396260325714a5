# SPDX-License-Identifier: Apache-2.0
"""Writes the manual as a site that needs no server and no network. `.ci/manual` runs this program."""

from __future__ import annotations

import argparse
import json
import shutil
import sys
from collections.abc import Iterable
from html import escape
from pathlib import Path
from string import Template

import interfaces
import javadoc
from pages import Page, relative, render, site_path

HERE = Path(__file__).resolve().parent
ROOT = HERE.parent.parent
# For equal matches, the search prefers the pages for users, and among them the written ones.
SEARCH_WEIGHTS = {"internals/": 0.4, "changelog": 0.3, "index": 0.3, "api/grpc": 0.3, "api/": 0.5, "reference/cli": 0.7}
SEARCH_PAGE = '# Search\n\n<p id="summary" role="status">The search needs JavaScript.</p>\n<ol id="results"></ol>'


def build(site: Path, openapi: Path, libraries: dict[str, Path]) -> int:
    """Write the site into a new directory, and return the number of its pages."""
    api = json.loads(openapi.read_text("utf-8"))
    shutil.copytree(ROOT / "docs", site, ignore=shutil.ignore_patterns("*.md"))
    types = [page for name, jar in libraries.items() for page in javadoc.unpack(jar, site, f"api/{name}")]
    files = [*sorted(ROOT.glob("docs/**/*.md")), ROOT / "CHANGELOG.md"]
    written = {file.relative_to(ROOT).as_posix(): file.read_text("utf-8") for file in files}
    generated = {
        "api/java.md": ["# Javadoc", *(f"- [{name}]({name}/index.html)" for name in libraries)],
        "api/python.md": interfaces.python(ROOT / "integrations/python/src"),
        "api/nodejs.md": interfaces.nodejs(ROOT / "integrations/nodejs/index.d.ts"),
        "api/http.md": interfaces.http(api),
        "api/grpc.md": interfaces.grpc(ROOT / "proto/src/main/proto/muster/v1"),
    }
    sources = written | {source: "\n\n".join(paragraphs) for source, paragraphs in generated.items()}
    java_types = {page.title: page.path for page in types}
    pages = {site_path(source): render(source, text, java_types) for source, text in sources.items()}
    check_links(pages, site)

    menu = parts(pages) | {"APIs": [pages[site_path(source)] for source in generated]}
    template = Template((HERE / "page.html").read_text("utf-8"))
    for page in [*pages.values(), render("search.md", SEARCH_PAGE, {})]:
        text = template.substitute(
            title=escape(page.title),
            version=escape(api["info"]["version"]),
            root=relative(".", page.path),
            menu=menu_html(menu, page),
            contents=contents_html(page),
            body=page.body,
            scripts=script_html(["search-index.js", "search.js"] if page.path == "search.html" else []),
        )
        (site / page.path).parent.mkdir(exist_ok=True)
        (site / page.path).write_text(text, "utf-8")
    for name in ("style.css", "search.js"):
        shutil.copy(HERE / name, site)
    (site / "search-index.js").write_text(search_index([*pages.values(), *types]), "utf-8")
    return len(pages)


def check_links(pages: dict[str, Page], site: Path) -> None:
    anchors = {f"{page.path}#{section.anchor}" for page in pages.values() for section in page.sections}
    broken = [
        f"{page.path} links to {link}"
        for page in pages.values()
        for section in page.sections
        for link in section.links
        if link not in pages and link not in anchors and not (site / link).is_file()
    ]
    if broken:
        raise ValueError("the site lacks the targets of these links; correct them:\n" + "\n".join(broken))


def parts(pages: dict[str, Page]) -> dict[str, list[Page]]:
    """Return the parts of the menu: the headings of docs/README.md, each with the pages that it links first."""
    menu: dict[str, list[Page]] = {}
    unlisted = {path: page for path, page in pages.items() if path != "index.html"}
    for section in pages["index.html"].sections:
        paths = [link.partition("#")[0] for link in section.links]
        if listed := [unlisted.pop(path) for path in paths if path in unlisted]:
            menu["Start" if section.level == 1 else section.heading] = listed
    return menu


def menu_html(menu: dict[str, list[Page]], current: Page) -> str:
    def item(page: Page) -> str:
        mark = ' aria-current="page"' if page is current else ""
        return f'<li><a href="{relative(page.path, current.path)}"{mark}>{escape(page.title)}</a></li>'

    return "\n".join(
        f"<details{' open' if current in listed else ''}><summary>{escape(heading)}</summary>"
        f"<ul>{''.join(map(item, listed))}</ul></details>"
        for heading, listed in menu.items()
    )


def contents_html(page: Page) -> str:
    return "".join(
        f'<li class="level-{section.level}"><a href="#{section.anchor}">{escape(section.heading)}</a></li>'
        for section in page.sections
        if section.level in (2, 3)
    )


def script_html(names: list[str]) -> str:
    return "".join(f'<script defer src="{name}"></script>' for name in names)


def search_index(pages: Iterable[Page]) -> str:
    """The index is a script, because a page from file:// may not fetch a JSON file."""
    entries = [
        {
            "path": page.path,
            "weight": next((weight for start, weight in SEARCH_WEIGHTS.items() if page.path.startswith(start)), 1),
            "sections": [
                {"anchor": each.anchor, "heading": each.heading, "text": " ".join(each.text.split())}
                for each in page.sections
            ],
        }
        for page in pages
    ]
    return f"globalThis.searchIndex = {json.dumps(entries, separators=(',', ':'))};\n"


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--openapi", type=Path, required=True, metavar="FILE")
    parser.add_argument("--javadoc", nargs=2, action="append", required=True, metavar=("LIBRARY", "JAR"))
    parser.add_argument("site", type=Path, help="a directory that does not exist yet")
    arguments = parser.parse_args()
    try:
        count = build(arguments.site, arguments.openapi, {name: Path(jar) for name, jar in arguments.javadoc})
    except (OSError, ValueError) as error:
        sys.exit(f"manual: {error}")
    print(f"manual: wrote {count} pages; open {arguments.site / 'index.html'}")


if __name__ == "__main__":
    main()
