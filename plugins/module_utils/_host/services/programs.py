# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Identify a program by its executable or its Java main class. Arguments prove nothing: a monitor names the class that it watches."""

from __future__ import annotations

import re

from ..parsing.memo import memoised

_EXECUTABLES = (
    ("watchdog", re.compile(r"wdog")),
    ("bgpd", re.compile(r"bgpd")),
    ("ovs_vswitchd", re.compile(r"ovs-vswitchd")),
    ("neutron_ovs_agent", re.compile(r"neutron-openvswitch-agent")),
    ("qemu", re.compile(r"qemu(?:-system-\S+|-kvm)?|kvm")),
)
_MAIN_CLASSES = {
    "Midolman": "agent",
    "AgentServicesNode": "agent_minions",
    "ClusterNode": "cluster",
    "Bootstrap": "tomcat",
    "QuorumPeerMain": "zookeeper",
    "ZooKeeperServerMain": "zookeeper",
    "CassandraDaemon": "cassandra",
}
_JAVA_LAUNCHER = re.compile(r"java[0-9.-]*|jsvc(?:\.exec)?")
_JAVA_CLASS = re.compile(r"(?:[a-z0-9_]{1,40}\.)+([A-Z]\w*)")
_INTERPRETER = re.compile(r"python[0-9.]*|sh|bash|dash|env")


@memoised
def identify_program(command_line: str) -> str | None:
    """The kind of program that has this command line; None if it is of no interest."""
    words = command_line.split()
    if not words:
        return None
    file_names = [word.rsplit("/", 1)[-1] for word in words[:2]]
    executable = file_names[0]
    if _JAVA_LAUNCHER.fullmatch(executable):
        return _MAIN_CLASSES.get(_main_class(words[1:]))
    if _INTERPRETER.fullmatch(executable):
        # A script runs as its interpreter's first argument.
        executable = file_names[-1]
    return next((program for program, pattern in _EXECUTABLES if pattern.fullmatch(executable)), None)


def _main_class(arguments: list[str]) -> str:
    """The class that a JVM runs, without its package; empty if it is not named."""
    for argument in arguments:
        if argument == "-jar":
            break
        if java_class := _JAVA_CLASS.fullmatch(argument):
            return java_class[1]
    return ""
