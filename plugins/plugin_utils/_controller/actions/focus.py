# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Which flows a host samples, and which agents a second look watches (docs/internals/second-look.md)."""

from __future__ import annotations

from typing import Any

import msgspec

from ..fleet.agent.flows import MOST_FLOWS, sample_size
from ..network.ip import is_ipv4_address
from ..record.record import Record

WATCH_STEP_S = 10

_FILE = "plan/focus.json"


class Focus(msgspec.Struct):
    """It is kept in the record, because each host is asked by a process of its own."""

    addresses: dict[str, list[str]] = {}  # by host
    watched: list[str] = []

    @classmethod
    def of(cls, record: Record) -> Focus:
        try:
            return msgspec.convert(record.read_json(_FILE) or {}, cls)
        except msgspec.ValidationError:
            return cls()

    def save(self, record: Record) -> None:
        record.write_json(_FILE, msgspec.to_builtins(self))

    def sample_params(self, host: str, host_count: int | None) -> dict[str, Any]:
        """The parameters of the sample of flows. host_count: how many hosts share the run's budget; None in a slice."""
        if host in self.addresses:
            return {"sample_size": MOST_FLOWS, "sample_addresses": sorted(filter(is_ipv4_address, set(self.addresses[host])))}
        return {"sample_size": sample_size(host_count)}
