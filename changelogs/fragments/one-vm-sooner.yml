---
minor_changes:
  - >-
    ``locate`` and ``trace`` answer for a broken VM from its part of the topology where that gives the same result, and list only its project in
    Neutron. In a fleet of 30 compute hosts or more, they search the other hosts only if the VM does not run on its port's host.
  - In a cloud in use, a finding about the topology is confirmed only if ZooKeeper's log shows a recent write that could affect it.
bugfixes:
  - A fault of a VM's own port no longer counts the VMs that it tried to reach as affected.
  - "``locate`` no longer blames a fault of the topology that was gone when it was checked again."
  - "``trace`` names a difference from Neutron that may be why the topology stops the traffic, such as a rule that only Neutron has."
  - A wrong MAC or ARP entry is confirmed by a second read if its table has just been written.
