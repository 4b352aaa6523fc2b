# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Queries from the controller to MidoNet's REST API and to OpenStack, for the inventory plugin and for looking up VMs.

Start with `hosts`, which discovers the cloud's hosts and sorts them into the five groups; `host_cache` saves them for use in an outage.
`client` is the REST client, and `login` gets its token and connects to OpenStack. `nova` looks up VMs and compute hosts, and returns the
types in `nova_vms`.
"""
