# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The rule that no sentence for an operator contains the name of a fact or field."""

from __future__ import annotations

import re
from collections.abc import Iterator, Mapping
from functools import cache
from typing import Any

from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.analysis.check_config import collection_checks
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.record.commands import with_labels

_COMMAND = re.compile(r"`[^`]*`")
_IDENTIFIER = re.compile(r"(?<![\w/.=-])[a-z]+(?:[_.][a-z0-9]+)+\b")
_NSDB_FIELD = re.compile(r"[a-z_]+_(ids?|up|enabled|subnet|rules)")
# Other programs have settings of these names, which an operator has to find in their files and logs.
_SETTINGS = {
    "cluster_name",
    "listen_address",
    "locator_id",
    "project_id",
    "root_key",
    "rp_filter",
    "rpc_address",
    "start_native_transport",
    "zookeeper_hosts",
}


@cache
def _names_in_checks() -> set[str]:
    paths = {path for check in collection_checks() for path in (*check.paths, *check.subjects_path)}
    return paths | {name for path in paths for name in path.split(".")}


def names_in(text: str) -> list[str]:
    """Return the names of facts and fields in a text, except those in commands."""
    identifiers = set(_IDENTIFIER.findall(_COMMAND.sub("", text))) - _SETTINGS
    return sorted(name for name in identifiers if name in _names_in_checks() or _NSDB_FIELD.fullmatch(name))


def _sentences(diagnosis: Mapping[str, Any]) -> Iterator[str]:
    for entry in (*diagnosis["causes"], *diagnosis["warnings"]):
        yield from (entry["title"], *entry["details"], entry["remedy"])
    for change in diagnosis["changes"]:
        yield from (change["text"], change["previous_value"])
    yield from (with_labels(group["reason"]) for group in diagnosis["unknown"])
    yield from (function["detail"] for function in diagnosis["functions"])
    yield from (gap["text"] for gap in diagnosis["verdict"]["not_checked"])
    yield from (note["message"] for note in diagnosis["notes"])


def flaws(diagnosis: Mapping[str, Any]) -> list[str]:
    """Return a message for each name of a fact or field in the sentences of a diagnosis."""
    return [f"names the field {name}: {sentence}" for sentence in _sentences(diagnosis) for name in names_in(sentence)]
