---
major_changes:
  - The virtual topology is simulated without any traffic. ``trace`` names the rule, route or NAT that decides,
    and the new module ``reachability_info`` answers the same for a list of questions.
  - The ``troubleshoot`` playbook compares what Neutron asked for with what MidoNet made of it, and finds missing chains, disabled routers,
    networks and firewalls, and routes that lead nowhere. Each finding names the VMs that it hurts.
minor_changes:
  - The rules in ``topology_info`` have all their conditions, and ``other`` now lists only fields that the collection does not know.
