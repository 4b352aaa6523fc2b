# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The hosts of a cloud, as its REST API tells them, for the inventory plugin.

client     reads lists
login      gets a token for it, and a connection to OpenStack
hosts      sorts what they say into the five groups
last_seen  keeps them for an outage
nova       finds servers by name
"""
