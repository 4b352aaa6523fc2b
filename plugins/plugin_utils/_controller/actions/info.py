# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The *_info modules: query one host for facts, without a record.

Commands run in one call. nsdb_info, ping_info, and bgp_info with a prefix need a second one. So does the topology if NSDB
cannot be read, or if the host's ID selects a part of it.

To add a module, list it in QUERIES and in SAMPLE_HOSTS (tools/generate_info_modules.py), document it in plugins/modules, and run
`make generate`. Most facts need no module of their own, because midonet_facts returns them all.
"""

from __future__ import annotations

from collections.abc import Callable, Iterable, Mapping
from typing import Any, Literal

from ansible.errors import AnsibleError
from msgspec import Struct, field
from msgspec.structs import asdict, replace

from ....module_utils._host import facts as host_facts
from ....module_utils._host.collector.command import Command, Output
from ....module_utils._host.evidence import DECLARED_SUBSYSTEMS, Missing, describe
from ....module_utils._host.facts import CollectionStatus, HostFacts
from ....module_utils._host.underlay.probes import PING_HEADERS
from ..analysis.gc_tuning import without_garbage_collection
from ..fleet.hosts import cassandra_servers_in
from ..linux.routing import PrefixTable
from ..model import UUID
from ..network import ip
from ..network.service import ANY
from ..record.record import COLLECTED
from ..run import loaders, nsdb_partial_read, topology_readers
from ..run.errors import UserError, internal_error_result
from ..run.options import HostOptions
from ..schema import did_you_mean
from ..topology import sources
from ..topology.explain.show_object import object_by_source, port_state
from ..topology.model import Host, Topology, ZoneMember
from ..topology.model.fields import as_data
from ..topology.partial_read import UserQuery
from . import neutron, ping_peers
from .base import BaseAction, InfoAction
from .host import HostOutput, TaskHost, list_neutron_on_controller
from .query import Query, documented_schema

# Commands that a subsystem reads in addition to its COMMANDS.
EXTRA_COMMANDS: dict[str, tuple[str, ...]] = {
    "api": ("agent.processes",),
    "cassandra": ("agent.processes",),
    "host": ("agent.packages",),
    "kernel": ("underlay.system",),
    "nsdb": ("agent.config",),
    "topology": ("api.http",),
    "zookeeper": ("agent.processes",),
}


class QueryFacts(HostFacts):
    """A host's facts, the topology as read from that host, and the start time of its first command (ISO 8601, or empty)."""

    topology: Topology | None
    started: str


class InfoQuery(Struct, frozen=True):
    """The definition of an info module: which facts it returns, and how it collects them.

    Attributes:
        subsystems: The sections of the host's facts to collect. Each is a key of the result, unless there is a `view`.
        excluded_commands: IDs of commands of these subsystems that the result does not need.
        view: Builds the result, except `about`, from the facts.
        arguments: The module's options, as an Ansible argument spec.
        second_round_params: Computes the parameters of a second remote call (see Command.needs) from the first call's facts and the
            module's arguments.
        preparatory_commands: IDs of commands that run only to provide facts for `second_round_params`.
        user_queries: If not empty, only the part of NSDB around the endpoints of these queries is read.
        nsdb_scope: With "own_host", only the hosts, the tunnel zones and this host's bindings are read from NSDB.
            "own_host_or_all" is the same, but a host without an ID reads everything.
    """

    subsystems: tuple[str, ...]
    excluded_commands: tuple[str, ...] = ()
    view: Callable[[QueryFacts], dict[str, Any]] | None = None
    arguments: Mapping[str, Any] = field(default_factory=dict)
    second_round_params: Callable[[HostFacts, Mapping[str, Any]], dict[str, Any]] | None = None
    preparatory_commands: tuple[str, ...] = ()
    user_queries: tuple[UserQuery, ...] = ()
    nsdb_scope: Literal["all", "own_host", "own_host_or_all"] = "all"


def _host_id(facts: HostFacts) -> str | None:
    return facts["agent"]["host_id"] if facts["agent"] else None


def _bindings_view(facts: QueryFacts) -> dict[str, Any]:
    """Build the result of host_bindings_info: the host's ID, its port bindings, and the names of its datapath ports.

    Each is None if it could not be read. A host without an ID gets the bindings of all hosts.
    """
    host_id = _host_id(facts)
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
        nsdb_scope="own_host_or_all",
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
    ),
    "zookeeper_info": InfoQuery(("zookeeper",)),
}

_TUNNEL_ADDRESSES = InfoQuery(
    ("topology",), excluded_commands=_TOPOLOGY_DETAILS, preparatory_commands=("agent.host_id",), nsdb_scope="own_host"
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
        result = run_module(self, self.module, arguments, task_vars)
        if query is None or "unreachable" in result:
            return result
        return query.result(result)


def run_module(action: BaseAction, name: str, arguments: Mapping[str, Any], task_vars: Mapping[str, Any]) -> dict[str, Any]:
    """Collect the facts for the info module `name`, and return its task result.

    Returns:
        The facts, and under `about` how complete they are. With several subsystems, `about` has an entry for each. The result of
        topology_info for a single port has no `about`. If the host could not be queried, the result marks it as unreachable.

    Raises:
        UserError: An argument is invalid.
    """
    if name == "ping_info":
        return _ping(action, arguments, task_vars)
    return run_query(action, _narrow_to_object(QUERIES[name], arguments), arguments, task_vars)


def _ping(action: BaseAction, arguments: Mapping[str, Any], task_vars: Mapping[str, Any]) -> dict[str, Any]:
    """Run ping_info, which first reads the tunnel zones if a peer is given by name."""
    given = ping_peers.expand(arguments["peers"], task_vars, action.template)
    topology, host_id, why_unread = None, None, ""
    if any(peer.name for peer in given):
        facts = host_facts_of(action, task_vars, _TUNNEL_ADDRESSES, {})
        if isinstance(facts, str):
            return internal_error_result(facts)
        topology, host_id, why_unread = facts["topology"], _host_id(facts), facts["about"]["topology"]["reason"]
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
    facts = host_facts_of(action, task_vars, query, arguments)
    if isinstance(facts, str):  # why the host could not be queried
        return internal_error_result(facts)
    result = query.view(facts) if query.view else {subsystem: as_data(facts.get(subsystem)) for subsystem in query.subsystems}
    if result.get("port"):  # `about` would only say that the rest of NSDB was not read
        return result
    if len(query.subsystems) == 1:
        return {**result, "about": facts["about"][query.subsystems[0]]}
    return {**result, "about": {subsystem: facts["about"][subsystem] for subsystem in query.subsystems}}


def _narrow_to_object(query: InfoQuery, arguments: Mapping[str, Any]) -> InfoQuery:
    """Adapt the query of topology_info to return only the object in the option `id` or `port`, if either is set.

    For `port`, Neutron is skipped and only the part of NSDB around that port is read.

    Raises:
        UserError: The options conflict, or the value is neither a UUID nor an IPv4 address.
    """
    port = arguments.get("port")
    uuid_or_address = str(port or arguments.get("id") or "").strip().lower()
    if not uuid_or_address:
        return query
    if arguments.get("query") or (port and arguments.get("id")):
        raise UserError("topology_info takes only one of id, port and query")
    if not UUID.fullmatch(uuid_or_address) and not ip.is_ipv4_address(uuid_or_address):
        raise UserError(f"topology_info: {uuid_or_address!r} is not a whole UUID")
    if not port:
        return replace(query, view=lambda facts: object_by_source(facts["topology"] or Topology(), uuid_or_address))
    query = replace(query, view=lambda facts: {"port": port_state(facts["topology"] or Topology(), uuid_or_address)})
    return replace(query, excluded_commands=(topology_readers.NEUTRON_COMMAND,), user_queries=(UserQuery((uuid_or_address,), ANY),))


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


def host_facts_of(
    action: BaseAction, task_vars: Mapping[str, Any], query: InfoQuery, arguments: Mapping[str, Any], is_explicit: bool = True
) -> QueryFacts | str:
    """Run an info module's commands on the task's host, and build facts from their output.

    Commands that depend on the first results run in a second round. If their parameters cannot be determined, the reason is put into
    facts["about"], which holds the collection status of each subsystem.

    Args:
        is_explicit: The user requested these subsystems by name, so all their commands run, whatever their cost and the host's groups.

    Returns:
        The facts, or an error message if the host could not be queried.

    Raises:
        UserError: An option is invalid.
        RuntimeError: The code that builds a requested subsystem's facts crashed.
    """
    run = QueryRun(action, task_vars, query, is_explicit)
    collected = run.collect_first_round()
    if collected.state in ("not_reached", "failed"):
        return collected.reason
    facts = run.build_facts(collected)
    why_no_second_round = ""
    try:
        params = query.second_round_params(facts, arguments) if query.second_round_params else None
        if params:
            run.collect_second_round(params)
            facts = run.build_facts(collected)
    except Missing as missing:
        why_no_second_round = str(missing)
    for name in query.subsystems:
        about = facts["about"][name]
        if about["crash"]:
            raise RuntimeError(about["crash"])
        if query.nsdb_scope != "all":
            about = _ignore_partial_read(about)
        about = _ignore_left_out(about, query.excluded_commands)
        if why_no_second_round:
            about["state"] = "unknown" if facts.get(name) is None else "partial"
            about["reason"] = why_no_second_round
        facts["about"][name] = about
    return facts


class QueryRun:
    """One execution of an InfoQuery on the task's host, with the redacted output collected so far."""

    def __init__(self, action: BaseAction, task_vars: Mapping[str, Any], query: InfoQuery, is_explicit: bool) -> None:
        """Select the commands to run for the query.

        Args:
            is_explicit: The user requested the subsystems by name, so all their commands run. Otherwise only the cheap commands for the
                host's groups do.
        """
        self._host = TaskHost.of(action, task_vars)
        self._address = str(action.template(task_vars.get("ansible_host") or "")) or None
        self._outputs: dict[tuple[str, int], Output] = {}
        self._nsdb_scope = query.nsdb_scope
        self._api_fallback_ids = _api_fallback_command_ids(query)
        commands = [
            nsdb_partial_read.restrict_to_queries(command, query.user_queries) for command in _read_only_commands(query, self._host.options)
        ]
        if is_explicit:
            self._groups = _groups_to_collect(self._host.groups, commands)
            self._commands = commands
        else:
            self._groups = self._host.groups
            self._commands = [command for command in commands if _runs_by_default(command, self._host.groups)]

    def collect_first_round(self) -> HostOutput:
        """Run the commands that need no parameters, and return the output of the first remote call.

        The commands that fetch the topology from the API are held back, and run in another call only if NSDB could not be read.
        """
        commands = []
        for command in self._commands:
            if command.needs:
                continue
            ran_on_controller = self._collect_on_controller(command)
            if not ran_on_controller:
                commands.append(command)
        readers = [command for command in commands if command.id == topology_readers.NSDB_COMMAND]
        fallback = [command for command in commands if readers and command.id in self._api_fallback_ids]
        needs_host_id = [] if self._nsdb_scope == "all" else readers
        collected = self._run([command for command in commands if command not in fallback + needs_host_id], round_number=1, params={})
        if collected.state in COLLECTED:
            self._read_own_part(needs_host_id, collected)
            if not topology_readers.has_read_nsdb(self._outputs.values()):
                self._run(fallback, round_number=1, params={})
        return collected

    def _read_own_part(self, readers: list[Command], first_round: HostOutput) -> None:
        """Run the NSDB command, if there is one, for the host whose ID the first call has read."""
        for reader in readers:
            host_id = _host_id(self.build_facts(first_round))
            reads_all = host_id is None and self._nsdb_scope == "own_host_or_all"
            self._run([reader if reads_all else nsdb_partial_read.restrict_to_host(reader, host_id)], round_number=1, params={})

    def collect_second_round(self, params: Mapping[str, Any]) -> None:
        """Run the commands of round 2 that need parameters, if `params` has all that they need."""
        waiting = [command for command in self._commands if command.needs and 2 in command.rounds]
        self._run([command for command in waiting if set(command.needs) <= set(params)], round_number=2, params=params)

    def _collect_on_controller(self, command: Command) -> bool:
        """Try to run a command on the controller, and return whether it succeeded, so that the host need not run it.

        Only the command that lists Neutron's objects can run there, and not in a replay.
        """
        if command.id != topology_readers.NEUTRON_COMMAND or self._host.options.replay:
            return False
        output = list_neutron_on_controller(command, self._host.options)
        self._outputs[output.command_id, output.round] = output
        return neutron.is_complete_listing(output)

    def _run(self, commands: list[Command], round_number: int, params: Mapping[str, Any]) -> HostOutput:
        """Run commands on the host, and keep their output for build_facts().

        A call that reads NSDB gets twice the deadline. In any other call, commands that miss the deadline are retried.
        """
        reads_nsdb = any(command.id == topology_readers.NSDB_COMMAND for command in commands)
        run = self._host.with_double_deadline().run if reads_nsdb else self._host.run_with_retry
        collected = run(commands, round_number, params)
        for output in collected.outputs:
            self._outputs[output.command_id, output.round] = output
        return collected

    @without_garbage_collection()
    def build_facts(self, first_round: HostOutput) -> QueryFacts:
        """Build the host's facts and the topology from all output collected so far.

        Args:
            first_round: Provides the host's collection state, clock offset and MidoNet generation.
        """
        host = {**asdict(first_round), "name": self._host.name, "groups": self._groups, "address": self._address}
        facts = host_facts.build(self._outputs, host)
        if facts["host"]:
            # Report only the host's real groups, not those that were added for the query.
            facts["host"]["groups"] = [group for group in facts["host"]["groups"] if group in self._host.groups]
        topology, facts["about"]["topology"] = host_facts.build_subsystem(sources.SUBSYSTEM, self._outputs, host)
        started = min((output.started for output in self._outputs.values() if output.started), default="")
        return {**facts, "topology": topology, "started": started}


def _read_only_commands(query: InfoQuery, options: HostOptions) -> list[Command]:
    """Return the query's commands that change nothing on the host, with the limits and exclusions in `options` applied."""
    command_ids = commands_of(query)
    return [command for command in loaders.commands_of_run(options) if command.id in command_ids and command.effect == "reads"]


def _api_fallback_command_ids(query: InfoQuery) -> set[str]:
    """Return the IDs of the query's commands that are needed only to get the topology from the API when NSDB cannot be read."""
    other_subsystems = tuple(name for name in query.subsystems if name != "topology")
    needed_anyway = commands_of(replace(query, subsystems=other_subsystems))
    return commands_of(query) - needed_anyway - {topology_readers.NSDB_COMMAND, topology_readers.NEUTRON_COMMAND}


def _runs_by_default(command: Command, host_groups: list[str]) -> bool:
    """Return whether a command runs even if the user did not request its subsystem by name.

    It must be cheap, belong to round 1 unless it waits for parameters, and apply to one of the host's groups. A host without groups counts
    as a member of all.
    """
    if command.cost != "light":
        return False
    if 1 not in command.rounds and not command.needs:
        return False
    return not host_groups or loaders.runs_on(command, host_groups)


def _groups_to_collect(host_groups: list[str], commands: Iterable[Command]) -> list[str]:
    """Return the groups that the host must be treated as a member of for all the commands to apply to it.

    A host without groups already counts as a member of all, so its list stays empty.
    """
    if not host_groups:
        return []
    groups = set(host_groups)
    for command in commands:
        if not loaders.runs_on(command, host_groups):
            groups.update(command.groups)
    return sorted(groups)


def commands_of(query: InfoQuery) -> set[str]:
    """Return the IDs of the commands that an info module runs: all that its subsystems need, except `excluded_commands`."""
    command_ids = set(query.preparatory_commands)
    for name in query.subsystems:
        command_ids.update(DECLARED_SUBSYSTEMS[name].commands, EXTRA_COMMANDS.get(name, ()))
    return command_ids - set(query.excluded_commands)


def _ignore_partial_read(about: CollectionStatus) -> CollectionStatus:
    """Return a subsystem's collection status without the gap that a partial read of NSDB leaves on purpose."""
    gaps = [gap for gap in about["gaps"] if gap["text"] != sources.nsdb.ONLY_A_PART]
    if gaps == about["gaps"]:
        return about
    return {**about, "gaps": gaps, "reason": describe(gaps), "cut": about["cut"] if gaps else []}


def _ignore_left_out(about: CollectionStatus, left_out: tuple[str, ...]) -> CollectionStatus:
    """Return a subsystem's collection status without any mention of the commands that the module skipped on purpose.

    The state changes from "partial" to "known" if nothing else is missing and there are no unparsed lines (`unread`).

    Args:
        left_out: The IDs of the skipped commands.
    """
    gaps = [gap for gap in about["gaps"] if gap["kind"] != "not_collected" or gap["command_id"] not in left_out]
    state = about["state"]
    if state == "partial" and not gaps and not about["unread"]:
        state = "known"
    return {
        **about,
        "state": state,
        "reason": describe(gaps) if about["gaps"] else about["reason"],
        "gaps": gaps,
        "evidence": [command_id for command_id in about["evidence"] if command_id not in left_out],
    }
