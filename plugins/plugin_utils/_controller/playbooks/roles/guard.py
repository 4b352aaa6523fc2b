# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Decide which hosts fail when a role guards a task in the user's own playbook (docs/tasks/maintenance.md).

The planner sums up its run in a GuardInput. The `verdict` task then applies each host's own Policy to it.
"""

from __future__ import annotations

import re
from collections.abc import Collection, Iterable, Mapping
from difflib import SequenceMatcher
from fnmatch import fnmatchcase
from typing import Any, TypedDict

import msgspec
from msgspec import Struct

from ...analysis.layers import CONNECTIVITY, LAYERS, SEVERAL
from ...model import Threshold
from ...run.errors import UserError, and_more
from ...run.options import Template, fail_on_variable, read_one
from ...schema import is_typo

# For each threshold, the statuses of findings that make a host fail.
_FAILING_STATUSES = {"fail": ("fail",), "warn": ("fail", "warn")}
# How similar two words are, from 0 to 1. To "failon", "failonn" has 0.92, "fialon" and "failok" 0.83, and "failover" 0.71.
_NEARLY_EQUAL = 0.9
_SIMILAR = 0.8


class Policy(Struct, frozen=True):
    """The options that decide whether a role fails for one host."""

    fail_on: Threshold
    accept_incomplete: bool = False
    skip_evidence: list[str] = []


class RoleFinding(TypedDict):
    """An entry of <role>_findings."""

    check: str
    status: str
    host: str  # empty for the whole fleet
    subject: str
    message: str
    remedy: str
    reason: str
    needed_for: list[str]  # the functions of the cloud that cannot be verified without this check
    commands: list[str]  # the IDs of the commands whose output the check reads
    waived: bool


class Gap(Struct, frozen=True):
    """Missing evidence that makes hosts fail, unless midonet_accept_incomplete is set."""

    text: str
    hosts: list[str]  # empty if it concerns all
    concerns_group: bool = True  # the other members of these hosts' redundancy groups fail too


class GuardInput(Struct, frozen=True):
    """The results of one layer in a role's run.

    Attributes:
        findings: The findings that neither passed nor were skipped, root causes first.
        members: The hosts of each redundancy group that the role checks. One may only be stopped if the others can be relied on.
        other_hosts: The hosts outside the role's groups. The role never guards them, so their findings count as the whole fleet's.
        out_of_service: The hosts in maintenance, which may be stopped at any moment.
        unchecked: For each host on which the role has not evaluated its layer, the reason. No option makes such a host pass.
    """

    findings: list[RoleFinding]
    members: dict[str, list[str]]
    other_hosts: list[str]
    out_of_service: list[str]
    unchecked: dict[str, str]
    gaps: list[Gap]


# --- the options


def layers_of(role: str, task_vars: Mapping[str, Any], template: Template) -> list[str]:
    """Return the layers that a role checks, lowest first. Raises UserError if midonet_layers is invalid."""
    if role != SEVERAL:
        return [role]
    chosen = read_one("midonet_layers", task_vars, template) or set(LAYERS) - {CONNECTIVITY}
    if CONNECTIVITY in chosen:
        raise UserError(f"the role {SEVERAL} only reads: take {CONNECTIVITY} out of midonet_layers, and use the role {CONNECTIVITY}")
    return [layer for layer in LAYERS if layer in chosen]


def read_policies(role: str, task_vars: Mapping[str, Any], template: Template, own_variables: Collection[str]) -> dict[str, Policy]:
    """Return the policy of each of a role's layers that is set to fail. A layer's own threshold wins. Raises as read_policy() does."""
    layers = layers_of(role, task_vars, template)
    shared = read_policy(role, task_vars, template, set(own_variables).difference(map(fail_on_variable, layers)))
    policies = dict.fromkeys(layers, shared)
    if role == SEVERAL:
        for layer in layers:
            own = read_policy(layer, task_vars, template)
            if read_one(fail_on_variable(layer), task_vars, template, validate_as="midonet_fail_on"):
                policies[layer] = own
    return {layer: policy for layer, policy in policies.items() if policy.fail_on != "never"}


def fails_on_warnings(policies: Mapping[str, Policy]) -> bool:
    """Return whether a warning fails a host in any layer."""
    return any(policy.fail_on == "warn" for policy in policies.values())


def read_policy(role: str, task_vars: Mapping[str, Any], template: Template, own_variables: Collection[str] = ()) -> Policy:
    """Read a role's options from a host's variables. <role>_fail_on wins over midonet_fail_on, and without either the role never fails.

    argument_specs cannot validate them: it knows neither the fallback nor the variables that it does not list.

    Args:
        own_variables: The names of the variables that the playbook passes to this very role.

    Raises:
        UserError: An option is invalid, a variable looks like a misspelt <role>_fail_on, or the role was given only another role's.
    """
    own_threshold = read_one(fail_on_variable(role), task_vars, template, validate_as="midonet_fail_on")
    for name in sorted(map(str, task_vars)):
        is_near_miss = _misspells_option(name, role, task_vars, template)
        # Once the option is set, a variable with another prefix may well be the user's own source of its value.
        if is_near_miss or (not own_threshold and _misspells_role(name, role, task_vars, template)):
            raise UserError(f'{name} is not an option of the role {role} (did you mean "{fail_on_variable(role)}"?)')
    if not own_threshold:
        _reject_thresholds_of_other_roles(role, own_variables, task_vars, template)
    return Policy(
        fail_on=own_threshold or read_one("midonet_fail_on", task_vars, template) or "never",
        accept_incomplete=bool(read_one("midonet_accept_incomplete", task_vars, template)),
        skip_evidence=read_one("midonet_skip_evidence", task_vars, template) or [],
    )


def _reject_thresholds_of_other_roles(role: str, own_variables: Collection[str], task_vars: Mapping[str, Any], template: Template) -> None:
    """Raise UserError if the role's own variables set another role to fail, as they do in a copied play."""
    for name in map(fail_on_variable, LAYERS):
        if name in own_variables and _holds_threshold(name, task_vars, template):
            raise UserError(f'{name} is not an option of the role {role} (did you mean "{fail_on_variable(role)}"?)')


def _misspells_option(name: str, role: str, task_vars: Mapping[str, Any], template: Template) -> bool:
    """Return whether a variable has the right prefix and nearly the right rest, such as bgp_failon or midonet_fial_on.

    Users have variables such as bgp_fail_open, so a name that is merely similar counts only if its value is a threshold.
    """
    if name in (fail_on_variable(role), "midonet_fail_on"):
        return False
    match = re.fullmatch(f"(?:{role}|midonet)(.+)", _letters(name))
    similarity = _similarity(match[1], "failon") if match else 0
    return similarity >= _NEARLY_EQUAL or (similarity >= _SIMILAR and _holds_threshold(name, task_vars, template))


def _misspells_role(name: str, role: str, task_vars: Mapping[str, Any], template: Template) -> bool:
    """Return whether a variable sets a threshold under a nearly right prefix, such as bpg_fail_on, midonet_bgp_fail_on or fail_on."""
    letters = _letters(name)
    if name == fail_on_variable(role) or name == "midonet_fail_on" or not letters.endswith("failon"):
        return False
    prefix = letters.removesuffix("failon").removeprefix("midonet")
    is_near = not prefix or any(is_typo(prefix, word) for word in (role, "midonet"))
    return is_near and _holds_threshold(name, task_vars, template)


def _letters(name: str) -> str:
    return re.sub(r"[\W_]", "", name.lower())


def _similarity(first: str, second: str) -> float:
    return SequenceMatcher(None, first, second).ratio()


def _holds_threshold(name: str, task_vars: Mapping[str, Any], template: Template) -> bool:
    """Return whether a variable's value would set a role to fail."""
    try:
        return read_one(name, task_vars, template, validate_as="midonet_fail_on") in _FAILING_STATUSES
    except UserError:
        return False


# --- the verdict


def refusal(saved_inputs: Mapping[str, Any], policies: Mapping[str, Policy], hosts: Iterable[str]) -> str:
    """Return why a role that is set to fail does so for the first of these hosts that fails, or "" if they all pass.

    A host must pass the layers of its own groups, lowest first. If there are none, it fails as unchecked.

    Args:
        saved_inputs: Each layer's GuardInput, as plain data.
    """
    inputs = {layer: msgspec.convert(saved_inputs[layer], GuardInput) for layer in policies}
    for host in hosts:
        own_layers = [layer for layer, results in inputs.items() if host not in results.other_hosts]
        for layer in own_layers or inputs:
            if reason := _refusal_of(host, inputs[layer], policies[layer]):
                return reason
    return ""


def overridden_refusal(saved_inputs: Mapping[str, Any], policies: Mapping[str, Policy], hosts: Iterable[str]) -> str:
    """Return what refusal() would without midonet_accept_incomplete. An inventory may set that for all runs, with no guard in mind."""
    if not any(policy.accept_incomplete for policy in policies.values()):
        return ""
    strict = {layer: msgspec.structs.replace(policy, accept_incomplete=False) for layer, policy in policies.items()}
    return refusal(saved_inputs, strict, hosts)


def _refusal_of(host: str, results: GuardInput, policy: Policy) -> str:
    """Return why a host fails, or "". A finding goes before the other reasons, because it names the fault and its fix."""
    groups = [members for members in results.members.values() if host in members]
    other_members = set[str]().union(*groups) - {host}
    if failures := _failures_of(host, other_members, results, policy):
        return f"{_failure_message(failures[0], host, other_members, policy)}{and_more(failures)}"

    reasons = [
        f"{other} (in the same group as {host}) is out of service, and does not count as a working member."
        for other in results.out_of_service
        if other in other_members
    ]
    if not policy.accept_incomplete:
        reasons += [gap.text for gap in results.gaps if _concerns(gap, host, other_members)]
    if host in results.unchecked:
        reasons.append(results.unchecked[host])
    return " ".join(reasons)


def _concerns(gap: Gap, host: str, other_members: set[str]) -> bool:
    return not gap.hosts or host in gap.hosts or (gap.concerns_group and not other_members.isdisjoint(gap.hosts))


def _failures_of(host: str, other_members: set[str], results: GuardInput, policy: Policy) -> list[RoleFinding]:
    """Return the unwaived findings that make a host fail, the most relevant first.

    First come the host's own and fleet-wide findings that reach the threshold, then failures on the other members of its redundancy
    groups, and last the checks that lack a result although they must have one.
    """
    findings = [finding for finding in results.findings if not finding["waived"]]
    host_findings = [finding for finding in findings if finding["host"] in (host, "", *results.other_hosts)]
    member_findings = [finding for finding in findings if finding["host"] in other_members]

    failures = [finding for finding in host_findings if finding["status"] in _FAILING_STATUSES[policy.fail_on]]
    failures += [finding for finding in member_findings if finding["status"] == "fail"]
    if not policy.accept_incomplete:
        unknown = filter(_is_unknown, [*host_findings, *member_findings])
        failures += [finding for finding in unknown if finding["needed_for"] or _reads_skipped_evidence(finding, policy)]
    return failures


def _is_unknown(finding: RoleFinding) -> bool:
    return finding["status"] in ("unknown", "error")


def _reads_skipped_evidence(finding: RoleFinding, policy: Policy) -> bool:
    return any(fnmatchcase(command, pattern) for command in finding["commands"] for pattern in policy.skip_evidence)


def _failure_message(finding: RoleFinding, host: str, other_members: set[str], policy: Policy) -> str:
    """Format a finding as "check: message; fix: remedy", and name its host if that is another member of this host's group."""
    where = f" on {finding['host']} (in the same group as {host})" if finding["host"] in other_members else ""
    unchecked = " could not be checked" if _is_unknown(finding) else ""
    is_skipped = _is_unknown(finding) and _reads_skipped_evidence(finding, policy)
    remedy = (
        "Run without midonet_skip_evidence, or set midonet_accept_incomplete=true to go ahead without this check."
        if is_skipped
        else finding["remedy"]
    )
    fix = f"; fix: {remedy}" if remedy else ""
    return f"{finding['check']}{unchecked}{where}: {finding['message']}{fix}"
