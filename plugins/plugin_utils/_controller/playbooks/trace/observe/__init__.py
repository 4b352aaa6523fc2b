# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Gather the evidence of a trace from flows, counters, captures and mm-trace. Start at measurements.py.

Nothing here decides why packets are lost, or knows the outcome of a trace.

measurements   holds everything measured in one direction; flows sums the counters, and frame_sizes infers packet types
attachment     represents a tap or uplink, with the facts of its host
capture        parses captured headers; packet_traces follows each packet from one capture to the next
tool_plan      plans the opt-in tools, with frames from probes; tool_results and mm_trace parse their output
observation    records whether one point of the path saw the packets
"""
