---
# Host IDs and tunnel zones.

agent-came-back-with-a-new-id:
  about: the agent of compute3 was deployed again without its ID file; zone and binding belong to the old ID, which has the same name
  why: 'one cause: the host ID has changed; put the old one back'
  guards_against: nothing asks of each running VM whether it has its network
  source: midonet-docker, notes on the agent image
  base: lab
  edits:
    - {hosts: [compute3], command: agent.host_id, replace: [[9fe8784a-5e97-5139-bd14-1300382d815c, 7c1f52e0-94ab-4d37-8a60-3be5d90c41f2]]}
    - hosts: [api1]
      command: topology.nsdb
      nodes:
        - {kind: HostAlive, id: 9fe8784a, remove: true}
        - {kind: HostState, id: 9fe8784a, remove: true}
        - {kind: PortActive, id: 6706d49f, remove: true}
    - {hosts: [api1], command: topology.rest, regex: [['("name":"compute3","addresses":)\[[^]]*\],"alive":true', '\1[],"alive":false']]}
    - hosts: [api1]
      command: topology.nsdb
      nodes:
        - {kind: Host, add: {name: compute3, at: [7c1f52e0-94ab-4d37-8a60-3be5d90c41f2]}}
        - {kind: HostAlive, add: {at: [7c1f52e0-94ab-4d37-8a60-3be5d90c41f2, 7c1f52e0-94ab-4d37-8a60-3be5d90c41f2]}}
        - kind: HostState
          add:
            interfaces:
              - {name: eth0, type: PHYSICAL, addresses: [10.99.0.43], up: true, has_link: true, endpoint: PHYSICAL_EP}
              - {name: eth1, type: PHYSICAL, addresses: [172.16.1.43], up: true, has_link: true, endpoint: PHYSICAL_EP}
            at: [7c1f52e0-94ab-4d37-8a60-3be5d90c41f2, 7c1f52e0-94ab-4d37-8a60-3be5d90c41f2]
    - hosts: [api1]
      command: topology.rest
      regex:
        - - '^\[(?=\{"id":"1538307e)'
          - '[{"id":"7c1f52e0-94ab-4d37-8a60-3be5d90c41f2","name":"compute3","addresses":["10.99.0.43","172.16.1.43"],"alive":true},'
    - {hosts: [compute3], command: overlay.datapath, remove_lines: '^Port #5 '}
  truth: {outcome: faults, causes: ['*@compute3'], most_causes: 1, says: [9fe8784a-5e97-5139-bd14-1300382d815c]}

empty-new-host-has-no-tunnel-address:
  about: compute04 has no VMs yet, and came up without its tunnel address; nobody declared it
  why: 'lost capacity: a fault that affects no VM and breaks no function'
  guards_against: a part that carries nothing is graded like an outage
  base:
    hosts: 14
    decoys: false
    confirms: false
    changes:
      - {host: compute04, set: vms, to: []}
      - {host: compute04, set: links.underlay.addresses, to: []}
      - {host: compute04, set: routes, to: []}
  truth: {outcome: faults, causes: ['*@compute04'], most_causes: 1, broken: [], affected_ports: 0}

legacy-host-in-no-zone-beside-a-vtep-zone:
  about: 'legacy: compute2 is in no tunnel zone; the cloud has a zone for hosts and one for VTEPs'
  why: the fix has the hosts' zone, the host's ID and its address
  guards_against: the fix is that of an effect, or leaves out a value that the record has
  base: {faults: [S22], generation: legacy, hosts: 8, confirms: false}
  truth:
    outcome: faults
    causes: ['*@compute2']
    most_causes: 1
    says: [3cf53e74-3745-4501-be9a-d04988a0f249, 6bfb5fd4-183d-4b1c-801d-5045370150d0, 172.16.2.12]

new-host-is-in-no-zone:
  about: compute6 was added and has its first VM; nobody put it into the tunnel zone
  why: one cause, with the command that adds it
  guards_against: the fix is that of an effect, or leaves out a value that the record has
  source: Eucalyptus DOC-1836, EUCA-12276
  base: lab
  edits:
    - hosts: [api1]
      command: topology.nsdb
      nodes:
        - kind: TunnelZone
          id: 80162ae9
          set:
            hosts:
              - {host_id: 1538307e-4248-58fe-9e8e-ced3147dfde0, ip: 172.16.1.31}
              - {host_id: 2662e15b-0a5b-508c-ab7d-d7a321389888, ip: 172.16.2.32}
              - {host_id: ce4cf993-fd6d-5378-b9f7-560b8225e504, ip: 172.16.1.41}
              - {host_id: 065b9148-17dc-583f-8bba-2580b03b08f5, ip: 172.16.1.42}
              - {host_id: 9fe8784a-5e97-5139-bd14-1300382d815c, ip: 172.16.1.43}
              - {host_id: fd7dd75c-258d-58e6-836b-6474e679bd76, ip: 172.16.2.44}
              - {host_id: 9ba381bc-da67-5565-9df4-56f75d5b86e3, ip: 172.16.2.45}
    - hosts: [api1]
      command: topology.rest
      regex: [[',\{"tunnelZoneId":"80162ae9-8198-5698-99d7-22e44bcac9c4","hostId":"630b0cd0-b378-5fa4-980d-b62e37df2ee6"[^}]*\}', '']]
  truth: {outcome: faults, causes: ['*@compute6'], most_causes: 1, says: [zone, 172.16.2.46]}

new-id-added-to-the-zone:
  about: the agent of compute3 came back with a new ID, which the operator has added to the zone, as advised; the VM is still bound to the old ID and has no network
  why: 'one cause on compute3: its VM is bound to the former ID'
  guards_against: nothing asks of each running VM whether it has its network
  source: follows agent-came-back-with-a-new-id
  base: lab
  edits:
    - {hosts: [compute3], command: agent.host_id, replace: [[9fe8784a-5e97-5139-bd14-1300382d815c, 7c1f52e0-94ab-4d37-8a60-3be5d90c41f2]]}
    - hosts: [api1]
      command: topology.nsdb
      nodes:
        - {kind: HostAlive, id: 9fe8784a, remove: true}
        - {kind: HostState, id: 9fe8784a, remove: true}
        - {kind: PortActive, id: 6706d49f, remove: true}
    - {hosts: [api1], command: topology.rest, regex: [['("name":"compute3","addresses":)\[[^]]*\],"alive":true', '\1[],"alive":false']]}
    - hosts: [api1]
      command: topology.nsdb
      nodes:
        - {kind: Host, add: {name: compute3, at: [7c1f52e0-94ab-4d37-8a60-3be5d90c41f2]}}
        - {kind: HostAlive, add: {at: [7c1f52e0-94ab-4d37-8a60-3be5d90c41f2, 7c1f52e0-94ab-4d37-8a60-3be5d90c41f2]}}
        - kind: HostState
          add:
            interfaces:
              - {name: eth0, type: PHYSICAL, addresses: [10.99.0.43], up: true, has_link: true, endpoint: PHYSICAL_EP}
              - {name: eth1, type: PHYSICAL, addresses: [172.16.1.43], up: true, has_link: true, endpoint: PHYSICAL_EP}
            at: [7c1f52e0-94ab-4d37-8a60-3be5d90c41f2, 7c1f52e0-94ab-4d37-8a60-3be5d90c41f2]
    - hosts: [api1]
      command: topology.rest
      regex:
        - - '^\[(?=\{"id":"1538307e)'
          - '[{"id":"7c1f52e0-94ab-4d37-8a60-3be5d90c41f2","name":"compute3","addresses":["10.99.0.43","172.16.1.43"],"alive":true},'
    - {hosts: [compute3], command: overlay.datapath, remove_lines: '^Port #5 '}
    - hosts: [api1]
      command: topology.nsdb
      nodes:
        - kind: TunnelZone
          id: 80162ae9
          set:
            hosts:
              - {host_id: 1538307e-4248-58fe-9e8e-ced3147dfde0, ip: 172.16.1.31}
              - {host_id: 2662e15b-0a5b-508c-ab7d-d7a321389888, ip: 172.16.2.32}
              - {host_id: ce4cf993-fd6d-5378-b9f7-560b8225e504, ip: 172.16.1.41}
              - {host_id: 065b9148-17dc-583f-8bba-2580b03b08f5, ip: 172.16.1.42}
              - {host_id: 9fe8784a-5e97-5139-bd14-1300382d815c, ip: 172.16.1.43}
              - {host_id: fd7dd75c-258d-58e6-836b-6474e679bd76, ip: 172.16.2.44}
              - {host_id: 9ba381bc-da67-5565-9df4-56f75d5b86e3, ip: 172.16.2.45}
              - {host_id: 630b0cd0-b378-5fa4-980d-b62e37df2ee6, ip: 172.16.2.46}
              - {host_id: 7c1f52e0-94ab-4d37-8a60-3be5d90c41f2, ip: 172.16.1.43}
    - hosts: [api1]
      command: topology.rest
      regex:
        - - '^\[(?=\{"tunnelZoneId")'
          - '[{"tunnelZoneId":"80162ae9-8198-5698-99d7-22e44bcac9c4","hostId":"7c1f52e0-94ab-4d37-8a60-3be5d90c41f2","ipAddress":"172.16.1.43"},'
  truth: {outcome: faults, causes: ['*@compute3'], most_causes: 1, says: [9fe8784a-5e97-5139-bd14-1300382d815c]}

one-vm-was-left-on-the-former-id:
  about: compute03 has a new host ID, which is in the zone; two of its three VMs were bound again
  why: one cause that affects the third, and names the former ID
  guards_against: nothing asks of each running VM whether it has its network
  base:
    hosts: 14
    decoys: false
    confirms: false
    changes:
      - {host: compute03, set: agent.host_id, to: 3d5a90c7-61be-4f28-9c04-a7e2b81f6d53}
      - {host: compute03, clone: 84b49220-744f-4f9b-91df-be7d75b8a36f}
      - {host: compute03, set: agent.listed_id, to: ''}
      - {host: compute03, set: vms.2.bound_to, to: 3d5a90c7-61be-4f28-9c04-a7e2b81f6d53}
      - {host: compute03, set: vms.2.in_datapath, to: false}
  truth: {outcome: faults, causes: ['*@compute03'], most_causes: 1, affected_ports: 1, says: [3d5a90c7-61be-4f28-9c04-a7e2b81f6d53]}

scrapped-host-is-still-registered:
  about: compute0 is long gone and in no inventory; NSDB still has it, in the zone, and compute6 has its address now
  why: no cause; a warning is right
  source: 'MidoNet''s operation guide: hosts are removed only by hand'
  base: lab
  edits:
    - hosts: [api1]
      command: topology.nsdb
      nodes:
        - {kind: Host, add: {name: compute0, at: [d41b7c90-3e55-4a18-b2f6-90c8e1a7f303]}}
        - kind: TunnelZone
          id: 80162ae9
          set:
            hosts:
              - {host_id: 1538307e-4248-58fe-9e8e-ced3147dfde0, ip: 172.16.1.31}
              - {host_id: 2662e15b-0a5b-508c-ab7d-d7a321389888, ip: 172.16.2.32}
              - {host_id: ce4cf993-fd6d-5378-b9f7-560b8225e504, ip: 172.16.1.41}
              - {host_id: 065b9148-17dc-583f-8bba-2580b03b08f5, ip: 172.16.1.42}
              - {host_id: 9fe8784a-5e97-5139-bd14-1300382d815c, ip: 172.16.1.43}
              - {host_id: fd7dd75c-258d-58e6-836b-6474e679bd76, ip: 172.16.2.44}
              - {host_id: 9ba381bc-da67-5565-9df4-56f75d5b86e3, ip: 172.16.2.45}
              - {host_id: 630b0cd0-b378-5fa4-980d-b62e37df2ee6, ip: 172.16.2.46}
              - {host_id: d41b7c90-3e55-4a18-b2f6-90c8e1a7f303, ip: 172.16.2.46}
    - hosts: [api1]
      command: topology.rest
      regex:
        - ['^\[(?=\{"id":"1538307e)', '[{"id":"d41b7c90-3e55-4a18-b2f6-90c8e1a7f303","name":"compute0","addresses":[],"alive":false},']
        - - '^\[(?=\{"tunnelZoneId")'
          - '[{"tunnelZoneId":"80162ae9-8198-5698-99d7-22e44bcac9c4","hostId":"d41b7c90-3e55-4a18-b2f6-90c8e1a7f303","ipAddress":"172.16.2.46"},'
  truth: {outcome: healthy, causes: []}

stopped-server-was-left-on-the-former-id:
  about: compute03 has a new host ID; only the port of a stopped server is still bound to the former one
  why: 'no cause: every running VM has its network'
  base:
    hosts: 14
    decoys: false
    confirms: false
    changes:
      - {host: compute03, set: agent.host_id, to: 3d5a90c7-61be-4f28-9c04-a7e2b81f6d53}
      - {host: compute03, clone: 84b49220-744f-4f9b-91df-be7d75b8a36f}
      - {host: compute03, set: agent.listed_id, to: ''}
      - {host: compute03, set: vms.2.bound_to, to: 3d5a90c7-61be-4f28-9c04-a7e2b81f6d53}
      - {host: compute03, set: vms.2.guest, to: stopped}
      - {host: compute03, set: vms.2.exists, to: false}
      - {host: compute03, set: vms.2.carrier, to: false}
  truth: {outcome: healthy, causes: [], broken: []}

zone-keeps-the-address-from-the-old-rack:
  about: compute03 was moved to another rack, and the tunnel zone still has its old address
  why: one cause that affects its three VMs; the fix has the zone, the host's ID and the new address
  guards_against: the fix is that of an effect, or leaves out a value that the record has
  base: {hosts: 14, decoys: false, confirms: false, changes: [{host: compute03, zone_address: 172.16.0.77}]}
  truth:
    outcome: faults
    causes: ['*@compute03']
    most_causes: 1
    affected_ports: 3
    says: [172.16.0.77, 172.16.2.14, fe53faf0-1bde-4c3c-878e-8d8fab5a596c, 84b49220-744f-4f9b-91df-be7d75b8a36f]
