# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Generate the records of simulated fleets of any size, healthy or with faults. The same seed gives the same record.

Start with generate.py, which combines these modules:

    layout       builds a healthy model.Fleet: hosts, racks and services
    decoys       adds harmless anomalies that look like faults
    inject       applies the faults of ../faults
    clutter      optionally adds leftover ports and failures by chance
    simulate     derives reachability, quorum, sessions and agent restarts
    connections  optionally simulates TCP through the gateways, packet by packet
    devices      derives the datapath's ports, and the links that the agent and the kernel add
    printers/    renders the output of each tool
    write        writes the record

The simulator knows nothing of parsers, facts, checks or causes: the model alone decides what is wrong with a fleet.
"""
