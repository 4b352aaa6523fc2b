---
# ZooKeeper's log.
checks:
  - id: zookeeper.log.errors
    asserts: ZooKeeper's log is free of recurring warnings and errors.
    guide: [G54]
    subjects: fleet.log_messages
    subject: {kind: server, name: name}
    none_reason: the run has no ZooKeeper server
    where: service == 'zookeeper'
    skip_when: not kept
    skip_reason: there is no log in the default location
    fails_when: weight == 'lost'
    warns_when: weight == 'unexplained'
    unknown_when: weight == 'lasting'
    # Agents that lost their session to a slow disk may still be down.
    info_when: weight == 'context' and (age_s < limit('zookeeper_log_recent_s') or signature == 'zookeeper_slow_disk')
    keeps: [signature, other_host, exception, remedy, may_be_outage]
    message: ["{account}: {message}; {exception}", "{account}: {message}"]
    remedy:
      - "{remedy}"
      - >-
        Read /var/log/zookeeper on {host} around that time. "Cannot open channel" points to another server or the network, disk errors to
        dataDir or dataLogDir, and load errors to this server's copy of the data.
    unknown_reason: the log was not read
    report:
      note_clears: true
      label: ZooKeeper log errors
      merges_healthy: true
      proof:
        run: grep -sh -e WARN -e ERROR /var/log/zookeeper/zookeeper.log /var/log/zookeeper/*.out | tail -n 20
        look_for: the same message, again and again
        output: zookeeper.log
        line: '{message}'
    causes:
      effect: true
      circumstantial: [message, exception]
      from_log: true
    explains:
      - checks: [zookeeper.latency, zookeeper.outstanding, zookeeper.followers, zookeeper.replica.progress]
        join: all
        from_warning: true
        because: ZooKeeper writes each change to disk before replying.
        when: [{cause: signature, in: [zookeeper_slow_disk]}]
      - through: [expired_sessions]
        because: Sessions end when the server waits for its disk, or rejects a request as too large.
        when: [{cause: signature, in: [zookeeper_slow_disk, zookeeper_frame_too_long]}]
      - checks: [zookeeper.ruok, zookeeper.mode]
        join: same
        from_warning: true
        because: A server that waits too long for its disk drops out of the ensemble.
        when: [{cause: signature, in: [zookeeper_slow_disk]}]
