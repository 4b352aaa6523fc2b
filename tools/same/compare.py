#!/usr/bin/env python3
"""Compare the facts of real records, and traces, with those of another commit: `make same BASE=COMMIT`.

Diagnoses are left to the pinned verdicts in tests/scenarios/verdicts. Both trees analyse the same records, which this tree writes
(inputs.py). Each is observed by its own snapshot.py, so the code in between may be restructured freely.
Exits with 1 if anything but wording differs. Changes of wording are only listed.
"""

from __future__ import annotations

import argparse
import difflib
import gzip
import json
import os
import re
import shutil
import subprocess
import sys
import tempfile
from collections import Counter
from collections.abc import Iterator, Sequence
from pathlib import Path
from typing import Any, NamedTuple

ROOT = Path(__file__).resolve().parents[2]
CACHE = Path(os.environ.get("MIDONET_SAME_CACHE") or ROOT / ".cache/same")
KINDS = ("records", "traces")
_MATCH_NOTHING = "(?!)"
_MAX_SHOWN = 5  # differences of one case
_PROSE = re.compile(r"[a-z] [a-z]")
_PLAIN_WORD = re.compile(r"[A-Za-z,;:.'()-]*")


class Difference(NamedTuple):
    """A value that differs between the two trees, with its JSON path."""

    where: str
    before: Any
    after: Any


def differences(before: Any, after: Any, where: str = "") -> Iterator[Difference]:
    """Yield the leaves at which two JSON values differ."""
    if before == after:
        return
    if isinstance(before, dict) and isinstance(after, dict):
        for key in {**before, **after}:
            yield from differences(before.get(key, "(missing)"), after.get(key, "(missing)"), f"{where}.{key}")
    elif isinstance(before, list) and isinstance(after, list) and len(before) == len(after):
        for index, pair in enumerate(zip(before, after, strict=True)):
            yield from differences(*pair, f"{where}[{index}]")
    else:
        yield Difference(where, before, after)


def rewordings(difference: Difference) -> list[tuple[str, str]] | None:
    """Return the (old, new) phrases of a reworded sentence, or None if it is not prose or a number, address or host name changed."""
    _where, before, after = difference
    if not all(isinstance(text, str) and _PROSE.search(text) for text in (before, after)):
        return None
    old, new = before.split(), after.split()
    if _values_in(old) != _values_in(new):
        return None
    edits = difflib.SequenceMatcher(None, old, new, autojunk=False).get_opcodes()
    return [(" ".join(old[i:j]), " ".join(new[k:m])) for tag, i, j, k, m in edits if tag != "equal"]


def _values_in(words: Sequence[str]) -> list[str]:
    return [word.strip(",;:.()") for word in words if not _PLAIN_WORD.fullmatch(word)]


def checkout(commit: str) -> Path:
    """Export a commit into the cache unless it is already there, and return its directory."""
    sha = subprocess.check_output(["git", "-C", str(ROOT), "rev-parse", "--verify", f"{commit}^{{commit}}"], text=True).strip()
    tree = CACHE / sha
    if not (tree / ".build").exists():
        tree.mkdir(parents=True, exist_ok=True)
        archive = subprocess.check_output(["git", "-C", str(ROOT), "archive", sha])
        subprocess.run(["tar", "-x", "-C", str(tree)], input=archive, check=True)
        subprocess.run(["tools/link_farm.sh"], cwd=tree, check=True)
    if not (tree / "tools/same/snapshot.py").exists():
        raise SystemExit(f"make same: {commit} is older than this tool")
    return tree


def start_snapshots(tree: Path, target: Path, subjects: Sequence[str]) -> subprocess.Popen[bytes]:
    """Start the process that writes a file into `target` for each subject that has none yet."""
    target.mkdir(exist_ok=True)
    collections = str(tree / ".build")
    environment = {**os.environ, "PYTHONPATH": collections, "ANSIBLE_COLLECTIONS_PATH": collections, "PYTHONHASHSEED": "0"}
    return subprocess.Popen([sys.executable, "tools/same/snapshot.py", str(target), *subjects], cwd=tree, env=environment)


def load_snapshots(directory: Path, subjects: Sequence[str]) -> Iterator[dict[str, Any]]:
    """Yield each subject's results, by case name."""
    for subject in subjects:
        yield json.loads(gzip.decompress((directory / f"{Path(subject).name}.json.gz").read_bytes()))


def report(before: Path, after: Path, subjects: Sequence[str], ignored: str = _MATCH_NOTHING) -> int:
    """Print the differences between two directories of snapshots, and return the number of cases that differ in more than wording."""
    reworded: Counter[tuple[str, str]] = Counter()
    compared = changed = unmatched = 0
    for old, new in zip(load_snapshots(before, subjects), load_snapshots(after, subjects), strict=True):
        unmatched += len(old.keys() ^ new.keys())
        for name in sorted(old.keys() & new.keys()):
            found = [difference for difference in differences(old[name], new[name]) if not re.search(ignored, difference.where)]
            edits = [(difference, rewordings(difference)) for difference in found]
            for _difference, phrases in edits:
                reworded.update(phrases or ())
            real = [difference for difference, phrases in edits if phrases is None]
            for difference in real[:_MAX_SHOWN]:
                print(f"{name}: {difference.where}\n  - {difference.before!r:.300}\n  + {difference.after!r:.300}")
            compared += 1
            changed += bool(real)
    for (old_words, new_words), count in reworded.most_common():
        print(f"wording: {old_words!r} → {new_words!r} ({count})")
    print(f"{compared} cases compared: {changed} differ, {len(reworded)} phrases are reworded, {unmatched} cases are in only one tree")
    return changed


def main() -> int:
    """Snapshot both trees, and return 1 if they differ in more than wording."""
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("base", help="the commit to compare with")
    parser.add_argument("--only", nargs="+", choices=KINDS, default=KINDS, help="the real records, or the traces of the tests")
    parser.add_argument("--match", default="", metavar="REGEX", help='only the records with such a name; "traces" selects the tests')
    parser.add_argument(
        "--ignore", default=_MATCH_NOTHING, metavar="REGEX", help=r"places that may differ; '^\.(hosts|fleet)' for all facts"
    )
    arguments = parser.parse_args()

    base = checkout(arguments.base)
    subjects = ["traces"] if "traces" in arguments.only and re.search(arguments.match, "traces") else []
    if "records" in arguments.only:
        command = [sys.executable, str(Path(__file__).with_name("inputs.py")), str(CACHE / "inputs"), arguments.match]
        subjects += subprocess.check_output(command, text=True).splitlines()
    ours = Path(tempfile.mkdtemp(dir=CACHE))
    try:
        processes = [start_snapshots(base, base / "snapshots", subjects), start_snapshots(ROOT, ours, subjects)]
        exit_codes = [process.wait() for process in processes]
        if any(exit_codes):
            raise SystemExit("make same: a snapshot failed")
        return int(report(base / "snapshots", ours, subjects, arguments.ignore) > 0)
    finally:
        shutil.rmtree(ours)


if __name__ == "__main__":
    sys.exit(main())
