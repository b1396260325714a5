# SPDX-License-Identifier: Apache-2.0
"""Renders one Markdown file, with the dialect and the anchors of GitHub."""

from __future__ import annotations

import html
import posixpath
import re
from collections.abc import Mapping
from dataclasses import dataclass, field

from markdown_it import MarkdownIt
from markdown_it.token import Token
from pygments import formatters, highlight, lexers, util  # type: ignore[import-untyped]

EXTERNAL = re.compile(r"(?:https?|mailto):")
# Other names of Java types, such as ServiceInstance, are also those of other products.
JAVA_NAME = re.compile(r"@?(Muster\w+|\w+Admin|\w+(?=#))(?:#\w+)?")


@dataclass
class Section:
    """The part of a page from one heading to the next, as the search sees it."""

    anchor: str
    heading: str
    level: int
    text: str = ""
    links: list[str] = field(default_factory=list)
    """The targets in the site, each as ``path#anchor`` or ``path``."""


@dataclass
class Page:
    """A page of the site. Its first section has the title."""

    path: str
    sections: list[Section]
    body: str = ""

    @property
    def title(self) -> str:
        return self.sections[0].heading


def site_path(source: str) -> str:
    """Return the path in the site for a path in the repository."""
    path = {"docs/README.md": "index.md", "CHANGELOG.md": "changelog.md"}.get(source, source.removeprefix("docs/"))
    return re.sub(r"\.md$", ".html", path)


def relative(target: str, page: str) -> str:
    """Return the link from a page to a path of the site. All links are relative, so the site works at any place."""
    return posixpath.relpath(target, posixpath.dirname(page) or ".")


def render(source: str, markdown: str, java_types: Mapping[str, str]) -> Page:
    """Render the file at `source` in the repository. The names in `java_types` become links to their Javadoc."""
    parser = MarkdownIt("commonmark", {"highlight": _highlight}).enable("table")
    tokens = parser.parse(markdown)
    if not tokens or tokens[0].tag != "h1":
        raise ValueError(f"{source} does not begin with a title (expected: '# Title')")
    page = Page(site_path(source), [])
    for index, token in enumerate(tokens):
        if token.type == "heading_open":
            heading = _text(tokens[index + 1])
            page.sections.append(Section(_anchor(heading, page.sections), heading, int(token.tag[1])))
            token.attrSet("id", page.sections[-1].anchor)
        elif token.type in ("fence", "code_block"):
            page.sections[-1].text += token.content + " "
        elif token.type == "inline" and tokens[index - 1].type != "heading_open":
            page.sections[-1].text += _text(token) + " "
            _link(token.children or [], source, page, java_types)
    body: str = parser.renderer.render(tokens, parser.options, {})
    page.body = body.replace("<table>", '<div class="table"><table>').replace("</table>", "</table></div>")
    return page


def _text(inline: Token) -> str:
    return "".join(" " if child.type == "softbreak" else child.content for child in inline.children or [])


def _anchor(heading: str, earlier: list[Section]) -> str:
    plain = re.sub(r"[^\w\- ]", "", heading.lower()).replace(" ", "-")
    taken = {section.anchor for section in earlier}
    candidates = [plain] + [f"{plain}-{number}" for number in range(1, len(earlier) + 1)]
    return next(anchor for anchor in candidates if anchor not in taken)


def _link(tokens: list[Token], source: str, page: Page, java_types: Mapping[str, str]) -> None:
    in_link = False
    for token in tokens:
        in_link = token.type == "link_open" or (in_link and token.type != "link_close")
        attribute = {"link_open": "href", "image": "src"}.get(token.type)
        if attribute and not EXTERNAL.match(address := str(token.attrs[attribute])):
            name, mark, anchor = address.partition("#")
            target = site_path(posixpath.normpath(posixpath.join(posixpath.dirname(source), name)) if name else source)
            page.sections[-1].links.append(target + mark + anchor)
            token.attrSet(attribute, relative(target, page.path) + mark + anchor)
        elif token.type == "code_inline" and not in_link:
            match = JAVA_NAME.fullmatch(token.content)
            if match and match[1] in java_types:
                javadoc = relative(java_types[match[1]], page.path)
                token.type = "html_inline"
                token.content = f'<a href="{javadoc}"><code>{html.escape(token.content)}</code></a>'


def _highlight(code: str, language: str, _attributes: str) -> str:
    try:
        return str(highlight(code, lexers.get_lexer_by_name(language), formatters.HtmlFormatter(nowrap=True)))
    except util.ClassNotFound:
        return html.escape(code)
