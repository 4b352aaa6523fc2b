# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Fleet facts about the physical network and the hosts' operating systems, compared across hosts.

Most modules cover one subject and can be read alone, such as clocks.py, discards.py or duplicates.py. Start with links.py, which works out
what each interface is used for. Larger subjects have a folder: firewall, fabric and hops. The package linux simulates a host's kernel.
"""
