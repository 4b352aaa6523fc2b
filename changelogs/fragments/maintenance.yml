---
minor_changes:
  - Hosts in ``midonet_maintenance``, or disabled in Nova by an operator, are no fault while no VM depends on them.
  - A waiver for everything on a host also covers its failure to respond and what its neighbours see, but no longer the last gateway or a lost quorum.
  - Each cause says whether it is new, or since when it has been seen. Causes that affect most VMs come first.
  - A waiver stops applying once its finding affects a VM or stops a service, unless it has ``accept_impact``.
  - A cause that only costs capacity or redundancy says so, and breaks no function.
bugfixes:
  - A run is no longer healthy while the ports of running VMs are bound to a former ID of their host.
