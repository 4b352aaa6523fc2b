# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Test the properties of root cause analysis that hold for any set of findings."""

from __future__ import annotations

import random

from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.analysis.check_config import collection_edges
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.causes import find
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.causes.root_causes import RootCauses
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.model import Finding
from hypothesis import given
from hypothesis import strategies as st
from msgspec.structs import replace

from tests.support.checks.broken_fleet import finding

EDGES = collection_edges()
CHECKS = sorted({edge.cause for edge in EDGES} | {edge.effect for edge in EDGES})
HOSTS = ["", "compute1", "compute2", "gw1", "zk1", "zk2"]
LABELS = {"compute1": {"rack": "r1"}, "compute2": {"rack": "r1"}, "gw1": {"rack": "r2"}, "zk1": {"rack": "r2"}, "zk2": {"rack": "r1"}}

any_finding = st.builds(
    finding,
    st.sampled_from(CHECKS),
    st.sampled_from(["fail", "fail", "warn", "pass", "unknown", "skipped"]),
    kind=st.sampled_from(["host", "link", "pair", "port", "peer", "connection", "namespace"]),
    host=st.sampled_from(HOSTS),
    peer=st.sampled_from(HOSTS),
    name=st.sampled_from(["", "eth1", "mbgp1"]),
    key=st.sampled_from(["", "k1", "k2", "tcp/2181"]),
    result=st.sampled_from([None, "refused", "timeout"]),
    port=st.sampled_from([None, 2181, 3888]),
    protocol=st.sampled_from(["tcp", "icmp"]),
    historic=st.sampled_from([False, False, False, True]),
)
some_findings = st.lists(any_finding, max_size=40)


def roots_of(result: RootCauses) -> list[Finding]:
    return [root for cause in result.causes for root in cause.findings]


def symptoms_of(result: RootCauses) -> list[Finding]:
    return [symptom.finding for cause in result.causes for symptom in cause.symptoms]


def problems(findings: list[Finding]) -> list[Finding]:
    return [candidate for candidate in findings if candidate.status in ("fail", "warn")]


def identities(findings: list[Finding]) -> set[int]:
    """Identify findings by their objects, because Hypothesis may draw equal ones."""
    return set(map(id, findings))


@given(some_findings)
def test_every_problem_is_a_root_a_symptom_or_unconfirmed(findings: list[Finding]) -> None:
    result = find(findings, EDGES, LABELS)
    assert identities([*roots_of(result), *symptoms_of(result), *result.unconfirmed]) == identities(problems(findings))


@given(some_findings)
def test_a_root_is_a_problem_is_reported_once_and_is_no_symptom(findings: list[Finding]) -> None:
    result = find(findings, EDGES, LABELS)
    roots = roots_of(result)
    # A failure that rests only on a log may be reported as a warning.
    demoted = [replace(problem, status="warn") for problem in problems(findings) if EDGES.traits[problem.check].from_log]
    for root in roots:
        assert root in problems(findings) + demoted
    assert len(identities(roots)) == len(roots)
    assert identities(roots).isdisjoint(identities(symptoms_of(result)))


@given(some_findings, some_findings)
def test_additional_unknown_findings_change_no_root(findings: list[Finding], others: list[Finding]) -> None:
    # Add no new hosts to a check: even an unknown finding would show that its host is a member.
    checked = {(known.check, known.subject.host) for known in findings}
    unknown = [replace(other, status="unknown", values={}) for other in others if (other.check, other.subject.host) in checked]
    without_them, with_them = roots_of(find(findings, EDGES, LABELS)), roots_of(find(findings + unknown, EDGES, LABELS))
    assert sorted(map(repr, with_them)) == sorted(map(repr, without_them))


@given(some_findings, st.randoms(use_true_random=False))
def test_the_order_of_findings_does_not_matter(findings: list[Finding], rng: random.Random) -> None:
    shuffled = list(findings)
    rng.shuffle(shuffled)
    assert find(findings, EDGES, LABELS) == find(shuffled, EDGES, LABELS)
