---
# Whether each ZooKeeper server runs and responds.
report:    # the defaults for all files of this role
  proof: {module: zookeeper_info, group: zookeeper, output: zookeeper.srvr}
  impact: server
checks:
  - id: zookeeper.process
    asserts: ZooKeeper is running.
    guide: [G55]
    groups: [zookeeper]
    subjects: facts.zookeeper
    subject: {kind: server}
    fails_when: not running
    log: zookeeper
    message: ZooKeeper is not running on {host}
    remedy: Read the end of the ZooKeeper log on {host}, then run `service zookeeper start`.
    report:
      label: ZooKeeper stopped
      stops_service: true
      proof: {output: agent.processes, run: 'pgrep -lf [Q]uorumPeerMain || echo stopped'}
    causes:
      effect: true
      conclusive: true
      seen_directly: true
      ruled_out_by: [zookeeper.ruok, zookeeper.mode]
    explains:
      - checks: [zookeeper.ruok, zookeeper.mode, zookeeper.peer_ports]
        join: server
        because: The server is not running.
      - checks: [zookeeper.followers]
        join: server
        because: A stopped voter does not follow the leader.
      - checks: [nsdb.zookeeper.connect]
        join: server
        because: The server is not running, so its port refuses connections.
        when: [{effect: result, in: [refused]}]
      - checks: [zookeeper.quorum]
        join: server
        because: A stopped voter does not count towards the quorum.

  - id: zookeeper.config.files
    asserts: ZooKeeper's configuration files exist.
    guide: [G54]
    groups: [zookeeper]
    subjects: facts.files.needed
    subject: {kind: file, name: name}
    none_reason: no ZooKeeper files are needed here
    where: service == 'zookeeper'
    skip_when: not exists and facts.zookeeper.running
    skip_reason: the server is running with a configuration from another location
    fails_when: not exists
    message: "{host} has no {name} in /etc/zookeeper/conf, /etc/zookeeper or /opt/zookeeper/conf"
    remedy:
      - when: not any(one.service == 'zookeeper' for one in facts.files.found)
        text: "{host} has no log of ZooKeeper either. Install it with the {name} of another server, or take {host} out of the zookeeper group."
      - Restore {name} on {host} from another server, check the myid file in its dataDir, then start ZooKeeper.
    unknown_reason: a configuration directory is not readable
    report:
      label: missing ZooKeeper files
      proof:
        run: find -L /etc/zookeeper /opt/zookeeper/conf -name {name} -ls 2>&- | grep . || echo missing
        look_for: a missing or unreadable file
        output: zookeeper.config
    explains:
      - checks: [zookeeper.process]
        join: same
        because: The server does not start without its configuration.

  - id: zookeeper.ruok
    asserts: ZooKeeper responds to ruok with imok.
    guide: [G43]
    groups: [zookeeper]
    subjects: facts.zookeeper
    subject: {kind: server}
    skip_when: known(tls_only) and tls_only
    skip_reason: the server accepts only TLS
    fails_when: ruok not in ['imok', 'not_allowed'] and not (ruok in ['timeout', 'silent'] and known(serving) and serving)
    warns_when: serving and known(probe_failure)
    info_when: ruok != 'imok'
    message:
      fail:
        - when: ruok == 'silent'
          text: ZooKeeper returns an empty response to ruok
        - when: ruok == 'timeout'
          text: ZooKeeper does not respond to ruok in time
        - ZooKeeper refuses connections (ruok)
      warn: could not query ZooKeeper on {host}, because {probe_failure}; it does serve clients
      info:
        - when: ruok == 'not_allowed'
          text: ruok is not in the server's whitelist; its mode was checked instead
        - one ruok got no response, but the server responded to the next command and is serving
    log: zookeeper
    remedy:
      warn: Leave the server running. If this recurs, look on {host} for a firewall rule on lo, a port that differs from its settings, or long pauses.
      fail: >-
        Read the ZooKeeper log on {host}, and check that the other servers have a quorum. Then run `service zookeeper restart`, which interrupts the
        connections of this server's clients.
    report:
      note_clears: true
      label: ZooKeeper unresponsive
      stops_service: true
      rate: true
      proof:
        module: zookeeper_info -a query=zookeeper.ruok
        look_for: no imok
        output: zookeeper.ruok
    causes:
      effect: true
      ruled_out_by: [zookeeper.mode]
    explains:
      - checks: [zookeeper.mode]
        join: same
        because: An unresponsive server does not report its mode either.
      # Seen on ZooKeeper 3.4.8 when a signal stopped its process.
      - checks: [zookeeper.quorum]
        join: same
        because: An unresponsive voter is not serving.
        when: [{failed: zookeeper.mode, where: cause.host}]
      - checks: [nsdb.zookeeper.connect]
        join: server
        because: The listen queue of a hung server fills up.
        when: [{effect: result, in: [timeout]}]
