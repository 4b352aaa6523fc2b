# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Report the differences between two records, or between a record and its own past."""

from __future__ import annotations

from collections.abc import Mapping
from typing import Any

from ..record.record import Record
from ..report.comparison_screen import comparison_screen
from ..run import pipeline
from ..run.garbage import without_garbage_collection
from ..texts import t
from ..texts.plain import moment
from ..topology.access.past import Past
from ..topology.model.history import LAST_HOUR
from . import common, display, errors, lookup, readers
from .base import BaseAction
from .current_run import current_run
from .settings import Settings


class ActionModule(BaseAction):
    """Evaluates any remaining checks in both records and prints the differences."""

    @common.as_user_error()
    def act(self, arguments: dict[str, Any], task_vars: Mapping[str, Any]) -> dict[str, Any]:
        settings = Settings(self, task_vars)
        options = settings.options
        earlier_path = arguments.get("before") or options.before
        if earlier_path and options.since:
            raise errors.UserError("compare takes either midonet_before or midonet_since")
        before = None if options.since else _open_side("before", earlier_path)
        after = _open_side("after", arguments.get("after") or options.after or (current_run().record if options.since else ""))
        comparison = _compare(before, after, settings, self.note)
        text = comparison_screen(comparison, display.width(), display.coloured(options.color))
        report_line = f"{t('word.report'):<7} {display.short_path(after.path / 'comparison.html')}\n"
        self.say(f"\n{text}\n{report_line}")
        causes = comparison["causes"]
        connections = comparison["connections"]
        exceeded = comparison["verdict"]["exceeded"]
        titles = {change: [cause["title"] for cause in causes[change]] for change in ("new", "still", "gone")}
        return {
            "comparison": str(after.path / "comparison.json"),
            **titles,
            "connections": [change["text"] for change in connections["changes"]],
            "summary": _why_failed(comparison) if exceeded else "",
            "exceeded": exceeded,
        }


@without_garbage_collection()
def _compare(before: Record | None, after: Record, settings: Settings, note: lookup.Note) -> dict[str, Any]:
    options = settings.options
    if before and before.path.resolve() == after.path.resolve():
        raise errors.UserError(f"midonet_before and midonet_after are both {before.path}")
    for record in filter(None, (before, after)):
        record.assume({"judged_by": settings.criteria_for(record, f"{display.short_path(record.path)}: ")})
    earlier = before or common.past_of(after, options.since or LAST_HOUR)
    # Nova knows only the present, so it is not asked about a record of an earlier run.
    is_live = str(after.path) == current_run().record and not readers.Progress.of(after).is_replayed
    if is_live and isinstance(earlier, Past):
        lookup.ask_for_states(after, (earlier.now.owner(vm.port_id).server for vm in earlier.unbound()), note)
    return pipeline.compare(earlier, after, options.fail_on, options.accept_neutron_changes)


def _why_failed(comparison: Mapping[str, Any]) -> str:
    """The last line of a comparison that ends with exit code 2."""
    when = moment(comparison["before"]["started"])
    new_causes = comparison["causes"]["new"]
    gaps = comparison["verdict"]["gaps"]
    if not new_causes and comparison["connections"]["counts"]:
        return t("connections.verdict", when=when)
    if not new_causes and gaps:
        return t("verdict.line_incomplete", reason=gaps[0], more=len(gaps) - 1)
    return t("compare.verdict", n=len(new_causes), when=when)


def _open_side(name: str, path: str) -> Record:
    """Open the record "before" or "after"."""
    if not path:
        example = "-e midonet_before=PATH -e midonet_after=PATH"
        raise errors.UserError(f"midonet_{name} is missing: specify two records with {example}, or a time with -e midonet_since=2h")
    return common.open_record(path)
