# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Fleet facts about NSDB (ZooKeeper and Cassandra) as its clients see it.

The only module, clients.py, compares the connection attempts that agent and API hosts made to each server.
"""
