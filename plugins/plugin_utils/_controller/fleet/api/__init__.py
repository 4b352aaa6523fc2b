# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Fleet facts about MidoNet's API servers.

servers.py compares the hosts that each API lists with the agents in the inventory.
"""
