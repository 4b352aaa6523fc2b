# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The virtual topology, and how it handles packets.

Start with model, and with loading.load(), which builds it. Each part imports only parts that are listed above it:

- model: the topology's objects, typed and linked.
- progress: progress messages for long computations.
- sources: fills the model from NSDB or from the API.
- loading: chooses the best of the topologies that hosts have read.
- relations: finds related devices, uplinks, subnets and floating IPs.
- announcements, flow_state: what edge routers announce by BGP, and which gateways share connection state.
- simulation: simulates one packet.
- explain: names objects, explains drops, and writes the commands that fix them.
- running_vms: lists the running VMs with their addresses.
- audit: compares Neutron's objects with MidoNet's, for the whole cloud.
- traceroute: simulates round trips between two endpoints, and finds the object that blocks them.
- symbolic: simulates all connections at once.
- edits, witness, history_window: find the change that altered a connection, between two snapshots or in ZooKeeper's log.
- intent: verifies that the traffic which the configuration intends to allow does pass.
- endpoints: resolves the names that users give to VMs and addresses, and simulates their traffic.
- partial_read: decides whether a partly read topology is enough for a query.
- vm_condition: decides the condition of the VM on a port, from libvirt and Nova.
- vm_state: describes that condition, and writes its fix.
"""
