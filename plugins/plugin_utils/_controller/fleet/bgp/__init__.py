# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Fleet facts about gateways, their uplinks and their BGP sessions.

Start with daemons.py, which finds each gateway's BGP daemons. gateways.py, routers.py and sessions.py describe them at increasing levels of
detail, using announcements.py, route_stages.py and down_reasons.py. uplink_ports.py, host_uplinks.py, uplink_traffic.py,
uplink_filters.py and external_connectivity.py cover the uplinks and their traffic, with or without BGP.
"""
