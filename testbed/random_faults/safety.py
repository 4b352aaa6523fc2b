"""Decide whether a host may be broken."""

from __future__ import annotations

from collections.abc import Iterator

import msgspec

from random_faults.resident.system import MARKER


class Identity(msgspec.Struct, frozen=True):
    marker: str
    is_root: bool
    network_id: str
    # The names of the channel's processes that hold an established IP socket.
    connected_ancestors: tuple[str, ...]


def objections(identity: Identity, required_marker: str | None, own_network_id: str) -> Iterator[str]:
    """Yield the reasons to refuse a host. Only the lab's hosts need no marker."""
    if required_marker is not None and identity.marker != required_marker:
        yield f'{MARKER} does not contain "{required_marker}"'
    if not identity.is_root:
        yield "the channel's shell does not run as root"
    if identity.network_id == own_network_id:
        yield "the channel leads to this machine's own network namespace"
    if identity.connected_ancestors:
        yield f"a draw could cut the channel, because it has an IP connection (in {', '.join(identity.connected_ancestors)})"
