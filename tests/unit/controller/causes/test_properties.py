# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Test the properties of root cause analysis that hold for any set of findings."""

from __future__ import annotations

import random

import pytest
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

one_finding = st.builds(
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
some_findings = st.lists(one_finding, max_size=40)


def roots(naming: RootCauses) -> list[tuple[str, ...]]:
    return sorted((one.check, repr(one)) for cause in naming.causes for one in cause.findings)


def same(findings: list[Finding]) -> list[str]:
    return sorted(map(repr, findings))


@pytest.mark.slow
@given(some_findings)
def test_every_failed_finding_is_a_root_or_follows_from_one(findings: list[Finding]) -> None:
    naming = find(findings, EDGES, LABELS)
    told = {id(one) for cause in naming.causes for one in (*cause.findings, *(symptom.finding for symptom in cause.symptoms))}
    told |= {id(one) for one in naming.unconfirmed}
    failed = {id(one) for one in findings if one.status in ("fail", "warn")}
    assert told == failed


@given(some_findings)
def test_a_root_has_failed_is_reported_once_and_is_nobodys_symptom(findings: list[Finding]) -> None:
    naming = find(findings, EDGES, LABELS)
    named = [id(one) for cause in naming.causes for one in cause.findings]
    assert len(named) == len(set(named))
    failures = [one for one in findings if one.status in ("fail", "warn")]
    demoted = [replace(one, status="warn") for one in failures if EDGES.traits[one.check].from_log]
    assert all(root in failures or root in demoted for cause in naming.causes for root in cause.findings)
    assert not set(named) & {id(symptom.finding) for cause in naming.causes for symptom in cause.symptoms}


@given(some_findings, some_findings)
def test_what_was_not_checked_changes_no_root(findings: list[Finding], more: list[Finding]) -> None:
    # Add no new hosts to a check: even an unknown finding would show that its host is a member.
    spoken = {(one.check, one.subject.host) for one in findings}
    unknown = [replace(one, status="unknown", values={}) for one in more if (one.check, one.subject.host) in spoken]
    assert roots(find(findings, EDGES, LABELS)) == roots(find(findings + unknown, EDGES, LABELS))


@given(some_findings, st.randoms(use_true_random=False))
def test_the_order_of_findings_does_not_matter(findings: list[Finding], rng: random.Random) -> None:
    shuffled = list(findings)
    rng.shuffle(shuffled)
    assert find(findings, EDGES, LABELS) == find(shuffled, EDGES, LABELS)
