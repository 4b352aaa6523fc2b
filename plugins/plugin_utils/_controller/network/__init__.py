# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The words of networking that all steps share.

ip         addresses, networks and host names
packet     the headers that MidoNet looks at; service: a protocol and port; endpoint: one end of a connection
"""
