#!/usr/bin/python
# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)

from __future__ import annotations

DOCUMENTATION = r"""
module: zookeeper_info
short_description: A ZooKeeper server
author:
  - the MidoNet diagnostics authors (!UNKNOWN)
version_added: 1.0.0
description:
  - Returns the server's status, its role in the ensemble, and its configuration, clients and limits.
  - Sends cheap, read-only four-letter commands to the client port, and times up to three empty sessions.
  - Returns the current state without checking it. For checks, use C(midonet.diagnostics.troubleshoot).
  - The result has the same structure for all tool versions. Values that are not available are null.
notes:
  - Runs the commands C(agent.processes), C(zookeeper.conf), C(zookeeper.config), C(zookeeper.cons), C(zookeeper.isro),
    C(zookeeper.log), C(zookeeper.mntr), C(zookeeper.peers), C(zookeeper.request), C(zookeeper.ruok), C(zookeeper.srvr),
    C(zookeeper.tree).
seealso:
  - module: midonet.diagnostics.nsdb_info
  - module: midonet.diagnostics.midonet_facts
extends_documentation_fragment:
  - midonet.diagnostics.attributes
  - midonet.diagnostics.attributes.host
  - midonet.diagnostics.attributes.actiongroup_info
  - midonet.diagnostics.attributes.query
"""

EXAMPLES = r"""
- name: Inspect ZooKeeper
  midonet.diagnostics.zookeeper_info:
  become: true
  register: result

- name: Assert that it accepts reads and writes
  ansible.builtin.assert:
    that: result.zookeeper.serving
"""

RETURN = r"""
zookeeper:
  description: A ZooKeeper server. Null if unavailable; RV(about) says why.
  returned: when the host responded
  type: dict
  contains:
    serving: {description: 'Whether it accepts reads and writes. False if it is down, unresponsive or read-only.', type: bool}
    mode: {description: 'Its role in the ensemble. One of V(leader), V(follower), V(observer), V(standalone), V(read-only).',
      type: str}
    version: {description: Version number., type: str}
    zxid: {description: 'Last transaction, hexadecimal.', type: str}
    latency_ms:
      description: Request latency since startup or the last counter reset.
      type: dict
      contains:
        min: {description: 'Minimum, in milliseconds.', type: float}
        avg: {description: 'Mean, in milliseconds.', type: float}
        max: {description: 'Maximum, in milliseconds.', type: float}
    received: {description: Number of requests and four-letter words since startup or the last counter reset., type: int}
    outstanding: {description: Number of requests waiting., type: int}
    connections: {description: 'Number of open client connections, including ours.', type: int}
    read_only: {description: Whether it is in read-only mode., type: bool}
    followers_synced: {description: Number of followers in sync with this leader; null on other servers., type: int}
    open_files: {description: Number of file descriptors in use., type: int}
    max_open_files: {description: The file descriptor limit., type: int}
    nodes: {description: Number of nodes in its tree., type: int}
    ephemerals: {description: Number of nodes that end with their session., type: int}
    data_size_bytes: {description: 'Approximate size of its data, in bytes.', type: int}
    running: {description: Whether ZooKeeper is running., type: bool}
    config:
      description: Settings from zoo.cfg and myid; null when they were not read.
      type: dict
      contains:
        servers:
          description: The ensemble; empty for a standalone server, null when its lines were not read.
          type: list
          elements: dict
          contains:
            id: {description: The server's number., type: int}
            host: {description: Its address or name., type: str}
            peer_port: {description: TCP port on which followers reach the leader., type: int}
            election_port: {description: TCP port for elections., type: int}
            observer: {description: Whether it is an observer and does not vote., type: bool}
        my_id: {description: This server's own number; null when the myid file was not read., type: int}
        client_port: {description: TCP port for clients; null if not set., type: int}
        secure_client_port: {description: TCP port for clients that use TLS; null if not set., type: int}
        requires_authentication: {description: Whether clients must authenticate., type: bool}
        data_dir: {description: The snapshot directory., type: str}
        data_log_dir: {description: The transaction log directory; null if it is data_dir., type: str}
        purge_interval: {description: 'autopurge.purgeInterval, in hours unless it has a unit; null if not set.', type: str}
    votes:
      description: Groups and weights; empty if a plain majority decides, and null without a list of servers.
      type: list
      elements: dict
      contains:
        server: {description: The server's number., type: int}
        group: {description: The number of its group., type: int}
        weight: {description: Number of its weight within the group., type: int}
    tls_only: {description: 'Whether it runs and accepts only TLS, so it could not be queried; null if its configuration
        was not read.', type: bool}
    requires_authentication: {description: 'Whether its configuration, command line or log shows that clients must authenticate;
        null if its configuration was not read.', type: bool}
    ruok: {description: 'The reply to ruok: imok, not_allowed (not whitelisted), silent (connected, no reply), refused
        or timeout.', type: str}
    probe_failure: {description: 'Why a running server responded to no status command, as a clause; otherwise null.',
      type: str}
    clients:
      description: Clients with a session, by address; null if not reported.
      type: list
      elements: dict
      contains:
        address: {description: The client address., type: str}
        connections: {description: Number of connections with a session., type: int}
        queued: {description: Number of outstanding requests., type: int}
        latency_max_ms: {description: 'Maximum latency, in milliseconds.', type: int}
    limits:
      description: Effective limits; null if not reported.
      type: dict
      contains:
        max_client_connections: {description: Connection limit per address; 0 means unlimited., type: int}
        min_session_timeout_ms: {description: 'Shortest session timeout a client can have, in milliseconds.', type: int}
        max_session_timeout_ms: {description: 'Longest session timeout a client can have, in milliseconds.', type: int}
    autopurge: {description: 'The effect of the purge interval; null if the configuration was not read or understood.
        One of V(unset), V(on), V(off), V(overflows), V(overflows_after_upgrade).', type: str}
    current_latency_ms: {description: 'How long a request takes now, in milliseconds; null if nothing shows it.', type: int}
    later_mode: {description: 'Its mode at the second sample; null if it reported none. One of V(leader), V(follower),
        V(observer), V(standalone), V(read-only).', type: str}
    outstanding_again: {description: Number of outstanding requests at the second sample; null without a second round.,
      type: int}
    samples:
      description: Its data in both rounds; null unless it reported them twice.
      type: list
      elements: dict
      contains:
        after_s: {description: 'Time since the first sample, in seconds.', type: float}
        zxid: {description: The last transaction that it applied., type: int}
        nodes: {description: Number of nodes in its tree., type: int}
        outstanding: {description: Number of requests waiting., type: int}
    peers:
      description: The result of connecting to each other server's election port; null without a second round.
      type: list
      elements: dict
      contains:
        server: {description: 'The server as address:port.', type: str}
        address: {description: Its address or name., type: str}
        port: {description: Its TCP port., type: int}
        result: {description: 'open, refused (nothing is listening), timeout, unreachable (no route), unresolved (unknown
            name) or no_tool (nothing to test with).', type: str}
    tree:
      description: Top-level nodes and MidoNet's root nodes; null if not requested or not reported.
      type: list
      elements: dict
      contains:
        path: {description: The node's path., type: str}
        exists: {description: Whether the node exists; null if the server refused the request., type: bool}
        children: {description: Names of its children; null when there is no such node., type: list, elements: str}
        error: {description: The error code with which the server refused the request., type: int}
    log:
      description: Summary of the server's recent logs; null if they were not read.
      type: dict
      contains:
        files: {description: The logs that were read; empty when the record does not show their names., type: list, elements: str}
        unread_files: {description: Those of them whose format is unknown., type: list, elements: str}
        reaches_back_s: {description: 'Time covered by the part that was read, in seconds; null if each file was read
            from the start. If less than an hour, the hourly counts are lower bounds.', type: float}
        errors: {description: Number of entries at ERROR or above in the part that was read., type: int}
        warnings: {description: Number of entries at WARN in the part that was read., type: int}
        errors_last_hour: {description: Number of errors in the last hour; null if the end of the log is missing., type: int}
        warnings_last_hour: {description: Number of warnings in the last hour; null if the end of the log is missing.,
          type: int}
        last_entry_age_s: {description: 'Age of the newest entry that was collected, harmless ones included, in seconds.',
          type: float}
        last_error_age_s: {description: 'Age of the newest error, in seconds; null if there is none.', type: float}
        signatures:
          description: Known messages by ID.
          type: list
          elements: dict
          contains:
            signature: {description: ID of a known message., type: str}
            count: {description: Number of occurrences in the part of the log that was read., type: int}
            last: {description: 'When it was last logged, in seconds since 1970-01-01 UTC.', type: float}
            age_s: {description: 'Age of the last occurrence, in seconds.', type: float}
            message: {description: 'The last such message, limited to 160 characters.', type: str}
        loggers:
          description: Up to 20 loggers with errors or warnings, most errors first.
          type: list
          elements: dict
          contains:
            logger: {description: Logger name; empty if the log has none., type: str}
            errors: {description: Number of entries at ERROR or above., type: int}
            warnings: {description: Number of entries at WARN., type: int}
        newest:
          description: The last five errors, warnings and known messages, newest last.
          type: list
          elements: dict
          contains: &id001
            file: {description: The log file that contains it., type: str}
            age_s: {description: 'Age of the entry, in seconds.', type: float}
            level: {description: 'trace, debug, info, warn, error or fatal; null where the log has no levels.', type: str}
            logger: {description: Name of the logger., type: str}
            message: {description: 'The message, limited to 160 characters.', type: str}
            signature: {description: ID of a known message; null for other messages., type: str}
            exception: {description: 'Its innermost exception, without the package; empty if it has none.', type: str}
            stack: {description: 'The first lines of its stack trace, and the innermost exceptions.', type: list, elements: str}
        last_burst:
          description: The first five different errors in the minute up to the last error, oldest first.
          type: list
          elements: dict
          contains: *id001
        messages:
          description: Known messages, and the last hour's warnings and errors, grouped by message.
          type: list
          elements: dict
          contains:
            name: {description: 'The signature of a known message; otherwise its first words, with # for numbers and IDs.',
              type: str}
            signature: {description: ID of a known message; null for other messages., type: str}
            level: {description: Level of the last occurrence; null where the log has no levels., type: str}
            thread: {description: The thread that logged the last occurrence; null where the log names none., type: str}
            of_minions: {description: Whether only the agent's second process (minions) has logged it., type: bool}
            message: {description: 'The last occurrence, limited to 300 characters.', type: str}
            exception: {description: 'Its innermost exception, without the package; null if it has none.', type: str}
            count: {description: Number of occurrences in the eleven minutes up to the last one., type: int}
            span_s: {description: 'Time between the first and the last of those, in seconds.', type: float}
            ongoing: {description: 'Whether it was logged on several occasions, and has not stopped.', type: bool}
            period_s: {description: 'If it returns after pauses and is not overdue, the mean length of those, in seconds;
                else null.', type: float}
            age_s: {description: 'Age of the last occurrence, in seconds; null if the log has no usable timestamps.',
              type: float}
  sample:
    serving: true
    mode: follower
    version: 3.8.0
    zxid: '0x10000041b'
    latency_ms: {min: 0, avg: 1.4588, max: 253}
    received: 2732
    outstanding: 0
    connections: 6
    read_only: false
    followers_synced: null
    open_files: 50
    max_open_files: 20000
    nodes: 64
    ephemerals: 32
    data_size_bytes: 41649
    running: true
    config:
      servers:
        - {id: 1, host: 172.16.1.11, peer_port: 2888, election_port: 3888, observer: false}
      my_id: 1
      client_port: 2181
      secure_client_port: null
      requires_authentication: false
      data_dir: /var/lib/zookeeper
      data_log_dir: null
      purge_interval: '12'
    votes: []
    tls_only: false
    requires_authentication: false
    ruok: imok
    probe_failure: null
    later_mode: null
    clients:
      - {address: 172.16.1.31, connections: 1, queued: 0, latency_max_ms: 253}
    current_latency_ms: 1
    limits: {max_client_connections: 60, min_session_timeout_ms: 4000, max_session_timeout_ms: 40000}
    autopurge: 'on'
    outstanding_again: null
    samples: null
    peers: null
    tree: null
    log:
      files: [/var/log/zookeeper/zookeeper.log, /var/log/zookeeper/zookeeper.out]
      unread_files: []
      reaches_back_s: 32.0
      errors: 0
      warnings: 0
      errors_last_hour: 0
      warnings_last_hour: 0
      last_entry_age_s: 1.493
      last_error_age_s: null
      signatures: []
      loggers: []
      newest: []
      last_burst: []
      messages: []
about:
  description:
    - How complete the data is, and where it came from.
    - Same fields as RV(midonet.diagnostics.nsdb_info#module:about).
  returned: when the host responded
  type: dict
"""

# `make generate` updates RETURN and the list of commands. The action plugin of the same name does the work.
