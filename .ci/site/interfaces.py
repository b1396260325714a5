# SPDX-License-Identifier: Apache-2.0
"""Describes the interfaces of Muster as Markdown, from the files that define them."""

from __future__ import annotations

import importlib
import inspect
import re
import sys
from collections.abc import Iterable, Iterator
from pathlib import Path
from typing import Any

Json = dict[str, Any]
BOUNDS = {
    "minimum": "at least {}",
    "maximum": "at most {}",
    "maxLength": "at most {} characters",
    "minItems": "at least {} items",
    "maxItems": "at most {} items",
    "maxProperties": "at most {} entries",
}


def http(api: Json) -> Iterator[str]:
    """Yield the paragraphs for an OpenAPI document."""
    yield "# HTTP API: all calls"
    yield "This is the content of `openapi.json`. [HTTP](../reference/http.md) explains errors, watching and access."
    yield "## Calls"
    for path, operations in api["paths"].items():
        for method, operation in operations.items():
            yield f"### `{method.upper()} {path}`"
            yield _escaped(operation["summary"])
            fields = [
                (each["name"], each["in"], each["required"], {"description": each.get("description")} | each["schema"])
                for each in operation.get("parameters", [])
            ]
            for content in operation.get("requestBody", {}).get("content", {}).values():
                fields += _fields(content["schema"]) or [("(body)", "body", True, content["schema"])]
            yield _table(fields)
            yield "\n".join(
                f"- Response {'after an error' if status == 'default' else status}, `{kind}`: {_type(body['schema'])}"
                for status, response in operation["responses"].items()
                for kind, body in response.get("content", {}).items()
            )
    yield "## Types"
    for name, schema in api["components"]["schemas"].items():
        yield f"### {name}"
        yield _table(_fields(schema))


def _fields(schema: Json) -> list[tuple[str, str, bool, Json]]:
    required = schema.get("required", [])
    return [(name, "body", name in required, each) for name, each in schema.get("properties", {}).items()]


def _table(fields: Iterable[tuple[str, str, bool, Json]]) -> str:
    rows = [
        f"| `{name}` | {place}{', required' if required else ''} | {_type(schema)} | {_notes(schema)} |"
        for name, place, required, schema in fields
    ]
    return "\n".join(["| Field | In | Type | Notes |", "|---|---|---|---|", *rows]) if rows else ""


def _type(schema: Json) -> str:
    if "$ref" in schema:
        name = schema["$ref"].rpartition("/")[2]
        return f"[{name}](#{name.lower()})"
    if "items" in schema:
        return f"list of {_type(schema['items'])}"
    if isinstance(schema.get("additionalProperties"), dict):
        return f"map of {_type(schema['additionalProperties'])}"
    if "properties" in schema:
        return "{" + ", ".join(f"`{name}`: {_type(each)}" for name, each in schema["properties"].items()) + "}"
    kind = schema.get("type", "any")
    return kind if isinstance(kind, str) else " or ".join(kind)


def _notes(schema: Json) -> str:
    values = schema.get("items", {}) | schema
    notes = [_escaped(values["description"])] if values.get("description") else []
    if "examples" in values:
        notes.append("examples: " + ", ".join(f"`{example}`" for example in values["examples"]))
    return "; ".join(notes + [text.format(schema[key]) for key, text in BOUNDS.items() if key in schema])


def _escaped(text: str) -> str:
    return re.sub(r"([|<*_\[])", r"\\\1", text)


def grpc(directory: Path) -> Iterator[str]:
    """Yield the paragraphs for the schemas in a directory."""
    yield "# gRPC API"
    yield "These files are in the directory `api` of the distribution."
    for file in sorted(directory.glob("*.proto")):
        yield f"## {file.name}"
        yield f"```protobuf\n{file.read_text('utf-8')}```"


def nodejs(declarations: Path) -> Iterator[str]:
    """Yield the paragraphs for TypeScript declarations, in which an empty line precedes each type."""
    yield "# Node.js API"
    for block in re.split(r"\n\n(?=\S)", declarations.read_text("utf-8").strip()):
        if name := re.search(r"(?m)^export \w+ (\w+)", block):
            yield f"## {name[1]}"
            yield f"```typescript\n{block}\n```"


def python(sources: Path) -> Iterator[str]:
    """Yield the paragraphs for the docstrings of the package in `sources`."""
    sys.path.insert(0, str(sources))
    package = importlib.import_module("muster")
    yield "# Python API"
    yield inspect.getdoc(package) or ""
    for name in [*package.__all__, "gunicorn.hooks", "asgi.Registered"]:
        module, _, attribute = f"muster.{name}".rpartition(".")
        member = getattr(importlib.import_module(module), attribute)
        yield from _described(f"## muster.{name}", attribute, member)
        for part, value in inspect.getmembers(member) if inspect.isclass(member) else []:
            if not part.startswith("_") and (inspect.isfunction(value) or isinstance(value, property)):
                yield from _described(f"### {attribute}.{part}", part, value)


def _described(heading: str, name: str, member: Any) -> Iterator[str]:
    yield heading
    # Programs create the other classes only through the client.
    if inspect.isfunction(member) or name in ("Client", "Registered"):
        signature = re.sub(r"'|self(, )?", "", str(inspect.signature(member)))
        yield f"```python\n{name}{signature}\n```"
    yield (inspect.getdoc(member) or "").replace("Args:\n", "Arguments:\n\n").replace("::\n", ":\n")
