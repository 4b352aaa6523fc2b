# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""An empty list is an answer: each list in the facts of a healthy real cloud is emptied in turn, on all hosts.

Then a check must fail, or one that a function needs must be unknown, unless empty_lists.yml says why the cloud can do without the list.
"""

from __future__ import annotations

from collections.abc import Iterator
from pathlib import Path
from typing import Any

import yaml
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller import checks, pipeline
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.host_facts import facts_of
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.record.record import Record
from answers import fleet_facts
from real_records import real_records

FieldPath = tuple[str, ...]


def lists_in(value: Any, path: FieldPath = ()) -> Iterator[FieldPath]:
    """The paths of the lists that have entries."""
    if isinstance(value, dict):
        for name, field in value.items():
            yield from lists_in(field, (*path, name))
    elif isinstance(value, list) and value:
        yield path
        for entry in value:
            yield from lists_in(entry, path)


def emptied(value: Any, path: FieldPath) -> Any:
    if isinstance(value, list):
        return [emptied(entry, path) for entry in value] if path else []
    if isinstance(value, dict) and path and path[0] in value:
        return {**value, path[0]: emptied(value[path[0]], path[1:])}
    return value


def is_green(hosts: list[Any]) -> bool:
    all_checks = pipeline.collection_checks()
    needed = {check.id for check in all_checks if check.needed_for}
    findings = checks.evaluate(all_checks, hosts, fleet_facts(hosts))
    assert [finding.reason for finding in findings if finding.status == "error"] == []
    return not any(finding.status == "fail" or (finding.status == "unknown" and finding.check in needed) for finding in findings)


def test_only_the_lists_that_a_cloud_can_do_without_may_be_empty(tmp_path: Path) -> None:
    record = Record.open(real_records()["cloud-healthy"].unpack(tmp_path))
    hosts = [facts_of(record, name) for name in record.hosts()]
    assert is_green(hosts)
    paths = {path for host in hosts for path in lists_in(host) if path[0] not in ("about", "host")}  # these describe the run
    unnoticed = {".".join(path) for path in paths if is_green(emptied(hosts, path))}
    by_reason = yaml.safe_load(Path(__file__).with_name("empty_lists.yml").read_text("utf-8"))
    assert unnoticed == {name for names in by_reason.values() for name in names}
