"""Stop, signal, slow down or limit a running process or its unit."""

from __future__ import annotations

import re
import shlex

from random_faults.draws import Change, Dice
from random_faults.space import Process, Space

# The undo depends on these.
SPARED = re.compile(r"systemd|dbus|\(sd-")
# A command, and its undo. The old limits and priority are kept in a file, because a restart can change them.
PROCESS_OPERATIONS = {
    "SIGSTOP": ("kill -STOP {pid}", "kill -CONT {pid}"),
    "nice": ("ps -o nice= -p {pid} >{saved} && renice --priority <1~19> -p {pid}", "renice --priority $(cat {saved}) -p {pid}; rm {saved}"),
    "idle scheduling": ("chrt --all-tasks --idle --pid 0 {pid}", "chrt --all-tasks --other --pid 0 {pid}"),
    "open files": (
        "prlimit --pid {pid} --nofile --raw --noheadings --output SOFT >{saved} && prlimit --pid {pid} --nofile=<16..1024>:",
        "prlimit --pid {pid} --nofile=$(cat {saved}):; rm {saved}",
    ),
}
UNIT_OPERATIONS = {
    "stop": ("systemctl stop {unit}", "systemctl start {unit}"),
    "SIGTERM": ("kill -TERM {pid}", "systemctl restart {unit}"),
    "freeze": ("systemctl freeze {unit}", "systemctl thaw {unit}"),
    "CPU quota": ("systemctl set-property --runtime {unit} CPUQuota=<1..100>%", "systemctl set-property --runtime {unit} CPUQuota="),
}


def _pid_lookup(process: Process, space: Space) -> str:
    """Return shell code that finds a process by its command line, which survives a restart, unlike its PID."""
    program, *arguments = process.words
    others = {word for other in space.processes if other.words != process.words for word in other.words}
    distinctive = sorted((word for word in arguments if word not in others), key=len)
    pattern = ".*".join(re.sub(r"[^\w/=:-]", ".", word) for word in [program, *distinctive[:1]])
    return f"$(pgrep --oldest --full {shlex.quote('^' + pattern)})"


def draw(dice: Dice, space: Space) -> Change:
    process = dice.choice([process for process in space.processes if not SPARED.match(process.name)])
    what, (command, undo) = dice.entry(PROCESS_OPERATIONS | (UNIT_OPERATIONS if process.unit else {}))
    values = {"pid": _pid_lookup(process, space), "unit": process.unit, "saved": "/run/random-faults.saved"}
    name = process.unit.removesuffix(".service") or process.name
    return Change(f"{what} of {name}", "process", (dice.fill(command, values),), dice.fill(undo, values), (name,))
