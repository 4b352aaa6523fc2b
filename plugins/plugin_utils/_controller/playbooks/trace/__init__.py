# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The playbook trace: find where the traffic between two endpoints is lost.

Its first stages, which locate shares, find the VMs (vm_search.py, question.py), choose the hosts (host_choice.py) and run the opt-in tools
(tools.py). The last one, in stages.py, calls diagnose.diagnose_trace(), whose parts each import only those before them:

    observe: Reads flows, counters, captures and mm-trace.
    localize: Derives the point of a loss and its reason from those measurements.
    conclude: Decides the outcome, compares it with the topology, matches causes, and words the result.

topology_history.py compares with an earlier topology, and screen.py and page.py show the result.

A path is one direction between two taps or uplinks, and Measurements holds the evidence about it. A Trace is the sequence of Observations
along one path, and a PacketTrace follows a single captured packet.
"""
