---
# Settings that do not take effect.
checks:
  - id: zookeeper.config.timeout
    asserts: The server grants the session timeout that agents request.
    groups: [zookeeper]
    subjects: facts.zookeeper
    subject: {kind: server}
    skip_when: not serving or not known(limits)
    skip_reason: the server is not serving, or does not report its limits (conf)
    warns_when: limits.max_session_timeout_ms < limit('zookeeper_session_timeout_ms') / 3
    info_when: limits.max_session_timeout_ms < limit('zookeeper_session_timeout_ms')
    message: >-
      ZooKeeper expires sessions after {limits.max_session_timeout_ms} ms at most (maxSessionTimeout); agents request
      {limit('zookeeper_session_timeout_ms')} ms
    remedy: >-
      Set maxSessionTimeout={limit('zookeeper_session_timeout_ms')} in zoo.cfg on {host} (the default is 20 times tickTime), and restart one server at a
      time.
    report:
      label: short session timeouts
      proof: {output: zookeeper.config}
    causes:
      circumstantial: [limits.max_session_timeout_ms]
      settings: [limits.max_session_timeout_ms]
    explains:
      - through: [expired_sessions]
        because: With such a short timeout, any pause in the agent expires its session.

  - id: zookeeper.config.purge
    asserts: ZooKeeper's purge interval takes effect.
    groups: [zookeeper]
    subjects: facts.zookeeper
    subject: {kind: server}
    skip_when: autopurge == 'unset'
    skip_reason: zoo.cfg sets no purge interval
    warns_when: autopurge in ['off', 'overflows']
    info_when: autopurge != 'on'
    message:
      warn:
        - when: autopurge == 'off'
          text: ZooKeeper purges nothing with autopurge.purgeInterval={config.purge_interval}, so another job must delete its old files
        - autopurge.purgeInterval={config.purge_interval} overflows in ZooKeeper 3.10, so nothing is purged
      info: after an upgrade to 3.10, ZooKeeper will purge nothing with autopurge.purgeInterval={config.purge_interval}
    remedy: >-
      Set autopurge.purgeInterval to between 1 and 596 (hours) in zoo.cfg on {host}, and restart one server at a time. Each then deletes all but its
      newest snapshots (autopurge.snapRetainCount), and the topology's older history with them.
    report:
      label: old ZooKeeper files never purged
      proof: {output: zookeeper.config, line: purgeInterval}
