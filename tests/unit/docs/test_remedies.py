"""Test that all remedies and proofs follow the rules in docs/reference/check-keys.md, which the lab's runner relies on."""

from __future__ import annotations

import re
from collections.abc import Iterator
from pathlib import Path
from typing import Any

import yaml
from lab.advice import fixes_in

ROLES = Path(__file__).parents[3] / "roles"
CHECKS = [check for path in sorted(ROLES.glob("*/checks.yml")) for check in yaml.safe_load(path.read_text("utf-8"))["checks"]]

CHANGES = re.compile(
    r"\bip (?:link set|\w+ (?:add|del|flush))|\bsysctl -w|\bethtool -[sKGL]|\btc \w+ del|\biptables -[ID]|\bmm-ctl --(?:un)?bind"
    r"|^(?:service|kill|modprobe|zkCleanup)|\bsystemctl (?:re)?start|\bmakestep|\bnodetool (?:enable|reset|clear)"
)
HARMS = re.compile(r"\brestart$|--unbind-port|\bdel\b| mtu |\bethtool -[sKGL]|\bmakestep|\bresetlocalschema")
WARNS = re.compile(r"\b(?:interrupt|delete|drops the session)")
NEVER_ENDS = re.compile(r"^(?:top|iotop|iostat -x 1)$|^tcpdump|\bsystemctl (?!--no-pager)|\bvtysh (?!.*\| cat$)")


def sentences(remedy: Any) -> Iterator[str]:
    """Yield every text of a remedy, whatever its status and condition."""
    if isinstance(remedy, str):
        yield remedy
    elif isinstance(remedy, list):
        for entry in remedy:
            yield from sentences(entry)
    else:
        yield from sentences([text for key, text in remedy.items() if key != "when"])


REMEDIES = [text for check in CHECKS for text in sentences(check.get("remedy", []))]
FIXES = [(fix.command, text) for text in REMEDIES for fix in fixes_in(text)]
QUOTED = {command for text in REMEDIES for command in re.findall(r"`([^`]+)`", text)}
READERS = (QUOTED - {command for command, _text in FIXES}) | {check["report"].get("proof", {}).get("run", "") for check in CHECKS}


def test_only_fixes_change_anything() -> None:
    assert sorted(filter(CHANGES.search, READERS)) == []


def test_commands_that_read_end_by_themselves() -> None:
    assert sorted(filter(NEVER_ENDS.search, READERS)) == []


def test_a_fix_that_interrupts_or_deletes_says_so() -> None:
    harmful = [text for command, text in FIXES if HARMS.search(command)]
    assert harmful
    assert [text for text in harmful if not WARNS.search(text)] == []


def test_advice_to_restart_the_agent_says_what_it_interrupts() -> None:
    restarts = [text for text in REMEDIES if re.search(r"\b[Rr]estart(?:ing)? (?:the|its) agents?\b", text)]
    assert restarts
    assert [text for text in restarts if not WARNS.search(text)] == []
