#!/usr/bin/python
# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)

from __future__ import annotations

DOCUMENTATION = r"""
module: nsdb_info
short_description: A host's connectivity to NSDB
author:
  - the MidoNet diagnostics authors (!UNKNOWN)
version_added: 1.0.0
description:
  - Returns the host's ZooKeeper connections, and whether it can connect to each configured ZooKeeper and Cassandra server.
  - Makes two calls, one to read the configuration and one to probe. Test connections are closed immediately.
  - Returns the current state without checking it. For checks, use C(midonet.diagnostics.troubleshoot).
  - The result has the same structure for all tool versions. Values that are not available are null.
notes:
  - Runs the commands C(agent.config), C(agent.log), C(agent.settings), C(api.log), C(nsdb.cassandra_connect), C(nsdb.remote_probes),
    C(nsdb.sessions), C(nsdb.zookeeper_connect).
seealso:
  - module: midonet.diagnostics.zookeeper_info
  - module: midonet.diagnostics.cassandra_info
  - module: midonet.diagnostics.midonet_facts
extends_documentation_fragment:
  - midonet.diagnostics.attributes
  - midonet.diagnostics.attributes.host
  - midonet.diagnostics.attributes.actiongroup_info
  - midonet.diagnostics.attributes.query
"""

EXAMPLES = r"""
- name: Test connectivity to NSDB
  midonet.diagnostics.nsdb_info:
  become: true
  register: result

- name: Assert that every configured server accepts a connection
  ansible.builtin.assert:
    that: servers | rejectattr('result', 'equalto', 'open') | list | length == 0 and servers | length > 0
  vars:
    servers: "{{ result.nsdb.zookeeper | default([], true) + result.nsdb.cassandra | default([], true) }}"
"""

RETURN = r"""
nsdb:
  description: Connectivity to NSDB. Null if unavailable; RV(about) says why.
  returned: when the host responded
  type: dict
  contains:
    zookeeper_sessions: {description: Number of established connections from this host to ZooKeeper servers., type: int}
    sessions:
      description: Established ZooKeeper connections.
      type: list
      elements: dict
      contains:
        server: {description: 'The server''s end as address:port.', type: str}
        process: {description: Name of the program that holds the connection; null if not reported., type: str}
        pid: {description: Its PID., type: int}
        unacknowledged_bytes: {description: Bytes that the client has written and the server has not acknowledged (Send-Q).,
          type: int}
    event_log: {description: 'Whether the agent, or the API server, keeps an event log.', type: bool}
    zookeeper:
      description: The result of connecting to each configured ZooKeeper server; null without a second round.
      type: list
      elements: dict
      contains: &id001
        server: {description: 'The server as address:port.', type: str}
        address: {description: Its address or name., type: str}
        port: {description: Its TCP port., type: int}
        result: {description: 'open, refused (nothing is listening), timeout, unreachable (no route), unresolved (unknown
            name) or no_tool (nothing to test with).', type: str}
    cassandra:
      description: The result of connecting to each configured Cassandra server; null without a second round.
      type: list
      elements: dict
      contains: *id001
    remote_probes:
      description: Requests to servers that did not respond on their own hosts; null if none was sent.
      type: list
      elements: dict
      contains:
        target: {description: 'The server as service@address:port.', type: str}
        served: {description: Whether its reply shows that it serves clients., type: bool}
    events:
      description: NSDB session events from the event logs; null if there is no event log.
      type: dict
      contains:
        disconnects_last_hour: {description: Number of sessions interrupted in the last hour., type: int}
        expirations_last_hour: {description: Number of sessions that expired in the last hour. Expiry makes the agent
            exit., type: int}
        last: {description: 'The latest event. One of V(connected), V(disconnected), V(expired).', type: str}
        last_age_s: {description: 'Age of the last occurrence, in seconds.', type: float}
    recent_disconnects: {description: Times that the agent's own log shows its connection break in the last 30 s; null
        for none., type: int}
  sample:
    zookeeper_sessions: 1
    sessions:
      - {server: '172.16.1.11:2181', process: python3, pid: 96, unacknowledged_bytes: 0}
    zookeeper:
      - {server: '172.16.1.11:2181', address: 172.16.1.11, port: 2181, result: open}
    cassandra:
      - {server: '172.16.1.16:9042', address: 172.16.1.16, port: 9042, result: open}
    remote_probes: null
    event_log: false
    events: null
    recent_disconnects: null
about:
  description: How complete the data is, and where it came from.
  returned: when the host responded
  type: dict
  contains:
    state: {description: 'known: everything was collected; partial: something is missing or was not understood; unknown:
        the facts are null; not_applicable: this host has no such subsystem.', type: str}
    reason: {description: Why it is not fully known; empty when it is., type: str}
    gaps:
      description: The parts of the reason that say which data is missing, each with its command.
      type: list
      elements: dict
      contains:
        kind: {description: 'What became of the command. incomplete: its output lacks something, or no single command
            is to blame. One of V(not_collected), V(failed), V(truncated), V(not_understood), V(incomplete).', type: str}
        command_id: {description: The command that did not give the data; empty if there is no single one., type: str}
        text: {description: Its part of the reason., type: str}
    evidence: {description: IDs of the commands that were read., type: list, elements: str}
    cut: {description: IDs of commands whose output was truncated or only partly understood. Lists built from them may
        be incomplete., type: list, elements: str}
    unfinished: {description: 'IDs of commands that did not finish, and without which the facts would be null. Their output
        proves no absence.', type: list, elements: str}
    unread: {description: Number of lines of evidence that no parser understood., type: int}
    crash: {description: The internal error and its location; null if there was none., type: str}
"""

# `make generate` updates RETURN and the list of commands. The action plugin of the same name does the work.
