# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Adapt printed commands to a host whose services run in containers."""

from __future__ import annotations

import re

from .inputs import HostSummary

# By program: (service name, regex for its command-line tools, regex for its file paths).
_SERVICE_PATTERNS = {
    "agent": ("midolman", r"mn-conf|mm-\w+|ip (?:-all )?netns", r"(?<!\S)/(?:etc|var/log)/(?:midolman|midonet_host_id)"),
    "cluster": ("midonet-cluster", "mn-conf", r"(?<![^\s(])/(?:etc|var/log)/midonet\b"),
    "cassandra": ("cassandra", "nodetool", r"(?<!\S)/(?:etc|var/log|var/lib)/cassandra"),
    "zookeeper": ("zookeeper", r"zkCli\.sh|zkCleanup\.sh", r"(?<!\S)/(?:etc|var/log|var/lib)/zookeeper"),
}
# The accepted commands for entering a container. They come from a host and will be pasted into a shell.
_ENTER_COMMAND = re.compile(r"(docker|podman) exec [0-9a-f]{12}|(setpriv --no-new-privs )?nsenter -t \d+ -m -p( -S \d+ -G \d+)?")


def command_for(host: HostSummary, command: str) -> str:
    """Rewrite a shell command for a host whose services run in containers.

    A service's tools run inside its container, so "nodetool status" becomes "docker exec ID nodetool status". Its files are reached through
    /proc/PID/root, and with Docker or Podman a service restart becomes a container restart. Pipes and other programs stay on the host.
    """
    for pid, enter_command, service, tools_regex, paths_regex in _containers(host):
        command = re.sub(rf"(^|[;&|] )(?=(?:{tools_regex}) )", rf"\1{enter_command} ", command)
        # For "PATH=... tool", the container's own shell must expand PATH.
        command = re.sub(rf"^PATH=[\w$:/]+ (?:{tools_regex}) [\w -]*$", rf"{enter_command} sh -c '\g<0>'", command)
        command = re.sub(paths_regex, rf"/proc/{pid}/root\g<0>", command)
        if " exec " in enter_command:
            command = command.replace(f"service {service} restart", enter_command.replace(" exec ", " restart "))
    return command


def remedy_for(host: HostSummary, remedy: str) -> str:
    """Rewrite the text of a remedy for a host whose services run in containers.

    Commands in backticks are adapted, unless "there" or "on OTHER_HOST" follows them. If the text mentions a service's files, it gains a
    hint that they are under /proc/PID/root.
    """
    on_other_host = rf" there| on (?!{re.escape(host.name)}(?![\w-]))"
    command_for_this_host = rf"(?<=`)\w[^`]*(?=`(?!{on_other_host}))"
    remedy = re.sub(command_for_this_host, lambda command: command_for(host, command[0]), remedy)
    for pid, _enter_command, service, _tools_regex, paths_regex in _containers(host):
        # A service restart is still in the text if the container has no Docker or Podman command to replace it with.
        remedy = re.sub(rf"\b([Rr])un `service {service} restart`(?!{on_other_host})", rf"\1estart the container of {service}", remedy)
        if re.search(paths_regex, remedy):
            root = f"/proc/{pid}/root"
            remedy = f"{remedy.rstrip('.')}. The files are in a container: while it runs, {host.name} has them under {root}."
    return remedy


def _containers(host: HostSummary) -> list[tuple[int, str, str, str, str]]:
    """List the host's containerised services that we know and whose enter command is safe to paste.

    Returns:
        (PID, command that enters the container, service name, regex for its tools, regex for its files) for each.
    """
    return [
        (pid, enter_command, *_SERVICE_PATTERNS[name])
        for name, pid, enter_command in host.containers
        if name in _SERVICE_PATTERNS and _ENTER_COMMAND.fullmatch(enter_command)
    ]
