# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Work out from the measurements of a trace where packets are lost, and why. Start at localize_loss() in combine.py.

by_captures   follows individual packets, using capture_losses, capture_replies and empty_captures
by_counters   is the fallback: it checks flows and counters hop by hop, using hops, taps, tunnels and agent_drops
uplinks       finds the uplink that external traffic takes, and checks BGP
total_loss    decides how precisely a loss of all packets can be located when some hops could not be checked
localization  defines the result, a Localization; its parts are in trace and loss_reason
"""
