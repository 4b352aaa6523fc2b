# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Where a VM is, and where its traffic to another endpoint is lost.

The caller resolves the endpoints, calls diagnose_trace(), adds causes, and renders the result. Each part imports only those above it:

endpoints  from a name to a port, a host and a tap
expected   what the virtual topology should do with the traffic
observe    what flows, counters, captures and mm-trace show
localize   from those measurements to the point of a loss and its reason
conclude   the outcome, its comparison with the topology, its causes, and its wording
inquiry    whether a part of the topology is enough for a question

A path is one direction between one tap or uplink and another, and Measurements holds what is known of it. A Trace is the Observations
along one path, and a PacketTrace follows a single captured packet.
"""
