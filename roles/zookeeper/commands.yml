---
# The commands that run on a ZooKeeper server. Only words that change nothing and cost little are ever sent.
commands:
  - id: zookeeper.config
    label: ZooKeeper's configuration
    describes: zoo.cfg and myid.
    groups: [zookeeper]
    # With reconfigEnabled ZooKeeper moves the list of servers to a file of its own.
    command: |
      file=$(zookeeper_config)
      find_service zookeeper
      cat "$file"
      echo
      servers=$(zookeeper_setting dynamicConfigFile "$file")
      [ -z "$servers" ] || cat "$service_root$servers"
      echo
      section myid
      cat "$service_root$(zookeeper_setting dataDir "$file")/myid"
    cap: 65536
    redact: config
    scrub: [config_secrets]
    settings: [
      'server.*', 'clientPort*', 'secureClientPort*', dataDir, dataLogDir, tickTime, initLimit, syncLimit, maxClientCnxns,
      '*SessionTimeout', '4lw.*', leaderServes, peerType, 'group.*', 'weight.*', 'autopurge.*', dynamicConfigFile, reconfigEnabled,
      standaloneEnabled, quorumListenOnAllIPs, sessionRequireClientSASLAuth, enforce.auth.enabled, 'localSessions*', syncEnabled,
      snapshot.compression.method
    ]

  - id: zookeeper.ruok
    label: ZooKeeper's ruok command
    describes: The response to "ruok".
    groups: [zookeeper]
    command: printf ruok | say $(zookeeper_at)
    cap: 4096
    redact: table

  - id: zookeeper.srvr
    label: ZooKeeper's srvr command
    describes: Version, mode, latency and transaction number.
    groups: [zookeeper]
    command: printf srvr | say $(zookeeper_at)
    rounds: [1, 2]
    cap: 65536
    redact: table

  - id: zookeeper.mntr
    label: ZooKeeper's mntr command
    describes: The server's metrics.
    groups: [zookeeper]
    command: printf mntr | say $(zookeeper_at)
    cap: 131072
    redact: table

  - id: zookeeper.isro
    label: ZooKeeper's isro command
    describes: Whether the server accepts writes.
    groups: [zookeeper]
    command: printf isro | say $(zookeeper_at)
    cap: 4096
    redact: table

  - id: zookeeper.cons
    label: ZooKeeper's cons command
    describes: Connected clients and their queues.
    groups: [zookeeper]
    command: printf cons | say $(zookeeper_at)
    cap: 1048576
    redact: table

  - id: zookeeper.conf
    label: ZooKeeper's conf command
    describes: The server's effective limits.
    groups: [zookeeper]
    command: printf conf | say $(zookeeper_at)
    cap: 16384
    redact: table

  - id: zookeeper.request
    label: the timed request to ZooKeeper
    describes: How long the server takes to open a session. Opens and closes up to three, if the host has Python.
    groups: [zookeeper]
    command: |
      find_python 2>/dev/null || exit 0
      ZOO_CFG=$(zookeeper_config 2>/dev/null)
      export ZOO_CFG
      run_python "$(include time_request.py)" "$(zookeeper_at)"
    priority: normal
    timeout: 8
    cap: 4096
    redact: table

  - id: zookeeper.peers
    label: the connection test to election ports
    describes: Whether the other servers accept connections on their election ports.
    groups: [zookeeper]
    rounds: [2]
    needs: [zookeeper_peers]
    command: |
      for server in $zookeeper_peers; do
        connect "${server%:*}" "${server##*:}"
      done
    lane: slow
    timeout: 15
    cap: 16384
    redact: table

  - id: zookeeper.tree
    label: the listing of ZooKeeper's tree
    describes: >-
      The top-level znodes and those under MidoNet's root, in hexadecimal. Opens a short read-only session.
    groups: [zookeeper]
    cost: heavy
    script: tree.sh
    lane: slow
    timeout: 10
    cap: 262144
    redact: table

  - id: zookeeper.log
    label: ZooKeeper's log
    describes: The server's recent errors and warnings, newest last.
    groups: [zookeeper]
    command: |
      date '+%s %Y-%m-%d %H:%M:%S %z'
      find_service zookeeper
      logs=$service_root/var/log/zookeeper
      log_records 40000 'Refusing session' "$logs"/zookeeper*.log "$logs"/zookeeper*.out
    lane: slow
    timeout: 8
    cap: 98304
    only_for: [zookeeper, nsdb, agent, api]
    redact: log
    scrub: [ini_secrets]
