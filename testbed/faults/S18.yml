---
id: S18
title: A host cannot reach any time source
hosts: {A: compute}
expect: {outcome: healthy, warnings: [underlay.time.sources@A], never: [underlay.time.offset]}
simulator:
  # One that lists its sources; not all do.
  - {host: A, set: clock.daemon, to: chrony}
  - {host: A, set: clock.synced, to: false}
  - {host: A, set: clock.reach, to: "0"}
lab:
  hosts: {A: compute1}
  inject:
    - on: compute1
      run: >-
        cp /etc/chrony/chrony.conf /etc/chrony/chrony.conf.kept; sed -i -E 's/^server [^ ]+/server 172.16.1.250/' /etc/chrony/chrony.conf;
        /opt/lab/service chrony stop; /opt/lab/service chrony start
  undo:
    - on: compute1
      run: mv /etc/chrony/chrony.conf.kept /etc/chrony/chrony.conf; /opt/lab/service chrony stop; /opt/lab/service chrony start
  evidence:
    - on: compute1
      item: underlay.time_daemon
      healthy: '^Leap status +: Normal'
      broken: '^Leap status +: Not synchronised'
  proof_shows: '^\^\? 172\.16\.1\.250'
