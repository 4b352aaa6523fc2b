# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Inject faults into a fleet's model.

The simulator reads these fields of testbed/faults/ID.yml:

    hosts       the hosts it affects, by letter: a group, "agent" (compute or gateway), or "compute near A" (in A's rack)
    simulator   what changes, in this order: {host: LETTER, set: PATH, to: VALUE}, {host: LETTER, append: PATH, value: VALUE}, one of the
                words of FLEET_WORDS, or {fault: ID, with: {its letter: our letter}}; omitted letters get new hosts.
                {host: LETTER, command: ID, …} changes what the host prints, with the keys of output_edits.py.
                A path leads through attributes, keys and numbers; "links.underlay" and "links.uplink" are the host's own.
                A text that begins with "$" is looked up: "$B.address"
    expect      outcome is the verdict of the run. The findings are "check@LETTER";
                "check@*" is on any host, "check@LETTER.rack" on every host of that rack.
                A #NAME suffix counts only if it names an interface; >PEER is for the lab
    generation  legacy or v5, if the fault applies to only one
"""

from __future__ import annotations

import random
import re
from collections.abc import Mapping
from dataclasses import dataclass, field, fields, is_dataclass
from functools import cache, partial
from typing import Any

import faults
from msgspec import convert

from simulator import tenants
from simulator.layout import centos, identity, mac, ubuntu
from simulator.model import SEED_LETTERS, Denial, Fleet, Host, Link, Route, Rule, StaleHost, Traffic, Zone
from simulator.output_edits import OutputEdit

_MAKES: dict[str, Any] = {"routes": Route, "denials": Denial}


@dataclass(frozen=True)
class Fault:
    """The simulator's view of a fault file."""

    id: str
    title: str
    hosts: Mapping[str, str]
    changes: tuple[Mapping[str, Any], ...]
    expect: Mapping[str, Any]
    generation: str

    @property
    def waits(self) -> Mapping[str, str]:
        """Causes that cannot be named yet, and why."""
        return dict(self.expect.get("waits", {}))


@dataclass
class Expected:
    """The expected diagnosis: required ("check@host", "check@*"), allowed and forbidden findings, and the host for each letter."""

    roots: set[str] = field(default_factory=set)
    warns: set[str] = field(default_factory=set)
    meanwhile: set[str] = field(default_factory=set)
    never: set[str] = field(default_factory=set)
    waits: set[str] = field(default_factory=set)  # causes that no check names
    links: set[str] = field(default_factory=set)  # "host#interface" for each cause that concerns an interface
    cards: int | None = None
    hosts: dict[str, str] = field(default_factory=dict)


class TooSmall(ValueError):
    """The fleet has no suitable host left for a fault."""


@cache
def load(name: str) -> Fault:
    raw = faults.read(faults.path_of(name))
    if "simulator" not in raw:
        raise ValueError(f"{name}: the file does not tell what it changes in the simulator")
    return Fault(raw["id"], raw["title"], raw.get("hosts", {}), tuple(raw["simulator"]), raw["expect"], raw.get("generation", ""))


@cache
def every() -> tuple[Fault, ...]:
    """Return the project's faults that the simulator supports, sorted by ID."""
    return tuple(load(path.stem) for path in sorted(faults.OURS.glob("*.yml")) if "simulator" in faults.read(path))


def inject(fleet: Fleet, wanted: list[Fault]) -> Expected:
    """Inject each fault on hosts that no earlier fault uses, and return the expected diagnosis."""
    expected = Expected()
    taken: set[str] = set()
    for number, fault in enumerate(wanted):
        rng = random.Random(f"fault {fleet.seed} {SEED_LETTERS[fleet.generation]} {fault.id} {number}")
        _inject(fleet, fault, {}, taken, rng, expected, True)
    return expected


def _inject(
    fleet: Fleet, fault: Fault, given: dict[str, Host], taken: set[str], rng: random.Random, expected: Expected, sets_expected: bool
) -> None:
    letters = dict(given)
    for letter, wanted in fault.hosts.items():
        if letter not in letters:
            letters[letter] = _choose(fleet, wanted, letters, taken, rng)
            taken.add(letters[letter].name)
    # If a compound fault lists its own causes or warnings, they replace those of its parts.
    own = bool(fault.expect.keys() & {"causes", "warnings"})
    for change in fault.changes:
        if "fault" in change:
            inner = {there: letters[here] for there, here in change.get("with", {}).items()}
            _inject(fleet, load(change["fault"]), inner, taken, rng, expected, sets_expected and not own)
        else:
            apply(fleet, change, letters, rng)
    if sets_expected:
        for word, names in (("causes", expected.roots), ("warnings", expected.warns), ("meanwhile", expected.meanwhile)):
            names.update(name for one in fault.expect.get(word, ()) for name in _expand_hosts(fleet, one, letters))
        expected.waits.update(name for one in fault.waits for name in _expand_hosts(fleet, one, letters))
        for one in fault.expect.get("causes", ()):
            if link := re.search(r"#(?:eth|bond)\d+$", one):
                expected.links.update(name.partition("@")[2] + link[0] for name in _expand_hosts(fleet, one, letters))
        expected.never.update(fault.expect.get("never", ()))
        expected.cards = fault.expect.get("cards")
    expected.hosts.update({letter: host.name for letter, host in letters.items()})


def _expand_hosts(fleet: Fleet, root: str, letters: Mapping[str, Host]) -> list[str]:
    """Expand "check@LETTER" or "check@LETTER.rack" to a list of "check@host"."""
    check, at, letter = re.sub("[>#].*", "", root).partition("@")
    if letter.endswith(".rack"):
        rack = letters[letter.removesuffix(".rack")].rack
        return [f"{check}{at}{host.name}" for host in fleet.hosts.values() if host.rack == rack]
    return [f"{check}{at}{letters[letter].name if letter in letters else letter}"]


def _choose(fleet: Fleet, wanted: str, letters: Mapping[str, Host], taken: set[str], rng: random.Random) -> Host:
    group, _unused, near = wanted.partition(" near ")
    hosts = fleet.agents if group == "agent" else fleet.of(group)
    free = [host for host in hosts if host.name not in taken and (not near or host.rack == letters[near].rack)]
    if group == "zookeeper":
        free = [
            host for host in free if host.zookeeper and not any(one[0] == host.zookeeper.my_id and one[2] for one in host.zookeeper.servers)
        ]
    if not free:
        raise TooSmall(f"no host is left for {wanted}")
    return rng.choice(free)


def apply(fleet: Fleet, change: Mapping[str, Any], letters: Mapping[str, Host], rng: random.Random) -> None:
    word = next((word for word in FLEET_WORDS if word in change), None)
    if word is not None:
        FLEET_WORDS[word](fleet, letters[change["host"]], resolved(change[word], letters), rng)
        return
    host = letters[change["host"]]
    if "command" in change:
        keys = {key: value for key, value in change.items() if key not in ("host", "hosts")}
        host.edits.append(convert(resolved(keys, letters), OutputEdit))
        return
    verb = next(verb for verb in ("set", "append") if verb in change)
    path = str(change[verb]).split(".")
    owner: Any = host
    for step in path[:-1]:
        owner = _step(owner, _alias(host, owner, step))
    last = _alias(host, owner, path[-1])
    if verb == "append":
        value = resolved(change["value"], letters)
        _step(owner, last).append(_MAKES[last](**value) if isinstance(value, dict) else value)
        return
    value = resolved(change["to"], letters)
    if owner is host.links:
        owner[last] = Link(last, **value)
    elif isinstance(owner, dict):
        owner[last] = value
    elif isinstance(owner, list):
        owner[int(last)] = value
    else:
        if is_dataclass(owner) and last not in {one.name for one in fields(owner)}:
            raise ValueError(f"{type(owner).__name__} has no {last}")
        setattr(owner, last, value)


def _alias(host: Host, owner: Any, step: str) -> str:
    if owner is host.links:
        return {"underlay": host.underlay, "uplink": host.uplink}.get(step, step)
    return step


def _step(owner: Any, step: str) -> Any:
    if isinstance(owner, dict):
        return owner[step]
    return owner[int(step)] if isinstance(owner, list) else getattr(owner, step)


def resolved(value: Any, letters: Mapping[str, Host]) -> Any:
    """Resolve "$" references, including inside lists and objects, and "{$B.address}" within text."""
    if isinstance(value, dict):
        return {key: resolved(one, letters) for key, one in value.items()}
    if isinstance(value, list):
        return [resolved(one, letters) for one in value]
    if isinstance(value, str) and value.startswith("$"):
        name, _unused, rest = value[1:].partition(".")
        path, slash, suffix = rest.partition("/")
        found: Any = letters[name]
        if not rest:
            return found
        for step in path.split("."):
            found = _step(found, step)
        return f"{found}{slash}{suffix}" if slash else found
    if isinstance(value, str):
        return re.sub(r"\{(\$[^{}]+)\}", lambda match: str(resolved(match[1], letters)), value)
    return value


# ---- handlers for the keywords in FLEET_WORDS


def _leave_zones(fleet: Fleet, host: Host, _value: Any, _rng: random.Random) -> None:
    for zone in fleet.zones:
        zone.members = [member for member in zone.members if not host.agent or member[0] != host.agent.host_id]


def _zone_address(fleet: Fleet, host: Host, address: Any, _rng: random.Random) -> None:
    for zone in fleet.zones:
        zone.members = [(one, address if host.agent and one == host.agent.host_id else had) for one, had in zone.members]


def _other_zone(fleet: Fleet, host: Host, name: Any, rng: random.Random) -> None:
    _leave_zones(fleet, host, None, rng)
    if host.agent:
        fleet.zones.append(Zone(identity(rng), name, fleet.zones[0].type, [(host.agent.host_id, host.address)]))


def _rack_mtu(fleet: Fleet, host: Host, size: Any, _rng: random.Random) -> None:
    fleet.racks[host.rack].path_mtu = size


def _rack_switch(fleet: Fleet, host: Host, works: Any, _rng: random.Random) -> None:
    for other in fleet.hosts.values():
        if other.rack == host.rack:
            other.links[other.underlay].carrier = works


def _rack_uplink(fleet: Fleet, host: Host, works: Any, _rng: random.Random) -> None:
    fleet.racks[host.rack].uplink = works


def _tunnels(fleet: Fleet, _host: Host, kind: Any, _rng: random.Random) -> None:
    for zone in fleet.zones:
        zone.type = kind if zone.type != "vtep" else zone.type
    for host in fleet.agents:
        host.tunnel_type = kind
        for rule in host.firewall.rules:
            if "6677" in rule.text or "-p gre" in rule.text:
                rule.text = "-A INPUT -p udp -m udp --dport 6677 -j ACCEPT" if kind == "vxlan" else "-A INPUT -p gre -j ACCEPT"


def _packet_filter(_fleet: Fleet, host: Host, rule: Any, _rng: random.Random) -> None:
    """Insert a firewall rule before all others, which also loads the filter table."""
    host.firewall.loaded = True
    host.firewall.rules = [Rule(**rule), *host.firewall.rules]


def _clone(fleet: Fleet, host: Host, identity_: Any, _rng: random.Random) -> None:
    """Start a host with another's identity. NSDB keeps its old, now unused entry."""
    if host.agent:
        fleet.stale.append(StaleHost(host.agent.host_id, host.name, [host.management, host.address]))
        host.agent.host_id, host.agent.listed_id = identity_, host.agent.host_id


def _add_link(_fleet: Fleet, host: Host, name: Any, _rng: random.Random) -> None:
    """Add an unused interface without a carrier."""
    host.links[name] = Link(name, mac(3, host.number), carrier=False, carrier_changes=0)


def _selinux(_fleet: Fleet, host: Host, denial: Any, _rng: random.Random) -> None:
    """Switch the host to CentOS with SELinux enforcing, and log a denial."""
    centos(host)
    host.security.denials.append(Denial(system="selinux", enforced=True, **denial))


def _apparmor(fleet: Fleet, host: Host, denial: Any, _rng: random.Random) -> None:
    """Enable AppArmor on the host, and log a denial."""
    if not host.security.apparmor:
        ubuntu(host, fleet.generation)
    host.security.denials.append(Denial(system="apparmor", enforced=True, **denial))
    # The denial appears only in the kernel log.
    host.missing_tools.discard("dmesg")


def _group_admits(fleet: Fleet, _host: Host, protocols: Any, _rng: random.Random) -> None:
    fleet.group_admits = tuple(protocols)


def _dhcp_mtu(fleet: Fleet, _host: Host, size: Any, _rng: random.Random) -> None:
    """Set the MTU that DHCP gives VMs, without raising the underlay's."""
    fleet.dhcp_mtu = size
    for host in fleet.hosts.values():
        host.links[host.underlay].mtu = min(host.links[host.underlay].mtu, 1500)


def _network_elsewhere(fleet: Fleet, _host: Host, name: Any, rng: random.Random) -> None:
    fleet.networks_elsewhere.append((identity(rng), name))


def _bind_again(fleet: Fleet, host: Host, vm: Any, _rng: random.Random) -> None:
    """Bind the port of another host's VM to this host too."""
    if host.agent:
        fleet.more_bindings.append((host.agent.host_id, vm.tap, vm.port))


def _drop_tunnels(fleet: Fleet, host: Host, to: Any, _rng: random.Random, least: int = 0) -> None:
    """Make the network drop the host's tunnel packets of `least` bytes or more.

    `to` is a host, "all", "from rack" (from the host's rack to all other racks) or "rack" (the same in both directions).
    """
    if to == "all":
        _make_testable(fleet, host)
        fleet.dropped_tunnels.update({(host.name, other.name): least for other in fleet.agents})
        return
    if isinstance(to, Host):
        _make_testable(fleet, host, to)
        fleet.more_talks.add((host.name, to.name))
        fleet.dropped_tunnels[host.name, to.name] = least
        return
    _make_testable(fleet, *(one for one in fleet.agents if one.rack == host.rack))
    inside = [one.name for one in fleet.agents if one.rack == host.rack]
    outside = [one.name for one in fleet.agents if one.rack != host.rack]
    fleet.dropped_tunnels.update({(one, other): least for one in inside for other in outside})
    if to == "rack":
        fleet.dropped_tunnels.update({(other, one): least for one in inside for other in outside})


def _make_testable(fleet: Fleet, *hosts: Host) -> None:
    """Give the host VM traffic, and few enough flows to be summed. Otherwise the loss would be invisible."""
    fleet.quiet_tunnels = False
    for host in hosts:
        host.tunnel_rx.packets, host.tunnel_tx.packets = max(host.tunnel_rx.packets, 9000), max(host.tunnel_tx.packets, 9000)
        if host.datapath:
            host.datapath.flows = min(host.datapath.flows, 3000)


def _traffic(fleet: Fleet, _host: Host, settings: Any, _rng: random.Random) -> None:
    """Simulate connections through the gateways, with these fields of Traffic. A fleet without tenants gets some."""
    if not fleet.neutron:
        tenants.populate(fleet, 20 + 8 * len(fleet.of("compute")))
    fleet.traffic = Traffic(**settings)
    fleet.more_bindings.clear()  # the decoy shared_device would leave open which port gets an uplink's packets


def _take_vms(fleet: Fleet, host: Host, count: Any, _rng: random.Random) -> None:
    """Make a gateway a compute host too, and move `count` VMs to it."""
    donors = fleet.of("compute")
    host.vms += [max(donors, key=lambda donor: len(donor.vms)).vms.pop() for _ in range(count)]
    host.groups = tuple(sorted({*host.groups, "compute"}))


def _mislead(fleet: Fleet, host: Host, hosts: Any, _rng: random.Random) -> None:
    """Send the host's traffic for one peer to another."""
    wanted, wrong = hosts
    _make_testable(fleet, host, wanted, wrong)
    fleet.more_talks.add((host.name, wanted.name))
    fleet.misled_tunnels[host.name, wanted.name] = wrong.name


def _loss_to(fleet: Fleet, host: Host, share: Any, _rng: random.Random) -> None:
    """Make the network lose a fraction of the packets to the host."""
    fleet.loss_to[host.name] = share
    host.firewall.rules = [rule for rule in host.firewall.rules if rule.protocol != "icmp"]


def _routers_drop_pings(fleet: Fleet, _host: Host, is_idle: bool, _rng: random.Random) -> None:
    """Drop pings between racks, but no other traffic.

    With `is_idle`, there is also no traffic between VMs on different hosts.
    """
    fleet.routers_drop_pings, fleet.quiet_tunnels = True, is_idle


def _leave_port_group(fleet: Fleet, host: Host, _value: bool, _rng: random.Random) -> None:
    """Take a gateway's uplinks out of the stateful group, and give the VMs the external connectivity that needs it."""
    fleet.source_nat = True
    for speaker in host.speakers:
        speaker.in_port_group = False


FLEET_WORDS: dict[str, Any] = {
    "leave_port_group": _leave_port_group,
    "bind_again": _bind_again,
    "drop_tunnels": _drop_tunnels,
    "drop_large_tunnels": partial(_drop_tunnels, least=1200),
    "traffic": _traffic,
    "take_vms": _take_vms,
    "mislead": _mislead,
    "loss_to": _loss_to,
    "routers_drop_pings": _routers_drop_pings,
    "leave_zones": _leave_zones,
    "zone_address": _zone_address,
    "other_zone": _other_zone,
    "rack_mtu": _rack_mtu,
    "rack_switch": _rack_switch,
    "rack_uplink": _rack_uplink,
    "tunnels": _tunnels,
    "packet_filter": _packet_filter,
    "clone": _clone,
    "add_link": _add_link,
    "selinux": _selinux,
    "apparmor": _apparmor,
    "group_admits": _group_admits,
    "dhcp_mtu": _dhcp_mtu,
    "network_elsewhere": _network_elsewhere,
}
