# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Hand-built input for the tests of trace.

layout        the addresses and ports of two VMs, a and b, on two hosts
flows         the datapath flows between them
packets       their captured packets
measurements  combines flows, packets and options into the input of one module
results       builds and summarises what those modules return
two_vms       the topology and facts for a whole trace
"""
