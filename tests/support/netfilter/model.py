"""Ask our model of a host about a flow, on the output of our own collector."""

import secrets
from functools import cache

from ansible_collections.midonet.diagnostics.plugins.module_utils._host import facts
from ansible_collections.midonet.diagnostics.plugins.module_utils._host.collector.script import compile_script, invocation
from ansible_collections.midonet.diagnostics.plugins.module_utils._host.collector.stream import decode
from ansible_collections.midonet.diagnostics.plugins.module_utils._host.redaction.outputs import Pseudonymiser
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.fleet.hosts import Host
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.fleet.underlay.firewall.fixes import fix_for
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.fleet.underlay.firewall.host_filter import packet_filter_of
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.fleet.underlay.firewall.peers import Peers
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.fleet.underlay.firewall.trials import Trials
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.fleet.underlay.required_traffic import (
    RequiredTraffic,
    request_to_server,
)
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.fleet.underlay.routing import route_table_of
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.linux.netfilter.matches import FirstPacket
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.three_valued import all_of
from msgspec.structs import replace

from tests.support.kernel.collecting import READS
from tests.support.netfilter.kernel import Kernel
from tests.support.netfilter.traffic import GATEWAY, HOST, OTHER_PEER, PEER, PEERS, SERVER_PORT, STRANGER, Traffic

_COMMANDS = [
    command for command in READS if command.id in ("underlay.firewall", "underlay.ip_route", "underlay.ip_addr", "underlay.ip_link")
]
_NONCE = secrets.token_hex(16)
_KEY = secrets.token_bytes(32)
# The lengths of the probes' IP packets, apart from TCP's handshake.
_LENGTHS = {"udp": (100,), "gre": (92,), "icmp": (84,), "tcp": (52, 56)}
_NEXT_HOPS = (GATEWAY, PEER, OTHER_PEER, STRANGER)
# A probe's server exists only while it runs.
_SERVER = {"protocol": "tcp", "address": HOST, "port": SERVER_PORT, "namespace": None, "owners": [{"name": "java", "pid": 1}]}


@cache
def _script() -> bytes:
    return compile_script(_COMMANDS, _NONCE, 500).encode()


class Model:
    """What the collection knows about the host under test. Its answers are True, False, or None for unknown."""

    def __init__(self, kernel: Kernel) -> None:
        stream = kernel.run(invocation(_NONCE), _script()).stdout
        outputs = Pseudonymiser(_KEY).scrub_all(decode(stream, _NONCE, _COMMANDS).outputs, _COMMANDS, deadline_s=60)
        self.outputs = {(output.command_id, 1): output for output in outputs}
        self._host = Host({**facts.build(self.outputs, {"name": "host", "groups": ["compute"], "state": "complete"}), "sockets": [_SERVER]})
        self._underlay = "br0" if self._host.link("br0") else "eth1"
        self._routes = route_table_of(self._host)
        tables = [self._host.routes, *(rule["routes"] or () for rule in self._host.routing_rules)]
        self._has_local_routes = any(route["type"] == "local" for routes in tables for route in routes)
        self.is_complete = all(self._host.collection_state(name) == "known" for name in ("firewall", "routes", "routing_rules"))
        self._filter = packet_filter_of(self._host, self._host.facts["firewall"]) if self.is_complete else None

    def works(self, traffic: Traffic) -> bool | None:
        return all_of([self.firewall_admits(traffic), self.has_way(traffic)]) if self.is_complete else None

    def firewall_admits(self, traffic: Traffic) -> bool | None:
        first = self._first_packet(traffic)
        return _agreed(self._filter.connection_verdict(replace(first, length=length)) for length in _LENGTHS[traffic.protocol])

    def has_way(self, traffic: Traffic) -> bool | None:
        """Return whether the routes and the interfaces' own hooks let the flow pass, which are other checks than the firewall's."""
        first = self._first_packet(traffic)
        packets = [first, first.reply()] if traffic.protocol == "icmp" else first.with_later_packets()
        if traffic.peer == HOST:
            packets = [replace(packet, outgoing=True) for packet in packets]
        hooks = [("egress", packet) for packet in packets if packet.outgoing]
        if self._underlay == "br0" and traffic.peer != HOST:
            hooks += [("egress" if packet.outgoing else "ingress", replace(packet, link="eth1")) for packet in packets]
        arriving = [packet for packet in packets if packet.destination == HOST]
        if any(map(self._routes.may_divert, arriving)):
            return None
        verdicts = [_agreed([self._filter.hook_verdict(hook, packet)]) for hook, packet in hooks]
        return all_of([*verdicts, traffic.peer == HOST or self._has_route(first, traffic, is_needed=any(p.outgoing for p in packets))])

    def fix(self, traffic: Traffic) -> str | None:
        """Return the printed command that admits a flow of this kind with all peers."""
        packet = self._first_packet(traffic)
        peers = Peers((HOST,) if traffic.peer == HOST else PEERS)
        fix = fix_for(
            self._host, Trials(self._filter), [RequiredTraffic("tunnel" if packet.kind == "tunnel" else "zookeeper", packet, peers=peers)]
        )
        return fix and fix.command

    def _first_packet(self, traffic: Traffic) -> FirstPacket:
        kind = "tunnel" if traffic.protocol in ("udp", "gre") else "service"
        packet = FirstPacket(traffic.protocol, traffic.port, traffic.source, traffic.destination, self._underlay, kind=kind)
        if (traffic.protocol, traffic.direction) == ("tcp", "out"):
            return request_to_server(self._host, self._routes, traffic.peer, traffic.port)
        return replace(packet, outgoing=traffic.direction == "out")

    def _has_route(self, first: FirstPacket, traffic: Traffic, is_needed: bool) -> bool | None:
        is_unbound = (traffic.protocol, traffic.direction) == ("tcp", "out")
        route, is_certain = self._filter.route_of(replace(first, source="") if is_unbound else first, self._routes)
        if not is_needed:
            return None if self._has_local_routes else True  # the kernel may refuse a source that is local
        if not is_certain or (route and route["multipath"]):
            return None
        if (
            route is None
            or route["type"] != "unicast"
            or route["link"] != self._underlay
            or (route["gateway"] or traffic.peer) not in _NEXT_HOPS
        ):
            return False
        return True if not is_unbound or first.source == HOST else None  # the world has no route to the host's other addresses


def _agreed(verdicts) -> bool | None:
    answers = {None if verdict.outcome == "undecidable" else verdict.outcome == "accept" for verdict in verdicts}
    return answers.pop() if len(answers) == 1 else None
