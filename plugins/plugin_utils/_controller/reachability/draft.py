# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Write a first file of expectations from what one project allows now, for the operator to edit. Start at draft()."""

from __future__ import annotations

from collections import Counter, defaultdict
from collections.abc import Iterable, Iterator, Mapping, Sequence
from typing import Any

import msgspec
import yaml
from msgspec import Struct

from ..expectations.connections import ConnectionSets, Demand
from ..expectations.ends import End, Ends, Member
from ..expectations.file import INTERNET, Expectation, terms
from ..expectations.undecided import Undecided, no_connection, not_simulated
from ..expectations.verifier import SenderOutcome, configured_cloud, verify, virtual_addresses_of
from ..grouping import group_by
from ..network.endpoint import EXTERNAL
from ..network.ip import PRIVATE_NETWORKS, is_within, networks_between
from ..network.packet import ICMP, TCP, UDP
from ..network.service import PROTOCOL_NAMES, protocol_word
from ..texts import sentence
from ..texts.plain import natural_order, plain, shorten, with_short_ids
from ..topology.explain import names
from ..topology.model import NotSimulated, Topology
from ..topology.running_vms import RunningVm
from ..topology.symbolic import OUTSIDE, Connections
from ..topology.symbolic.symbolic_cloud import SymbolicCloud

_USUAL_SERVICES = ["icmp", "tcp", "udp"]
_MAX_LISTED = 8  # protocols or prefixes in one exception
_MAX_NAME_LENGTH = 72  # leaves room for a number
_WIDTH = 120

# The index of a VM among the members of the project, or None for the internet.
_Party = int | None


class _Exposure(Struct, frozen=True):
    """What the internet can reach at a VM.

    Attributes:
        services: Those that some host gets through to.
        restricted: Those among them that only `clients` get through to.
    """

    services: Connections
    restricted: Connections
    clients: Connections


def draft(topology: Topology, project: str, date: str) -> str:
    """Return the text of a file that says what is open to the internet in a project, and what its VMs reach.

    Each entry is verified. One that would not hold, for example because it cannot be simulated, becomes a comment with the reason.

    Args:
        project: Its name or ID.
        date: When the topology was read.

    Raises:
        Undecided: There is no such project, or nothing can be verified.
        NotComputed: The sets of connections could not be computed.
    """
    ends = Ends(topology)
    word = f"project:{project}"
    vms = ends.resolve(terms(word), excepted=())
    try:
        with configured_cloud(topology, (port["port"] for port in vms.vm_ports)) as cloud:
            drafter = _Drafter(cloud, ends, word, vms)
            entries = _with_distinct_names(drafter.entries())
    except NotSimulated as error:
        raise not_simulated(error) from None
    results = verify(topology, [msgspec.convert(entry, Expectation) for entry in entries])
    holding = [entry for entry, result in zip(entries, results, strict=True) if result.state == "holds"]
    if not holding:
        raise not_simulated(results[0].text) if results else no_connection()
    omissions = [f'Left out: "{result.name}", because {result.text}.' for result in results if result.state != "holds"]
    text = sentence(
        t"What project {project} allowed at {date}. That need not be what it should allow.",
        t"What project {project} allowed. That need not be what it should allow.",
    )
    message = "Delete what does not matter, rename the rest for your alerts, and pass the file as midonet_expectations."
    comments = [text, message, *dict.fromkeys(drafter.remarks), *omissions]
    return "".join(["---\n", *(f"# {plain(comment)}\n" for comment in comments), "expectations:\n", "\n".join(map(_as_yaml, holding))])


def _as_yaml(entry: dict[str, Any]) -> str:
    """Format an entry as an indented list item, with a line for each key."""
    text = yaml.safe_dump(entry, default_flow_style=None, sort_keys=False, width=_WIDTH, allow_unicode=True)
    first, *others = text.splitlines(keepends=True)
    return "".join([f"  - {first}", *(f"    {line}" for line in others)])


def _with_distinct_names(entries: Iterable[dict[str, Any]]) -> list[dict[str, Any]]:
    """Make the entries' names valid, and number those that recur."""
    counts: Counter[str] = Counter()
    named = []
    for entry in entries:
        name = shorten(plain(entry["name"]).replace("`", "'"), _MAX_NAME_LENGTH)
        counts[name] += 1
        named.append({**entry, "name": name if counts[name] == 1 else f"{name} ({counts[name]})"})
    return named


class _Drafter:
    """A single-use writer of the entries for one project."""

    def __init__(self, cloud: SymbolicCloud, ends: Ends, project: str, vms: End) -> None:
        self.remarks: list[str] = []  # sentences for the top of the file
        self._cloud = cloud
        self._space = cloud.space
        self._sets = ConnectionSets(cloud)
        self._ends = ends
        self._project = project
        self._vms = vms
        self._internet = End(external=terms(INTERNET))
        self._virtual_addresses = virtual_addresses_of(cloud)
        self._vm_by_port = {port["port"]: index for index, vm in enumerate(vms.members) for port in vm}

    def entries(self) -> Iterator[dict[str, Any]]:
        """Yield what the internet must not reach, then what it must, and then what the project's VMs must reach."""
        yield from self._closed_to_internet()
        yield from self._open_connections()

    # What is closed

    def _closed_to_internet(self) -> Iterator[dict[str, Any]]:
        """Yield the entries that forbid the internet whatever it cannot reach now. The first also covers VMs that are added later."""
        exposures = self._exposures()
        by_exposure = group_by(exposures, exposures.__getitem__)
        entry = _entry("no other VM of the project is open to the internet", [INTERNET], [self._project], "blocked")
        if len(exposures) < len(self._vms.members):
            yield entry | ({"except_to": self._words(exposures, is_exception=True)} if exposures else {})
        for exposure, vms in by_exposure.items():
            words = self._words(vms)
            entry = _entry(f"nothing else of {self._title(words)} is open to the internet", [INTERNET], words, "blocked")
            open_services = self._service_words(exposure.services)
            if len(self._other_protocols(exposure.services)) > _MAX_LISTED:
                entry["service"] = _USUAL_SERVICES
                open_services = [word for word in open_services if word.partition("/")[0] in _USUAL_SERVICES]
            if set(open_services).issuperset(_USUAL_SERVICES):
                self.remarks.append(f"The internet gets through to {', '.join(words)} on every service.")
            else:
                yield entry | ({"except_service": open_services} if open_services else {})
            prefixes = self._prefixes(exposure.clients)
            if len(prefixes) > _MAX_LISTED:
                services = ", ".join(self._service_words(exposure.restricted))
                self.remarks.append(f"Only some of the internet reaches {', '.join(words)} on {services}. Add an entry that says who may.")
            elif prefixes:
                self.remarks += (
                    ["PREFIX@external is a private network beyond the uplinks, from which a security group lets more in."]
                    if any("@" in prefix for prefix in prefixes)
                    else []
                )
                restricted = self._service_words(exposure.restricted)
                entry = _entry(f"{names.listing(restricted, most=2)} to {self._title(words)} is restricted", [INTERNET], words, "blocked")
                yield entry | {"service": restricted, "except_from": prefixes}

    def _exposures(self) -> dict[int, _Exposure]:
        """Return what the internet reaches at each VM that it reaches at all."""
        space = self._space
        by_vm: dict[int, Connections] = defaultdict(lambda: space.nothing)
        for demand, outcome in self._simulate("blocked", self._internet, self._vms):
            through = demand.connections & outcome.getting_through
            for port, vm in self._vm_by_port.items():
                by_vm[vm] |= self._without_details(space.receiver.given(through, port))
        exposures = {}
        for vm, by_client in by_vm.items():
            services = space.client.forget(by_client)
            internet = self._sets.external_addresses(self._internet, self._vms.members[vm][0]["port"], space.client, must_reach=True)
            restricted = services & space.client.forget(internet - by_client)
            if services:
                exposures[vm] = _Exposure(services, restricted, space.clients_of(by_client & restricted))
        return exposures

    def _prefixes(self, clients: Connections) -> list[str]:
        client = self._space.client
        ranges = (values for ranges in client.partition(clients).values() for values in ranges)
        prefixes = (prefix for values in ranges for prefix in networks_between(client.text(values[0]), client.text(values[-1])))
        return [f"{prefix}@{EXTERNAL}" if is_within(prefix, PRIVATE_NETWORKS) else prefix for prefix in prefixes]

    # What is open

    def _open_connections(self) -> Iterator[dict[str, Any]]:
        """Yield an entry for each group of sources that reach the same destinations on the same services."""
        sources: dict[tuple[_Party, Connections], set[_Party]] = defaultdict(set)  # by (destination, services)
        everybody = End(self._vms.members, self._internet.external)
        for demand, outcome in self._simulate("reaches", everybody, everybody):
            source = self._vm_by_port[demand.sender.port_id] if isinstance(demand.sender, RunningVm) else None
            for destination, services in self._services_by_destination(demand, outcome):
                sources[destination, services].add(source)
        for (from_, services), to in sorted(_grouped(sources).items(), key=lambda group: None not in group[0][0]):
            words = self._words(from_), self._words(to)
            senders, receivers = map(self._title, words)
            name = f"{senders} reach each other" if from_ == to else f"{senders} to {receivers}"
            yield _entry(name, *words, "reaches") | {"service": self._service_words(services)}

    def _services_by_destination(self, demand: Demand, outcome: SenderOutcome) -> Iterator[tuple[_Party, Connections]]:
        """Yield each VM, or None for the internet, with the services on which all of a sender's connections to it work."""
        space = self._space
        lost = outcome.failing(demand.connections) | (demand.connections & outcome.unknown)
        asked, missing = (space.client.forget(self._without_details(connections)) for connections in (demand.connections, lost))
        for services, ranges in space.receiver.partition(asked - missing).items():
            for receiver in (space.receiver.names[number] for numbers in ranges for number in numbers):
                yield None if receiver == OUTSIDE else self._vm_by_port[receiver], services

    # Helpers

    def _simulate(self, expect: Any, sources: End, destinations: End) -> Iterator[tuple[Demand, SenderOutcome]]:
        """Simulate all services between two ends, as an expectation of this kind would."""
        expectation = Expectation("draft", INTERNET, INTERNET, expect, [*_USUAL_SERVICES] if expect == "reaches" else [])
        for demand in self._sets.demands(expectation, sources, destinations):
            if isinstance(demand, Demand):
                yield demand, SenderOutcome(self._cloud.engine, demand.sender, demand.connections, self._virtual_addresses)

    def _without_details(self, connections: Connections) -> Connections:
        """Reduce a set to its clients, receivers and services."""
        space = self._space
        return space.server.forget(space.client_port.forget(space.possibly(connections)))

    def _service_words(self, services: Connections) -> list[str]:
        """Write a set of services as the file has them."""
        space = self._space
        words = ["icmp"] if services & space.pings else []
        for protocol in (TCP, UDP):
            ports = space.fragment.forget(space.protocol.given(services, protocol))
            ranges = (values for ranges in space.server_port.partition(ports).values() for values in ranges)
            words += [_ports_word(PROTOCOL_NAMES[protocol], values, space.server_port.size) for values in ranges]
        return words + list(map(protocol_word, self._other_protocols(services)))

    def _other_protocols(self, services: Connections) -> list[int]:
        protocol = self._space.protocol
        return [number for number in range(protocol.size) if number not in (ICMP, TCP, UDP) and services & protocol.equal_to(number)]

    def _words(self, vms: Iterable[_Party], is_exception: bool = False) -> list[str]:
        """Name some VMs, and the internet for None. The whole project is named as such, except in an exception, which must not grow."""
        vms = set(vms)
        members = [self._vms.members[vm] for vm in vms if vm is not None]
        is_whole_project = len(members) == len(self._vms.members) > 1 and not is_exception
        words = [self._project] if is_whole_project else natural_order(word for member in members for word in self._name(member))
        return words + [INTERNET] * (None in vms)

    def _title(self, words: Sequence[str]) -> str:
        """Abbreviate an end for the name of an entry."""
        short = ("the project's VMs" if word == self._project else with_short_ids(word.rpartition("/")[2]) for word in words)
        return names.listing(short, most=2)

    def _name(self, vm: Member) -> list[str]:
        """Return the first name that stands for exactly this VM, or else the UUIDs of its ports."""
        first = vm[0]
        own_names = list(filter(None, (first["server_name"], *first["names"])))
        qualified = [f"{first['project_name']}/{first['server_name']}"] if first["project_name"] and first["server_name"] else []
        ports = {port["port"] for port in vm}
        for word in filter(None, (*qualified, *own_names, first["server"], first["interface"])):
            if self._ports_named(word) == ports:
                return [word]
        return sorted(ports)

    def _ports_named(self, word: str) -> set[str]:
        """Return the UUIDs of the ports that a word stands for, if it is a plain name."""
        try:
            [term] = terms(word)
            return {port["port"] for port in self._ends.of_term(term).vm_ports} if term.kind == "name" else set()
        except ValueError, Undecided:
            return set()


def _grouped(sources: Mapping[tuple[_Party, Connections], set[_Party]]) -> dict[tuple[frozenset[_Party], Connections], set[_Party]]:
    """Convert the sources of each (destination, services) into the destinations of each (sources, services). The internet stays apart.

    A VM is never its own destination. So it can be added to its sources, if it then shares them with another.
    """
    with_itself = {key: (frozenset(senders - {None} | {key[0]}), key[1]) for key, senders in sources.items()}
    counts = Counter(with_itself.values())
    groups: dict[tuple[frozenset[_Party], Connections], set[_Party]] = defaultdict(set)
    for (destination, services), senders in sources.items():
        shared = with_itself[destination, services]
        if None in senders:
            groups[frozenset([None]), services].add(destination)
        if vms := frozenset(senders - {None}):
            groups[shared if counts[shared] > 1 else (vms, services)].add(destination)
    return groups


def _entry(name: str, sources: Sequence[str], destinations: Sequence[str], expect: str) -> dict[str, Any]:
    return {"name": name, "from": list(sources), "to": list(destinations), "expect": expect}


def _ports_word(protocol: str, ports: range, port_count: int) -> str:
    """Write a range of ports, such as "tcp/80", "tcp/80-89" or, for all of them, "tcp"."""
    first, last = max(ports[0], 1), ports[-1]
    if (first, last) == (1, port_count - 1):
        return protocol
    return f"{protocol}/{first}" if first == last else f"{protocol}/{first}-{last}"
