# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Adapt printed commands to a host whose services run in containers."""

from __future__ import annotations

import re

from ..texts import t
from .inputs import HostSummary

# By program: the name of its service, its tools, and its files.
_SERVICE_PATTERNS = {
    "agent": ("midolman", r"mn-conf|mm-\w+|ip (?:-all )?netns", r"(?<!\S)/(?:etc|var/log)/(?:midolman|midonet_host_id)"),
    "cluster": ("midonet-cluster", "mn-conf", r"(?<![^\s(])/(?:etc|var/log)/midonet\b"),
    "cassandra": ("cassandra", "nodetool", r"(?<!\S)/(?:etc|var/log|var/lib)/cassandra"),
    "zookeeper": ("zookeeper", r"zkCli\.sh|zkCleanup\.sh", r"(?<!\S)/(?:etc|var/log|var/lib)/zookeeper"),
}
# It comes from a host and will be pasted into a shell.
_ENTRY = re.compile(r"(docker|podman) exec [0-9a-f]{12}|(setpriv --no-new-privs )?nsenter -t \d+ -m -p( -S \d+ -G \d+)?")


def command_for(host: HostSummary, command: str) -> str:
    """Run the services' tools in their containers. Pipes and other programs stay on the host."""
    for pid, entry, service, tools, files in _containers(host):
        command = re.sub(rf"(^|[;&|] )(?=(?:{tools}) )", rf"\1{entry} ", command)
        # The container's own shell must expand PATH.
        command = re.sub(rf"^PATH=[\w$:/]+ (?:{tools}) [\w -]*$", rf"{entry} sh -c '\g<0>'", command)
        command = re.sub(files, rf"/proc/{pid}/root\g<0>", command)
        if " exec " in entry:
            command = command.replace(f"service {service} restart", entry.replace(" exec ", " restart "))
    return command


def remedy_for(host: HostSummary, remedy: str) -> str:
    """Adapt the commands that are not meant for another host, and say where the files are."""
    elsewhere = rf" there| on (?!{re.escape(host.name)}(?![\w-]))"
    remedy = re.sub(rf"(?<=`)\w[^`]*(?=`(?!{elsewhere}))", lambda command: command_for(host, command[0]), remedy)
    for pid, _entry, service, _tools, files in _containers(host):
        remedy = re.sub(rf"\b([Rr])un `service {service} restart`(?!{elsewhere})", rf"\1estart the container of {service}", remedy)
        if re.search(files, remedy):
            remedy = t("cause.in_container", fix=remedy.rstrip("."), host=host.name, root=f"/proc/{pid}/root")
    return remedy


def _containers(host: HostSummary) -> list[tuple[int, str, str, str, str]]:
    return [
        (pid, entry, *_SERVICE_PATTERNS[name])
        for name, pid, entry in host.containers
        if name in _SERVICE_PATTERNS and _ENTRY.fullmatch(entry)
    ]
