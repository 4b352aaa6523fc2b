# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Fleet facts about the virtual topology, compared with the hosts and with Neutron.

Start with problems.py, which turns intent verification into facts. neutron.py compares Neutron with MidoNet's copy of its objects, helped
by the neutron_*.py modules. taps.py compares port bindings with the taps on hosts, and vms.py lists the VMs. virtual_routers.py covers
routers and their ports, and address_pools.py finds networks without free addresses.
"""
