# Edits to the real records in tests/recorded/services: health monitors of LBaaS version 1, and bandwidth limits.

v1-monitor-inactive:
  about: the monitor is dead, and its pool's mapping is INACTIVE. The record is older than the reading of these two fields, so they are added
  base: services-v1-monitor-dead
  edits:
    - hosts: [controller]
      command: topology.nsdb
      readings: [0]
      nodes: [{kind: Pool, id: ec6ef230, set: {health_monitor_id: 346b8192-0000-4000-8000-000000000001, mapping_status: INACTIVE}}]
  truth: {outcome: faults, causes: ['topology.load_balancers@*'], most_causes: 1}

v1-monitor-active:
  about: the same record, but the pool's mapping is ACTIVE, which counts for more than the state of the monitor's port
  base: services-v1-monitor-dead
  edits:
    - hosts: [controller]
      command: topology.nsdb
      readings: [0]
      nodes: [{kind: Pool, id: ec6ef230, set: {health_monitor_id: 346b8192-0000-4000-8000-000000000001, mapping_status: ACTIVE}}]
  truth: {outcome: healthy, causes: []}

only-monitor-lacks-its-interface:
  about: the interface of a pool's only monitor is missing on its host
  base: services-v1-monitor-healthy
  edits:
    - {hosts: [gw1], command: underlay.ip_link, readings: [0], replace: [[ec6ef230_hm_dp, other]]}
  truth: {outcome: faults, says: [ec6ef230_hm_dp]}

tap-filter-drops-everything:
  about: the ingress discipline on the tap of web2 has dropped as many packets as it counts as sent
  guards_against: the discipline counts what it drops as sent too, so that a total loss looks like the loss of one half
  base: services-qos-throttled
  edits:
    - hosts: [gw1]
      command: underlay.queues
      readings: [0]
      regex: [['(ingress ffff: dev tapbbddbd57-5d .*\n Sent \d+ bytes (\d+) pkt \(dropped )\d+', '\g<1>\2']]
  truth: {outcome: faults, most_causes: 1, affected_ports: [bbddbd57], says: [dropped 209 of the 209 packets of web2]}
