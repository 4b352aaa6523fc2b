# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""What Neutron's security groups grant a VM, and how much of it a rule of somebody else's takes away."""

from __future__ import annotations

from collections.abc import Sequence

from ...network.packet import TCP, UDP
from ...network.services import EVERY_SERVICE, Services, services
from ..audit import Kind
from ..explain import security_groups
from ..model import GroupRule, Topology


def is_known(topology: Topology, port_id: str) -> bool:
    """Whether Neutron tells what a port may send and receive. Before port security, no groups meant that none were reported."""
    port = topology.neutron.ports.get(port_id)
    if port is None or not topology.neutron.knows_rules_of(*port.security_groups or ()):
        return False
    return port.port_security is False or bool(port.security_groups) or (port.port_security, port.security_groups) == (True, [])


def is_unfiltered(topology: Topology, port_id: str) -> bool:
    return topology.neutron.ports[port_id].port_security is False


def rules(topology: Topology, port_id: str, direction: str) -> list[GroupRule]:
    """The IPv4 rules of a port's groups. direction: ingress or egress."""
    of_groups = (rule for group in security_groups.groups_of(topology, port_id) for rule in security_groups.rules_of(topology, group))
    return [rule for rule in of_groups if rule.direction == direction and rule.ether_type != "ipv6"]


def granted(topology: Topology, port_id: str, direction: str, remote: str) -> list[Services]:
    """The services of each rule that applies to a remote address; everything if Neutron does not tell, or does not filter the port.

    Raises NotSimulated or MalformedAddress.
    """
    if not is_known(topology, port_id) or is_unfiltered(topology, port_id):
        return [EVERY_SERVICE]
    fitting = [rule for rule in rules(topology, port_id, direction) if security_groups.admits_remote(topology, rule, remote)]
    return list(filter(None, map(security_groups.services_of, fitting)))


def kind_of_loss(dropped: Services, grants: Sequence[Services]) -> Kind:
    """A fault if a rule drops all that a tenant asked for in one place. Operators close single ports, such as mail, on purpose."""
    wholes = [whole for grant in grants for whole in ((services(TCP), services(UDP)) if grant == EVERY_SERVICE else (grant,))]
    return Kind.BROKEN if any(not whole - dropped for whole in wholes) else Kind.CHOICE
