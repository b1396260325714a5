# SPDX-License-Identifier: Apache-2.0
from __future__ import annotations

import os
import re
import ssl
from contextlib import suppress
from pathlib import Path
from typing import Callable, Generic, TypeVar, Union

T = TypeVar("T")
StrPath = Union[str, "os.PathLike[str]"]


class Reloading(Generic[T]):
    """A value that follows its files. While they are missing or half written, the last good one applies."""

    def __init__(self, load: Callable[..., T], *files: StrPath | None) -> None:
        self._load = load
        self._files = [Path(file).absolute() if file else None for file in files]
        self._loaded = self._version(), load(*self._files)

    def __call__(self) -> T:
        with suppress(OSError, ValueError):
            if (version := self._version()) != self._loaded[0]:
                self._loaded = version, self._load(*self._files)
        return self._loaded[1]

    def _version(self) -> object:
        stamps = [(s.st_ino, s.st_size, s.st_ctime_ns) for s in (file.stat() for file in self._files if file)]
        return stamps, ssl.SSLContext  # gevent replaces the class. Sockets of the original one block all greenlets.


def token_source(token: str | None, file: StrPath | None) -> Callable[[], str | None]:
    if file:
        return Reloading(lambda path: _check_token(path.read_text("ascii"), str(path)), file)
    checked = token and _check_token(token, "token")
    return lambda: checked


def _check_token(text: str, origin: str) -> str:
    if not re.fullmatch(r"[!-~]+", text.strip()):
        raise ValueError(f"{origin}: not a token (expected: one word of ASCII characters)")
    return text.strip()


def load_tls(cacert: Path | None, cert: Path | None, key: Path | None) -> ssl.SSLContext:
    if key and not cert:
        raise ValueError(f"key: {key} has no certificate (expected: also the option cert)")
    try:
        context = ssl.create_default_context(cafile=cacert)
    except ssl.SSLError as error:
        raise ValueError(f"cacert: {cacert} cannot be used (expected: PEM certificates)") from error
    try:
        if cert:
            context.load_cert_chain(cert, key, password="")  # With none, OpenSSL would ask at the terminal.
    except ssl.SSLError as error:
        expected = "a PEM certificate and its key, not encrypted"
        raise ValueError(f"cert: {cert} cannot be used with key: {key or 'not set'} (expected: {expected})") from error
    return context
