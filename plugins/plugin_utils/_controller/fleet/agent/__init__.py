# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Fleet facts about the MidoNet agents.

Start with agents.py (registration and settings) and bindings.py (virtual ports and their interfaces). flows.py, conversations.py and
packet_processing.py show whether an agent forwards packets correctly. The other modules cover the metadata proxy, flapping ports, software
versions and ZooKeeper settings.
"""
