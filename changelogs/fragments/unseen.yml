---
minor_changes:
  - The configuration and logs of a service in a container are read through ``/proc/PID/root`` if the host does not have them.
  - New check ``underlay.process.state`` names a service that is stopped by a signal or blocked in the kernel.
  - A stopped time daemon is named as such, and so is a ZooKeeper server whose own name resolves to a loopback address.
bugfixes:
  - A lookup that timed out is no longer reported as a name that does not resolve.
  - An agent in a container is no longer accused of missing configuration files.
  - A denial for a VM is only a fault if it concerns the network, or if a tap has no VM behind it.
  - A rolling upgrade from one release to the next, servers first, is a warning instead of a fault.
