# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""ZooKeeper as an ensemble, Cassandra as a ring, and how their clients reach them."""

from __future__ import annotations

from collections import Counter
from collections.abc import Iterable
from typing import Annotated, Any, Literal, TypedDict

from ..entry import HostEntry, PairEntry
from ..hosts import NO_SECOND_ROUND, Entry, Facts, Fleet, Host, Lists, about, host_of, most_common
from ..last_errors import remedy_for


class Ensemble(TypedDict):
    voters: Annotated[int, "Servers that vote, by the configuration that most have."]
    quorum_needed: Annotated[int, "Voters that must serve."]
    serving: Annotated[list[str] | None, "Voting servers that serve."]
    serving_count: Annotated[int, "Their number."]
    down: Annotated[list[str] | None, "Voting servers that do not serve."]
    down_count: Annotated[int, "Their number."]
    unknown: Annotated[list[str] | None, "Servers whose state is unknown."]
    unknown_count: Annotated[int, "Their number."]
    alone: Annotated[list[str] | None, "Servers in standalone mode."]
    alone_count: Annotated[int | None, "Their number; null if no server reported its mode."]
    leaders: Annotated[list[str] | None, "Servers in leader mode."]
    leader_count: Annotated[int | None, "Their number; null when the leader may be one of the unknown."]
    short_by: Annotated[int, "How many more voters would have to serve for a majority; 0 when there is one."]
    has_quorum: Annotated[bool | None, "Whether enough voters serve."]
    followers_synced: Annotated[
        int | None, "Voters that follow the leader and have its data, as the leader says (count); null without one leader."
    ]
    reason: Annotated[str | None, "Why values are null; null when nothing is missing."]


class EnsembleState(HostEntry):
    mode: Annotated[Literal["leader", "follower", "observer", "standalone", "read-only"] | None, "Its role in the ensemble."]
    serving: Annotated[bool | None, "Whether it serves: a member of a quorum, or alone."]
    read_only: Annotated[bool | None, "Whether it serves read-only clients only."]


class EnsembleServer(HostEntry):
    my_id: Annotated[int | None, "Number in its file myid."]
    my_id_listed: Annotated[bool | None, "Whether its own server list has that number."]
    my_id_count: Annotated[int | None, "Servers with this number, itself included."]
    listed: Annotated[list[str] | None, "Numbers in its server list."]
    voters: Annotated[int | None, "Voting servers in its list."]
    same_list: Annotated[bool | None, "Whether its list is the one that most servers have."]
    common_ids: Annotated[list[str] | None, "Numbers in the list that most servers have."]
    my_id_taken: Annotated[
        bool | None,
        "Whether another server has the same number and this one is not the server that the configuration gives it to.",
    ]


class ServerConnection(PairEntry):
    key: Annotated[str, "The server as configured."]
    service: Annotated[str, "zookeeper or cassandra."]
    server: Annotated[str | None, "The server as configured; null when the client's servers are not known."]
    result: Annotated[Literal["open", "refused", "timeout", "unreachable", "unresolved"] | None, "The result of connecting."]
    servers: Annotated[int | None, "Servers that the client tried."]
    open: Annotated[int | None, "Servers that it reached."]
    accepts_others: Annotated[bool, "Another client reached the server."]
    cut_off: Annotated[bool, "The server answers on its own host, but several remote clients get no answer and none connects."]
    serves_itself: Annotated[bool, "The service answers on the server's own host."]


class ZookeeperSessions(TypedDict):
    clients: Annotated[int | None, "Agents that run and can connect to a server (count)."]
    without: Annotated[int | None, "Those of them that have no session (count)."]
    refusing: Annotated[list[str] | None, "Servers that log refused sessions."]
    refusal: Annotated[str | None, "What they say."]
    remedy: Annotated[str | None, "The remedy, if one is known."]
    reason: Annotated[str | None, "Why values are null; null when nothing is missing."]


class ZookeeperLoad(HostEntry):
    peer: Annotated[str, "Inventory name of that client; empty when it is none of the inventory."]
    serving: Annotated[bool | None, "The server serves clients."]
    client: Annotated[str | None, "Address of the client with the most connections; null when none has any."]
    connections: Annotated[int | None, "Its connections (count)."]
    limit: Annotated[int | None, "Connections that the server takes from one address (count); 0: any number."]
    used_ratio: Annotated[float | None, "Part of the limit that the client uses, 0 to 1; 0 when there is no limit."]
    refused_age_s: Annotated[float | None, "Seconds since the server last logged too many connections; null if it never did."]


class RingNode(HostEntry):
    address: Annotated[str | None, "Address of the node."]
    key: Annotated[str, "The same, as key."]
    viewers: Annotated[int | None, "Nodes that reported their view."]
    up_views: Annotated[int | None, "Views in which it is up."]
    down_views: Annotated[int | None, "Views in which it is down."]
    down_for: Annotated[list[str] | None, "Hosts that see it down."]
    missing_views: Annotated[int | None, "Views that lack it."]
    states: Annotated[list[str] | None, "States that the views name."]
    normal: Annotated[bool | None, "Whether all views say normal."]
    down_nodes: Annotated[int | None, "Nodes of the ring that some view has down."]
    rejects_tables: Annotated[bool, "Whether its schema differs and it recently rejected requests for tables that it does not know."]
    other_schema: Annotated[bool | None, "Whether its schema differs from most nodes; null if not reported."]


class ServiceFacts(TypedDict):
    ensemble: Annotated[Ensemble | None, "The ZooKeeper ensemble; null when the inventory has no server."]
    ensemble_states: Annotated[
        list[EnsembleState],
        "Each ZooKeeper server's state, corrected by evidence from clients and other servers.",
    ]
    zookeeper_sessions: Annotated[
        ZookeeperSessions | None,
        "How many agents that reach ZooKeeper have a session; null when the inventory has no server.",
    ]
    ensemble_servers: Annotated[list[EnsembleServer], "The configuration of each ZooKeeper server."]
    zookeeper_clients: Annotated[
        list[ServerConnection] | None,
        "Every client of ZooKeeper and every server that it should reach; null when no second round was made.",
    ]
    zookeeper_loads: Annotated[list[ZookeeperLoad], "Every ZooKeeper server, with the client that has the most connections to it."]
    cassandra_clients: Annotated[
        list[ServerConnection] | None,
        "Every client of Cassandra and every server that it should reach; null when no second round was made.",
    ]
    ring: Annotated[list[RingNode], "Every node of the Cassandra ring as all nodes that answered see it."]


_REFUSED, _RECENT_S = "zookeeper_session_refused", 900
_CONFIG = ("zookeeper.config",)
_STATUS = ("zookeeper.srvr", "zookeeper.mntr")
_LOAD = ("zookeeper.cons", "zookeeper.conf", "zookeeper.log")


def build(fleet: Fleet) -> Lists:
    servers = [host for host in fleet.hosts if host.is_in("zookeeper")]
    common = _common_list(fleet, servers)
    states = _states(fleet, servers, common)
    status = [{"host": host.name, "item": item} for host in servers for item in (*_CONFIG, *_STATUS)]
    has = "known" if servers else "not_applicable"
    none = "" if servers else "the inventory has no ZooKeeper server"
    ring = _ring(fleet)
    return {
        "ensemble": (_ensemble(fleet, servers, common, states) if servers else None, about(has, none, shared=status)),
        "ensemble_states": (list(states.values()), about("known", "", _STATUS)),
        "ensemble_servers": (_servers(fleet, servers, common), about("known", "", _CONFIG)),
        "zookeeper_sessions": _sessions_with_source(fleet, servers),
        "zookeeper_loads": ([_load(fleet, host) for host in servers], about("known", "", _LOAD)),
        "zookeeper_clients": _clients_with_source(fleet, "zookeeper", ("compute", "gateway", "api")),
        "cassandra_clients": _clients_with_source(fleet, "cassandra", ("compute", "gateway")),
        "ring": (ring, about("known", "", (), _viewers(fleet))),
    }


# --- the ensemble


ServerList = tuple[tuple[str, ...], ...]


def _server_list(fleet: Fleet, host: Host) -> ServerList | None:
    """The server lines of one configuration in a form that can be compared; None when it was not read.

    Servers are resolved to inventory hosts, so that names and addresses compare equal.
    """
    config = host.section("zookeeper").get("config")
    if config is None or config.get("servers") is None:
        return None
    fields = ("id", "host", "peer_port", "election_port", "observer")
    lines = ({**server, "host": fleet.whose(str(server.get("host")), host.name) or server.get("host")} for server in config["servers"])
    return tuple(sorted(tuple(str(line.get(name)) for name in fields) for line in lines))


def _common_list(fleet: Fleet, servers: list[Host]) -> ServerList | None:
    return most_common(found for host in servers if (found := _server_list(fleet, host)) is not None)


def _is_same(fleet: Fleet, own: ServerList | None, common: ServerList | None) -> bool | None:
    """Whether two lists name the same servers; None if they differ only in unresolved names."""
    if own is None or common is None:
        return None
    if own == common:
        return True
    if len(own) != len(common):
        return False
    apart = [(one, other) for one, other in zip(own, common, strict=True) if one != other]
    open_ = all(
        one[:1] + one[2:] == other[:1] + other[2:] and (fleet.whose(one[1]) is None or fleet.whose(other[1]) is None)
        for one, other in apart
    )
    return None if open_ else False


def _voters(common: ServerList | None, servers: list[Host]) -> int:
    """How many servers vote: by the configuration that most have, or by the inventory when none was read."""
    if common:
        return sum(1 for line in common if line[4] != "True")
    return 1 if len(servers) == 1 else len(servers)


def _states(fleet: Fleet, servers: list[Host], common: ServerList | None) -> dict[str, Entry]:
    """Each server's state in the ensemble: its own report, corrected by evidence from clients and other servers."""
    clients = fleet.hosts if any(host.zookeeper["serving"] is None for host in servers) else []
    used = {fleet.named(host_of(str(one.get("server")))) for host in clients for one in host.section("nsdb").get("sessions") or ()}
    states: dict[str, Entry] = {}
    for host in servers:
        told = host.section("zookeeper")
        serving = told.get("serving")
        states[host.name] = {
            "host": host.name,
            "mode": told.get("mode"),
            # Clients cannot hold sessions on a server that is not serving.
            "serving": True if told and serving is None and host.name in used else serving,
            "read_only": told.get("read_only"),
            "reason": host.why("zookeeper") if serving is None else None,
        }
    leader = _leader_without_clients(states, _voters(common, servers), servers)
    if leader:
        states[leader].update(mode="leader", serving=True, read_only=False)
    return states


def _leader_without_clients(states: dict[str, Entry], voters: int, servers: list[Host]) -> str:
    """The leader if it takes no clients (leaderServes=no). It answers like a server without a quorum, but has followers.

    Empty when none does.
    """
    following = [name for name, one in states.items() if one["mode"] == "follower" and one["serving"]]
    others = [host for host in servers if states[host.name]["serving"] is False]
    if len(states) != voters or len(others) != 1 or len(following) != voters - 1 or voters < 2:
        return ""
    told = others[0].section("zookeeper")
    return others[0].name if told.get("ruok") == "imok" and told.get("running") is not False else ""


def _ensemble(fleet: Fleet, servers: list[Host], common: ServerList | None, told: dict[str, Entry]) -> Entry:
    voters = max(_voters(common, servers), 1)
    modes = {name: one["mode"] for name, one in told.items()}
    states = {name: one["serving"] for name, one in told.items()}
    alone = sorted(name for name, mode in modes.items() if mode == "standalone")
    if voters > 1:
        # A standalone server does not serve the ensemble's data.
        states.update({name: False for name, mode in modes.items() if mode == "standalone"})
    voting = [host.name for host in servers if modes[host.name] != "observer"]
    serving = [name for name in voting if states[name] is True]
    down = [name for name in voting if states[name] is False]
    unknown = [name for name in voting if states[name] is None]
    # A leader that refused another command is still the leader. A separate check reports that it is not serving.
    leaders = [name for name in voting if modes[name] == "leader" or (modes[name] == "standalone" and states[name])]
    # It may be one of the servers that did not answer or report their mode.
    may_lead = [*unknown, *(name for name in serving if modes[name] is None)]
    needed = voters // 2 + 1
    return {
        "voters": voters,
        "quorum_needed": needed,
        "serving": serving,
        "serving_count": len(serving),
        "short_by": max(needed - len(serving), 0),
        "down": down,
        "unknown": unknown,
        "unknown_count": len(unknown),
        "alone": alone,
        "alone_count": len(alone) if any(modes.values()) else None,
        "down_count": len(down),
        "leaders": leaders,
        "leader_count": None if may_lead and len(leaders) == 0 else len(leaders),
        "followers_synced": fleet.by_name[leaders[0]].section("zookeeper").get("followers_synced") if len(leaders) == 1 else None,
        "has_quorum": True if len(serving) >= needed else False if len(serving) + len(unknown) < needed else None,
        "reason": f"{', '.join(may_lead)}: {fleet.by_name[may_lead[0]].why('zookeeper')}" if may_lead else None,
    }


_SETTLED_S = 60  # by then, an agent that has started has a session


def _sessions_with_source(fleet: Fleet, servers: list[Host]) -> tuple[Entry | None, Entry]:
    tried = any(host.section("nsdb").get("zookeeper") is not None for host in fleet.agents)
    if not servers or not tried:
        return None, about("not_applicable", NO_SECOND_ROUND if servers else "the inventory has no ZooKeeper server")
    return _sessions(fleet, servers), about(
        "known", "", shared=[{"host": host.name, "item": "nsdb.sessions"} for host in fleet.agents[:50]]
    )


def _sessions(fleet: Fleet, servers: list[Host]) -> Entry:
    """How many of the agents that run, and can connect to a server, have a session."""
    able = {
        host.name: host.nsdb["zookeeper_sessions"]
        for host in fleet.agents
        if host.agent["running"]
        and (host.agent["uptime_s"] or 0) >= _SETTLED_S
        and "open" in [one["result"] for one in host.nsdb["zookeeper"] or ()]
    }
    counts = [count for count in able.values() if count is not None]
    refusals = {host.name: said for host in servers if (said := _refusal(host))}
    refusal = next(iter(refusals.values()), None)
    return {
        "clients": len(counts) if counts or not able else None,
        "without": counts.count(0) if counts or not able else None,
        "refusing": sorted(refusals),
        "refusal": f"{', '.join(sorted(refusals))} said: {refusal}" if refusal else None,
        "remedy": remedy_for(refusal) if refusal else None,
        "reason": None if counts or not able else f"{min(able)}: {fleet.by_name[min(able)].why('nsdb')}",
    }


def _refusal(host: Host) -> str:
    """A server's message about recently refused sessions, or ""."""
    found = [one for one in (host.section("zookeeper").get("log") or {}).get("signatures") or () if one.get("signature") == _REFUSED]
    recent = [one for one in found if one.get("age_s") is None or one["age_s"] < _RECENT_S]
    return str(recent[0].get("message")) if recent else ""


def _owner_of_number(fleet: Fleet, host: Host) -> str:
    """The inventory host listed under the ID that this server claims; "" if unknown."""
    config = _config(host)
    lines = [line for line in config.get("servers") or () if str(line.get("id")) == str(config.get("my_id"))]
    owner = fleet.whose(str(lines[0].get("host")), host.name) if lines else None
    return owner if owner in fleet.by_name else ""


def _servers(fleet: Fleet, servers: list[Host], common: ServerList | None) -> list[Entry]:
    ids = Counter(my_id for host in servers if (my_id := _config(host).get("my_id")) is not None)
    entries = []
    for host in servers:
        config, own = _config(host), _server_list(fleet, host)
        my_id = config.get("my_id")
        listed = None if own is None else [line[0] for line in own]
        voters = None if own is None else sum(1 for line in own if line[4] != "True")
        alone = own is not None and len(own) == 0
        entries.append(
            {
                "host": host.name,
                "my_id": my_id,
                "my_id_listed": True if alone else None if my_id is None or listed is None else str(my_id) in listed,
                "my_id_count": None if my_id is None else ids[my_id],
                # If two servers share an ID, the one listed under it is correct.
                "my_id_taken": False if alone else None if my_id is None else ids[my_id] > 1 and _owner_of_number(fleet, host) != host.name,
                "listed": listed,
                "voters": 1 if alone else voters,
                "same_list": _is_same(fleet, own, common),
                "common_ids": None if common is None else [line[0] for line in common],
                "reason": host.why("zookeeper") if own is None else None if my_id is not None or alone else "the myid file was not read",
            }
        )
    return entries


def _config(host: Host) -> Facts:
    return host.section("zookeeper").get("config") or {}


def _load(fleet: Fleet, host: Host) -> Entry:
    """A server's busiest client, its per-address connection limit, and the clients it recently refused."""
    told = host.section("zookeeper")
    clients: list[Facts] | None = told.get("clients")
    most: Facts = max(clients or (), key=lambda one: (one.get("connections") or 0, str(one.get("address"))), default={})
    limit = (told.get("limits") or {}).get("max_client_connections")
    known = clients is not None and limit is not None
    connections = None if clients is None else most.get("connections") if most else 0
    log = told.get("log")
    return {
        "host": host.name,
        "peer": fleet.named(str(most.get("address") or "")),
        "serving": told.get("serving"),
        "client": most.get("address"),
        "connections": connections,
        "limit": limit,
        # 0 means unlimited.
        "used_ratio": (connections or 0) / limit if known and limit else 0.0 if known else None,
        "refused_age_s": _age(log, "zookeeper_too_many_connections"),
        "reason": None if known else host.why("zookeeper") if not told else "the server did not report its connections and limits",
    }


def _age(log: Facts | None, signature: str) -> float | None:
    """Seconds since this message was last logged; None if it never was or the log was not read."""
    return next((one.get("age_s") for one in (log or {}).get("signatures") or () if one.get("signature") == signature), None)


# --- clients


def _clients_with_source(fleet: Fleet, service: str, groups: tuple[str, ...]) -> tuple[Iterable[Entry] | None, Entry]:
    evidence = (f"nsdb.{service}_connect",)
    if not any(host.section("nsdb").get(service) is not None for host in fleet.hosts):
        return None, about("not_applicable", NO_SECOND_ROUND, evidence)
    return _clients(fleet, service, groups), about("known", "", evidence)


def _clients(fleet: Fleet, service: str, groups: tuple[str, ...]) -> Iterable[Entry]:
    entries = fleet.new_list()
    reached: set[str] = set()
    all_open = True
    for host in fleet.hosts:
        if not host.is_in(*groups):
            continue
        rows = host.section("nsdb").get(service)
        wanted = host.servers(service)
        results = {str(row.get("server")): row.get("result") for row in rows or ()}
        # Without the agent's server list, we don't know which servers it should have reached.
        if service == "cassandra" and not wanted and not results:
            continue
        mine = _client(fleet, host, service, dict.fromkeys([*wanted, *results]), None if rows is None else results)
        entries.extend(mine)
        reached.update(name for name, result in results.items() if result == "open")
        all_open = all_open and mine[0]["open"] == len(mine)
    if all_open:
        return entries
    remote = Counter((entry["peer"], entry["result"]) for entry in entries if entry["serves_itself"] and entry["peer"] != entry["host"])
    cut_off = {peer for peer, _result in remote if remote[peer, "timeout"] + remote[peer, "unreachable"] > 1 and not remote[peer, "open"]}
    return fleet.new_list(
        {**entry, "accepts_others": entry["result"] != "open" and entry["key"] in reached, "cut_off": entry["peer"] in cut_off}
        for entry in entries
    )


def _client(fleet: Fleet, host: Host, service: str, names: dict[str, None], told: dict[str, Any] | None) -> list[Entry]:
    results = told or {}
    opened = sum(1 for result in results.values() if result == "open")
    reason = None
    if told is None:
        reason = host.why("nsdb") if host.get("nsdb") is None else "connections are tried in the second round"
    return [
        {
            "host": host.name,
            "peer": (peer := fleet.named(host_of(name))),
            "key": name,
            "accepts_others": False,
            "cut_off": False,
            "service": service,
            "server": name or None,
            "result": results.get(name),
            "servers": len(results) if results else None,
            "open": opened if results else None,
            "serves_itself": _serves(fleet, peer, service),
            "reason": reason,
        }
        for name in names or {"": None}
    ]


def _serves(fleet: Fleet, name: str, service: str) -> bool:
    there = fleet.by_name.get(name)
    return there is not None and bool(there.section(service).get({"zookeeper": "serving", "cassandra": "native_answers"}[service]))


# --- the ring


def _views(fleet: Fleet) -> dict[str, list[Facts] | None]:
    return {host.name: host.section("cassandra").get("ring") for host in fleet.hosts if host.is_in("cassandra")}


def _viewers(fleet: Fleet) -> list[Entry]:
    return [{"host": name, "item": "cassandra.nodetool_status"} for name, view in _views(fleet).items() if view is not None]


def _ring(fleet: Fleet) -> list[Entry]:
    """One entry per node, combining the views of all nodes that answered."""
    views = {name: view for name, view in _views(fleet).items() if view is not None}
    seen: dict[str, list[tuple[str, Facts]]] = {}
    for viewer, view in views.items():
        for node in view:
            seen.setdefault(str(node.get("address")), []).append((viewer, node))
    # A node that is absent from a partial view may still be in the ring.
    whole = {viewer for viewer in views if fleet.by_name[viewer].is_complete("cassandra", "cassandra.nodetool_status")}
    entries = [_node(fleet, address, rows, len(views), whole) for address, rows in sorted(seen.items())]
    # A node that is cut off sees all others as down, which says nothing about them.
    cut_off = {entry["host"] for entry in entries if 2 * entry["down_views"] > len(views)}
    for entry in entries:
        if entry["host"] not in cut_off:
            entry["down_for"] = [viewer for viewer in entry["down_for"] if viewer not in cut_off]
            entry["down_views"] = len(entry["down_for"])
    down = sum(1 for entry in entries if entry["down_views"])
    schemas = _schemas(fleet)
    common = most_common(schemas.values())
    for entry in entries:
        entry["down_nodes"] = down
        entry["other_schema"] = schemas[entry["address"]] != common if entry["address"] in schemas else None
        entry["rejects_tables"] = bool(entry["other_schema"]) and _rejects_tables(fleet.by_name.get(entry["host"]))
    told = {entry["host"] for entry in entries}
    silent = (host for host in fleet.hosts if host.is_in("cassandra") and host.name not in told and not views)
    return entries + [{**_unseen(host), "down_nodes": None, "other_schema": None, "rejects_tables": False} for host in silent]


def _rejects_tables(host: Host | None) -> bool:
    log = (host.section("cassandra").get("log") if host else None) or {}
    recent = (str(one["message"]) for one in log.get("newest") or () if (one["age_s"] or 0) < 600)
    return any("UnknownColumnFamily" in message or "UnknownTable" in message for message in recent)


def _schemas(fleet: Fleet) -> dict[str, str]:
    """The version of the schema that each node has, by its address."""
    told = [one for host in fleet.hosts for one in host.cassandra["schema_versions"] or ()]
    return {address: one["version"] for one in told if one["version"] for address in one["nodes"]}


def _node(fleet: Fleet, address: str, rows: list[tuple[str, Facts]], viewers: int, whole: set[str]) -> Entry:
    states = sorted({str(node.get("state")) for _unused, node in rows if node.get("state")})
    return {
        "host": fleet.named(address),
        "address": address,
        "key": address,
        "viewers": viewers,
        "up_views": sum(1 for _unused, node in rows if node.get("up") is True),
        "down_views": sum(1 for _unused, node in rows if node.get("up") is False),
        "down_for": [viewer for viewer, node in rows if node.get("up") is False],
        "missing_views": len(whole - {viewer for viewer, _unused in rows}),
        "states": states,
        "normal": states == ["normal"] if states else None,
        "reason": None,
    }


def _unseen(host: Host) -> Entry:
    names = ("address", "viewers", "up_views", "down_views", "down_for", "missing_views", "states", "normal")
    why = host.why("cassandra") if host.get("cassandra") is None else "no node reported the state of the ring"
    return {**dict.fromkeys(names), "host": host.name, "key": "", "reason": why}
