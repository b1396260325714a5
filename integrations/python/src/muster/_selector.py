# SPDX-License-Identifier: Apache-2.0
from __future__ import annotations

import re
from typing import NamedTuple

from ._instance import Instance

MAX_CHARS = 1024
MAX_CONDITIONS = 16
FIELDS = ("version", "zone")

_CHAR = r"(?:[^,=! \\]|\\[,=! \\])"
_MISSING = re.compile(rf"(?P<operator>!)(?P<key>{_CHAR}*)(?P<value>)")
_FIELD = re.compile(rf"(?P<key>version|zone)(?P<operator>!?==)(?P<value>{_CHAR}*)")
_ENTRY = re.compile(rf"(?P<key>{_CHAR}+)(?P<operator>!?=|)(?P<value>{_CHAR}*)")


class Condition(NamedTuple):
    key: str
    operator: str
    value: str

    @property
    def is_field(self) -> bool:
        return self.operator.endswith("==")

    def holds(self, instance: Instance) -> bool:
        actual: str | None = getattr(instance, self.key) if self.is_field else instance.metadata.get(self.key)
        found = actual == self.value if self.operator.endswith("=") else actual is not None
        return found != self.operator.startswith("!")


class Selector:
    """Selects instances by metadata, version and zone. It works in this process, and thus with nodes of any release."""

    def __init__(self, text: str) -> None:
        if not isinstance(text, str):
            raise TypeError(f"selector: {text!r} (expected: a str, such as 'env=prod,!canary')")
        if len(text.encode("utf-16-le")) > 2 * MAX_CHARS:  # As a node counts.
            raise _invalid(text, f"at most {MAX_CHARS} characters")
        self.text = text
        self._conditions = _parse(text) if text else []
        if len(self._conditions) > MAX_CONDITIONS:
            raise _invalid(text, f"at most {MAX_CONDITIONS} conditions")

    def matches(self, instance: Instance) -> bool:
        return all(condition.holds(instance) for condition in self._conditions)

    def warning(self) -> str | None:
        """Say if a condition names a metadata entry where it may mean the field of that name."""
        key = next((each.key for each in self._conditions if each.key in FIELDS and not each.is_field), None)
        return key and (
            f"the selector tests the metadata entry '{key}'; "
            f"for the {key} of an instance, write {key}==VALUE or {key}!==VALUE"
        )


def _parse(text: str) -> list[Condition]:
    conditions, at = [], 0
    while match := _MISSING.match(text, at) or _FIELD.match(text, at) or _ENTRY.match(text, at):
        at = match.end()
        if not match["key"]:
            break
        conditions.append(Condition(_unescape(match["key"]), match["operator"], _unescape(match["value"])))
        if at == len(text):
            return conditions
        if text[at] != ",":
            break
        at += 1
    problem = f"not '{text[at]}' at position {at + 1}" if at < len(text) else "but the last key is missing"
    raise _invalid(
        text,
        f"KEY=VALUE, KEY!=VALUE, KEY or !KEY, separated by commas, {problem}; only version and zone take == and !==; "
        "inside a key or value, write a backslash before ',', '=', '!', a space or a backslash",
    )


def _unescape(word: str) -> str:
    return re.sub(r"\\(.)", r"\1", word)


def _invalid(text: str, expected: str) -> ValueError:
    return ValueError(f"selector: {text[:80]!r} (expected: {expected})")
