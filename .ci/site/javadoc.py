# SPDX-License-Identifier: Apache-2.0
"""Adds the Javadoc of a library to the site."""

from __future__ import annotations

import html
import re
import zipfile
from pathlib import Path

from pages import Page, Section

TYPE_PAGE = re.compile(r"(?:[\w.]+/)?dev/muster/(?:[a-z0-9]+/)*([A-Z][\w.]*)\.html")
DESCRIPTION = re.compile(r'<div class="block">(.*?)</div>', re.DOTALL)


def unpack(jar: Path, site: Path, directory: str) -> list[Page]:
    """Unpack a jar into this directory of the site. Return the page of each type, with its text for the search."""
    with zipfile.ZipFile(jar) as archive:
        archive.extractall(site / directory)
        return [
            Page(f"{directory}/{name}", [Section("", match[1], 1, _text(archive.read(name).decode()))])
            for name in sorted(archive.namelist())
            if (match := TYPE_PAGE.fullmatch(name))
        ]


def _text(page: str) -> str:
    # The summaries of members repeat the first sentences of their details.
    details = re.sub(r'<section class="summary">.*?(?=<section class="details">|</main>)', "", page, flags=re.DOTALL)
    return html.unescape(re.sub(r"<[^>]*>", "", " ".join(DESCRIPTION.findall(details))))
