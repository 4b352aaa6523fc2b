# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Locate a VM, and find where its traffic to another endpoint is lost.

Start with diagnose.diagnose_trace(). Its caller resolves the endpoints first, then adds causes and renders the result. Each of these parts
imports only those listed before it:

    endpoints: Resolves a name to a port, a host and a tap.
    expected: Simulates what the virtual topology should do with the traffic.
    observe: Reads flows, counters, captures and mm-trace.
    localize: Derives the point of a loss and its reason from those measurements.
    conclude: Decides the outcome, compares it with the topology, matches causes, and renders the text.
    partial_read: Decides whether a partly read topology is enough for the user's query.

vm_status and vm_prerequisites evaluate a single VM, and topology_history compares with an earlier topology.

A path is one direction between two taps or uplinks, and Measurements holds the evidence about it. A Trace is the sequence of Observations
along one path, and a PacketTrace follows a single captured packet.
"""
