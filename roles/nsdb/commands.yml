---
# How a client of the network state database reaches it.
commands:
  - id: nsdb.sessions
    label: the list of ZooKeeper connections
    describes: Established connections to ZooKeeper (on any port for Java processes), with their owners.
    groups: [compute, gateway, api]
    command: |
      keep_ss_passive
      if command -v ss >/dev/null 2>&1
      then ss -tnp state established
      else netstat -tnp 2>/dev/null || netstat -tn
      fi | grep -E ':2181([^0-9]|$)|java'
      true
    cap: 131072
    redact: table

  - id: nsdb.zookeeper_connect
    label: the connection test to ZooKeeper
    describes: Whether each configured ZooKeeper server accepts a connection from here.
    groups: [compute, gateway, api]
    rounds: [2]
    needs: [zookeeper_servers]
    command: |
      for server in $zookeeper_servers; do
        connect "${server%:*}" "${server##*:}"
      done
    lane: slow
    timeout: 15
    cap: 16384
    redact: table

  - id: nsdb.cassandra_connect
    label: the connection test to Cassandra
    describes: Whether each configured Cassandra server accepts a connection from here.
    groups: [compute, gateway]
    rounds: [2]
    needs: [cassandra_servers]
    command: |
      for server in $cassandra_servers; do
        connect "${server%:*}" "${server##*:}"
      done
    lane: slow
    timeout: 15
    cap: 16384
    redact: table

  - id: nsdb.remote_probes
    label: the test requests from a client
    describes: Whether a server that did not respond on its own host responds to this host. Runs on one host for each such server.
    groups: [compute, gateway]
    rounds: [2]
    needs: [remote_probes]
    script: remote_probes.sh
    lane: slow
    timeout: 25
    cap: 16384
    redact: table
