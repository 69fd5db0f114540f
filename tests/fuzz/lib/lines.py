# SPDX-License-Identifier: Apache-2.0
"""Asks llvm-cov which lines of a parser the last runs of its targets have reached."""

import json
import re
import subprocess
import sys
import tempfile
from functools import cache
from pathlib import Path

from .parsers import BUILD, FOUND, Parser


@cache
def objects() -> dict[Path, Path]:
    """The object file of each source. Unlike a program, it also has the code that no target links."""
    found = {}
    for entry in json.loads((BUILD / "compile_commands.json").read_text()):
        built = BUILD / re.search(r" -o (\S+)", entry["command"])[1]
        if built.exists():
            found[Path(entry["file"])] = built
    return found


def export(parser: Parser) -> str:
    """The parser's coverage in the format of lcov."""
    for source in parser.sources:
        if source.suffix == ".c" and source not in objects():
            sys.exit(f"{parser.name}: {source} is not built, because no target uses its library")
    first, *others = (objects()[source] for source in parser.sources if source.suffix == ".c")
    profiles = [path for target in parser.targets for path in FOUND.glob(f"{target}.profdata")]
    with tempfile.NamedTemporaryFile() as empty, tempfile.NamedTemporaryFile() as merged:
        subprocess.run(["llvm-profdata", "merge", "-o", merged.name, *(profiles or [empty.name])], check=True)
        command = ["llvm-cov", "export", "-format=lcov", f"-instr-profile={merged.name}", first]
        command += [f"-object={other}" for other in others]
        return subprocess.check_output([*command, *parser.sources], text=True)


def reached_lines(parser: Parser) -> dict[tuple[Path, int], bool]:
    """For each line of the parser that has code, whether it was reached."""
    lines = {}
    for record in export(parser).split("end_of_record")[:-1]:
        source = Path(re.search(r"^SF:(.*)", record, re.MULTILINE)[1])
        functions = dict(re.findall(r"^FN:(\d+),(?:.*[:;])?(\w+)$", record, re.MULTILINE))
        function = ""
        for number, count in re.findall(r"^DA:(\d+),(\d+)", record, re.MULTILINE):
            function = functions.get(number, function)
            if re.search(parser.sources[source], function):
                lines[source, int(number)] = count != "0"
    return lines


def coverage_table(parsers: list[Parser]) -> str:
    rows = ["| input from | parser | targets | lines | reached |", "|---|---|---|---|---|"]
    for parser in parsers:
        lines = reached_lines(parser)
        if not lines:
            sys.exit(f"{parser.name}: no function of its sources matches")
        targets = ", ".join(f"`{target}`" for target in parser.targets) or "none"
        percent = 100 * sum(lines.values()) // len(lines)
        rows.append(f"| {parser.party} | {parser.name} | {targets} | {len(lines):,} | {percent} % |")
    return "\n".join(rows)
