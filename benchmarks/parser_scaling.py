# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Check that every parser takes linear time and memory: `make bench NAME=parser_scaling`.

Each parser gets these worst-case inputs, built from the unit tests' fixtures:

piece             one repeated piece: blanks, digits, unclosed brackets, quotes, escape codes, …
piece in a line   a genuine line with a repeated piece inside, to make regular expressions backtrack
cut line          the same without the rest of the line
records           genuine output, repeated
nearly            the same with every line corrupted
interleaved       genuine lines in reverse order
deep              deeply nested objects and lists

An input that is slow at N characters is measured at N and 4 N. If CPU time or memory grows by more than LIMIT, the script names the input
and exits with 1. It reads these environment variables:

PARSERS      the parsers to check, such as "nft mn_conf" (default: all)
JOBS         the number of processes (default: one for each CPU)
LIMIT        the highest accepted growth factor; linear growth is 4 (default: 7)
"""

from __future__ import annotations

import gc
import multiprocessing
import os
import sys
import time
import tracemalloc
from collections.abc import Callable, Iterator
from pathlib import Path
from typing import Any

ROOT = Path(__file__).resolve().parents[1]
sys.path[:0] = [str(ROOT / ".build"), str(ROOT)]
from tests.support.hosts.parser_cases import FIXTURES, FUNCTIONS, NAMES  # noqa: E402

SMALL = 10_000
RECORDS = 100_000
# A linear parser needs less than this for SMALL characters, and a quadratic one several times more.
SLOW_S = 0.02
MIN_COST = {"cpu_seconds": 0.02, "peak_bytes": 100_000}
LIMIT = float(os.environ.get("LIMIT") or 7)
PIECES = (
    " ",
    "0",
    "a",
    "A",
    "<",
    "[",
    "{",
    "(",
    ")",
    '"',
    '"\\',
    "\\",
    "-",
    ".",
    ":",
    "/",
    ",",
    "=",
    "*",
    "|",
    "_",
    "#",
    "\t",
    "\r",
    "\x1b[",
    "\x1b]0;",
)
PIECES += (
    ": ",
    ", ",
    "1 ",
    "a ",
    "x=",
    "a.",
    "1.",
    "0:",
    "1,",
    "[{",
    "\t-",
    "'a' ",
    '"a" ',
    '"a":',
    "\\\n",
    "### x\n",
    "x\n",
    "\n",
    "é",
    "\udcff",
)
IN_A_LINE = (" ", "0", "a", "-", ".", ":", ",", "(", '"', "1 ", "a ", "a.", ", ", "a=1 ", "\t", '"a": ')
DEEP = ('{"a":', "[", "{", '[{"a":', "(", "a{", "<a>", "a {\n", "{a=[")
# How many distinct lines to sample for each tool, and how many positions in each line.
LINES, PLACES = 24, 4

InputFactory = Callable[[int], str]


def repeated(piece: str) -> InputFactory:
    """Return a factory that repeats a piece up to a given size."""
    return lambda size: piece * (size // len(piece))


def inserted(before: str, piece: str, after: str) -> InputFactory:
    """Return a factory that repeats a piece between two fixed texts."""
    return lambda size: before + piece * (size // len(piece)) + after


def read_fixtures(tool: str) -> list[str]:
    """Read the unit tests' sample outputs of a tool."""
    return [path.read_text(encoding="utf-8", errors="surrogateescape") for path in sorted((FIXTURES / tool).glob("*.txt"))]


def sample_lines(texts: list[str]) -> list[str]:
    """Pick about LINES lines that begin differently, ignoring digits."""
    found: dict[str, str] = {}
    for text in texts:
        for line in text.split("\n"):
            found.setdefault("".join(sign for sign in line[:24] if not sign.isdigit()), line[:200])
    chosen = [line for line in found.values() if line.strip()]
    return chosen[:: max(1, len(chosen) // LINES)]


def sample_positions(line: str) -> list[int]:
    """Pick about PLACES word boundaries in a line, plus its end."""
    ends = [at for at in range(1, len(line)) if line[at].isalnum() != line[at - 1].isalnum()]
    return [*ends[:: max(1, len(ends) // PLACES)], len(line)]


def worst_case_inputs(tool: str) -> Iterator[tuple[str, InputFactory]]:
    """Yield the name and factory of each input that provokes backtracking or deep recursion."""
    for piece in PIECES:
        yield f"piece {piece!r}", repeated(piece)
    for piece in DEEP:
        yield f"deep {piece!r}", repeated(piece)
    texts = read_fixtures(tool)
    # Many parsers recognise their format by the first line.
    heads = ["", *({text[: text.index("\n") + 1] for text in texts if "\n" in text[:300]})][:3]
    for line in sample_lines(texts):
        for at in sample_positions(line):
            for piece in IN_A_LINE:
                name = f"{piece!r} in {line[:60]!r} at {at}"
                yield f"piece in a line: {name}", inserted(heads[-1] + line[:at], piece, line[at:] + "\n")
                yield f"cut line: {name}", inserted(line[:at], piece, "\n")


def many_record_inputs(tool: str) -> Iterator[tuple[str, InputFactory]]:
    """Yield the name and factory of each input with many valid or nearly valid records."""
    for text in (whole[:20_000] for whole in read_fixtures(tool)):
        lines = text.split("\n")
        yield "records", repeated(text or " ")
        yield "nearly", repeated("\n".join("~ " + line for line in lines) + "\n")
        yield "nearly, below a first line", inserted(lines[0] + "\n", "\n".join(line[:-1] + "~" for line in lines[1:]) + "\n", "")
        yield "interleaved", repeated("\n".join(lines[::-1]) + "\n")
        for line in lines[:: max(1, len(lines) // 8)]:
            yield f"one line: {line[:60]!r}", inserted("\n".join(lines[:3]) + "\n", line[:500] + "\n", "")


def cpu_seconds(parse: Callable[[str], Any], text: str) -> float:
    """Measure the CPU time of parsing a text."""
    start = time.process_time()
    parse(text)
    return time.process_time() - start


def peak_bytes(parse: Callable[[str], Any], text: str) -> int:
    """Measure the peak memory of parsing a text, excluding the text itself."""
    gc.collect()
    tracemalloc.start()
    parse(text)
    highest = tracemalloc.get_traced_memory()[1]
    tracemalloc.stop()
    return highest


def growth_factor(
    cost: Callable[[Callable[[str], Any], str], float], parse: Callable[[str], Any], make: InputFactory, small: int, turns: int
) -> float:
    """Return how many times more a fourfold input costs, or 0 if the cost is too small to compare.

    The cheapest repetition counts, because other load can only add to a cost.
    """
    texts = make(small), make(4 * small)
    costs = [[cost(parse, text) for text in texts] for _turn in range(turns)]
    small_cost, large_cost = (min(one[which] for one in costs) for which in (0, 1))
    # Very small costs are mostly noise.
    return large_cost / small_cost if small_cost and large_cost > MIN_COST[cost.__name__] else 0.0


def check_parser(name: tuple[str, str]) -> tuple[int, float, list[str]]:
    """Measure a parser, and return the number of inputs, the worst growth factor of its time, and any problems."""
    parse, problems, worst, number = FUNCTIONS[name], [], 0.0, 0
    for what, make in worst_case_inputs(name[0]):
        number += 1
        if cpu_seconds(parse, make(SMALL)) > SLOW_S:
            ratio = growth_factor(cpu_seconds, parse, make, SMALL, 3)
            worst = max(worst, ratio)
            if ratio > LIMIT:
                problems.append(f"time x{ratio:.1f} for four times the text: {what}")
    for what, make in many_record_inputs(name[0]):
        number += 1
        ratio = growth_factor(cpu_seconds, parse, make, RECORDS // 4, 1)
        if ratio > LIMIT:
            ratio = growth_factor(cpu_seconds, parse, make, RECORDS // 2, 3)
        worst = max(worst, ratio)
        if ratio > LIMIT:
            problems.append(f"time x{ratio:.1f} for four times the text: {what}")
        if what in ("records", "nearly"):
            ratio = growth_factor(peak_bytes, parse, make, RECORDS // 4, 1)
            if ratio > LIMIT:
                problems.append(f"memory x{ratio:.1f} for four times the text: {what}")
    return number, worst, problems


def main() -> int:
    """Check the selected parsers, and return 1 if any is superlinear."""
    wanted = os.environ.get("PARSERS", "").split()
    names = [name for name in NAMES if not wanted or name[0] in wanted]
    jobs = int(os.environ.get("JOBS") or os.cpu_count() or 1)
    failed: list[str] = []
    total, began = 0, time.monotonic()
    print(f"{'':>9} {'parser':46} {'texts':>6} {'worst':>6}  verdict", flush=True)
    with multiprocessing.Pool(jobs) as pool:
        for at, (name, (number, worst, problems)) in enumerate(zip(names, pool.imap(check_parser, names), strict=True), 1):
            total += number
            label = ".".join(name)
            failed += [label] * bool(problems)
            verdict = "SUPERLINEAR" if problems else "linear"
            print(f"{at:4}/{len(names):4} {label:46} {number:6} {worst:6.1f}  {verdict}", flush=True)
            for line in problems[:5]:
                print("          ", line, flush=True)
    print(f"{total} texts of {len(names)} parsers in {time.monotonic() - began:.0f} s; load {os.getloadavg()[0]:.1f}")
    print(
        f"verdict: superlinear are {', '.join(failed)}"
        if failed
        else f"verdict: all are linear (limit: x{LIMIT:g} for four times the text)"
    )
    return 1 if failed else 0


if __name__ == "__main__":
    sys.exit(main())
