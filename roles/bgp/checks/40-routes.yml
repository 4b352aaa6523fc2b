---
# The prefixes that the gateways receive and announce.
checks:
  - id: bgp.prefixes
    asserts: The peer sends prefixes, and stays below the agent's limit.
    guide: [G38]
    subjects: fleet.bgp_peers
    subject: {kind: peer, name: address, key: key}
    keeps: [namespace]
    none_reason: no gateway has a BGP session
    skip_when: session.state != 'established'
    skip_reason: the session is not established
    # Without an agent, no peer has to send prefixes, and a full table is welcome.
    fails_when: >-
      by_agent and (session.prefixes_received >= limit('bgp_prefixes_fail')
      or (session.prefixes_received == 0 and known(session.policy_blocked) and session.policy_blocked and not fleet.outside.has_static_default))
    warns_when: >-
      (by_agent and session.prefixes_received < limit('bgp_prefixes_least') and not fleet.outside.has_static_default)
      or (by_agent and session.prefixes_received >= limit('bgp_prefixes_warn'))
      or (not by_agent and session.policy_blocked and session.prefixes_received == 0)
    fails_when_all:
      and: by_agent and session.prefixes_received == 0 and fleet.outside.sees_all_uplinks
      means: no BGP session brings a route, so nothing leaves the cloud
    info_when: session.prefixes_received < limit('bgp_prefixes_least')
    unknown_reason: bgpd did not report the prefixes of this session
    message:
      - when: session.policy_blocked
        text: "{session.prefixes_received} prefixes were received from {address}, because the session has no route policy (RFC 8212)"
      - when: session.prefixes_received == 0
        text: 0 prefixes were accepted from {address}, and the inbound {inbound_filter} denies the default route
      - "{session.prefixes_received} prefixes were received from {address}"
    remedy:
      fail: &prefixes
        - when: session.prefixes_received >= limit('bgp_prefixes_warn')
          text: >-
            Have router {address} (AS {session.remote_as}) announce fewer routes to {host}. The agent accepts at most {limit('bgp_prefixes_fail')} routes per
            peer.
        - when: session.policy_blocked
          text: >-
            Give the neighbours on {host} inbound and outbound route maps, or set 'no bgp ebgp-requires-policy'. Then enter 'clear ip
            bgp * soft' in vtysh: the setting alone changes nothing on a session that is up.
        - Permit the routes of {address} in {inbound_filter} in {namespace} on {host}. A filter that is not defined denies everything.
        - Check what router {address} (AS {session.remote_as}) announces to {host}.
      warn: *prefixes
    report:
      label: unexpected prefix counts
      caption: unexpected prefix count
      breaks: [outside]
      redundant: true
      proof:
        module: bgp_info -a query=bgp.routers[].peers[]
        look_for: the number of prefixes from {name}
        line: ^{name}
      picture: bgp_prefixes
    causes:
      effect: true
      group_by: key
    explains:
      - checks: [bgp.routes.advertised]
        join: same
        because: Without a policy, routes pass in neither direction.
        when: [{cause: session.policy_blocked, in: [true]}, {effect: outward.stage, in: [has_policy]}]
      - checks: [bgp.routes.default]
        join: peer
        because: The default route is among the prefixes that the peer does not announce.
      - {through: [no_way_out], from_warning: false, because: The edge router has no route to external hosts.}

  - id: bgp.routes.advertised
    asserts: The daemon announces the networks listed in NSDB, including floating IP ranges.
    guide: [G39]
    subjects: fleet.bgp_routers
    subject: {kind: namespace, name: namespace}
    none_reason: no gateway has a BGP namespace
    skip_when: daemons < 1
    skip_reason: no BGP daemon is running
    fails_when: wanted_from == 'nsdb' and len(missing_networks) > 0
    warns_when: len(missing_networks) > 0
    fails_when_all:
      and: fleet.outside.sees_all_uplinks
      means: no gateway announces all of its networks
    keeps: [outward.stage]
    message:
      - when: outward.stage == 'valid'
        text: >-
          {namespace} does not announce {missing_networks}: it is configured, but not valid, because the routing table has no such route
          (import-check)
      - when: outward.stage == 'chosen'
        text: "{namespace} does not announce {missing_networks}: it is valid, but the daemon prefers another path to it"
      - when: outward.stage == 'has_policy'
        text: "{namespace} does not announce {missing_networks}: its sessions have no outbound policy (RFC 8212)"
      - when: outward.stage == 'permitted'
        text: "{namespace} does not announce {missing_networks}: the outbound {outward.detail} denies it"
      - when: outward.stage == 'permitted'
        text: "{namespace} does not announce {missing_networks}: its outbound filter lets nothing through"
      - when: outward.stage == 'sent'
        text: "{namespace} does not announce {missing_networks}: it is the best path, but the daemon sends no prefix to any peer"
      - when: wanted_from == 'nsdb'
        text: "{namespace} does not announce {missing_networks}, which NSDB lists"
      - when: wanted_from == 'gateways'
        text: "{namespace} does not announce {missing_networks}, unlike the other gateways in its AS"
      - "{namespace} does not announce {missing_networks}, which its configuration lists"
    remedy:
      - when: outward.stage == 'valid' and by_agent
        text: Set 'no bgp network import-check' under 'router bgp {daemon.local_as}' in {namespace} on {host}, and in the daemon's startup file.
      - when: outward.stage == 'valid'
        text: Restore the route to {missing_networks} in {namespace} on {host}, or set 'no bgp network import-check' to announce it without one.
      - when: outward.stage == 'chosen'
        text: Find out who else announces {missing_networks} ('show ip bgp' in {namespace} on {host}). Filter that path, or lower its weight.
      - when: outward.stage == 'has_policy'
        text: >-
          Give the neighbours in {namespace} on {host} inbound and outbound route maps, or set 'no bgp ebgp-requires-policy'. Then enter 'clear ip bgp
          * soft' in vtysh: the setting alone changes nothing on a session that is up.
      - when: outward.stage == 'permitted'
        text: Permit {missing_networks} in {outward.detail} in {namespace} on {host}. A filter that is not defined denies everything.
      - when: outward.stage == 'permitted'
        text: Permit {missing_networks} in the outbound prefix list or route map on {host} ('show running-config').
      - when: outward.stage == 'sent'
        text: Enter 'clear ip bgp * soft' in vtysh in {namespace} on {host}. If nothing is sent then, look for a no-export community or an update delay.
      - when: outward.stage == 'configured' and by_agent
        text: >-
          The daemon's configuration lacks the network. Run `mm-ctl --unbind-port {uplink_port} && sleep 5 && mm-ctl --bind-port {uplink_port}
          {uplink}` on {host}, so that the agent configures it again. This interrupts the traffic through {uplink}.
      - when: outward.stage == 'configured'
        text: The daemon's configuration lacks the network. Restarting the agent on {host} rewrites it, and interrupts its traffic.
      - >-
        The network is missing from the BGP table of {namespace} on {host}. Look for a route map on its network statement, or for 'bgp network
        import-check' without a route to it ('show running-config').
    unknown_reason: the BGP table was only partly read, or neither NSDB nor another gateway shows what should be announced
    report:
      label: networks not announced
      needed_for: [outside]
      redundant: true
      proof:
        module: bgp_info -a query=bgp.routers[].[namespace,routes.own]
        look_for: no valid and best route to {missing_networks}, unless a filter holds it back
        output: bgp.routes
    causes:
      effect: true
    explains:
      - checks: [bgp.uplink.replies]
        join: all
        from_warning: true
        because: Replies from external hosts have no path into the cloud.
      - checks: [connectivity.gateway.outside]
        join: all
        because: The test packets for external hosts, and their replies, pass through the gateways.

  - id: bgp.routes.default
    asserts: The daemon has learned a default route, unless a static one leads out.
    guide: [G39]
    subjects: fleet.bgp_routers
    subject: {kind: namespace, name: namespace}
    none_reason: no gateway has a BGP namespace
    where: by_agent
    skip_when: daemons < 1 or established < 1
    skip_reason: no BGP daemon is running, or it has no established session
    warns_when: not has_default and limit('bgp_default_route_wanted') and not fleet.outside.has_static_default
    fails_when_all:
      and: fleet.outside.sees_all_uplinks
      means: no gateway has a default route, so VMs cannot reach the Internet
    message:
      - when: inward.stage == 'negotiated'
        text: "the daemon in {namespace} has no default route: peer {inward.detail} has not agreed to exchange IPv4 routes (NoNeg)"
      - when: inward.stage == 'permitted'
        text: "the daemon in {namespace} has no default route: the inbound {inward.detail} denies it"
      - when: inward.stage == 'steady'
        text: "the daemon in {namespace} has no default route: the one via {inward.detail} keeps flapping, and is dampened"
      - when: inward.stage == 'valid'
        text: "the daemon in {namespace} receives a default route, but it is invalid: its next hop {inward.detail} is unreachable"
      - when: inward.stage == 'chosen'
        text: the daemon in {namespace} receives a valid default route, but does not select it
      - "the daemon in {namespace} has no default route (established sessions: {established})"
    remedy:
      - when: inward.stage == 'negotiated'
        text: Have the operator of {inward.detail} activate the address family IPv4 unicast for {host}.
      - when: inward.stage == 'permitted'
        text: Permit 0.0.0.0/0 in {inward.detail} in {namespace} on {host}. A filter that is not defined denies everything.
      - when: inward.stage == 'steady'
        text: Ask the operator of {inward.detail} why the route flaps. Once it is steady, enter 'clear ip bgp dampening' in vtysh on {host}.
      - when: inward.stage == 'valid'
        text: >-
          Have the peer send its own address on the uplink as the next hop (next-hop-self). If {inward.detail} is that address, check that zebra is
          running in {namespace} on {host} and knows the uplink's subnet ('show ip nht').
      - when: inward.stage != 'in_table'
        text: See 'show ip bgp 0.0.0.0/0' in {namespace} on {host} for why the path is not selected.
      - Have the peers of {host} announce a default route. If VMs should only reach the announced networks, set bgp_default_route_wanted to false.
    unknown_reason: the BGP table was not read
    report:
      label: default routes not learned
      caption: default route not learned
      needed_for: [outside]
      proof:
        module: bgp_info -a query=bgp.routers[].[namespace,routes.default]
        look_for: no valid and best route in {name}
        output: bgp.routes
    causes:
      effect: true
    explains:
      - checks: [connectivity.gateway.outside]
        join: all
        because: The test packets for external hosts, and their replies, pass through the gateways.
