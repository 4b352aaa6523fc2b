# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Read mm-ctl --list-hosts of MidoNet up to 2015.03.

    Host: id=2ff0dcf7-7e0c-4b0a-9c6a-0e5e0c0b1a00 (*)
      name=gateway1
      isAlive=true
      addresses:
        /10.0.0.1
      vport-host-if-bindings:
        VirtualPortMapping{virtualPortId=0df2c21f-6b3a-4f5e-8a1b-1c2d3e4f5000, localDeviceName='eth1'}

"(*)" marks the local host. The option was removed in 2015.06; use midonet-cli instead.
"""

from __future__ import annotations

import re
from typing import TypedDict

from ..annotated import Annotated
from ..parsing.lines import Scan
from ..parsing.parsed import Parsed


class Binding(TypedDict):
    """A virtual port and the interface of the host that it is bound to."""

    port: Annotated[str, "UUID of the port."]
    interface: Annotated[str, "Name of the interface."]


class Host(TypedDict):
    """One agent's host as the network state database has it."""

    id: Annotated[str, "UUID."]
    local: Annotated[bool, "It is this host."]
    name: Annotated[str | None, "Host name."]
    alive: Annotated[bool | None, "Its agent has a session."]
    addresses: Annotated[list[str], "Its addresses."]
    bindings: Annotated[list[Binding], "Virtual ports bound to its interfaces."]


_HOST = re.compile(r"Host: id=(\S{1,64})(?: (\(\*\)))?")
_ADDRESS = re.compile(r"[^/\s]{0,255}/([0-9a-fA-F.:]{2,45})(?:%\S{1,16})?")
# Interfaces may be set in type with a blank before them.
_MAPPING = re.compile(r"VirtualPortMapping\{virtualPortId=([^,\s]{1,64}), *localDeviceName=\s{0,4}'([^'\n]{0,64})'\}")
_ERROR = re.compile(
    r"Invalid command.*|Failed to get host ID.*|State configuration error.*|Configuration file not found.*|.*Permission denied.*"
    r"|Command failed.*|.*ERROR: .*|Exception in thread .*|This command should be executed by root\.|.*command not found.*|.*No such file.*"
    r"|org\.apache\.commons\.cli\.\S*Exception.*|.*Unrecognized option.*"
)
_STACK = re.compile(r"(?:at |\.\.\. [0-9]+ more|Caused by: )\S.*")


def parse(text: str) -> Parsed[list[Host]]:
    """Every host in the order of the tool."""
    scan = Scan(text)
    hosts: list[Host] = []
    succeeded = False
    for line, stripped in scan.complete_lines(reject_truncated=False):
        in_stack_trace = scan.error and _STACK.fullmatch(stripped)
        if heading := _HOST.fullmatch(stripped):
            host_id, local_mark = heading.groups()
            hosts.append(Host(id=host_id, local=local_mark is not None, name=None, alive=None, addresses=[], bindings=[]))
        elif stripped == "Command succeeded":
            succeeded = True
        elif _ERROR.fullmatch(stripped):
            scan.note_error(stripped)
        elif hosts and _update_host(hosts[-1], stripped):
            continue
        elif not in_stack_trace:
            scan.reject(line)
    return scan.result(hosts, understood=bool(hosts) or succeeded, incomplete=any(host["alive"] is None for host in hosts))


def _update_host(host: Host, line: str) -> bool:
    """Read a line below a host's heading. Returns False if it is not recognised."""
    if line.startswith("name="):
        host["name"] = line[len("name=") :]
    elif line in ("isAlive=true", "isAlive=false"):
        host["alive"] = line == "isAlive=true"
    elif address := _ADDRESS.fullmatch(line):
        host["addresses"].append(address.group(1))
    elif mapping := _MAPPING.fullmatch(line):
        port, interface = mapping.groups()
        host["bindings"].append(Binding(port=port, interface=interface.strip()))
    else:
        return line in ("addresses:", "vport-host-if-bindings:")
    return True
