# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Build the requests that read NSDB from ZooKeeper's data files, and track the servers whose files were not usable.

See docs/internals/architecture.md.
"""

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
    """A summary of one ZooKeeper server's data files, which the server reports if it cannot satisfy a request."""

    serves: bool
    zxid: int  # the last transaction in the files
    crossings: frozenset[tuple[int, int]]  # the last zxid of each epoch, with the first of the next; none from an observer
    reach: int  # the time of the oldest state in the files, in milliseconds since 1970


class Ensemble(Struct):
    """The knowledge about the ZooKeeper ensemble that the read attempts have gathered so far."""

    size: int = 0  # the number of ZooKeeper servers in the run
    generation: str = ""  # MidoNet's generation as one of its hosts reports it; "-" if the host does not know
    root: str | None = None  # that host's root_key
    surveys: dict[str, MemberFiles] = {}  # by host
    failure: str = ""  # "HOST: reason" for the first failure, or for the latest failure of a second attempt
    wasted_s: float = 0  # time spent on servers that did not even summarise their files

    def add_root(self, output: Output) -> None:
        """Store MidoNet's generation and its root path in ZooKeeper, as a MidoNet host reported them in this output's header."""
        header = nsdb_journal.header_of(output)
        self.generation = get_str(header, "type") or ""
        self.root = get_str(header, "name")

    def add_failure(self, host: str, accepts: Accepts, output: Output, seconds: float) -> None:
        """Record that a ZooKeeper server failed to read the topology from its data files.

        After the server's first attempt (`accepts` is "whole"), its file summary is kept in `surveys`, to choose a server for a second,
        less demanding attempt. If there is no summary, the attempt's `seconds` count as wasted. After a second attempt the summary is
        dropped, so that the next best server is chosen.
        """
        is_first_attempt = accepts == "whole"
        if not is_first_attempt or not self.failure:
            self.failure = f"{host}: {nsdb_failure(output)}"
        self.surveys.pop(host, None)
        try:
            if is_first_attempt:
                self.surveys[host] = msgspec.convert(nsdb_journal.header_of(output), MemberFiles)
        except msgspec.ValidationError:
            self.wasted_s += seconds

    def host_with_longest_history(self) -> str:
        """Return the serving ZooKeeper host whose files have the longest history, or "" if there is none.

        `surveys` has each server's summary of its data files, in which `reach` is the time of the oldest state that they hold.
        """
        serving = (host for host, survey in self.surveys.items() if survey.serves)
        return min(serving, key=lambda host: self.surveys[host].reach, default="")

    def host_with_latest_zxid(self) -> str:
        """Return the ZooKeeper host whose files have the highest zxid, or "" if no host has summarised its files."""
        return max(self.surveys, key=lambda host: self.surveys[host].zxid, default="")

    def with_request(self, command: Command, host: str, accepts: Accepts, since: Since | None) -> Command:
        """Return the command that reads ZooKeeper's files, with the request for this host in the variable NSDB_REQUEST.

        Args:
            accepts: The least that is acceptable: all of the requested history ("whole"), less of it ("shorter"), or files that no quorum
                confirms ("unconfirmed"). A single server may return less at once, as there is no other to try.
            since: The start of the history that the user wants; None for the last hour.
        """
        other_surveys = [survey for other, survey in self.surveys.items() if other != host]
        request = {
            **asdict(since or LAST_HOUR),
            "is_asked": since is not None,  # whether the user requested this history
            "generation": self.generation or "-",  # "-" means unknown
            "members": self.size,
            "root": self.root,
            # The epoch changes in the other servers' logs, each as (last zxid of an epoch, first zxid of the next).
            "crossings": sorted(crossing for survey in other_surveys for crossing in survey.crossings),
            "accepts": "shorter" if accepts == "whole" and self.size == 1 else accepts,
        }
        return with_shell_prefix(f"export NSDB_REQUEST={quote(json.dumps(request))}", command)


def with_shell_prefix(line: str, command: Command) -> Command:
    """Return a copy of the command that first runs a line of shell code, in its variant for each MidoNet generation."""
    return replace(command, commands={generation: f"{line}\n{text}" for generation, text in command.commands.items()})
