# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Fleet facts about the ZooKeeper ensemble.

Start with `ensemble`, which works out each server's state and the quorum. `config` compares the servers' zoo.cfg files, `replicas` compares
their data, and `sessions` covers the agents' sessions and the connection limits.
"""
