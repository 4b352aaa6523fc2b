# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Resolve the name that a user gives for a VM to its port, host and tap.

Start with resolve.py. It uses secondary_addresses.py for shared and translated addresses.
pairs.py chooses the ports to trace between VMs that have several.
"""
