# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The state of each function of the cloud, from the impact and the checks that declare needed_for or shows (docs/start/result.md)."""

from __future__ import annotations

from collections import Counter
from collections.abc import Collection, Iterable, Mapping, Sequence

from msgspec import Struct

from ..model import FUNCTIONS, UNREPORTED, Finding, Function, Vm
from ..texts import t
from ..texts.plain import hosts, listed, natural_order
from . import verdict
from .impact import affected_ports, count_vms
from .inputs import DiagnosisInput
from .types import FunctionState, FunctionStatus, NotChecked, NumberedCause

# The groups that a function needs besides its own hosts.
_SERVER_GROUPS: Mapping[Function, Sequence[str]] = {"changes": ("api", "zookeeper")}
# The connectivity test only adds evidence, so a run without its role leaves nothing out.
_OPTIONAL_ROLE = "connectivity"
_MAX_CAUSES = 4


class _Assessment(Struct, frozen=True):
    """The fields of a FunctionStatus that depend on its state."""

    state: FunctionState
    detail: str
    hosts: Iterable[str] = ()
    fix: str = ""
    causes: Sequence[int] = ()


class Functions:
    """Assesses the functions of one run.

    findings     by status, those that did not pass and are not waived
    unknown_vms  those that are shown neither to work nor to be affected
    """

    def __init__(
        self, inputs: DiagnosisInput, findings: Mapping[str, Sequence[Finding]], causes: Sequence[NumberedCause], unknown_vms: Sequence[Vm]
    ) -> None:
        self._inputs = inputs
        self._details = inputs.details
        self._findings = findings
        self._causes = causes
        self._unknown_vms = unknown_vms
        self._impact = inputs.impact
        self._waived = Counter(function for finding in inputs.findings if finding.waiver for function in self._impact.functions_of(finding))
        roots = (root["subject"] for cause in causes for root in cause["findings"])
        self._lost_spares = set(filter(self._impact.is_spare, inputs.unresponsive.intersection(subject["host"] for subject in roots)))
        self._hosts = {function: frozenset(providers or ()) for function, providers in self._impact.providers.items()}

    def statuses(self) -> list[FunctionStatus]:
        return [self._status(function) for function in FUNCTIONS if function in self._hosts]

    def _status(self, function: Function) -> FunctionStatus:
        bad_news = self._broken(function) or self._unconfirmed(function) or self._unknown(function)
        assessment = bad_news or self._seen_working(function) or self._absent(function) or self._configured(function)
        idle = set() if bad_news else self._impact.failing_hosts[function]
        detail = t("function_detail.except_idle", hosts=hosts(idle, 2), detail=assessment.detail)
        return FunctionStatus(
            name=function,
            state=assessment.state,
            detail=t("function_detail.waived", detail=detail, n=self._waived[function]),
            fix=assessment.fix,
            hosts=natural_order(assessment.hosts),
            host_count=len(self._hosts[function]),
            causes=list(assessment.causes),
            required=function in self._inputs.run.require,
        )

    # Broken

    def _broken(self, function: Function) -> _Assessment | None:
        causes = [cause for cause in self._causes if function in cause["impact"]["functions"]]
        if not causes:
            return None
        numbers = [cause["number"] for cause in causes]
        named = t("title.more", title=listed(list(map(str, numbers[:_MAX_CAUSES]))), n=len(numbers[_MAX_CAUSES:]))
        failing = {host for cause in causes for host in cause["impact"]["functions"][function]}
        vms = [self._impact.by_port[port] for cause in causes for port in affected_ports(cause, function)]
        where = t("function_detail.vms", n=count_vms(vms)) or self._share(function, failing & self._hosts[function])
        detail = t("function_detail.causes" if numbers[1:] else "function_detail.cause", where=where, numbers=named)
        return _Assessment("broken", detail, failing, causes=numbers)

    # Unknown

    def _unconfirmed(self, function: Function) -> _Assessment | None:
        for failure in self._inputs.unconfirmed:
            if any(loss.function == function for loss in self._impact.losses([failure])):
                return _unknown_from(verdict.unconfirmed(failure))
        return None

    def _concerns(self, function: Function, finding: Finding) -> bool:
        """Whether a finding bears on the function. One whose impact is limited to its host does only if that host provides it."""
        host = finding.subject.host
        return not host or host in self._hosts[function] or self._details[finding.check].impact not in ("host", "sender")

    def _unknown(self, function: Function) -> _Assessment | None:
        inputs = self._inputs
        needed = self._needed(function)
        unchecked = self._unchecked(function)
        if unchecked:
            unresponsive = inputs.unresponsive & {finding.subject.host for finding in unchecked}
            return _unknown_from(verdict.gaps(unchecked, needed, unresponsive, inputs.hosts)[0])
        if inputs.impact.providers[function] is None:
            return None
        if inputs.run.not_handed_over:
            return _unknown_from(verdict.gap("no_slice", inputs.run.not_handed_over))
        if inputs.run.is_interrupted:
            return _unknown_from(verdict.gap("interrupted"))
        if function == "tunnels" and inputs.run.connectivity and not inputs.tested_pairs:
            return _Assessment("unknown", t("gap.no_pair"), fix=t("gap.no_pair_fix"))
        return self._unproven_vms() if function == "connections" else None

    def _unchecked(self, function: Function) -> list[Finding]:
        undecided = (*self._findings.get("unknown", ()), *self._findings.get("error", ()))
        relevant = (finding for finding in undecided if self._leaves_open(function, finding) and self._concerns(function, finding))
        return [finding for finding in relevant if self._lost_spares.isdisjoint((finding.subject.host, finding.subject.peer))]

    def _unproven_vms(self) -> _Assessment | None:
        """The state "unknown" if a VM may be running and no check shows that it is plugged in or broken; otherwise None."""
        vms = [vm for vm in self._unknown_vms if vm.attachment != "plugged" and (vm.interface or vm.host)]
        if not vms or self._absent("connections"):
            return None
        detail = t("gap.unaccounted", vm=vms[0].name, host=vms[0].host or t("gap.other_host"), more=count_vms(vms) - 1)
        return _Assessment("unknown", detail, {vm.host for vm in vms} - {""}, t("gap.unaccounted_fix", port=vms[0].port))

    def _leaves_open(self, function: Function, undecided: Finding) -> bool:
        may_break = undecided.is_unsettled and function in self._details[undecided.check].broken_functions
        return may_break or (undecided.check in self._inputs.needed and function in self._details[undecided.check].needed_for)

    def _needed(self, function: Function) -> dict[str, str]:
        """The role of each check that the function needs."""
        return {check: role for check, role in self._inputs.needed.items() if function in self._details[check].needed_for}

    # Seen working, configured, or neither offered nor asked for

    def _seen_working(self, function: Function) -> _Assessment | None:
        shown_by = {check: means for check, means in self._witnesses(function).items() if self._inputs.passed_on.get(check)}
        seen_on = self._hosts[function].intersection(host for check in shown_by for host in self._seen_by(check))
        seen_on -= self._impact.failing_hosts[function]
        is_seen = self._shows_every_gateway(shown_by) if function == "outside" else bool(seen_on)
        if not is_seen:
            return None
        pairs = self._inputs.tested_pairs if function == "tunnels" else 0
        detail = t("function_detail.seen", means=listed(sorted(set(shown_by.values()))), where=self._share(function, seen_on), pairs=pairs)
        return _Assessment("seen_working", detail, seen_on)

    def _shows_every_gateway(self, checks: Collection[str]) -> bool:
        """Tell whether the checks saw each gateway work. Any gateway that attracts traffic may lose it, whatever the others do."""
        gateways = {host for group in self._impact.groups if group.kind == "gateway" for host in group.serving}
        end_to_end = [check for check in checks if self._details[check].impact == "outside"]
        if end_to_end and len(gateways) <= 1:
            return True
        seen_on = {host for check in checks if check not in end_to_end for host in self._seen_by(check)}
        seen_on -= self._impact.failing_hosts["outside"]
        return bool(seen_on) and seen_on >= gateways

    def _seen_by(self, check: str) -> set[str]:
        """Return the hosts on which a check has passed, and has left no uplink or tunnel undecided."""
        subjects = (
            finding.subject
            for findings in self._findings.values()
            for finding in findings
            if finding.check == check and finding.status not in UNREPORTED
        )
        return set(self._inputs.passed_on[check]).difference(*((subject.host, subject.peer) for subject in subjects))

    def _witnesses(self, function: Function) -> dict[str, str]:
        """The checks whose pass shows that the function works, each with its kind of evidence in words."""
        return {check: shows[function] for check, shows in self._details.having("shows").items() if function in shows}

    def _absent(self, function: Function) -> _Assessment | None:
        """The assessment if the cloud does not offer the function, or the run lacks the layers or hosts to check it; otherwise None."""
        inputs = self._inputs
        if inputs.impact.providers[function] is None:
            return _Assessment("not_offered", t(f"function_absent.{function}"))
        layers = {role for check, role in self._needed(function).items() if check not in inputs.asserts} - {_OPTIONAL_ROLE}
        if layers:
            return _Assessment("left_out", t("function_detail.layers", layers=", ".join(sorted(layers))))
        if not self._hosts[function]:
            return _Assessment("left_out", t("function_detail.no_hosts"))
        if function == "tunnels" and len(self._hosts[function]) == 1:
            return _Assessment("left_out", t("function_detail.one_host"))
        missing = [group for group in _SERVER_GROUPS.get(function, ()) if group not in inputs.groups]
        if not missing:
            return None
        state: FunctionState = "left_out" if inputs.run.is_limited else "unknown"
        return _Assessment(state, t("function_detail.no_servers", group=missing[0]), fix=t("function_fix.no_servers", group=missing[0]))

    def _configured(self, function: Function) -> _Assessment:
        witnesses = self._witnesses(function)
        figures = next((note.message for note in self._findings.get("info", ()) if note.check in witnesses), "")
        return _Assessment("configured", figures or t(f"function_idle.{function}"), fix=t(f"function_fix.{function}"))

    def _share(self, function: Function, names: Iterable[str]) -> str:
        """Such as "on 2 of 40 hosts"; empty without any."""
        number = len(set(names))
        return t("function_detail.share", n=number, total=len(self._hosts[function])) if number else ""


def _unknown_from(gap: NotChecked) -> _Assessment:
    return _Assessment("unknown", gap["text"], gap["hosts"], gap["fix"] or t("function_fix.unknown"))
