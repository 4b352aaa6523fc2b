"""Faults in the lab that is up: inject them with proof, undo them, and wait until the lab is healthy again."""

from __future__ import annotations

import json
import subprocess
import time
from collections.abc import Iterable
from dataclasses import asdict, replace
from pathlib import Path
from typing import Any

from faults import OURS, FaultError

from lab.collection import did_you_mean
from lab.commands import LabError, run
from lab.fault_file import Fault, Indicator, Step, collection_commands, every, load
from lab.fleet import AGENT_KINDS, GROUPS, Fleet
from lab.lifecycle import running
from lab.names import STATE
from lab.observe import Observation, health, into, look, look_at, wait
from lab.processes import enter, pid_of

STEP_SECONDS = 120
BEFORE_SECONDS = 5.0
# After the undo: a session must be taken up again, a watchdog wait, BGP connect anew.
HEALTHY_WITHIN_SECONDS = 180.0
INJECTED = STATE / "injected"


class EvidenceMismatch(LabError):
    """A fault's evidence does not match its file. The message has one line per indicator."""

    def __init__(self, when: str, observed: Iterable[Observation]) -> None:
        super().__init__("\n".join(f"{when}: {one}" for one in observed))


def fleet_up() -> Fleet:
    """Return the running lab's fleet. Raises LabError if no lab is up."""
    fleet = running()
    if fleet is None:
        raise LabError("no lab is up; `make lab ARGS=up` builds one")
    return fleet


def meant(fault: Fault, fleet: Fleet) -> Fault:
    """Resolve the fault for this fleet, expanding racks and groups to their hosts.

    Raises LabError if the fault needs something that this fleet lacks.
    """
    for wanted, has, what in ((fault.generation, fleet.generation, "generation"), (fault.tunnels, fleet.tunnels, "tunnels:")):
        if wanted not in ("", has):
            raise LabError(f"{fault.id}: not for this fleet: needs {what} {wanted}, and this lab has {has}")
    places = {name: [name] for name in ("fabric", *fleet.hosts)} | groups(fleet)
    if missing := sorted(fault.hosts - set(places)):
        raise LabError(f"{fault.id}: not for this fleet: needs {', '.join(missing)}, and there is no such host"
                       f"{did_you_mean(missing[0], fleet.hosts) or did_you_mean(missing[0], places)}")  # fmt: skip

    def each(rows: Iterable[Any], word: str) -> tuple[Any, ...]:
        return tuple(replace(row, **{word: name}) for row in rows for name in places.get(getattr(row, word), [getattr(row, word)]))

    steps = {word: each(getattr(fault, word), "on") for word in ("inject", "undo", "evidence")}
    return replace(fault, **steps, causes=each(fault.causes, "host"), warnings=each(fault.warnings, "host"))


def groups(fleet: Fleet) -> dict[str, list[str]]:
    """Group the inventory's hosts by rack (rack1) and by kind (compute), omitting empty groups."""
    found: dict[str, list[str]] = {}
    for host in fleet.of_role(*GROUPS):
        found.setdefault(host.underlay, []).append(host.name)
        found.setdefault(host.role, []).append(host.name)
    return found


def fits(fault: Fault, fleet: Fleet) -> Fault:
    """Resolve the fault for this fleet. Raises LabError if it cannot be injected there now."""
    here = meant(fault, fleet)
    down = sorted(name for name in here.hosts if pid_of(fleet.hosts[name]) is None)
    if down:
        raise LabError(f"{fault.id}: of its hosts {', '.join(down)} does not run")
    return here


def take(fleet: Fleet, step: Step) -> None:
    """Run one step. Raises LabError with its output if it fails or times out."""
    command = [*into(fleet, step.on), "/bin/bash", "-c", step.run]
    try:
        # What a step starts in the background may keep its output open: that goes nowhere.
        ran = subprocess.run(command, stdin=subprocess.DEVNULL, capture_output=True, timeout=STEP_SECONDS, check=False)
    except subprocess.TimeoutExpired as error:
        raise LabError(f"on {step.on}: {step.run}: still running after {STEP_SECONDS} s") from error
    if ran.returncode:
        said = " ".join((ran.stderr or ran.stdout).decode("utf-8", "replace").split())
        raise LabError(f"on {step.on}: {step.run}: exit code {ran.returncode}{said and f': {said[-300:]}'}")


def inject(fleet: Fleet, fault: Fault) -> None:
    """Inject a fault that `fits` has resolved.

    The evidence must look healthy before and broken afterwards, or EvidenceMismatch is raised. A failed injection is undone, and any failed
    undo steps are added to the exception as notes.
    """
    if fault.id in {one.id for one in injected()}:
        raise LabError(f"{fault.id}: is injected already; make lab ARGS='undo {fault.id}' undoes it")
    others = wait(fleet, fault.evidence, "healthy", BEFORE_SECONDS)
    if others:
        raise EvidenceMismatch("before the injection", others)
    _remember(fault)
    try:
        for step in fault.inject:
            take(fleet, step)
        others = wait(fleet, fault.evidence, "broken", fault.within_s)
        if others:
            raise EvidenceMismatch(f"{fault.within_s:.0f} s after the injection", others)
    except BaseException as error:
        for line in undo(fleet, fault):
            error.add_note(f"undo {line}")
        raise


def undo(fleet: Fleet, fault: Fault) -> list[str]:
    """Run every undo step, even after one fails. Returns one line per failure."""
    failed = []
    for step in fault.undo:
        try:
            take(fleet, step)
        except LabError as error:
            failed.append(str(error))
    (INJECTED / fault.id).unlink(missing_ok=True)
    return failed


def _remember(fault: Fault) -> None:
    """Save everything that the undo needs, because by then this process may have died or the fault file may have changed."""
    INJECTED.mkdir(exist_ok=True)
    (INJECTED / fault.id).write_text(json.dumps({**asdict(fault), "path": str(fault.path.resolve())}))


def recover(fleet: Fleet, faults: Iterable[Fault], seconds: float = HEALTHY_WITHIN_SECONDS) -> None:
    """Wait until the faults' evidence and the whole lab look healthy, and remove their leftovers.

    Raises EvidenceMismatch on a timeout.
    """
    end = time.monotonic() + seconds
    evidence = [indicator for fault in faults for indicator in fault.evidence]
    # Agents may restart once more during recovery, so reset their logs again once the lab is healthy.
    for indicators in (health(fleet), [*evidence, *health(fleet)]):
        forget(fleet)
        others = wait(fleet, indicators, "healthy", max(0.0, end - time.monotonic()))
        if others:
            raise EvidenceMismatch(f"{seconds:.0f} s after the undo", others)
    forget(fleet)


def forget(fleet: Fleet) -> None:
    """Reset the agents' logs to their old entries, and clear the kernel's neighbour and path caches."""
    for host in fleet.hosts.values():
        if pid_of(host) is None:
            continue
        clean = "ip neigh flush all; ip route flush cache; "
        if host.role in AGENT_KINDS:
            clean += ": >/var/log/midolman/upstart-stderr.log; cat /etc/lab-old.log >/var/log/midolman/midolman.log; "
            clean += (
                "while read -r short namespace rest; do ip -n $namespace neigh flush all; done </etc/lab-bgp; "
                if host.role == "gateway"
                else ""
            )
        run(*enter(host), "/bin/bash", "-c", clean + "true")


def injected() -> list[Fault]:
    """Return the active faults, newest first, with the steps saved when they were injected."""
    files = sorted(INJECTED.iterdir(), key=lambda path: path.stat().st_mtime, reverse=True) if INJECTED.is_dir() else []
    return [_remembered(json.loads(path.read_text())) for path in files]


def _remembered(told: dict[str, Any]) -> Fault:
    steps = {key: tuple(Step(**one) for one in told[key]) for key in ("inject", "undo")}
    indicators = tuple(Indicator(**one) for one in told["evidence"])
    return Fault(told["id"], told["title"], Path(told["path"]), steps["inject"], steps["undo"], indicators, causes=())


# ---- what the command line offers


def cmd_list() -> None:
    """List every fault; raises FaultError with a line for each file that cannot be used."""
    faults, errors = every()
    for fault in faults:
        waits = f"   [waits for {', '.join(fault.waits_for)}]" if fault.waits_for else ""
        theirs = "" if fault.path.parent == OURS else f"   [{fault.path}]"
        print(f"{fault.id:8} {fault.title}{waits}{theirs}")
    if errors:
        raise FaultError("\n".join(errors))


def cmd_inject(names: list[str]) -> None:
    """Inject a fault, then print its evidence and how to undo it."""
    fleet = fleet_up()
    for fault in [fits(load(name), fleet) for name in names]:
        print(f"{fault.id}: {fault.title}")
        inject(fleet, fault)
        for observed in look_at(fleet, fault.evidence):
            print(f"  {observed}")
        time.sleep(fault.settle_s)
        print(f"  undo it with: make lab ARGS='undo {fault.id}'")


def cmd_undo(names: list[str]) -> None:
    """Undo these, or everything that was injected, and wait for health."""
    fleet = fleet_up()
    known = {fault.id: fault for fault in injected()}
    # Prefer the undo steps that were saved at injection.
    faults = [known.get(name) or fits(load(name), fleet) for name in names] or list(known.values())
    if not faults:
        print("nothing was injected")
    for fault in faults:
        for line in undo(fleet, fault):
            # After an injection that was cut short, some of it was never there.
            print(f"{fault.id}: undo {line}")
    recover(fleet, faults)
    print("the lab is healthy again" if faults else "the lab is healthy")


def cmd_look(place: str, command: str) -> None:
    """Print the output of a collector or shell command on a host."""
    indicator = Indicator(on=place, item=command) if command in collection_commands() else Indicator(on=place, run=command)
    if indicator.item and place == "fabric":
        raise LabError("command IDs work only on hosts; on fabric, give a shell command")
    print(look(fleet_up(), indicator).text, end="")


def cmd_health() -> None:
    """Check the lab against health.yml. Raises EvidenceMismatch if it is not healthy."""
    fleet = fleet_up()
    others = [observed for observed in look_at(fleet, health(fleet)) if observed.state != "healthy"]
    if others:
        raise EvidenceMismatch("now", others)
    print("the lab is healthy")
