---
# The network state database as its clients see it.
report:
  proof: {module: nsdb_info, output: nsdb.sessions}
checks:
  - id: nsdb.zookeeper.connect
    asserts: The ZooKeeper server accepts a connection from the client.
    guide: [G24]
    subjects: fleet.zookeeper_clients
    subject: {kind: connection, name: server}
    none_reason: no client is configured with ZooKeeper servers
    suspects: {traffic: [zookeeper]}
    fails_when: result != 'open' and ((open == 0 and not probe_lost) or cut_off or path_lost)
    warns_when: result != 'open'
    unknown_reason: no connection to this server was tried, or the host has no tool to test it
    message: "cannot connect to {server}: {result} ({open} of {servers} servers accept connections)"
    remedy: &unconnected
      - when: result == 'refused' and tls_only
        text: The server on {peer} accepts only TLS. Give it a clientPort in zoo.cfg, or take it out of zookeeper_hosts on {host}.
      - when: listens_at != ''
        text: The server on {peer} listens on {listens_at}, not on {server}. Check its listen address and port against its clients' server list.
      - when: result == 'refused' and accepts_others
        text: Other hosts can connect, so look for a firewall rule that rejects connections from {host} to {server if peer == '' else peer}.
      - when: listens_at == ''
        text: The server listens on {server}, so look for a firewall rule that rejects connections from {host} to {peer}.
      - when: result == 'refused' and serves_itself
        text: >-
          The server on {server if peer == '' else peer} only accepts local connections. Check its listen address (`ss -ltn`) and look for a firewall
          rule that rejects {host}.
      - when: result == 'refused'
        text: Nothing is listening on {server if peer == '' else peer}. Check the address and port, and start the server there if it is stopped.
      - when: cut_off and serves_itself
        text: The server on {peer} responds locally, but no client reaches it. Check the firewalls and switch ACLs in front of {server}, and its routes.
      - when: result == 'unresolved'
        text: Correct the name {server} in the configuration on {host}, or make it resolve.
      - Check the route and firewalls from {host} to {server if peer == '' else peer}.
    report:
      stops_service: true
      label: ZooKeeper unreachable
      proof: {output: nsdb.zookeeper_connect, line: '{result}'}
    causes:
      effect: true
      needs_network: true
      per_path: {result: [timeout]}
      shows_partition: {rank: 3, values: {result: [timeout, unreachable]}}
      served_by: zookeeper.mode
      configured_in: zookeeper_hosts in midolman.conf
    explains:
      - checks: [nsdb.zookeeper.session, overlay.host.alive, agent.process.uptime, agent.process.midolman]
        join: same
        from_warning: true    # a server that is not serving may still accept connections
        because: The host cannot reach any ZooKeeper server, so its session expires and the agent shuts down.
        when: [{unanimous: cause.host}]
      # Seen on an API server in a rack that was cut off.
      - checks: [api.http]
        join: same
        from_warning: true
        because: The API stores everything in ZooKeeper, which its host cannot reach.
        when:
          - {unanimous: cause.host}
          - {any: [{effect: http_status, at_least: 500, or_missing: true}, {effect: reads_database, in: [false]}]}
      - checks: [nsdb.events.expired]
        join: same
        because: The host loses its session when it cannot reach any ZooKeeper server.
        when: [{unanimous: cause.host}]

  - id: nsdb.zookeeper.session
    asserts: The agent or API server is connected to ZooKeeper.
    guide: [G23]
    groups: [compute, gateway, api]
    subjects: facts.nsdb
    subject: {kind: host}
    # Exit codes that tell of another reason: see agent.process.uptime.
    skip_when: >-
      zookeeper_sessions < 1 and known(facts.agent.restarts_last_hour) and facts.agent.restarts_last_hour >= limit('agent_restarts_fail')
      and known(facts.agent.last_exit_code) and (facts.agent.last_exit_code in [1, 2, 113, 114, 115, 116] or 128 < facts.agent.last_exit_code < 160)
    skip_reason: the agent keeps restarting for another reason and was caught between restarts
    fails_when: zookeeper_sessions < 1
    log: agent
    message:
      - when: facts.agent.starting
        text: the agent on {host} is still starting, and waits for its first session with ZooKeeper
      - no process on {host} is connected to ZooKeeper
    remedy: Search the log of the agent or API on {host} for session errors, and the ZooKeeper logs for the address of {host}.
    report:
      label: NSDB sessions lost
      caption: NSDB session lost
      stops_service: true
      needed_for: [connections, changes]
      covered_by: [overlay.host.alive]
      proof:
        run: ss -tn state established dport = :2181
        look_for: no connection
    causes:
      effect: true
      needs_network: true
      per_path: true
    explains:
      # Seen on a real agent of 2015.06.
      - checks: [agent.process.started]
        join: same
        because: The agent does not finish starting before it has a session.
      # Seen on a real agent while ZooKeeper had no quorum.
      - checks: [overlay.datapath.lost]
        join: same
        because: An agent that waits for NSDB handles no packets.
      - checks: [agent.bindings.port_active]
        join: same
        because: A port is only active while its agent has a session.
      - checks: [zookeeper.clients_present]
        join: same
        because: An agent without a session is not in any server's client list.
      - checks: [overlay.host.alive, agent.process.uptime]
        join: same
        because: Without a session the host counts as dead, and the agent shuts down after its grace period.
      - checks: [bgp.session, bgp.session.stable]
        join: same
        because: The agent takes BGP down a few seconds after losing ZooKeeper.
      # After agent.router.bgp_zookeeper_holdtime.
      - checks: [bgp.process]
        join: same
        because: The agent stops its BGP daemons a few seconds after losing ZooKeeper.
      # After agent.router.bgp_zookeeper_holdtime.
      - checks: [bgp.namespace]
        join: same
        because: The agent removes the BGP namespaces along with the daemons.
      - checks: [nsdb.events.expired]
        join: same
        because: The event log records the lost session.
      - checks: [agent.metadata.proxy]
        join: same
        because: The agent starts its metadata proxy only after it has connected to ZooKeeper.
      - through: [idle_agent]
        from_warning: false
        because: The agent learns of new ports from ZooKeeper.

  - id: nsdb.events.expired
    asserts: The ZooKeeper session is stable.
    guide: [G54]
    groups: [compute, gateway, api]
    subjects: facts.nsdb
    subject: {kind: host}
    skip_when: not event_log and not (known(recent_disconnects) and recent_disconnects > limit('nsdb_disconnects_warn'))
    skip_reason: there is no event log
    suspects: {traffic: [zookeeper]}
    fails_when: known(recent_disconnects) and recent_disconnects > limit('nsdb_disconnects_warn')
    # One that was lost and is back is over.
    warns_when: >-
      events.last_age_s < limit('nsdb_events_recent_s') and (events.disconnects_last_hour >= limit('nsdb_disconnects_warn')
      or (events.expirations_last_hour > 0 and events.last != 'connected'))
    message:
      fail: the agent on {host} lost its ZooKeeper connection {recent_disconnects} times in 30 s, and meanwhile drops the packets that need NSDB
      warn: >-
        {host} lost its ZooKeeper connection {events.disconnects_last_hour} times within an hour (expired sessions:
        {events.expirations_last_hour}); last event: {events.last}, {events.last_age_s:.0f} s ago
    remedy:
      fail: >-
        Read why in /var/log/midolman/midolman.log on {host}, and in the log of ZooKeeper. If the connections are reset, look at NAT and
        connection tracking on {host} and on the way.
      warn: >-
        Compare the times in the event log on {host} with load peaks, garbage collection pauses, packet loss towards ZooKeeper and slow disks
        on the ZooKeeper servers.
    unknown_reason: the event log was not read
    report:
      label: unstable NSDB sessions
      caption: unstable NSDB session
      breaks: [connections, changes]
      rate: true
    causes:
      effect: true
      needs_network: true

  - id: nsdb.cassandra.connect
    asserts: The Cassandra server accepts a connection from the agent host.
    guide: [G25]
    subjects: fleet.cassandra_clients
    subject: {kind: connection, name: server}
    suspects: {traffic: [cassandra]}
    none_reason: no agent is configured for Cassandra
    fails_when: result != 'open' and (open == 0 or cut_off or path_lost)
    warns_when: result != 'open'
    unknown_reason: no connection to this server was tried, or the host has no tool to test it
    message: "cannot connect to {server}: {result} ({open} of {servers} servers accept connections)"
    remedy: *unconnected
    report:
      stops_service: true
      label: Cassandra unreachable
      proof: {output: nsdb.cassandra_connect, line: '{result}'}
    causes:
      effect: true
      needs_network: true
      per_path: {result: [timeout]}
      shows_partition: {rank: 4, values: {result: [timeout, unreachable]}}
      configured_in: cassandra.servers in mn-conf or midolman.conf
    explains:
      - checks: [agent.log.errors]
        join: same
        because: The agent logs each failed attempt to reach Cassandra; traffic is not affected.
        when: [{effect: signature, in: [cassandra_unreachable, cassandra_refuses]}]

  - id: nsdb.watch.session
    asserts: Clients stay connected to ZooKeeper throughout a watch.
    subjects: fleet.watched
    subject: {kind: host}
    where: kind == 'session'
    none_reason: no client of ZooKeeper was watched
    skip_when: not ever_good
    skip_reason: the host was never connected, which is a state that other checks report
    fails_when: times > 0
    message: "{host} loses its connection to ZooKeeper {pattern}{meanwhile}"
    remedy:
      - when: "'zookeeper' in alongside or 'quorum' in alongside"
        text: A ZooKeeper server failed at the same moments. Check it first.
      - Read the log of the agent or API on {host} for those times, and check for firewalls that reset connections to ZooKeeper.
    report:
      stops_service: true
      label: ZooKeeper connections that drop
      caption: ZooKeeper connection drops
      rate: true
      needed_for: [connections, changes]
      proof: {run: 'ss -tn state established', output: underlay.watch}
    causes:
      effect: true
    explains:
      - checks: [nsdb.zookeeper.session, nsdb.events.expired]
        join: same
        because: The connection to ZooKeeper keeps dropping.
