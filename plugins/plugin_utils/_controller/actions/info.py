# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The *_info modules: query one host for facts, without a record.

Commands run in one call. nsdb_info, ping_info, and bgp_info with a prefix need a second one.

To add a module, list it in QUERIES and in SAMPLE_HOSTS (tools/generate_info_modules.py), document it in plugins/modules, and run
`make generate`. Most facts need no module of their own,
because midonet_facts returns them all.
"""

from __future__ import annotations

from collections.abc import Callable, Iterable, Mapping
from dataclasses import dataclass, field
from ipaddress import IPv4Address, IPv4Network
from typing import Any

from ansible.errors import AnsibleError

from ....module_utils._host import facts as host_facts
from ....module_utils._host.collector.command import Command
from ....module_utils._host.facts import About, HostFacts
from ....module_utils._host.facts.probes import PING_HEADERS
from ....module_utils._host.facts.topology import Host, ZoneMember
from ....module_utils._host.parsers._parsed import blank
from ....module_utils._host.redaction.outputs import Pseudonymiser
from . import collect, common, layers
from . import options as public
from .base import BaseAction, InfoAction
from .errors import UserError, internal_error_result, one_line
from .query import Query, documented

_OPTIONS = (
    "midonet_host_deadline",
    "midonet_replay",
    "midonet_pseudonym_key",
    "midonet_api_bytes",
    *public.OF_LOGS,
    *(f"midonet_{group}_group" for group in layers.GROUPS),
)

# Commands that a subsystem reads in addition to its ITEMS.
ALSO: dict[str, tuple[str, ...]] = {
    "api": ("agent.processes",),
    "cassandra": ("agent.processes",),
    "host": ("agent.packages",),
    "kernel": ("underlay.system",),
    "nsdb": ("agent.config",),
    "topology": ("api.http",),
    "zookeeper": ("agent.processes",),
}


@dataclass(frozen=True)
class InfoQuery:
    """The facts that one module returns, and how it gets them.

    subsystems    of the facts; each is a key of the result, unless there is a view
    leaves_out    commands of these subsystems that the result does not need
    view          makes the result, except `about`, from the facts
    arguments     options of the module, as an Ansible argument spec
    second_round  parameters for a second call, from the facts of the first and the arguments; see `needs` of a command
    learns_from   commands that are run only for second_round
    """

    subsystems: tuple[str, ...]
    leaves_out: tuple[str, ...] = ()
    view: Callable[[HostFacts], dict[str, Any]] | None = None
    arguments: Mapping[str, Any] = field(default_factory=dict)
    second_round: Callable[[HostFacts, Mapping[str, Any]], dict[str, Any]] | None = None
    learns_from: tuple[str, ...] = ()


def _bindings(facts: HostFacts) -> dict[str, Any]:
    """This host's bindings and the state of their interfaces; all bindings if it has no host ID."""
    agent, links, datapath, topology = facts["agent"], facts["links"], facts["datapath"], facts["topology"]
    host_id, bindings = agent and agent["host_id"], topology and topology["bindings"]
    up = None if links is None else {link["name"]: link["admin_up"] for link in links}
    ports = None if datapath is None or datapath["ports"] is None else {port["name"] for port in datapath["ports"]}
    return {
        "host_id": host_id,
        "bindings": None
        if bindings is None
        else [
            {**binding, **_attached(binding["interface"], up, ports, binding["host_id"] == host_id)}
            for binding in bindings
            if host_id is None or binding["host_id"] == host_id
        ],
        "ports": None if ports is None else sorted(ports),
    }


def _attached(interface: str | None, up: Mapping[str, bool] | None, ports: set[str] | None, own: bool) -> dict[str, bool | None]:
    """Whether an interface exists, is up and is in the datapath; None where unknown."""
    return {
        "link_exists": interface in up if own and up is not None else None,
        "link_up": up.get(interface or "") if own and up is not None else None,
        "in_datapath": interface in ports if own and ports is not None else None,
    }


def _zones(facts: HostFacts) -> dict[str, Any]:
    """Tunnel zones with member details."""
    topology = facts["topology"]
    if topology is None or topology["zones"] is None:
        return {"tunnel_zones": None}
    members, hosts = topology["members"], {host["id"]: host for host in topology["hosts"] or ()}
    return {
        "tunnel_zones": [
            {**zone, "members": None if members is None else [_member(one, hosts) for one in members if one["zone"] == zone["id"]]}
            for zone in topology["zones"]
        ]
    }


def _member(member: ZoneMember, hosts: Mapping[str, Host]) -> dict[str, Any]:
    host = hosts.get(member["host_id"] or "", blank(Host))
    return {"host_id": member["host_id"], "host": host["name"], "alive": host["alive"], "address": member["address"]}


def _prefix(_facts: HostFacts, arguments: Mapping[str, Any]) -> dict[str, Any]:
    """The requested prefix, if any."""
    text = str(arguments.get("prefix") or "").strip()
    if not text:
        return {}
    try:
        network = IPv4Network(text)
    except ValueError as error:
        raise UserError(f"bgp_info: prefix: {one_line(error)}") from None
    return {"bgp_prefix": [str(network.network_address), str(network.prefixlen)]}


def _servers(facts: HostFacts, _arguments: Mapping[str, Any]) -> dict[str, Any]:
    """The servers in this host's configuration. Raises Missing if there are none."""
    config = facts["agent"] and facts["agent"]["config"]
    servers = {key: config[key] for key in ("zookeeper_servers", "cassandra_servers")} if config else {}
    named = {name: addresses for name, addresses in servers.items() if addresses}
    if not named:
        why = next((reason for reason in facts["about"]["agent"]["reason"].split("; ") if reason.startswith("agent.config")), "")
        raise host_facts.Missing("no servers to test" + (f": {why}" if why else ": the MidoNet configuration lists none"))
    return named


def _probes(facts: HostFacts, arguments: Mapping[str, Any]) -> dict[str, Any]:
    """The peers, source address and payload size for pings. Raises Missing if they cannot be determined."""
    peers = [_address("peers", peer) for peer in arguments["peers"]]
    if not peers:
        raise UserError("ping_info: peers is empty")
    source = _address("source", arguments["source"]) if arguments.get("source") else _source(facts, peers[0])
    if source is None:
        raise host_facts.Missing(f"this host has no usable route to {peers[0]}, or no source address for it")
    size = arguments.get("payload_bytes") or _payload(facts, source)
    params: dict[str, Any] = {"tunnel_address": str(source), "tunnel_peers": [str(peer) for peer in peers]}
    return {**params, "tunnel_payload": str(size)} if size else params


def _address(option: str, text: str) -> IPv4Address:
    try:
        return IPv4Address(str(text).strip())
    except ValueError:
        raise UserError(f"ping_info: {option}: {text!r} is not an IPv4 address") from None


def _source(facts: HostFacts, peer: IPv4Address) -> IPv4Address | None:
    """The source address of the route to the peer."""
    ways = [
        (network.prefixlen, -route["metric"], route)
        for route in facts["routes"] or ()
        if route["type"] == "unicast" and not route["linkdown"] and peer in (network := _network(route["destination"]))
    ]
    if not ways:
        return None
    route = max(ways, key=lambda way: way[:2])[2]
    own = [one["address"] for one in facts["addresses"] or () if one["link"] == route["link"] and one["family"] == "inet"]
    return next((IPv4Address(one) for one in (route["source"], *own) if one), None)


def _network(destination: str) -> IPv4Network:
    return IPv4Network("0.0.0.0/0" if destination == "default" else destination, strict=False)


def _payload(facts: HostFacts, source: IPv4Address) -> int | None:
    """The ping payload, in bytes, that fills the MTU of the interface with this address."""
    links = {one["link"] for one in facts["addresses"] or () if one["address"] == str(source)}
    sizes = [link["mtu"] for link in facts["links"] or () if link["name"] in links and link["mtu"]]
    return min(sizes) - PING_HEADERS if sizes and min(sizes) > PING_HEADERS else None


QUERIES: dict[str, InfoQuery] = {
    "bgp_info": InfoQuery(("bgp",), arguments={"prefix": {"type": "str"}}, second_round=_prefix),
    "cassandra_info": InfoQuery(("cassandra",)),
    "datapath_info": InfoQuery(("datapath", "upcalls", "tunnels")),
    "firewall_info": InfoQuery(("firewall",)),
    "host_bindings_info": InfoQuery(
        ("agent", "links", "datapath", "topology"),
        leaves_out=(
            "agent.processes", "agent.packages", "agent.config", "agent.settings", "agent.watchdog_log", "agent.log", "agent.metrics",
            "agent.tracers", "agent.meters", "agent.hosts", "overlay.open_vswitch", "overlay.hosts", "overlay.tunnel_zones",
            "topology.routers", "topology.host_bindings", "topology.subnets", "topology.machines", "topology.neutron",
            "topology.neutron_copy", "topology.rest_details",
        ),
        view=_bindings,
    ),
    "nsdb_info": InfoQuery(("nsdb",), second_round=_servers),
    "ping_info": InfoQuery(
        ("probes",),
        arguments={
            "peers": {"type": "list", "elements": "str", "required": True},
            "source": {"type": "str"},
            "payload_bytes": {"type": "int"},
        },
        second_round=_probes,
        learns_from=("underlay.ip_addr", "underlay.ip_link", "underlay.ip_route"),
    ),
    "topology_info": InfoQuery(("topology",)),
    "tunnel_zone_info": InfoQuery(
        ("topology",),
        leaves_out=(
            "overlay.bindings", "topology.routers", "topology.host_bindings", "topology.subnets", "topology.machines", "topology.neutron",
            "topology.neutron_copy", "topology.rest_details",
        ),
        view=_zones,
    ),
    "zookeeper_info": InfoQuery(("zookeeper",)),
}  # fmt: skip


class ActionModule(InfoAction):
    """All modules *_info. Each has an action plugin of its own, because module_defaults would be shared otherwise."""

    module = ""

    def act(self, arguments: dict[str, Any], task_vars: Mapping[str, Any]) -> dict[str, Any]:
        given = validated(self, self.module, arguments, QUERIES[self.module].arguments)
        query = Query(given["query"], documented(self.module)) if given["query"] else None
        result = answer(self, self.module, given, task_vars)
        return query.result(result) if query and "unreachable" not in result else result


def answer(action: BaseAction, name: str, arguments: Mapping[str, Any], task_vars: Mapping[str, Any]) -> dict[str, Any]:
    """The result of module `name`. With several subsystems, `about` has one entry for each."""
    query = QUERIES[name]
    facts = host_facts_of(action, task_vars, query, arguments)
    if isinstance(facts, str):
        return internal_error_result(facts)
    found = query.view(facts) if query.view else {name: value for name, value in facts.items() if name in query.subsystems}
    about = {one: facts["about"][one] for one in query.subsystems}
    return {**found, "about": about if len(about) > 1 else about[query.subsystems[0]]}


def validated(action: BaseAction, name: str, arguments: Mapping[str, Any], spec: Mapping[str, Any]) -> dict[str, Any]:
    """Validate the arguments, including `query`, and apply defaults. Raises UserError."""
    spec = {**spec, "query": {"type": "str"}}
    for given in sorted(set(arguments) - set(spec)):
        raise UserError(f"{given} is not an option of {name}{public.did_you_mean(given, spec)}")
    try:
        _result, valid = action.validate_argument_spec(spec)
    except AnsibleError as error:
        raise UserError(f"{name}: {error}") from error
    return dict(valid)


def host_facts_of(
    action: BaseAction, task_vars: Mapping[str, Any], query: InfoQuery, arguments: Mapping[str, Any], named: bool = True
) -> HostFacts | str:
    """Run the query's commands and return the facts, or the reason why the host could not be queried.

    named  the user named the subsystems: run all of their commands, whatever the host's groups and the cost
    """
    options = public.read(task_vars, action.template, _OPTIONS)
    host = str(task_vars["inventory_hostname"])
    inside = common.groups_of(task_vars.get("group_names", ()), common.group_names(options))
    address = str(action.template(task_vars.get("ansible_host") or "")) or None
    ids = commands_of(query)
    commands = [
        common.with_limits(one, options) for one in common.as_user_error(common.commands) if one.id in ids and one.effect == "reads"
    ]
    if named:
        groups = _groups_asked(inside, commands)
    else:
        groups = inside
        commands = [
            one
            for one in commands
            if one.cost == "light" and (1 in one.rounds or one.needs) and (not inside or set(one.groups) & set(inside))
        ]
    outputs: dict[tuple[str, int], Any] = {}
    pseudonymiser = Pseudonymiser(collect.key_of(options["pseudonym_key"]))

    def ask(number: int, params: Mapping[str, Any]) -> collect.HostAnswer:
        # The second call runs only the commands that needed the first one.
        wanted = {
            one.id: one
            for one in commands
            if (number in one.rounds or not one.needs) and set(one.needs) <= set(params) and bool(one.needs) == (number > 1)
        }
        if not wanted:
            return collect.HostAnswer("complete")
        answer = collect.ask(action, task_vars, host, list(wanted.values()), number, params, options)
        clean = pseudonymiser.scrub_all(answer.outputs, wanted.values(), options["host_deadline"])
        outputs.update(((output.item, output.round), output) for output in clean)
        return answer

    def build(answer: collect.HostAnswer) -> HostFacts:
        about = {"name": host, "groups": groups, "address": address, "state": answer.state, "reason": reason, "clock": answer.clock or {}}
        facts = host_facts.build(outputs, {**about, "generation": answer.generation})
        if facts["host"]:
            facts["host"]["groups"] = [group for group in facts["host"]["groups"] if group in inside]
        return facts

    answer = ask(1, {})
    reason = pseudonymiser.scrub_text(answer.reason)
    if answer.state in ("not_reached", "failed"):
        return reason
    facts = build(answer)
    why = ""
    try:
        if query.second_round and (params := query.second_round(facts, arguments)):
            ask(2, params)
            facts = build(answer)
    except host_facts.Missing as missing:
        why = str(missing)
    for name in query.subsystems:
        about = facts["about"][name]
        if about["crash"]:
            raise RuntimeError(about["crash"])
        facts["about"][name] = about = _without(about, query.leaves_out)
        if why:
            about["state"], about["reason"] = "unknown" if facts.get(name) is None else "partial", why
    return facts


def _groups_asked(inside: list[str], commands: Iterable[Command]) -> list[str]:
    """The host's groups, plus any others that the commands require. Empty means all groups."""
    others = {group for one in commands if not set(one.groups) & set(inside) for group in one.groups}
    return sorted({*inside, *others}) if inside else []


def commands_of(query: InfoQuery) -> set[str]:
    """Ids of the commands that a query runs."""
    ids = {item for name in query.subsystems for item in (*host_facts.SUBSYSTEMS[name].COMMANDS, *ALSO.get(name, ()))}
    return {*ids, *query.learns_from} - set(query.leaves_out)


def _without(about: About, left_out: Iterable[str]) -> About:
    """`about` as if these commands did not exist: the module left them out on purpose."""
    wished = {host_facts.not_collected(item) for item in left_out}
    reasons = [reason for reason in about["reason"].split("; ") if reason not in wished]
    return {
        **about,
        "state": "known" if about["state"] == "partial" and not any(reasons) and not about["unread"] else about["state"],
        "reason": "; ".join(reasons),
        "evidence": [item for item in about["evidence"] if item not in set(left_out)],
    }
