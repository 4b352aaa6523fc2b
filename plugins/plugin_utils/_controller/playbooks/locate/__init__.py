# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The playbook locate: whether a VM's networking works, and who has to act if it does not (docs/tasks/vm-unreachable.md).

Each prerequisite, such as the tap or DHCP, is reported as a Stage (vm_stage.py). Start at evaluate_vm_status() in verdict.py, which gathers
the stages from these modules and picks the deciding ones:

- attachment: the VM's state in Nova and libvirt, and its agent, tap, port binding and tunnels.
- liveness: whether the guest OS has its IP address.
- replies: whether the guest OS answers probes.
- network: DHCP, routing, security groups and metadata in the virtual topology.
- services: the VM's VPNs and load balancers.

faults.py turns the fleet's diagnosis into stages, and drop_owners.py decides whether the tenant or the operator has to fix a drop.
stages.py ends the run, with screen.py and page.py.
"""
