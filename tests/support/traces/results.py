# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Build the observations of a trace, and reduce its results to short values that a test can compare."""

from __future__ import annotations

import re
from collections.abc import Iterable
from typing import Any

from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.playbooks.trace.observe.observation import (
    FLOWS,
    Direction,
    Observation,
)


def request_hop(host: str, seen: bool | None = True, evidence: str = FLOWS, why_unchecked: Any = "") -> Observation:
    """Build a hop of the forward path that saw the packets, missed them (False) or could not be checked (None)."""
    return Observation(Direction.FORWARD, host, "hop", seen, evidence, why_unchecked=why_unchecked)


def reply_hop(host: str, seen: bool | None = True, evidence: str = FLOWS) -> Observation:
    """Build a hop of the return path that saw the packets, missed them (False) or could not be checked (None)."""
    return Observation(Direction.RETURN, host, "hop", seen, evidence)


class Wording:
    """A text that equals a few of its words, or a list of such excerpts in their order. An empty text equals the empty list."""

    __hash__ = None

    def __init__(self, text: str) -> None:
        self._text = text

    def __eq__(self, expected: object) -> bool:
        excerpts = [expected] if isinstance(expected, str) else expected
        if not isinstance(excerpts, list) or not all(excerpts):
            return False
        return bool(re.search(".*".join(map(re.escape, excerpts)), self._text)) if excerpts else not self._text

    def __repr__(self) -> str:
        return repr(self._text)


def sentences(texts: str | Iterable[str] | None) -> Wording | list[Wording]:
    """Return a text, or each of several, in the form that compares with excerpts."""
    return Wording(texts) if isinstance(texts, str) else list(map(Wording, texts or ()))


def loss_reason(result: Any) -> str | None:
    """Return the name of the LossReason in a Loss, HopResult, Trace or Localization, or None if there is no loss."""
    loss = getattr(result, "loss", result)
    return loss.reason.name if loss and loss.reason else None


def loss_or_caveats(result: Any) -> str | list[Wording]:
    """Return the name of a proven loss's reason, or else the warnings about possible losses."""
    return loss_reason(result) or sentences(result.caveats)


def hop_marks(result: Any) -> str:
    """Return one character for each hop: + saw the packets, - missed them, ? could not be checked."""
    return "".join({True: "+", False: "-", None: "?"}[observation.seen] for observation in result.observations)
