---
# The network state database as its clients see it.
proof: {module: nsdb_info, output: nsdb.sessions}
checks:
  - id: nsdb.zookeeper.connect
    label: ZooKeeper unreachable
    asserts: The ZooKeeper server accepts a connection from the client.
    layer: simulation
    effect: true
    guide: [G24]
    subjects: fleet.zookeeper_clients
    subject: {kind: connection, name: server}
    none_reason: no client is configured with ZooKeeper servers
    fails_when: result != 'open' and (open == 0 or cut_off)
    warns_when: result != 'open'
    unknown_reason: no connection to this server was tried, or the host has no tool to test it
    message: "cannot connect to {server}: {result} ({open} of {servers} servers accept connections)"
    remedy: &unconnected
      - when: result == 'refused' and accepts_others
        text: Other hosts can connect, so look for a firewall rule that rejects connections from {host} to {server if peer == '' else peer}.
      - when: result == 'refused' and serves_itself
        text: >-
          The server on {server if peer == '' else peer} only accepts local connections. Check its listen address (`ss -ltn`) and look for a firewall
          rule that rejects {host}.
      - when: result == 'refused'
        text: Nothing is listening on {server if peer == '' else peer}, so start the server there.
      - when: cut_off and serves_itself
        text: The server on {peer} answers locally, but no client reaches it. Check the firewalls and switch ACLs in front of {server}, and its routes.
      - when: result == 'unresolved'
        text: Correct the name {server} in the configuration on {host}, or make it resolve.
      - Check the route and firewalls from {host} to {server if peer == '' else peer}.
    proof: {output: nsdb.zookeeper_connect, line: '{result}'}

  - id: nsdb.zookeeper.session
    label: NSDB sessions lost
    asserts: The agent or API server is connected to ZooKeeper.
    layer: simulation
    effect: true
    essential: true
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
    remedy: If the process is running and the servers accept connections, search its log for session errors and check the quorum.
    proof:
      run: ss -tn state established dport = :2181
      look_for: no connection

  - id: nsdb.events.expired
    label: unstable NSDB sessions
    asserts: The ZooKeeper session is stable.
    layer: simulation
    rate: true
    effect: true
    guide: [G54]
    groups: [compute, gateway, api]
    subjects: facts.nsdb
    subject: {kind: host}
    skip_when: not event_log
    skip_reason: there is no event log
    # One that was lost and is back is over.
    warns_when: >-
      events.last_age_s < limit('nsdb_events_recent_s') and (events.disconnects_last_hour >= limit('nsdb_disconnects_warn')
      or (events.expirations_last_hour > 0 and events.last != 'connected'))
    message: >-
      {host} lost its ZooKeeper connection {events.disconnects_last_hour} times within an hour (expired sessions: {events.expirations_last_hour});
      last event: {events.last}, {events.last_age_s:.0f} s ago
    remedy: >-
      Compare the times in the event log on {host} with load peaks, garbage collection pauses, packet loss towards ZooKeeper and slow disks on the
      ZooKeeper servers.
    unknown_reason: the event log was not read

  - id: nsdb.cassandra.connect
    label: Cassandra unreachable
    asserts: The Cassandra server accepts a connection from the agent host.
    layer: simulation
    effect: true
    guide: [G25]
    subjects: fleet.cassandra_clients
    subject: {kind: connection, name: server}
    none_reason: no agent is configured for Cassandra
    fails_when: result != 'open' and (open == 0 or cut_off)
    warns_when: result != 'open'
    unknown_reason: no connection to this server was tried, or the host has no tool to test it
    message: "cannot connect to {server}: {result} ({open} of {servers} servers accept connections)"
    remedy: *unconnected
    proof: {output: nsdb.cassandra_connect, line: '{result}'}

  - id: nsdb.watch.session
    label: ZooKeeper connections that drop
    asserts: Clients stay connected to ZooKeeper throughout a watch.
    layer: simulation
    rate: true
    essential: true
    effect: true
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
    proof: {run: 'ss -tn state established', output: underlay.watch}
