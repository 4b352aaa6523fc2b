# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The words of networking that all steps share. PRIVATE to the collection: may change without notice.

ip         addresses and networks in the output of hosts, where a malformed one matches nothing
prefixes   the same in the virtual topology, where a malformed one raises, so that nothing is concluded from it
addresses  which addresses and names identify a host
packet     the headers that MidoNet looks at; service: a protocol and port; endpoint: one end of a connection
"""
