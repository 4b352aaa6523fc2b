# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Build the observations of a trace, and reduce its results to short values that a test can compare."""

from __future__ import annotations

from typing import Any

from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.playbooks.trace.observe.observation import (
    FLOWS,
    Direction,
    Observation,
)
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.playbooks.trace.phrases import Phrase


def request_hop(host: str, seen: bool | None = True, evidence: str = FLOWS, why_unchecked: Any = "") -> Observation:
    """Build a hop of the forward path that saw the packets, missed them (False) or could not be checked (None)."""
    return Observation(Direction.FORWARD, host, "hop", seen, evidence, why_unchecked=why_unchecked)


def reply_hop(host: str, seen: bool | None = True, evidence: str = FLOWS) -> Observation:
    """Build a hop of the return path that saw the packets, missed them (False) or could not be checked (None)."""
    return Observation(Direction.RETURN, host, "hop", seen, evidence)


def phrase_keys(text: Any) -> list[str]:
    """Return the keys that the sentences of a text have in texts/en.yml, without their section. Plain strings are left out."""
    if isinstance(text, Phrase):
        return [text.key.partition(".")[2]]
    return [key for part in text for key in phrase_keys(part)] if isinstance(text, tuple | list) else []


def loss_reason(result: Any) -> str | None:
    """Return the name of the LossReason in a Loss, HopResult, Trace or Localization, or None if there is no loss."""
    loss = getattr(result, "loss", result)
    return loss.reason.name if loss and loss.reason else None


def loss_or_caveats(result: Any) -> str | list[str]:
    """Return the name of a proven loss's reason, or else the keys of the warnings about possible losses."""
    return loss_reason(result) or phrase_keys(result.caveats)


def hop_marks(result: Any) -> str:
    """Return one character for each hop: + saw the packets, - missed them, ? could not be checked."""
    return "".join({True: "+", False: "-", None: "?"}[observation.seen] for observation in result.observations)
