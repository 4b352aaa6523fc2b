---
id: S27
title: A host is a clone and has a duplicate host ID
hosts: {A: compute, C: compute}
expect: {outcome: faults, causes: [agent.host_id.unique@A, agent.host_id.unique@C], never: [agent.process.uptime, overlay.host.alive], cards: 1}
simulator:
  - {host: C, clone: $A.agent.host_id}
  - {host: A, set: agent.watchdog, to: true}
  - {host: C, set: agent.watchdog, to: true}
lab:
  hosts: {A: compute1, C: compute3}
  inject:
    - on: compute3
      run: >-
        cp /etc/midonet_host_id.properties /etc/midonet_host_id.properties.kept;
        sed -i 's/^host_uuid=.*/host_uuid=ce57c27b-0d8f-5342-9997-a8e2efe2ea0c/' /etc/midonet_host_id.properties;
        /opt/lab/service midolman stop; /opt/lab/service midolman start
  undo:
    - on: compute3
      run: >-
        mv /etc/midonet_host_id.properties.kept /etc/midonet_host_id.properties; /opt/lab/service midolman stop; /opt/lab/service midolman start
  evidence:
    - on: compute3
      item: agent.host_id
      broken: 'host_uuid=ce57c27b-0d8f-5342-9997-a8e2efe2ea0c'
    - on: compute3
      item: agent.log
      broken: 'Could not acquire ownership'
  within_seconds: 150
  proof_shows: '(host_uuid=\S+)$[\s\S]*\1'
