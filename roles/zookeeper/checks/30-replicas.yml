---
# Whether the servers keep up with their leader, and have the same data.
checks:
  - id: zookeeper.followers
    asserts: All followers are in sync with the leader.
    guide: [G44]
    subjects: fleet.ensemble
    subject: {kind: ensemble}
    none_reason: the run has no ZooKeeper server
    skip_when: voters < 2 or leader_count == 0
    skip_reason: there is no leader, or the server runs standalone
    warns_when: followers_synced < voters - 1
    keeps: [observers]
    message: the leader {leaders} has only {followers_synced} of {voters - 1} followers in sync
    remedy: Check the voters that are not serving. If all are, the leader's log names the follower that it dropped.
    unknown_reason: the leader did not report its followers (mntr)
    report:
      label: followers out of sync
      proof: {output: zookeeper.mntr, line: synced_followers}
    causes:
      effect: true
      members_from: zookeeper.process
      except_hosts: observers
    explains:
      - checks: [zookeeper.latency]
        join: server
        because: The leader waits for a majority on each write, so lagging followers slow it down.
        when: [{effect: status, in: [warn]}]

  - id: zookeeper.replica.data
    asserts: Servers that have applied the same transactions have the same data.
    subjects: fleet.zookeeper_replicas
    subject: {kind: server}
    none_reason: the run has no ZooKeeper server
    skip_when: not comparable and not (sampled_twice and progress == 'ahead')
    skip_reason: no other server was seen at the same transaction
    fails_when: differs_in in ['nodes', 'ephemeral nodes'] or progress == 'ahead'
    # ZooKeeper calls this size approximate.
    warns_when: differs_in != ''
    message:
      - when: progress == 'ahead'
        text: "ZooKeeper on {host} has transactions that its leader {leader} lacks: zxid {zxid}, against {leader_zxid}"
      - "ZooKeeper on {host} has other data than {twins} at the same zxid {zxid}: {amount} {differs_in}, against {usual_amount}"
    remedy: >-
      Back up the dataDir and dataLogDir of every server, and check that the others have the right data. Then stop ZooKeeper on {host}, which interrupts its
      clients, move version-2 out of its dataDir and dataLogDir, and start it again. It then fetches the leader's copy.
    report:
      label: ZooKeeper servers with other data
      compares_hosts: true
      caption: ZooKeeper data differs
      rate: true
      breaks: [changes]
      proof:
        module: zookeeper_info -a query=zookeeper.[nodes,ephemerals,zxid]
        look_for: counts of nodes that differ from those of the other servers
        line: ^(Zxid|Node count)
    causes:
      circumstantial: true
    explains:
      - checks: &stale_views [overlay.host.alive, agent.bindings.port_active, overlay.tunnel.destination, meta.inventory.matches]
        join: all
        because: The clients of this server see other hosts and ports than the rest.
        when: [{cause: status, in: [fail]}]

  - id: zookeeper.replica.progress
    asserts: The leader commits while requests wait, and the other servers apply what it has committed.
    subjects: fleet.zookeeper_replicas
    subject: {kind: server}
    none_reason: the run has no ZooKeeper server
    skip_when: not sampled_twice
    skip_reason: needs two samples of the server and of its leader
    fails_when: progress == 'stuck' or (progress == 'commits_nothing' and waiting >= limit('zookeeper_outstanding_warn'))
    warns_when: progress == 'behind'
    message:
      - when: progress == 'commits_nothing'
        text: "the ZooKeeper leader {host} commits nothing: its zxid stayed at {zxid} for {seconds:.0f} s, while {waiting} requests wait"
      - when: progress == 'stuck'
        text: "ZooKeeper on {host} serves old data: its zxid stayed at {zxid} for {seconds:.0f} s, and its leader {leader} is at {leader_zxid}"
      - "ZooKeeper on {host} lags: after {seconds:.0f} s it had not reached the zxid that its leader {leader} had before"
    remedy:
      fail: >-
        Save a thread dump of ZooKeeper on {host} (jstack), and check that the other servers are serving. Then run `service zookeeper restart` on
        {host}, which interrupts its clients; if it leads, another server takes over.
      warn: Run again. If it still lags, compare the disk, network and garbage collection of {host} with those of the other servers.
    report:
      label: ZooKeeper servers that stand still
      caption: ZooKeeper stalled
      rate: true
      breaks: [changes]
      proof:
        module: zookeeper_info -a query=zookeeper.zxid
        look_for: a zxid that stays the same when you repeat the command
        line: ^(Zxid|Outstanding)
    causes:
      effect: true
      circumstantial: true
    explains:
      - checks: [zookeeper.outstanding, zookeeper.latency, zookeeper.followers]
        join: server
        because: Requests wait until the server has applied the changes before them.
      - checks: [zookeeper.outstanding, zookeeper.latency, api.http, api.auth]
        join: all
        because: Every change waits for the leader.
        when: [{cause: progress, in: [commits_nothing]}]
      - checks: *stale_views
        join: all
        because: The clients of this server see no changes.
        when: [{cause: status, in: [fail]}]
      - through: [expired_sessions]
        because: Heartbeats wait behind the changes.
        when: [{cause: status, in: [fail]}]
