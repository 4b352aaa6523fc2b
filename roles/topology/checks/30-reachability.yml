---
# Security groups, what Neutron's objects were translated to, and the connections that the virtual topology allows.
checks:
  - id: topology.sg.chains
    asserts: All chains, groups and devices that ports, devices and rules refer to exist.
    guide: [G27]
    not_in_trace: true
    subjects: fleet.topology_problems
    subject: {kind: object, name: name, key: key}
    rests_on: [key, nodes, vm_ports]
    where: kind == 'missing_chain'
    fails_when: problem != '' and len(vm_ports) > 0
    info_when: problem != ''
    message: &with_vms
      - when: len(vm_ports) > 0
        text: "{problem}; VMs: {vms}{changed:aside}"
      - "{problem}{changed:aside}"
    remedy: "{fix:remedy}"
    report:
      label: missing objects
      breaks: [connections]
      volatile: [changed, kind]
      proof: {output: topology.rules, line: jumpChainId}
    explains:
      - {through: [stopped_connection], because: The same object stops the expected connection., when: [{effect: is_fault, in: [true]}]}

  - id: topology.translation
    asserts: MidoNet has the rules, address groups, NAT rules, routes, router interfaces and DHCP entries that Neutron asked for, and no others.
    guide: [G26, G27]
    not_in_trace: true
    subjects: fleet.topology_problems
    subject: {kind: object, name: name, key: key}
    keeps: [function]
    rests_on: [key, kind, nodes, vm_ports]
    none_reason: MidoNet's copy of Neutron's objects was not read, or there is none
    where: kind in ['not_made', 'too_open', 'drift']
    fails_when: problem != '' and len(vm_ports) > 0 and kind != 'drift'
    warns_when: problem != '' and kind == 'drift'
    info_when: problem != ''
    message: *with_vms
    remedy: "{fix:remedy}"
    report:
      label: objects that MidoNet lacks
      caption: missing or incomplete in MidoNet
      breaks: &its_function {connections: {functions: [connections]}, outside: {functions: [outside]}, dhcp: {functions: [dhcp]}}
      volatile: [changed, kind]
      proof: {output: topology.neutron_copy, line: '{key}'}
    explains:
      - checks: [agent.log.errors]
        join: all
        because: Agents log each packet that meets the broken object.
        when: [{effect: signature, in: [address_group_missing, dhcp_beside_ipv6]}]
      - checks: [topology.peering.route]
        join: all
        because: The route that MidoNet lacks is the one to the tunnel address.
        when: [{match: fix}]
      - through: [stopped_connection]
        from_warning: false
        because: MidoNet lacks what would let the expected connection pass.
        when: [{cause: kind, in: [not_made]}, {effect: is_fault, in: [true]}]
      - checks: [topology.expectations]
        join: all
        because: MidoNet lets more pass than Neutron allows.
        when: [{match: key}, {effect: expect, in: [blocked]}, {cause: kind, in: [too_open]}]

  - id: topology.sg.leftovers
    asserts: The address lists of security groups have no addresses of deleted ports.
    not_in_trace: true
    subjects: fleet.topology_problems
    subject: {kind: object, name: name, key: key}
    none_reason: MidoNet's copy of Neutron's objects was not read, or there is none
    where: kind == 'leftover'
    # Only a warning, because MidoNet 5 always keeps them. topology.translation fails if another project gets in by one.
    warns_when: problem != ''
    message: "{problem}"
    remedy: "{fix:remedy}"
    report:
      label: addresses of deleted ports
      proof: {module: topology_info -a query=topology.address_groups, output: topology.nsdb, line: ip_addr_ports}

  - id: topology.promises
    asserts: >-
      Running VMs reach their neighbours, floating IPs and external hosts as their security groups allow, each public address is announced
      and reached from each uplink, gateways share their flow state, and the tables of a network agree.
    not_in_trace: true
    keeps: [key, sender, function, is_simulated]
    subjects: fleet.topology_problems
    subject: {kind: object, name: name, key: key}
    rests_on: [key, kind, nodes, vm_ports]
    where: kind in ['broken', 'not_simulated', 'not_computed']
    unknown_when: kind == 'not_computed' or answered != ''
    fails_when: problem != '' and kind == 'broken' and answered == ''
    info_when: problem != ''
    message:
      - when: answered != ''
        text: "the model and the traffic disagree: {answered} was answered, although by this collection's simulation {problem}"
      - when: len(vm_ports) > 0
        text: "{problem}; VMs: {vms}{changed:aside}"
      - "{problem}{changed:aside}"
    remedy:
      - when: answered != ''
        text: Change nothing yet. Check this connection with midonet.diagnostics.trace and midonet_mm_trace, and report it with an anonymised record.
      - "{fix:remedy}"
    report:
      label: connections that do not work as configured
      caption: traffic does not flow as intended
      needed_for: [connections, outside]
      breaks: *its_function
      volatile: [changed, kind, answered]
      proof: {output: topology.rules, line: '{key}'}
    explains:
      - checks: [bgp.uplink.replies, connectivity.gateway.outside, connectivity.gateway.replies]
        join: all
        because: The virtual topology provides no external connectivity.
        when: [{cause: functions, contains_any: [outside]}]
      - checks: [bgp.uplink.admission]
        join: all
        because: The sampled connections meet the same rule.
        when: [{match: nodes}]
      - {through: [stopped_connection], because: The same object stops the expected connection.}

  - id: topology.expectations
    asserts: The virtual topology allows the connections that midonet_expectations requires, and none that it forbids.
    not_in_trace: true
    subjects: fleet.expectations
    # Without the default key, an expectation stays the same subject whichever object breaks it.
    subject: {kind: expectation, name: name, key: "''"}
    rests_on: [name]
    keeps: [scope, definition, text, expect, vm_names, vm_count, repairs, repaired_with, decider, places, place_kinds, decided_at]
    unknown_when: state == 'unknown'
    fails_when: state == 'broken'
    info_when: state == 'holds'
    message:
      fail: 'expectation "{name}" failed (simulated): {text}{changed:aside}{extent:aside}{scope:aside}'
      unknown: 'expectation "{name}" was not verified: {text}'
      info: "{text}{scope:aside}"
    remedy:
      fail: "{fix:remedy}"
      unknown: "{fix:remedy}"
    report:
      note_clears: true
      label: broken expectations
      caption: expectation broken
      proof: {module: 'topology_info -a id={decided_by}', output: topology.rules, line: '{decided_by}'}
      volatile: [key, objects, decided_by, changed, vm_names, vm_count, repairs, repaired_with, decider, decision, places, place_kinds, decided_at]
    causes:
      split_by: decision

  - id: topology.disabled
    asserts: The routers, networks, firewalls and DHCP that running VMs use are enabled.
    guide: [G40]
    not_in_trace: true
    subjects: fleet.topology_problems
    subject: {kind: object, name: name, key: key}
    where: kind == 'disabled'
    # Only a warning, because somebody may have meant it.
    warns_when: problem != '' and len(vm_ports) > 0
    keeps: [vm_ports]
    message: *with_vms
    remedy: "{fix:remedy}"
    report:
      label: disabled routers and networks
      volatile: [changed, kind]
      proof: {output: topology.rest, line: '{key}'}
    explains:
      - {through: [stopped_connection], because: The same object stops the expected connection.}

  - id: topology.dead_ends
    asserts: The next hops of routers and of DHCP's routes exist, and so do the members of load balancers and the bindings of trunks.
    not_in_trace: true
    subjects: fleet.topology_problems
    subject: {kind: object, name: name, key: key}
    rests_on: [key, nodes, vm_ports]
    keeps: [sender]
    where: kind in ['dead_end', 'choice']
    warns_when: problem != '' and len(vm_ports) > 0 and kind == 'dead_end'
    info_when: problem != '' and len(vm_ports) > 0
    message: *with_vms
    remedy: "{fix:remedy}"
    report:
      label: routes that lead nowhere
      volatile: [changed, kind]
      proof: {output: topology.rules, line: '{key}'}
    explains:
      - {through: [stopped_connection], because: The same object stops the expected connection.}
