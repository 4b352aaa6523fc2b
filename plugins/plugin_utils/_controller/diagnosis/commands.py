# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Build the lines that an operator can paste to prove a cause, verify a fix, or waive a log message.

Throughout, `login` is a shell-quoted string of Ansible's connection options, such as "-i prod --become".
"""

from __future__ import annotations

import datetime
import json
import re
import shlex
from collections.abc import Collection, Mapping, Sequence
from pathlib import Path
from typing import Any

import yaml
from msgspec.structs import asdict, replace

from ....module_utils._host.underlay.probes import PING_HEADERS
from ..check_files.definition import Proof
from ..grouping import group_by
from ..model import PLACEHOLDER, Finding
from ..record.diagnosis import CauseEntry, FindingEntry
from .check_details import CheckDetails
from .containers import command_for
from .entries import proof_values
from .inputs import HostSummary

_MAX_COMMANDS = 3  # per cause
_MAX_HOSTS_PER_COMMAND = 3
# These values come from hosts and will be pasted into a shell.
_SHELL_SAFE_WORD = re.compile(r"[A-Za-z0-9_/][A-Za-z0-9_./:@-]*")
_PLAIN_VALUE = re.compile(r"[\w./:,@%+*-]+")
_JINJA_MARKER = re.compile(r"\{[{%#]|#jinja2")
_PLAYBOOK_COMMAND = re.compile(r"(ansible-playbook midonet\.diagnostics\.(?:repair|trace|connectivity))(?: -i INVENTORY)?(?= -e |`)")
_SAFE_HOST_NAME = re.compile(r"[A-Za-z0-9_][A-Za-z0-9_.-]*")


_WAIVER_TERM = datetime.timedelta(days=90)
# Subject names come from hosts. Characters special to YAML, globs, Jinja or a terminal are replaced with the wildcard "?".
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


def format_run_options(command_line: Mapping[str, Any], thresholds: Collection[str] = ()) -> tuple[str, str]:
    """Rebuild the shell-quoted options with which a run was started.

    Records are untrusted, so only known options are used, and values that contain Jinja templates are dropped.

    Args:
        command_line: The recorded options by Ansible's internal names ("subset" is --limit), and the extra variables.
        thresholds: The names of check thresholds to keep in addition to the midonet_* and site_* variables.

    Returns:
        (connection options, playbook options), such as ("-i prod --become", "--limit gw1 -e midonet_minutes=5").
    """
    safe = {name: value for name, value in command_line.items() if not _JINJA_MARKER.search(str(value))}
    login: list[str] = []
    for name, option in ANSIBLE_OPTIONS.items():
        if name != "subset":
            login += _option_arguments(option, safe.get(name))
    options = _option_arguments(ANSIBLE_OPTIONS["subset"], safe.get("subset"))
    for name, value in safe.items():
        if re.fullmatch(r"(midonet|site)_\w+", name) or name in thresholds:
            options += ["-e", _extra_variable(name, value)]
    return shlex.join(login) or "-i INVENTORY", shlex.join(options)


def _option_arguments(option: str, setting: object) -> list[str]:
    """Return the command-line arguments for one option.

    True gives a bare flag, a list repeats the option for each element, and an unset value gives nothing.
    """
    values = setting if isinstance(setting, list) else [setting]
    words = []
    for value in filter(None, values):
        words.append(option)
        if value is not True:
            words.append(str(value))
    return words


def _extra_variable(name: str, value: object) -> str:
    """Format a variable as the argument of Ansible's -e, in the most readable form that preserves its value.

    That is NAME=VALUE for a simple value, otherwise YAML if it needs no single quotes, otherwise JSON.
    """
    is_scalar = isinstance(value, str | int) and not isinstance(value, bool)
    if is_scalar and _PLAIN_VALUE.fullmatch(str(value)):
        return f"{name}={value}"
    as_json = json.dumps({name: value})
    as_yaml: str = yaml.safe_dump(json.loads(as_json), default_flow_style=True, width=len(as_json)).strip()
    return as_json if "'" in as_yaml else as_yaml


def rerun(login: str, options: str, minutes: int) -> str:
    """Return the troubleshoot command to run after a fix.

    Args:
        login: Ansible's connection options, shell-quoted.
        options: The original run's playbook options, shell-quoted.
        minutes: How long to watch for an intermittent fault; 0 for no watch.
    """
    watch = f"-e midonet_minutes={minutes}" if minutes else ""
    return " ".join(filter(None, ["ansible-playbook midonet.diagnostics.troubleshoot", login, options, watch]))


def with_login(text: str, command_line: Mapping[str, Any]) -> str:
    """Insert the options needed to reach the hosts into each repair, trace or connectivity command in `text`.

    They are the connection options and the group and deadline variables of the recorded `command_line`. Values that contain a backtick are
    dropped, because backticks delimit the commands in the text.
    """
    if _PLAYBOOK_COMMAND.search(text) is None:
        return text
    usable = {name: value for name, value in command_line.items() if "`" not in str(value)}
    login, _all_options = format_run_options(usable)
    _no_login, options = format_run_options({name: value for name, value in usable.items() if name.endswith(("_group", "_deadline"))})
    return _PLAYBOOK_COMMAND.sub(lambda playbook: f"{playbook[1]} {login} {options}".rstrip(), text)


def with_record(command: str, record: Path) -> str:
    """Extend a trace command so that it reads a record directory instead of the hosts; an empty command stays empty."""
    path = record.relative_to(Path.cwd()) if record.is_relative_to(Path.cwd()) else record
    if not command:
        return ""
    return f"{command} -e {shlex.quote(_extra_variable('midonet_record', str(path)))}"


def analyse(record: str) -> str:
    """Return the command that analyses a record with the thresholds and waivers of the run that collected it."""
    variable = shlex.quote(_extra_variable("midonet_record", record))
    return f"ansible-playbook midonet.diagnostics.analyse -i localhost, -e {variable} -e midonet_rules=record"


def close_incident(record_dir: str) -> str:
    """Return the command that closes an incident, up to its ID. `record_dir` is the value of midonet_record_dir, or ""."""
    directory = f" -e {shlex.quote(_extra_variable('midonet_record_dir', record_dir))}" if record_dir else ""
    return f"ansible-playbook midonet.diagnostics.incidents -i localhost,{directory} -e midonet_close="


def trace_options(command_line: Mapping[str, Any]) -> str:
    """Return the options that make a trace read the same record or inventory as this recorded command line.

    Any --limit is dropped. Reading a record needs no connection options.
    """
    login, options = format_run_options({**command_line, "subset": None})
    return options if command_line.get("midonet_record") else f"{login} {options}".rstrip()


def trace(login: str) -> str:
    """Return an example command that traces traffic between two VMs, using the connection options in `login`."""
    return f"ansible-playbook midonet.diagnostics.trace {login} -e midonet_from=ADDRESS -e midonet_to=ADDRESS"


def on_hosts(command: str, hosts: Sequence[str], login: str) -> str:
    """Return an Ansible ad hoc command that runs a shell command on the hosts, using the connection options in `login`.

    The result is empty if a host's name is unsafe in a shell or a host pattern.
    """
    return _ad_hoc(f"raw -a {shlex.quote(command)}", hosts, login)


def _ad_hoc(module: str, hosts: Sequence[str], login: str) -> str:
    """Return an Ansible ad hoc command for a module and its arguments, or "" if a host's name is unsafe to paste."""
    return f"ansible {','.join(hosts)} {login} -m {module}" if all(map(_SAFE_HOST_NAME.fullmatch, hosts)) else ""


def prove(
    cause: CauseEntry, login: str, host_by_group: Mapping[str, str], summaries: Mapping[str, HostSummary], details: CheckDetails
) -> list[str]:
    """Return up to three distinct read-only commands that demonstrate a cause, at most one for each of its checks.

    Args:
        login: Ansible's connection options, shell-quoted.
        host_by_group: One responsive host of each inventory group, for findings that have no host.
        summaries: All hosts, by inventory name.
    """
    by_check = group_by(cause["findings"], lambda finding: finding["check"])
    commands = dict.fromkeys(
        _proof_command(details[check].proof, findings, login, host_by_group, summaries) for check, findings in by_check.items()
    )
    return list(filter(None, commands))[:_MAX_COMMANDS]


def _proof_command(
    proof: Proof, findings: Sequence[FindingEntry], login: str, host_by_group: Mapping[str, str], summaries: Mapping[str, HostSummary]
) -> str:
    """Return the Ansible ad hoc command that demonstrates the first of one check's findings.

    Use the shell command in the check's `proof` if its placeholders can be filled in, adapting it to hosts whose services run in
    containers. Otherwise call the module that the proof names, without arguments if those cannot be filled in either. The result is empty
    if the hosts' names are unsafe to paste.
    """
    first = findings[0]
    proof = _proof_for(proof, first)
    hosts = _target_hosts(proof, findings, host_by_group)
    targets = [summaries.get(name) or HostSummary(name) for name in hosts]
    template = _command_for_generation(proof, targets[0].labels.get("generation"))
    command = _fill_placeholders(template, first)
    if command:
        by_command = group_by(targets, lambda host: command_for(host, command))
        calls = [on_hosts(adapted, [host.name for host in same_command_hosts], login) for adapted, same_command_hosts in by_command.items()]
        return "; ".join(filter(None, calls))
    module = _fill_placeholders(proof.module, first) or proof.module.split()[0]
    prints_only_summary = " -a " not in module and module != "tunnel_zone_info"
    verbose = " -v" if prints_only_summary else ""
    quoted_call = shlex.join(module.split(maxsplit=2))  # "NAME -a ARGUMENTS", with the arguments as one shell word
    return _ad_hoc(f"midonet.diagnostics.{quoted_call}{verbose}", hosts, login)


def _target_hosts(proof: Proof, findings: Sequence[FindingEntry], host_by_group: Mapping[str, str]) -> list[str]:
    """Choose the hosts on which to run a check's proof command.

    API proofs and findings without a host use one host of the proof's inventory group. Otherwise use the first finding's host, plus either
    its peer or the next findings' hosts if they need the same command: a duplicate address, for example, shows only if both are asked.
    """
    subject = findings[0]["subject"]
    if proof.hosts:
        return [str(findings[0]["values"].get(name, "")) for name in proof.hosts]
    if proof.group == "api" or not subject["host"]:
        return [host_by_group.get(proof.group, "")]
    if proof.both_ends:
        return list(filter(None, (subject["host"], subject["peer"])))
    command = _fill_placeholders(proof.run, findings[0])
    same_command_hosts = [
        finding["subject"]["host"] for finding in findings[:_MAX_HOSTS_PER_COMMAND] if _fill_placeholders(proof.run, finding) == command
    ]
    return list(dict.fromkeys(filter(_SAFE_HOST_NAME.fullmatch, same_command_hosts))) or [subject["host"]]


def _proof_for(proof: Proof, finding: FindingEntry) -> Proof:
    """Return a proof with the variant that it has for one of the finding's values, if any."""
    for name, by_value in proof.run_for.items():
        if variant := by_value.get(str(finding["values"].get(name))):
            return replace(proof, run_legacy="", **({"run": variant} if isinstance(variant, str) else asdict(variant)))
    return proof


def _command_for_generation(proof: Proof, generation: str | None) -> str:
    """Return the proof command for MidoNet "v5" or "legacy", or a command that tries both if the generation is unknown."""
    if not proof.run_legacy or generation == "v5":
        return proof.run
    if generation == "legacy":
        return proof.run_legacy
    if " | " in proof.run:  # a pipeline hides the first command's exit code, so || would not fall back
        return f"{proof.run}; {proof.run_legacy}"
    return f"{proof.run} || {proof.run_legacy}"


def look_for(cause: CauseEntry, details: CheckDetails) -> str:
    """Describe what the cause's first proof command prints while the fault lasts, or return "" if there is no such hint."""
    finding = cause["findings"][0]
    proof = _proof_for(details[finding["check"]].proof, finding)
    lacks_its_command = proof.run and not _fill_placeholders(proof.run, finding)
    return "" if lacks_its_command else _fill_placeholders(proof.look_for, finding)


def _fill_placeholders(command: str, finding: FindingEntry) -> str:
    """Replace the {placeholders} in a command with the finding's values.

    {payload} is the ping payload of a full-size packet. The result is empty if any value is missing or is not a shell-safe word.
    """
    values = proof_values(finding)
    if isinstance(values.get("full_size_bytes"), int):
        values["payload"] = values["full_size_bytes"] - PING_HEADERS
    needed = {name: str(values.get(name) or "") for name in PLACEHOLDER.findall(command)}
    if not all(map(_SHELL_SAFE_WORD.fullmatch, needed.values())):
        return ""
    return PLACEHOLDER.sub(lambda field: needed[field[1]], command)


def waiver_for(finding: Finding, today: datetime.date) -> str:
    """Return a line for the waiver file that accepts a log message on all hosts for 90 days.

    The waiver covers only warnings, so it stops applying if the message becomes a failure.
    """
    subject = _UNSAFE_IN_WAIVER.sub("?", finding.subject.name)
    until = min(today, datetime.date.max - _WAIVER_TERM) + _WAIVER_TERM  # min() prevents an overflow
    return f'- {{check: {finding.check}, subject: "{subject}", status: warn, reason: harmless here, until: {until}}}'
