# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Write the commands that give ports the rules they lack, without giving them to any other port."""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Iterable, Iterator, Sequence

from msgspec.structs import replace

from ..grouping import group_by
from ..network.ip import merged, parse_network
from ..texts.plain import natural_order
from ..texts.shell import Command, advice
from ..topology.explain import names, security_groups
from ..topology.model import GroupRule, Topology
from .ends import End
from .repairs import Need, Permission

_MAX_REPEATS = 2  # of a command for several prefixes or ports; more become a loop


class RuleWriter:
    """A writer of the new rules for all expectations of a file."""

    def __init__(self, topology: Topology, all_needs: Iterable[Need]) -> None:
        """Index the needs of all entries. If they ask for a rule at each member of a group, then that group can have it."""
        self._topology = topology
        self._ports_by_permission: dict[Permission, set[str]] = defaultdict(set)
        for need in all_needs:
            self._ports_by_permission[need.permission].add(need.port)

    def advice_for(self, name: str, needs: Iterable[Need], sources: End, destinations: End) -> Iterator[str]:
        """Yield a sentence for each security group that an expectation needs a rule in. `name` is for a new group."""
        by_group = group_by(dict.fromkeys(needs), lambda need: self._group_for(need, sources if need.is_at_source else destinations))
        without_group = by_group.pop("", [])
        for group, of_group in by_group.items():
            commands = Command("; ".join(_rule_commands(group, of_group)))
            yield advice(t"To allow it in {names.group(self._topology, group)}, run `{commands}`.")
        ports = self._topology.neutron.ports
        for alike in group_by(without_group, lambda need: (ports[need.port].project, need.is_at_source)).values():
            yield self._new_group(name, alike)

    def _group_for(self, need: Need, end: End) -> str:
        """Return the UUID of one of a port's groups whose members are all meant to get a permission, or ""."""
        neutron = self._topology.neutron
        also_needed_by = self._ports_by_permission[need.permission]
        suitable = (
            group
            for group in security_groups.groups_of(self._topology, need.port)
            if all(member.id in end.port_ids or member.id in also_needed_by for member in neutron.ports_by_group[group])
        )
        # Every new VM of a tenant joins the default group, unless it is given another.
        return min(suitable, key=lambda group: names.group(self._topology, group).name == "default", default="")

    def _new_group(self, name: str, needs: Sequence[Need]) -> str:
        """Write the advice to create a group for some ports of one project."""
        ports = list(dict.fromkeys(need.port for need in needs))
        project = self._topology.neutron.ports[ports[0]].project
        group = Command('"$group"')
        create = Command.of(
            "openstack", "security", "group", "create", *(("--project", project) if project else ()), "-f", "value", "-c", "id"
        )
        steps = [
            f"group=$({create} {Command.of(f'for {name}')})",
            # Neutron gives a new group rules that let everything out.
            f"openstack security group rule list -f value -c ID {group} | xargs -r openstack security group rule delete",
            *_rule_commands(group, needs),
            *_for_each("port", ports, Command.of("openstack", "port", "set", "--security-group", group, _variable("port"))),
        ]
        vms = names.listing(natural_order(names.port(self._topology, port).name for port in ports))
        return advice(t"To allow it for {vms} and no other VM, add a security group: `{Command(' && '.join(steps))}`.")


def _rule_commands(group: str, needs: Iterable[Need]) -> Iterator[str]:
    """Yield the commands that add some permissions to a group. Those that differ only in their prefixes are joined."""
    permissions = sorted({need.permission for need in needs})
    for shared, alike in group_by(permissions, lambda permission: replace(permission, prefixes=())).items():
        rule = GroupRule(id="", group=group, direction=shared.direction, protocol=shared.protocol, ports=shared.ports or None)
        if shared.remote_group:
            yield security_groups.create_command(replace(rule, remote_group=shared.remote_group))
            continue
        prefixes = [str(parse_network(prefix)) for prefix in merged(tuple(prefix for one in alike for prefix in one.prefixes))]
        yield from _for_each("prefix", prefixes, security_groups.create_command(replace(rule, remote=_variable("prefix"))))


def _variable(name: str) -> Command:
    return Command(f'"${name}"')


def _for_each(name: str, values: Sequence[str], command: str) -> list[str]:
    """Repeat a command for each value of the shell variable `name`."""
    if len(values) > _MAX_REPEATS:
        return [f"for {name} in {Command.of(*values)}; do {command}; done"]
    return [command.replace(_variable(name), Command.of(value)) for value in values]
