# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The ZooKeeper ensemble: each server's state, the quorum, and the connections between voters."""

from __future__ import annotations

from typing import Annotated

from msgspec import Struct

from .....module_utils._host.zookeeper.four_letter_words import Mode
from .....module_utils._host.zookeeper.zoo_cfg import Server
from ...network import ip
from ...three_valued import certain
from ..builders import fleet_fact
from ..entry import NO_SECOND_ROUND, Built, HostEntry, about
from ..hosts import Host
from ..index import Fleet
from ..majority import most_common
from . import quorum
from .config import configured_servers, count_voters, is_observer


class Ensemble(Struct, kw_only=True):
    """The quorum and leadership of the ZooKeeper ensemble."""

    voters: Annotated[int, "Servers that vote, by the configuration that most have."]
    quorum_needed: Annotated[int, "Voters that must serve. With groups or weights, this depends on which of them do."]
    serving: Annotated[list[str] | None, "Voting servers that serve."] = None
    serving_count: Annotated[int, "Their number."]
    down: Annotated[list[str] | None, "Voting servers that do not serve."] = None
    down_count: Annotated[int, "Their number."]
    unknown: Annotated[list[str] | None, "Servers whose state is unknown."] = None
    unknown_count: Annotated[int, "Their number."]
    observers: Annotated[list[str] | None, "Servers without a vote."] = None
    alone: Annotated[list[str] | None, "Servers in standalone mode."] = None
    alone_count: Annotated[int | None, "Their number; null if no server reported its mode."] = None
    leaders: Annotated[list[str] | None, "Servers in leader mode."] = None
    leader_count: Annotated[int | None, "Their number; null when the leader may be one of the unknown."] = None
    short_by: Annotated[int, "How many more voters would have to serve for a quorum; 0 when there is one."]
    has_quorum: Annotated[bool | None, "Whether enough voters serve."] = None
    followers_synced: Annotated[
        int | None, "Voters that follow the leader and have its data, as the leader says (count); null without one leader."
    ] = None
    reason: Annotated[str | None, "Why values are null; null when nothing is missing."] = None


class EnsembleState(HostEntry, kw_only=True):
    """One ZooKeeper server's role and state in the ensemble."""

    mode: Annotated[Mode | None, "Its role in the ensemble."] = None
    serving: Annotated[bool | None, "Whether it serves: a member of a quorum, or alone."] = None
    read_only: Annotated[bool | None, "Whether it serves read-only clients only."] = None
    observer: Annotated[bool, "It has no vote, by its mode or else by the configuration."] = False


class Access(HostEntry, kw_only=True):
    """The effect of a ZooKeeper server's authentication settings on MidoNet's clients."""

    refuses_clients: Annotated[bool | None, "It requires authentication, and no client has a session on any server that does."] = None
    all_refuse: Annotated[bool, "Every server refuses clients in this way."]


class Voter(HostEntry, kw_only=True):
    """A voting ZooKeeper server, with the other voters' attempts to reach its election port."""

    running: Annotated[bool | None, "Whether the server runs."] = None
    witnesses: Annotated[
        int | None, "Other voters that tried to connect and reach at least one voter (count); null when there is none."
    ] = None
    closed_for: Annotated[list[str] | None, "The voters that cannot reach this one."] = None
    closed_count: Annotated[int | None, "Their number."] = None
    results: Annotated[list[str], "Their results: refused, timeout or unreachable."]


NO_SERVER = "the run has no ZooKeeper server"
_STATUS_COMMAND_IDS = ("zookeeper.srvr", "zookeeper.mntr")
_PEERS_COMMAND_ID = "zookeeper.peers"
_NOT_ATTEMPTED = ("no_tool", "unresolved", None)  # results that say nothing about the other server


@fleet_fact("ensemble_states")
def build_ensemble_states(fleet: Fleet) -> Built[list[EnsembleState]]:
    """List each ZooKeeper server's state, corrected by evidence from the other servers."""
    servers = fleet.in_group("zookeeper")
    return _corrected_states(fleet, servers, count_voters(fleet, servers)), about(evidence=_STATUS_COMMAND_IDS)


@fleet_fact("ensemble")
def build_ensemble(fleet: Fleet, ensemble_states: list[EnsembleState]) -> Built[Ensemble | None]:
    """Summarise the quorum and leadership of the ZooKeeper ensemble; null if the run has no ZooKeeper server."""
    servers = fleet.in_group("zookeeper")
    if not servers:
        return None, about("not_applicable", NO_SERVER)
    command_ids = ("zookeeper.config", *_STATUS_COMMAND_IDS)
    provenance = about(shared=[{"host": host.name, "item": command_id} for host in servers for command_id in command_ids])
    return _summarise_ensemble(fleet, ensemble_states, max(count_voters(fleet, servers), 1)), provenance


@fleet_fact("zookeeper_voters")
def build_zookeeper_voters(fleet: Fleet) -> Built[list[Voter] | None]:
    """List the ensemble's voters, and whether the other voters can reach their election ports; null without a second round."""
    servers = fleet.in_group("zookeeper")
    probing_servers = [host for host in servers if host.zookeeper["peers"] is not None]
    if not probing_servers:
        return None, about("not_applicable", NO_SECOND_ROUND, (_PEERS_COMMAND_ID,))
    results = _election_port_results(fleet, probing_servers)
    voters = [_build_voter(host, results.get(host.name, {})) for host in servers if _is_voter(fleet, host)]
    return voters, about(evidence=["agent.processes"], shared=[{"host": host.name, "item": _PEERS_COMMAND_ID} for host in probing_servers])


@fleet_fact("zookeeper_access")
def build_zookeeper_access(fleet: Fleet) -> Built[list[Access]]:
    """List the ZooKeeper servers that may be serving, and whether they lock MidoNet's clients out by requiring authentication."""
    servers = [host for host in fleet.in_group("zookeeper") if host.zookeeper["serving"] is not False]
    authenticating = [host for host in servers if host.zookeeper["requires_authentication"]]
    # Clients use the same credentials everywhere, so a session on any of these servers shows that authentication works.
    clients_are_refused = _have_no_sessions(fleet, authenticating) if authenticating else False
    entries = [
        Access(
            host=host.name,
            refuses_clients=host.zookeeper["requires_authentication"] and clients_are_refused,  # None if unknown
            all_refuse=bool(clients_are_refused) and len(authenticating) == len(servers),
            reason=None if host.zookeeper["config"] else host.why_missing("zookeeper"),
        )
        for host in servers
    ]
    return entries, about(evidence=("zookeeper.config", "zookeeper.cons", "zookeeper.log", "agent.processes"))


def _have_no_sessions(fleet: Fleet, servers: list[Host]) -> bool | None:
    """Return whether none of these ZooKeeper servers has a client, or None if that is unknown.

    The servers' own client lists decide. If a list is missing, the sockets on the client hosts are used instead.
    """
    client_lists = [host.zookeeper["clients"] for host in servers]
    if any(client_lists):
        return False
    if None not in client_lists:
        return True
    if all(host.nsdb["sessions"] is None for host in fleet.hosts):
        return None
    return _servers_with_sessions(fleet).isdisjoint(host.name for host in servers)


# --- the state of each server


def _corrected_states(fleet: Fleet, servers: list[Host], voter_count: int) -> list[EnsembleState]:
    """Return each ZooKeeper server's state, inferring it from the other servers where its own report is misleading or missing.

    This concerns a leader that accepts no clients, and servers that cannot be queried because they only accept TLS.
    """
    states = [_reported_state(fleet, host) for host in servers]
    leader = _infer_unreported_leader(fleet, states, voter_count)
    if leader:
        leader.mode = "leader"
        leader.serving = True
        leader.read_only = False
    for follower in _followers_behind_tls(fleet, states, voter_count):
        follower.mode = "follower"
        follower.serving = True
        follower.read_only = False
    return states


def _followers_behind_tls(fleet: Fleet, states: list[EnsembleState], voter_count: int) -> list[EnsembleState]:
    """Return the states of the TLS-only voters that can be assumed to follow the leader.

    Such servers cannot be queried. They are only returned if the leader reports that all other voters are in sync with it.
    """
    hosts = [fleet.by_name[state.host] for state in states]
    if not any(host.zookeeper["followers_synced"] == voter_count - 1 for host in hosts):
        return []
    return [state for state, host in zip(states, hosts, strict=True) if host.zookeeper["tls_only"] and _is_voter(fleet, host)]


def _reported_state(fleet: Fleet, host: Host) -> EnsembleState:
    """Return a ZooKeeper server's state as the server itself reports it, with a reason if the report is incomplete."""
    zookeeper = host.zookeeper
    is_incomplete = zookeeper["serving"] is None or bool(zookeeper["probe_failure"])
    return EnsembleState(
        host=host.name,
        observer=is_observer(fleet, host),
        mode=zookeeper["mode"],
        serving=zookeeper["serving"],
        read_only=zookeeper["read_only"],
        reason=host.why_missing("zookeeper") if is_incomplete else None,
    )


def _servers_with_sessions(fleet: Fleet) -> set[str]:
    """Return the inventory names of the ZooKeeper servers to which any host has an established connection."""
    sessions = (session for host in fleet.hosts for session in host.nsdb["sessions"] or ())
    return {fleet.name_by_address(ip.host_of(session["server"])) for session in sessions}


def _infer_unreported_leader(fleet: Fleet, states: list[EnsembleState], voter_count: int) -> EnsembleState | None:
    """Find, by elimination, a leader that does not report itself as the leader; return None if there is none.

    With leaderServes=no, the leader responds like a server without a quorum, and a TLS-only leader cannot be queried at all. Either is
    recognised because every other voter is a serving follower, so the states of all voters must be available.
    """
    states = [state for state in states if not state.observer]
    if voter_count < 2 or len(states) != voter_count:
        return None
    non_followers = [state for state in states if state.mode != "follower" or not state.serving]
    if len(non_followers) != 1:
        return None
    candidate = non_followers[0]
    zookeeper = fleet.by_name[candidate.host].zookeeper
    if zookeeper["tls_only"]:  # it could not be queried, but all the other voters are following a leader
        return candidate
    is_alive = zookeeper["ruok"] == "imok" and zookeeper["running"] is not False
    return candidate if is_alive and candidate.serving is False else None


# --- the quorum


def _summarise_ensemble(fleet: Fleet, states: list[EnsembleState], voter_count: int) -> Ensemble:
    """Work out the ensemble's quorum and leaders from the states of its servers.

    `voter_count` comes from the configuration, and may include servers outside this run. Values that depend on those servers, or on servers
    in an unknown state, are None, and `reason` explains why.
    """
    modes = {state.host: state.mode for state in states}
    serving, down, unknown = _voters_by_state(states, voter_count)
    standalone = sorted(name for name, mode in modes.items() if mode == "standalone")
    leaders = [name for name, mode in modes.items() if _is_leader(mode, is_serving=name in serving)]
    # The leader may be one of the servers that did not respond or report their mode.
    possible_leaders = unknown + [name for name in serving if modes[name] is None]
    # Voters that are excluded by --limit, or missing from the inventory.
    absent_count = max(0, voter_count - len(serving) - len(down) - len(unknown))
    ballots = ballots_of(fleet, dict.fromkeys(serving, True) | dict.fromkeys(down, False), voter_count)
    spare = quorum.margin(ballots)
    ensemble = Ensemble(
        voters=voter_count,
        quorum_needed=len(serving) - spare,
        serving=serving,
        serving_count=len(serving),
        short_by=max(-spare, 0),
        down=down,
        down_count=len(down),
        unknown=unknown,
        unknown_count=len(unknown),
        observers=_observers(states),
        alone=standalone,
        alone_count=len(standalone) if any(modes.values()) else None,
        leaders=leaders,
        leader_count=certain(len(leaders), is_complete=not absent_count and not possible_leaders),
        has_quorum=quorum.has_quorum(ballots),
    )
    if len(leaders) == 1:
        ensemble.followers_synced = fleet.by_name[leaders[0]].zookeeper["followers_synced"]
    if absent_count:
        ensemble.reason = f"this run does not include {absent_count} of the {voter_count} voters"
        if _leader_confirms_all_voters(ensemble):
            ensemble.has_quorum = True
    if possible_leaders:
        ensemble.reason = f"{', '.join(possible_leaders)}: {fleet.by_name[possible_leaders[0]].why_missing('zookeeper')}"
    return ensemble


def _observers(states: list[EnsembleState]) -> list[str]:
    return [state.host for state in states if state.observer]


def _leader_confirms_all_voters(ensemble: Ensemble) -> bool:
    """Return whether the leader reports all other voters as in sync, and no voter is known to be down."""
    synced = ensemble.followers_synced
    return synced is not None and synced >= ensemble.voters - 1 and not ensemble.down


def _voters_by_state(states: list[EnsembleState], voter_count: int) -> tuple[list[str], list[str], list[str]]:
    """Split the names of the voting ZooKeeper servers into (serving the ensemble, not serving it, unknown).

    If several voters are configured, a server in standalone mode counts as not serving, because its data is not the ensemble's.
    """
    serving = []
    down = []
    unknown = []
    for state in states:
        if state.observer:
            continue
        has_left_ensemble = state.mode == "standalone" and voter_count > 1
        if has_left_ensemble or state.serving is False:
            down.append(state.host)
        elif state.serving:
            serving.append(state.host)
        else:
            unknown.append(state.host)
    return serving, down, unknown


def _is_leader(mode: str | None, is_serving: bool) -> bool:
    """Return whether a server leads the ensemble; a standalone server counts as its own leader while it is serving."""
    if mode == "standalone":
        return is_serving
    # A server that reports leader mode counts even if it is not serving, which a separate check reports.
    return mode == "leader"


def ballots_of(fleet: Fleet, serves_by_host: dict[str, bool], voter_count: int) -> list[quorum.Ballot]:
    """Return a ballot for each configured voter, with the groups and weights that most servers have."""
    servers = [host for host in fleet.in_group("zookeeper") if host.zookeeper_config["servers"]]
    places = (tuple((vote["server"], vote["group"], vote["weight"]) for vote in host.zookeeper["votes"] or ()) for host in servers)
    votes = most_common(places)
    if not votes:
        return [*map(quorum.Ballot, serves_by_host.values()), *[quorum.Ballot(None)] * (voter_count - len(serves_by_host))]
    serves_by_id = {line["id"]: serves_by_host.get(fleet.resolve_host(line["host"]) or "") for line in configured_servers(servers[0])}
    serves_by_id |= {my_id: serves_by_host.get(host.name) for host in servers if (my_id := host.zookeeper_config["my_id"]) is not None}
    return [quorum.Ballot(serves_by_id.get(server), group, weight) for server, group, weight in votes]


# --- connections between voters


def other_voters(fleet: Fleet, host: Host) -> list[Server]:
    """Return the server.N lines of the host's zoo.cfg for the other voters that have an election port."""
    voters = []
    for server in configured_servers(host):
        takes_part_in_elections = server["election_port"] and not server["observer"]
        if takes_part_in_elections and not _is_own_line(fleet, host, server):
            voters.append(server)
    return voters


def _is_own_line(fleet: Fleet, host: Host, server: Server) -> bool:
    """Return whether a server.N line in the host's zoo.cfg refers to the host itself, by ID or by address."""
    if server["id"] == host.zookeeper_config["my_id"]:
        return True
    address = server["host"]
    return fleet.name_by_address(address) == host.name or ip.is_loopback(address) or address in ("0.0.0.0", "::")


def election_address(server: Server) -> str:
    """Format a voter's election endpoint as "10.0.0.1:3888" or "[fd00::1]:3888"."""
    address = server["host"]
    if ":" in address:
        address = f"[{address}]"
    return f"{address}:{server['election_port']}"


def _election_port_results(fleet: Fleet, probing_servers: list[Host]) -> dict[str, dict[str, str]]:
    """Return the results of connecting to the election ports, as {voter: {prober: result}}.

    A prober is a ZooKeeper server that tried to connect to the other voters. A result is "open", or a failure such as "timeout".
    """
    results: dict[str, dict[str, str]] = {}
    for prober in probing_servers:
        attempts = _attempts_by_voter(fleet, prober)
        # A prober that reaches no other voter is itself cut off, and does not count.
        if "open" not in attempts.values():
            continue
        for voter, result in attempts.items():
            results.setdefault(voter, {})[prober.name] = result
    return results


def _attempts_by_voter(fleet: Fleet, prober: Host) -> dict[str, str]:
    """Return the results of one server's connections to the other voters' election ports, by the voter's inventory name.

    Connections that could not be attempted, because a tool is missing or a name did not resolve, are left out. A voter outside the run is
    keyed by its address and port.
    """
    by_server = {attempt["server"]: attempt["result"] for attempt in prober.zookeeper["peers"] or ()}
    return {
        fleet.name_by_address(ip.host_of(server)) or server: str(result)
        for server, result in by_server.items()
        if result not in _NOT_ATTEMPTED
    }


def _is_voter(fleet: Fleet, host: Host) -> bool:
    """Return whether a server takes part in elections: it is not an observer, and its zoo.cfg lists other voters."""
    return not is_observer(fleet, host) and bool(other_voters(fleet, host))


def _build_voter(host: Host, result_by_prober: dict[str, str]) -> Voter:
    """Build a voter's entry from the results that other servers got when connecting to its election port."""
    failures = {prober: result for prober, result in result_by_prober.items() if result != "open"}
    voter = Voter(host=host.name, running=host.zookeeper["running"], results=sorted(set(failures.values())))
    if result_by_prober:
        voter.witnesses = len(result_by_prober)
        voter.closed_for = sorted(failures)
        voter.closed_count = len(failures)
    if voter.running is None:
        voter.reason = host.why_missing("zookeeper")
    elif not result_by_prober:
        voter.reason = "no connected voter tested it"
    return voter
