# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The header space: variables for a connection's headers as its client sends them, and for the picks that are made on its path.

A pick, or "random choice", is a decision that the client cannot control, such as which of two equal routes MidoNet takes. The engine
draws nothing at random: each pick is a variable, so a set covers every option.
"""

from __future__ import annotations

import mmap
import os
from collections.abc import Iterable, Iterator, Sequence
from contextlib import contextmanager
from typing import Literal

from msgspec import Struct
from oxidd.bcdd import BCDDManager
from oxidd.util import DDMemoryError

from ...network.endpoint import outside
from ...network.packet import ECHO_REPLY, ECHO_REQUEST, ICMP, SCTP, TCP, UDP
from ...network.service import Service
from ..model import Topology
from ..simulation import dhcp
from ..simulation.conditions import FRAGMENT_POLICIES
from ..simulation.value_sets import Prefix
from .sets import AddressVariable, Connections, NameVariable, Variable, unite

FRAGMENTS: Sequence[Literal["first", "later"] | None] = (None, "first", "later")  # indexed by the value of Space.fragment
_MAX_CHOICES = 8  # the most picks that one round trip can make
_CHOICE_BITS = 10
# The capacity is only reserved. A node takes about 25 bytes once it is used.
_NODES_FOR_ANY_CLOUD = 1 << 24
_NODES_PER_PORT = 2000
_MIN_NODES = 1 << 18
_BYTES_PER_NODE = 50  # twice its size, because the tables grow by doubling, and Python needs memory too
_BYTES_PER_MANAGER = 192 * 1024 * 1024  # the stacks of its two threads, and what malloc reserves for them
# oxidd would reserve 1 GiB for each space. Its recursion is no deeper than the number of variables.
_STACK_BYTES = 16 * 1024 * 1024
_CACHE_ENTRIES_PER_PORT = 64
_MIN_CACHE_ENTRIES = 1 << 16
_MIN_GARBAGE = 1_500_000  # the number of new diagram nodes below which garbage collection is skipped
_LIMITED = "reachability was not computed: the controller limits the memory of a process; raise `ulimit -v`, or the service's LimitAS"
_FAMILIAR_PORTS = (443, 80, 22, 53)
_EPHEMERAL_PORTS = (range(49152, 65536), range(32768, 49152), range(1024, 32768))


class NotComputed(Exception):
    """Raised when the reachability sets cannot be computed. The message is one line for the operator."""


class Example(Struct, frozen=True):
    """One concrete connection from a set. Fields that the set does not constrain have typical values.

    Attributes:
        snat_port: The source port that SNAT must pick (Assumptions.snat_port), or None if the port makes no difference.
    """

    client: str
    server: str
    service: Service
    snat_port: int | None = None


@contextmanager
def header_space(*topologies: Topology) -> Iterator[Space]:
    """Create a Space that is large enough for these topologies. It cannot be used across a fork.

    Raises:
        NotComputed: No memory could be reserved for the space, or the body of the `with` statement used it up.
    """
    ports = sum(len(topology.ports) for topology in topologies)
    routers = sum(len(topology.routers) for topology in topologies)
    wanted = _NODES_FOR_ANY_CLOUD + _NODES_PER_PORT * ports
    capacity = _affordable_capacity(wanted)
    os.environ.setdefault("OXIDD_STACK_SIZE", str(_STACK_BYTES))
    cache_entries = max(_MIN_CACHE_ENTRIES, _CACHE_ENTRIES_PER_PORT * ports)
    try:
        yield Space(BCDDManager(capacity, cache_entries, 1), receivers=ports + routers + 1)
    except DDMemoryError:
        if capacity < wanted:
            raise NotComputed(_LIMITED) from None
        raise NotComputed(f"reachability was not computed: its sets need more than the {capacity:,} nodes that were reserved") from None


def _affordable_capacity(nodes: int) -> int:
    """Halve a number of nodes until the address space has room for them. oxidd would abort the process if it had none.

    Raises:
        NotComputed: It has no room for a useful number.
    """
    least = min(nodes, _MIN_NODES)
    while nodes >= least:
        try:
            mmap.mmap(-1, _BYTES_PER_MANAGER + nodes * _BYTES_PER_NODE, flags=mmap.MAP_PRIVATE, prot=0).close()
        except OSError:
            nodes //= 2
        else:
            return nodes
    raise NotComputed(_LIMITED)


class Space:
    """The variables of the header space, and commonly used sets. Sets from different spaces cannot be combined.

    snat_port, uplink, return_path, choices and agent_restarted model the picks on a path, which the client cannot control.

    Args:
        receivers: The number of distinct names that `receiver` must be able to hold.

    Attributes:
        client_block: The first byte of the client's address.
        server: The destination address that the client sends to.
        remote_ipv6: The remote IPv6 address, used where only a port's filter is computed.
        receiver: Where a request arrives. Only SenderReachability.labelled() sets it.
        server_port: The destination port. For ICMP, its two bytes are icmp_type and icmp_code. No set constrains the ports of a packet that
            has none.
        return_path: The uplink that a reply enters by. 0 is the uplink that the request left by.
        choices: choices[n] decides the n-th pick among routes, pool members or NAT targets.
        valid: Everything except port 0, protocol 0, and DHCP, which agents handle before any rule.
        one_way: Traffic that gets no reply of its own: fragments, and ICMP other than pings. An ICMP error is assumed to belong to no known
            connection.
        two_way: Traffic that agents track, so that its replies need no rule: unfragmented TCP, UDP and pings.
        translatable: Traffic that dynamic NAT can translate, provided that it is not fragmented.
    """

    def __init__(self, manager: BCDDManager, receivers: int) -> None:
        self._manager = manager
        self._live_nodes = 0
        self.everything = Connections(manager.true())
        self.nothing = Connections(manager.false())

        # The client comes first in the diagrams, so that one sender's part of a fan-out is an existing subtree and costs no memory.
        self.client = AddressVariable(manager, manager.add_vars(32))
        self.server = AddressVariable(manager, manager.add_vars(32))
        self.remote_ipv6 = AddressVariable(manager, manager.add_vars(128))
        self.receiver = NameVariable(manager, manager.add_vars(receivers.bit_length()))
        self.fragment = Variable(manager, manager.add_vars(2))
        self.protocol = Variable(manager, manager.add_vars(8))
        self.server_port = Variable(manager, manager.add_vars(16))
        self.icmp_type = Variable(manager, self.server_port.levels[:8])
        self.icmp_code = Variable(manager, self.server_port.levels[8:])
        self.client_port = Variable(manager, manager.add_vars(16))
        self.snat_port = Variable(manager, manager.add_vars(16))
        self.uplink = Variable(manager, manager.add_vars(_CHOICE_BITS))
        self.return_path = Variable(manager, manager.add_vars(_CHOICE_BITS))
        self.choices = [Variable(manager, manager.add_vars(_CHOICE_BITS)) for _choice in range(_MAX_CHOICES)]
        self.agent_restarted = Variable(manager, manager.add_vars(1)).equal_to(1)
        self._pick_variables = Variable(manager, range(self.snat_port.levels.start, manager.num_vars()))
        self.client_block = Variable(manager, self.client.levels[:8])
        self._fields_other_than_client = Variable(manager, range(self.client.levels.stop, manager.num_vars()))
        self._fields_after_server = Variable(manager, range(self.server.levels.stop, manager.num_vars()))
        self._fields_after_receiver = Variable(manager, range(self.receiver.levels.stop, manager.num_vars()))

        self.unfragmented = self.fragment.equal_to(0)
        self.first_fragments = self.fragment.equal_to(1)
        self.later_fragments = ~(self.unfragmented | self.first_fragments)
        by_kind = {None: self.unfragmented, "first": self.first_fragments, "later": self.later_fragments}
        self.by_fragment_policy = {name: self.union(by_kind[kind] for kind in kinds) for name, kinds in FRAGMENT_POLICIES.items()}
        self.icmp = self.protocol.equal_to(ICMP)
        self.with_ports = self.protocol.within(frozenset([TCP, UDP, SCTP])) - self.later_fragments
        self.with_icmp_header = self.icmp - self.later_fragments
        self.pings = self.with_icmp_header & self.icmp_type.equal_to(ECHO_REQUEST) & self.icmp_code.equal_to(0)
        self.trackable = self.protocol.within(frozenset([TCP, UDP, ICMP]))
        self.one_way = ~self.unfragmented | (self.icmp - self.pings)
        self.two_way = self.trackable - self.one_way
        other_than_echo = self.with_icmp_header - self.icmp_type.within(frozenset([ECHO_REQUEST, ECHO_REPLY]))
        self.translatable = self.trackable - other_than_echo
        self.valid = ~self._invalid()

    def _invalid(self) -> Connections:
        """Return the traffic that is not analysed: protocol 0, port 0, and DHCP, which agents handle before any rule."""
        port_zero = self.server_port.equal_to(0) | self.client_port.equal_to(0)
        dhcp_ports = frozenset([dhcp.CLIENT_PORT, dhcp.SERVER_PORT])
        is_dhcp = self.protocol.equal_to(UDP) & self.server_port.within(dhcp_ports) & self.client_port.within(dhcp_ports)
        return self.protocol.equal_to(0) | (self.with_ports & (port_zero | is_dhcp))

    def all_if(self, condition: bool) -> Connections:
        """Return all connections if the condition is true, and otherwise the empty set."""
        return self.everything if condition else self.nothing

    def union(self, sets: Iterable[Connections]) -> Connections:
        """Return the union of the sets. This is fastest if they are sorted by address."""
        return unite(self._manager, sets)

    def possibly(self, connections: Connections) -> Connections:
        """Return the connections that are in the set on at least one of their possible paths.

        Paths differ in the uplink, route, pool member and so on that gets picked. The result no longer depends on those picks.
        """
        return self._pick_variables.forget(connections)

    def certainly(self, connections: Connections) -> Connections:
        """Return the connections that are in the set whichever uplink, route, pool member and so on gets picked.

        Call receiver.forget() on the set first, unless the receiver must also be the same for every pick.
        """
        return ~self.possibly(~connections)

    def clients_of(self, connections: Connections) -> Connections:
        """Return the client addresses that occur in a set, as a set that constrains no other field."""
        return self._fields_other_than_client.forget(connections)

    def servers_of(self, connections: Connections) -> Connections:
        """Return the destination addresses that occur in a set, as a set that constrains no other field."""
        return self.client.forget(self._fields_after_server.forget(connections))

    def destinations_of(self, connections: Connections) -> Connections:
        """Return the destination addresses and receivers that occur in a set, as a set that constrains no other field."""
        return self.client.forget(self._fields_after_receiver.forget(connections))

    def of_service(self, service: Service) -> Connections:
        """Return all connections of a service. A port of None means any port, and ICMP without a type means pings."""
        protocol = service.protocol or ICMP
        connections = self.protocol.equal_to(protocol)
        if service.fragment == "later":
            return connections & self.later_fragments
        connections &= self.first_fragments if service.fragment else self.unfragmented
        if protocol == ICMP:
            icmp_type, icmp_code = service.icmp or (ECHO_REQUEST, 0)
            return connections & self.icmp_type.equal_to(icmp_type) & self.icmp_code.equal_to(icmp_code)
        if service.port:
            connections &= self.server_port.equal_to(service.port)
        if service.client_port:
            connections &= self.client_port.equal_to(service.client_port)
        return connections

    def collect_garbage(self) -> None:
        """Free unused decision diagram nodes, once enough have accumulated to justify the cost.

        Left to itself, the oxidd library waits until its capacity is nearly used up.
        """
        garbage_limit = max(_MIN_GARBAGE, self._live_nodes // 2)
        if self._manager.approx_num_inner_nodes() > self._live_nodes + garbage_limit:
            self._manager.gc()
            self._live_nodes = self._manager.approx_num_inner_nodes()

    # Examples

    def example(self, connections: Connections) -> Example:
        """Pick a typical connection from a set, preferring unfragmented TCP to a well-known port.

        Each field is fixed in turn, so that the combination stays within the set.

        Raises:
            ValueError: The set has no valid connection.
        """
        connections &= self.valid
        if not connections:
            raise ValueError("an empty set has no example")
        connections = _prefer(connections, [self.unfragmented, self.first_fragments])
        connections = _prefer(connections, [self.protocol.equal_to(TCP), self.protocol.equal_to(UDP), self.pings])
        client = self._example_address(self.client, connections)
        connections = self.client.given(connections, client)
        server = self._example_address(self.server, connections)
        connections = self.server.given(connections, server)
        service = self._example_service(connections)
        connections &= self.of_service(service)
        any_snat_port_fits = self.snat_port.forget(connections) == connections
        if any_snat_port_fits:
            return Example(client, server, service)
        return Example(client, server, service, _ephemeral_port(self.snat_port, connections))

    def _example_address(self, variable: AddressVariable, connections: Connections) -> str:
        """Pick a plausible host address for a field of a set: the default external address if possible, otherwise a low one."""
        default_external = variable.equal_to(outside().address)
        connections = _prefer(connections, [default_external, ~variable.within(Prefix("0.0.0.0/8"))])
        lowest = variable.lowest(connections)
        # The first address of a network is rarely a host's.
        may_be_network_address = lowest % 4 == 0  # subnets of /30 or wider start at a multiple of 4
        use_next = may_be_network_address and bool(connections & variable.equal_to(variable.text(lowest + 1)))
        return variable.text(lowest + 1 if use_next else lowest)

    def _example_service(self, connections: Connections) -> Service:
        """Pick a protocol and ports from a set, preferring a well-known destination port and an ephemeral source port.

        The set must hold only unfragmented packets, only first fragments or only later fragments.
        """
        fragment = FRAGMENTS[self.fragment.lowest(connections)]
        protocol = self.protocol.lowest(connections)
        connections &= self.protocol.equal_to(protocol)
        if connections & self.with_ports:
            port = self.server_port.lowest(_prefer(connections, map(self.server_port.equal_to, _FAMILIAR_PORTS)))
            connections &= self.server_port.equal_to(port)
            return Service(protocol, port, _ephemeral_port(self.client_port, connections), fragment=fragment)
        if connections & (self.with_icmp_header - self.pings):
            type_and_code = divmod(self.server_port.lowest(connections), 256)  # they share the two bytes of server_port
            return Service(ICMP, icmp=type_and_code, fragment=fragment)
        return Service(protocol, fragment=fragment)


def _ephemeral_port(variable: Variable, connections: Connections) -> int:
    """Pick a value of a port field from a set, preferring the usual ranges of ephemeral ports."""
    return variable.lowest(_prefer(connections, map(variable.within, _EPHEMERAL_PORTS)))


def _prefer(connections: Connections, preferences: Iterable[Connections]) -> Connections:
    """Narrow a set to the first preference that it overlaps. If it overlaps none, return it unchanged."""
    for preferred in preferences:
        if overlap := connections & preferred:
            return overlap
    return connections
