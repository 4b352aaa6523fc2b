# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""What flows, counters, captures and mm-trace show. Nothing here knows a LossReason or the outcome of a trace.

attachment     a tap or uplink, with the facts of its host
measurements   everything that was measured of one direction; flows has the sums, and frame_sizes the guesses
capture        captured headers; packet_traces follows each packet from one capture to the next
tool_plan      which opt-in tools run where, with the frames of probes; tool_results and mm_trace read their output
observation    the record of what one point of the path saw
"""
