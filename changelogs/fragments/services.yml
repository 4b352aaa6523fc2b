---
minor_changes:
  - Load balancers and VPNs have a line among the functions, which can be ``degraded``. Containers without a host and dead monitors are causes.
  - "``trace`` follows VPNs, names trunks, and uses the pool members that the agent where the packet enters would use."
  - Each port has a ``role``. A trunk that is down affects the VMs of its VLANs.
  - A failure that every later confirmation round shows to be over is a warning.
bugfixes:
  - The port of a version 1 health monitor is no longer taken for an uplink, nor its VIP for a VM.
