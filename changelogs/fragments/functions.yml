---
major_changes:
  - Each run says whether traffic between hosts, new connections, the way out and in, DHCP, metadata and making changes are seen working,
    configured, broken or unknown. ``midonet_require`` names those that must be seen working.
breaking_changes:
  - In checks, ``needed_for``, ``breaks`` and ``shows`` replace ``essential``, ``probes_outside`` and ``compares_neutron``.
  - diagnosis.json has format 2, in which ``functions`` replaces ``verdict.tunnels`` and ``verdict.neutron``.
  - compare - exits with 2 if pairs were left out, a topology is missing or cut, or a function that worked is no longer known to.
bugfixes:
  - An edge router that depends on BGP and announces nothing is a fault in ``troubleshoot``, ``trace`` and ``compare``.
  - An agent that processes no packets is a fault, and so is metadata that has just failed on every host that was asked for it.
  - compare - the VMs of a host whose agent has died have lost their connections, and are no longer listed as gone.
  - smoke - with ``midonet_connectivity``, ``midonet_wait`` ends as soon as the cloud is up.
  - An openrc file on the API host may have several assignments on a line. The rest of the line, password included, became a part of the first.
  - An edge router without a default route is a fault if it is set up for BGP and lacks its AS number or its peer.
  - A run is incomplete if a host sent tunnel packets that no host received, even if they left no flow.
