"""Inject each fault into the lab and compare the diagnosis with the expected causes.

For each: its evidence looks healthy, it is injected, its evidence looks broken, troubleshoot runs over SSH, the causes are compared,
it is undone, and the lab looks healthy again. Before the first and after the last, troubleshoot must find no cause in the healthy lab.

    exact       the named causes are those of the file, and nothing else
    waits       a check that it expects does not exist yet; what exists is named, and nothing that the file forbids
    NOT EXACT   something was not named, or something else was
    FORBIDDEN   a check was named that the file says must not be
    NO PROOF    the evidence did not look as the file says, so that a diagnosis would prove nothing
    BAD ADVICE  with --advice: the causes are right, but a printed proof did not show the fault, or a printed fix did not cure it
    FAILED      a step failed, or troubleshoot itself
"""

from __future__ import annotations

import difflib
import json
import shlex
import subprocess
import tempfile
import time
from collections.abc import Iterator
from contextlib import contextmanager
from dataclasses import asdict, dataclass, field
from pathlib import Path
from typing import Any, NamedTuple
from xml.etree import ElementTree

from faults import FaultError

from lab.advice import AdviceResult, check_proof, confirm_cures, firewalls_restored, printed_for, run_proof, try_fixes
from lab.commands import LabError
from lab.controller import on_controller
from lab.fault_file import ExpectedFinding, Fault, checks, every, load
from lab.faults import EvidenceMismatch, fits, fleet_up, inject, injected, recover, undo
from lab.fleet import Fleet
from lab.names import INVENTORY

GOOD = ("exact", "waits")
HEALTHY = "healthy"
MANY = 4
# All hosts of the lab share the processors of one machine, and perhaps not with each other alone.
HOST_SECONDS = 120


class Options(NamedTuple):
    """How the faults are tried."""

    keep: Path | None = None  # where the records stay
    follows_advice: bool = False


@dataclass
class Result:
    """The result of one fault run. `named` and `warned` hold "check@subject", and `seconds` is by phase."""

    id: str
    title: str
    verdict: str
    fleet: str
    generation: str
    why: str = ""
    named: list[str] = field(default_factory=list)
    warned: list[str] = field(default_factory=list)
    waits_for: list[str] = field(default_factory=list)
    seconds: dict[str, float] = field(default_factory=dict)
    advice: list[AdviceResult] = field(default_factory=list)

    def __str__(self) -> str:
        spent = " + ".join(f"{phase} {seconds:.0f}" for phase, seconds in self.seconds.items() if round(seconds))
        told = f"; named: {in_short(self.named) or 'nothing'}" if self.verdict not in ("NO PROOF", "FAILED") else ""
        told += "".join(f"\n{'':19} {one}" for one in self.advice)
        return f"{self.id:8} {self.verdict:10} {self.title} ({sum(self.seconds.values()):.0f} s: {spent}){f'; {self.why}' if self.why else ''}{told}"


def in_short(named: list[str]) -> str:
    """Join findings into one line, shortening a check with many subjects to its first and a count."""
    by_check: dict[str, list[str]] = {}
    for one in named:
        by_check.setdefault(one.partition("@")[0], []).append(one)
    return ", ".join(", ".join(some) if len(some) <= MANY else f"{some[0]} and {len(some) - 1} more" for some in by_check.values())


# ---- what was named, and what should have been


def findings_of(diagnosis: dict[str, Any], status: str) -> list[dict[str, Any]]:
    """Return the findings of the causes (status "fail") or of the warnings. A warning that explains a failure is a cause."""
    return [one for entry in diagnosis["causes" if status == "fail" else "warnings"] for one in entry["findings"]]


def cards(diagnosis: dict[str, Any]) -> int:
    """Count the causes of a diagnosis."""
    return len(diagnosis["causes"])


def label(finding: dict[str, Any]) -> str:
    subject = finding["subject"]
    return str(ExpectedFinding(finding["check"], subject["host"], subject["name"], subject["peer"]))


def check_diagnosis(fault: Fault, diagnosis: dict[str, Any]) -> tuple[str, str]:
    """Compare a diagnosis with the fault's expectations, and return (verdict, reason)."""
    failed, warned = findings_of(diagnosis, "fail"), findings_of(diagnosis, "warn")
    if diagnosis["tool_errors"]:
        return "FAILED", f"the tool itself failed: {'; '.join(diagnosis['tool_errors'])}"
    forbidden = sorted({one["check"] for one in failed} & set(fault.never))
    if forbidden:
        return "FORBIDDEN", f"names {', '.join(forbidden)}"
    missing = [str(one) for one in fault.causes if one.check in checks() and not any(one.fits(found) for found in failed)]
    missing += [f"warning {one}" for one in fault.warnings if one.check in checks() and not any(one.fits(found) for found in warned)]
    other = sorted({label(found) for found in failed if not any(one.fits(found) for one in fault.causes)})
    wrong = [f"not named: {', '.join(missing)}"] if missing else []
    wrong += [f"named besides: {', '.join(other)}"] if other and not fault.waits_for else []
    if fault.cards not in (None, cards(diagnosis)) and not fault.waits_for:
        wrong.append(f"{cards(diagnosis)} causes instead of {fault.cards}")
    if wrong:
        return "NOT EXACT", "; ".join(wrong)
    return ("waits", f"for {', '.join(map(_with_suggestion, fault.waits_for))}") if fault.waits_for else ("exact", "")


def _with_suggestion(name: str) -> str:
    """Return an unknown check ID, with a suggestion if it looks like a typo."""
    meant = difflib.get_close_matches(name, checks(), 1, cutoff=0.9)
    return f'{name} (did you mean "{meant[0]}"?)' if meant else name


# ---- one run


def troubleshoot(directory: Path, connectivity: bool = False) -> dict[str, Any]:
    """Run troubleshoot from the lab's controller and return its diagnosis. Raises LabError if the run itself fails."""
    options = ["-i", str(INVENTORY), "-e", f"midonet_record_dir={directory.resolve()}", "-e", f"midonet_host_deadline={HOST_SECONDS}"]
    if connectivity:
        options += ["-e", "midonet_connectivity=true midonet_external_address=198.51.100.250 midonet_external_target=192.0.2.9:80"]
    ran = on_controller(shlex.join(["ansible-playbook", "midonet.diagnostics.troubleshoot", *options]))
    found = sorted(directory.glob("2*/diagnosis.json"))
    if ran.returncode not in (0, 2) or not found:
        raise LabError(f"troubleshoot ended with {ran.returncode}: {' '.join((ran.stdout + ran.stderr).split())[-600:]}")
    return dict(json.loads(found[-1].read_text("utf-8")))


class Clock:
    """Seconds spent by phase."""

    def __init__(self) -> None:
        self.seconds: dict[str, float] = {}
        self._last = time.monotonic()

    def lap(self, phase: str) -> None:
        now = time.monotonic()
        self.seconds[phase] = self.seconds.get(phase, 0.0) + round(now - self._last, 1)
        self._last = now


@contextmanager
def _records(name: str, keep: Path | None) -> Iterator[Path]:
    """Yield the directory for one fault's records, which is temporary unless `keep` is given."""
    if keep is not None:
        (keep / name).mkdir(parents=True, exist_ok=True)
        yield keep / name
        return
    with tempfile.TemporaryDirectory(prefix="midonet-faults-") as directory:
        yield Path(directory)


def attempt(fleet: Fleet, fault: Fault, options: Options) -> Result:
    """Inject, diagnose, compare, follow the advice, undo, recover; whatever happens, the undo is tried."""
    clock = Clock()
    result = Result(fault.id, fault.title, "FAILED", fleet.name, fleet.generation, waits_for=list(fault.waits_for), seconds=clock.seconds)
    try:
        fault = fits(fault, fleet)
    except LabError as error:
        result.why = str(error)
        return result
    failed: list[str] = []
    try:
        inject(fleet, fault)
        clock.lap("inject")
        try:
            time.sleep(fault.settle_s)
            clock.lap("settle")
            with _records(fault.id, options.keep) as directory:
                diagnosis = _diagnose(result, fault, directory)
                clock.lap("diagnose")
                if options.follows_advice:
                    _follow_advice(fleet, result, fault, diagnosis, directory)
                    clock.lap("fix")
        finally:
            # Also when somebody interrupts.
            failed = undo(fleet, fault)
    except (LabError, subprocess.TimeoutExpired) as error:
        _spoil(result, error)
    try:
        recover(fleet, [fault])
        # A fix may have left nothing to undo.
        if failed and not any(one.fixed.startswith("cured") for one in result.advice):
            raise LabError(f"undo {'; '.join(failed)}")
        _check_advice(result, fault)
    except (LabError, subprocess.TimeoutExpired) as error:
        _spoil(result, error)
    clock.lap("recover")
    return result


def _diagnose(result: Result, fault: Fault | None, directory: Path) -> dict[str, Any]:
    diagnosis = troubleshoot(directory, bool(fault and fault.connectivity))
    result.named = sorted({label(one) for one in findings_of(diagnosis, "fail")})
    result.warned = sorted({label(one) for one in findings_of(diagnosis, "warn")})
    result.verdict, result.why = check_diagnosis(fault, diagnosis) if fault else _check_healthy_diagnosis(diagnosis)
    return diagnosis


def _follow_advice(fleet: Fleet, result: Result, fault: Fault, diagnosis: dict[str, Any], records: Path) -> None:
    """Run the proofs of the expected causes while the whole fault lasts, then their fixes."""
    expected = {one.check for one in fault.causes}
    causes = [cause for cause in diagnosis["causes"] if any(finding["check"] in expected for finding in cause["findings"])]
    result.advice = list(map(printed_for, causes))
    for one in result.advice:
        run_proof(one, "faulty")
    with firewalls_restored(fleet, {finding["subject"]["host"] for finding in findings_of(diagnosis, "fail")}):
        for one, cause in zip(result.advice, causes, strict=True):
            one.fixed = try_fixes(fleet, cause, records)
        unfixed = [cause for one, cause in zip(result.advice, causes, strict=True) if not one.fixed.startswith("cured")]
        with _records(fault.id, None) as directory:
            confirm_cures(result.advice, lambda: objection(troubleshoot(directory, fault.connectivity), unfixed))


def objection(diagnosis: dict[str, Any], unfixed: list[dict[str, Any]]) -> str:
    """Return why a run after the fixes is not clean, or "" if it is. Causes that no command has fixed may remain."""
    remaining = {label(finding) for cause in unfixed for finding in cause["findings"]}
    named = {label(finding) for finding in findings_of(diagnosis, "fail")}
    if named - remaining:
        return f"names {in_short(sorted(named - remaining))}"
    if diagnosis["tool_errors"]:
        return "failed"
    outcome = diagnosis["verdict"]["outcome"]
    return "" if named or outcome == "healthy" else f"is {outcome}"


def _check_advice(result: Result, fault: Fault) -> None:
    """Rerun the proofs on the recovered lab, and set the verdict to BAD ADVICE if a proof or a fix was wrong."""
    for one in result.advice:
        run_proof(one, "healthy")
        check_proof(one, fault.proof_shows)
    if result.verdict in GOOD and any(one.is_wrong for one in result.advice):
        result.verdict = "BAD ADVICE"


def _check_healthy_diagnosis(diagnosis: dict[str, Any]) -> tuple[str, str]:
    """Return (verdict, reason) for the diagnosis of a healthy lab."""
    if diagnosis["tool_errors"]:
        return "FAILED", f"the tool itself failed: {'; '.join(diagnosis['tool_errors'])}"
    return ("NOT EXACT", "nothing should be named") if findings_of(diagnosis, "fail") else ("exact", "")


def _spoil(result: Result, error: Exception) -> None:
    """Record an error. It takes precedence over the verdict, but keeps it visible."""
    said = f"{result.verdict} {result.why}".strip()
    before = f" (before that: {said})" if result.why or result.verdict in GOOD else ""
    result.verdict = "NO PROOF" if isinstance(error, EvidenceMismatch) else "FAILED"
    result.why = "; ".join([*str(error).splitlines(), *getattr(error, "__notes__", ())]) + before


def healthy(name: str, keep: Path | None) -> Result:
    """Diagnose the lab without a fault, expecting no causes."""
    clock = Clock()
    fleet = fleet_up()
    result = Result(name, "nothing is injected", "FAILED", fleet.name, fleet.generation, seconds=clock.seconds)
    try:
        recover(fleet, [])
        clock.lap("recover")
        with _records(name, keep) as directory:
            _diagnose(result, None, directory)
    except (LabError, subprocess.TimeoutExpired) as error:
        _spoil(result, error)
    clock.lap("diagnose")
    return result


def attempts(faults: list[Fault], options: Options) -> Iterator[Result]:
    yield healthy(HEALTHY, options.keep)
    for fault in faults:
        yield attempt(fleet_up(), fault, options)
    yield healthy(f"{HEALTHY}-again", options.keep)


# ---- reports


def write_junit(path: Path, results: list[Result]) -> None:
    bad = [one for one in results if one.verdict not in GOOD]
    suite = ElementTree.Element("testsuite", name="faults", tests=str(len(results)), failures=str(len(bad)))
    for one in results:
        case = ElementTree.SubElement(
            suite, "testcase", classname="faults", name=f"{one.id} {one.title}", time=f"{sum(one.seconds.values()):.1f}"
        )
        if one.verdict == "waits":
            ElementTree.SubElement(case, "skipped", message=one.why)
        elif one.verdict not in GOOD:
            ElementTree.SubElement(
                case, "failure", message=f"{one.verdict}: {one.why}"
            ).text = f"named: {', '.join(one.named) or 'nothing'}"
    path.write_bytes(ElementTree.tostring(suite, encoding="utf-8", xml_declaration=True))


def chosen(names: list[str]) -> list[Fault]:
    """Load the named faults, or else all that fit the fleet. Raises FaultError for an invalid file."""
    if names:
        return [load(name) for name in names]
    faults, errors = every()
    if errors:
        raise FaultError("\n".join(errors))
    fleet, fitting = fleet_up(), []
    for fault in faults:
        try:
            fits(fault, fleet)
            fitting.append(fault)
        except LabError as error:
            print(f"left out: {error}", flush=True)
    return fitting


def try_all(names: list[str], json_file: Path | None, junit_file: Path | None, options: Options) -> int:
    """Try the named faults, or all, printing each result. Return the exit code, which is 1 if anything was wrong."""
    if left := injected():
        raise LabError(f"{', '.join(fault.id for fault in left)}: injected, and not undone; make lab ARGS=undo undoes it")
    results: list[Result] = []
    for result in attempts(chosen(names), options):
        results.append(result)
        print(result, flush=True)
        # Write after each fault, so that a killed run keeps its results.
        if json_file:
            json_file.write_text(json.dumps([asdict(one) for one in results], indent=1) + "\n", "utf-8")
        if junit_file:
            write_junit(junit_file, results)
    tally = {verdict: sum(one.verdict == verdict for one in results) for verdict in sorted({one.verdict for one in results})}
    print(", ".join(f"{count} {verdict}" for verdict, count in tally.items()))
    return 0 if all(one.verdict in GOOD for one in results) else 1
