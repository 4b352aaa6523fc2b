# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""What to ask of the reader of ZooKeeper's files, and the answers of members that cannot use theirs (docs/internals/topology-code.md)."""

from __future__ import annotations

import json
from dataclasses import replace
from typing import Literal

import msgspec
from msgspec import Struct
from msgspec.structs import asdict

from ....module_utils._host.collector import nsdb_journal
from ....module_utils._host.collector.command import Command, Output
from ....module_utils._host.collector.sources import quote
from ....module_utils._host.parsing.json_text import get_str
from ..topology.loading import nsdb_failure
from ..topology.model.history import LAST_HOUR, Since

Accepts = Literal["whole", "shorter", "unconfirmed"]


class MemberFiles(Struct):
    """One member's files."""

    serves: bool
    zxid: int  # their last
    crossings: frozenset[tuple[int, int]]  # the last zxid of each epoch, with the first of the next; none from an observer
    reach: int  # their oldest state, in milliseconds since 1970


class Ensemble(Struct):
    """What the attempts so far have shown."""

    size: int = 0  # members in the run
    generation: str = ""  # of MidoNet, according to one of its hosts; "-" if that does not know
    root: str | None = None  # that host's root_key
    surveys: dict[str, MemberFiles] = {}  # by host
    failure: str = ""  # what the first member has met, or the best at its second attempt
    wasted_s: float = 0  # on members that told nothing

    def add_root(self, output: Output) -> None:
        header = nsdb_journal.header_of(output)
        self.generation = get_str(header, "type") or ""
        self.root = get_str(header, "name")

    def add_failure(self, host: str, accepts: Accepts, output: Output, seconds: float) -> None:
        """A member that fails at its second attempt gives way to the next best."""
        if accepts != "whole" or not self.failure:
            self.failure = f"{host}: {nsdb_failure(output)}"
        self.surveys.pop(host, None)
        try:
            if accepts == "whole":
                self.surveys[host] = msgspec.convert(nsdb_journal.header_of(output), MemberFiles)
        except msgspec.ValidationError:
            self.wasted_s += seconds

    def furthest_back(self) -> str:
        """The serving member whose files reach furthest back; empty if there is none."""
        serving = (host for host, survey in self.surveys.items() if survey.serves)
        return min(serving, key=lambda host: self.surveys[host].reach, default="")

    def furthest_on(self) -> str:
        return max(self.surveys, key=lambda host: self.surveys[host].zxid, default="")

    def requested(self, command: Command, host: str, accepts: Accepts, since: Since | None) -> Command:
        """The reader's command for this member."""
        request = {
            **asdict(since or LAST_HOUR),
            "is_asked": since is not None,
            "generation": self.generation or "-",
            "members": self.size,
            "root": self.root,
            "crossings": sorted(crossing for other, survey in self.surveys.items() if other != host for crossing in survey.crossings),
            "accepts": "shorter" if accepts == "whole" and self.size == 1 else accepts,
        }
        return preceded_by(f"export NSDB_REQUEST={quote(json.dumps(request))}", command)


def preceded_by(line: str, command: Command) -> Command:
    """The command with a line of shell before it."""
    return replace(command, commands={generation: f"{line}\n{text}" for generation, text in command.commands.items()})
