# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Test that all remedies and proofs follow the rules in docs/reference/check-keys.md, which the lab's runner relies on."""

from __future__ import annotations

import re
from collections.abc import Iterator
from typing import Any

import yaml
from lab.advice import fixes_in

from tests.support import ROOT

ROLES = ROOT / "roles"
CHECKS = [check for path in sorted(ROLES.glob("*/checks/*.yml")) for check in yaml.safe_load(path.read_text("utf-8"))["checks"]]

# Commands that change a host, those of them that interrupt or delete, words that warn of it, and commands that wait for a key.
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
# All other commands in remedies, and those of the proofs.
READ_ONLY_COMMANDS = (QUOTED - {command for command, _text in FIXES}) | {
    check["report"].get("proof", {}).get("run", "") for check in CHECKS
}


def test_no_command_but_a_fix_changes_a_host() -> None:
    assert sorted(filter(CHANGES.search, READ_ONLY_COMMANDS)) == []


def test_commands_that_read_end_by_themselves() -> None:
    assert sorted(filter(NEVER_ENDS.search, READ_ONLY_COMMANDS)) == []


def test_a_fix_that_interrupts_or_deletes_says_so() -> None:
    harmful = [text for command, text in FIXES if HARMS.search(command)]
    assert harmful
    assert [text for text in harmful if not WARNS.search(text)] == []


def test_advice_to_restart_the_agent_says_what_it_interrupts() -> None:
    restarts = [text for text in REMEDIES if re.search(r"\b[Rr]estart(?:ing)? (?:the|its) agents?\b", text)]
    assert restarts
    assert [text for text in restarts if not WARNS.search(text)] == []
