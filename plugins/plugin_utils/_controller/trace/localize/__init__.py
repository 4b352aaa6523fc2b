# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""From measurements to the point where packets are lost, and the reason. The result is a Localization.

combine       localize_loss(): captures where they can tell, else counters
by_counters   flows and counters, hop by hop (hops, taps, tunnels, agent_drops), through the uplink that traffic takes (uplinks)
by_captures   single packets (capture_losses, capture_replies, capture_silence)
total_loss    what missing packets prove when some hops could not be checked
localization  the result of both; trace and loss_reason have its parts
"""
