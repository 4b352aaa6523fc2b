---
# The commands that run on a Cassandra server.
commands:
  - id: cassandra.config
    label: Cassandra's configuration
    describes: The server's configuration and startup settings.
    groups: [cassandra]
    command: |
      find_service cassandra
      file=$(first_file "$service_root/etc/cassandra/cassandra.yaml" "$service_root/etc/cassandra/conf/cassandra.yaml")
      cat "$file" || exit 1
      echo
      section environment
      [ ! -r "${file%/*}/cassandra-env.sh" ] || cat "${file%/*}/cassandra-env.sh"
    cap: 262144
    redact: config
    scrub: [config_secrets, process_arguments]
    settings: [
      cluster_name, seeds, '*_address', '*_interface', native_transport_port, storage_port, start_native_transport,
      endpoint_snitch, seed_provider, JMX_PORT, MAX_HEAP_SIZE, HEAP_NEWSIZE, num_tokens, partitioner, data_file_directories,
      commitlog_directory
    ]

  - id: cassandra.native_handshake
    label: the test request to Cassandra
    describes: The response to a CQL OPTIONS request on the native port.
    groups: [cassandra]
    command: printf '\004\000\000\000\005\000\000\000\000' | say $(cassandra_at)
    timeout: 8    # longer than `say` waits for a connection
    cap: 65536
    redact: table

  # Before nodetool, which may use up the deadline on a starved server.
  - id: cassandra.log
    label: Cassandra's log
    describes: The server's recent errors, warnings and node-down messages; newest last.
    groups: [cassandra]
    command: |
      date '+%s %Y-%m-%d %H:%M:%S %z'
      find_service cassandra
      logs=$service_root/var/log/cassandra
      log_records 40000 'is now DOWN|messages were dropped' "$(first_file "$logs/system.log" "$logs/cassandra.log")"
    lane: slow
    timeout: 8
    cap: 98304
    only_for: [cassandra, nsdb, agent, api]
    redact: log
    scrub: [ini_secrets]

  - id: cassandra.nodetool_status
    label: nodetool status
    describes: The ring as this node sees it.
    groups: [cassandra]
    command: in_service cassandra nodetool status
    lane: slow
    java: true
    timeout: 15
    cap: 262144
    redact: java_tool

  - id: cassandra.nodetool_details
    label: nodetool's detailed report
    describes: Heap, uptime, thread pools and schema versions. Each query starts a JVM, so they only run together if there is memory.
    groups: [cassandra]
    command: |
      service_has cassandra nodetool || not_installed nodetool || exit
      query() { section "$1"; in_service cassandra nodetool "$1"; }
      if c_has_room 3
      then together 'query info' 'query tpstats' 'query describecluster'
      else query info; query tpstats; query describecluster
      fi
    lane: slow
    java: true
    timeout: 20
    cap: 131072
    only_for: [cassandra, nsdb]
    redact: java_tool

  - id: cassandra.compactions
    label: nodetool compactionstats
    describes: Pending and running compactions. Starts a JVM.
    groups: [cassandra]
    cost: heavy
    command: in_service cassandra nodetool compactionstats
    lane: slow
    java: true
    timeout: 15
    cap: 65536
    redact: java_tool
