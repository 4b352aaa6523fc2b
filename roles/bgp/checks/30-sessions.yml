---
# BGP peers, and the sessions with them.
checks:
  - id: bgp.peer.address
    asserts: The BGP peer's address lies in the subnet of the uplink port.
    subjects: fleet.bgp_peers
    subject: {kind: peer, name: address, key: key}
    none_reason: no gateway has a BGP session
    where: by_agent
    fails_when: session.state not in ['established', 'idle_admin'] and not is_on_link
    keeps: [namespace]
    message: "BGP peer {address} lies outside the networks of {namespace} ({own_networks}), and the agent only peers with direct neighbours"
    remedy: Correct the peer's address, or the address and prefix length of the router's uplink port, in the API. The cabling of {host} is not at fault.
    unknown_reason: the addresses in the namespace were not read
    report:
      label: BGP peers outside the subnet
      caption: peer outside the subnet
      proof:
        run: ip -all netns exec ip -4 addr
        look_for: no subnet that holds {name}
        output: bgp.addresses
        line: 'inet '
    causes:
      circumstantial: true
      group_by: key
    explains:
      - checks: [bgp.neigh, bgp.session]
        join: peer
        because: The daemon has no path to an address outside its subnet.

  - id: bgp.neigh
    asserts: The BGP peer answers ARP.
    guide: [G35]
    subjects: fleet.bgp_peers
    subject: {kind: peer, name: address, key: key}
    none_reason: no gateway has a BGP session
    where: by_agent or known(session.neighbour_state)
    # An entry is missing whenever the daemon has sent nothing for a while, whether or not the peer would answer.
    skip_when: session.state == 'idle_admin' or (known(session.neighbour_state) and session.neighbour_state == 'absent')
    skip_reason: the session is administratively shut down, or the neighbour table has no entry for the peer
    # STALE, DELAY and PROBE are ordinary ageing.
    fails_when: session.neighbour_state in ['failed', 'incomplete']
    keeps: [namespace]
    message: "{address} does not answer ARP in {namespace}; neighbour state: {session.neighbour_state}"
    remedy: Check that router {address} is up and has that address, and the VLAN and switches between it and the uplink of {host}.
    unknown_reason: the neighbour table of the namespace was not read
    report:
      label: BGP peers not answering ARP
      caption: no ARP reply
      proof:
        # The table forgets a silent peer, so the ping makes the kernel ask. Its reply would go to the virtual router.
        run: ip netns exec {namespace} ping -qw4 {name}; ip netns exec {namespace} ip neigh show {name}
        look_for: FAILED or INCOMPLETE
        output: bgp.neighbours
        line: ^{name}
    causes:
      effect: true
      group_by: key
    explains:
      - checks: [bgp.session]
        join: peer
        because: The peer's MAC address is not resolved, so TCP cannot connect.

  - id: bgp.config
    asserts: The BGP daemon's AS numbers and neighbours match its configuration and NSDB.
    guide: [G37]
    subjects: fleet.bgp_routers
    subject: {kind: namespace, name: namespace}
    none_reason: no gateway has a BGP namespace
    skip_when: known(daemons) and daemons < 1
    skip_reason: no BGP daemon is running
    fails_when: >-
      (numbers_told and daemon.local_as != nsdb_as) or daemon.configured.local_as != daemon.local_as or len(other_as_peers) > 0 or len(lost_peers) > 0
      or (known(refused_as_peers) and len(refused_as_peers) > 0) or (known(listed_as_peers) and len(listed_as_peers) > 0)
    warns_when: len(unknown_peers) > 0
    message:
      fail:
        - when: len(lost_peers) > 0
          text: the BGP daemon in {namespace} has no IPv4 neighbour, but NSDB lists {lost_peers}
        - when: numbers_told and daemon.local_as != nsdb_as
          text: the BGP daemon runs as AS {daemon.local_as}, but NSDB has AS {nsdb_as}
        - when: daemon.configured.local_as != daemon.local_as
          text: the BGP daemon runs as AS {daemon.local_as}, but is configured as AS {daemon.configured.local_as}
        - when: len(other_as_peers) > 0
          text: the AS number in use for BGP peer {other_as_peers} differs from the configuration
        - when: by_agent and len(listed_as_peers) > 0
          text: the BGP daemon expects {as_mismatches}
        - when: len(refused_as_peers) > 0
          text: the session between AS {daemon.local_as} and BGP peer {refused_as_peers} is refused because the AS numbers don't match
        - the AS number in use for BGP peer {listed_as_peers} differs from the configuration
      warn: "these configured neighbours have no session: {unknown_peers}"
    remedy:
      - when: len(lost_peers) > 0
        text: Restart the agent on {host}, so that it configures the daemon again. This interrupts its traffic.
      - when: by_agent and known(listed_as_peers) and len(listed_as_peers) > 0
        text: >-
          If NSDB is right, run `mm-ctl --unbind-port {uplink_port} && sleep 5 && mm-ctl --bind-port {uplink_port} {uplink}` on {host}, so that the
          agent configures the daemon again. This interrupts the traffic through {uplink}. Otherwise correct the peer's AS number in the API.
      - when: by_agent and len(refused_as_peers) > 0
        text: >-
          Ask the operator of {refused_as_peers} which AS numbers that router uses and expects. Correct them there, or in MidoNet's API, from which
          the agent on {host} configures the daemon.
      - when: by_agent and numbers_told and daemon.local_as != nsdb_as
        text: >-
          If NSDB is right, run `mm-ctl --unbind-port {uplink_port} && sleep 5 && mm-ctl --bind-port {uplink_port} {uplink}` on {host}, so that the
          agent configures the daemon again. This interrupts the traffic through {uplink}. Otherwise correct the router's AS number in the API.
      - when: len(unknown_peers) > 0 and len(other_as_peers) == 0 and daemon.configured.local_as == daemon.local_as
        text: Check that {unknown_peers} has an AS number and is activated for IPv4 ('show running-config' in {namespace} on {host}).
      - when: by_agent
        text: Correct the AS number of the router or its peer in the API. The agent on {host} configures the daemon from there.
      - Correct the AS number on {host} (router bgp, neighbor … remote-as) or on its peer.
    unknown_reason: no virtual router has a port with an address in this namespace
    report:
      label: BGP misconfigured
      proof:
        module: bgp_info -a query=bgp.routers[].[peers,sessions][][]
        look_for: remote_as and local_as, and opens and notifications that grow without a new connection
        line: '^({other_as_peers}|{listed_as_peers}|{refused_as_peers})|local AS number'
    causes:
      conclusive: true
    explains:
      - checks: [bgp.session, bgp.routes.advertised]
        join: peer
        because: Peers whose AS numbers or addresses do not match refuse each other.
      # Both ends of a session can be hosts of the inventory.
      - checks: [bgp.session]
        join: pair
        because: Peers whose AS numbers do not match refuse each other.

  - id: bgp.session
    asserts: The BGP session is established.
    guide: [G38, G42]
    subjects: fleet.bgp_peers
    subject: {kind: peer, name: address, key: key}
    keeps: [namespace, down_reason, may_be_outage]
    none_reason: no gateway has a BGP session
    # After a start of the agent a session may need one connect-retry interval. Until then, nobody knows whether it will come up.
    fails_when: >-
      session.state not in ['established', 'idle_admin', 'restarting']
      and (not known(agent_uptime_s) or agent_uptime_s > limit('bgp_session_settle_s'))
    unknown_when: may_be_outage
    info_when: session.state == 'idle_admin'
    message:
      fail:
        - when: not by_agent
          text: >-
            the session with {address} (AS {session.remote_as}) in {namespace} has been down for {down_for} (state {session.state:words}),
            because {down_reason}
        - when: not by_agent
          text: the session with {address} (AS {session.remote_as}) in {namespace} is down (state {session.state:words}), because {down_reason}
        - when: not by_agent
          text: the session with {address} (AS {session.remote_as}) in {namespace} has been down for {down_for} (state {session.state:words})
        - when: not by_agent
          text: the session with {address} (AS {session.remote_as}) in {namespace} is down (state {session.state:words})
        - the session with {address} (AS {session.remote_as}) has been down for {down_for} (state {session.state:words}), because {down_reason}
        - the session with {address} (AS {session.remote_as}) is down (state {session.state:words}), because {down_reason}
        - the session with {address} (AS {session.remote_as}) has been down for {down_for} (state {session.state:words})
        - the session with {address} (AS {session.remote_as}) is down (state {session.state:words})
      unknown:
        - when: session.state == 'restarting'
          text: peer {address} (AS {session.remote_as}) is restarting; its routes stay in use until the peer is back or the restart timer expires
        - the session with {address} (AS {session.remote_as}) is not up yet (state {session.state:words}); the agent or BGP daemon has only just started
      info: the session with {address} is administratively shut down
    remedy:
      fail:
        - "{down_remedy} ({host}, {address})."
        - when: session.state in ['open_sent', 'open_confirm']
          text: "Compare AS numbers and the password on {host} and {address}: they refuse each other."
        - when: session.neighbour_state == 'reachable'
          text: >-
            Router {address} answers ARP, so the uplink of {host} works. Check that BGP is running on that router, and that no filter blocks TCP
            port 179.
        - Check the uplink of {host} and the peer {address}, which does not answer on TCP port 179.
      unknown: Check again in two minutes, or let smoke wait with midonet_wait.
    report:
      label: BGP sessions down
      caption: BGP session down
      needed_for: [outside]
      redundant: true
      proof:
        module: bgp_info -a query=bgp.routers[].sessions[]
        look_for: the state and last reset of {name}
        line: ^{name}
      picture: bgp_sessions
    causes:
      effect: true
      group_by: key
    explains:
      - checks: [bgp.uplink.delivery]
        join: same
        because: Routes still lead to an uplink whose peer is gone.
      - checks: [bgp.prefixes, bgp.routes.default]
        join: peer
        because: Without a session nothing is received.
      - checks: [bgp.session.stable]
        join: peer
        because: The session is currently down.
      - checks: [bgp.redundancy]
        join: peer
        because: Each lost session removes one path to external hosts.
      - checks: [connectivity.gateway.outside]
        join: all
        because: The test packets for external hosts, and their replies, pass through the gateways.

  - id: bgp.session.stable
    asserts: The BGP session is stable.
    guide: [G42]
    subjects: fleet.bgp_peers
    subject: {kind: peer, name: address, key: key}
    keeps: [namespace]
    none_reason: no gateway has a BGP session
    skip_when: session.state != 'established'
    skip_reason: the session is not established
    # Drops are counted since the daemon's start. A session that has outlasted the interval of that rate has stopped flapping.
    fails_when: >-
      drops >= 3 and drops * 3600 >= limit('bgp_session_drops_per_hour') * max(agent_uptime_s, 3600)
      and session.uptime_s * limit('bgp_session_drops_per_hour') < 3600
    warns_when: session.uptime_s < limit('bgp_session_young_s') and agent_uptime_s > 3600
    # The daemon counts drops but not their times. One restart of the upstream router also makes all sessions young.
    fails_when_all:
      and: drops >= limit('bgp_session_drops_many') and fleet.outside.sees_all_uplinks
      means: every BGP session is flapping
    message:
      fail:
        - "the session with {address} was lost {drops} times in {agent_uptime_s / 3600:.1f} h; last reset: {last_reset_reason}"
        - the session with {address} was lost {drops} times in {agent_uptime_s / 3600:.1f} h
      warn:
        - when: drops >= 3
          text: "the session with {address} is only {session.uptime_s / 60:.0f} min old, and was lost {drops} times; last reset: {last_reset_reason}"
        - when: drops >= 3
          text: the session with {address} is only {session.uptime_s / 60:.0f} min old, and was lost {drops} times
        - "the session with {address} is only {session.uptime_s / 60:.0f} min old; last reset: {last_reset_reason}"
        - the session with {address} is only {session.uptime_s / 60:.0f} min old
    remedy:
      fail: Read the daemon's log ({namespace} on {host}). Expired hold timers point to a lossy uplink; resets by the peer point to router {address}.
      warn: Read the daemon's log ({namespace} on {host}) and check again in ten minutes.
    unknown_reason: the daemon did not report how often the session was lost
    report:
      label: flapping BGP sessions
      caption: BGP session flapping
      redundant: true
      breaks: [outside]
      rate: true
      proof:
        module: bgp_info -a query=bgp.routers[].sessions[]
        look_for: the dropped connections and last reset of {name}
        line: ^{name}
    causes:
      effect: true
