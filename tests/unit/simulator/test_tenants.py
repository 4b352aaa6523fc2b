# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The generator's large cloud works, and its rules are like those that a real Neutron made."""

from __future__ import annotations

import json
import lzma
import re
from pathlib import Path
from typing import Any

from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller import pipeline
from simulator import generate, topology
from simulator.write import write

RECORDED = Path(__file__).resolve().parents[2] / "recorded" / "neutron-real" / "healthy.json.xz"
UUID = re.compile(r"[0-9a-f-]{36}")


def shapes(chains: list[dict[str, Any]], rules_of: Any) -> set[tuple[object, ...]]:
    """Of each rule: its kind of chain, its type, and which fields are set."""
    return {
        (UUID.sub("", chain["name"]), rule["type"], rule["fragmentPolicy"], *sorted(name for name, value in rule.items() if value))
        for chain in chains
        for rule in rules_of(f"/chains/{chain['id']}/rules")
    }


def test_each_rule_has_its_like_in_the_same_chain_of_the_real_cloud() -> None:
    real = json.loads(lzma.decompress(RECORDED.read_bytes()))["midonet"]
    api = topology.api(generate.fleet(6, "v5", 1, laid=(), ports=40)[0])
    of_neutron = [chain for chain in api.things["chains"] if "tenantId" not in chain]
    assert shapes(of_neutron, lambda path: json.loads(api.answer(path)[2])) - shapes(real["/chains"], real.get) == set()


def test_the_cloud_is_healthy(tmp_path: Path) -> None:
    record = write(generate.fleet(12, "v5", 1, ports=120)[0], tmp_path / "record")
    for role in pipeline.roles():
        pipeline.evaluate(record, role)
    pipeline.render(record, pipeline.diagnose(record))
    assert json.loads(record.read_text("diagnosis.json"))["causes"] == []
