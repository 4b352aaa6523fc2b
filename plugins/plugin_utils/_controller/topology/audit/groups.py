# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Audit security groups and the filter chains of ports. Groups, chains and devices are passed by UUID."""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from typing import Literal

from ...texts.shell import advice
from ..explain import api_repairs, drops, names, security_groups
from ..explain.api_repairs import SECURITY_GROUP_RULES, rebuild, resend
from ..explain.changes import nodes_dating_loss
from ..explain.names import NamedObject
from ..explain.remedies import delete_rule, midonet_cli
from ..model import Port, Rule, Topology
from ..relations import floating_ips
from .cloud import Cloud, Kind, Problem

_DIRECTIONS = ("ingress", "egress")
# Neutron's directions are relative to the VM, and MidoNet's to the bridge, so ingress is the port's outbound filter.
_FILTERS: Sequence[tuple[str, Literal["in_filter", "out_filter"]]] = (("ingress", "out_filter"), ("egress", "in_filter"))


def missing_chains(cloud: Cloud, devices: Sequence[str]) -> Iterator[Problem]:
    """Yield a problem for each deleted chain that devices still refer to. An agent that starts now cannot load those devices.

    Raises:
        NotSimulated: A required part of the topology was not read.
    """
    topology = cloud.topology
    devices_by_chain: dict[str, list[str]] = {}
    for device in devices:
        for chain in topology.missing_chains(device):
            devices_by_chain.setdefault(chain, []).append(device)
    for chain, dependent_devices in devices_by_chain.items():
        subject, fix = lost_chain(topology, chain, dependent_devices[0])
        listed = names.listing(names.device(topology, device) for device in dependent_devices)
        text = f"{subject} has lost a chain, so an agent that starts now drops all packets of {listed} (chain {chain})"
        vms = [vm for device in dependent_devices for vm in cloud.vms_behind(device)]
        yield Problem(Kind.MISSING_CHAIN, subject, text, fix, vms)


def missing_groups(cloud: Cloud, rules: Sequence[Rule]) -> Iterator[Problem]:
    """Yield a problem for each deleted address group or port group that rules still refer to.

    MidoNet 5 deletes a group even if rules refer to it.
    """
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
        yield Problem(Kind.MISSING_CHAIN, subject, text, fix, _vms_depending_on(cloud, group))


def lost_group(topology: Topology, group: str) -> tuple[NamedObject, str]:
    """Return (subject, fix) for a deleted address group or port group that rules still refer to.

    If the security group still has its ingress chain, the fix suggests restoring the group. Otherwise the security group is gone too, so
    the rules are stale and the fix deletes them.
    """
    if topology.chain_for("OS_SG_INGRESS", group):
        fix = "Do not restart any agent yet. Restore the group from a backup of ZooKeeper, or delete the rules that name it."
        return names.group(topology, group), fix
    # Neutron deletes these rules with the group, but does not notify MidoNet. Prefer to delete them from MidoNet's copy of Neutron's
    # objects, because deleting them from their chains would leave them in that copy.
    stale_rule_ids = [rule.id for rule in topology.neutron.security_group_rules.values() if rule.remote_group == group]
    copy_deletions = [api_repairs.delete_leftover(SECURITY_GROUP_RULES, rule) for rule in stale_rule_ids]
    chain_deletions = [api_repairs.delete_rule(rule) for rule in topology.rules.known if group in rule.condition.groups]
    purpose = "Do not restart any agent yet. Delete the rules that name it."
    return NamedObject("group", group, group), api_repairs.repair("delete", [group], purpose, copy_deletions or chain_deletions)


def _vms_depending_on(cloud: Cloud, group: str) -> list[str]:
    """Return the port UUIDs of the VMs behind every device that agents cannot load because a group is missing.

    VMs whose own filters refer to the group come first.

    Raises:
        NotSimulated: A required part of the topology was not read.
    """
    topology = cloud.topology
    filters = {port.id: (port.in_filter, port.out_filter) for port in cloud.running}
    direct_users = [vm for vm, chains in filters.items() if any(group in rule.condition.groups for rule in topology.rules_reached(chains))]
    devices = [device for device in (*topology.bridges, *topology.routers) if group in topology.missing_groups(device)]
    return list(dict.fromkeys([*direct_users, *(vm for device in devices for vm in cloud.vms_behind(device))]))


def lost_chain(topology: Topology, chain: str, device: str) -> tuple[NamedObject, str]:
    """Return (owner, fix) for a deleted chain that a device still refers to.

    The chain's name, which identified its owner, is lost. The owner is assumed to be the first security group on the device's ports that
    lacks a chain, or else the device itself.

    Raises:
        NotSimulated: A required part of the topology was not read.
    """
    in_use = [group for port in topology.device(device).ports.all() for group in security_groups.groups_of(topology, port.id)]
    for group in dict.fromkeys(in_use):
        missing_directions = [direction for direction in _DIRECTIONS if not _chain_of(topology, group, direction)]
        if missing_directions:
            owner = names.group(topology, group)
            return owner, f"Do not restart any agent yet. {_missing_chain_fix(topology, chain, group, missing_directions)}"
    fix = f"Do not restart any agent yet. Delete the rules that jump to chain {chain}, or recreate the port or router that refers to it."
    return names.device(topology, device), fix


def _missing_chain_fix(topology: Topology, chain: str, group: str, missing_directions: Sequence[str]) -> str:
    """Write the fix for a security group's missing chain.

    The chain is only recreated if it certainly belonged to this group: a member's port filter jumps to it, which also reveals its
    direction, and no other group lacks a chain in that direction. Otherwise the advice is to move the ports to a new group.

    Args:
        missing_directions: The directions ("ingress", "egress") in which the group has no chain.
    """
    ports = filter(None, (topology.ports.get(port.id) for port in topology.neutron.ports_by_group[group]))
    filters = [(direction, str(getattr(port, key))) for port in ports for direction, key in _FILTERS if direction in missing_directions]
    calling_chains = [rule.chain_id for rule in topology.rules.known if rule.jump_chain == chain]
    direction = next((direction for direction, port_filter in filters if port_filter in calling_chains), None)
    if direction is None or not _other_groups_have_chain(topology, group, direction):
        return "Move the group's ports to a new group with the same rules, which interrupts their connections."
    requests = [api_repairs.create_chain(chain, f"OS_SG_{group}_{direction.upper()}")]
    for rule in security_groups.rules_of(topology, group):
        if rule.direction == direction:
            requests += api_repairs.recreate(SECURITY_GROUP_RULES, rule.id)
    return rebuild(topology, chain, "Create the chain again, delete what is left of its rules, and copy them from Neutron.", requests)


def _other_groups_have_chain(topology: Topology, group: str, direction: str) -> bool:
    """Return whether every other security group in use has its chain for this direction."""
    return all(_chain_of(topology, other, direction) for other in topology.neutron.ports_by_group if other != group)


def _chain_of(topology: Topology, group: str, direction: str | None) -> str | None:
    """Return the UUID of a security group's "ingress" or "egress" chain, or None if the chain is missing."""
    return topology.chain_for(f"OS_SG_{str(direction).upper()}", group)


def _running_members(cloud: Cloud, group: str) -> list[str]:
    """Return the port UUIDs of the running VMs in a security group."""
    return cloud.vms_among(port.id for port in cloud.topology.neutron.ports_by_group[group])


def missing_rules(cloud: Cloud, group: str) -> Iterator[Problem]:
    """Yield a problem for each Neutron rule of a security group that is missing from the group's chains in MidoNet.

    MidoNet gives its rule the same UUID as Neutron's. Chains that are missing or only partly read are skipped.

    Raises:
        NotSimulated: A required part of the topology was not read.
    """
    topology = cloud.topology
    for rule in security_groups.rules_of(topology, group):
        chain = _chain_of(topology, group, rule.direction)
        if not chain or not topology.rules_of(chain).is_whole:
            continue
        if any(midonet_rule.id == rule.id for midonet_rule in topology.rules_of(chain).all()):
            continue
        description = security_groups.describe(topology, rule)
        text = f"MidoNet lacks Neutron's rule {rule.id} of {names.group(topology, group)} ({description})"
        subject = NamedObject("security group rule", rule.id, rule.id)
        fix = restore_rule(topology, rule.id)
        # A suspect counts as a fault only if it changes what a filter passes. IPv6 and unrecognised rules always count.
        suspect = None if rule.ether_type == "ipv6" or not security_groups.is_understood(rule) else rule.id
        vms = _running_members(cloud, group)
        yield Problem(Kind.NOT_MADE, subject, text, fix, vms, nodes=[chain], suspect=suspect)


def restore_rule(topology: Topology, rule: str) -> str:
    """Write the fix that copies the security group rule with this UUID from Neutron to MidoNet again.

    Recreating the rule in Neutron instead would change its UUID, and make the administrator its owner.
    """
    requests = api_repairs.recreate(SECURITY_GROUP_RULES, rule)
    return rebuild(topology, rule, "Delete what MidoNet has left of the rule, and copy it from Neutron again.", requests)


def correct_rule(topology: Topology, rule: str) -> str:
    """Write the fix for a security group rule that has a different effect in MidoNet than in Neutron.

    Copying the rule again does not help if it is unchanged since Neutron created it, because then MidoNet's translation is at fault.
    """
    change = topology.last_changes.get(rule)
    is_as_translated = change is not None and change.created and change.writer == "neutron"
    if not is_as_translated:
        return restore_rule(topology, rule)
    return advice(
        t"MidoNet itself translated the rule this way, so sending it again changes nothing. "
        t"Delete it, which stops the traffic that it allows: `openstack security group rule delete {rule}`. "
        t"Then allow what VMs need with different rules."
    )


def foreign_rules(cloud: Cloud, group: str) -> Iterator[Problem]:
    """Yield a problem for each rule in a security group's chains that Neutron does not have.

    Rules for non-first fragments are skipped: MidoNet adds one, under a different UUID, for each Neutron rule that matches on ports.

    Raises:
        NotSimulated: A required part of the topology was not read.
    """
    topology = cloud.topology
    if not topology.neutron.knows_rules_of(group):
        return
    neutron_rule_ids = {rule.id for rule in security_groups.rules_of(topology, group)}
    for chain in filter(None, (_chain_of(topology, group, direction) for direction in _DIRECTIONS)):
        for rule in topology.rules_of(chain).known:
            if rule.id in neutron_rule_ids or rule.condition.fragments == "nonheader" or _refers_to_missing_object(topology, rule):
                continue
            kind = Kind.TOO_OPEN if rule.type == "accept" else Kind.NOT_MADE
            subject = names.group(topology, group)
            text = f"{subject} has a rule in MidoNet that Neutron does not know: {rule.type} {names.conditions(topology, rule)}"
            fix = delete_rule(rule, "Unless it was added on purpose, delete it")
            vms = _running_members(cloud, group)
            yield Problem(kind, subject, text, fix, vms, nodes=[rule.id], suspect=rule.id)


def _refers_to_missing_object(topology: Topology, rule: Rule) -> bool:
    """Return whether a rule refers to a deleted group or chain. That is reported once per deleted object, and not per rule."""
    has_lost_chain = rule.jump_chain is not None and topology.is_missing_chain(rule.jump_chain)
    return has_lost_chain or any(map(topology.is_missing_group, rule.condition.groups))


def remote_groups(topology: Topology) -> list[str]:
    """Return the UUIDs of the security groups that have ports and are the remote group of at least one rule."""
    referred = (rule.remote_group for rule in topology.neutron.security_group_rules.values())
    return [group for group in dict.fromkeys(referred) if group and group in topology.neutron.ports_by_group]


def missing_members(cloud: Cloud, group: str) -> Iterator[Problem]:
    """Yield a problem if MidoNet's address group for a security group lacks IPv4 addresses of running members.

    Raises:
        NotSimulated: A required part of the topology was not read.
    """
    topology = cloud.topology
    addresses = topology.addresses_in(group)
    missing = {}  # port UUID by address
    for port in topology.neutron.ports_by_group[group]:
        for address in port.addresses or ():
            is_ipv4 = "." in address
            if is_ipv4 and address not in addresses and cloud.vms_among([port.id]):
                missing[address] = port.id
    if not missing:
        return
    subject = names.group(topology, group)
    text = f"MidoNet's address list of {subject} lacks {names.listing(missing)}, so rules that admit the group's members do not match"
    fix = api_repairs.repair("addresses", [group], "Add what is missing.", (api_repairs.add_address(group, address) for address in missing))
    vms = list(dict.fromkeys(missing.values()))
    yield Problem(Kind.NOT_MADE, subject, text, fix, vms, nodes=nodes_dating_loss(topology, group), suspect=group)


def port_filters(cloud: Cloud, port: Port) -> Iterator[Problem]:
    """Yield a problem for each filter of a VM's port that is missing, or does not jump to one of the port's security groups.

    Raises:
        NotSimulated: A required part of the topology was not read.
    """
    topology = cloud.topology
    if not _has_groups(topology, port.id):
        return
    subject = names.port(topology, port.id)
    for direction, key in _FILTERS:
        chain = getattr(port, key)
        if chain is None:
            text = f"{subject} has no {direction} filter in MidoNet, so its security groups are not enforced"
            fix = _missing_filter_fix(topology, port, direction)
            yield Problem(Kind.TOO_OPEN, subject, text, fix, [port.id], nodes=[port.id], suspect=port.id)
            continue
        targets = {rule.jump_chain for rule in topology.rules_of(chain).all()}
        for group in security_groups.groups_of(topology, port.id):
            group_chain = _chain_of(topology, group, direction)
            if group_chain and group_chain not in targets:
                text = f"{subject} is in {names.group(topology, group)}, but MidoNet does not apply the group's {direction} rules to it"
                fix = resend("port", [port.id])
                yield Problem(Kind.NOT_MADE, subject, text, fix, [port.id], nodes=[chain], suspect=port.id)


def _missing_filter_fix(topology: Topology, port: Port, direction: str) -> str:
    """Write the fix for a port that has lost its "ingress" or "egress" filter.

    The fix reattaches the chain if it still exists. Otherwise it recreates the port, because MidoNet refuses to update such a port.
    """
    role, option = ("OS_PORT_OUTBOUND", "outfilter") if direction == "ingress" else ("OS_PORT_INBOUND", "infilter")
    chain = topology.chain_for(role, port.id)
    if chain:
        command = midonet_cli(("port", port.id, "set", option, chain))
        return advice(t"Attach its chain again, which stops the traffic that its groups do not allow: `{command}` on an API host.")
    requests = api_repairs.recreate_port(port.id, [floating.id for floating in floating_ips(topology, port.id)])
    requests.append(api_repairs.bind(port.id, str(port.host_id), str(port.interface)))
    return rebuild(topology, port.id, "Delete the port in MidoNet and copy it from Neutron. This briefly interrupts it.", requests)


def fixed_port_rules(cloud: Cloud, port: Port) -> Iterator[Problem]:
    """Yield a problem for each standard rule that is missing from the filters of a VM's port.

    Regardless of the security groups, each filter first accepts replies, and finally drops everything but ARP. Chains that Neutron did not
    create for this port are skipped.

    Raises:
        NotSimulated: A required part of the topology was not read.
    """
    topology = cloud.topology
    if not _has_groups(topology, port.id):
        return
    for chain in filter(None, (port.out_filter, port.in_filter)):
        _role, owner_id = topology.chain_owner(chain)
        if owner_id != port.id:
            continue
        lost = lost_reply_rule(topology, port.id, chain)
        if lost:
            yield lost
        if not any(drops.is_default_deny(topology, rule) for rule in topology.rules_of(chain).all()):
            yield _lost_port_rule(topology, port.id, chain, Kind.TOO_OPEN, "drops what no security group allows")


def _has_groups(topology: Topology, port_id: str) -> bool:
    """Return whether security groups apply to a port: it has at least one, and port security is not disabled."""
    return bool(security_groups.groups_of(topology, port_id)) and topology.neutron.ports[port_id].port_security is not False


def lost_reply_rule(topology: Topology, port_id: str, chain: str) -> Problem | None:
    """Return a problem if a filter chain of a Neutron port has no rule that accepts replies, otherwise None.

    Raises:
        NotSimulated: The chain was not read.
    """
    if any(map(drops.accepts_replies, topology.rules_of(chain).all())):
        return None
    return _lost_port_rule(topology, port_id, chain, Kind.NOT_MADE, "accepts replies")


def _lost_port_rule(topology: Topology, port_id: str, chain: str, kind: Kind, purpose: str) -> Problem:
    """Build the problem for a standard rule that is missing from a port's filter chain.

    Args:
        purpose: What the rule does, such as "accepts replies".
    """
    subject = names.port(topology, port_id)
    chain_role, _owner_id = topology.chain_owner(chain)
    direction = "ingress" if chain_role == "OS_PORT_OUTBOUND" else "egress"  # what leaves the bridge enters the VM
    text = f"the {direction} filter of {subject} has lost the rule that {purpose}"
    # A problem with a `suspect` only counts as a fault if simulation shows that the filter now passes different traffic. Only requests
    # are simulated, so a missing rule for replies has no suspect and always counts.
    suspect = port_id if kind is Kind.TOO_OPEN else None
    return Problem(kind, subject, text, resend("port", [port_id]), [port_id], nodes=[chain], suspect=suspect)
