# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The *_info modules: query one host for facts, without a record.

Commands run in one call. nsdb_info, ping_info, and bgp_info with a prefix need a second one. So does the topology if NSDB
cannot be read, or if the host's ID selects a part of it.

To add a module, list it in QUERIES and in SAMPLE_HOSTS (tools/generate_info_modules.py), document it in plugins/modules, and run
`make generate`. Most facts need no module of their own, because midonet_facts returns them all.
"""

from __future__ import annotations

from collections.abc import Collection, Mapping
from typing import Any

from ansible.errors import AnsibleError
from msgspec.structs import replace

from ....module_utils._host.evidence import Missing
from ....module_utils._host.facts import CollectionStatus, HostFacts
from ....module_utils._host.underlay.probes import PING_HEADERS
from ..fleet.hosts import cassandra_servers_in
from ..linux.routing import PrefixTable
from ..model import UUID
from ..network import ip
from ..network.service import ANY
from ..run import nsdb_partial_read, topology_readers
from ..run.errors import UserError, internal_error_result
from ..schema import did_you_mean
from ..topology.explain.show_object import needs_whole_topology, object_by_source, port_state
from ..topology.model import Host, Topology, ZoneMember
from ..topology.model.fields import as_data
from ..topology.partial_read import UserQuery
from . import ping_peers
from .base import BaseAction, InfoAction
from .info_query import InfoQuery, QueryFacts, host_facts_of, host_id_of
from .once_per_cloud import once_per_cloud
from .query import Query, documented_schema


def _bindings_view(facts: QueryFacts) -> dict[str, Any]:
    """Build the result of host_bindings_info: the host's ID, its port bindings, and the names of its datapath ports.

    Each is None if it could not be read.
    """
    host_id = host_id_of(facts)
    ports = facts["datapath"]["ports"] if facts["datapath"] else None
    port_names = None if ports is None else sorted({port["name"] for port in ports})
    return {"host_id": host_id, "bindings": _bindings_of(facts, host_id, port_names), "ports": port_names}


def _bindings_of(facts: QueryFacts, host_id: str | None, datapath_ports: list[str] | None) -> list[dict[str, Any]] | None:
    """List a host's port bindings in NSDB with the state of each interface, or return None if the bindings were not read.

    Args:
        host_id: The host's UUID. If None, the bindings of all hosts are listed, without interface state.
        datapath_ports: The names of the ports in the host's datapath; None if unknown.
    """
    topology = facts["topology"]
    if topology is None or not topology.bindings.was_read:
        return None
    admin_up = None if facts["links"] is None else {link["name"]: link["admin_up"] for link in facts["links"]}
    bindings: list[dict[str, Any]] = []
    for binding in topology.bindings.known:
        is_local = binding.host_id == host_id  # this host's interfaces say nothing about another's binding
        state: dict[str, bool | None] = {"link_exists": None, "link_up": None, "in_datapath": None}
        if is_local and admin_up is not None:
            state["link_exists"] = binding.interface in admin_up
            state["link_up"] = admin_up.get(binding.interface or "")
        if is_local and datapath_ports is not None:
            state["in_datapath"] = binding.interface in datapath_ports
        if is_local or host_id is None:
            bindings.append({"host_id": binding.host_id, "interface": binding.interface, "port": binding.port_id, **state})
    return bindings


def _zones_view(facts: QueryFacts) -> dict[str, Any]:
    """Build the result of tunnel_zone_info: the tunnel zones and their members, with None for a list that was not read."""
    topology = facts["topology"]
    if topology is None or not topology.zones.was_read:
        return {"tunnel_zones": None}
    zones = []
    for zone in topology.zones.values():
        members = [_describe_zone_member(member, topology.hosts.resolve(member.host_id)) for member in zone.members.known]
        zones.append({**as_data(zone), "members": members if zone.members.was_read else None})
    return {"tunnel_zones": zones}


def _describe_zone_member(member: ZoneMember, host: Host) -> dict[str, Any]:
    return {"host_id": member.host_id, "host": host.name, "alive": host.alive, "address": member.address}


def _prefix_params(_facts: HostFacts, arguments: Mapping[str, Any]) -> dict[str, Any]:
    """Convert the `prefix` option of bgp_info to the command parameter [address, prefix length]; empty if it is not set.

    Raises:
        UserError: The prefix is not an IPv4 network, or has host bits set.
    """
    text = str(arguments.get("prefix") or "").strip()
    if not text:
        return {}
    if not ip.is_ipv4(text):
        raise UserError(f"bgp_info: prefix: {text!r} is not an IPv4 network")
    network = ip.parse_network(text)
    if str(network.network) != text.partition("/")[0]:
        raise UserError(f"bgp_info: prefix: {text} has host bits set")
    return {"bgp_prefix": [str(network.network), str(network.prefixlen)]}


def _server_params(facts: HostFacts, _arguments: Mapping[str, Any]) -> dict[str, Any]:
    """Return the ZooKeeper and Cassandra servers in the agent's configuration, as parameters for the commands that test them.

    Raises:
        Missing: No servers are configured, or the configuration could not be read. In that case the message says why.
    """
    agent = facts["agent"]
    if agent and (config := agent["config"]):
        cassandra_servers = config["cassandra_servers"] or cassandra_servers_in(agent["settings"])
        servers = {"zookeeper_servers": config["zookeeper_servers"], "cassandra_servers": cassandra_servers}
        listed = {name: addresses for name, addresses in servers.items() if addresses}
        if listed:
            return listed
    for gap in facts["about"]["agent"]["gaps"]:
        if gap["command_id"] == "agent.config":
            raise Missing(f"no servers to test: {gap['text']}")
    raise Missing("no servers to test: the MidoNet configuration lists none")


def _ping_params(facts: HostFacts, arguments: Mapping[str, Any]) -> dict[str, Any]:
    """Convert the options of ping_info, with addresses as its peers, to parameters for the ping commands.

    By default, the source address comes from the route to the first peer, and the payload fills the MTU of that address's interface.

    Raises:
        UserError: The source is invalid.
        Missing: No source address could be determined.
    """
    peers = arguments["peers"]
    if not peers:
        raise Missing("the peers include no other host")
    source = _parse_source(arguments["source"]) if arguments.get("source") else _source_address(facts, peers[0])
    if source is None:
        raise Missing(f"this host has no usable route to {peers[0]}, or no source address for it")
    payload_bytes = arguments.get("payload_bytes") or _full_size_payload(facts, source)
    params: dict[str, Any] = {"tunnel_address": source, "tunnel_peers": peers}
    if payload_bytes:
        params["tunnel_payload"] = str(payload_bytes)
    return params


def _parse_source(text: str) -> str:
    """Return the IPv4 address given as the source of ping_info, or raise UserError if it is invalid."""
    address = str(text).strip()
    if not ip.is_ipv4_address(address):
        raise UserError(f"ping_info: source: {text!r} is not an IPv4 address")
    return address


def _source_address(facts: HostFacts, peer: str) -> str | None:
    """Return the preferred source address of the route to a peer, or else the first IPv4 address of its interface, or None."""
    usable = [route for route in facts["routes"] or () if route["type"] == "unicast" and not route["linkdown"]]
    route = PrefixTable(usable).lookup(peer)
    if route is None:
        return None
    on_link = [address["address"] for address in facts["addresses"] or () if address["link"] == route["link"]]
    for candidate in (route["source"], *on_link):
        if ip.is_ipv4(candidate):
            return candidate
    return None


def _full_size_payload(facts: HostFacts, source: str) -> int | None:
    """Return the ping payload size in bytes that fills the MTU of the interface with address `source`; None if unknown."""
    link_names = {address["link"] for address in facts["addresses"] or () if address["address"] == source}
    mtus = [link["mtu"] for link in facts["links"] or () if link["name"] in link_names and link["mtu"]]
    payload_bytes = min(mtus, default=0) - PING_HEADERS
    return payload_bytes if payload_bytes > 0 else None


# Commands that neither the bindings nor the tunnel zones need.
_TOPOLOGY_DETAILS = (
    "topology.host_bindings",
    "topology.subnets",
    "topology.rules",
    "topology.neutron",
    "topology.neutron_copy",
    "topology.rest_details",
)

QUERIES: dict[str, InfoQuery] = {
    "bgp_info": InfoQuery(("bgp",), arguments={"prefix": {"type": "str"}}, second_round_params=_prefix_params),
    "cassandra_info": InfoQuery(("cassandra",)),
    "datapath_info": InfoQuery(("datapath", "upcalls", "tunnels")),
    "firewall_info": InfoQuery(("firewall",)),
    "host_bindings_info": InfoQuery(
        ("agent", "links", "datapath", "topology"),
        excluded_commands=(
            "agent.processes",
            "agent.packages",
            "agent.config",
            "agent.settings",
            "agent.watchdog_log",
            "agent.log",
            "agent.metrics",
            "agent.tracers",
            "agent.meters",
            "agent.hosts",
            "overlay.open_vswitch",
            *_TOPOLOGY_DETAILS,
        ),
        view=_bindings_view,
        reads_own_part=True,
    ),
    "nsdb_info": InfoQuery(("nsdb",), second_round_params=_server_params, preparatory_commands=("agent.settings",)),
    "ping_info": InfoQuery(
        ("probes",),
        arguments={
            "peers": {"type": "list", "elements": "str", "required": True},
            "source": {"type": "str"},
            "payload_bytes": {"type": "int"},
        },
        second_round_params=_ping_params,
        preparatory_commands=("underlay.ip_addr", "underlay.ip_link", "underlay.ip_route"),
    ),
    "topology_info": InfoQuery(("topology",), arguments={"id": {"type": "str"}, "port": {"type": "str"}}),
    "tunnel_zone_info": InfoQuery(
        ("topology",),
        excluded_commands=_TOPOLOGY_DETAILS,
        view=_zones_view,
        nsdb_question=nsdb_partial_read.of_host(None),
    ),
    "zookeeper_info": InfoQuery(("zookeeper",)),
}

_ALL_BINDINGS = InfoQuery(
    ("topology",),
    excluded_commands=_TOPOLOGY_DETAILS,
    view=lambda facts: {"bindings": _bindings_of(facts, None, None)},
    nsdb_question=nsdb_partial_read.of_lists(["bindings"]),
)
_TUNNEL_ADDRESSES = InfoQuery(
    ("topology",), excluded_commands=_TOPOLOGY_DETAILS, preparatory_commands=("agent.host_id",), reads_own_part=True
)


class ActionModule(InfoAction):
    """The shared implementation of the *_info modules.

    Each module has its own action plugin, which sets `module`. With a single plugin, they would share their module_defaults.
    """

    module = ""

    def act(self, arguments: dict[str, Any], task_vars: Mapping[str, Any]) -> dict[str, Any]:
        """Run the info module, and apply the JMESPath expression in its `query` option, if any, to the result."""
        arguments = validate_arguments(self, self.module, arguments, QUERIES[self.module].arguments)
        query = Query(arguments["query"], documented_schema(self.module)) if arguments["query"] else None

        def answer() -> dict[str, Any]:
            result = run_module(self, self.module, arguments, task_vars, query.fields("topology") if query else None)
            return result if query is None or "unreachable" in result else query.result(result)

        return once_per_cloud(self, task_vars, arguments, answer) if self.module == "topology_info" else answer()


def run_module(
    action: BaseAction, name: str, arguments: Mapping[str, Any], task_vars: Mapping[str, Any], lists: Collection[str] | None = None
) -> dict[str, Any]:
    """Collect the facts for the info module `name`, and return its task result.

    Args:
        lists: The only lists that topology_info must return; None for all.

    Returns:
        The facts, and under `about` how complete they are. With several subsystems, `about` has an entry for each. The result of
        topology_info for a single port has no `about`. If the host could not be queried, the result marks it as unreachable.

    Raises:
        UserError: An argument is invalid.
    """
    if name == "ping_info":
        return _ping(action, arguments, task_vars)
    if name == "topology_info":
        return _topology(action, arguments, task_vars, lists)
    if name == "host_bindings_info":
        return _bindings(action, task_vars)
    return run_query(action, QUERIES[name], arguments, task_vars)


def _bindings(action: BaseAction, task_vars: Mapping[str, Any]) -> dict[str, Any]:
    """Run host_bindings_info. A host without an ID gets the bindings of all hosts."""
    result = run_query(action, QUERIES["host_bindings_info"], {}, task_vars)
    if "unreachable" in result or result["host_id"] or result["bindings"] is None:
        return result
    of_all = once_per_cloud(action, task_vars, {}, lambda: run_query(action, _ALL_BINDINGS, {}, task_vars))
    if "unreachable" in of_all:
        return of_all
    return {**result, "bindings": of_all["bindings"], "about": {**result["about"], "topology": of_all["about"]}}


def _ping(action: BaseAction, arguments: Mapping[str, Any], task_vars: Mapping[str, Any]) -> dict[str, Any]:
    """Run ping_info, which first reads the tunnel zones if a peer is given by name."""
    given = ping_peers.expand(arguments["peers"], task_vars, action.template)
    topology, host_id, why_unread = None, None, ""
    if any(peer.name for peer in given):
        facts = host_facts_of(action, task_vars, _TUNNEL_ADDRESSES, {})
        if isinstance(facts, str):
            return internal_error_result(facts)
        topology, host_id, why_unread = facts["topology"], host_id_of(facts), facts["about"]["topology"]["reason"]
    peers = [ping_peers.locate(peer, topology or Topology(), host_id) for peer in given]
    addresses = list(dict.fromkeys(peer["address"] for peer in peers))
    result = run_query(action, QUERIES["ping_info"], {**arguments, "peers": addresses}, task_vars)
    if "unreachable" in result:
        return result
    if why_unread and any(peer["origin"] == "inventory" for peer in peers):
        reason = f"the tunnel addresses are not known, so the inventory's were used: {why_unread}"
        result["about"] = with_reason(result["about"], reason)
    return {**result, "peers": peers}


def with_reason(about: CollectionStatus, reason: str) -> CollectionStatus:
    """Return a collection status with a further reason why the facts are not fully known."""
    state = "partial" if about["state"] == "known" else about["state"]
    return {**about, "state": state, "reason": "; ".join(filter(None, (about["reason"], reason)))}


def run_query(action: BaseAction, query: InfoQuery, arguments: Mapping[str, Any], task_vars: Mapping[str, Any]) -> dict[str, Any]:
    """Collect the facts of a query, and return them as run_module() does."""
    return _result_of(query, host_facts_of(action, task_vars, query, arguments))


def _result_of(query: InfoQuery, facts: QueryFacts | str) -> dict[str, Any]:
    if isinstance(facts, str):  # why the host could not be queried
        return internal_error_result(facts)
    result = query.view(facts) if query.view else {subsystem: as_data(facts.get(subsystem)) for subsystem in query.subsystems}
    if result.get("port"):  # `about` would only say that the rest of NSDB was not read
        return result
    if len(query.subsystems) == 1:
        return {**result, "about": facts["about"][query.subsystems[0]]}
    return {**result, "about": {subsystem: facts["about"][subsystem] for subsystem in query.subsystems}}


def _topology(
    action: BaseAction, arguments: Mapping[str, Any], task_vars: Mapping[str, Any], lists: Collection[str] | None
) -> dict[str, Any]:
    """Run topology_info. With the option `id` or `port`, or with some lists, only that much is read if it is enough.

    Raises:
        UserError: The options conflict, or the value is neither a UUID nor an IPv4 address.
    """
    query = QUERIES["topology_info"]
    port = arguments.get("port")
    uuid_or_address = str(port or arguments.get("id") or "").strip().lower()
    if not uuid_or_address:
        return run_query(action, query if lists is None else _only_lists(query, lists), arguments, task_vars)
    if arguments.get("query") or (port and arguments.get("id")):
        raise UserError("topology_info takes only one of id, port and query")
    if not UUID.fullmatch(uuid_or_address) and not ip.is_ipv4_address(uuid_or_address):
        raise UserError(f"topology_info: {uuid_or_address!r} is not a whole UUID")
    if not port:
        return _object(action, query, uuid_or_address, task_vars)
    query = replace(
        query,
        view=lambda facts: {"port": port_state(facts["topology"] or Topology(), uuid_or_address)},
        excluded_commands=(topology_readers.NEUTRON_COMMAND,),
        nsdb_question=nsdb_partial_read.around_endpoints([UserQuery((uuid_or_address,), ANY)]),
    )
    return run_query(action, query, arguments, task_vars)


def _only_lists(query: InfoQuery, lists: Collection[str]) -> InfoQuery:
    """Adapt the query of topology_info to read and return only these lists."""

    def view(facts: QueryFacts) -> dict[str, Any]:
        return {"topology": facts["topology"] and {name: as_data(getattr(facts["topology"], name)) for name in lists}}

    question = nsdb_partial_read.of_lists(lists)
    return replace(query, view=view, nsdb_question=question, excluded_commands=(topology_readers.NEUTRON_COMMAND,) if question else ())


def _object(action: BaseAction, query: InfoQuery, uuid: str, task_vars: Mapping[str, Any]) -> dict[str, Any]:
    """Return the result of topology_info for one object, from the part around it or else from the whole topology."""
    query = replace(query, view=lambda facts: object_by_source(facts["topology"] or Topology(), uuid))
    if question := nsdb_partial_read.of_object(uuid):
        facts = host_facts_of(action, task_vars, replace(query, nsdb_question=question, neutron_names=(uuid,)), {})
        if isinstance(facts, str) or not needs_whole_topology(facts["topology"] or Topology(), uuid):
            return _result_of(query, facts)
    return run_query(action, query, {}, task_vars)


def validate_arguments(action: BaseAction, name: str, arguments: Mapping[str, Any], spec: Mapping[str, Any]) -> dict[str, Any]:
    """Validate the arguments of the module `name`, and return them with defaults applied.

    Args:
        spec: An Ansible argument spec. The common option `query` is added to it.

    Raises:
        UserError: An argument is unknown or invalid.
    """
    spec = {**spec, "query": {"type": "str"}}
    unknown = sorted(set(arguments) - set(spec))
    if unknown:
        raise UserError(f"{unknown[0]} is not an option of {name}{did_you_mean(unknown[0], spec)}")
    try:
        _result, valid = action.validate_argument_spec(spec)
    except AnsibleError as error:
        raise UserError(f"{name}: {error}") from error
    return dict(valid)
