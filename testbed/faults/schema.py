# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The keys of a fault file: testbed/faults/ID.yml, or ID.yml in the directory FAULTS_DIR. testbed/faults/README.md explains them."""

from __future__ import annotations

from typing import Annotated, Any, Literal

from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.record.diagnosis import DiagnosisOutcome
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.schema import OneOrMore, Strict, Text
from msgspec import UNSET, Meta, UnsetType

_ID = r"[a-z][a-z0-9_]*(\.[a-z0-9_]+)+"
_FORMS = "check@host, check@host>peer or check@host#name; a host is a letter of `hosts`, a name, or *"
Finding = Annotated[str, Meta(pattern=rf"^{_ID}@[^>#]+(>[^#]+)?(#.+)?$", description=_FORMS)]


class Expect(Strict):
    outcome: DiagnosisOutcome | UnsetType = UNSET  # for generated fleets, which need it
    causes: list[Finding] = []
    warnings: list[Finding] = []
    never: list[Annotated[str, Meta(pattern=f"^{_ID}$", description="the id of a check")]] = []
    cards: Annotated[int, Meta(ge=0)] | UnsetType = UNSET
    waits: dict[str, Text] = {}
    meanwhile: list[Finding] = []


class Step(Strict):
    on: Text
    run: Text


class Indicator(Strict):
    on: Text
    item: Annotated[str, Meta(pattern=f"^{_ID}$", description="the id of an item")] = ""
    run: Text = ""
    healthy: Text = ""
    broken: Text = ""


class Lab(Strict):
    impossible: Text = ""
    hosts: dict[str, Text] = {}
    generation: Literal["legacy", "v5", "any"] | UnsetType = UNSET
    tunnels: Literal["kernel", "openvswitch"] | UnsetType = UNSET
    expect: Expect | UnsetType = UNSET
    connectivity: bool = False
    parts: OneOrMore[Text] = []
    inject: OneOrMore[Step] = []
    undo: OneOrMore[Step] = []
    evidence: OneOrMore[Indicator] = []
    proof_shows: Text = ""
    within_seconds: Annotated[float, Meta(ge=1, le=600)] | UnsetType = UNSET
    settle_seconds: Annotated[float, Meta(ge=0, le=600)] | UnsetType = UNSET


class FaultFile(Strict):
    id: Annotated[str, Meta(pattern="^[A-Za-z][A-Za-z0-9_-]{0,31}$", description="a letter followed by letters, digits, - and _")]
    title: Annotated[str, Meta(min_length=1, max_length=160)]
    expect: Expect
    hosts: dict[str, Text] = {}
    generation: Literal["legacy", "v5"] | UnsetType = UNSET
    simulator: OneOrMore[dict[Any, Any]] = []
    lab: Lab | UnsetType = UNSET
