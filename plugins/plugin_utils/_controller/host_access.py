# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Classify why a host's output is missing, from the reason that the record keeps."""

from __future__ import annotations

import re
from collections.abc import Collection
from typing import Literal

from ...module_utils._host.collector.command import ALL_COMMANDS_EXCLUDED
from .texts import sentence
from .texts.plain import hosts

AccessProblem = Literal[
    "ssh_client", "host_key", "login", "sudo_rs", "become", "become_timeout", "slow", "unresponsive", "no_shell", "excluded", "silent"
]

# With these problems the host is up but access is denied. They are not retried, as that could lock the account.
REFUSALS = ("host_key", "login", "sudo_rs", "become")

# Records store these phrases in a host's reason, so they are part of the format and must not be reworded.
SUDO_RS_PROMPT = "Ansible does not recognise the password prompt of sudo-rs"
BECOME_TIMEOUT = "timed out before starting or asking for a password"
TOO_SLOW = "too slow for midonet_host_deadline"
NO_OUTPUT = "no response within"

# The first match wins. The messages come from OpenSSH, paramiko, sudo-rs, Ansible and actions/transport.py.
_PATTERNS: dict[AccessProblem, str] = {
    "ssh_client": "Unable to negotiate|install the sshpass|Unable to execute ssh|Bad configuration option",
    "host_key": r"(?i)host key|authenticity of host",
    "login": r"Permission denied[ ,]+(\(|please)|Too many authentication|Failed to authenticate|^ssh: the password|password has expired"
    r"|Password change required|account has expired",
    "sudo_rs": r"sudo-rs|interactive authentication is required",
    "become_timeout": BECOME_TIMEOUT,
    "unresponsive": f"^{NO_OUTPUT}|during banner exchange",
    "no_shell": "did not run the collector",
    "excluded": ALL_COMMANDS_EXCLUDED,
}
# The reason for a failed privilege escalation starts with the method, as in "sudo: the password is wrong".
_BECOME_METHOD = re.compile(r"[\w.]+: ")
FIXES: dict[AccessProblem, str] = {
    "silent": "check that the host is up, and that SSH reaches it at the address and port in the inventory",
    "ssh_client": "correct on the controller what its error names; an old host may need an older algorithm enabled for it in ssh_config",
    "host_key": (
        "compare the fingerprint that ssh shows with the one on the host's console (ssh-keygen -lf on /etc/ssh/ssh_host_*.pub), "
        "and update known_hosts only if they match"
    ),
    "login": "give a valid user with -u, and its key with --private-key or its password with -k",
    "become": "give the right password with -K, and check that the user may run any command as root there",
    "sudo_rs": "add -K, or allow the user NOPASSWD in sudoers; if the password is not taken, set ansible_become_exe to the classic sudo",
    "become_timeout": (
        "run again with -T 60 -e midonet_host_deadline=120; if it still times out, log in by hand and see what sudo waits for"
    ),
    "unresponsive": (
        "check the host's load on its console, and run again with a larger -T and midonet_host_deadline (10 and 30 s by default)"
    ),
    "slow": "run again with a larger midonet_host_deadline (30 s by default)",
    "no_shell": "use an account with an unrestricted shell",
    "excluded": "skip fewer commands, or leave the host out with --limit",
}


def access_problem(state: str | None, reason: str) -> AccessProblem | None:
    """Classify why output could not be collected from a host.

    Args:
        state: The host's collection state: "complete", "partial", "not_reached" or "failed".
        reason: The error message that was recorded with the state.

    Returns:
        The kind of problem, which is "silent" if the message is not recognised. None if the host responded in time, even if individual
        commands failed.
    """
    if state not in ("not_reached", "failed"):
        return "slow" if TOO_SLOW in reason else None
    for problem, pattern in _PATTERNS.items():
        if re.search(pattern, reason):
            return problem
    return "become" if state == "failed" and _BECOME_METHOD.match(reason) else "silent"


def access_fix(state: str | None, reason: str) -> str:
    """Return advice on regaining access to a host with this collection state and reason; empty if access works.

    The advice is a clause, for use inside a sentence.
    """
    problem = access_problem(state, reason)
    return FIXES[problem] if problem else ""


def describe_access_problem(problem: AccessProblem, names: Collection[str]) -> str:
    """Say that these hosts have a problem."""
    which = hosts(names)
    match problem:
        case "silent":
            return sentence(t"{len(names):host} did not respond: {which}")
        case "ssh_client":
            return sentence(t"the controller's SSH client is not set up for {len(names):host}: {which}")
        case "host_key":
            return sentence(t"the SSH host key of {len(names):host} is unknown or has changed: {which}")
        case "login":
            return sentence(t"{len(names):host} refused the login: {which}")
        case "become":
            return sentence(t"become failed on {len(names):host}: {which}")
        case "sudo_rs":
            return sentence(t"sudo-rs needs a password on {len(names):host}: {which}")
        case "become_timeout":
            return sentence(t"the login or become timed out on {len(names):host}: {which}")
        case "unresponsive":
            return sentence(t"{len(names):host} sent nothing in time: {which}")
        case "slow":
            return sentence(t"{len(names):host} did not finish, even with more time: {which}")
        case "no_shell":
            return sentence(t"the login shell ran no commands on {len(names):host}: {which}")
        case "excluded":
            return f"midonet_skip_evidence leaves nothing to collect from {which}"
