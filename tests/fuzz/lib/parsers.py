# SPDX-License-Identifier: Apache-2.0
"""Reads the lists of parsers in tests/fuzz/parsers, and makes each target's dictionary from them."""

import codecs
import re
import sys
from dataclasses import dataclass
from pathlib import Path

HERE = Path(__file__).resolve().parents[1]
ROOT = HERE.parents[1]
BUILD = ROOT / "build/fuzz"
FOUND = BUILD / "found"
PARTIES = ["client", "provider", "identity", "peer", "operator"]
TARGETS = sorted(path.stem.removeprefix("fuzz_") for path in HERE.glob("fuzz_*.c"))

WORD_MAX = 64  # libFuzzer ignores longer words
C_TOKEN = re.compile(r"""/\*.*?\*/|#include[^\n]*|'(?:\\.|[^'\\])+'|"((?:\\.|[^"\\])*)\"""", re.DOTALL)


@dataclass
class Parser:
    party: str
    name: str
    targets: list[str]
    sources: dict[Path, str]  # for each file, a pattern of the functions that count


def read_row(party: str, line: str) -> Parser:
    name, targets, entries = (field.strip() for field in line.split("|", 2))
    sources = {}
    for entry in entries.split():
        pattern, _, functions = entry.partition(":")
        paths = sorted(ROOT.glob(pattern))
        if not paths:
            sys.exit(f"parsers/{party}.txt: no file matches {pattern}")
        sources.update(dict.fromkeys(paths, functions))
    return Parser(party, name, [target for target in targets.split() if target != "-"], sources)


def read_parsers(parties: list[str] = PARTIES) -> list[Parser]:
    parsers = []
    for party in parties:
        for line in (HERE / f"parsers/{party}.txt").read_text().splitlines():
            if line.strip() and not line.startswith("#"):
                parsers.append(read_row(party, line))
    return parsers


def words_of(source: Path) -> set[bytes]:
    """The string literals of a C file, without those that look like messages."""
    words = set()
    for literal in C_TOKEN.findall(source.read_text()):
        if literal and literal.count(" ") <= 2 and "%s" not in literal:
            words.add(codecs.escape_decode(literal.encode(), "ignore")[0])
    return {word for word in words if 0 < len(word) <= WORD_MAX}


def dictionary_of(target: str, parsers: list[Parser]) -> str:
    """A dictionary for libFuzzer, with the words that the target's parsers compare their input to."""
    words = {b"\r\n"}
    for parser in parsers:
        if target in parser.targets:
            words.update(*map(words_of, parser.sources))
    escaped = (re.sub(rb'[^ -~]|["\\]', lambda odd: b"\\x%02x" % odd[0][0], word) for word in sorted(words))
    return "".join(f'"{word.decode()}"\n' for word in escaped)
