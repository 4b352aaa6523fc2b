# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The *_info modules: query one host for facts, without a record.

Commands run in one call. nsdb_info, ping_info, and bgp_info with a prefix need a second one, and so does the topology if NSDB
cannot be read.

To add a module, list it in QUERIES and in SAMPLE_HOSTS (tools/generate_info_modules.py), document it in plugins/modules, and run
`make generate`. Most facts need no module of their own, because midonet_facts returns them all.
"""

from __future__ import annotations

from collections.abc import Callable, Iterable, Mapping
from typing import Any

from ansible.errors import AnsibleError
from msgspec import Struct, field
from msgspec.structs import asdict, replace

from ....module_utils._host import facts as host_facts
from ....module_utils._host.collector.command import Command, Output
from ....module_utils._host.evidence import DECLARED_SUBSYSTEMS, Missing, not_collected
from ....module_utils._host.facts import CollectionStatus, HostFacts
from ....module_utils._host.underlay.probes import PING_HEADERS
from ..fleet.underlay.routing import PrefixTable
from ..model import UUID
from ..network import ip
from ..network.service import ANY
from ..record.record import COLLECTED
from ..run import loaders, nsdb_partial_read, topology_readers
from ..run.errors import UserError, internal_error_result
from ..run.gc_tuning import without_garbage_collection
from ..run.options import HostOptions
from ..schema import did_you_mean
from ..topology import sources
from ..topology.explain.show_object import port_state, sides_of
from ..topology.model import Host, Topology, ZoneMember
from ..topology.model.fields import as_data
from ..trace.partial_read import UserQuery
from . import neutron
from .base import BaseAction, InfoAction
from .host import HostOutput, TaskHost, list_neutron_on_controller
from .query import Query, documented

# Commands that a subsystem reads in addition to its COMMANDS.
ALSO: dict[str, tuple[str, ...]] = {
    "api": ("agent.processes",),
    "cassandra": ("agent.processes",),
    "host": ("agent.packages",),
    "kernel": ("underlay.system",),
    "nsdb": ("agent.config",),
    "topology": ("api.http",),
    "zookeeper": ("agent.processes",),
}


class QueryFacts(HostFacts):
    """A host's own facts, and the topology as that host has read it. started: when its first command did, in ISO 8601; may be empty."""

    topology: Topology | None
    started: str


class InfoQuery(Struct, frozen=True):
    """The facts that one module returns, and how it gets them.

    subsystems    of the facts; each is a key of the result, unless there is a view
    leaves_out    commands of these subsystems that the result does not need
    view          makes the result, except `about`, from the facts
    arguments     options of the module, as an Ansible argument spec
    second_round  parameters for a second call, from the facts of the first and the arguments; see `needs` of a command
    learns_from   commands that are run only for second_round
    inquiries     if there are any, only their part of NSDB is read
    """

    subsystems: tuple[str, ...]
    leaves_out: tuple[str, ...] = ()
    view: Callable[[QueryFacts], dict[str, Any]] | None = None
    arguments: Mapping[str, Any] = field(default_factory=dict)
    second_round: Callable[[HostFacts, Mapping[str, Any]], dict[str, Any]] | None = None
    learns_from: tuple[str, ...] = ()
    user_queries: tuple[UserQuery, ...] = ()


def _bindings_view(facts: QueryFacts) -> dict[str, Any]:
    """This host's bindings and the state of their interfaces; all bindings if it has no host ID."""
    host_id = facts["agent"]["host_id"] if facts["agent"] else None
    ports = facts["datapath"]["ports"] if facts["datapath"] else None
    names = None if ports is None else sorted({port["name"] for port in ports})
    return {"host_id": host_id, "bindings": _bindings_of(facts, host_id, names), "ports": names}


def _bindings_of(facts: QueryFacts, host_id: str | None, datapath_ports: list[str] | None) -> list[dict[str, Any]] | None:
    topology = facts["topology"]
    if topology is None or not topology.bindings.was_read:
        return None
    admin_up = None if facts["links"] is None else {link["name"]: link["admin_up"] for link in facts["links"]}
    bindings: list[dict[str, Any]] = []
    for binding in topology.bindings.known:
        is_own = binding.host_id == host_id  # this host's interfaces say nothing about another's binding
        state: dict[str, bool | None] = {"link_exists": None, "link_up": None, "in_datapath": None}
        if is_own and admin_up is not None:
            state["link_exists"] = binding.interface in admin_up
            state["link_up"] = admin_up.get(binding.interface or "")
        if is_own and datapath_ports is not None:
            state["in_datapath"] = binding.interface in datapath_ports
        if is_own or host_id is None:
            bindings.append({"host_id": binding.host_id, "interface": binding.interface, "port": binding.port_id, **state})
    return bindings


def _zones_view(facts: QueryFacts) -> dict[str, Any]:
    """Tunnel zones with member details."""
    topology = facts["topology"]
    if topology is None or not topology.zones.was_read:
        return {"tunnel_zones": None}
    zones = []
    for zone in topology.zones.values():
        members = [_member(member, topology.hosts.resolve(member.host_id)) for member in zone.members.known]
        zones.append({**as_data(zone), "members": members if zone.members.was_read else None})
    return {"tunnel_zones": zones}


def _member(member: ZoneMember, host: Host) -> dict[str, Any]:
    return {"host_id": member.host_id, "host": host.name, "alive": host.alive, "address": member.address}


def _prefix_params(_facts: HostFacts, arguments: Mapping[str, Any]) -> dict[str, Any]:
    """The requested prefix, if any."""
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
    """The servers in this host's configuration. Raises Missing if there are none."""
    config = facts["agent"]["config"] if facts["agent"] else None
    if config:
        servers = {"zookeeper_servers": config["zookeeper_servers"], "cassandra_servers": config["cassandra_servers"]}
        listed = {name: addresses for name, addresses in servers.items() if addresses}
        if listed:
            return listed
    for reason in facts["about"]["agent"]["reason"].split("; "):
        if reason.startswith("agent.config"):
            raise Missing(f"no servers to test: {reason}")
    raise Missing("no servers to test: the MidoNet configuration lists none")


def _ping_params(facts: HostFacts, arguments: Mapping[str, Any]) -> dict[str, Any]:
    """The peers, source address and payload size for pings. Raises Missing if they cannot be determined."""
    peers = [_parse_address("peers", peer) for peer in arguments["peers"]]
    if not peers:
        raise UserError("ping_info: peers is empty")
    source = _parse_address("source", arguments["source"]) if arguments.get("source") else _source_address(facts, peers[0])
    if source is None:
        raise Missing(f"this host has no usable route to {peers[0]}, or no source address for it")
    payload_bytes = arguments.get("payload_bytes") or _full_size_payload(facts, source)
    params: dict[str, Any] = {"tunnel_address": source, "tunnel_peers": peers}
    if payload_bytes:
        params["tunnel_payload"] = str(payload_bytes)
    return params


def _parse_address(option: str, text: str) -> str:
    address = str(text).strip()
    if not ip.is_ipv4_address(address):
        raise UserError(f"ping_info: {option}: {text!r} is not an IPv4 address")
    return address


def _source_address(facts: HostFacts, peer: str) -> str | None:
    """The source address of the route to the peer."""
    usable = [route for route in facts["routes"] or () if route["type"] == "unicast" and not route["linkdown"]]
    route = PrefixTable(usable).lookup(peer)
    if route is None:
        return None
    on_link = [address["address"] for address in facts["addresses"] or () if address["link"] == route["link"]]
    return next((address for address in (route["source"], *on_link) if ip.is_ipv4(address)), None)


def _full_size_payload(facts: HostFacts, source: str) -> int | None:
    """The ping payload, in bytes, that fills the MTU of the interface with this address."""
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
    "bgp_info": InfoQuery(("bgp",), arguments={"prefix": {"type": "str"}}, second_round=_prefix_params),
    "cassandra_info": InfoQuery(("cassandra",)),
    "datapath_info": InfoQuery(("datapath", "upcalls", "tunnels")),
    "firewall_info": InfoQuery(("firewall",)),
    "host_bindings_info": InfoQuery(
        ("agent", "links", "datapath", "topology"),
        leaves_out=(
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
    ),
    "nsdb_info": InfoQuery(("nsdb",), second_round=_server_params),
    "ping_info": InfoQuery(
        ("probes",),
        arguments={
            "peers": {"type": "list", "elements": "str", "required": True},
            "source": {"type": "str"},
            "payload_bytes": {"type": "int"},
        },
        second_round=_ping_params,
        learns_from=("underlay.ip_addr", "underlay.ip_link", "underlay.ip_route"),
    ),
    "topology_info": InfoQuery(("topology",), arguments={"id": {"type": "str"}, "port": {"type": "str"}}),
    "tunnel_zone_info": InfoQuery(
        ("topology",),
        leaves_out=_TOPOLOGY_DETAILS,
        view=_zones_view,
    ),
    "zookeeper_info": InfoQuery(("zookeeper",)),
}


class ActionModule(InfoAction):
    """All modules *_info. Each has an action plugin of its own, because module_defaults would be shared otherwise."""

    module = ""

    def act(self, arguments: dict[str, Any], task_vars: Mapping[str, Any]) -> dict[str, Any]:
        arguments = validated(self, self.module, arguments, QUERIES[self.module].arguments)
        query = Query(arguments["query"], documented(self.module)) if arguments["query"] else None
        result = run_module(self, self.module, arguments, task_vars)
        if query is None or "unreachable" in result:
            return result
        return query.result(result)


def run_module(action: BaseAction, name: str, arguments: Mapping[str, Any], task_vars: Mapping[str, Any]) -> dict[str, Any]:
    """The result of module `name`. With several subsystems, `about` has one entry for each."""
    query = _for_one_object(QUERIES[name], arguments)
    facts = host_facts_of(action, task_vars, query, arguments)
    if isinstance(facts, str):
        return internal_error_result(facts)
    result = query.view(facts) if query.view else {subsystem: as_data(facts.get(subsystem)) for subsystem in query.subsystems}
    if result.get("port"):  # `about` would only say that the rest of NSDB was not read
        return result
    if len(query.subsystems) == 1:
        return {**result, "about": facts["about"][query.subsystems[0]]}
    return {**result, "about": {subsystem: facts["about"][subsystem] for subsystem in query.subsystems}}


def _for_one_object(query: InfoQuery, arguments: Mapping[str, Any]) -> InfoQuery:
    """Narrow the query to the option `id` or `port`, if one is given. Raises UserError."""
    port = arguments.get("port")
    uuid = str(port or arguments.get("id") or "").strip().lower()
    if not uuid:
        return query
    if arguments.get("query") or (port and arguments.get("id")):
        raise UserError("topology_info takes only one of id, port and query")
    if not UUID.fullmatch(uuid) and not ip.is_ipv4_address(uuid):
        raise UserError(f"topology_info: {uuid!r} is not a whole UUID")
    if not port:
        return replace(query, view=lambda facts: sides_of(facts["topology"] or Topology(), uuid))
    query = replace(query, view=lambda facts: {"port": port_state(facts["topology"] or Topology(), uuid)})
    return replace(query, leaves_out=(topology_readers.NEUTRON_COMMAND,), user_queries=(UserQuery((uuid,), ANY),))


def validated(action: BaseAction, name: str, arguments: Mapping[str, Any], spec: Mapping[str, Any]) -> dict[str, Any]:
    """Validate the arguments, including `query`, and apply defaults. Raises UserError."""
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
    action: BaseAction, task_vars: Mapping[str, Any], query: InfoQuery, arguments: Mapping[str, Any], named: bool = True
) -> QueryFacts | str:
    """Run the query's commands and return the facts, or the reason why the host could not be queried.

    named  the user named the subsystems: run all of their commands, whatever the host's groups and the cost
    """
    run = QueryRun(action, task_vars, query, named)
    collected = run.collect_first_round()
    if collected.state in ("not_reached", "failed"):
        return collected.reason
    facts = run.build_facts(collected)
    why_no_second_round = ""
    try:
        params = query.second_round(facts, arguments) if query.second_round else None
        if params:
            run.collect_second_round(params)
            facts = run.build_facts(collected)
    except Missing as missing:
        why_no_second_round = str(missing)
    for name in query.subsystems:
        about = facts["about"][name]
        if about["crash"]:
            raise RuntimeError(about["crash"])
        about = _ignore_left_out(about, query.leaves_out)
        if why_no_second_round:
            about["state"] = "unknown" if facts.get(name) is None else "partial"
            about["reason"] = why_no_second_round
        facts["about"][name] = about
    return facts


class QueryRun:
    """Runs a query's commands on the task's host, and keeps their redacted output."""

    def __init__(self, action: BaseAction, task_vars: Mapping[str, Any], query: InfoQuery, named: bool) -> None:
        self._host = TaskHost.of(action, task_vars)
        self._address = str(action.template(task_vars.get("ansible_host") or "")) or None
        self._outputs: dict[tuple[str, int], Output] = {}
        self._instead_of_nsdb = _commands_instead_of_nsdb(query)
        commands = [nsdb_partial_read.narrowed(command, query.user_queries) for command in _read_only_commands(query, self._host.options)]
        if named:
            self._groups = _groups_to_collect(self._host.groups, commands)
            self._commands = commands
        else:
            self._groups = self._host.groups
            self._commands = [command for command in commands if _runs_by_default(command, self._host.groups)]

    def collect_first_round(self) -> HostOutput:
        """Run the commands that need no parameters. The topology is fetched from the API only if NSDB could not be read."""
        commands = [command for command in self._commands if not command.needs and not self._collect_on_controller(command)]
        tries_nsdb = any(command.id == topology_readers.NSDB_COMMAND for command in commands)
        fallback = [command for command in commands if tries_nsdb and command.id in self._instead_of_nsdb]
        collected = self._run([command for command in commands if command not in fallback], 1, {})
        if collected.state in COLLECTED and not topology_readers.has_read_nsdb(collected.outputs):
            self._run(fallback, 1, {})
        return collected

    def collect_second_round(self, params: Mapping[str, Any]) -> None:
        """Run the commands that were waiting for these parameters."""
        waiting = [command for command in self._commands if command.needs and 2 in command.rounds]
        self._run([command for command in waiting if set(command.needs) <= set(params)], 2, params)

    def _collect_on_controller(self, command: Command) -> bool:
        """Run the command on the controller if it is the Neutron listing. Returns True if that worked, so the host need not run it."""
        if command.id != topology_readers.NEUTRON_COMMAND or self._host.options.replay:
            return False
        output = list_neutron_on_controller(command, self._host.options)
        self._outputs[output.command_id, output.round] = output
        return neutron.has_lists(output)

    def _run(self, commands: list[Command], round_number: int, params: Mapping[str, Any]) -> HostOutput:
        reads_nsdb = any(command.id == topology_readers.NSDB_COMMAND for command in commands)
        run = self._host.as_reader().run if reads_nsdb else self._host.collect
        collected = run(commands, round_number, params)
        for output in collected.outputs:
            self._outputs[output.command_id, output.round] = output
        return collected

    @without_garbage_collection()
    def build_facts(self, first_round: HostOutput) -> QueryFacts:
        """The facts from all output so far."""
        host = {**asdict(first_round), "name": self._host.name, "groups": self._groups, "address": self._address}
        facts = host_facts.build(self._outputs, host)
        if facts["host"]:
            # Report only the host's real groups, not those that were added for the query.
            facts["host"]["groups"] = [group for group in facts["host"]["groups"] if group in self._host.groups]
        topology, facts["about"]["topology"] = host_facts.build_subsystem(sources.SUBSYSTEM, self._outputs, host)
        started = min((output.started for output in self._outputs.values() if output.started), default="")
        return {**facts, "topology": topology, "started": started}


def _read_only_commands(query: InfoQuery, options: HostOptions) -> list[Command]:
    command_ids = commands_of(query)
    all_commands = loaders.commands()
    return [loaders.with_limits(command, options) for command in all_commands if command.id in command_ids and command.effect == "reads"]


def _commands_instead_of_nsdb(query: InfoQuery) -> set[str]:
    """IDs of the query's commands that are needed only if NSDB cannot be read."""
    other_subsystems = tuple(name for name in query.subsystems if name != "topology")
    needed_anyway = commands_of(replace(query, subsystems=other_subsystems))
    return commands_of(query) - needed_anyway - {topology_readers.NSDB_COMMAND, topology_readers.NEUTRON_COMMAND}


def _runs_by_default(command: Command, host_groups: list[str]) -> bool:
    """Whether a command runs although the user did not name its subsystem. A host without groups counts as a member of all."""
    if command.cost != "light":
        return False
    if 1 not in command.rounds and not command.needs:
        return False
    return not host_groups or loaders.runs_on(command, host_groups)


def _groups_to_collect(host_groups: list[str], commands: Iterable[Command]) -> list[str]:
    """The host's groups, plus any others that the commands require. Empty means all groups."""
    if not host_groups:
        return []
    groups = set(host_groups)
    for command in commands:
        if not loaders.runs_on(command, host_groups):
            groups.update(command.groups)
    return sorted(groups)


def commands_of(query: InfoQuery) -> set[str]:
    """Ids of the commands that a query runs."""
    command_ids = set(query.learns_from)
    for name in query.subsystems:
        command_ids.update(DECLARED_SUBSYSTEMS[name].commands, ALSO.get(name, ()))
    return command_ids - set(query.leaves_out)


def _ignore_left_out(about: CollectionStatus, left_out: tuple[str, ...]) -> CollectionStatus:
    """`about` as if these commands did not exist: the module left them out on purpose."""
    expected_reasons = {not_collected(command_id) for command_id in left_out}
    reasons = [reason for reason in about["reason"].split("; ") if reason not in expected_reasons]
    state = about["state"]
    if state == "partial" and not any(reasons) and not about["unread"]:
        state = "known"
    return {
        **about,
        "state": state,
        "reason": "; ".join(reasons),
        "evidence": [command_id for command_id in about["evidence"] if command_id not in left_out],
    }
