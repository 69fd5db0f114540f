# SPDX-License-Identifier: Apache-2.0
"""Shares hours of CPU time among the targets, and writes tests/fuzz/results.md.

The targets take turns, and only CPU time counts. So a campaign can run beside other work, and an
interrupted campaign continues where it stopped.
"""

import json
import os
from concurrent.futures import FIRST_COMPLETED, ThreadPoolExecutor, wait

from .fuzzer import fuzz
from .lines import coverage_table
from .parsers import BUILD, HERE, TARGETS, Parser

STATE = BUILD / "campaign.json"
# For each unit of a target's weight. A turn first reruns the known inputs, so large targets need long turns.
TURN_SECONDS_MAX = 20
# A target's share of the time grows with the trust that its input lacks.
WEIGHTS = {"client": 4, "provider": 4, "identity": 4, "peer": 2, "operator": 1}


def weight_of(target: str, parsers: list[Parser]) -> int:
    """A target that serves several parsers gets time for each, up to three."""
    weights = sorted(WEIGHTS[parser.party] for parser in parsers if target in parser.targets)
    return sum(weights[-3:]) or 1


def write_results(totals: dict[str, dict], parsers: list[Parser]) -> None:
    hours = sum(total["seconds"] for total in totals.values()) / 3600
    lines = [
        "# What the fuzzers reach",
        "",
        f"`tests/fuzz/run --hours N` writes this file. Its campaign took {hours:.1f} hours of CPU time.",
        "[README.md](README.md) has the method.",
        "",
        coverage_table(parsers),
        "",
        "| target | CPU seconds | executions |",
        "|---|---|---|",
    ]
    for target, total in totals.items():
        lines.append(f"| `{target}` | {total['seconds']:,.0f} | {total['executions']:,} |")
    (HERE / "results.md").write_text("\n".join(lines) + "\n")


def campaign(hours: float, parsers: list[Parser]) -> bool:
    """Returns whether nothing was found. A target that has failed gets no further turn."""
    earlier = json.loads(STATE.read_text()) if STATE.exists() else {}
    totals = {target: earlier.get(target, {"seconds": 0, "executions": 0}) for target in TARGETS}
    cores = len(os.sched_getaffinity(0))
    weights = {target: weight_of(target, parsers) for target in TARGETS}
    turn_seconds = min(TURN_SECONDS_MAX, 1 + int(hours * 3600 / sum(weights.values())))
    waiting = set(TARGETS)
    running = {}

    def next_target() -> str | None:
        has_time = sum(total["seconds"] for total in totals.values()) < hours * 3600
        due = [target for target in sorted(waiting) if has_time or totals[target]["executions"] == 0]
        return min(due, key=lambda target: totals[target]["seconds"] / weights[target], default=None)

    with ThreadPoolExecutor(cores) as pool:
        while running or next_target():
            while len(running) < cores and (target := next_target()):
                waiting.remove(target)
                running[pool.submit(fuzz, target, turn_seconds * weights[target], parsers)] = target
            for future in wait(running, return_when=FIRST_COMPLETED).done:
                target, run = running.pop(future), future.result()
                totals[target]["seconds"] += run.cpu_seconds
                totals[target]["executions"] += run.executions
                if not run.failed:
                    waiting.add(target)
            STATE.write_text(json.dumps(totals))

    if len(waiting) < len(TARGETS):
        print("failed:", *sorted(set(TARGETS) - waiting))
        return False
    write_results(totals, parsers)
    STATE.unlink()
    return True
