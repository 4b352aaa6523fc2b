---
# The requests and connections of clients, and the limits on them.
checks:
  - id: zookeeper.outstanding
    asserts: ZooKeeper has few outstanding requests.
    guide: [G44]
    groups: [zookeeper]
    subjects: facts.zookeeper
    subject: {kind: server}
    skip_when: not serving or (not known(outstanding_again) and outstanding < limit('zookeeper_outstanding_warn'))
    skip_reason: the server is not serving, or there is no second sample
    # For a moment many wait wherever agents start.
    fails_when: outstanding >= limit('zookeeper_outstanding_fail') and outstanding_again >= limit('zookeeper_outstanding_fail')
    warns_when: outstanding >= limit('zookeeper_outstanding_warn') and outstanding_again >= limit('zookeeper_outstanding_warn')
    message: ZooKeeper on {host} had {outstanding} requests outstanding, and {outstanding_again} at the second sample
    remedy: Check the transaction log disk and garbage collection on {host}, then look for a busy client in the output of cons.
    report:
      label: ZooKeeper backlog
      rate: true
      proof:
        module: zookeeper_info -a query=zookeeper.outstanding
        look_for: the number of waiting requests
        line: ^Outstanding
    causes:
      effect: true
    explains:
      - through: [expired_sessions]
        because: Sessions expire when the server is too slow.

  - id: zookeeper.clients_present
    asserts: The agent is a client of the ensemble.
    guide: [G44]
    subjects: fleet.zookeeper_members
    subject: {kind: host}
    none_reason: the run has no agent host, or no ZooKeeper server
    skip_when: not running or (known(uptime_s) and uptime_s < limit('zookeeper_client_grace_s')) or not fleet.ensemble.has_quorum
    skip_reason: no agent is running, or it has only just started, or the ensemble is not serving
    warns_when: not is_client
    message: the agent is running on {host}, but no ZooKeeper server has a connection from it
    remedy: >-
      Compare zookeeper_hosts in /etc/midolman/midolman.conf on {host} with the ensemble, and check where the agent connects: `ss -tnp dport = :2181`.
      If the host is behind NAT, waive this finding.
    unknown_reason: the servers' clients or the host's addresses are unknown
    report:
      label: agents not connected
      caption: not connected to ZooKeeper

  - id: zookeeper.latency
    asserts: ZooKeeper responds quickly.
    guide: [G44]
    groups: [zookeeper]
    subjects: facts.zookeeper
    subject: {kind: server}
    skip_when: not serving
    skip_reason: the server is not serving
    fails_when: current_latency_ms >= limit('zookeeper_latency_fail_ms')
    warns_when: current_latency_ms >= limit('zookeeper_latency_warn_ms')
    # Every write waits for the leader.
    fails_when_all:
      and: current_latency_ms >= limit('zookeeper_latency_fail_ms') and len(fleet.ensemble_states) > 1
      means: every ZooKeeper server is slow, so check the leader first
    message: requests to ZooKeeper take {current_latency_ms} ms
    unknown_reason: no request could be timed, and the average since the server's start does not show the current latency
    remedy: Check the transaction log disk (fsync warnings in the ZooKeeper log) and garbage collection on {host}.
    report:
      label: ZooKeeper slow
      rate: true
      proof:
        module: zookeeper_info -a query=zookeeper.current_latency_ms
        look_for: the milliseconds that a request takes
        output: zookeeper.request
    causes:
      effect: true
    explains:
      - checks: [zookeeper.outstanding]
        join: all
        because: Requests queue up on a slow server.
      - checks: [api.http]
        join: all
        because: The API waits for ZooKeeper on every request.
      - through: [expired_sessions]
        because: Sessions expire when the server is too slow.

  - id: zookeeper.connections
    asserts: No client is close to ZooKeeper's connection limit per address.
    guide: [G44]
    subjects: fleet.zookeeper_loads
    subject: {kind: server, peer: peer, key: client}
    none_reason: the run has no ZooKeeper server
    skip_when: not serving
    skip_reason: the server is not serving
    # Whoever is refused has all its connections; where the server does not tell them, its log does.
    fails_when: >-
      (limit > 0 and connections >= limit)
      or (not known(connections) and known(refused_age_s) and refused_age_s < limit('zookeeper_connections_recent_s'))
    warns_when: >-
      used_ratio >= limit('zookeeper_connections_warn_ratio')
      or (known(refused_age_s) and refused_age_s < limit('zookeeper_connections_recent_s'))
    unknown_reason: the server did not report its state or its connections
    message:
      - when: known(refused_age_s)
        text: "{client} is using {connections} of its {limit} allowed connections, and ZooKeeper recently refused more from one address"
      - "{client} is using {connections} of its {limit} allowed connections"
      - a client has used all of its connections, and ZooKeeper recently refused more
    remedy:
      - >-
        Find the program that opens them on {client} (`ss -tnp`) and stop it. If they are needed, raise maxClientCnxns in zoo.cfg and restart the
        servers one at a time.
      - Find the client in the ZooKeeper log and stop it. If it needs the connections, raise maxClientCnxns in zoo.cfg and restart the servers one at a time.
    report:
      merges_healthy: true
      label: clients at the connection limit
      proof:
        module: zookeeper_info -a query=zookeeper.clients
        look_for: many connections from {key}
        output: zookeeper.cons
        line: '/{client}:'
    causes:
      group_by: key
    explains:
      - checks: [nsdb.zookeeper.session]
        join: pair
        because: The server accepts no more connections from this client's address.
      - checks: [agent.process.uptime, overlay.host.alive, nsdb.events.expired, agent.bindings.port_active]
        join: pair
        because: The agent gets no session while other connections from its host use up the limit.
        when:
          - {cause: status, in: [fail]}
          - {effect: last_exit_code, in: [29], or_missing: true}

  - id: zookeeper.open_files
    asserts: ZooKeeper has file descriptors to spare.
    groups: [zookeeper]
    subjects: facts.zookeeper
    subject: {kind: server}
    skip_when: not serving or not known(max_open_files)
    skip_reason: the server is not serving, or does not report its file descriptors (mntr)
    fails_when: open_files >= max_open_files
    warns_when: open_files >= 0.95 * max_open_files
    message: ZooKeeper has {open_files} open files, and its limit is {max_open_files} file descriptors
    remedy: Look for a client that leaks connections to {host} (`ss -tn sport = :2181`), or raise the service's limit (LimitNOFILE) and restart it.
    report:
      stops_service: true
      label: exhausted file descriptors
      proof: {output: zookeeper.mntr, line: file_descriptor}
    causes:
      circumstantial: true
    explains:
      - through: [timeouts, expired_sessions, no_descriptors]
        because: A server without a free file descriptor accepts no connections.
