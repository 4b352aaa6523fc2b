# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Fleet facts about the VMs on the compute hosts.

Start with guests.py, which finds the state of the VM behind each port. transitional_states.py finds those that are starting, stopping or
moving, and leftovers.py the ports that no VM needs.
"""
