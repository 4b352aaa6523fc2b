# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Types shared by fleet facts: the common fields of entries, their sources, and the parameters of the second round.

An entry refers to the host facts that it is about, and declares only the fields that it adds. Unknown values are None.
"""

from __future__ import annotations

from collections.abc import Iterable, Mapping
from typing import Annotated, Any, Literal, TypedDict

from msgspec import Struct

Facts = Mapping[str, Any]
Entry = dict[str, Any]

type Built[T] = tuple[T, Entry]  # what the builder of a fact returns: the value, and where it came from (see about())
InNova = Annotated[str | None, "The VM's status, host and task in Nova, in words; null unless Nova reported them."]


class HostEntry(Struct, kw_only=True):
    """An entry about one host."""

    host: Annotated[str, "Inventory name of the host the entry is about."]
    reason: Annotated[str | None, "Why values are null; null when nothing is missing."] = None


class PairEntry(HostEntry, kw_only=True):
    """An entry about a host and one of its peers."""

    peer: Annotated[str, "Inventory name of the other host; empty when no single inventory host is known for the address."]


class Measured(Struct, kw_only=True):
    """The result of comparing a predicted failure with real traffic."""

    outcome: Annotated[
        Literal["works", "live", "fails"] | None,
        "works: new traffic passes; live: only existing connections work; fails: it fails as predicted; null: not measured.",
    ] = None
    seen: Annotated[str | None, "A description of the measurement."] = None


UNMEASURED = Measured()


class SharedEvidence(TypedDict):
    """A command whose output is evidence for all entries of a fact."""

    host: Annotated[str, "Inventory name."]
    item: Annotated[str, "ID of the command."]


class Provenance(TypedDict):
    """The source of a fleet fact."""

    state: Annotated[Literal["known", "unknown", "not_applicable"], "known, unknown or not_applicable."]
    reason: Annotated[str | None, "Why it is not known."]
    evidence: Annotated[list[str], "IDs of the commands that ran on each entry's own host."]
    shared: Annotated[list[SharedEvidence], "Evidence that was read elsewhere."]


def about(state: str = "known", reason: str = "", evidence: Iterable[str] = (), shared: Iterable[Entry] = ()) -> Entry:
    """Build the Provenance that a builder returns with its fleet fact.

    Args:
        state: "known", "unknown" or "not_applicable".
        reason: Why the fact is not known.
        evidence: The IDs of the commands that ran on each entry's own host.
        shared: {"host": name, "item": command ID} for each command that ran elsewhere, such as the read of the topology.
    """
    return {"state": state, "reason": reason or None, "evidence": list(evidence), "shared": list(shared)}


# A record with only one round has no results for individual pairs and servers.
NO_SECOND_ROUND = "needs the second round, which did not run"


class RoundTwo(TypedDict, total=False):
    """A host's parameters for the second round. Unknown ones are omitted, which skips the commands that need them."""

    tunnel_address: Annotated[str, "The host's own tunnel address."]
    tunnel_peers: Annotated[list[str], "Tunnel addresses to probe."]
    tunnel_pings: Annotated[str, "Small echo requests to send to each of them, if not 20."]
    tunnel_payload: Annotated[str, "Bytes of a full-size echo request."]
    zookeeper_servers: Annotated[list[str], "Servers to connect to, address:port."]
    cassandra_servers: Annotated[list[str], "Servers to connect to, address:port."]
    zookeeper_peers: Annotated[list[str], "Other ZooKeeper servers to connect to, address:port for elections."]
    remote_probes: Annotated[list[str], "Servers that did not respond on their own hosts, service@address:port."]
    nova_server: Annotated[str, "Nova's metadata API to connect to, address:port."]
    server_addresses: Annotated[list[str], "Servers to ping."]
    server_payload: Annotated[str, "Bytes of an echo request that fills a packet."]
