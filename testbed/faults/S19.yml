---
id: S19
title: The clock of a ZooKeeper server is 4 seconds ahead
hosts: {Z: zookeeper}
expect: {outcome: faults, causes: [underlay.time.offset@Z], never: [underlay.time.fleet]}
simulator:
  # One that tells the offset; not all do.
  - {host: Z, set: clock.daemon, to: chrony}
  - {host: Z, set: clock.offset_s, to: 4.012}
  - {host: Z, set: clock.skew_s, to: 4.03}
lab:
  hosts: {Z: zk1}
  # No host has a clock of its own here, so it is the daemon's view that is shifted.
  inject:
    - {on: zk1, run: /opt/lab/service chrony lie +4}
  undo:
    - {on: zk1, run: /opt/lab/service chrony stop; /opt/lab/service chrony start}
  evidence:
    - on: zk1
      item: underlay.time_daemon
      healthy: '^System time +: 0\.0\d+ seconds'
      broken: '^System time +: [34]\.\d+ seconds'
  within_seconds: 120
  proof_shows: 'System time +: [34]\.\d+ seconds'
