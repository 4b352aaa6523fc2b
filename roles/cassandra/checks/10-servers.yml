---
# Cassandra servers, where the cloud has them. Agents write flow state there up to 5.2.0, and later only with legacy_push_state.
# If none does, no function needs these checks.
report:
  proof: {module: cassandra_info, group: cassandra}
  impact: server
checks:
  - id: cassandra.process
    asserts: Cassandra is running.
    guide: [G55]
    groups: [cassandra]
    subjects: facts.cassandra
    subject: {kind: server}
    fails_when: not running
    fails_when_all:
      and: len(fleet.cassandra_configs) > 1
      means: every Cassandra node of this run is stopped
    log: cassandra
    message:
      - when: &heap_dump any(one.kind == 'heap_dump' and one.service == 'cassandra' and one.age_s < 86400 for one in facts.files.found)
        text: Cassandra is not running on {host} and left a heap dump, as it does after an OutOfMemoryError
      - Cassandra is not running on {host}
    remedy:
      - when: *heap_dump
        text: >-
          Raise MAX_HEAP_SIZE in cassandra-env.sh on {host}, move the *.hprof file out of /var/lib/cassandra or /var/log/cassandra, then run
          `service cassandra start`.
      - Read the end of /var/log/cassandra/system.log on {host}, then run `service cassandra start`.
    report:
      label: Cassandra stopped
      stops_service: true
      proof: {run: 'pgrep -lf [C]assandraDaemon || echo stopped', output: agent.processes}
    causes:
      effect: true
      conclusive: true
      seen_directly: true
      ruled_out_by: [cassandra.native_port]
    explains:
      - checks: [cassandra.native_port]
        join: server
        because: The server is not running.
      - checks: [nsdb.cassandra.connect]
        join: server
        because: The server is not running, so its port refuses connections.
        when: [{effect: result, in: [refused]}]
      - checks: [cassandra.ring]
        join: all
        because: The other nodes see this one as down.

  - id: cassandra.config.files
    asserts: Cassandra's configuration file exists.
    guide: [G54]
    groups: [cassandra]
    subjects: facts.files.needed
    subject: {kind: file, name: name}
    none_reason: no Cassandra files are needed here
    where: service == 'cassandra'
    skip_when: not exists and facts.cassandra.running
    skip_reason: the server is running with a configuration from another location
    fails_when: not exists
    message: "{host} has no {name} in /etc/cassandra or /etc/cassandra/conf"
    remedy:
      - when: not any(one.service == 'cassandra' for one in facts.files.found)
        text: "{host} has no log of Cassandra either. Install it with the {name} of another server, or take {host} out of the cassandra group."
      - Restore {name} on {host} from another node, set this node's listen_address and rpc_address, then start Cassandra.
    unknown_reason: a configuration directory is not readable
    report:
      label: missing Cassandra files
      proof:
        run: find -L /etc/cassandra -name {name} -ls 2>&- | grep . || echo missing
        look_for: a missing or unreadable file
    explains:
      - checks: [cassandra.process]
        join: same
        because: The server does not start without its configuration.

  - id: cassandra.native_port
    asserts: Cassandra accepts CQL connections.
    guide: [G25]
    groups: [cassandra]
    subjects: facts.cassandra
    subject: {kind: server}
    fails_when: not native_answers or (known(native_transport) and not native_transport)
    warns_when: &only_the_probe_failed native_answers and known(probe_failure)
    log: cassandra
    keeps: [running]
    message:
      - when: *only_the_probe_failed
        text: could not query Cassandra on {host}, because {probe_failure}; it does serve clients
      - when: not config.start_native_transport
        text: "Cassandra on {host} does not serve CQL: start_native_transport is off"
      - when: not native_answers
        text: Cassandra on {host} does not respond on its CQL port
      - nodetool reports that Cassandra on {host} does not serve CQL
    remedy:
      - when: not running
        text: Start Cassandra on {host}.
      - when: *only_the_probe_failed
        text: Leave the server running. If this recurs, look on {host} for a firewall rule on lo, a port that differs from its settings, or long pauses.
      - when: not config.start_native_transport
        text: Run `nodetool enablebinary` on {host}, and set start_native_transport to true in cassandra.yaml.
      - when: any(one.program in ['cassandra'] and one.age_s < 120 for one in facts.processes)
        text: Cassandra on {host} has only just started. Run again in two minutes; if it keeps restarting, read system.log.
      - when: native_transport
        text: CQL is enabled on {host}. Compare rpc_address and native_transport_port with `ss -ltn`, and look for long pauses in system.log.
      - Find in system.log on {host} why CQL was stopped or has not started. If the node is otherwise well, run `nodetool enablebinary`.
    report:
      label: CQL unavailable
      stops_service: true
      needed_for: [connections]
      breaks: []    # connections only need Cassandra to survive a migration or a restart
      proof:
        run: ss -ltn sport = :9042
        look_for: no listener
        output: cassandra.config
        line: '^start_native_transport: *false'
    causes:
      effect: true
    explains:
      - checks: [nsdb.cassandra.connect]
        join: server
        because: Nothing is listening on the client port.
        when: [{effect: result, in: [refused]}]
      # With disk_failure_policy: stop, the default.
      - checks: [cassandra.ring]
        join: server
        because: After a disk error, a node stops serving both clients and other nodes.
      - checks: [nsdb.cassandra.connect]
        join: server
        because: The listen queue of a hung server fills up.
        when: [{effect: result, in: [timeout]}]

  - id: cassandra.ring
    asserts: Every node in the ring sees this node as up and normal.
    subjects: fleet.ring
    subject: {kind: server, name: address, key: key}
    none_reason: the run has no Cassandra server
    # A node that is joining is not yet known to all.
    fails_when: >-
      rejects_tables or (missing_views > 0 and normal)
      or (down_views > 0 and (up_views > 0 or down_nodes > limit('cassandra_down_nodes_tolerated')))
    log: cassandra
    warns_when: down_views > 0 or not normal or missing_views > 0 or (known(other_schema) and other_schema)
    keeps: [running]
    message:
      - when: down_views > 0 and not gossip
        text: gossip is off on Cassandra node {address}, so it is seen as down by {down_for}
      - when: down_views > 0
        text: Cassandra node {address} is seen as down by {down_views} of {viewers} nodes ({down_for})
      - when: other_schema
        text: Cassandra node {address} has a different schema from the others
      - when: missing_views > 0
        text: Cassandra node {address} is missing from the ring on {missing_views} of {viewers} nodes
      - Cassandra node {address} is in state {states}
    remedy:
      - when: other_schema and down_views < 1
        text: Run `nodetool resetlocalschema` on {address} to fetch the schema from the other nodes. This deletes the node's own copy of it.
      - when: missing_views > 0 and down_views < 1 and not same_seeds
        text: List the same seeds in cassandra.yaml on all nodes, then restart {address}.
      - when: missing_views > 0 and down_views < 1
        text: Check that {address} reaches its seeds on port 7000, and read their logs. Then restart it.
      - when: down_views < 1
        text: Wait until {address} has finished; `nodetool netstats` there shows whether its data is still moving.
      - when: not gossip
        text: Find in system.log on {host} why gossip was stopped. Unless a disk has failed, run `nodetool enablegossip` on {host}.
      - when: running
        text: Cassandra is running on {host}, but its gossip does not reach {down_for}. Check port 7000 between them, and the logs at both ends.
      - when: not running
        text: Start Cassandra on {host}.
      - Check whether {address} is up. If it is gone for good, take it out of the ring (nodetool removenode).
    report:
      label: Cassandra ring degraded
      compares_hosts: true
      stops_service: true
      needed_for: [connections]
      breaks: []    # connections only need Cassandra to survive a migration or a restart
      proof: {run: nodetool status, output: cassandra.nodetool_status, line: '^(D.|U[^N]) +{name}'}
      picture: ring
    causes:
      effect: true
      per_path: true
      shows_partition: {rank: 6}
      members_from: cassandra.process
    explains:
      - checks: [agent.log.errors]
        join: all
        from_warning: true
        because: Requests fail while nodes are down or disagree on the schema.
        when: [{effect: signature, in: [cassandra_unreachable, cassandra_refuses]}]

  - id: cassandra.log.errors
    asserts: Cassandra's log is free of recurring warnings and errors.
    guide: [G54]
    subjects: fleet.log_messages
    subject: {kind: server, name: name}
    none_reason: the run has no Cassandra server
    where: service == 'cassandra'
    skip_when: not kept
    skip_reason: there is no log in the default location
    fails_when: weight == 'lost'
    warns_when: weight == 'unexplained'
    unknown_when: weight == 'lasting'
    info_when: weight == 'context' and age_s < limit('cassandra_log_recent_s')
    keeps: [signature, other_host, exception, remedy, may_be_outage]
    message: ["{account}: {message}; {exception}", "{account}: {message}"]
    remedy:
      - "{remedy}"
      - >-
        Read /var/log/cassandra/system.log on {host} around that time. FSWriteError points to the disk; dropped messages point to overload or to
        other nodes.
    unknown_reason: the log was not read
    report:
      note_clears: true
      label: Cassandra log errors
      merges_healthy: true
      proof:
        run: grep -h -e WARN -e ERROR /var/log/cassandra/system.log | tail -n 20
        look_for: the same message, again and again
        output: cassandra.log
        line: '{message}'
    causes:
      effect: true
      from_log: true

  - id: cassandra.config.cluster
    asserts: The node has the same cluster name as the others and listens on a reachable address.
    subjects: fleet.cassandra_configs
    subject: {kind: server}
    none_reason: the run has no Cassandra server
    fails_when: not same_cluster or not listens_on_own or only_for_itself
    # Seeds may be called by addresses that the inventory does not know.
    warns_when: seeds_known < 1
    message:
      fail:
        - when: not same_cluster
          text: cassandra.yaml on {host} has cluster_name {config.cluster_name} (most have {common_cluster_name})
        - when: not listens_on_own
          text: cassandra.yaml on {host} has listen_address {config.listen_address}, which the host does not have
        - cassandra.yaml on {host} has listen_address {config.listen_address} and rpc_address {config.rpc_address}, so other hosts cannot reach it
      warn: none of the seeds on {host} ({config.seeds}) is a Cassandra server of the run
    remedy:
      fail:
        - when: not same_cluster
          text: Set cluster_name to {common_cluster_name} in cassandra.yaml on {host}, then restart Cassandra.
        - when: not listens_on_own
          text: Set listen_address in cassandra.yaml on {host} to the host's underlay address, then restart Cassandra.
        - Set rpc_address in cassandra.yaml on {host} to the host's underlay address, then restart Cassandra.
      warn: Give {host} the same seeds as the other nodes, then restart Cassandra.
    unknown_reason: cluster_name and seeds were not found in cassandra.yaml
    report:
      label: Cassandra misconfigured
      compares_hosts: true
      proof:
        run: grep -rh -e ^cluster_name -e -.seeds -e ^[a-z_]*_address /etc/cassandra --include=cassandra.yaml
        look_for: other values than on the other servers
        output: cassandra.config
        line: ^(cluster_name|listen_address|rpc_address)
    causes:
      conclusive: true
    explains:
      - checks: [cassandra.process, cassandra.ring, cassandra.native_port]
        join: server
        because: A node with the wrong cluster name or address cannot join the ring or serve clients.
        when: [{cause: status, in: [fail]}]
      - checks: [nsdb.cassandra.connect]
        join: server
        because: The server is not listening on the address that its clients use.
        when:
          - {cause: status, in: [fail]}
          - {effect: result, in: [refused]}

  - id: cassandra.disk
    asserts: Cassandra has room for its data and for compaction.
    subjects: fleet.used_filesystems
    subject: {kind: filesystem, name: mount}
    none_reason: no file system is known to hold Cassandra's data
    where: "'cassandra' in used_for"
    fails_when: filesystem.used_ratio >= limit('cassandra_disk_fail_ratio') or filesystem.inodes_used_ratio >= limit('cassandra_disk_fail_ratio')
    warns_when: filesystem.used_ratio >= limit('cassandra_disk_warn_ratio') or filesystem.inodes_used_ratio >= limit('cassandra_disk_warn_ratio')
    message:
      - when: filesystem.inodes_used_ratio > filesystem.used_ratio
        text: Cassandra's data disk {mount} has used {filesystem.inodes_used_ratio:.0%} of its inodes
      - Cassandra's data disk {mount} is {filesystem.used_ratio:.0%} full
    remedy: Extend {mount} on {host}, or remove snapshots with nodetool clearsnapshot. They may be your backups, so check `nodetool listsnapshots` first.
    report:
      label: Cassandra disk full
      proof: {run: 'df -h {name}; df -i {name}', output: underlay.filesystems, line: '\b([5-9]\d|100)% +{name}$'}
    causes:
      conclusive: true
      ruled_out_by: [cassandra.native_port]
    explains:
      - checks: [cassandra.process]
        join: same
        because: Cassandra stops when it cannot write its commit log.
      # With disk_failure_policy: stop, the default.
      - checks: [cassandra.native_port]
        join: same
        because: Cassandra logs write errors and stops serving.
      - through: [no_space]
        because: Writes to a full disk fail.
