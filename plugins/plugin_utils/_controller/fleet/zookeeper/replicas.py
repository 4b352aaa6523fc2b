# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Each ZooKeeper server's copy of the data, held against those of the others in both samples."""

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
    sampled_twice: Annotated[bool | None, "It serves under one leader, and both reported their data twice."] = None
    leader: Annotated[str | None, "The leader."] = None
    zxid: Annotated[str | None, "Its last transaction at the second sample, hexadecimal."] = None
    leader_zxid: Annotated[str | None, "That of the leader."] = None
    seconds: Annotated[float | None, "Time between its samples, in seconds."] = None
    progress: Annotated[Progress | None, "How it keeps up with the leader; for the leader, whether it commits while requests wait."] = None
    waiting: Annotated[int | None, "Requests that wait on all servers whose queue has not shrunk (count)."] = None
    comparable: Annotated[bool | None, "Another server was seen at the same transaction."] = None
    differs_in: Annotated[str | None, "What it has more or less of than most such servers; empty if they agree."] = None
    amount: Annotated[int | None, "How many of those it has (count)."] = None
    usual_amount: Annotated[int | None, "How many the others have (count)."] = None
    twins: Annotated[list[str] | None, "The peers whose data differs from this member's."] = None


class _Member(Struct, frozen=True):
    """A server of the ensemble with its two samples."""

    host: Host
    first: Sample
    second: Sample

    @property
    def leads(self) -> bool:
        return self.host.zookeeper["mode"] == "leader"

    @property
    def stands_still(self) -> bool:
        return self.first["zxid"] == self.second["zxid"]

    @property
    def has_backlog(self) -> bool:
        return 0 < self.first["outstanding"] <= self.second["outstanding"]

    def is_comparable_to(self, other: _Member) -> bool:
        """Tell whether both should have had the same nodes in both samples. Our timed sessions advance the first zxid, but add no node."""
        are_steady = all(member.first["nodes"] == member.second["nodes"] for member in (self, other))
        return self.second["zxid"] == other.second["zxid"] and (are_steady or self.first["zxid"] == other.first["zxid"])


class _Disagreement(Struct, frozen=True):
    differs_in: str
    amount: int
    usual_amount: int


_MEMBER_MODES = ("leader", "follower", "observer")
_COUNTER_MASK = 0xFFFFFFFF  # the upper half of a zxid is the leader's epoch
_SAME_ROUND_S = 2  # the margin for the commands that run between a host's clock and its sample


@fleet_fact("zookeeper_replicas")
def build_zookeeper_replicas(fleet: Fleet) -> Built[list[Replica]]:
    """Whether each ZooKeeper server has the same data as the others, and keeps up with them."""
    servers = fleet.in_group("zookeeper")
    members = {}
    for host in servers:
        samples = host.zookeeper["samples"]
        if samples and host.zookeeper["mode"] in _MEMBER_MODES:
            members[host.name] = _Member(host, *samples)
    leaders = [member for member in members.values() if member.leads]
    replicas = []
    for host in servers:
        if host.name in members and len(leaders) == 1:
            replicas.append(_replica(members[host.name], leaders[0], list(members.values())))
        else:
            replicas.append(_not_compared(host))
    return replicas, about(evidence=("zookeeper.srvr", "zookeeper.mntr"))


def _not_compared(host: Host) -> Replica:
    if host.zookeeper["serving"] is None and not host.zookeeper["tls_only"]:
        return Replica(host=host.name, reason=host.why("zookeeper"))
    return Replica(host=host.name, sampled_twice=False, comparable=False)


def _replica(member: _Member, leader: _Member, members: Sequence[_Member]) -> Replica:
    peers = [other for other in members if other is not member and other.is_comparable_to(member)]
    disagreements = _outvoted_by(member, peers)
    disagreement = next(iter(disagreements.values()), _Disagreement("", 0, 0))
    return Replica(
        host=member.host.name,
        sampled_twice=True,
        leader=leader.host.name,
        zxid=hex(member.second["zxid"]),
        leader_zxid=hex(leader.second["zxid"]),
        seconds=member.second["after_s"],
        progress=_progress_of_leader(leader, members) if member.leads else _progress_of_follower(member, leader),
        waiting=sum(other.second["outstanding"] for other in members if other.has_backlog),
        comparable=bool(peers),
        differs_in=disagreement.differs_in,
        amount=disagreement.amount,
        usual_amount=disagreement.usual_amount,
        twins=list(disagreements),
    )


# --- the same data at the same transaction


def _outvoted_by(member: _Member, peers: Sequence[_Member]) -> dict[str, _Disagreement]:
    """The twins with other data, if they are the majority. The leader breaks a tie."""
    disagreements = {peer.host.name: found for peer in peers if (found := _disagreement(member, peer))}
    supporters = [member, *(peer for peer in peers if peer.host.name not in disagreements)]
    tie_breaker = 0.5 if any(supporter.leads for supporter in supporters) else 0
    support = len(supporters) + tie_breaker
    return disagreements if len(disagreements) >= support else {}


def _disagreement(member: _Member, peer: _Member) -> _Disagreement | None:
    """The first count (nodes, ephemeral nodes, bytes) in which two servers at the same transaction differ; None if none is shown to."""
    own, other = member.host.zookeeper, peer.host.zookeeper
    same_version = own["version"] == other["version"]
    # Beside 3.4.8, a server of 3.8.0 has /zookeeper/config as well.
    tolerance = 0 if same_version else 1
    gaps = (member.first["nodes"] - peer.first["nodes"], member.second["nodes"] - peer.second["nodes"])
    if all(abs(gap) > tolerance for gap in gaps):
        return _Disagreement("nodes", member.second["nodes"], peer.second["nodes"])
    # mntr has no zxid. It is asked between the samples, so it belongs to theirs only if nothing was written meanwhile.
    if not (member.stands_still and peer.stands_still) or any(gaps):
        return None
    if own["ephemerals"] is not None and other["ephemerals"] is not None and own["ephemerals"] != other["ephemerals"]:
        return _Disagreement("ephemeral nodes", own["ephemerals"], other["ephemerals"])
    if same_version and own["data_size_bytes"] and other["data_size_bytes"] and own["data_size_bytes"] != other["data_size_bytes"]:
        return _Disagreement("bytes of data", own["data_size_bytes"], other["data_size_bytes"])
    return None


# --- progress while work waits


def _progress_of_leader(leader: _Member, members: Sequence[_Member]) -> Progress:
    """Whether the ensemble commits nothing although requests wait. A backlog on a single follower is not blamed on the leader."""
    work_waits = leader.has_backlog or sum(member.has_backlog for member in members) > 1
    nothing_moves = all(member.stands_still for member in members)
    return "commits_nothing" if work_waits and nothing_moves else "in_step"


def _progress_of_follower(follower: _Member, leader: _Member) -> Progress:
    if _trails(follower, leader):
        return "stuck" if follower.stands_still else "behind"
    return "ahead" if _trails(leader, follower) else "in_step"


def _trails(member: _Member, other: _Member) -> bool:
    """Whether the member still lacks, at its second sample, a transaction that the other had at its first."""
    if member.host.collected_at is None or other.host.collected_at is None:
        return False
    was_collected_later = member.host.collected_at + member.second["after_s"] >= other.host.collected_at + _SAME_ROUND_S
    # Until the first write after an election, the leader reports its new epoch and the followers their last transaction.
    is_transaction = other.first["zxid"] & _COUNTER_MASK != 0
    return was_collected_later and is_transaction and member.second["zxid"] < other.first["zxid"]
