---
minor_changes:
  - Drops by a bandwidth limit name the VM, its QoS policy and the rate.
  - The matrix and ``compare`` follow VPNs, and ``locate`` shows the VPNs and load balancers of a VM.
  - Load balancers and VPNs have a line among the functions, which can be ``degraded``. Containers without a host and dead monitors are causes.
  - "``trace`` follows VPNs, names trunks, and uses the pool members that the agent where the packet enters would use."
  - Each port has a ``role``. A trunk that is down affects the VMs of its VLANs.
  - A failure that every later confirmation round shows to be over is a warning.
bugfixes:
  - A filter on a tap that drops every packet is a cause. It used to count as the loss of one half.
  - Nothing is seen working if a host's sample of flows was lost, or if a tunnel lost the few packets that it carried.
  - The port of a version 1 health monitor is no longer taken for an uplink, nor its VIP for a VM.
