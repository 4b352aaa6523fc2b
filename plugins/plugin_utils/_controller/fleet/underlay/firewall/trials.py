# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Choose the connections that stand for a service's traffic, and try them on a host's firewall."""

from __future__ import annotations

import re
from collections.abc import Iterator
from functools import cached_property

from msgspec import Struct
from msgspec.structs import replace

from ....grouping import group_by
from ....linux.netfilter.matches import FirstPacket
from ....linux.netfilter.packet_filter import FilterResult, PacketFilter
from ....linux.netfilter.rule_conditions import Distinctions
from ..required_traffic import RequiredTraffic


class Trial(Struct, frozen=True):
    """The first packet of a simulated connection, and the firewall's verdict on the connection."""

    packet: FirstPacket
    verdict: FilterResult
    clients: list[str] | None = None  # the senders that the verdict applies to; None for all
    depends_on_length: bool = False  # packets of other lengths pass


class Trials:
    """The trials of one host's firewall."""

    def __init__(self, packet_filter: PacketFilter) -> None:
        self.packet_filter = packet_filter

    @cached_property
    def distinctions(self) -> Distinctions:
        return Distinctions(self.packet_filter.firewall)

    def of(self, service: RequiredTraffic) -> list[Trial]:
        """Try a service's traffic from all its senders, in every length that the rules tell apart."""
        lengths = self.distinctions.lengths_to_try(service.lengths)
        if not lengths:
            return self._try_senders(service)
        sized = (replace(service, packet=replace(service.packet, length=length)) for length in lengths)
        trials = [trial for variant in sized for trial in self._try_senders(variant)]
        some_pass = any(trial.verdict.outcome == "accept" for trial in trials)
        return [replace(trial, depends_on_length=some_pass) for trial in trials]

    def _try(self, packet: FirstPacket, clients: list[str] | None = None) -> Trial:
        return Trial(packet, self.packet_filter.connection_verdict(packet), clients)

    def _try_senders(self, service: RequiredTraffic) -> list[Trial]:
        return [self._try_guessed_senders(service)] if service.senders_guessed else self._try_known_senders(service)

    def _try_known_senders(self, service: RequiredTraffic) -> list[Trial]:
        """Try one connection for each group of a service's senders that the firewall rules treat alike.

        Each result names the clients that it applies to, or has None (all clients) if every group gets the same outcome. A service that
        lists no senders is tested with its typical packet.
        """
        if not service.senders and not service.unmeasured_senders:
            return [self._try(service.packet)]
        address_by_client = service.senders
        clients_by_address = group_by(address_by_client, lambda client: address_by_client[client])
        # Senders whose traffic was not measured form separate groups, so that other senders' measurements do not vouch for them.
        trials = []
        for peers in (tuple(clients_by_address), service.unmeasured_senders):
            for addresses in self.distinctions.peer_classes(peers):
                clients = [client for address in addresses for client in clients_by_address.get(address, ())]
                trials.append(self._try(service.packet.with_peer(min(addresses)), clients))
        if len({trial.verdict.outcome for trial in trials}) == 1:
            return [replace(trial, clients=None) for trial in trials]
        return trials

    def _try_guessed_senders(self, service: RequiredTraffic) -> Trial:
        """Try a service whose real clients are unknown, using the hosts that might be its clients.

        Rules that block networks outside the fleet are ignored. If a candidate is dropped but some specific network or interface is
        allowed, the restriction is taken to be deliberate, and the verdict is "accept". Otherwise all candidates must get the same verdict,
        or it is "undecidable".
        """
        trials = [self._try(self._from(service.packet, address)) for address in service.senders.values()] or [self._try(service.packet)]
        first_blocked = next((trial for trial in trials if trial.verdict.outcome != "accept"), None)
        if first_blocked is None:
            return trials[0]
        if first_blocked.verdict.outcome != "redirect":
            others = map(self._try, self._packets_that_may_be_allowed(service.packet))
            if allowed := next((trial for trial in others if trial.verdict.outcome == "accept"), None):
                return allowed
        if any(trial.verdict.outcome != first_blocked.verdict.outcome for trial in trials):
            return replace(first_blocked, verdict=replace(first_blocked.verdict, outcome="undecidable"))
        return first_blocked

    def _from(self, packet: FirstPacket, address: str) -> FirstPacket:
        return replace(packet, source=address, link=packet.link or self.packet_filter.network.link_towards(address))

    def _packets_that_may_be_allowed(self, packet: FirstPacket) -> Iterator[FirstPacket]:
        """Yield variants of a packet: one from each network that a rule accepts, and one through each of the host's interfaces."""
        for network in self.distinctions.admitted_sources:
            yield replace(packet, source=re.split("[/-]", network)[0])
        for _network, link in self.packet_filter.network.networks:
            yield replace(packet, link=link)
