---
# Router peerings.
checks:
  - id: topology.peering.route
    asserts: The packets of each router peering are routed to the far site, and from there to its tunnel address.
    not_in_trace: true
    subjects: fleet.peering_tunnels
    subject: {kind: object, name: name, key: key}
    rests_on: [key, nodes, vm_ports]
    none_reason: &no_peering the cloud has no router peering
    fails_when: &cuts_off_vms problem != '' and len(vm_ports) > 0
    warns_when: problem != ''
    message: &with_vms
      - when: len(vm_ports) > 0
        text: "{problem}; VMs: {vms}{changed:aside}"
      - "{problem}{changed:aside}"
    remedy: "{fix:remedy}"
    report:
      label: peerings without a route
      caption: peering not routed
      breaks: [peering]
      volatile: [changed]
      proof: {module: 'topology_info -a id={nodes}', look_for: the routes, output: topology.nsdb, section: Route$}

  - id: topology.peering.remote_macs
    asserts: Each MAC address of a peered site has its entry in the peering table.
    not_in_trace: true
    subjects: fleet.peering_tables
    subject: {kind: object, name: name, key: key}
    rests_on: [key, nodes, vm_ports]
    none_reason: *no_peering
    fails_when: *cuts_off_vms
    warns_when: problem != ''
    message: *with_vms
    remedy: "{fix:remedy}"
    report:
      label: missing remote MAC entries
      caption: remote MAC entry missing
      breaks: [peering]
      volatile: [changed]
      proof: {module: 'topology_info -a port={key}', look_for: its peering_table, output: topology.nsdb, section: PeeringEntry$}
