# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Compare each ZooKeeper server's copy of the data with the other servers' copies, using two samples from each server."""

from __future__ import annotations

from collections.abc import Sequence
from typing import Annotated, Literal

from msgspec import Struct

from .....module_utils._host.zookeeper.facts import Sample
from ..builders import fleet_fact
from ..entry import Built, HostEntry, about
from ..hosts import Host
from ..index import Fleet

Progress = Literal["in_step", "stuck", "behind", "ahead", "commits_nothing"]


class Replica(HostEntry, kw_only=True):
    """A ZooKeeper server's copy of the data, compared with those of the leader and the other servers."""

    sampled_twice: Annotated[bool | None, "It serves under one leader, and both reported their data twice."] = None
    leader: Annotated[str | None, "The leader."] = None
    zxid: Annotated[str | None, "Its last transaction at the second sample, hexadecimal."] = None
    leader_zxid: Annotated[str | None, "The leader's last transaction at the second sample, hexadecimal."] = None
    seconds: Annotated[float | None, "Time between its samples, in seconds."] = None
    progress: Annotated[Progress | None, "How it keeps up with the leader; for the leader, whether it commits while requests wait."] = None
    waiting: Annotated[int | None, "Requests that wait on all servers whose queue has not shrunk (count)."] = None
    comparable: Annotated[bool | None, "Another server was seen at the same transaction."] = None
    differs_in: Annotated[str | None, "The count in which it differs from most servers at that transaction; empty if they agree."] = None
    amount: Annotated[int | None, "How many of those it has (count)."] = None
    usual_amount: Annotated[int | None, "How many the others have (count)."] = None
    twins: Annotated[list[str] | None, "The peers whose data differs from this member's."] = None


class _Member(Struct, frozen=True):
    """A server of the ensemble with its two samples."""

    host: Host
    first_sample: Sample
    second_sample: Sample

    @property
    def is_leader(self) -> bool:
        return self.host.zookeeper["mode"] == "leader"

    @property
    def has_unchanged_zxid(self) -> bool:
        """Whether the server applied no transaction between its two samples."""
        return self.first_sample["zxid"] == self.second_sample["zxid"]

    @property
    def has_backlog(self) -> bool:
        """Whether requests were queued at the first sample, and the queue was no shorter at the second."""
        return 0 < self.first_sample["outstanding"] <= self.second_sample["outstanding"]

    def is_comparable_to(self, other: _Member) -> bool:
        """Return whether two servers should have had the same number of znodes in both samples.

        They must be at the same zxid in the second sample. Their first zxids may differ if neither node count changed, because the sessions
        that the collector opens to time a server advance the zxid without adding a node.
        """
        if self.second_sample["zxid"] != other.second_sample["zxid"]:
            return False
        node_counts_are_steady = all(member.first_sample["nodes"] == member.second_sample["nodes"] for member in (self, other))
        return node_counts_are_steady or self.first_sample["zxid"] == other.first_sample["zxid"]


class _Disagreement(Struct, frozen=True):
    """A count, such as "nodes", in which a server (`amount`) differs from a peer (`usual_amount`)."""

    differs_in: str
    amount: int
    usual_amount: int


_MEMBER_MODES = ("leader", "follower", "observer")
_COUNTER_MASK = 0xFFFFFFFF  # the upper half of a zxid is the leader's epoch
_SAMPLING_MARGIN_S = 2  # allows for the commands that run between reading a host's clock and taking its sample


@fleet_fact("zookeeper_replicas")
def build_zookeeper_replicas(fleet: Fleet) -> Built[list[Replica]]:
    """List the ZooKeeper servers, and whether each has the same data as the others and keeps up with the leader."""
    servers = fleet.in_group("zookeeper")
    members = {}
    for host in servers:
        samples = host.zookeeper["samples"]
        if samples and host.zookeeper["mode"] in _MEMBER_MODES:
            members[host.name] = _Member(host, *samples)
    leaders = [member for member in members.values() if member.is_leader]
    replicas = []
    for host in servers:
        if host.name in members and len(leaders) == 1:
            replicas.append(_compare_replica(members[host.name], leaders[0], list(members.values())))
        else:
            replicas.append(_uncompared_replica(host))
    return replicas, about(evidence=("zookeeper.srvr", "zookeeper.mntr"))


def _uncompared_replica(host: Host) -> Replica:
    """Build the entry for a ZooKeeper server whose data cannot be compared with the leader's.

    If the server's state is unknown, the entry has null values and a reason. Otherwise, and for a TLS-only server that can never be
    queried, it records that no comparison applies.
    """
    if host.zookeeper["serving"] is None and not host.zookeeper["tls_only"]:
        return Replica(host=host.name, reason=host.why_missing("zookeeper"))
    return Replica(host=host.name, sampled_twice=False, comparable=False)


def _compare_replica(member: _Member, leader: _Member, members: Sequence[_Member]) -> Replica:
    """Build a server's entry by comparing its progress with the leader's, and its data with that of servers at the same zxid."""
    peers = [other for other in members if other is not member and other.is_comparable_to(member)]
    disagreements = _disagreements_if_outvoted(member, peers)
    no_disagreement = _Disagreement(differs_in="", amount=0, usual_amount=0)
    disagreement = next(iter(disagreements.values()), no_disagreement)
    return Replica(
        host=member.host.name,
        sampled_twice=True,
        leader=leader.host.name,
        zxid=hex(member.second_sample["zxid"]),
        leader_zxid=hex(leader.second_sample["zxid"]),
        seconds=member.second_sample["after_s"],
        progress=_progress_of_leader(leader, members) if member.is_leader else _progress_of_follower(member, leader),
        waiting=sum(other.second_sample["outstanding"] for other in members if other.has_backlog),
        comparable=bool(peers),
        differs_in=disagreement.differs_in,
        amount=disagreement.amount,
        usual_amount=disagreement.usual_amount,
        twins=list(disagreements),  # the names of the peers whose data differs
    )


# --- the same data at the same transaction


def _disagreements_if_outvoted(member: _Member, peers: Sequence[_Member]) -> dict[str, _Disagreement]:
    """Return how the member's data differs from each disagreeing peer's, by peer name, or {} if the member is in the majority.

    In a tie, the member only wins if the leader is on its side.
    """
    disagreements = {}
    supporters = [member]
    for peer in peers:
        disagreement = _find_disagreement(member, peer)
        if disagreement:
            disagreements[peer.host.name] = disagreement
        else:
            supporters.append(peer)
    has_majority = len(supporters) > len(disagreements)
    wins_tie = len(supporters) == len(disagreements) and any(supporter.is_leader for supporter in supporters)
    return {} if has_majority or wins_tie else disagreements


def _find_disagreement(member: _Member, peer: _Member) -> _Disagreement | None:
    """Return the first count (nodes, ephemeral nodes, bytes) in which two servers at the same zxid differ, or None.

    A difference in the number of nodes only counts if both samples show one.
    """
    member_facts = member.host.zookeeper
    peer_facts = peer.host.zookeeper
    same_version = member_facts["version"] == peer_facts["version"]
    # Versions can differ by one node: 3.8.0 has /zookeeper/config, which 3.4.8 lacks.
    tolerance = 0 if same_version else 1
    node_differences = (
        member.first_sample["nodes"] - peer.first_sample["nodes"],
        member.second_sample["nodes"] - peer.second_sample["nodes"],
    )
    if all(abs(difference) > tolerance for difference in node_differences):
        return _Disagreement("nodes", member.second_sample["nodes"], peer.second_sample["nodes"])

    # The other counts come from mntr, which runs between the samples and reports no zxid. They are only comparable without writes.
    if not (member.has_unchanged_zxid and peer.has_unchanged_zxid) or any(node_differences):
        return None
    ephemerals = member_facts["ephemerals"]
    peer_ephemerals = peer_facts["ephemerals"]
    if ephemerals is not None and peer_ephemerals is not None and ephemerals != peer_ephemerals:
        return _Disagreement("ephemeral nodes", ephemerals, peer_ephemerals)
    size = member_facts["data_size_bytes"]
    peer_size = peer_facts["data_size_bytes"]
    if same_version and size and peer_size and size != peer_size:
        return _Disagreement("bytes of data", size, peer_size)
    return None


# --- progress between the two samples


def _progress_of_leader(leader: _Member, members: Sequence[_Member]) -> Progress:
    """Return "commits_nothing" if requests are waiting but no server's zxid advanced between the samples, or else "in_step".

    A backlog on a single follower is not blamed on the leader.
    """
    requests_are_waiting = leader.has_backlog or sum(member.has_backlog for member in members) > 1
    nothing_committed = all(member.has_unchanged_zxid for member in members)
    return "commits_nothing" if requests_are_waiting and nothing_committed else "in_step"


def _progress_of_follower(follower: _Member, leader: _Member) -> Progress:
    """Classify a follower as "in_step" with the leader, "ahead", "behind" but advancing, or behind and "stuck"."""
    if _lags_behind(follower, leader):
        return "stuck" if follower.has_unchanged_zxid else "behind"
    return "ahead" if _lags_behind(leader, follower) else "in_step"


def _lags_behind(member: _Member, other: _Member) -> bool:
    """Return whether the member still lacks, at its second sample, a transaction that the other server had at its first.

    Hosts are not sampled simultaneously, so this only counts if the member's sample is known to be the later of the two.
    """
    if member.host.collected_at is None or other.host.collected_at is None:
        return False
    was_collected_later = member.host.collected_at + member.second_sample["after_s"] >= other.host.collected_at + _SAMPLING_MARGIN_S
    # A zxid whose counter (lower half) is 0 only marks a new epoch. The leader reports it until the first write after an election,
    # while its followers still report their last transaction.
    is_transaction = other.first_sample["zxid"] & _COUNTER_MASK != 0
    return was_collected_later and is_transaction and member.second_sample["zxid"] < other.first_sample["zxid"]
