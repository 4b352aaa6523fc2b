---
# The objects in NSDB: whether all were read, can be decoded and agree with Neutron, and whether a test has left any.
checks:
  - id: topology.coverage
    asserts: The whole virtual topology was read.
    subjects: fleet.topology_coverage
    subject: {kind: fleet}
    rests_on: []
    unknown_when: not complete
    info_when: nsdb_failure != ''
    message:
      - "{reason}"
      - "the topology comes from the API, because no host could read NSDB: {nsdb_failure}"
    remedy:
      - when: has_broken_nodes
        text: Restore the nodes that topology.nodes names.
      - >-
        One host needs Python and a ZooKeeper server with a quorum: see topology.nsdb in the record. If time ran out, raise
        midonet_host_deadline. If a record of an older version lacks MAC or ARP tables, collect again.
    report:
      label: unread parts of the topology
      needed_for: [connections, outside, dhcp]
      proof: {module: topology_info -a query=topology.origin, output: topology.rules}

  - id: topology.nodes
    asserts: Each object in NSDB can be decoded, and the rules and routes that it lists exist.
    subjects: fleet.broken_nodes
    subject: {kind: object, name: name, key: key}
    rests_on: [key, missing]
    # These only report a state. Without any other, checks pass over its object, which must not look healthy.
    # A 5.6.0 agent gives up each port whose filter has a malformed rule.
    fails_when: key != '' and not (kind in ['TraceRequest', 'HostState', 'Interface', 'BgpStatus'])
    warns_when: key != ''
    message:
      - when: known(missing)
        text: "{kind} {name} in NSDB lists {missing}, which does not exist, so agents cannot load it"
      - "the node of {kind} {name} in NSDB is cut or malformed"
    remedy: >-
      MidoNet does not write such nodes. Find out who edited or restored ZooKeeper's data, and restore the node from a backup. Ports that an
      agent has given up meanwhile stay inactive until you bind them again.
    report:
      label: broken nodes in NSDB
      caption: broken node in NSDB
      breaks: [connections]
      proof: {module: topology_info -a query=topology.broken, output: topology.nsdb, line: '{key}'}
    explains:
      - checks: [overlay.datapath.bound_ports, vm.tap.datapath]
        join: all
        because: An agent gives up a port that it cannot load with all its rules.
        when: [{cause: kind, in: [Port, Chain, RuleList, Rule, IPAddrGroup]}]

  - id: topology.sync
    asserts: Neutron and MidoNet agree on networks, subnets, routers, ports, bindings, floating addresses and security groups.
    guide: [G26]
    subjects: fleet.neutron_differences
    subject: {kind: port, name: name, key: key}
    rests_on: [objects]
    fails_when: difference != '' and in_use
    warns_when: difference != ''
    keeps: [vm_ports, key]
    message:
      - when: vms != ''
        text: "{name} {difference}; VMs: {vms}"
      - "{name} {difference}"
    remedy: "{fix:remedy}"
    report:
      label: differences from Neutron
      caption: differs from Neutron
      breaks: [connections]
      proof:
        look_for: differences between the keys neutron and midonets_copy; if one is empty, the object is missing there
        output: topology.neutron
    causes:
      split_by: difference
    explains:
      - checks: [topology.port.vm_admin]
        join: port
        because: MidoNet missed the update that enabled the port.
      - checks: [topology.expectations]
        join: all
        because: MidoNet does not have the deciding object as Neutron has it.
        when: [{effect: has_drifted, in: [true]}, {match: objects}]

  - id: topology.test.left
    asserts: No connectivity test has left its objects in MidoNet.
    subjects: fleet.test_networks
    subject: {kind: network, name: name}
    none_reason: no other connectivity test has objects in MidoNet
    warns_when: expired_s > 0
    info_when: expired_s <= 0
    unknown_reason: it is unknown whether the test network has expired
    message:
      warn: >-
        a connectivity test that was cut short left its router, bridges and chain in MidoNet; their names begin with {name}, and they expired
        {expired_s:duration} ago
      info: "another connectivity test is running, or was cut short ({name}-…); its objects expire in {abs(expired_s):duration}"
    remedy: The next run of midonet.diagnostics.connectivity removes them once they have expired. They carry no traffic of VMs.
    report:
      label: test networks left behind
      proof: {module: topology_info -a query=topology.test_chains, output: topology.rest, section: /chains, line: '{name}'}
      volatile: [expired_s]
      note: true
