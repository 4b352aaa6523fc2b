# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Render what_if.html: the hosts in their racks, marked with what the answer says of them."""

from __future__ import annotations

from collections.abc import Mapping
from pathlib import Path

from msgspec import Struct

from ...diagnosis.check_details import CheckDetails
from ...diagnosis.hosts import HostVerdict
from ...grouping import group_by
from ...record.manifest import PlannedHost
from ...report.pages import render
from ...texts.plain import natural_order
from .answer import Answer, cost_of
from .screen import lines_of, reason_of, title_of

_TEMPLATE = Path(__file__).with_name("page.html.j2")
_STATUS_BY_OUTCOME = {"faults": "fail", "incomplete": "unknown", "degraded": "warn", "safe": "pass"}
_STATUS_BY_HOST_STATE = {"at_fault": "fail", "affected": "warn", "not_checked": "unknown", "sound": "pass"}


class _Box(Struct, frozen=True):
    """A host or a rack in the picture. `status` is empty if the answer says nothing of it."""

    name: str
    status: str = ""
    detail: str = ""
    is_down: bool = False


def what_if_page(answer: Answer, hosts: Mapping[str, PlannedHost], verdicts: Mapping[str, HostVerdict]) -> str:
    """Render an answer as a complete HTML document."""
    by_name = {} if answer["down"] else {outage["name"]: outage for outage in answer["outages"]}
    down = set(answer["outages"][0]["hosts"]) if answer["down"] else set()

    def host_box(name: str) -> _Box:
        status = _STATUS_BY_HOST_STATE[verdicts[name]["state"]] if name in verdicts else ""
        if name in by_name:
            status = _STATUS_BY_OUTCOME[by_name[name]["outcome"]]
        return _Box(name, status, ", ".join(hosts[name].groups), name in down)

    def rack_box(rack: str) -> _Box:
        outage = by_name.get(f"rack={rack}")
        return _Box(rack, _STATUS_BY_OUTCOME[outage["outcome"]], cost_of(outage)) if outage else _Box(rack)

    by_rack = group_by(natural_order(hosts), lambda name: hosts[name].labels.get("rack", ""))
    return render(
        _TEMPLATE,
        CheckDetails(),
        answer=answer,
        title=title_of(answer),
        statuses_by_outcome=_STATUS_BY_OUTCOME,
        racks=[(rack_box(rack), list(map(host_box, by_rack[rack]))) for rack in natural_order(by_rack)],
        most_vms=max((outage["impact"]["vm_count"] for outage in answer["outages"]), default=0),
        cost_of=cost_of,
        lines_of=lines_of,
        reason_of=reason_of,
    )
