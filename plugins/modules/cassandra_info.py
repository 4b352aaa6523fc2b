#!/usr/bin/python
# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)

from __future__ import annotations

DOCUMENTATION = r"""
module: cassandra_info
short_description: A Cassandra server and its view of the ring
author:
  - the MidoNet diagnostics authors (!UNKNOWN)
version_added: 1.0.0
description:
  - Returns the server's status, configuration, ring, heap, thread pools, dropped messages and schema versions.
  - Runs C(nodetool) several times, which starts a JVM each time.
  - Returns the current state without checking it. For checks, use C(midonet.diagnostics.troubleshoot).
  - The result has the same structure for all tool versions. Values that are not available are null.
notes:
  - Runs the commands C(agent.processes), C(cassandra.compactions), C(cassandra.config), C(cassandra.log),
    C(cassandra.native_handshake), C(cassandra.nodetool_details), C(cassandra.nodetool_status).
seealso:
  - module: midonet.diagnostics.nsdb_info
  - module: midonet.diagnostics.zookeeper_info
  - module: midonet.diagnostics.midonet_facts
extends_documentation_fragment:
  - midonet.diagnostics.attributes
  - midonet.diagnostics.attributes.host
  - midonet.diagnostics.attributes.actiongroup_info
  - midonet.diagnostics.attributes.query
"""

EXAMPLES = r"""
- name: Inspect Cassandra
  midonet.diagnostics.cassandra_info:
  become: true
  register: result

- name: Assert that all nodes are up and agree on the schema
  ansible.builtin.assert:
    that:
      - result.cassandra.ring | rejectattr('up') | list | length == 0
      - result.cassandra.schema_versions | length == 1
"""

RETURN = r"""
cassandra:
  description: A Cassandra server. Null if unavailable; RV(about) says why.
  returned: when the host responded
  type: dict
  contains:
    native_answers: {description: Whether the native port responds to a CQL handshake correctly., type: bool}
    native_versions: {description: Supported native protocol versions; null if not reported., type: list, elements: int}
    uptime_s: {description: 'Uptime, in seconds.', type: int}
    native_transport: {description: Whether the native transport is active., type: bool}
    gossip: {description: Whether gossip with the other nodes is active., type: bool}
    heap_used_bytes: {description: 'Heap in use, in bytes.', type: int}
    heap_max_bytes: {description: 'Maximum heap size, in bytes.', type: int}
    exceptions: {description: Number of uncaught exceptions since startup., type: int}
    pools:
      description: Thread pools; null if unavailable.
      type: list
      elements: dict
      contains:
        name: {description: Name of the pool., type: str}
        active: {description: Number of active tasks., type: int}
        pending: {description: Number of pending tasks., type: int}
        completed: {description: Number of completed tasks., type: int}
        blocked: {description: Number of currently blocked tasks., type: int}
        blocked_ever: {description: Number of blocked tasks since startup., type: int}
    dropped:
      description: Messages dropped since startup, by type; null if unavailable.
      type: list
      elements: dict
      contains:
        type: {description: The message type., type: str}
        count: {description: Number of dropped messages., type: int}
    running: {description: Whether Cassandra is running., type: bool}
    probe_failure: {description: 'Why a running server did not respond to the handshake, as a clause; otherwise null.',
      type: str}
    config:
      description: Settings from cassandra.yaml; null if it was not read. Unset values are null.
      type: dict
      contains:
        cluster_name: {description: Name of the cluster., type: str}
        seeds: {description: Addresses of the seeds., type: list, elements: str}
        listen_address: {description: Address for other servers., type: str}
        rpc_address: {description: Address for clients., type: str}
        native_transport_port: {description: TCP port of the native protocol., type: int}
        storage_port: {description: TCP port for the other nodes., type: int}
        start_native_transport: {description: Whether the native protocol is enabled., type: bool}
        max_heap_bytes: {description: 'Maximum heap size in cassandra-env.sh, in bytes; null if not set.', type: int}
    ring:
      description: The nodes of the ring as this node sees them; null if not reported.
      type: list
      elements: dict
      contains:
        address: {description: The node's address., type: str}
        datacenter: {description: Its data centre., type: str}
        rack: {description: Its rack., type: str}
        up: {description: Whether this node sees it as up; null if unknown., type: bool}
        state: {description: 'Its state in the ring. One of V(normal), V(joining), V(leaving), V(moving), V(stopped).',
          type: str}
        load_bytes: {description: 'Size of its data, in bytes.', type: int}
        owns_ratio: {description: Its share of the data (0 to 1); null if not reported., type: float}
        host_id: {description: Its UUID., type: str}
    schema_versions:
      description: The cluster's schema versions as seen by this node; null if unavailable.
      type: list
      elements: dict
      contains:
        version: {description: Its UUID; null for nodes that did not respond., type: str}
        nodes: {description: Addresses of the nodes that have it., type: list, elements: str}
    log:
      description:
        - Summary of the server's recent log; null if it was not read.
        - Same fields as RV(midonet.diagnostics.zookeeper_info#module:zookeeper.log).
      type: dict
    compactions:
      description: Compactions; null if not requested.
      type: dict
      contains:
        pending: {description: Number of pending compactions., type: int}
        running:
          description: Running compactions.
          type: list
          elements: dict
          contains:
            type: {description: 'The operation: Compaction, Cleanup, Validation, …', type: str}
            keyspace: {description: Keyspace., type: str}
            table: {description: Table., type: str}
            progress_ratio: {description: 'Progress, from 0 to 1.', type: float}
  sample:
    native_answers: true
    native_versions: [3, 4, 5, 6]
    gossip: true
    native_transport: true
    uptime_s: 763
    heap_used_bytes: 109953679
    heap_max_bytes: 259522560
    exceptions: 0
    pools:
      - {name: RequestResponseStage, active: 0, pending: 0, completed: 1, blocked: 0, blocked_ever: 0}
    dropped:
      - {type: READ_RSP, count: 0}
    running: true
    probe_failure: null
    config:
      cluster_name: midonet
      seeds: [172.16.1.16, 172.16.2.17]
      listen_address: 172.16.2.17
      rpc_address: 172.16.2.17
      native_transport_port: 9042
      storage_port: null
      start_native_transport: true
      max_heap_bytes: null
    ring:
      - {address: 172.16.1.16, datacenter: datacenter1, rack: rack1, up: true, state: normal, load_bytes: 112835, owns_ratio: 1.0,
        host_id: e5da51ec-6940-431d-a9be-982d006de1c7}
    schema_versions:
      - version: d03783d7-b468-3c1a-82f1-8e30b2edde8b
        nodes: [172.16.1.16, 172.16.2.17]
    log:
      files: [/var/log/cassandra/system.log]
      unread_files: []
      reaches_back_s: null
      errors: 0
      warnings: 8
      errors_last_hour: 0
      warnings_last_hour: 8
      last_entry_age_s: 699.0
      last_error_age_s: null
      signatures:
        - {signature: cassandra_overloaded, count: 1, last: 1798315280.0, age_s: 699.0, message: Not marking nodes down
            due to local pause of 30870094313ns > 5000000000ns}
      loggers:
        - {logger: 'DatabaseDescriptor.java:1124', errors: 0, warnings: 1}
      newest:
        - file: /var/log/cassandra/system.log
          age_s: 699.0
          level: warn
          logger: FailureDetector.java:346
          message: Not marking nodes down due to local pause of 30870094313ns > 5000000000ns
          signature: cassandra_overloaded
          exception: ''
          stack: []
      last_burst: []
      messages:
        - {name: cassandra_overloaded, signature: cassandra_overloaded, level: warn, thread: 'GossipTasks:1', of_minions: false,
          message: Not marking nodes down due to local pause of 30870094313ns > 5000000000ns, exception: null, count: 1,
          span_s: 0.0, ongoing: false, period_s: null, age_s: 699.0}
    compactions: null
about:
  description:
    - How complete the data is, and where it came from.
    - Same fields as RV(midonet.diagnostics.nsdb_info#module:about).
  returned: when the host responded
  type: dict
"""

# `make generate` updates RETURN and the list of commands. The action plugin of the same name does the work.
