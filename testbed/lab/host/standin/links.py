"""Commands for `ip -batch` that give a host the links of a real datapath.

The lab needs neither the openvswitch nor the ip_gre module, so bridges and a VXLAN device stand in for their link types.
"""

from formats import agent_ports
from formats.agent_ports import DATAPATH, RECIRCULATION_PEER, RECIRCULATION_PORT

from standin.policy import TUNNEL

FALLBACK_MTUS = {"gre0": 1476, "gretap0": 1462, "erspan0": 1450}
# Without a destination it counts its IPv6 autoconfiguration as dropped, as the real GRE port does. 4754 is the port of GRE in UDP.
GRE_STAND_IN = "vxlan id 1 dstport 4754 nolearning"


def add_fallback(present):
    """Create the devices of ip_gre that are not among the `present` links, and leave them down."""
    return [f"link add {name} mtu {mtu} type bridge" for name, mtu in FALLBACK_MTUS.items() if name not in present]


def add(lab, present):
    """Create the datapath's own link, which stays down, and those of its idle ports."""
    own, *ports = agent_ports.built_in(lab["version"])
    commands = [f"link add {DATAPATH} type bridge"]
    for port in _idle_tunnels(lab):
        link_type = GRE_STAND_IN if port.type == "Gre" else f"vxlan external dstport {port.udp_port}"
        commands.append(f"link add {port.name} type {link_type}")
        commands.append(f"link set {port.name} mtu {port.mtu} master {DATAPATH} up")
    for port in ports:
        if port.name == RECIRCULATION_PORT:
            commands += [] if port.name in present else _recirculation_pair(port.mtu)
            commands.append(f"link set {port.name} master {DATAPATH}")
    # A bridge takes the MTU of its ports until it is given another.
    return [*commands, f"link set {DATAPATH} mtu {own.mtu}"]


def delete(lab, present):
    """Delete the links that go with the datapath. The recirculation pair stays."""
    names = [*(port.name for port in _idle_tunnels(lab)), DATAPATH]
    return [f"link del {name}" for name in names if name in present]


def _idle_tunnels(lab):
    """Return the tunnel ports that need a link but carry no traffic.

    There are none under userspace Open vSwitch, whose tunnel ports have no links, like those of kernels before 4.3.
    """
    if lab["tunnels"] == "openvswitch":
        return []
    return [port for port in agent_ports.built_in(lab["version"]) if port.is_tunnel and port.name != TUNNEL]


def _recirculation_pair(mtu):
    return [
        f"link add {RECIRCULATION_PEER} type veth peer name {RECIRCULATION_PORT}",
        f"link set {RECIRCULATION_PEER} address 02:00:11:00:11:01 mtu {mtu} multicast off up",
        f"link set {RECIRCULATION_PORT} address 02:00:11:00:11:02 mtu {mtu} multicast off up",
        f"address add {agent_ports.RECIRCULATION_ADDRESS} dev {RECIRCULATION_PEER}",
    ]
