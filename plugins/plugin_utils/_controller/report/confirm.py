# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Commands to paste: to prove a cause, and to confirm its fix. PRIVATE to the collection: may change without notice."""

from __future__ import annotations

import json
import re
import shlex
from collections.abc import Mapping
from functools import cache
from pathlib import Path
from typing import Any

import yaml

from ....module_utils._host.facts.probes import PING_HEADERS

_MOST = 3  # commands per cause
# These values come from hosts and will be pasted into a shell.
_WORD = re.compile(r"[A-Za-z0-9_/][A-Za-z0-9_./:@-]*")
_PLAIN_VALUE = re.compile(r"[\w./:,@%+-]+")
_HOST = re.compile(r"[A-Za-z0-9_][A-Za-z0-9_.-]*")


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


@cache
def _proofs() -> dict[str, dict[str, str]]:
    return dict(yaml.load(Path(__file__).with_name("proofs.yml").read_text("utf-8"), getattr(yaml, "CSafeLoader", yaml.SafeLoader)))


def proof_of(check: str) -> dict[str, str]:
    """The fields that proofs.yml has for a check."""
    found, words = {"module": "midonet_facts", "group": "compute"}, check.split(".")
    for length in range(len(words)):
        found |= _proofs().get(".".join(words[: length + 1]), {})
    return found


def as_given(given: Mapping[str, Any]) -> tuple[str, str]:
    """The run's command line, shell-quoted: (connection options, playbook options).

    Records are untrusted, so only known options are used, and values that contain templates are dropped.
    """
    given = {name: value for name, value in given.items() if not re.search(r"\{[{%#]|#jinja2", str(value))}
    words: dict[bool, list[str]] = {False: [], True: []}
    for name, option in ANSIBLE_OPTIONS.items():
        value = given.get(name)
        for one in value if isinstance(value, list) else [value]:
            if one:
                words[name == "subset"] += [option] if one is True else [option, str(one)]
    for name, value in given.items():
        if re.fullmatch(r"midonet_\w+", name):
            simple = isinstance(value, str | int) and not isinstance(value, bool) and _PLAIN_VALUE.fullmatch(str(value))
            words[True] += ["-e", f"{name}={value}" if simple else json.dumps({name: value})]
    return shlex.join(words[False]) or "-i INVENTORY", shlex.join(words[True])


def rerun(login: str, options: str, record: str) -> str:
    """The recheck command, or a full run if the record has no name."""
    playbook, more = ("recheck", f"-e midonet_record={shlex.quote(record)}") if record else ("troubleshoot", "")
    return " ".join(word for word in (f"ansible-playbook midonet.diagnostics.{playbook}", login, options, more) if word)


def trace(login: str) -> str:
    """The command that follows the traffic between two virtual machines."""
    return f"ansible-playbook midonet.diagnostics.trace {login} -e midonet_from=ADDRESS -e midonet_to=ADDRESS"


def on_host(command: str, host: str, login: str) -> str:
    """An ad-hoc command for `host`; empty if its name is unsafe in a shell or a host pattern."""
    return f"ansible {host} {login} -m raw -a {shlex.quote(command)}" if _HOST.fullmatch(host) else ""


def prove(cause: Mapping[str, Any], login: str, members: Mapping[str, str]) -> list[str]:
    """Read-only commands that show the fault, one for each of its first checks. members has one host of each group that answered."""
    first: dict[str, Mapping[str, Any]] = {}
    for finding in cause["findings"]:
        first.setdefault(finding["check"], finding)
    return list(dict.fromkeys(command for one in first.values() if (command := _proof(one, login, members))))[:_MOST]


def _proof(finding: Mapping[str, Any], login: str, members: Mapping[str, str]) -> str:
    proof, host = proof_of(finding["check"]), finding["subject"]["host"]
    command = _command(proof.get("run", ""), {**finding["values"], "name": finding["subject"]["name"]})
    if command and host:
        return on_host(command, host, login)
    module, group = proof["module"], proof["group"]
    if group == "api" or not host:
        host = members.get(group, "")
    return f"ansible {host} {login} -m midonet.diagnostics.{module}" if _HOST.fullmatch(host) else ""


def _command(command: str, values: dict[str, Any]) -> str:
    if isinstance(values.get("full_size_bytes"), int):
        values["payload"] = values["full_size_bytes"] - PING_HEADERS
    safe = all(_WORD.fullmatch(str(values.get(word) or "")) for word in re.findall(r"{(\w+)}", command))
    return command.format_map(values) if safe else ""
