# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Expectations: connections that the operator says must work, or must not (docs/reference/names.md#expectations).

file           the format of the operator's file, and its validation
ends           finds the VMs and addresses that the words under `from` and `to` stand for
connections    turns an expectation into sets of connections, one for each sender
verifier       simulates these sets; start at verify()
examples       explains one connection that breaks an expectation
path           lists the places that such a connection passes
pairs          names the sources and destinations that break an expectation
repairs        finds what it takes to meet it
new_rules      writes the commands that add the rules which security groups lack
overlaps       finds the entries whose repairs include those of others
drift          finds the differences from Neutron that decide such a connection
"""
