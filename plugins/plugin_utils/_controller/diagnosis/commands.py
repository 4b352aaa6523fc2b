# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Lines to paste: to prove a cause, confirm its fix, or waive a message."""

from __future__ import annotations

import datetime
import json
import re
import shlex
from collections.abc import Collection, Mapping, Sequence
from pathlib import Path
from typing import Any

import yaml

from ....module_utils._host.underlay.probes import PING_HEADERS
from ..check_files.definition import Proof
from ..model import PLACEHOLDER, Finding
from ..texts import t
from ..topology.model import group_by
from .check_details import CheckDetails
from .containers import command_for
from .entries import proof_values
from .inputs import HostSummary
from .types import CauseEntry, FindingEntry

_MAX_COMMANDS = 3  # commands per cause, and hosts per command
# These values come from hosts and will be pasted into a shell.
_WORD = re.compile(r"[A-Za-z0-9_/][A-Za-z0-9_./:@-]*")
_PLAIN_VALUE = re.compile(r"[\w./:,@%+-]+")
_TEMPLATE = re.compile(r"\{[{%#]|#jinja2")
_PLAYBOOK = re.compile(r"(ansible-playbook midonet\.diagnostics\.(?:repair|trace|connectivity))(?: -i INVENTORY)?(?= -e |`)")
_HOST = re.compile(r"[A-Za-z0-9_][A-Za-z0-9_.-]*")


_WAIVER_TERM = datetime.timedelta(days=90)
# The name comes from a host. What YAML, a pattern, a template or a terminal would interpret becomes the wildcard for one character.
_UNSAFE_IN_WAIVER = re.compile(r"[^A-Za-z0-9 #_.,:;=()+-]")

# Ansible's connection options, by their internal names.
ANSIBLE_OPTIONS = {
    "inventory": "-i",
    "remote_user": "--user",
    "private_key_file": "--private-key",
    "ask_pass": "--ask-pass",
    "become": "--become",
    "become_user": "--become-user",
    "become_ask_pass": "--ask-become-pass",
    "subset": "--limit",
}


def as_given(given: Mapping[str, Any], thresholds: Collection[str] = ()) -> tuple[str, str]:
    """The run's command line, shell-quoted: (connection options, playbook options).

    Records are untrusted, so only known options and these thresholds are used, and values that contain templates are dropped.
    """
    safe = {name: value for name, value in given.items() if not _TEMPLATE.search(str(value))}
    login: list[str] = []
    for name, option in ANSIBLE_OPTIONS.items():
        if name != "subset":
            login += _option_words(option, safe.get(name))
    options = _option_words(ANSIBLE_OPTIONS["subset"], safe.get("subset"))
    for name, value in safe.items():
        if re.fullmatch(r"midonet_\w+", name) or name in thresholds:
            options += ["-e", _extra_variable(name, value)]
    return shlex.join(login) or "-i INVENTORY", shlex.join(options)


def _option_words(option: str, given: object) -> list[str]:
    """A flag for True, and the option with each other value that is set."""
    values = given if isinstance(given, list) else [given]
    words = []
    for value in filter(None, values):
        words.append(option)
        if value is not True:
            words.append(str(value))
    return words


def _extra_variable(name: str, value: object) -> str:
    """NAME=VALUE where Ansible reads that back unchanged, else YAML if that needs no quotes, else JSON."""
    is_scalar = isinstance(value, str | int) and not isinstance(value, bool)
    if is_scalar and _PLAIN_VALUE.fullmatch(str(value)):
        return f"{name}={value}"
    as_json = json.dumps({name: value})
    as_yaml: str = yaml.safe_dump(json.loads(as_json), default_flow_style=True, width=len(as_json)).strip()
    return as_json if "'" in as_yaml else as_yaml


def rerun(login: str, options: str, minutes: int) -> str:
    """Return the command to run after a fix. minutes: how long it must watch; 0 if it need not."""
    watch = f"-e midonet_minutes={minutes}" if minutes else ""
    return " ".join(filter(None, ["ansible-playbook midonet.diagnostics.troubleshoot", login, options, watch]))


def with_login(text: str, given: Mapping[str, Any]) -> str:
    """`text` with the options that the run needed to reach its hosts in each playbook that it names. A backtick would end the command."""
    if _PLAYBOOK.search(text) is None:
        return text
    usable = {name: value for name, value in given.items() if "`" not in str(value)}
    login, _all_options = as_given(usable)
    _no_login, options = as_given({name: value for name, value in usable.items() if name.endswith(("_group", "_deadline"))})
    return _PLAYBOOK.sub(lambda playbook: f"{playbook[1]} {login} {options}".rstrip(), text)


def with_record(command: str, record: Path) -> str:
    """A trace that reads a record instead of the hosts; empty if `command` is."""
    path = record.relative_to(Path.cwd()) if record.is_relative_to(Path.cwd()) else record
    return command and f"{command} -e {shlex.quote(_extra_variable('midonet_record', str(path)))}"


def trace_options(given: Mapping[str, Any]) -> str:
    """The options with which a trace reads what a module has read: the same record, or the same hosts."""
    login, options = as_given({**given, "subset": None})
    return options if given.get("midonet_record") else f"{login} {options}".rstrip()


def trace(login: str) -> str:
    """The command that follows the traffic between two virtual machines."""
    return f"ansible-playbook midonet.diagnostics.trace {login} -e midonet_from=ADDRESS -e midonet_to=ADDRESS"


def on_hosts(command: str, hosts: Sequence[str], login: str) -> str:
    """An ad-hoc shell command; empty if a host's name is unsafe in a shell or a host pattern."""
    return _ad_hoc(f"raw -a {shlex.quote(command)}", hosts, login)


def _ad_hoc(module: str, hosts: Sequence[str], login: str) -> str:
    return f"ansible {','.join(hosts)} {login} -m {module}" if all(map(_HOST.fullmatch, hosts)) else ""


def prove(
    cause: CauseEntry, login: str, members: Mapping[str, str], summaries: Mapping[str, HostSummary], details: CheckDetails
) -> list[str]:
    """Read-only commands that show the fault, one for each of its first checks.

    members    one host of each group that answered
    summaries  of all hosts, by name
    """
    by_check = group_by(cause["findings"], lambda finding: finding["check"])
    commands = dict.fromkeys(_proof(details[check].proof, findings, login, members, summaries) for check, findings in by_check.items())
    return list(filter(None, commands))[:_MAX_COMMANDS]


def _proof(
    proof: Proof, findings: Sequence[FindingEntry], login: str, members: Mapping[str, str], summaries: Mapping[str, HostSummary]
) -> str:
    """The ad-hoc command that shows the first finding: the check's shell command if it can be filled in, else a call of its module."""
    first = findings[0]
    hosts = _target_hosts(proof, findings, members)
    targets = [summaries.get(name) or HostSummary(name) for name in hosts]
    command = _filled_in(_for_generation(proof, targets[0].labels.get("generation")), first)
    if command:
        by_command = group_by(targets, lambda host: command_for(host, command))
        calls = [on_hosts(adapted, [host.name for host in alike], login) for adapted, alike in by_command.items()]
        return "; ".join(filter(None, calls))
    module = _filled_in(proof.module, first) or proof.module.split()[0]
    verbose = "" if " -a " in module or module == "tunnel_zone_info" else " -v"  # the other modules' tables only sum up the data
    return _ad_hoc(f"midonet.diagnostics.{shlex.join(module.split(maxsplit=2))}{verbose}", hosts, login)


def _target_hosts(proof: Proof, findings: Sequence[FindingEntry], members: Mapping[str, str]) -> list[str]:
    """The first finding's host, and others that the same command applies to: a duplicate only shows on both of its hosts."""
    subject = findings[0]["subject"]
    if proof.group == "api" or not subject["host"]:
        return [members.get(proof.group, "")]
    if proof.both_ends:
        return list(filter(None, (subject["host"], subject["peer"])))
    command = _filled_in(proof.run, findings[0])
    alike = [finding["subject"]["host"] for finding in findings[:_MAX_COMMANDS] if _filled_in(proof.run, finding) == command]
    return list(dict.fromkeys(filter(_HOST.fullmatch, alike))) or [subject["host"]]


def _for_generation(proof: Proof, generation: str | None) -> str:
    if not proof.run_legacy or generation == "v5":
        return proof.run
    if generation == "legacy":
        return proof.run_legacy
    hides_its_failure = " | " in proof.run
    return f"{proof.run}{';' if hides_its_failure else ' ||'} {proof.run_legacy}"


def look_for(cause: CauseEntry, details: CheckDetails) -> str:
    """What the first proof shows while the fault lasts; may be empty."""
    finding = cause["findings"][0]
    return _filled_in(details[finding["check"]].proof.look_for, finding)


def _filled_in(command: str, finding: FindingEntry) -> str:
    """Fill in the {fields} from the finding. Empty if a value is missing, or is not a shell-safe word."""
    values = proof_values(finding)
    if isinstance(values.get("full_size_bytes"), int):
        values["payload"] = values["full_size_bytes"] - PING_HEADERS
    needed = {name: str(values.get(name) or "") for name in PLACEHOLDER.findall(command)}
    return PLACEHOLDER.sub(lambda field: needed[field[1]], command) if all(map(_WORD.fullmatch, needed.values())) else ""


def waiver_for(finding: Finding, today: datetime.date) -> str:
    """One line of a file of waivers, which covers this message on all hosts for 90 days, unless it becomes a fault."""
    subject = _UNSAFE_IN_WAIVER.sub("?", finding.subject.name)
    until = min(today, datetime.date.max - _WAIVER_TERM) + _WAIVER_TERM
    return f'- {{check: {finding.check}, subject: "{subject}", status: warn, reason: {t("message.reason")}, until: {until}}}'
