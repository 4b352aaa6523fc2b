# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Write the command that adds an accept rule, for the tool that manages the firewall: iptables, nft, firewalld or ufw."""

from __future__ import annotations

from collections.abc import Sequence
from typing import Literal

from msgspec import Struct

from ....texts.shell import Command, quoted
from ...agent import metadata

PLACEHOLDER = "ADDRESSES"
_FIRST_PRIORITY = -32768
# iptables-nft refuses one of its tables once a rule in it has a set.
_TABLES_OF_IPTABLES = ("ip raw ", "ip mangle ", "ip nat ", "ip filter ", "ip security ")


class InsertionPoint(Struct, frozen=True):
    """The tool, and the chain or zone, with which to add an accept rule."""

    tool: Literal["iptables", "iptables-legacy", "nft", "firewalld", "ufw"]
    chain_or_zone: str = ""  # the kernel's name for a chain, a zone for firewalld, and empty for ufw
    must_precede_deny: bool = False  # it must precede a rule of firewalld or ufw that denies the traffic


class Admission(Struct, frozen=True):
    """An accept rule, apart from its peers.

    Attributes:
        port: The server's port, if the protocol has ports.
        is_reply: It is for the answers of a TCP server, and must not admit new connections from that port.
        is_from_peer: The peers are the packets' sources, rather than their destinations.
        link: The interface that stands for the peers, if their addresses do not.
        destination: The destination of packets from peers, if that is a container or the peer is the host itself.
    """

    point: InsertionPoint
    protocol: str
    port: int | None
    is_reply: bool = False
    is_from_peer: bool = True
    link: str = ""
    destination: str = ""

    @property
    def is_of_own_client(self) -> bool:
        """Whether the host is the TCP client. The rule must not open its own services to a peer that connects from the server's port."""
        return self.protocol == "tcp" and self.is_from_peer == self.is_reply


def command_for(admission: Admission, peers: Sequence[str]) -> str:
    """Return the shell command that adds a rule for these addresses or networks, or for any peer if there are none."""
    return _WRITERS[admission.point.tool](admission, peers)


def _iptables_command(rule: Admission, peers: Sequence[str]) -> str:
    _family, table, chain = rule.point.chain_or_zone.split()
    words = [rule.point.tool, *(["-t", table] if table != "filter" else []), "-I", chain]
    if peers:
        words += ["-s" if rule.is_from_peer else "-d", ",".join(peers)]
    elif rule.link:
        words += ["-i" if rule.is_from_peer else "-o", rule.link]
    if rule.destination:
        words += ["-d", rule.destination]
    words += ["-p", rule.protocol]
    if rule.is_of_own_client:
        words += ["--dport" if rule.is_reply else "--sport", "1024:65535"]
    if rule.port:
        words += ["--sport", str(rule.port), "--tcp-flags", "ACK", "ACK"] if rule.is_reply else ["--dport", str(rule.port)]
    return str(Command.of(*words, "-j", "ACCEPT"))


def _nft_command(rule: Admission, peers: Sequence[str]) -> str:
    chain = rule.point.chain_or_zone
    avoids_sets = chain.startswith(_TABLES_OF_IPTABLES)
    words = ["insert", "rule", chain]
    if peers:
        words += ["ip", "saddr" if rule.is_from_peer else "daddr", "PEER" if avoids_sets else f"{{ {', '.join(peers)} }}"]
    elif rule.link:
        words += ["iifname" if rule.is_from_peer else "oifname", rule.link]
    if rule.destination:
        words.append(f"ip daddr {rule.destination}")
    if rule.is_of_own_client:
        words += ["tcp", "dport" if rule.is_reply else "sport", "1024-65535"]
    if rule.port:
        words.append(f"tcp sport {rule.port} tcp flags ack" if rule.is_reply else f"{rule.protocol} dport {rule.port}")
    else:
        words.append(f"ip protocol {rule.protocol}")
    return _for_each(peers if avoids_sets else (), f"nft {quoted(' '.join([*words, 'accept']))}")


def _firewalld_command(rule: Admission, peers: Sequence[str]) -> str:
    """Write the firewall-cmd commands that accept incoming requests, with one rich rule per peer.

    The rules are added to the runtime and the permanent configuration separately. A reload would discard other runtime rules, and
    --runtime-to-permanent would make them permanent.
    """
    priority = f" priority={_FIRST_PRIORITY}" if rule.point.must_precede_deny else ""
    traffic = f"port port={rule.port} protocol={rule.protocol}" if rule.port else f"protocol value={rule.protocol}"
    # A rich rule cannot name an interface.
    origin = "source address=PEER" if peers else f"source address={metadata.NETWORK} destination address={metadata.ADDRESS}"
    rich_rule = f"rule{priority} family=ipv4 {origin} {traffic} accept"
    at_runtime = _for_each(peers, f"firewall-cmd --zone={quoted(rule.point.chain_or_zone)} --add-rich-rule={quoted(rich_rule)}")
    return f"{at_runtime} && {at_runtime} --permanent"


def _ufw_command(rule: Admission, peers: Sequence[str]) -> str:
    """Write the ufw commands that allow requests, with one rule per peer.

    A rule is inserted at the top only if it must override a deny rule, and is otherwise appended: `insert 1` fails if there is no rule yet,
    and `prepend` needs ufw 0.36.
    """
    incoming = "from PEER to any" if peers else f"in on {quoted(rule.link)} to any"
    outgoing = "out to PEER" if peers else "out to any"
    port = f" port {rule.port}" if rule.port else ""
    allow = f"allow {incoming if rule.is_from_peer else outgoing}{port} proto {rule.protocol}"
    append = _for_each(peers, f"ufw {allow}")
    insert = _for_each(peers, f"ufw insert 1 {allow}")
    # If a rule denies exactly this traffic, ufw skips the insertion, but the plain form replaces that rule.
    return f"{insert} && {append}" if rule.point.must_precede_deny else append


def _for_each(peers: Sequence[str], command: str) -> str:
    """Wrap a shell command so that it runs once per peer, with the peer in place of PEER; unchanged if there are no peers."""
    return f"printf '%s\\n' {Command.of(*peers)} | xargs -I PEER {command}" if peers else command


_WRITERS = {
    "iptables": _iptables_command,
    "iptables-legacy": _iptables_command,
    "nft": _nft_command,
    "firewalld": _firewalld_command,
    "ufw": _ufw_command,
}
