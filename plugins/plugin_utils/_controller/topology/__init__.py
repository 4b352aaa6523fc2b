# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The virtual topology, and what it does with packets.

Each part imports only those above it:

model         its objects, typed and linked
sources       fill the model from NSDB or from the API; loading: chooses among the hosts that read it
links         which devices, uplinks, subnets and floating IPs belong together
simulation    what MidoNet does with one packet
explain       names for its objects, explanations of drops, and the commands that fix them
guests        the running VMs, with their addresses
audit         Neutron's intent compared with MidoNet's objects, for the whole cloud
reachability  round trips between two endpoints, and the object that decides them
symbolic      what MidoNet does with all connections at once
intent        what the cloud's objects promise, compared with what passes
access        who can reach whom, and what a change did to that
"""
