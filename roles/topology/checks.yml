---
# The virtual topology, as far as hosts show whether it is right.
report:
  proof: {module: 'topology_info -a id={key}', group: api}
checks:
  - id: topology.router.state
    asserts: An edge router is up and has an AS number.
    guide: [G40]
    subjects: fleet.virtual_routers
    subject: {kind: router, name: name, key: key}
    none_reason: there are no virtual routers
    where: is_edge
    fails_when: not admin_up
    info_when: not known(asn) or asn == 0
    keeps: [key]
    message:
      fail: "router {name}, with ports on {hosts}, is administratively down{changed:aside}"
      info: "router {name}, with ports on {hosts}, has no AS number: it does not speak BGP"
    remedy:
      fail: "{fix:remedy}"
    report:
      note_clears: true
      label: disabled routers
      caption: router disabled
      needed_for: [outside]
      proof:
        look_for: admin_up is false
        output: topology.nsdb
        section: Router$
        line: '{key}'
      volatile: [changed]
      impact: gateway
    causes:
      other_hosts: hosts
    explains:
      - checks: [bgp.session, bgp.routes.advertised]
        join: port
        because: A disabled router does not run BGP.
      - {through: [stopped_connection], because: The same object stops the expected connection.}

  - id: topology.router.bgp
    asserts: An edge router that needs BGP for its default route has both an AS number and a peer.
    subjects: fleet.virtual_routers
    subject: {kind: router, name: name, key: key}
    none_reason: no edge router of 5.x is set up for BGP
    # Without any sign of BGP its routes are static, and topology.promises follows them.
    where: known(has_peers) and (has_peers or has_networks or (known(asn) and asn > 0))
    fails_when: not (has_peers and known(asn) and asn > 0) and not has_default
    message:
      - when: has_peers
        text: "router {name} has a BGP peer but no AS number, and no default route, so no traffic gets in or out{changed:aside}"
      - "router {name} has no BGP peer and no default route, so no traffic gets in or out{changed:aside}"
    remedy:
      - when: has_peers
        text: "Give it the AS number that its peers expect: `midonet-cli -e router {key} set asn NUMBER` on an API host."
      - when: not known(asn) or asn <= 0
        text: >-
          Give it an AS number, and the upstream router as a peer:
          `midonet-cli -e router {key} set asn NUMBER && midonet-cli -e router {key} add bgp-peer asn PEER_NUMBER address ADDRESS` on an API host.
      - "Add the upstream router as a peer: `midonet-cli -e router {key} add bgp-peer asn NUMBER address ADDRESS` on an API host."
    report:
      label: edge routers with half of BGP
      caption: BGP only partly configured
      needed_for: [outside]
      proof: {look_for: 'no asn, or no bgp_peers'}
      volatile: [changed]
      impact: gateway
    explains:
      - checks: [connectivity.gateway.outside]
        join: all
        because: The edge router has no route to external hosts.
      - checks: [topology.promises]
        join: all
        because: The edge router has no route to external hosts.
        when: [{match: key}, {effect: functions, contains_any: [outside]}]
      - {through: [stopped_connection], because: The same object stops the expected connection.}

  - id: topology.router.routes
    asserts: The default route that a router's gateways have learned is in NSDB.
    subjects: fleet.virtual_routers
    subject: {kind: router, name: name, key: key}
    none_reason: no virtual router with ports on gateways has an AS number
    where: is_edge and known(asn) and asn > 0
    skip_when: len(learnt_by) < 1 or not routes_offered
    skip_reason: no BGP daemon of this router has learned a default route, or the API does not list its routes
    fails_when: not has_default
    keeps: [key]
    message: "{learnt_by} learned a default route over BGP, but router {name} has none in NSDB, so VMs have no external connectivity"
    remedy: >-
      Search the agent log on {learnt_by} for RoutingHandler and max_bgp_peer_routes. Restarting the agent reinstalls the routes, but drops the
      session. As a workaround, add a static default route to router {key}.
    report:
      label: routes not installed
      breaks: [outside]
      proof:
        look_for: no route to 0.0.0.0/0
      impact: gateway
    causes:
      other_hosts: learnt_by
    explains:
      - {through: [stopped_connection], because: The same object stops the expected connection.}

  - id: topology.port.admin
    asserts: A router port that is bound to a host is up.
    guide: [G41]
    subjects: fleet.virtual_ports
    subject: {kind: port, name: interface, key: key}
    none_reason: there are no router ports
    where: bound
    fails_when: not admin_up
    keeps: [key]
    message: port {address} of router {router}, bound to {interface} on {host}, is administratively down{changed:aside}
    remedy: "{fix:remedy}"
    report:
      label: disabled ports
      caption: port disabled
      breaks: [outside]
      redundant: true
      proof:
        module: topology_info -a port={key}
        look_for: admin_up is false
        output: topology.nsdb
        section: Port$
        line: '{key}'
      volatile: [changed]
      impact: gateway
    explains:
      - checks: [bgp.uplink.plugged, agent.bindings.port_active]
        join: port
        because: A disabled port is inactive.
      - {through: [stopped_connection], because: The same object stops the expected connection.}

  - id: topology.port.vm_admin
    asserts: The port of a running VM is administratively up.
    guide: [G19]
    subjects: fleet.vm_ports
    subject: {kind: port, name: interface, key: key}
    rests_on: [key]
    none_reason: no bridge port is bound to a host of the run
    # A port that is down in Neutron too is its tenant's choice.
    fails_when: not admin_up and attached and not disabled_in_neutron
    warns_when: not admin_up and attached
    message:
      - "VM {vm} on {host} is cut off: its port is administratively down ({interface}, network {network}){changed:aside}"
      - "the VM behind {interface} on {host} is cut off: its port is administratively down (network {network}){changed:aside}"
    remedy: "{fix:remedy}"
    report:
      label: VMs on disabled ports
      caption: port disabled
      breaks: [tunnels, connections, outside, dhcp, metadata]
      proof: {module: 'topology_info -a port={key}', look_for: admin_up is false, output: topology.rest, line: '{key}'}
      volatile: [changed]
    explains:
      - {through: [stopped_connection], because: The same object stops the expected connection.}

  - id: topology.port.bound
    asserts: Each VM's port is bound to the host that the VM runs on.
    guide: [G19]
    subjects: fleet.taps
    subject: {kind: port, name: interface, key: key}
    rests_on: [key, bound_host]
    none_reason: no host has a tap for a known virtual port
    skip_when: not bound_here and (works_there or not carrier)
    skip_reason: no VM is attached here, or the VM is being migrated
    fails_when: not bound_here
    message:
      - when: bound
        text: the VM of port {key} runs on {host}, but its port is bound to {bound_host}{changed:aside}
      - the VM of port {key} runs on {host}, but its port is not bound{changed:aside}
    remedy:
      - when: nova_agrees
        text: >-
          Run `mm-ctl --bind-port {key} {interface}` on {host}, where Nova has the VM and is not moving it.
          A VM that booted offline may have given up DHCP.
      - >-
        Nova shows the VM as {in_nova}. If it should run on {host} and is not moving, run `mm-ctl --bind-port {key} {interface}` there;
        a VM that booted offline may have given up DHCP. If it belongs elsewhere, stop the leftover VM.
      - >-
        Check that the VM is not starting, stopping or migrating (openstack server show). If Nova has it on {host}, run
        `mm-ctl --bind-port {key} {interface}` there; a VM that booted offline may have given up DHCP. If Nova has it elsewhere, stop
        the leftover VM.
    report:
      label: wrong VM bindings
      caption: port not bound here
      breaks: [tunnels, connections, outside, dhcp, metadata]
      proof:
        module: topology_info -a port={key}
        look_for: the host that it is bound to, if any
        output: topology.nsdb
        section: Port$
        line: '{key}'
      volatile: [changed, in_nova, nova_agrees]
    explains:
      - checks: [overlay.tunnel.destination]
        join: pair
        because: Packets for the port go to a host that is not running its VM.
      - checks: [vm.tap.datapath, agent.bindings.port_active]
        join: port
        because: The agent only activates ports that are bound to its own host.
      - checks: [vm.tap.name, vm.guest.state]
        join: port
        because: The port is bound to a host that is not running its VM.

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
    keeps: [key, sender, function]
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
      label: intent violations in the topology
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
    keeps: [scope, definition]
    unknown_when: state == 'unknown'
    fails_when: state == 'broken'
    info_when: state == 'holds'
    message:
      fail: 'expectation "{name}" is broken in the simulation: {text}{changed:aside}{extent:aside}{scope:aside}'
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
      volatile: [key, objects, decided_by, changed]
    causes:
      split_by: name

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

  - id: topology.containers
    asserts: The containers of load balancers and VPNs have a host.
    not_in_trace: true
    subjects: fleet.container_scheduling
    subject: {kind: object, name: name}
    rests_on: [name]
    fails_when: len(unscheduled) > 0
    message: "no host runs the containers of {len(unscheduled)} of the VPNs and load balancers: {unscheduled}"
    remedy: "{fix:remedy}"
    report:
      label: containers without a host
      caption: no host for containers
      proof: {output: topology.nsdb, section: ServiceContainer$}
    explains:
      - checks: [topology.load_balancers, topology.vpns]
        join: all
        because: A VPN and a health monitor run in a container.
        when: [{effect: condition, in: [unscheduled]}]
      - checks: [api.log.errors]
        join: all
        because: The cluster logs its first attempts to find a host.
        when: [{effect: signature, in: [container_not_scheduled]}]

  - id: topology.load_balancers
    asserts: Each load balancer has a member that is up, and its health monitors run and are followed by all agents.
    not_in_trace: true
    subjects: fleet.load_balancers
    subject: {kind: object, name: name, key: key}
    rests_on: [key, condition]
    none_reason: the cloud has none
    fails_when: condition in ['unscheduled', 'fault']
    # Only a warning, because a tenant may have caused it.
    warns_when: condition in ['down', 'degraded']
    info_when: condition == 'uneven'
    keeps: [condition, vm_ports]
    message: "{description} {problem}"
    remedy: "{fix:remedy}"
    report:
      note_clears: true
      label: load balancers that lose connections
      caption: service does not run
      breaks: [balancers]
      proof: {output: topology.rules, line: '{key}'}
    explains:
      - checks: [api.log.errors]
        join: all
        because: The cluster logs its attempts to start a container.
        when: [{effect: signature, in: [container_failed]}]

  - id: topology.vpns
    asserts: The container of each VPN runs, and its tunnels are up.
    not_in_trace: true
    subjects: fleet.vpns
    subject: {kind: object, name: name, key: key}
    rests_on: [key, condition]
    none_reason: the cloud has none
    fails_when: condition in ['unscheduled', 'fault']
    # Only a warning, because a tenant may have caused it.
    warns_when: condition in ['down', 'degraded', 'silent']
    keeps: [condition, vm_ports]
    message: "{description} {problem}"
    remedy: "{fix:remedy}"
    report:
      label: VPNs that are down
      caption: service does not run
      breaks: [vpns]
      proof: {output: topology.rules, line: '{key}'}
    explains:
      - checks: [api.log.errors]
        join: all
        because: The cluster logs its attempts to start a container.
        when: [{effect: signature, in: [container_failed]}]

  - id: topology.peering.route
    asserts: The packets of each router peering are routed to the far site, and from there to its tunnel address.
    not_in_trace: true
    subjects: fleet.peering_tunnels
    subject: {kind: object, name: name, key: key}
    rests_on: [key, nodes, vm_ports]
    none_reason: &no_peering the cloud has no router peering
    fails_when: &cuts_off_vms problem != '' and len(vm_ports) > 0
    warns_when: problem != ''
    message: *with_vms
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

  - id: topology.pools
    asserts: Networks have a free IPv4 address for the next VM, router or floating IP.
    not_in_trace: true
    subjects: fleet.full_networks
    subject: {kind: object, name: kind}
    # Only a warning, because all that exists keeps working.
    warns_when: networks != ''
    keeps: [kind]
    message:
      - when: kind == 'external'
        text: no free IPv4 address is left in external {networks}, so a new floating IP or router gateway would fail
      - no free IPv4 address is left in tenant {networks}, so a new VM would fail there
    remedy:
      - when: kind == 'external'
        text: >-
          Widen the allocation pools, add a subnet, or have unused floating IPs released. `openstack floating ip list --network {first_id}`
          lists them all; the unused ones have no port.
      - If the owner needs more VMs, they can add a subnet or release unused ports. `openstack port list --network {first_id}` shows the ports.
    report:
      label: used-up address pools
      proof:
        module: topology_info -a id={first_id}
        look_for: the allocation pools
        output: topology.nsdb
        section: NeutronSubnet$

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
        look_for: how neutron and midonets_copy differ. An empty side lacks the object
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
