# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Fleet facts about Cassandra.

ring.py combines the nodes' views of the ring, and compares their configurations.
"""
