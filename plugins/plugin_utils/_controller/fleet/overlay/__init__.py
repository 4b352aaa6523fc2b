# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Fleet facts about tunnel zones, tunnels and their traffic.

Start with tunnels.py, which finds each host's tunnel endpoint, and zones.py, which checks zone membership. pings.py plans and evaluates
pings between endpoints. tunnel_traffic.py compares flow counters at both ends of a tunnel, using tunnel_timing.py. dhcp.py covers the MTU
of VMs, and flow_state.py the connection state that agents send to each other.
"""
