# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The reason why an expectation cannot be verified, and those reasons that several steps share."""

from __future__ import annotations


class Undecided(Exception):
    """An expectation cannot be verified. The message is a clause that says why."""

    def __init__(self, reason: str, fix: str = "") -> None:
        super().__init__(reason)
        self.fix = fix


def not_simulated(reason: object) -> Undecided:
    return Undecided(f"it could not be simulated: {reason}", fix="Test these connections with real packets.")


def sender_not_simulated(sender: str, reason: str) -> Undecided:
    return Undecided(
        f"some connections of {sender} could not be simulated, because {reason}",
        fix="Test them with real packets, and leave them out with an exception.",
    )


def no_connection() -> Undecided:
    return Undecided(
        "it covers no connection", fix="One end must be in the cloud, the two must differ, and the exceptions must leave a service."
    )
