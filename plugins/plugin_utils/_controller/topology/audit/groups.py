# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Security groups and the filters of ports."""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from typing import Literal

from ..explain import api_repairs, drops, names, security_groups
from ..explain.api_repairs import SECURITY_GROUP_RULES, rebuild, resend
from ..explain.changes import listed_in
from ..explain.names import NamedObject
from ..explain.remedies import delete_rule, midonet_cli, remedy
from ..model import Port, Rule, Topology
from ..relations import floating_ips
from .cloud import Cloud, Kind, Problem

_DIRECTIONS = ("ingress", "egress")
_FILTERS: Sequence[tuple[str, Literal["in_filter", "out_filter"]]] = (("ingress", "out_filter"), ("egress", "in_filter"))


def missing_chains(cloud: Cloud, devices: Sequence[str]) -> Iterator[Problem]:
    """One problem for each chain that is gone, with all devices that it keeps agents from loading. Raises NotSimulated."""
    topology = cloud.topology
    devices_by_chain: dict[str, list[str]] = {}
    for device in devices:
        for chain in topology.missing_chains(device):
            devices_by_chain.setdefault(chain, []).append(device)
    for chain, needing in devices_by_chain.items():
        subject, fix = lost_chain(topology, chain, needing[0])
        listed = names.listing(names.device(topology, device) for device in needing)
        text = f"{subject} has lost a chain, so an agent that starts now drops all packets of {listed} (chain {chain})"
        vms = [vm for device in needing for vm in cloud.affected_by(device)]
        yield Problem(Kind.MISSING_CHAIN, subject, text, fix, vms)


def missing_groups(cloud: Cloud, rules: Sequence[Rule]) -> Iterator[Problem]:
    """One problem for each address group or port group that is gone. MidoNet 5 deletes one although rules name it."""
    topology = cloud.topology
    chains_by_group: dict[str, set[str | None]] = {}
    for rule in rules:
        for group in rule.condition.groups:
            chains_by_group.setdefault(group, set()).add(rule.chain_id)
    for group in filter(topology.is_missing_group, chains_by_group):
        chains = chains_by_group[group]
        subject, fix = lost_group(topology, group)
        listed = names.listing(sorted({str(names.chain(topology, chain)) for chain in chains}))
        text = f"MidoNet's list of the members of {subject} is gone, so an agent cannot load the rules of {listed} that name it"
        yield Problem(Kind.MISSING_CHAIN, subject, text, fix, _depending_on(cloud, group))


def lost_group(topology: Topology, group: str) -> tuple[NamedObject, str]:
    """The name of a missing group that rules still refer to, and the fix. If its security group is gone too, the rules are stale."""
    if topology.chain_for("OS_SG_INGRESS", group):
        fix = "Do not restart any agent yet. Restore the group from a backup of ZooKeeper, or delete the rules that name it."
        return names.group(topology, group), fix
    # Neutron deletes them with the group, without telling MidoNet. Deleting them from their chains would leave them in the copy.
    copied = [rule.id for rule in topology.neutron.security_group_rules.values() if rule.remote_group == group]
    from_copy = [api_repairs.delete_leftover(SECURITY_GROUP_RULES, rule) for rule in copied]
    from_chains = [api_repairs.delete_rule(rule) for rule in topology.rules.known if group in rule.condition.groups]
    purpose = "Do not restart any agent yet. Delete the rules that name it."
    return NamedObject("group", group, group), api_repairs.repair("delete", [group], purpose, from_copy or from_chains)


def _depending_on(cloud: Cloud, group: str) -> list[str]:
    """The VMs of each device that an agent cannot load without the group; those whose own filters name it first. Raises NotSimulated."""
    topology = cloud.topology
    filters = {port.id: (port.in_filter, port.out_filter) for port in cloud.running}
    naming = [vm for vm, own in filters.items() if any(group in rule.condition.groups for rule in topology.rules_reached(own))]
    devices = [device for device in (*topology.bridges, *topology.routers) if group in topology.missing_groups(device)]
    return list(dict.fromkeys([*naming, *(vm for device in devices for vm in cloud.affected_by(device))]))


def lost_chain(topology: Topology, chain: str, device: str) -> tuple[NamedObject, str]:
    """The owner of a chain that a device is missing, and the fix.

    The chain's name is lost, so the owner is taken to be the first security group in use that lacks a chain, or else the device.
    Raises NotSimulated.
    """
    in_use = [group for port in topology.device(device).ports.all() for group in security_groups.groups_of(topology, port.id)]
    for group in dict.fromkeys(in_use):
        lacking = [direction for direction in _DIRECTIONS if not _chain_of(topology, group, direction)]
        if lacking:
            return names.group(topology, group), f"Do not restart any agent yet. {_restore_chain(topology, chain, group, lacking)}"
    fix = f"Do not restart any agent yet. Delete the rules that jump to chain {chain}, or recreate the port or router that refers to it."
    return names.device(topology, device), fix


def _restore_chain(topology: Topology, chain: str, group: str, lacking: Sequence[str]) -> str:
    """The fix for a group's missing chain: recreate it if it is certainly this group's, else move the ports to a new group.

    `lacking` has the directions in which the group has no chain. Only the port filters that jump to the chain show which one it was.
    """
    ports = filter(None, (topology.ports.get(port.id) for port in topology.neutron.ports_by_group[group]))
    filters = [(direction, str(getattr(port, key))) for port in ports for direction, key in _FILTERS if direction in lacking]
    jumping = [rule.chain_id for rule in topology.rules.known if rule.jump_chain == chain]
    direction = next((direction for direction, port_filter in filters if port_filter in jumping), None)
    if direction is None or not _is_only_group_without(topology, group, direction):
        return "Move the group's ports to a new group with the same rules, which interrupts their connections."
    requests = [api_repairs.create_chain(chain, f"OS_SG_{group}_{direction.upper()}")]
    for rule in security_groups.rules_of(topology, group):
        if rule.direction == direction:
            requests += api_repairs.recreate(SECURITY_GROUP_RULES, rule.id)
    return rebuild(topology, chain, "Create the chain again, delete what is left of its rules, and copy them from Neutron.", requests)


def _is_only_group_without(topology: Topology, group: str, direction: str) -> bool:
    return all(_chain_of(topology, other, direction) for other in topology.neutron.ports_by_group if other != group)


def _chain_of(topology: Topology, group: str, direction: str | None) -> str | None:
    return topology.chain_for(f"OS_SG_{str(direction).upper()}", group)


def _members(cloud: Cloud, group: str) -> list[str]:
    return cloud.among(port.id for port in cloud.topology.neutron.ports_by_group[group])


def missing_rules(cloud: Cloud, group: str) -> Iterator[Problem]:
    """Neutron's rules that a group's chains lack. MidoNet's rule has the ID of Neutron's. Raises NotSimulated."""
    topology = cloud.topology
    for rule in security_groups.rules_of(topology, group):
        chain = _chain_of(topology, group, rule.direction)
        if not chain or not topology.rules_of(chain).is_whole or any(made.id == rule.id for made in topology.rules_of(chain).all()):
            continue
        wanted = security_groups.describe(topology, rule)
        text = f"MidoNet lacks Neutron's rule {rule.id} of {names.group(topology, group)} ({wanted})"
        subject = NamedObject("security group rule", rule.id, rule.id)
        fix = restore_rule(topology, rule.id)
        suspect = None if rule.ether_type == "ipv6" or not security_groups.is_understood(rule) else rule.id
        vms = _members(cloud, group)
        yield Problem(Kind.NOT_MADE, subject, text, fix, vms, nodes=[chain], suspect=suspect)


def restore_rule(topology: Topology, rule: str) -> str:
    """The fix that copies a rule from Neutron again. Recreating it there would change its ID, and make it the administrator's."""
    requests = api_repairs.recreate(SECURITY_GROUP_RULES, rule)
    return rebuild(topology, rule, "Delete what MidoNet has left of the rule, and copy it from Neutron again.", requests)


def correct_rule(topology: Topology, rule: str) -> str:
    """The fix for a rule that MidoNet has, with another effect than Neutron's."""
    change = topology.last_changes.get(rule)
    is_as_translated = change is not None and change.created and change.writer == "neutron"
    if not is_as_translated:
        return restore_rule(topology, rule)
    return remedy(
        "MidoNet itself translated the rule this way, so sending it again changes nothing. Delete it, which stops the traffic that "
        "it allows: `openstack security group rule delete {}`. Then allow what VMs need with different rules.",
        rule,
    )


def foreign_rules(cloud: Cloud, group: str) -> Iterator[Problem]:
    """The rules that only MidoNet has. A rule with ports has a twin for later fragments, under another ID. Raises NotSimulated."""
    topology = cloud.topology
    if not topology.neutron.knows_rules_of(group):
        return
    wanted = {rule.id for rule in security_groups.rules_of(topology, group)}
    for chain in filter(None, (_chain_of(topology, group, direction) for direction in _DIRECTIONS)):
        for rule in topology.rules_of(chain).known:
            if rule.id in wanted or rule.condition.fragments == "nonheader" or _names_lost_object(topology, rule):
                continue
            kind = Kind.TOO_OPEN if rule.type == "accept" else Kind.NOT_MADE
            subject = names.group(topology, group)
            text = f"{subject} has a rule in MidoNet that Neutron does not know: {rule.type} {names.conditions(topology, rule)}"
            fix = delete_rule(rule, "Unless it was added on purpose, delete it")
            vms = _members(cloud, group)
            yield Problem(kind, subject, text, fix, vms, nodes=[rule.id], suspect=rule.id)


def _names_lost_object(topology: Topology, rule: Rule) -> bool:
    """Tell whether a rule refers to a group or chain that is gone, which is reported once for all such rules."""
    has_lost_chain = rule.jump_chain is not None and topology.is_missing_chain(rule.jump_chain)
    return has_lost_chain or any(map(topology.is_missing_group, rule.condition.groups))


def remote_groups(topology: Topology) -> list[str]:
    """The groups whose members some rule admits."""
    referred = (rule.remote_group for rule in topology.neutron.security_group_rules.values())
    return [group for group in dict.fromkeys(referred) if group and group in topology.neutron.ports_by_group]


def missing_members(cloud: Cloud, group: str) -> Iterator[Problem]:
    """The addresses that a remote group's address group lacks. Raises NotSimulated."""
    topology = cloud.topology
    addresses = topology.addresses_in(group)
    absent = {
        address: port.id
        for port in topology.neutron.ports_by_group[group]
        for address in port.addresses or ()
        if "." in address and address not in addresses and cloud.among([port.id])
    }
    if not absent:
        return
    subject = names.group(topology, group)
    text = f"MidoNet's address list of {subject} lacks {names.listing(absent)}, so rules that admit the group's members do not match"
    fix = api_repairs.repair("addresses", [group], "Add what is missing.", (api_repairs.add_address(group, one) for one in absent))
    vms = list(dict.fromkeys(absent.values()))
    yield Problem(Kind.NOT_MADE, subject, text, fix, vms, nodes=listed_in(topology, group), suspect=group)


def port_filters(cloud: Cloud, port: Port) -> Iterator[Problem]:
    """Both filters of a VM's port must jump to each of its groups. Raises NotSimulated."""
    topology = cloud.topology
    if not _has_groups(topology, port.id):
        return
    subject = names.port(topology, port.id)
    for direction, key in _FILTERS:
        chain = getattr(port, key)
        if chain is None:
            text = f"{subject} has no {direction} filter in MidoNet, so its security groups are not enforced"
            fix = _restore_filter(topology, port, direction)
            yield Problem(Kind.TOO_OPEN, subject, text, fix, [port.id], nodes=[port.id], suspect=port.id)
            continue
        targets = {rule.jump_chain for rule in topology.rules_of(chain).all()}
        for group in security_groups.groups_of(topology, port.id):
            group_chain = _chain_of(topology, group, direction)
            if group_chain and group_chain not in targets:
                text = f"{subject} is in {names.group(topology, group)}, but MidoNet does not apply the group's {direction} rules to it"
                fix = resend("port", [port.id])
                yield Problem(Kind.NOT_MADE, subject, text, fix, [port.id], nodes=[chain], suspect=port.id)


def _restore_filter(topology: Topology, port: Port, direction: str) -> str:
    """The fix for a missing filter: reattach its chain, or else recreate the port. MidoNet refuses to update such a port."""
    role, option = ("OS_PORT_OUTBOUND", "outfilter") if direction == "ingress" else ("OS_PORT_INBOUND", "infilter")
    chain = topology.chain_for(role, port.id)
    if chain:
        command = midonet_cli(("port", port.id, "set", option, chain))
        return remedy("Attach its chain again, which stops the traffic that its groups do not allow: `{}` on an API host.", command)
    requests = api_repairs.recreate_port(port.id, [floating.id for floating in floating_ips(topology, port.id)])
    requests.append(api_repairs.bind(port.id, str(port.host_id), str(port.interface)))
    return rebuild(topology, port.id, "Delete the port in MidoNet and copy it from Neutron. This briefly interrupts it.", requests)


def fixed_port_rules(cloud: Cloud, port: Port) -> Iterator[Problem]:
    """Whatever its groups, each filter of a VM's port accepts replies first, and drops all but ARP last. Raises NotSimulated."""
    topology = cloud.topology
    if not _has_groups(topology, port.id):
        return
    for chain in filter(None, (port.out_filter, port.in_filter)):
        if topology.chain_owner(chain)[1] != port.id:
            continue
        lost = lost_reply_rule(topology, port.id, chain)
        if lost:
            yield lost
        if not any(drops.is_default_deny(topology, rule) for rule in topology.rules_of(chain).all()):
            yield _lost_port_rule(topology, port.id, chain, Kind.TOO_OPEN, "drops what no security group allows")


def _has_groups(topology: Topology, port_id: str) -> bool:
    return bool(security_groups.groups_of(topology, port_id)) and topology.neutron.ports[port_id].port_security is not False


def lost_reply_rule(topology: Topology, port_id: str, chain: str) -> Problem | None:
    """The problem of a Neutron port's filter that does not accept replies. Raises NotSimulated if the chain was not read."""
    if any(map(drops.accepts_replies, topology.rules_of(chain).all())):
        return None
    return _lost_port_rule(topology, port_id, chain, Kind.NOT_MADE, "accepts replies")


def _lost_port_rule(topology: Topology, port_id: str, chain: str, kind: Kind, purpose: str) -> Problem:
    subject = names.port(topology, port_id)
    direction = "ingress" if topology.chain_owner(chain)[0] == "OS_PORT_OUTBOUND" else "egress"
    text = f"the {direction} filter of {subject} has lost the rule that {purpose}"
    suspect = port_id if kind is Kind.TOO_OPEN else None  # a filter is simulated with requests only
    return Problem(kind, subject, text, resend("port", [port_id]), [port_id], nodes=[chain], suspect=suspect)
