# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The small healthy fleet of testbed/simulator/healthy.py: its hosts' facts, and the collection's checks on them."""

from __future__ import annotations

import copy
from collections.abc import Iterable, Mapping, Sequence
from functools import cache
from typing import Any

from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller import checks
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.analysis.check_config import collection_checks
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.expectations.file import Expectation
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.model import Finding
from simulator import healthy

from tests.support import ROOT
from tests.support.checks.collected_hosts import CollectedHost, fleet_views

Hosts = dict[str, dict[str, Any]]  # the facts of each host, by its name

CHECKS = {check.id: check for check in collection_checks()}
THRESHOLDS = checks.load_thresholds(sorted(ROOT.glob("roles/*/defaults/main.yml")))


@cache
def _healthy_hosts() -> Hosts:
    return {name: CollectedHost(evidence, healthy.host(name)) for name, evidence in healthy.fleet().items()}


def healthy_hosts(without: str = "") -> Hosts:
    """Return the facts of all hosts, or of all but one. Tests share the facts, and must not change them."""
    return {name: facts for name, facts in _healthy_hosts().items() if name != without}


def editable_facts(name: str) -> dict[str, Any]:
    """Return a copy of a healthy host's facts."""
    return copy.deepcopy(_healthy_hosts()[name])


def hosts_with(changed: Mapping[str, tuple[healthy.Evidence, dict[str, Any]]]) -> Hosts:
    """Return the facts of all hosts, building those of some hosts from other evidence."""
    return healthy_hosts() | {name: CollectedHost(*evidence) for name, evidence in changed.items()}


def evaluate(check_ids: Iterable[str], hosts: Hosts, status_in_nova: str = "", expectations: Sequence[Expectation] = ()) -> list[Finding]:
    """Return the findings of these checks, with the default thresholds."""
    facts = list(hosts.values())
    return checks.evaluate(
        [CHECKS[check_id] for check_id in check_ids], facts, fleet_views(facts, status_in_nova, expectations), THRESHOLDS
    )
