# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Find the VMs and addresses that one end of an expectation stands for."""

from __future__ import annotations

import re
from collections.abc import Iterable, Iterator, Sequence
from fnmatch import translate
from functools import cache, cached_property

from msgspec import Struct, field

from ..grouping import group_by
from ..network.endpoint import EXTERNAL
from ..network.ip import is_ipv4, is_ipv6, overlap, parse_network
from ..schema import did_you_mean, is_typo
from ..texts import sentence
from ..topology.endpoints.resolve import EndpointNotFound, ResolvedEndpoint, UnknownName, VmIndex, resolve_vm
from ..topology.explain import names
from ..topology.model import Bridge, SecurityGroup, Topology
from ..topology.relations import subnets_of
from .file import Term
from .undecided import Undecided

# The ports of one VM, or a single address in the cloud that no VM has, such as a VIP.
Member = list[ResolvedEndpoint]

_CORRECT_NAME = "Correct the name in the file of expectations."


class End(Struct, dict=True):
    """The sources or the destinations of an expectation, after its exceptions.

    Attributes:
        external: The terms for hosts beyond the uplinks: the internet and prefixes.
        except_external: The same for the exceptions.
        groups: The UUIDs of the security groups that it names.
        doubt: Why further VMs may belong here. A broken connection counts nonetheless.
    """

    members: list[Member] = field(default_factory=list)
    external: list[Term] = field(default_factory=list)
    except_external: list[Term] = field(default_factory=list)
    groups: list[str] = field(default_factory=list)
    doubt: Undecided | None = None

    @property
    def vm_ports(self) -> list[ResolvedEndpoint]:
        return [port for member in self.members for port in member if port["kind"] == "vm"]

    @cached_property
    def port_ids(self) -> set[str]:
        return {port["port"] for port in self.vm_ports}

    @property
    def has_ipv6(self) -> bool:
        return any(is_ipv6(address) for port in self.vm_ports for address in port["addresses"])


class Ends:
    """A resolver of the terms of expectations in one topology."""

    def __init__(self, topology: Topology) -> None:
        self._topology = topology
        self._index = VmIndex(topology)
        self.of_term = cache(self._resolve)

    def resolve(self, included: Sequence[Term], excepted: Sequence[Term]) -> End:
        """Return what `included` stands for, without what `excepted` does.

        Raises:
            Undecided: A term matches nothing or is ambiguous, or the exceptions leave nothing.
        """
        parts = list(map(self.of_term, included))
        exceptions = list(map(self.of_term, excepted))
        left_out = _identities(exceptions)
        members = ([port for port in member if _identity(port) not in left_out] for part in parts for member in part.members)
        end = End(
            members=list(filter(None, members)),
            external=[term for part in parts for term in part.external],
            except_external=[term for part in exceptions for term in part.external],
            groups=[group for part in parts for group in part.groups],
            doubt=next(filter(None, (part.doubt for part in parts)), None),
        )
        if not end.members and not end.external:
            raise Undecided("its exceptions leave no source or no destination", fix="Correct the exceptions.")
        return end

    @cached_property
    def vm_ports(self) -> list[ResolvedEndpoint]:
        """The ports of all VMs, running or not. A port that has neither a VM nor a binding only reserves an address."""
        ports = (port for port in self._index.ports if port.role == "vm" and (port.is_bound or self._topology.owner(port.id).server))
        return list(map(self._index.endpoint_of, ports))

    def _resolve(self, term: Term) -> End:
        """Return what a single term stands for. Raises Undecided."""
        match term.kind:
            case "internet":
                return End(external=[term])
            case "prefix":
                self._reject_cloud_prefix(term)
                return End(external=[term])
            case "name":
                return self._resolve_name(term)
            case "pattern":
                return End(self._vms_among(term, self._matching(term.value)), doubt=self._doubt_about_names(term))
            case "project":
                return End(self._vms_among(term, self._in_project(term)))
            case "network":
                network = self._object_named(term, self._topology.bridges.values())
                return End(self._vms_among(term, (port for port in self.vm_ports if port["network"] == network)))
            case "group":
                return self._resolve_group(term)
            case "all":
                return End(self._vms_among(term, self.vm_ports))

    def _resolve_name(self, term: Term) -> End:
        """Resolve a VM or an address, as `trace` does."""
        try:
            ports = resolve_vm(self._topology, term.written, self._index)
        except EndpointNotFound as error:
            hint = _suggestion(term.value, self._vm_names()) if isinstance(error, UnknownName) else ""
            # After an incomplete search, the name may be right.
            is_misspelt = hint and not self._topology.directory.gaps
            reason = f"no VM is called {term.written}" if is_misspelt else str(error).rstrip(".")
            raise Undecided(reason + hint, fix=_CORRECT_NAME) from None
        if ports[0]["outside"]:
            return End(external=[Term(term.written, "prefix", f"{ports[0]['addresses'][0]}/32")])
        return End([ports])

    def _vm_names(self) -> Iterator[str]:
        return (alias for _port, aliases in self._aliases for alias in aliases)

    def _resolve_group(self, term: Term) -> End:
        """Resolve the members of a security group. Raises Undecided."""
        neutron = self._topology.neutron
        if not neutron.security_groups.was_read:
            raise Undecided(f"the security groups were not read, so {term.written} is unknown", fix="Name its VMs instead.")
        group = self._object_named(term, neutron.security_groups.values())
        members = {port.id for port in neutron.ports_by_group.get(group, ())}
        return End(self._vms_among(term, (port for port in self.vm_ports if port["port"] in members)), groups=[group])

    def _vms_among(self, term: Term, ports: Iterable[ResolvedEndpoint]) -> list[Member]:
        """Group the ports that a term matches by VM, in the order of their names. Raises Undecided if there are none."""
        in_order = sorted(ports, key=lambda port: (port["label"], port["names"], port["addresses"], port["port"]))
        if not in_order:
            raise Undecided(
                f"{term.written} matches no VM",
                fix=(
                    "Correct it in the file of expectations. The names of VMs and projects come from libvirt or Nova, and IDs need neither."
                ),
            )
        return list(group_by(in_order, lambda port: port["server"] or port["port"]).values())

    def _matching(self, pattern: str) -> list[ResolvedEndpoint]:
        """Return the ports whose VM, own name or tap matches a pattern."""
        matches = compile_pattern(pattern).fullmatch
        return [port for port, aliases in self._aliases if any(map(matches, aliases))]

    @cached_property
    def _aliases(self) -> list[tuple[ResolvedEndpoint, list[str]]]:
        """Each port of a VM, with all names that a pattern can match. A port's own name can be qualified like that of a VM."""

        def aliases_of(port: ResolvedEndpoint) -> list[str]:
            own = list(filter(None, (port["server_name"], *port["names"], port["interface"])))
            projects = filter(None, (port["project"], port["project_name"]))
            return [*own, *(f"{project}/{name}" for project in projects for name in own)]

        return [(port, aliases_of(port)) for port in self.vm_ports]

    def _doubt_about_names(self, term: Term) -> Undecided | None:
        """Return a doubt if a pattern may miss VMs whose names are unknown, for example because their host did not respond."""
        if term.value in self._topology.directory.resolved:  # Nova was asked for this very pattern
            return None
        project, slash, _name = term.value.partition("/")
        is_in_project = compile_pattern(project if slash else "*").fullmatch
        unnamed = {
            port["server"]
            for port in self._nameless_ports
            if not port["project_name"] or is_in_project(port["project_name"]) or is_in_project(port["project"] or "")
        }
        return (
            Undecided(
                sentence(t"{term.written} may miss {len(unnamed):VM} whose name is unknown"),
                fix="Give the controller credentials for Nova, or use project:NAME or network:NAME.",
            )
            if unnamed
            else None
        )

    @cached_property
    def _nameless_ports(self) -> list[ResolvedEndpoint]:
        return [port for port in self.vm_ports if port["server"] and not port["server_name"] and not port["names"]]

    def _in_project(self, term: Term) -> list[ResolvedEndpoint]:
        """Return the ports of the VMs of the project with this name or ID. Raises Undecided if several projects have the name."""
        ports = [port for port in self.vm_ports if term.value in _project_aliases(port["project"], port["project_name"])]
        _reject_ambiguous(term, {str(port["project"]) for port in ports}, fix="Use the ID.")
        if not ports:
            _reject_typo(term, filter(None, (port["project_name"] for port in self.vm_ports)))
        return ports

    def _object_named(self, term: Term, objects: Iterable[Bridge | SecurityGroup]) -> str:
        """Return the UUID of the network or group with this UUID, NAME or PROJECT/NAME, or "" if there is none.

        Raises:
            Undecided: There are several, or the name is misspelt.
        """
        aliases_by_id = {}
        for one in objects:
            name = (one.name or "").lower()
            projects = _project_aliases(one.project, self._topology.directory.projects.get(one.project or ""))
            aliases_by_id[one.id] = [name, *(f"{project}/{name}" for project in projects)]
        found = {uuid: aliases for uuid, aliases in aliases_by_id.items() if term.value in (uuid, *aliases)}
        qualified = {aliases[-1] for aliases in found.values()}
        _reject_ambiguous(term, qualified if len(qualified) == len(found) else set(found), fix=f"Use the ID, or {term.kind}:PROJECT/NAME.")
        if not found:
            _reject_typo(term, (alias for aliases in aliases_by_id.values() for alias in aliases))
        return next(iter(found), "")

    def _reject_cloud_prefix(self, term: Term) -> None:
        """Raise Undecided if a prefix may be meant for VMs: it overlaps a subnet of the cloud, and is not marked as external."""
        if term.written.lower().endswith(f"@{EXTERNAL}") or not parse_network(term.value).prefixlen:
            return
        linked = (port.network for port in self._topology.router_ports if port.peer_id)
        for subnet in (*(subnet.network for subnet in subnets_of(self._topology)), *linked):
            if is_ipv4(subnet) and overlap(term.value, str(subnet)):
                raise Undecided(
                    f"{term.written} overlaps the cloud's subnet {subnet}",
                    fix="Write network:NAME for the VMs of a network, or PREFIX@external for external hosts.",
                )


def compile_pattern(pattern: str) -> re.Pattern[str]:
    """Compile a pattern in which only * and ? are special, and case does not matter."""
    return re.compile(translate(pattern.replace("[", "[[]")), re.IGNORECASE)


def _identity(port: ResolvedEndpoint) -> str:
    """Return what an exception removes: a VM's port with all its addresses, or a single other address."""
    return port["port"] if port["kind"] == "vm" else str(port["addresses"])


def _identities(ends: Iterable[End]) -> set[str]:
    return {_identity(port) for end in ends for member in end.members for port in member}


def _project_aliases(project: str | None, name: str | None) -> list[str]:
    return [alias.lower() for alias in (project, name) if alias]


def _reject_ambiguous(term: Term, candidates: set[str], fix: str) -> None:
    if len(candidates) > 1:
        raise Undecided(f"{term.written} is ambiguous: it fits {names.listing(sorted(candidates))}", fix=fix)


def _reject_typo(term: Term, known: Iterable[str]) -> None:
    if hint := _suggestion(term.value, known, prefix=f"{term.kind}:"):
        raise Undecided(f"{term.written} matches no VM{hint}", fix=_CORRECT_NAME)


def _suggestion(written: str, known: Iterable[str], prefix: str = "") -> str:
    """Return ' (did you mean "x"?)' or "". A project and a name are compared separately, or all names in a project would be alike."""
    parts = written.split("/")

    def is_near(name: str) -> bool:
        others = name.lower().split("/")
        return len(others) == len(parts) and all(others) and all(map(is_typo, parts, others, strict=True))

    near = list(filter(is_near, set(known)))
    with_same_letters = [name for name in near if sorted(name.lower()) == sorted(written)]
    return did_you_mean(prefix + written, (prefix + name for name in with_same_letters or near), lists_known=False)
