# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Limit a run to the checks that midonet_checks selects, and refuse a selection that would check nothing.

midonet_checks narrows the layers' checks, and not what is collected, so a later analysis of the record can evaluate the others.
"""

from __future__ import annotations

import difflib
from collections.abc import Collection, Sequence
from fnmatch import fnmatchcase

from ..analysis import layers
from ..analysis.check_config import role_of, roles, with_stored_checks
from ..analysis.scope import evaluated_layers
from ..checks import Check
from ..model import RUN_CHECK_PREFIX
from ..record.manifest import Criteria
from ..texts import sentence
from ..texts.plain import listed
from . import loaders
from .errors import UserError
from .state import Invocation

_MAX_SUGGESTIONS = 3


def selected_checks(invocation: Invocation, criteria: Criteria) -> list[Check]:
    """Return the checks that the criteria select, including the operator's own.

    Raises:
        UserError: A pattern matches no check that the run could evaluate. A role that is used alone leaves the patterns of other roles to
            them, but needs at least one check of its own.
    """
    known, _edges = with_stored_checks(criteria.checks, "the record")
    in_layers = [check for check in known if check.role in (criteria.roles or roles()) or check.role not in roles()]
    patterns = criteria.options.checks
    if not patterns:
        return in_layers
    selected = [check for check in in_layers if check.matches(*patterns)]
    for pattern in patterns:
        _validate_pattern(invocation, pattern, known, selected)
    if invocation.tests_connectivity and not any(check.role == "connectivity" for check in selected):
        raise UserError("the connectivity test would not be evaluated: add connectivity.* to midonet_checks")
    return selected


def validate(invocation: Invocation, criteria: Criteria, groups: Collection[str], has_test: bool) -> None:
    """Raise UserError if the selected layers, checks and hosts leave no check of the cloud to evaluate, or midonet_checks is invalid.

    Args:
        groups: The groups that have a host in the run.
        has_test: Whether the run includes a connectivity test.
    """
    playbook = invocation.playbook
    if playbook.diagnoses and not playbook.is_role:  # a role decides for each of its hosts
        _validate_layers(criteria, groups, has_test)
    if criteria.options.checks and all(map(_is_about_the_run, selected_checks(invocation, criteria))):
        raise UserError("this run would check nothing of the cloud: midonet_checks selects only checks of the run itself")


def _is_about_the_run(check: Check) -> bool:
    return check.id.startswith(RUN_CHECK_PREFIX)


def _validate_layers(criteria: Criteria, groups: Collection[str], has_test: bool) -> None:
    """Raise UserError if the run is limited to layers that it cannot check."""
    selected = evaluated_layers(criteria, has_test)
    if selected == evaluated_layers(Criteria(), has_test):
        return
    if not selected:
        raise UserError(
            (
                "the layer connectivity has nothing to check without its test: "
                "run the playbook connectivity, or add -e midonet_connectivity=true"
            )
            if layers.CONNECTIVITY in criteria.roles
            else "this run would check nothing: no layer is selected by all of midonet_layers, --tags and --skip-tags"
        )
    # A layer may get its evidence from more hosts than it reports on: any client of NSDB can read the topology.
    commands = [command for command in loaders.commands() if command.id.partition(".")[0] in selected]
    needed_groups = [group for group in layers.GROUPS if any(group in command.groups for command in commands)]
    if set(groups).isdisjoint(needed_groups):
        raise UserError(f"this run would check nothing: the selected layers need a host in {' or '.join(needed_groups)}, and it has none")


def _validate_pattern(invocation: Invocation, pattern: str, known: Sequence[Check], selected: Sequence[Check]) -> None:
    """Raise UserError if a pattern matches no check at all, or only checks of layers that the run leaves out."""
    owners = sorted({role_of(check) for check in known if check.matches(pattern)})
    if not owners:
        raise UserError(
            sentence(
                (
                    t"midonet_checks: no check matches {pattern} (did you mean {', '.join(_suggestions(pattern, known))}?). "
                    t"The playbook midonet.diagnostics.list_checks lists them."
                ),
                t"midonet_checks: no check matches {pattern}. The playbook midonet.diagnostics.list_checks lists them.",
            )
        )
    is_left_to_other_role = invocation.playbook.is_role and bool(selected)
    if not is_left_to_other_role and not any(check.matches(pattern) for check in selected):
        raise UserError(f"midonet_checks: {pattern} belongs to {listed(owners)}, which is not among the layers of this run")


def _suggestions(pattern: str, known: Sequence[Check]) -> list[str]:
    """Return a wider pattern that has a match, or else the most similar IDs and layer patterns."""
    check_ids = [check.id for check in known]
    stem = pattern.lower().strip(".*")
    for wider in (stem, f"{stem}.*", f"*{stem}*"):
        if any(fnmatchcase(check_id, wider) for check_id in check_ids):
            return [wider]
    layer_patterns = sorted({check_id.partition(".")[0] + ".*" for check_id in check_ids})
    return difflib.get_close_matches(pattern.lower(), [*check_ids, *layer_patterns], n=_MAX_SUGGESTIONS)
