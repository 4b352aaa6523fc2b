---
# Edge routers.
report:    # the defaults for all files of this role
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
