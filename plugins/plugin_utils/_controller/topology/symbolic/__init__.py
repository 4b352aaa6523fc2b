# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Compute how MidoNet handles all possible connections at once.

    with header_space(topology) as space:
        reach = Engine(topology, space).reach(vm)
        passing = reach.connections(Disposition.ANSWERED)

This is symbolic execution, with sets of connections stored as binary decision diagrams. It is a second implementation of the behaviour that
the simulation package models for one packet, and the tests compare the two. Read "The topology model" in docs/internals/architecture.md
first, and then engine.py.

Modules:
    engine, reach: The entry point, and its result for one sender.
    sets, space, set_formatter: The diagrams, their variables, and their descriptions in words.
    expressions, flow: Sets of connections with their current headers after NAT.
    context, tables, neighbours: The compiled tables of a topology.
    chains, matcher, nat: Filters.
    leg, bridge, router, hosts: One direction of traffic, from the sender through ports and devices to the receiver.
    round_trip: A request followed by its reply.
    translations: The addresses that DNAT and load balancers lead to others.
    summaries: Results beyond the devices where paths fan out, shared by many senders.
"""

from __future__ import annotations

from .engine import Engine
from .reach import OUTSIDE, Disposition, SenderReachability
from .sets import Connections
from .space import Example, NotComputed, Space, header_space

__all__ = ["OUTSIDE", "Connections", "Disposition", "Engine", "Example", "NotComputed", "SenderReachability", "Space", "header_space"]
