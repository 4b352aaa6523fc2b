---
# The BGP daemons of the gateways, each in the namespace that the agent made for it. In all files of this role, where by_agent is false,
# the host has no agent and speaks BGP with its own FRR or Quagga: nothing is compared with NSDB then, and "namespace" is a VRF.
checks:
  - id: bgp.namespace
    asserts: The gateway has a namespace for each of its BGP uplinks.
    guide: [G31, G53]
    subjects: fleet.gateways
    subject: {kind: host}
    rests_on: []
    none_reason: the run has no gateway
    skip_when: not numbers_told
    skip_reason: this MidoNet version does not list which routers use BGP
    fails_when: namespaces < bgp_uplinks
    warns_when: namespaces > bgp_uplinks
    unknown_reason: the gateway's BGP uplinks or namespaces are unknown
    message: the number of BGP namespaces ({namespaces}) does not match the number of BGP uplinks ({bgp_uplinks})
    remedy:
      fail: Search the agent log on {host} for RoutingHandler. The agent creates the namespace once the uplink is up and active.
      warn: A leftover namespace is harmless. The agent on {host} removes it when it next starts.
    report:
      label: BGP namespace mismatches
      caption: BGP namespace mismatch
      redundant: true
      breaks: [outside]
      proof:
        run: ip netns list
        look_for: no namespace for the uplink
        output: bgp.namespaces
    causes:
      effect: true
      ruled_out_by: [bgp.process]
    explains:
      - checks: [bgp.process, bgp.ns.link, bgp.listen]
        join: port
        because: The daemon and its links live in this namespace.
      # A real agent removes the namespace when it is stopped.
      - checks: [bgp.redundancy]
        join: all
        because: A gateway without its BGP namespace has no session.

  - id: bgp.log.errors
    asserts: The BGP daemons' logs are free of recurring warnings and errors.
    subjects: fleet.log_messages
    subject: {kind: program, name: name}
    none_reason: no gateway speaks BGP
    where: service == 'bgp'
    skip_when: not kept
    skip_reason: there is no log in the default location
    fails_when: weight == 'lost'
    warns_when: weight == 'unexplained'
    info_when: weight == 'context' and age_s < limit('bgp_log_recent_s')
    keeps: [signature, other_host, exception, remedy]
    message: ["{account}: {message}; {exception}", "{account}: {message}"]
    remedy:
      - "{remedy}"
      - >-
        Read bgpd.log in /var/log/midolman/quagga.*, /var/log/quagga or /var/log/frr on {host} from where the message first appears.
    unknown_reason: the log was not read
    report:
      note_clears: true
      stops_service: true
      label: BGP log errors
      merges_healthy: true
      proof: {output: bgp.log, line: '{message}'}
    causes:
      effect: true
      from_log: true

  - id: bgp.process
    asserts: One BGP daemon is running in the namespace.
    guide: [G32]
    subjects: fleet.bgp_routers
    subject: {kind: namespace, name: namespace}
    none_reason: no gateway has a BGP namespace
    fails_when: daemons < 1 or hangs or (by_agent and known(daemon.has_router) and not daemon.has_router)
    warns_when: daemons > 1
    log: bgp
    unknown_reason: the state of the BGP daemons in the namespace is unknown
    message:
      fail:
        - when: daemons < 1
          text: no BGP daemon is running in {namespace}
        - when: hangs
          text: the BGP daemon in {namespace} does not respond, and NSDB has neither a session nor a route from it
        - the BGP daemon in {namespace} has no AS number or peers
      warn: several BGP daemons are running in {namespace}
    remedy:
      - when: by_agent and daemons < 1 and generation == 'legacy'
        text: >-
          This release of the agent never restarts the daemon. Run
          `mm-ctl --unbind-port {uplink_port} && sleep 5 && mm-ctl --bind-port {uplink_port} {uplink}` on {host}. This interrupts the traffic through
          {uplink} until the session is back.
      - when: by_agent and daemons < 1 and generation == 'v5'
        text: The agent restarts the daemon within seconds, so it must be failing as it starts. Search the agent log on {host} for bgpd.
      - when: by_agent and daemons < 1
        text: >-
          Search the agent log on {host} for bgpd. Up to 2015.06 the agent never restarts the daemon: unbind the uplink's port and bind it again,
          which interrupts its traffic.
      - when: daemons > 1
        text: Find the older bgpd of {namespace} on {host} with `pgrep -a bgpd`, and stop it. This interrupts the sessions that it holds.
      - when: by_agent
        text: >-
          Search the agent log on {host} for bgpd or vtysh errors, then restart the agent to reconfigure the daemon. This interrupts its traffic, so
          check first that another gateway can take it.
      - Check that /etc/frr/daemons on {host} has bgpd=yes, then restart FRR or Quagga. This interrupts all of its routing protocols.
    report:
      label: BGP daemon problems
      caption: BGP daemon problem
      redundant: true
      breaks: [outside]
      proof:
        run: pgrep -a bgpd || echo stopped
        look_for: no bgpd for {name}
        output: bgp.namespaces
    causes:
      effect: true
      seen_directly: true
      ruled_out_by: [bgp.session]
    explains:
      - checks: [bgp.session, bgp.prefixes, bgp.listen]
        join: port
        because: No BGP daemon is running.
      # Direct, because sessions cannot be checked without the daemon.
      - checks: [bgp.redundancy]
        join: server
        because: A gateway without a daemon has no session.
      # Both ends of a session can be hosts of the inventory.
      - checks: [bgp.session]
        join: pair
        because: No BGP daemon is running at the other end.

  - id: bgp.listen
    asserts: The BGP daemon listens for its peers.
    guide: [G33]
    subjects: fleet.bgp_routers
    subject: {kind: namespace, name: namespace}
    none_reason: no gateway has a BGP namespace
    # Without an agent, a daemon may be told not to listen, and calls its peers.
    skip_when: daemons < 1 or (known(daemon.has_router) and not daemon.has_router) or (not by_agent and established > 0)
    skip_reason: no configured BGP daemon is running, or it already has established sessions
    fails_when: not listens
    message: the BGP daemon in {namespace} is not listening on TCP port 179
    remedy:
      - when: by_agent
        text: Find the reason in the daemon's log ({namespace} on {host}). Restarting the agent restarts the daemon, and interrupts traffic.
      - Find the reason in the daemon's log ({namespace} on {host}).
    unknown_reason: the namespace's listening ports were not read
    report:
      label: BGP not listening
      proof:
        run: ip netns exec {name} ss -ltn
        look_for: no listener on port 179
    causes:
      effect: true
    explains:
      - checks: [bgp.session]
        join: port
        because: Nothing accepts the peer's connections.

  - id: bgp.ns.link
    asserts: The agent's interfaces in the namespace are up and have addresses.
    guide: [G34]
    subjects: fleet.bgp_routers
    subject: {kind: namespace, name: namespace}
    none_reason: no gateway has a BGP namespace
    where: by_agent
    # The kernel puts gre0, gretap0 and erspan0 into every namespace, all down. They carry nothing and are not counted.
    fails_when: cut_off or len(links_down) > 0
    unknown_reason: the interfaces in the namespace were not read
    message:
      - when: links < 1
        text: "{namespace} has no interface that leads to the uplink"
      - when: len(links_down) > 0
        text: "{namespace} has interfaces that are down: {links_down}"
      - no interface in {namespace} has an address for BGP sessions
    remedy:
      - when: len(links_down) == 1
        text: Run `ip netns exec {namespace} ip link set {links_down} up` on {host}.
      - >-
        Restart the agent on {host} to recreate the interfaces in {namespace}. This interrupts its traffic, so check first that another gateway can
        take it.
    report:
      label: BGP links down
      caption: BGP link down
      proof:
        run: ip netns exec {name} ip link
        look_for: an interface that is DOWN
        output: bgp.links
        line: '^\d+: {links_down}'
    causes:
      ruled_out_by: [bgp.session]
    explains:
      - checks: [bgp.peer.address]
        join: port
        because: The namespace has lost its address on the uplink.
      - checks: [bgp.neigh, bgp.session]
        join: port
        because: The namespace is cut off from the uplink.
        when: [{cause: cut_off, in: [true], or_missing: true}]
