# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Find the groups and weights of a hierarchical quorum among ZooKeeper's settings."""

from __future__ import annotations

import re
from typing import Mapping, TypedDict

from ..annotated import Annotated
from ..parsing.numbers import maybe_integer


class Vote(TypedDict):
    """A voter's place in a hierarchical quorum."""

    server: Annotated[int, "The server's number."]
    group: Annotated[int, "The number of its group."]
    weight: Annotated[int, "Its weight within the group (count)."]


def votes_in(settings: Mapping[str, str]) -> list[Vote]:
    """Return the votes that the settings group.N and weight.N define, by server. There are none if a plain majority decides."""
    votes = []
    for name, members in settings.items():
        group = re.fullmatch(r"group\.([0-9]{1,9})", name)
        if group is None:
            continue
        for server in re.findall(r"[0-9]{1,9}", members):
            weight = maybe_integer(settings.get(f"weight.{server}", ""))
            votes.append(Vote(server=int(server), group=int(group[1]), weight=1 if weight is None else weight))
    return sorted(votes, key=lambda vote: vote["server"])
