# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Classify why a host's output is missing, from the reason that the record keeps.

Each problem has a sentence and a fix under `gap` in texts/en.yml.
"""

from __future__ import annotations

import re
from typing import Literal

from ...module_utils._host.collector.command import ALL_COMMANDS_EXCLUDED
from .texts import t

AccessProblem = Literal[
    "ssh_client", "host_key", "login", "sudo_rs", "become", "become_timeout", "slow", "unresponsive", "no_shell", "excluded", "silent"
]

# With these problems the host is up but access is denied. They are not retried, as that could lock the account.
REFUSALS = ("host_key", "login", "sudo_rs", "become")

# Phrases that the actions put into a reason, and that access_problem() recognises.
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
    return t(f"gap.{problem}_fix") if problem else ""
