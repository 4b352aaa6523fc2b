# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""What MidoNet does with all connections at once.

    with header_space(topology) as space:
        reach = Engine(topology, space).reach(guest)
        passing = reach.connections(Disposition.ANSWERED)

This is symbolic execution, with sets of connections as binary decision diagrams. It is a second reading of what the package simulation
does with one packet, and the tests compare the two. Read "The words of the code" in docs/internals/topology-code.md first.

sets, space           the diagrams and their variables; wording: a set in words
expressions, flow     a set with the headers that NAT has given it
context               the prepared tables of a topology (tables, neighbours)
chains, nat           filters
leg, bridge, router   one direction through ports and devices; hosts: what sender and receiver do
round_trip            request and reply
summaries             the fan-outs, which many senders share
engine, reach         the dispositions of one sender's connections
"""

from __future__ import annotations

from .engine import Engine
from .reach import OUTSIDE, Disposition, SenderReachability
from .sets import Connections
from .space import Example, NotComputed, Space, header_space

__all__ = ["OUTSIDE", "Connections", "Disposition", "Engine", "Example", "NotComputed", "SenderReachability", "Space", "header_space"]
