# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The keys of tests/unit/controller/checks/cases.yml, and the outputs that a case describes."""

from __future__ import annotations

import dataclasses
from typing import Any, Literal

from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.expectations import file
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.model import Finding, Status
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.schema import Strict
from msgspec import UNSET, UnsetType
from simulator import healthy
from simulator.output_edits import OutputEdit

from tests.support import TESTS, strict

HostEvidence = tuple[healthy.Evidence, dict[str, Any]]  # the arguments of facts.build()


class CaseEdit(OutputEdit, frozen=True, kw_only=True):
    """Change a command's output on some hosts. OutputEdit has the other keys. An edit that changes nothing is an error.

    With `stdout` and `rounds`, it also adds a command that the healthy host did not run.
    """

    hosts: list[str]

    def apply(self, host: str, evidence: healthy.Evidence) -> None:
        """Edit a host's outputs in place, or raise LookupError if that changes nothing."""
        before = dict(evidence)
        for command in self.commands if self.stdout is not UNSET else ():
            for number in self.rounds:
                evidence.setdefault((command, number), dataclasses.replace(evidence["underlay.ip_link", number], command_id=command))
        for key, output in evidence.items():
            if self.applies_to(*key):
                evidence[key] = self.edited(output)
        if evidence == before:
            raise LookupError(f"{host}: the edit changes nothing in {self.command}")


class Expectation(Strict, frozen=True):
    """A finding that the check must have. The phrases must hold for each finding with this status, host and name."""

    status: Status
    host: str  # the host of its subject; `fleet` for a subject without a host, or `any`
    name: str | UnsetType = UNSET  # the name of its subject, such as an interface
    says: str = ""  # a phrase of its message or reason
    never_says: str = ""  # a phrase that its message must not have
    fix_says: str = ""
    may_show_unknown: bool = False  # whether its message may have "unknown" in place of a value

    def is_about(self, finding: Finding) -> bool:
        return self.host in ("any", finding.subject.host or "fleet") and self.name in (UNSET, finding.subject.name)


class Case(Strict, frozen=True, kw_only=True):
    """A change to the healthy fleet, and what one check must find."""

    check: str
    about: str = ""  # the situation, if the edits do not show it
    topology_from: Literal["nsdb", "api"] = "nsdb"
    host_states: dict[str, str | None] = {}  # hosts that returned no output, and the state of the collection from each
    clocks: dict[str, dict[str, float]] = {}  # by host: the skew that the controller measured; {} if it measured none
    status_in_nova: str = ""  # of every VM; by default, Nova was not queried
    expectations: list[file.Expectation] = []  # the entries of midonet_expectations
    edits: list[CaseEdit | list[CaseEdit]] = []  # an inner list lets several edits share one YAML anchor
    expect: Expectation

    def __str__(self) -> str:
        return f"{self.check}-{self.expect.status}-{self.about}".rstrip("-")

    def changed_hosts(self) -> dict[str, HostEvidence]:
        """Return the evidence of the hosts that this case changes, by host name."""
        edits = [edit for entry in self.edits for edit in (entry if isinstance(entry, list) else [entry])]
        names = {*self.host_states, *self.clocks, *(name for edit in edits for name in edit.hosts)}
        return {name: (self._outputs(name, edits), self._host(name)) for name in names}

    def _outputs(self, name: str, edits: list[CaseEdit]) -> healthy.Evidence:
        if name in self.host_states:
            return {}
        evidence = healthy.evidence(name, tries_nsdb=not (self.topology_from == "api" and name == "a1"))
        for edit in edits:
            if name in edit.hosts:
                edit.apply(name, evidence)
        return evidence

    def _host(self, name: str) -> dict[str, Any]:
        host = healthy.host(name)
        if name in self.host_states:
            host.update(state=self.host_states[name], reason="the connection timed out")
        return host | {"clock": self.clocks.get(name, host["clock"])}


CASES = strict.load(TESTS / "unit/controller/checks/cases.yml", list[Case])
