---
# The metadata service.

metadata-asks-localhost:
  about: 'the address of Nova''s metadata API was never set: every agent asks localhost:8775, is refused, and answers 500 to its VMs'
  guards_against: a service that runs says in its log what it fails to do; the record has the line, and nobody is told, or only told a count
  base: lab
  edits:
    - hosts: [compute1, compute2, compute3, compute4, compute5, compute6]
      command: agent.settings
      regex:
        - - '^    router \{$'
          - "    openstack {\n        metadata {\n            enabled=true\n            nova_metadata_url=\"http://localhost:8775\"\n        }\n    }\n    router {"
    - hosts: [compute1, compute2, compute3, compute4, compute5, compute6]
      command: underlay.ip_link
      append: !file outputs/metadata/metadata-asks-localhost-ip_link.txt
    - hosts: [compute1, compute2, compute3, compute4, compute5, compute6]
      command: underlay.ip_addr
      append: |
        20: metadata: <BROADCAST,MULTICAST,UP,LOWER_UP> mtu 1500 qdisc noqueue state UNKNOWN qlen 1000
            link/ether 5a:10:00:00:00:14 brd ff:ff:ff:ff:ff:ff
            inet 169.254.169.254/16 scope global metadata
               valid_lft forever preferred_lft forever
    - hosts: [compute1, compute2, compute3, compute4, compute5, compute6]
      command: underlay.ip_route
      regex: [[^### rules$, "169.254.0.0/16 dev metadata proto kernel scope link src 169.254.169.254 \n### rules"]]
    - hosts: [compute1, compute2, compute3, compute4, compute5, compute6]
      command: overlay.datapath
      append: |
        Port #6 'metadata' Internal Stats{rxPackets=48, txPackets=41, rxBytes=4120, txBytes=3980, rxErrors=0, txErrors=0, rxDropped=0, txDropped=0}
    - hosts: [compute1, compute2, compute3, compute4, compute5, compute6]
      command: underlay.sockets
      append: |
        tcp   LISTEN 0      50     [::ffff:169.254.169.254]:9697  *:*    users:(("java",pid=84,fd=211))
    - hosts: [compute1, compute2, compute3, compute4, compute5, compute6]
      command: agent.log
      append: !file outputs/metadata/metadata-asks-localhost-agent-log.txt
  truth: {outcome: faults, says: [Connection refused]}

metadata-off-on-one-host:
  about: a setting of its own switches metadata off on compute4; the five others serve it
  guards_against: what the agent serves to VMs besides forwarding (metadata) is checked by nobody
  base: lab
  edits:
    - hosts: [compute1, compute2, compute3, compute5, compute6]
      command: agent.settings
      regex:
        - - '^    router \{$'
          - "    openstack {\n        metadata {\n            enabled=true\n            nova_metadata_url=\"http://172.16.1.21:8775\"\n        }\n    }\n    router {"
    - hosts: [compute1, compute2, compute3, compute5, compute6]
      command: underlay.ip_link
      append: !file outputs/metadata/metadata-asks-localhost-ip_link.txt
    - hosts: [compute1, compute2, compute3, compute5, compute6]
      command: underlay.ip_addr
      append: |
        20: metadata: <BROADCAST,MULTICAST,UP,LOWER_UP> mtu 1500 qdisc noqueue state UNKNOWN qlen 1000
            link/ether 5a:10:00:00:00:14 brd ff:ff:ff:ff:ff:ff
            inet 169.254.169.254/16 scope global metadata
               valid_lft forever preferred_lft forever
    - hosts: [compute1, compute2, compute3, compute5, compute6]
      command: underlay.ip_route
      regex: [[^### rules$, "169.254.0.0/16 dev metadata proto kernel scope link src 169.254.169.254 \n### rules"]]
    - hosts: [compute1, compute2, compute3, compute5, compute6]
      command: overlay.datapath
      append: |
        Port #6 'metadata' Internal Stats{rxPackets=48, txPackets=41, rxBytes=4120, txBytes=3980, rxErrors=0, txErrors=0, rxDropped=0, txDropped=0}
    - hosts: [compute1, compute2, compute3, compute5, compute6]
      command: underlay.sockets
      append: |
        tcp   LISTEN 0      50     [::ffff:169.254.169.254]:9697  *:*    users:(("java",pid=84,fd=211))
    - hosts: [compute4]
      command: agent.settings
      regex: [['^    router \{$', "    openstack {\n        metadata {\n            enabled=false\n        }\n    }\n    router {"]]
  truth: {outcome: faults, says: [metadata, compute4]}

metadata-port-rejected:
  about: 'compute2 has the stock rules of CentOS 7 with the tunnels opened; requests of its VMs come in by the interface metadata to port 9697 and are rejected: no VM there gets its SSH key'
  guards_against: what the agent serves to VMs besides forwarding (metadata) is checked by nobody
  base: lab
  edits:
    - hosts: [compute1, compute2, compute3, compute4, compute5, compute6]
      command: agent.settings
      regex:
        - - '^    router \{$'
          - "    openstack {\n        metadata {\n            enabled=true\n            nova_metadata_url=\"http://172.16.1.21:8775\"\n        }\n    }\n    router {"
    - hosts: [compute1, compute2, compute3, compute4, compute5, compute6]
      command: underlay.ip_link
      append: !file outputs/metadata/metadata-asks-localhost-ip_link.txt
    - hosts: [compute1, compute2, compute3, compute4, compute5, compute6]
      command: underlay.ip_addr
      append: |
        20: metadata: <BROADCAST,MULTICAST,UP,LOWER_UP> mtu 1500 qdisc noqueue state UNKNOWN qlen 1000
            link/ether 5a:10:00:00:00:14 brd ff:ff:ff:ff:ff:ff
            inet 169.254.169.254/16 scope global metadata
               valid_lft forever preferred_lft forever
    - hosts: [compute1, compute2, compute3, compute4, compute5, compute6]
      command: underlay.ip_route
      regex: [[^### rules$, "169.254.0.0/16 dev metadata proto kernel scope link src 169.254.169.254 \n### rules"]]
    - hosts: [compute1, compute2, compute3, compute4, compute5, compute6]
      command: overlay.datapath
      append: |
        Port #6 'metadata' Internal Stats{rxPackets=48, txPackets=41, rxBytes=4120, txBytes=3980, rxErrors=0, txErrors=0, rxDropped=0, txDropped=0}
    - hosts: [compute1, compute2, compute3, compute4, compute5, compute6]
      command: underlay.sockets
      append: |
        tcp   LISTEN 0      50     [::ffff:169.254.169.254]:9697  *:*    users:(("java",pid=84,fd=211))
    - {hosts: [compute2], command: underlay.firewall, stdout: !file outputs/metadata/metadata-port-rejected-firewall.txt}
  truth: {outcome: faults, causes: ['*@compute2'], says: [metadata]}

metadata-proxy-does-not-listen:
  about: metadata is switched on for all; on compute3 the proxy did not come up, and nothing listens on 169.254.169.254:9697
  guards_against: what the agent serves to VMs besides forwarding (metadata) is checked by nobody
  base: lab
  edits:
    - hosts: [compute1, compute2, compute3, compute4, compute5, compute6]
      command: agent.settings
      regex:
        - - '^    router \{$'
          - "    openstack {\n        metadata {\n            enabled=true\n            nova_metadata_url=\"http://172.16.1.21:8775\"\n        }\n    }\n    router {"
    - hosts: [compute1, compute2, compute3, compute4, compute5, compute6]
      command: underlay.ip_link
      append: !file outputs/metadata/metadata-asks-localhost-ip_link.txt
    - hosts: [compute1, compute2, compute3, compute4, compute5, compute6]
      command: underlay.ip_addr
      append: |
        20: metadata: <BROADCAST,MULTICAST,UP,LOWER_UP> mtu 1500 qdisc noqueue state UNKNOWN qlen 1000
            link/ether 5a:10:00:00:00:14 brd ff:ff:ff:ff:ff:ff
            inet 169.254.169.254/16 scope global metadata
               valid_lft forever preferred_lft forever
    - hosts: [compute1, compute2, compute3, compute4, compute5, compute6]
      command: underlay.ip_route
      regex: [[^### rules$, "169.254.0.0/16 dev metadata proto kernel scope link src 169.254.169.254 \n### rules"]]
    - hosts: [compute1, compute2, compute3, compute4, compute5, compute6]
      command: overlay.datapath
      append: |
        Port #6 'metadata' Internal Stats{rxPackets=48, txPackets=41, rxBytes=4120, txBytes=3980, rxErrors=0, txErrors=0, rxDropped=0, txDropped=0}
    - hosts: [compute1, compute2, compute4, compute5, compute6]
      command: underlay.sockets
      append: |
        tcp   LISTEN 0      50     [::ffff:169.254.169.254]:9697  *:*    users:(("java",pid=84,fd=211))
  truth: {outcome: faults, causes: ['*@compute3'], says: [metadata]}

metadata-requests-keep-failing:
  about: Nova's metadata service answered one request with 500, and another by the first confirmation round
  why: a cause
  base: demo-healthy
  confirmation_rounds: 3
  edits:
    - hosts: [compute1]
      command: agent.log
      replace:
        - - "### /var/log/midolman/minions.log\n"
          - |
            2027.01.01 04:33:25.100 ERROR [qtp100532551-78] metadata -  Unexpected HTTP response: com.sun.jersey.api.client.UniformInterfaceException: GET http://192.0.2.10:8775/latest/meta-data/instance-id returned a response status of 500 Internal Server Error for request: http://192.0.2.10:8775/latest/meta-data/instance-id InstanceInfo{address=10.0.1.11, mac=fa:16:3e:af:95:d2, portId=fa8ea9d7-41ac-493f-b590-a7baecf9c468}
            ### /var/log/midolman/minions.log
    - hosts: [compute1]
      command: agent.log
      readings: [1, 2, 3]
      replace:
        - - "### /var/log/midolman/minions.log\n"
          - |
            2027.01.01 04:33:35.100 ERROR [qtp100532551-78] metadata -  Unexpected HTTP response: com.sun.jersey.api.client.UniformInterfaceException: GET http://192.0.2.10:8775/latest/meta-data/instance-id returned a response status of 500 Internal Server Error for request: http://192.0.2.10:8775/latest/meta-data/instance-id InstanceInfo{address=10.0.1.11, mac=fa:16:3e:af:95:d2, portId=fa8ea9d7-41ac-493f-b590-a7baecf9c468}
            ### /var/log/midolman/minions.log
  truth: {outcome: faults, causes: [agent.log.errors@compute1], broken: [metadata]}

metadata-secret-differs:
  about: 'the agents and Nova have different shared secrets: Nova answers 403 to every request of a VM'
  guards_against: a service that runs says in its log what it fails to do; the record has the line, and nobody is told, or only told a count
  base: lab
  edits:
    - hosts: [compute1, compute2, compute3, compute4, compute5, compute6]
      command: agent.settings
      regex:
        - - '^    router \{$'
          - "    openstack {\n        metadata {\n            enabled=true\n            nova_metadata_url=\"http://172.16.1.21:8775\"\n        }\n    }\n    router {"
    - hosts: [compute1, compute2, compute3, compute4, compute5, compute6]
      command: underlay.ip_link
      append: !file outputs/metadata/metadata-asks-localhost-ip_link.txt
    - hosts: [compute1, compute2, compute3, compute4, compute5, compute6]
      command: underlay.ip_addr
      append: |
        20: metadata: <BROADCAST,MULTICAST,UP,LOWER_UP> mtu 1500 qdisc noqueue state UNKNOWN qlen 1000
            link/ether 5a:10:00:00:00:14 brd ff:ff:ff:ff:ff:ff
            inet 169.254.169.254/16 scope global metadata
               valid_lft forever preferred_lft forever
    - hosts: [compute1, compute2, compute3, compute4, compute5, compute6]
      command: underlay.ip_route
      regex: [[^### rules$, "169.254.0.0/16 dev metadata proto kernel scope link src 169.254.169.254 \n### rules"]]
    - hosts: [compute1, compute2, compute3, compute4, compute5, compute6]
      command: overlay.datapath
      append: |
        Port #6 'metadata' Internal Stats{rxPackets=48, txPackets=41, rxBytes=4120, txBytes=3980, rxErrors=0, txErrors=0, rxDropped=0, txDropped=0}
    - hosts: [compute1, compute2, compute3, compute4, compute5, compute6]
      command: underlay.sockets
      append: |
        tcp   LISTEN 0      50     [::ffff:169.254.169.254]:9697  *:*    users:(("java",pid=84,fd=211))
    - hosts: [compute1, compute2, compute3, compute4, compute5, compute6]
      command: agent.log
      append: !file outputs/metadata/metadata-secret-differs-agent-log.txt
  truth: {outcome: faults, says: [403 Forbidden]}

metadata-works:
  about: every compute host serves metadata, and its firewall lets the interface in
  base: lab
  edits:
    - hosts: [compute1, compute2, compute3, compute4, compute5, compute6]
      command: agent.settings
      regex:
        - - '^    router \{$'
          - "    openstack {\n        metadata {\n            enabled=true\n            nova_metadata_url=\"http://172.16.1.21:8775\"\n        }\n    }\n    router {"
    - hosts: [compute1, compute2, compute3, compute4, compute5, compute6]
      command: underlay.ip_link
      append: !file outputs/metadata/metadata-asks-localhost-ip_link.txt
    - hosts: [compute1, compute2, compute3, compute4, compute5, compute6]
      command: underlay.ip_addr
      append: |
        20: metadata: <BROADCAST,MULTICAST,UP,LOWER_UP> mtu 1500 qdisc noqueue state UNKNOWN qlen 1000
            link/ether 5a:10:00:00:00:14 brd ff:ff:ff:ff:ff:ff
            inet 169.254.169.254/16 scope global metadata
               valid_lft forever preferred_lft forever
    - hosts: [compute1, compute2, compute3, compute4, compute5, compute6]
      command: underlay.ip_route
      regex: [[^### rules$, "169.254.0.0/16 dev metadata proto kernel scope link src 169.254.169.254 \n### rules"]]
    - hosts: [compute1, compute2, compute3, compute4, compute5, compute6]
      command: overlay.datapath
      append: |
        Port #6 'metadata' Internal Stats{rxPackets=48, txPackets=41, rxBytes=4120, txBytes=3980, rxErrors=0, txErrors=0, rxDropped=0, txDropped=0}
    - hosts: [compute1, compute2, compute3, compute4, compute5, compute6]
      command: underlay.sockets
      append: |
        tcp   LISTEN 0      50     [::ffff:169.254.169.254]:9697  *:*    users:(("java",pid=84,fd=211))
    - hosts: [compute1, compute2, compute3, compute4, compute5, compute6]
      command: underlay.firewall
      stdout: !file outputs/metadata/metadata-works-firewall.txt
  truth: {outcome: healthy, causes: [], warnings: []}

one-metadata-request-failed:
  about: Nova's metadata service answered one request with 500, 25 s ago. The guest did not have to ask again
  why: 'no cause: the message does not repeat. A warning or "unexplained" is right'
  guards_against: one thin sample is a cause
  base: demo-healthy
  confirmation_rounds: 3
  edits:
    - hosts: [compute1]
      command: agent.log
      replace:
        - - "### /var/log/midolman/minions.log\n"
          - |
            2027.01.01 04:33:25.100 ERROR [qtp100532551-78] metadata -  Unexpected HTTP response: com.sun.jersey.api.client.UniformInterfaceException: GET http://192.0.2.10:8775/latest/meta-data/instance-id returned a response status of 500 Internal Server Error for request: http://192.0.2.10:8775/latest/meta-data/instance-id InstanceInfo{address=10.0.1.11, mac=fa:16:3e:af:95:d2, portId=fa8ea9d7-41ac-493f-b590-a7baecf9c468}
            ### /var/log/midolman/minions.log
    - nova:
        1e5d8624-edb6-4552-b108-b60b2b50dc71: {status: ACTIVE, host: compute1, unchanged_s: 3000}
        61b8b002-7575-4198-9b2e-0d2f54ddb95e: {status: ACTIVE, host: compute1, unchanged_s: 3000}
        ebc25a26-c6af-463a-8f69-4c103105e0f9: {status: ACTIVE, host: compute1, unchanged_s: 3000}
        31e60610-ec21-47c3-beee-4f9235a3e438: {status: ACTIVE, host: gw1, unchanged_s: 3000}
        9ea5663c-c713-45a6-a161-b3df9c79b19b: {status: ACTIVE, host: gw1, unchanged_s: 3000}
        319e855b-29ea-4668-b76d-4165bf58ff3b: {status: ACTIVE, host: gw1, unchanged_s: 3000}
  truth: {outcome: unexplained, causes: [], broken: []}

certificate-of-novas-metadata-expired:
  about: the certificate of Nova's metadata API has expired; both agents keep logging failed handshakes. The layout of Jetty's lines
    is written from memory
  why: a cause that names the certificate
  guards_against: only some ways of losing metadata are known
  source: apache/pulsar-helm-chart 359
  base: demo-healthy
  confirmation_rounds: 3
  edits:
    - hosts: [compute1]
      command: agent.log
      replace:
        - - "### /var/log/midolman/minions.log\n"
          - !file outputs/metadata/certificate-of-novas-metadata-expired-compute1.txt
    - hosts: [gw1]
      command: agent.log
      replace:
        - - "### /var/log/midolman/minions.log\n"
          - !file outputs/metadata/certificate-of-novas-metadata-expired-gw1.txt
  truth: {outcome: faults, causes: [agent.log.errors@*], broken: [metadata], says: [CertificateExpiredException]}

rare-metadata-requests-all-fail:
  about: Nova rejects the request that a VM makes every ten minutes, and did so six minutes ago
  base: demo-healthy
  edits:
    - hosts: [compute1]
      command: agent.log
      regex:
        - - '^(?=### /var/log/midolman/minions.log)'
          - |
            2027.01.01 04:17:40.845 ERROR [qtp1-78] metadata -  Unexpected HTTP response: com.sun.jersey.api.client.UniformInterfaceException: GET http://192.0.2.10:8775/latest/meta-data/ returned a response status of 403 Forbidden for request
            2027.01.01 04:27:40.845 ERROR [qtp1-78] metadata -  Unexpected HTTP response: com.sun.jersey.api.client.UniformInterfaceException: GET http://192.0.2.10:8775/latest/meta-data/ returned a response status of 403 Forbidden for request
  truth: {outcome: faults, causes: [agent.log.errors@compute1], broken: [metadata], says: [wait 600 s]}

rare-metadata-failures-have-ended:
  about: Nova rejected two requests four minutes apart, and none in the six minutes since
  base: demo-healthy
  edits:
    - hosts: [compute1]
      command: agent.log
      regex:
        - - '^(?=### /var/log/midolman/minions.log)'
          - |
            2027.01.01 04:23:40.845 ERROR [qtp1-78] metadata -  Unexpected HTTP response: com.sun.jersey.api.client.UniformInterfaceException: GET http://192.0.2.10:8775/latest/meta-data/ returned a response status of 403 Forbidden for request
            2027.01.01 04:27:40.845 ERROR [qtp1-78] metadata -  Unexpected HTTP response: com.sun.jersey.api.client.UniformInterfaceException: GET http://192.0.2.10:8775/latest/meta-data/ returned a response status of 403 Forbidden for request
  truth: {outcome: healthy, causes: [], says: [no success was seen since]}
