---
# The virtual topology, and its differences from Neutron.

announced-range-too-small:
  about: 'the edge router announces 203.0.113.0/28 only, as when the cloud was small: the gateways are inside it, the floating IPs and pub1 are not'
  guards_against: an intent is violated, and nobody asks the simulator
  base:
    cloud: healthy
    changes:
      - path: /routers/f352b2fc-df5d-4650-b22e-68ab7ce46b46/bgp_networks
        where: {id: e8278190-85ea-4da8-ba67-68aa2e6502d1}
        set: {subnetLength: 28}
  truth: {outcome: faults, causes: [topology.*@*], says_any: [203.0.113.21, 203.0.113.22, 203.0.113.31, 203.0.113.0/24, 203.0.113.0/28]}

arp-entry-of-a-former-instance:
  about: 'an address was given out again, and the bridge still answers ARP for it with the former instance''s MAC address: nobody reaches the new one'
  guards_against: 'a cloud without Neutron: the simulation knows that traffic is lost, and nothing is said'
  source: EUCA-13137, EUCA-13273
  base:
    cloud: eucalyptus
    changes:
      - {path: /bridges/c1860ea7-0e61-4d48-851b-62e6b11bfce3/arp_table, where: {ip: 172.31.0.12}, set: {mac: 'd0:0d:1e:99:88:77'}}
  truth: {outcome: faults, causes: ['*'], most_causes: 1, says_any: [172.31.0.12, i-33cc44dd]}

balancer-lost-its-reverse-nat:
  about: 'the rev_snat rule of the load balancer''s router was deleted with midonet-cli: requests reach the members, and no reply gets back to the client'
  guards_against: an intent is violated, and nobody asks the simulator
  base:
    cloud: healthy
    changes:
      - {path: /chains/5d20c8c0-505a-402f-9b62-6d6441316328/rules, where: {id: 4ca58fa1-404f-4d89-a78d-b5b158191df8}, remove: true}
  truth: {outcome: faults, causes: [topology.*@*], says_any: [10.0.1.50, 787f5cda, 956d7937, edfce52e]}

black-hole-behind-the-announced-range:
  about: the edge router has a black hole for the announced range, with a worse weight than the real route, against loops
  source: batfish 6064
  base:
    cloud: healthy
    changes:
      - path: /routers/f352b2fc-df5d-4650-b22e-68ab7ce46b46/routes
        add:
          id: 2f9002d4-d2fd-4565-91f1-19eb99e64335
          routerId: f352b2fc-df5d-4650-b22e-68ab7ce46b46
          nextHopPort: null
          dstNetworkAddr: 203.0.113.0
          dstNetworkLength: 24
          srcNetworkAddr: 0.0.0.0
          srcNetworkLength: 0
          nextHopGateway: null
          learned: false
          type: BlackHole
          weight: 250
  truth: {outcome: partial, causes: [], warnings: []}

blocklist-of-the-edge-was-deleted:
  about: the edge router jumps to an operator's chain that drops the senders in an address group; the group was deleted with midonet-cli, the rule stayed, and agents cannot load the router
  guards_against: a rule refers to something that is gone, and only missing chains are looked for
  base:
    cloud: healthy
    changes:
      - {path: /chains, add: {id: 6ba0cf99-5cd5-402d-97e8-89291ce94d57, name: abuse-blocklist, tenantId: null}}
      - {path: /chains/6ba0cf99-5cd5-402d-97e8-89291ce94d57/rules, body: []}
      - path: /chains/6ba0cf99-5cd5-402d-97e8-89291ce94d57/rules
        add:
          id: 70af50d3-49be-4674-82ee-d8a58d8d97f5
          chainId: 6ba0cf99-5cd5-402d-97e8-89291ce94d57
          type: drop
          ipAddrGroupSrc: cbfa1ff4-ff06-4a01-b556-679b85c9f49e
          fragmentPolicy: any
      - {path: /ip_addr_groups/cbfa1ff4-ff06-4a01-b556-679b85c9f49e/ip_addrs, body: 404}
      - path: /chains/3b1f030b-ea09-427b-bc55-5059bbe7852c/rules
        add:
          id: b3e69b6f-813d-4739-bd4a-4aed9739b9d9
          chainId: 3b1f030b-ea09-427b-bc55-5059bbe7852c
          type: jump
          jumpChainId: 6ba0cf99-5cd5-402d-97e8-89291ce94d57
          jumpChainName: abuse-blocklist
          fragmentPolicy: any
  truth: {outcome: faults, causes: [topology.*@*], says_any: [cbfa1ff4, 70af50d3, abuse-blocklist]}

default-halves-removed-only-in-neutron:
  about: r-beta's extra routes 0.0.0.0/1 and 128.0.0.0/1 by app2, once a VPN client, were removed while the cluster was down (status ERROR); MidoNet still sends everything for the outside to app2
  guards_against: MidoNet has more than Neutron asked for, and only what it lacks is looked for
  base:
    cloud: healthy
    changes:
      - path: /routers/8b92bdc0-333d-499f-be88-baeea6da5889/routes
        add:
          id: 23e94d13-9547-48df-8575-12335b382a98
          routerId: 8b92bdc0-333d-499f-be88-baeea6da5889
          type: Normal
          srcNetworkAddr: 0.0.0.0
          srcNetworkLength: 0
          dstNetworkAddr: 0.0.0.0
          dstNetworkLength: 1
          nextHopPort: 6148aca3-f8b4-4849-a965-95295fa3a814
          nextHopGateway: 10.0.1.12
          weight: 100
          learned: false
      - path: /routers/8b92bdc0-333d-499f-be88-baeea6da5889/routes
        add:
          id: 3c6c1df5-213a-4c8c-800b-7b58c0a61756
          routerId: 8b92bdc0-333d-499f-be88-baeea6da5889
          type: Normal
          srcNetworkAddr: 0.0.0.0
          srcNetworkLength: 0
          dstNetworkAddr: 128.0.0.0
          dstNetworkLength: 1
          nextHopPort: 6148aca3-f8b4-4849-a965-95295fa3a814
          nextHopGateway: 10.0.1.12
          weight: 100
          learned: false
      - path: /neutron/routers
        where: {id: 8b92bdc0-333d-499f-be88-baeea6da5889}
        set: {routes: [{destination: 0.0.0.0/1, nexthop: 10.0.1.12}, {destination: 128.0.0.0/1, nexthop: 10.0.1.12}]}
    neutron:
      - {path: routers, where: {id: 8b92bdc0-333d-499f-be88-baeea6da5889}, set: {routes: [], status: ERROR}}
  truth: {outcome: faults, causes: [topology.*@*], says: [r-beta], says_any: [0.0.0.0/1, 128.0.0.0, 10.0.1.12]}

default-route-for-other-sources:
  about: the default routes of a static edge only serve sources that no VM has, so nothing gets out
  guards_against: an edge with a default route is taken for one that is meant to reach only some networks
  base:
    cloud: healthy
    changes:
      - {path: /routers, where: {id: f352b2fc-df5d-4650-b22e-68ab7ce46b46}, set: {asNumber: -1}}
      - {path: /routers/f352b2fc-df5d-4650-b22e-68ab7ce46b46/bgp_peers, body: []}
      - {path: /routers/f352b2fc-df5d-4650-b22e-68ab7ce46b46/bgp_networks, body: []}
      - path: /routers/f352b2fc-df5d-4650-b22e-68ab7ce46b46/routes
        where: {learned: true}
        set: {learned: false, srcNetworkAddr: 192.0.2.0, srcNetworkLength: 24}
  truth: {outcome: faults, causes: [topology.promises@*], says: [edge]}

default-route-lost-its-next-hop:
  about: the edge router's interface was removed and added again; a tenant router's default route has no next hop since, so it asks for Internet addresses by ARP
  guards_against: an intent violation is reported where the packet ends, several times and without a fix; the object that sent it astray is not named
  source: MidoNet MI-519 (eed1c2dcf6)
  base:
    cloud: healthy
    changes:
      - {path: /routers/81f62772-fe44-4537-a45a-f50689f13904/routes, where: {dstNetworkLength: 0}, set: {nextHopGateway: null}}
  truth: {outcome: faults, causes: ['*'], most_causes: 1, says: [r-alpha], says_any: [next hop, default route, 0.0.0.0/0]}

devices-that-neutron-never-made:
  about: the operator made a bridge and a router with midonet-cli and linked them; Neutron never knew them, so they are no left-overs
  base:
    cloud: healthy
    changes:
      - {path: /bridges, add: {id: 82b1833d-c557-45df-b5f6-045972eda850, name: ops-lab, tenantId: ops, adminStateUp: true}}
      - {path: /bridges/82b1833d-c557-45df-b5f6-045972eda850/mac_table, body: []}
      - {path: /bridges/82b1833d-c557-45df-b5f6-045972eda850/arp_table, body: []}
      - {path: /bridges/82b1833d-c557-45df-b5f6-045972eda850/dhcp, body: []}
      - path: /routers
        add: {id: ff0c271b-5505-4a59-926e-5aac34716601, name: ops-lab-router, tenantId: ops, adminStateUp: true, asNumber: -1}
      - {path: /routers/ff0c271b-5505-4a59-926e-5aac34716601/routes, body: []}
      - path: /ports
        add:
          type: Bridge
          id: e56cf1c8-ee3a-4129-9077-512e4b85dd5f
          deviceId: 82b1833d-c557-45df-b5f6-045972eda850
          adminStateUp: true
          active: false
          peerId: 739a4704-c209-462f-871d-60d3b0a7ef78
      - path: /ports
        add:
          type: Router
          id: 739a4704-c209-462f-871d-60d3b0a7ef78
          deviceId: ff0c271b-5505-4a59-926e-5aac34716601
          adminStateUp: true
          active: false
          peerId: e56cf1c8-ee3a-4129-9077-512e4b85dd5f
          networkAddress: 172.31.0.0
          networkLength: 24
          portSubnet: [172.31.0.1/24]
          portAddress: 172.31.0.1
          portMac: ac:ca:ba:5d:10:07
      - path: /routers/ff0c271b-5505-4a59-926e-5aac34716601/routes
        add:
          id: bca79928-97ba-41f5-8b8e-ef8314a1b7fa
          routerId: ff0c271b-5505-4a59-926e-5aac34716601
          type: Normal
          srcNetworkAddr: 0.0.0.0
          srcNetworkLength: 0
          dstNetworkAddr: 172.31.0.0
          dstNetworkLength: 24
          nextHopPort: 739a4704-c209-462f-871d-60d3b0a7ef78
          nextHopGateway: null
          weight: 100
          learned: false
      - path: /routers/ff0c271b-5505-4a59-926e-5aac34716601/routes
        add:
          id: f141deae-80a5-418c-aa8b-6d5bc9c1189e
          routerId: ff0c271b-5505-4a59-926e-5aac34716601
          type: Local
          srcNetworkAddr: 0.0.0.0
          srcNetworkLength: 0
          dstNetworkAddr: 172.31.0.1
          dstNetworkLength: 32
          nextHopPort: 739a4704-c209-462f-871d-60d3b0a7ef78
          nextHopGateway: null
          weight: 100
          learned: false
    neutron: []
  truth: {outcome: partial, causes: [], warnings: []}

dhcp-switched-on-only-in-neutron:
  about: DHCP was switched on for alpha-db while the cluster was down (answer 500, no sign in Neutron); it is off in MidoNet and its copy, which looks like the tenant's choice, and db1 gets no address
  guards_against: Neutron and MidoNet differ in a field or a list that is not compared
  base:
    cloud: healthy
    changes:
      - {path: /neutron/subnets, where: {id: 4618c9d2-8a15-4f91-8ae7-eb7d3b7b909f}, set: {enable_dhcp: false}}
      - path: /bridges/16a65a91-91a3-4d67-b267-8f0ea50df32f/dhcp
        where: {subnetPrefix: 10.0.2.0}
        set: {enabled: false, serverAddr: 10.0.2.1, opt121Routes: []}
      - {path: /ports, where: {id: f83e3063-272d-4d4d-b9f7-eddf84d6744e}, remove: true}
      - {path: /neutron/ports, where: {id: f83e3063-272d-4d4d-b9f7-eddf84d6744e}, remove: true}
      - {path: /routers/81f62772-fe44-4537-a45a-f50689f13904/routes, where: {id: 546d0b0d-bc31-45e4-9eb2-03c6b9e9f51f}, remove: true}
    neutron:
      - {path: subnets, where: {id: 4618c9d2-8a15-4f91-8ae7-eb7d3b7b909f}, set: {enable_dhcp: true}}
  truth: {outcome: faults, causes: [topology.*@*], says: [alpha-db], says_any: [dhcp]}

disabled-member-of-a-retired-vm:
  about: the tenant disabled a third member of the pool before deleting its VM; it gets no traffic, and the two others serve
  base:
    cloud: healthy
    changes:
      - path: /pool_members
        add:
          id: 5f0b9d2f-1f08-403b-b7af-3342ad14acc9
          adminStateUp: false
          status: NO_MONITOR
          poolId: f63a55f1-1915-4f58-9784-11cb8568d1a5
          address: 10.0.1.14
          protocolPort: 80
          weight: 1
  truth: {outcome: partial, causes: [], warnings: []}

dual-stack-network:
  about: beta-net also has an IPv6 subnet without a router, and both VMs an address of it
  why: no cause and no warning
  source: Wikimedia Cloud VPS, IPv6 for all projects in 2025 (our form)
  base:
    cloud: healthy
    changes:
      - path: /neutron/subnets
        add:
          id: 5e0c7b31-a8f4-4d29-96b7-c41d3e8f0a52
          name: beta-v6
          cidr: 2001:db8:b::/64
          ip_version: 6
          network_id: ce04d26f-128f-4849-9152-f5a4fa74832c
          gateway_ip: null
          allocation_pools: []
          dns_nameservers: []
          host_routes: []
          tenant_id: 987bcab01b929eb2c07877b224215c92
          enable_dhcp: false
          shared: false
      - path: /neutron/ports
        where: {name: app1}
        set:
          fixed_ips:
            - {ip_address: 10.0.1.11, subnet_id: 73a3aa8a-6d73-4f96-b609-b0544248f3ad}
            - {ip_address: '2001:db8:b::11', subnet_id: 5e0c7b31-a8f4-4d29-96b7-c41d3e8f0a52}
      - path: /neutron/ports
        where: {name: app2}
        set:
          fixed_ips:
            - {ip_address: 10.0.1.12, subnet_id: 73a3aa8a-6d73-4f96-b609-b0544248f3ad}
            - {ip_address: '2001:db8:b::12', subnet_id: 5e0c7b31-a8f4-4d29-96b7-c41d3e8f0a52}
      - path: /ip_addr_groups/a5529930-185a-4dab-b6ad-0118d0914471/ip_addrs
        add: {version: 6, addr: '2001:db8:b:0:0:0:0:11', ipAddrGroupId: a5529930-185a-4dab-b6ad-0118d0914471}
      - path: /ip_addr_groups/a5529930-185a-4dab-b6ad-0118d0914471/ip_addrs
        add: {version: 6, addr: '2001:db8:b:0:0:0:0:12', ipAddrGroupId: a5529930-185a-4dab-b6ad-0118d0914471}
      - path: /ip_addr_groups/606c1a29-1348-43b9-a7b6-96ba5ed1ae56/ip_addrs
        add: {version: 6, addr: '2001:db8:b:0:0:0:0:11', ipAddrGroupId: 606c1a29-1348-43b9-a7b6-96ba5ed1ae56}
    neutron: []
  truth: {outcome: partial, causes: [], warnings: []}

egress-rule-names-a-deleted-group:
  about: a group was deleted in Neutron, which dropped the egress rule of group ssh that named it; MidoNet keeps the rule, behind one that allows everything, and agents cannot load the chain of app1
  guards_against: a rule refers to something that is gone, and only missing chains are looked for
  base:
    cloud: healthy
    changes:
      - path: /chains/a821abde-261c-4792-a9cd-ae4899d2403c/rules
        add:
          id: 46cf9eb8-5c22-4d20-a8c4-9f15b2b93447
          chainId: a821abde-261c-4792-a9cd-ae4899d2403c
          type: accept
          dlType: 2048
          nwProto: 6
          tpDst: {start: 3306, end: 3306}
          fragmentPolicy: header
          ipAddrGroupDst: 5a8f83ee-d24b-425c-a2d0-8d5c2a2a806c
      - path: /chains/a821abde-261c-4792-a9cd-ae4899d2403c/rules
        add:
          id: d5f8ad0d-872d-11ee-4262-aefd020a78a8
          chainId: a821abde-261c-4792-a9cd-ae4899d2403c
          type: accept
          dlType: 2048
          nwProto: 6
          fragmentPolicy: nonheader
          ipAddrGroupDst: 5a8f83ee-d24b-425c-a2d0-8d5c2a2a806c
      - {path: /ip_addr_groups/5a8f83ee-d24b-425c-a2d0-8d5c2a2a806c/ip_addrs, body: 404}
      - path: /neutron/security_group_rules
        add:
          id: 46cf9eb8-5c22-4d20-a8c4-9f15b2b93447
          direction: egress
          protocol: tcp
          ethertype: ipv4
          security_group_id: 606c1a29-1348-43b9-a7b6-96ba5ed1ae56
          remote_group_id: 5a8f83ee-d24b-425c-a2d0-8d5c2a2a806c
          port_range_min: 3306
          port_range_max: 3306
          remote_ip_prefix: null
          tenant_id: 987bcab01b929eb2c07877b224215c92
    neutron:
      - {path: security_group_rules, where: {id: 46cf9eb8-5c22-4d20-a8c4-9f15b2b93447}, remove: true}
  truth: {outcome: faults, causes: [topology.*@*], says: [app1], says_any: [5a8f83ee, 46cf9eb8]}

elastic-address-lost-its-route:
  about: 'an elastic address was moved twice; its NAT rules are there, and the core router has no route for it: nothing from outside reaches the instance'
  guards_against: 'a cloud without Neutron: the simulation knows that traffic is lost, and nothing is said'
  source: EUCA-12721
  base:
    cloud: eucalyptus
    changes:
      - {path: /routers/d2f107d0-55f2-4098-a7e4-f9d1076c2d9b/routes, where: {dstNetworkAddr: 203.0.113.22}, remove: true}
  truth: {outcome: faults, causes: ['*'], most_causes: 1, says_any: [203.0.113.22]}

empty-network-deleted-only-in-neutron:
  about: 'the network old-staging, without ports, was deleted while the cluster was down; MidoNet keeps it, and nobody is hurt: a warning, and no cause'
  guards_against: MidoNet has more than Neutron asked for, and only what it lacks is looked for
  base:
    cloud: healthy
    changes:
      - path: /bridges
        add: {id: 998151fe-d775-439c-810a-ae0d5766adba, name: old-staging, tenantId: 987bcab01b929eb2c07877b224215c92, adminStateUp: true}
      - {path: /bridges/998151fe-d775-439c-810a-ae0d5766adba/mac_table, body: []}
      - {path: /bridges/998151fe-d775-439c-810a-ae0d5766adba/arp_table, body: []}
      - {path: /bridges/998151fe-d775-439c-810a-ae0d5766adba/dhcp/10.0.7.0_24/hosts, body: []}
      - path: /bridges/998151fe-d775-439c-810a-ae0d5766adba/dhcp
        body:
          - subnetPrefix: 10.0.7.0
            subnetLength: 24
            defaultGateway: 10.0.7.1
            serverAddr: 10.0.7.1
            dnsServerAddrs: []
            interfaceMTU: null
            opt121Routes: []
            enabled: true
      - path: /neutron/networks
        add:
          id: 998151fe-d775-439c-810a-ae0d5766adba
          name: old-staging
          status: ACTIVE
          shared: false
          tenant_id: 987bcab01b929eb2c07877b224215c92
          admin_state_up: true
          'router:external': false
          'provider:network_type': null
          qos_policy_id: null
      - path: /neutron/subnets
        add:
          id: 2802d1dd-78c2-4638-ac22-9e63550fb207
          name: old-staging
          cidr: 10.0.7.0/24
          ip_version: 4
          network_id: 998151fe-d775-439c-810a-ae0d5766adba
          gateway_ip: 10.0.7.1
          allocation_pools: [{start: 10.0.7.2, end: 10.0.7.254}]
          dns_nameservers: []
          host_routes: []
          tenant_id: 987bcab01b929eb2c07877b224215c92
          enable_dhcp: true
          shared: false
    neutron:
      - {path: networks, where: {id: 998151fe-d775-439c-810a-ae0d5766adba}, remove: true}
      - {path: subnets, where: {id: 2802d1dd-78c2-4638-ac22-9e63550fb207}, remove: true}
  truth: {outcome: partial, causes: [], says: [old-staging]}

eucalyptus-names:
  about: Eucalyptus calls taps vn_i-…
  base: lab
  edits:
    - {hosts: [compute1], command: [underlay.ip_link, underlay.ip_addr, overlay.datapath], replace: [[tap0151559b-dd, vn_i-0a1b2c30]]}
    - {hosts: [compute2], command: [underlay.ip_link, underlay.ip_addr, overlay.datapath], replace: [[tap5acf856b-22, vn_i-0a1b2c31]]}
    - {hosts: [compute3], command: [underlay.ip_link, underlay.ip_addr, overlay.datapath], replace: [[tap6706d49f-d9, vn_i-0a1b2c32]]}
    - {hosts: [compute4], command: [underlay.ip_link, underlay.ip_addr, overlay.datapath], replace: [[tapab93359d-a2, vn_i-0a1b2c33]]}
    - {hosts: [compute5], command: [underlay.ip_link, underlay.ip_addr, overlay.datapath], replace: [[tap25637613-91, vn_i-0a1b2c34]]}
    - {hosts: [compute6], command: [underlay.ip_link, underlay.ip_addr, overlay.datapath], replace: [[tapba24d743-1b, vn_i-0a1b2c35]]}
    - hosts: [api1]
      command: topology.nsdb
      replace:
        - [tap0151559b-dd, vn_i-0a1b2c30]
        - [tap5acf856b-22, vn_i-0a1b2c31]
        - [tap6706d49f-d9, vn_i-0a1b2c32]
        - [tapab93359d-a2, vn_i-0a1b2c33]
        - [tap25637613-91, vn_i-0a1b2c34]
        - [tapba24d743-1b, vn_i-0a1b2c35]
  truth: {outcome: healthy, causes: [], warnings: []}

eucalyptus-tap-is-gone:
  about: Eucalyptus calls the interface of a VM vn_i-…; that of compute2 is bound and does not exist
  guards_against: an interface of a VM or container that is not called tap… is checked by nobody
  base: lab
  edits:
    - {hosts: [compute2], command: [underlay.ip_link, underlay.ip_addr], regex: [['^\d+: tap5acf856b-22.*\n(?: .*\n)*', '']]}
    - {hosts: [compute2], command: overlay.datapath, remove_lines: '^Port #\d+ ''tap5acf856b-22'''}
    - hosts: [api1]
      command: topology.nsdb
      replace: [[tap5acf856b-22, vn_i-0a1b2c3d]]
      nodes: [{kind: PortActive, id: 5acf856b, remove: true}]
  truth: {outcome: faults, causes: ['*@compute2'], says: [vn_i-0a1b2c3d]}

eucalyptus-vpc:
  about: 'a healthy VPC of Eucalyptus: no Neutron, two instances with elastic addresses, one behind a NAT gateway, routes by source'
  source: Eucalyptus 4.4, what eucanetd creates
  base: {cloud: eucalyptus}
  truth: {outcome: partial, causes: [], warnings: []}

filter-left-on-one-uplink:
  about: 'a filter against an attack was left on the uplink port of gw2: it drops all that comes for 203.0.113.16/28, so the three floating IPs are reached through gw1 only'
  guards_against: an intent is violated, and nobody asks the simulator
  base:
    cloud: healthy
    changes:
      - {path: /chains, add: {id: fd9cabca-41f4-42cd-bd7d-c862f53e0ff8, name: ddos-night-shift, tenantId: null}}
      - {path: /chains/fd9cabca-41f4-42cd-bd7d-c862f53e0ff8/rules, body: []}
      - path: /chains/fd9cabca-41f4-42cd-bd7d-c862f53e0ff8/rules
        add:
          id: b9156fbc-fb80-4449-be83-69adc049dec1
          chainId: fd9cabca-41f4-42cd-bd7d-c862f53e0ff8
          type: drop
          nwDstAddress: 203.0.113.16
          nwDstLength: 28
          fragmentPolicy: any
      - {path: /ports, where: {id: a957853b-f20c-4d24-8789-04631246cdbc}, set: {inboundFilterId: fd9cabca-41f4-42cd-bd7d-c862f53e0ff8}}
  truth: {outcome: faults, causes: [topology.*@*], says_any: [ddos-night-shift, b9156fbc, fd9cabca]}

floating-ip-answered-by-another-router:
  about: the ARP entry of 203.0.113.31 on public still has the MAC address of r-alpha, which had the address before; packets for app1 never come to r-beta
  guards_against: an intent is violated, and nobody asks the simulator
  base:
    cloud: healthy
    changes:
      - {path: /bridges/104e4744-a047-41d7-8cf2-fd8c16ac4c0c/arp_table, where: {ip: 203.0.113.31}, set: {mac: 'fa:16:3e:d4:f4:f8'}}
  truth: {outcome: faults, causes: [topology.*@*], says: [203.0.113.31]}

floating-ip-keeps-the-old-fixed-address:
  about: db1 got the address 10.0.2.21, its floating IP was pointed at that, and 10.0.2.11 was given up; MidoNet's translator does nothing when port and router stay the same, so the NAT rules still name 10.0.2.11
  guards_against: Neutron and MidoNet differ in a field or a list that is not compared
  base:
    cloud: healthy
    changes:
      - path: /neutron/ports
        where: {id: c60e63a6-70b6-4580-8599-e885fcc16ce8}
        set: {fixed_ips: [{ip_address: 10.0.2.21, subnet_id: 4618c9d2-8a15-4f91-8ae7-eb7d3b7b909f}]}
      - {path: /neutron/floating_ips, where: {id: 7feb084c-8814-44ba-8d00-8b98409ad948}, set: {fixed_ip_address: 10.0.2.21}}
      - path: /chains/cc7502ba-8ec5-417e-be35-904a18d3c1dd/rules
        where: {id: 7a5c7f87-000e-45c4-8e4f-3c85ac71368e}
        set: {nwSrcAddress: 10.0.2.21}
      - path: /chains/cc7502ba-8ec5-417e-be35-904a18d3c1dd/rules
        where: {id: 6a8c7adf-00f7-4dfc-8456-d4c39ae9b025}
        set: {nwSrcAddress: 10.0.2.21}
      - {path: /bridges/16a65a91-91a3-4d67-b267-8f0ea50df32f/arp_table, where: {ip: 10.0.2.11}, set: {ip: 10.0.2.21}}
      - path: /bridges/16a65a91-91a3-4d67-b267-8f0ea50df32f/dhcp/10.0.2.0_24/hosts
        where: {macAddr: 'fa:16:3e:d3:84:a9'}
        set: {ipAddr: 10.0.2.21}
      - path: /ip_addr_groups
        where: {id: e25e9421-7adc-45b9-9a80-cda6caf4b080}
        set: {ipAddrPorts: [{ipAddress: 10.0.2.21, portIds: [c60e63a6-70b6-4580-8599-e885fcc16ce8]}]}
      - {path: /ip_addr_groups/e25e9421-7adc-45b9-9a80-cda6caf4b080/ip_addrs, where: {addr: 10.0.2.11}, remove: true}
      - path: /ip_addr_groups/e25e9421-7adc-45b9-9a80-cda6caf4b080/ip_addrs
        add: {version: 4, addr: 10.0.2.21, ipAddrGroupId: e25e9421-7adc-45b9-9a80-cda6caf4b080}
    neutron: []
  truth: {outcome: faults, causes: [topology.*@*], says: [203.0.113.22]}

floating-ip-on-an-interface:
  about: r-alpha has an interface on a second external network, and tool1 a floating IP from it; its ARP entry is on that network
  guards_against: something that real healthy clouds have is taken for a fault
  base:
    cloud: healthy
    changes:
      - path: /bridges
        add: {id: 4bdf79d8-46ea-4322-8540-29edba9d6466, name: partner, tenantId: 2c1743a391305fbf367df8e4f069f9f9, adminStateUp: true}
      - path: /neutron/networks
        add:
          id: 4bdf79d8-46ea-4322-8540-29edba9d6466
          name: partner
          status: ACTIVE
          tenant_id: 2c1743a391305fbf367df8e4f069f9f9
          admin_state_up: true
          'router:external': true
          'provider:network_type': null
      - {path: /bridges/4bdf79d8-46ea-4322-8540-29edba9d6466/mac_table, body: []}
      - {path: /bridges/4bdf79d8-46ea-4322-8540-29edba9d6466/arp_table, body: []}
      - {path: /bridges/4bdf79d8-46ea-4322-8540-29edba9d6466/dhcp, body: []}
      - path: /neutron/subnets
        add:
          id: 10372f5b-c876-4fc5-96a0-0e36988e0613
          name: partner
          cidr: 192.0.2.128/25
          ip_version: 4
          network_id: 4bdf79d8-46ea-4322-8540-29edba9d6466
          gateway_ip: 192.0.2.129
          enable_dhcp: false
          tenant_id: 2c1743a391305fbf367df8e4f069f9f9
      - path: /bridges/4bdf79d8-46ea-4322-8540-29edba9d6466/dhcp
        add: {subnetPrefix: 192.0.2.128, subnetLength: 25, defaultGateway: 192.0.2.129, serverAddr: 192.0.2.129, enabled: false}
      - {path: /bridges/4bdf79d8-46ea-4322-8540-29edba9d6466/dhcp/192.0.2.128_25/hosts, body: []}
      - path: /neutron/ports
        add:
          id: 4877a3ca-e5b8-431a-9427-079b3e2ff93d
          name: ''
          status: DOWN
          network_id: 4bdf79d8-46ea-4322-8540-29edba9d6466
          admin_state_up: true
          mac_address: fa:16:3e:21:00:01
          fixed_ips: [{ip_address: 192.0.2.129, subnet_id: 10372f5b-c876-4fc5-96a0-0e36988e0613}]
          device_id: 81f62772-fe44-4537-a45a-f50689f13904
          device_owner: network:router_interface
          security_groups: []
          tenant_id: 2c1743a391305fbf367df8e4f069f9f9
      - path: /ports
        add:
          type: Bridge
          id: 4877a3ca-e5b8-431a-9427-079b3e2ff93d
          deviceId: 4bdf79d8-46ea-4322-8540-29edba9d6466
          adminStateUp: true
          active: false
          peerId: 934be244-e63f-468c-b39c-2b74f130f91f
      - path: /ports
        add:
          type: Router
          id: 934be244-e63f-468c-b39c-2b74f130f91f
          deviceId: 81f62772-fe44-4537-a45a-f50689f13904
          adminStateUp: true
          active: false
          peerId: 4877a3ca-e5b8-431a-9427-079b3e2ff93d
          networkAddress: 192.0.2.128
          networkLength: 25
          portSubnet: [192.0.2.129/25]
          portAddress: 192.0.2.129
          portMac: fa:16:3e:21:00:01
      - path: /routers/81f62772-fe44-4537-a45a-f50689f13904/routes
        add:
          id: ac6cfc55-3c28-4c6c-b3c4-c89b039c3723
          routerId: 81f62772-fe44-4537-a45a-f50689f13904
          type: Normal
          srcNetworkAddr: 0.0.0.0
          srcNetworkLength: 0
          dstNetworkAddr: 192.0.2.129
          dstNetworkLength: 25
          nextHopPort: 934be244-e63f-468c-b39c-2b74f130f91f
          nextHopGateway: null
          weight: 100
      - path: /routers/81f62772-fe44-4537-a45a-f50689f13904/routes
        add:
          id: d865c2a7-f39a-4a19-9b84-72cae165df8a
          routerId: 81f62772-fe44-4537-a45a-f50689f13904
          type: Local
          srcNetworkAddr: 0.0.0.0
          srcNetworkLength: 0
          dstNetworkAddr: 192.0.2.129
          dstNetworkLength: 32
          nextHopPort: 934be244-e63f-468c-b39c-2b74f130f91f
          nextHopGateway: null
          weight: 100
      - {path: /bridges/4bdf79d8-46ea-4322-8540-29edba9d6466/arp_table, add: {ip: 192.0.2.129, mac: 'fa:16:3e:21:00:01'}}
      - path: /bridges/4bdf79d8-46ea-4322-8540-29edba9d6466/mac_table
        add: {macAddr: 'fa:16:3e:21:00:01', portId: 4877a3ca-e5b8-431a-9427-079b3e2ff93d}
      - path: /ports
        add:
          type: Bridge
          id: 146dfb18-e019-4452-a5bd-d849a9a9a594
          deviceId: 4bdf79d8-46ea-4322-8540-29edba9d6466
          adminStateUp: true
          active: true
          hostId: f591c5e6-689d-4b42-a26a-4143d39bc6b6
          interfaceName: eth3
      - path: /neutron/floating_ips
        add:
          id: 3a424a16-7689-4b54-842f-65cb31399077
          floating_ip_address: 192.0.2.140
          floating_network_id: 4bdf79d8-46ea-4322-8540-29edba9d6466
          router_id: 81f62772-fe44-4537-a45a-f50689f13904
          port_id: d0d51d9b-b128-4087-b2aa-c88f2ed5431a
          fixed_ip_address: 10.0.1.30
          tenant_id: 2c1743a391305fbf367df8e4f069f9f9
      - {path: /bridges/4bdf79d8-46ea-4322-8540-29edba9d6466/arp_table, add: {ip: 192.0.2.140, mac: 'fa:16:3e:21:00:01'}}
      - path: /chains/49bb9685-cb10-411c-aa21-cdf44ef2d76e/rules
        add:
          id: c3458436-a5e5-4114-b5e2-ffa69654e4bd
          chainId: 49bb9685-cb10-411c-aa21-cdf44ef2d76e
          type: dnat
          nwDstAddress: 192.0.2.140
          nwDstLength: 32
          natTargets: [{addressFrom: 10.0.1.30, addressTo: 10.0.1.30, portFrom: 0, portTo: 0}]
          fragmentPolicy: any
          flowAction: accept
        at: 0
      - path: /chains/3ebd8438-b0b9-4a46-bd54-b455c2e2259f/rules
        add:
          id: 370af56c-22f8-4edb-af66-c1ed33167fe7
          chainId: 3ebd8438-b0b9-4a46-bd54-b455c2e2259f
          type: snat
          nwSrcAddress: 10.0.1.30
          nwSrcLength: 32
          outPorts: [934be244-e63f-468c-b39c-2b74f130f91f]
          natTargets: [{addressFrom: 192.0.2.140, addressTo: 192.0.2.140, portFrom: 0, portTo: 0}]
          fragmentPolicy: any
          flowAction: accept
        at: 0
      - path: /chains/3b903cef-45e7-4798-baa5-edff482f1c16/rules
        add:
          id: cf8bce80-e05c-4954-a1b0-3ed9f55d7c83
          chainId: 3b903cef-45e7-4798-baa5-edff482f1c16
          type: snat
          nwSrcAddress: 10.0.1.30
          nwSrcLength: 32
          natTargets: [{addressFrom: 192.0.2.140, addressTo: 192.0.2.140, portFrom: 0, portTo: 0}]
          fragmentPolicy: any
          flowAction: accept
      - path: /chains/f6130cec-585e-4b2f-ab04-6f59b92f88ff/rules
        add:
          id: a250abf6-418c-475d-bf99-4c53f49a8213
          chainId: f6130cec-585e-4b2f-ab04-6f59b92f88ff
          type: return
          outPorts: [934be244-e63f-468c-b39c-2b74f130f91f]
          fragmentPolicy: any
        at: 0
      - path: /chains/f6130cec-585e-4b2f-ab04-6f59b92f88ff/rules
        add:
          id: 19656a96-9497-4579-b9e5-6b14714f99ee
          chainId: f6130cec-585e-4b2f-ab04-6f59b92f88ff
          type: accept
          inPorts: [934be244-e63f-468c-b39c-2b74f130f91f]
          fragmentPolicy: any
  truth: {outcome: partial, causes: [], warnings: []}

floating-ip-released-nat-stays:
  about: '203.0.113.22 was disassociated from db1, and its NAT rules stayed: db1 leaves with an address that nobody answers for'
  guards_against: MidoNet has more than Neutron asked for, and only what it lacks is looked for
  base:
    cloud: healthy
    changes:
      - path: /neutron/floating_ips
        where: {id: 7feb084c-8814-44ba-8d00-8b98409ad948}
        set: {port_id: null, router_id: null, fixed_ip_address: null}
      - {path: /bridges/104e4744-a047-41d7-8cf2-fd8c16ac4c0c/arp_table, where: {ip: 203.0.113.22}, remove: true}
  truth: {outcome: faults, causes: [topology.*@*], says: [203.0.113.22, db1]}

floating-ip-takes-no-fragments:
  about: 'NAT rules made by an older release match only whole packets: large UDP datagrams to or from the floating IPs are lost'
  guards_against: a connection that must work is never asked for, or its loss is taken for the business of another check
  source: MidoNet MI-573 (3704d6b738)
  base:
    cloud: healthy
    changes:
      - {path: /chains/49bb9685-cb10-411c-aa21-cdf44ef2d76e/rules, where: {type: dnat}, set: {fragmentPolicy: unfragmented}}
      - {path: /chains/3ebd8438-b0b9-4a46-bd54-b455c2e2259f/rules, where: {type: snat}, set: {fragmentPolicy: unfragmented}}
      - {path: /chains/3b903cef-45e7-4798-baa5-edff482f1c16/rules, where: {type: snat}, set: {fragmentPolicy: unfragmented}}
  truth: {outcome: partial, says_any: [fragment]}

floating-ip-waits-on-a-reserved-port:
  about: the tenant made a port and gave it the free floating IP before booting a VM on it; it has no owner and no host
  base:
    cloud: healthy
    changes:
      - path: /neutron/ports
        add:
          id: 95340609-ee47-42d6-9a19-1b845be72fe6
          name: web3
          status: DOWN
          network_id: a6005acd-f4c6-4fea-bca8-91a8ec727b8c
          admin_state_up: true
          mac_address: fa:16:3e:41:7b:60
          fixed_ips: [{ip_address: 10.0.1.60, subnet_id: 8ee5c800-b3d4-4525-adb8-5d98f96fb9ad}]
          device_id: ''
          device_owner: compute:nova
          tenant_id: 2c1743a391305fbf367df8e4f069f9f9
          security_groups: [04c39062-c11b-4afb-8745-ca2ce023d1d0]
          'binding:host_id': ''
          'binding:profile': {interface_name: null}
          port_security_enabled: true
          allowed_address_pairs: []
          extra_dhcp_opts: []
          qos_policy_id: null
      - path: /ports
        add:
          type: Bridge
          id: 95340609-ee47-42d6-9a19-1b845be72fe6
          deviceId: a6005acd-f4c6-4fea-bca8-91a8ec727b8c
          adminStateUp: true
          active: false
          hostId: null
          interfaceName: null
          peerId: null
          inboundFilterId: e97a2a23-ff14-4d3d-85b7-f8a101675ea3
          outboundFilterId: 2716a833-49c7-48a9-b2d9-3e4df95d813d
          tunnelKey: 24
      - path: /chains
        add: {id: e97a2a23-ff14-4d3d-85b7-f8a101675ea3, name: OS_PORT_95340609-ee47-42d6-9a19-1b845be72fe6_INBOUND, tenantId: null}
      - {path: /chains/e97a2a23-ff14-4d3d-85b7-f8a101675ea3/rules, body: []}
      - path: /chains
        add: {id: 2716a833-49c7-48a9-b2d9-3e4df95d813d, name: OS_PORT_95340609-ee47-42d6-9a19-1b845be72fe6_OUTBOUND, tenantId: null}
      - {path: /chains/2716a833-49c7-48a9-b2d9-3e4df95d813d/rules, body: []}
      - path: /chains
        add: {id: 4a7c6298-efb2-4e1b-86a2-f249322df581, name: OS_PORT_95340609-ee47-42d6-9a19-1b845be72fe6_ANTI_SPOOF, tenantId: null}
      - {path: /chains/4a7c6298-efb2-4e1b-86a2-f249322df581/rules, body: []}
      - path: /chains/4a7c6298-efb2-4e1b-86a2-f249322df581/rules
        add:
          id: 976500bc-40e4-44de-a86a-a59f8a93be24
          chainId: 4a7c6298-efb2-4e1b-86a2-f249322df581
          type: return
          tpSrc: {start: 68, end: 68}
          tpDst: {start: 67, end: 67}
          fragmentPolicy: any
      - path: /chains/4a7c6298-efb2-4e1b-86a2-f249322df581/rules
        add:
          id: 4bf60392-d440-4801-b60e-d5e8e3585fc3
          chainId: 4a7c6298-efb2-4e1b-86a2-f249322df581
          type: return
          dlType: 2054
          nwSrcAddress: 10.0.1.60
          nwSrcLength: 32
          fragmentPolicy: any
      - path: /chains/4a7c6298-efb2-4e1b-86a2-f249322df581/rules
        add:
          id: 38d0d7f1-b557-43b6-9262-e4a5d2087d43
          chainId: 4a7c6298-efb2-4e1b-86a2-f249322df581
          type: return
          dlSrc: fa:16:3e:41:7b:60
          nwSrcAddress: 10.0.1.60
          nwSrcLength: 32
          fragmentPolicy: any
      - path: /chains/4a7c6298-efb2-4e1b-86a2-f249322df581/rules
        add: {id: bd3ba034-0ae2-4183-99e6-9b33438388f7, chainId: 4a7c6298-efb2-4e1b-86a2-f249322df581, type: drop, fragmentPolicy: any}
      - path: /chains/e97a2a23-ff14-4d3d-85b7-f8a101675ea3/rules
        add:
          id: cbf2b792-4123-41ab-901e-1f56c1dc00c1
          chainId: e97a2a23-ff14-4d3d-85b7-f8a101675ea3
          type: jump
          jumpChainId: 4a7c6298-efb2-4e1b-86a2-f249322df581
      - path: /chains/e97a2a23-ff14-4d3d-85b7-f8a101675ea3/rules
        add: {id: 0e734eaa-64bc-4fdf-a8f2-e850e4072010, chainId: e97a2a23-ff14-4d3d-85b7-f8a101675ea3, type: accept, matchReturnFlow: true}
      - path: /chains/e97a2a23-ff14-4d3d-85b7-f8a101675ea3/rules
        add:
          id: 5941e8ee-2cc8-4415-9862-41c0c13cc5f7
          chainId: e97a2a23-ff14-4d3d-85b7-f8a101675ea3
          type: jump
          jumpChainId: cc8e2195-f44f-4ed0-893e-f2de27203fba
      - path: /chains/e97a2a23-ff14-4d3d-85b7-f8a101675ea3/rules
        add:
          id: d0c2bc6c-3093-4ed3-aa9b-503dd5bc2f80
          chainId: e97a2a23-ff14-4d3d-85b7-f8a101675ea3
          type: drop
          dlType: 2054
          invDlType: true
          fragmentPolicy: any
      - path: /chains/2716a833-49c7-48a9-b2d9-3e4df95d813d/rules
        add: {id: ca2606a1-73d4-433d-9eb6-bb4c0fd39a49, chainId: 2716a833-49c7-48a9-b2d9-3e4df95d813d, type: accept, matchReturnFlow: true}
      - path: /chains/2716a833-49c7-48a9-b2d9-3e4df95d813d/rules
        add:
          id: 5806ba21-5032-48b5-80ef-0c36e2845536
          chainId: 2716a833-49c7-48a9-b2d9-3e4df95d813d
          type: jump
          jumpChainId: 06cad099-edb7-4ae5-98bf-33ecbd2764f4
      - path: /chains/2716a833-49c7-48a9-b2d9-3e4df95d813d/rules
        add:
          id: de4192e5-848c-4842-a446-93d6463ee7b3
          chainId: 2716a833-49c7-48a9-b2d9-3e4df95d813d
          type: drop
          dlType: 2054
          invDlType: true
          fragmentPolicy: any
      - path: /ip_addr_groups
        where: {id: 04c39062-c11b-4afb-8745-ca2ce023d1d0}
        set:
          ipAddrPorts:
            - {ipAddress: 10.0.1.11, portIds: [a92a5839-7e5d-439a-b6bb-4128ab2d4ebe]}
            - {ipAddress: 10.0.1.12, portIds: [ca27e4c0-c8e4-42eb-a5bd-a928d7852354]}
            - {ipAddress: 10.0.1.30, portIds: [d0d51d9b-b128-4087-b2aa-c88f2ed5431a]}
            - {ipAddress: 10.0.1.100, portIds: [af24321f-8352-49a9-9641-ea783c7c01a5]}
            - {ipAddress: 10.0.1.50, portIds: [a84a4a1e-a862-494e-9244-c263d3280337]}
            - {ipAddress: 10.0.1.60, portIds: [95340609-ee47-42d6-9a19-1b845be72fe6]}
      - path: /ip_addr_groups/04c39062-c11b-4afb-8745-ca2ce023d1d0/ip_addrs
        add: {version: 4, addr: 10.0.1.60, ipAddrGroupId: 04c39062-c11b-4afb-8745-ca2ce023d1d0}
      - {path: /bridges/a6005acd-f4c6-4fea-bca8-91a8ec727b8c/arp_table, add: {ip: 10.0.1.60, mac: 'fa:16:3e:41:7b:60'}}
      - path: /bridges/a6005acd-f4c6-4fea-bca8-91a8ec727b8c/mac_table
        add: {macAddr: 'fa:16:3e:41:7b:60', portId: 95340609-ee47-42d6-9a19-1b845be72fe6, vlanId: 0}
      - path: /bridges/a6005acd-f4c6-4fea-bca8-91a8ec727b8c/dhcp/10.0.1.0_24/hosts
        add: {macAddr: 'fa:16:3e:41:7b:60', ipAddr: 10.0.1.60, extraDhcpOpts: []}
      - path: /neutron/floating_ips
        where: {id: 3ff8c2f2-c49e-4c87-b3b3-ef241e27a2dd}
        set: {port_id: 95340609-ee47-42d6-9a19-1b845be72fe6, router_id: 81f62772-fe44-4537-a45a-f50689f13904, fixed_ip_address: 10.0.1.60}
      - {path: /bridges/104e4744-a047-41d7-8cf2-fd8c16ac4c0c/arp_table, add: {ip: 203.0.113.23, mac: 'fa:16:3e:d4:f4:f8'}}
      - path: /chains/49bb9685-cb10-411c-aa21-cdf44ef2d76e/rules
        add:
          id: 678d1226-e6c7-4127-952e-df363094df76
          chainId: 49bb9685-cb10-411c-aa21-cdf44ef2d76e
          type: dnat
          nwDstAddress: 203.0.113.23
          nwDstLength: 32
          natTargets: [{addressFrom: 10.0.1.60, addressTo: 10.0.1.60, portFrom: 0, portTo: 0}]
          flowAction: accept
          fragmentPolicy: any
        at: 0
      - path: /chains/3ebd8438-b0b9-4a46-bd54-b455c2e2259f/rules
        add:
          id: f08d6442-faba-454c-b781-83589a92c798
          chainId: 3ebd8438-b0b9-4a46-bd54-b455c2e2259f
          type: snat
          nwSrcAddress: 10.0.1.60
          nwSrcLength: 32
          outPorts: [d24cca3a-4fbf-4f0d-a698-de50f4c235c0]
          natTargets: [{addressFrom: 203.0.113.23, addressTo: 203.0.113.23, portFrom: 0, portTo: 0}]
          flowAction: accept
          fragmentPolicy: any
        at: 0
      - path: /chains/3b903cef-45e7-4798-baa5-edff482f1c16/rules
        add:
          id: ad9c5a9d-2d7e-4672-a14a-d89dba2a3054
          chainId: 3b903cef-45e7-4798-baa5-edff482f1c16
          type: snat
          nwSrcAddress: 10.0.1.60
          nwSrcLength: 32
          natTargets: [{addressFrom: 203.0.113.23, addressTo: 203.0.113.23, portFrom: 0, portTo: 0}]
          flowAction: accept
          fragmentPolicy: any
        at: 0
      - path: /chains/f6130cec-585e-4b2f-ab04-6f59b92f88ff/rules
        add:
          id: 2b13ef52-9895-4a0c-bf63-eefcf689496f
          chainId: f6130cec-585e-4b2f-ab04-6f59b92f88ff
          type: return
          outPorts: [d24cca3a-4fbf-4f0d-a698-de50f4c235c0]
          fragmentPolicy: any
        at: 0
      - path: /chains/f6130cec-585e-4b2f-ab04-6f59b92f88ff/rules
        add:
          id: 6386c110-2ce8-45e5-8439-4df43444a8db
          chainId: f6130cec-585e-4b2f-ab04-6f59b92f88ff
          type: accept
          inPorts: [d24cca3a-4fbf-4f0d-a698-de50f4c235c0]
          fragmentPolicy: any
    neutron:
      - {path: ports, where: {id: 95340609-ee47-42d6-9a19-1b845be72fe6}, set: {device_owner: ''}}
  truth: {outcome: partial, causes: [], warnings: []}

floating-ipv6:
  about: a dual-stack uplink, an IPv6 default route and an IPv6 floating IP
  base:
    cloud: healthy
    changes:
      - path: /routers/f352b2fc-df5d-4650-b22e-68ab7ce46b46/routes
        add:
          id: 9b546850-eefd-4483-8860-379cabe79a99
          routerId: f352b2fc-df5d-4650-b22e-68ab7ce46b46
          type: Normal
          srcNetworkAddr: '::'
          srcNetworkLength: 0
          dstNetworkAddr: '::'
          dstNetworkLength: 0
          nextHopPort: 40af296a-0c52-4c6c-a2d2-2ae653f98bbc
          nextHopGateway: 2001:db8:0:1::1
          weight: 100
      - {path: /ports, where: {id: 40af296a-0c52-4c6c-a2d2-2ae653f98bbc}, set: {portSubnet: [198.51.100.2/30, '2001:db8:0:1::2/64']}}
      - path: /neutron/floating_ips
        add:
          id: 43dafe16-4184-46aa-889c-3872dfe12581
          floating_ip_address: 2001:db8:0:2::5
          floating_network_id: 104e4744-a047-41d7-8cf2-fd8c16ac4c0c
          router_id: 81f62772-fe44-4537-a45a-f50689f13904
          port_id: d0d51d9b-b128-4087-b2aa-c88f2ed5431a
          fixed_ip_address: 10.0.1.30
          tenant_id: 2c1743a391305fbf367df8e4f069f9f9
      - path: /neutron/routers
        where: {id: f352b2fc-df5d-4650-b22e-68ab7ce46b46}
        set: {routes: [{destination: '::/0', nexthop: '2001:db8:0:1::1'}]}
  truth: {outcome: partial, causes: [], warnings: []}

floating-range-is-used-up:
  about: 'every address in the pools of the external network is taken: no new floating IP or router'
  why: a warning that names the network
  guards_against: nothing asks whether the next VM would work
  source: kubermatic/machine-controller 21; openshift-on-openstack 39; packer 4215
  base:
    cloud: healthy
    changes:
      - path: /neutron/subnets
        where: {name: public}
        set:
          allocation_pools:
            - {start: 203.0.113.10, end: 203.0.113.11}
            - {start: 203.0.113.21, end: 203.0.113.23}
            - {start: 203.0.113.31, end: 203.0.113.31}
            - {start: 203.0.113.50, end: 203.0.113.50}
    neutron: []
  truth: {outcome: partial, says: [public], says_any: [free, used up, exhaust, is left, taken]}

group-lost-all-its-parts:
  about: both chains and the address list of group web are gone
  guards_against: causes are ordered, joined and dated without the account
  base: demo-healthy
  edits:
    - hosts: [controller]
      command: topology.nsdb
      nodes:
        - {kind: Chain, id: d5c1944e, remove: true}
        - {kind: Chain, id: 1f856542, remove: true}
        - {kind: IPAddrGroup, id: d7c8d4b5, remove: true}
    - {hosts: [compute1, gw1], command: overlay.flow_sample, stdout: "0 of 0 flows\n"}
  truth: {outcome: faults, most_causes: 1, affected_ports: 4}

group-taken-away-only-in-neutron:
  about: group web was taken from web1 while the cluster was down (answer 200); MidoNet still opens tcp/80 to the world on its floating IP, and lets it reach db1
  guards_against: MidoNet has more than Neutron asked for, and only what it lacks is looked for
  base:
    cloud: healthy
    neutron:
      - {path: ports, where: {id: a92a5839-7e5d-439a-b6bb-4128ab2d4ebe}, set: {security_groups: [04c39062-c11b-4afb-8745-ca2ce023d1d0]}}
  truth: {outcome: faults, causes: [topology.*@*], says: [web1]}

health-monitor-runs-nowhere:
  about: the container of the load balancer's health monitor is in ERROR and on no host, so the states of the members are frozen
  guards_against: an address that the topology leads to is dead, and nobody follows the way to its end
  base:
    cloud: healthy
    changes:
      - path: /service_containers
        where: {id: 38735cd9-1693-41ee-9bc0-2725e82bec6d}
        set: {statusCode: ERROR, hostId: null, namespaceName: null, interfaceName: null}
      - {path: /ports, where: {id: 88c565ea-af35-4bfc-8c7f-f3c4580e1188}, set: {hostId: null, active: false}}
      - path: /health_monitors
        add: {id: a92d3445-cbb9-4bf4-98f1-e0434f108e60, type: TCP, delay: 5, timeout: 3, maxRetries: 3, adminStateUp: true, status: ACTIVE}
      - {path: /pools, where: {id: f63a55f1-1915-4f58-9784-11cb8568d1a5}, set: {healthMonitorId: a92d3445-cbb9-4bf4-98f1-e0434f108e60}}
      - {path: /pool_members, where: {poolId: f63a55f1-1915-4f58-9784-11cb8568d1a5}, set: {status: ACTIVE}}
  truth: {outcome: faults, says_any: [container, monitor]}

interface-only-in-neutron:
  about: Neutron has r-alpha's interface on alpha-db; MidoNet and its copy lack it altogether, and db1 has no gateway
  guards_against: a difference from Neutron cuts running VMs off, and is only a warning
  base:
    cloud: router-interface-missing
    changes:
      - path: /neutron/floating_ips
        where: {id: 7feb084c-8814-44ba-8d00-8b98409ad948}
        set: {port_id: null, router_id: null, fixed_ip_address: null}
      - {path: /bridges/104e4744-a047-41d7-8cf2-fd8c16ac4c0c/arp_table, where: {ip: 203.0.113.22}, remove: true}
      - {path: /chains/49bb9685-cb10-411c-aa21-cdf44ef2d76e/rules, where: {id: 9be77f8d-007d-4e7a-978e-e7802378fa66}, remove: true}
      - {path: /chains/3ebd8438-b0b9-4a46-bd54-b455c2e2259f/rules, where: {id: 85518fe4-3fbc-4416-9fc7-c34ce9982b3f}, remove: true}
      - {path: /chains/3b903cef-45e7-4798-baa5-edff482f1c16/rules, where: {id: 8afea0b1-998e-4f38-8ce9-3c0b9610e2d6}, remove: true}
      - {path: /chains/f6130cec-585e-4b2f-ab04-6f59b92f88ff/rules, where: {id: 4f06d453-65fd-41c2-90f2-90eb6e559ce7}, remove: true}
      - {path: /chains/f6130cec-585e-4b2f-ab04-6f59b92f88ff/rules, where: {id: 04dca4e4-b073-4780-882b-02fda743165c}, remove: true}
    neutron:
      - path: ports
        add:
          id: 684e1753-d26f-4dc8-b1a4-4691c5a3ef82
          name: ''
          status: DOWN
          network_id: 16a65a91-91a3-4d67-b267-8f0ea50df32f
          admin_state_up: true
          mac_address: fa:16:3e:77:55:c5
          fixed_ips: [{ip_address: 10.0.2.1, subnet_id: 4618c9d2-8a15-4f91-8ae7-eb7d3b7b909f}]
          device_id: 81f62772-fe44-4537-a45a-f50689f13904
          device_owner: network:router_interface
          tenant_id: 2c1743a391305fbf367df8e4f069f9f9
          security_groups: []
          'binding:host_id': ''
          'binding:profile': {interface_name: null}
          port_security_enabled: false
          allowed_address_pairs: []
          extra_dhcp_opts: []
          qos_policy_id: null
  truth: {outcome: faults, causes: [topology.*@*], says: [db1], says_any: [r-alpha, alpha-db]}

l2-gateway:
  about: a VLAN-aware bridge has a trunk on each gateway, and VLAN 8 leads to the network of the VMs
  why: healthy
  source: MidoNet's operation guide, L2 gateway
  base: lab
  edits:
    - hosts: [api1]
      command: topology.nsdb
      nodes:
        - {kind: Network, add: {name: vlans, admin_state_up: true, at: [e6a04b19-72d8-4c35-8f1e-5b3c9d7a2064]}}
        - kind: Port
          add:
            network_id: e6a04b19-72d8-4c35-8f1e-5b3c9d7a2064
            vlan_id: 8
            peer_id: f4b92a57-06c3-4e81-b5da-19a8c3e72f46
            admin_state_up: true
            at: [c3e81f46-95b2-4d70-a4c9-08f7b2d61e35]
        - kind: Port
          add:
            network_id: 48d37ab0-a58c-569b-a7da-d0221514af87
            peer_id: c3e81f46-95b2-4d70-a4c9-08f7b2d61e35
            admin_state_up: true
            at: [f4b92a57-06c3-4e81-b5da-19a8c3e72f46]
        - kind: Port
          add:
            network_id: e6a04b19-72d8-4c35-8f1e-5b3c9d7a2064
            host_id: 1538307e-4248-58fe-9e8e-ced3147dfde0
            interface_name: eth3
            admin_state_up: true
            at: [91f3c8d2-4a60-4b7e-9c15-e2d84f06a7b3]
        - {kind: PortActive, add: {at: [1538307e-4248-58fe-9e8e-ced3147dfde0, 91f3c8d2-4a60-4b7e-9c15-e2d84f06a7b3]}}
        - kind: Port
          add:
            network_id: e6a04b19-72d8-4c35-8f1e-5b3c9d7a2064
            host_id: 2662e15b-0a5b-508c-ab7d-d7a321389888
            interface_name: eth3
            admin_state_up: true
            at: [a27d5e83-c194-4f06-b83a-6d1e9c40f572]
        - {kind: PortActive, add: {at: [2662e15b-0a5b-508c-ab7d-d7a321389888, a27d5e83-c194-4f06-b83a-6d1e9c40f572]}}
    - hosts: [gw1]
      command: underlay.ip_link
      append: |
        20: eth3: <BROADCAST,MULTICAST,UP,LOWER_UP> mtu 1500 qdisc mq master midonet state UP mode DEFAULT group default qlen 1000
            link/ether 02:6d:03:00:00:01 brd ff:ff:ff:ff:ff:ff
            RX:  bytes packets errors dropped  missed   mcast
                  1200      20      0       0       0       0
            TX:  bytes packets errors dropped carrier collsns
                  1200      20      0       0       0       0
    - hosts: [gw1]
      command: underlay.ip_addr
      append: |
        20: eth3: <BROADCAST,MULTICAST,UP,LOWER_UP> mtu 1500 qdisc mq master midonet state UP group default qlen 1000
            link/ether 02:6d:03:00:00:01 brd ff:ff:ff:ff:ff:ff
    - hosts: [gw2]
      command: underlay.ip_link
      append: |
        20: eth3: <BROADCAST,MULTICAST,UP,LOWER_UP> mtu 1500 qdisc mq master midonet state UP mode DEFAULT group default qlen 1000
            link/ether 02:6d:03:00:00:02 brd ff:ff:ff:ff:ff:ff
            RX:  bytes packets errors dropped  missed   mcast
                  1200      20      0       0       0       0
            TX:  bytes packets errors dropped carrier collsns
                  1200      20      0       0       0       0
    - hosts: [gw2]
      command: underlay.ip_addr
      append: |
        20: eth3: <BROADCAST,MULTICAST,UP,LOWER_UP> mtu 1500 qdisc mq master midonet state UP group default qlen 1000
            link/ether 02:6d:03:00:00:02 brd ff:ff:ff:ff:ff:ff
    - hosts: [gw1, gw2]
      command: overlay.datapath
      append: |
        Port #6 'eth3' NetDev Stats{rxPackets=410, txPackets=388, rxBytes=31200, txBytes=29100, rxErrors=0, txErrors=0, rxDropped=0, txDropped=0}
  truth: {outcome: healthy, causes: [], warnings: []}

link-local-icmp-always-allowed:
  about: an operator's own build puts a rule into each port's chain that admits ICMP from 169.254.0.0/16
  base:
    cloud: healthy
    changes:
      - path: /chains/ab2318c2-52f1-4384-a941-b8e8f629fb9a/rules
        add:
          id: 5a998fb2-408a-4b1e-8de7-041ea6aa178c
          chainId: ab2318c2-52f1-4384-a941-b8e8f629fb9a
          type: accept
          nwSrcAddress: 169.254.0.0
          nwSrcLength: 16
          nwProto: 1
        at: 1
      - path: /chains/c82ea43b-e448-42f5-ba47-50e88a819670/rules
        add:
          id: 67eff903-29c3-405e-9e6d-95ab3d4bb8e8
          chainId: c82ea43b-e448-42f5-ba47-50e88a819670
          type: accept
          nwSrcAddress: 169.254.0.0
          nwSrcLength: 16
          nwProto: 1
        at: 1
      - path: /chains/c407235d-5c1a-459e-9a63-1145a1c5d9cc/rules
        add:
          id: e380b62f-f4c8-4729-8b88-fe8db161c3a9
          chainId: c407235d-5c1a-459e-9a63-1145a1c5d9cc
          type: accept
          nwSrcAddress: 169.254.0.0
          nwSrcLength: 16
          nwProto: 1
        at: 1
  truth: {outcome: partial, causes: [], warnings: []}

lost-address-group-is-named-by-two-groups:
  about: NSDB has lost the address group of security group web, which rules of groups web and db refer to; leftovers in address groups are waived
  why: 'one cause: the lost group'
  guards_against: causes are ordered, joined and dated without the account
  base: demo-healthy
  confirmation_rounds: 3
  edits:
    - {hosts: [controller], command: topology.nsdb, nodes: [{kind: IPAddrGroup, id: d7c8d4b5, remove: true}]}
    - hosts: [compute1]
      command: overlay.flow_sample
      remove_lines: ^in .*(?:fa:16:3e:af:95:d2|fa:16:3e:76:ce:94|fa:16:3e:ee:38:65|fa:16:3e:ee:19:75)
      regex: [['\A\d+ of', 1 of]]
    - hosts: [gw1]
      command: overlay.flow_sample
      remove_lines: ^in .*(?:fa:16:3e:af:95:d2|fa:16:3e:76:ce:94|fa:16:3e:ee:38:65|fa:16:3e:ee:19:75)
      regex: [['\A\d+ of', 6 of]]
    - nova:
        1e5d8624-edb6-4552-b108-b60b2b50dc71: {status: ACTIVE, host: compute1, unchanged_s: 1800}
        61b8b002-7575-4198-9b2e-0d2f54ddb95e: {status: ACTIVE, host: compute1, unchanged_s: 1800}
        ebc25a26-c6af-463a-8f69-4c103105e0f9: {status: ACTIVE, host: compute1, unchanged_s: 1800}
        31e60610-ec21-47c3-beee-4f9235a3e438: {status: ACTIVE, host: gw1, unchanged_s: 1800}
        9ea5663c-c713-45a6-a161-b3df9c79b19b: {status: ACTIVE, host: gw1, unchanged_s: 1800}
        319e855b-29ea-4668-b76d-4165bf58ff3b: {status: ACTIVE, host: gw1, unchanged_s: 1800}
    - {waivers: [{check: topology.sg.leftovers, host: '*', reason: Known to the operators; a repair is planned., until: '2999-01-01'}]}
  truth: {outcome: faults, most_causes: 1, functions: {connections: broken}}

lost-interface-of-a-floating-ip:
  about: a router has lost the port that leads to a floating IP's VM
  guards_against: causes are ordered, joined and dated without the account
  base: demo-healthy
  edits:
    - {hosts: [controller], command: topology.nsdb, nodes: [{kind: Port, id: 04529341, remove: true}]}
    - {hosts: [compute1, gw1], command: overlay.flow_sample, stdout: "0 of 0 flows\n"}
  truth: {outcome: faults, most_causes: 1, says: [is not linked]}

metadata-by-the-old-dhcp-address:
  about: the DHCP port of beta-net was given another address; MidoNet's translator does not follow that, so option 121 and the router still lead metadata to 10.0.1.2, which nobody has
  guards_against: an address that the topology leads to is dead, and nobody follows the way to its end
  base:
    cloud: healthy
    changes:
      - path: /neutron/ports
        where: {id: a2a208fc-84a4-4881-9f36-349cf25ce014}
        set: {fixed_ips: [{ip_address: 10.0.1.3, subnet_id: 73a3aa8a-6d73-4f96-b609-b0544248f3ad}]}
    neutron: []
  truth: {outcome: partial, says: [10.0.1.2], says_any: [metadata, 169.254.169.254, dhcp]}

minions-do-not-start:
  about: on a newer kernel the agent's second process ends at once for lack of file descriptors, and the agent gives up after three starts; the reason is in minions.log
  guards_against: why a service does not start stands in a log that is not read
  base: lab
  edits:
    - {hosts: [compute2], command: agent.processes, stdout: '', exit_code: 1}
    - {hosts: [compute2], command: nsdb.sessions, stdout: ''}
    - hosts: [compute2]
      command: agent.log
      append: |
        2026.11.25 09:15:11.204 WARN  [process-exit] Midolman - Process ``/usr/share/midolman/minions-start`` exited with error code 255
        2026.11.25 09:15:17.930 WARN  [process-exit] Midolman - Process ``/usr/share/midolman/minions-start`` exited with error code 255
        2026.11.25 09:15:24.611 WARN  [process-exit] Midolman - Process ``/usr/share/midolman/minions-start`` exited with error code 255
    - hosts: [api1]
      command: topology.nsdb
      nodes: [{kind: HostAlive, id: 065b9148, remove: true}, {kind: PortActive, id: 5acf856b, remove: true}]
  truth: {outcome: faults, causes: [agent.*@compute2], says: [minions-start, minions.log]}

name-server-changed-only-in-neutron:
  about: the name server of subnet beta-net was changed while the cluster was down (answer 500, no sign in Neutron); DHCP goes on handing out the old one
  guards_against: Neutron and MidoNet differ in a field or a list that is not compared
  base:
    cloud: healthy
    neutron:
      - {path: subnets, where: {id: 73a3aa8a-6d73-4f96-b609-b0544248f3ad}, set: {dns_nameservers: [192.0.2.54]}}
  truth: {outcome: partial, says: [beta-net], says_any: [192.0.2.54, 192.0.2.53, dns, name server, nameserver]}

nat-rule-was-lost-long-ago:
  about: the NAT rule of web1's floating IP went more than an hour ago, before the recorded history
  why: one cause; its fix quotes no former state of another project's port
  guards_against: causes are ordered, joined and dated without the account
  base: demo-healthy
  confirmation_rounds: 1
  edits:
    - {hosts: [controller], command: topology.nsdb, nodes: [{kind: Rule, id: 2b073141, remove: true}]}
    - {hosts: [controller], command: topology.nsdb, regex: [['"2b073141-f30b-4ef4-be51-6b4daf8403e1",(?="6aa90d5e)', '']]}
    - {hosts: [compute1], command: overlay.flow_sample, remove_lines: '^in .*(?:af:95:d2)', regex: [['\A\d+ of', 4 of]]}
    - {hosts: [gw1], command: overlay.flow_sample, remove_lines: '^in .*(?:af:95:d2)', regex: [['\A\d+ of', 16 of]]}
  truth: {outcome: faults, affected_ports: [fa8ea9d7], says: [203.0.113.21], no_fix_says: [port globex/app1]}

network-mtu-9000-in-neutron:
  about: 'Neutron says MTU 9000 for alpha-web, so ports that it configures itself use that, while DHCP gives the other VMs 1450: large packets are lost between them'
  guards_against: Neutron and MidoNet differ in a field or a list that is not compared
  base:
    cloud: healthy
    changes:
      - {path: /bridges/a6005acd-f4c6-4fea-bca8-91a8ec727b8c/dhcp, where: {subnetPrefix: 10.0.1.0}, set: {interfaceMTU: 1450}}
    neutron:
      - {path: networks, where: {id: a6005acd-f4c6-4fea-bca8-91a8ec727b8c}, set: {mtu: 9000}}
  truth: {outcome: partial, says: ['9000', alpha-web]}

neutron-agrees:
  about: Neutron's own lists equal MidoNet's copy
  base: {cloud: healthy, neutron: []}
  truth: {outcome: partial, causes: [], warnings: []}

no-dhcp-agents:
  about: Neutron runs no DHCP agents; the MidoNet agents serve DHCP and metadata
  base:
    cloud: healthy
    changes:
      - {path: /ports, where: {id: db998454-15fe-45c6-b74e-9f95f923f10a}, remove: true}
      - {path: /neutron/ports, where: {id: db998454-15fe-45c6-b74e-9f95f923f10a}, remove: true}
      - path: /bridges/a6005acd-f4c6-4fea-bca8-91a8ec727b8c/dhcp
        where: {subnetPrefix: 10.0.1.0}
        set: {serverAddr: 10.0.1.1, opt121Routes: [{destinationPrefix: 192.168.50.0, destinationLength: 24, gatewayAddr: 10.0.1.20}]}
      - {path: /ports, where: {id: f83e3063-272d-4d4d-b9f7-eddf84d6744e}, remove: true}
      - {path: /neutron/ports, where: {id: f83e3063-272d-4d4d-b9f7-eddf84d6744e}, remove: true}
      - path: /bridges/16a65a91-91a3-4d67-b267-8f0ea50df32f/dhcp
        where: {subnetPrefix: 10.0.2.0}
        set: {serverAddr: 10.0.2.1, opt121Routes: []}
      - {path: /ports, where: {id: a2a208fc-84a4-4881-9f36-349cf25ce014}, remove: true}
      - {path: /neutron/ports, where: {id: a2a208fc-84a4-4881-9f36-349cf25ce014}, remove: true}
      - path: /bridges/ce04d26f-128f-4849-9152-f5a4fa74832c/dhcp
        where: {subnetPrefix: 10.0.1.0}
        set: {serverAddr: 10.0.1.1, opt121Routes: []}
      - {path: /routers/81f62772-fe44-4537-a45a-f50689f13904/routes, where: {dstNetworkAddr: 169.254.169.254}, remove: true}
      - {path: /routers/8b92bdc0-333d-499f-be88-baeea6da5889/routes, where: {dstNetworkAddr: 169.254.169.254}, remove: true}
      - {path: /routers/956d7937-650e-4404-9519-559686328d42/routes, where: {dstNetworkAddr: 169.254.169.254}, remove: true}
  truth: {outcome: partial, causes: [], warnings: []}

no-route-for-the-external-network:
  about: 'tenant routers as 5.0 made them: no route for the external network, all goes to the edge router'
  source: MidoNet MNA-903 (bbe6796e6b)
  base:
    cloud: healthy
    changes:
      - {path: /routers/81f62772-fe44-4537-a45a-f50689f13904/routes, where: {dstNetworkAddr: 203.0.113.0}, remove: true}
      - {path: /routers/8b92bdc0-333d-499f-be88-baeea6da5889/routes, where: {dstNetworkAddr: 203.0.113.0}, remove: true}
  truth: {outcome: partial, causes: [], warnings: []}

old-address-stays-in-a-group:
  about: the address group of web keeps 10.0.1.30 from a port that is long gone; tool1 has that address now, is not in the group, and reaches db1 on tcp/5432
  guards_against: MidoNet has more than Neutron asked for, and only what it lacks is looked for
  base:
    cloud: healthy
    changes:
      - path: /ip_addr_groups
        where: {id: 907f2bf2-6972-4af5-ab37-b221edb5d013}
        set:
          ipAddrPorts:
            - {ipAddress: 10.0.1.11, portIds: [a92a5839-7e5d-439a-b6bb-4128ab2d4ebe]}
            - {ipAddress: 10.0.1.12, portIds: [ca27e4c0-c8e4-42eb-a5bd-a928d7852354]}
            - {ipAddress: 10.0.1.50, portIds: [a84a4a1e-a862-494e-9244-c263d3280337]}
            - {ipAddress: 10.0.1.30, portIds: []}
      - path: /ip_addr_groups/907f2bf2-6972-4af5-ab37-b221edb5d013/ip_addrs
        add: {version: 4, addr: 10.0.1.30, ipAddrGroupId: 907f2bf2-6972-4af5-ab37-b221edb5d013}
    neutron: []
  truth: {outcome: partial, causes: [], says: [10.0.1.30, tool1]}

ovn-beside-midonet:
  about: during a migration every compute host also runs Open vSwitch for OVN
  base: lab
  edits:
    - {hosts: [compute2], command: agent.processes, append: !file outputs/topology/ovn-beside-midonet-ps.txt}
    - hosts: [compute2]
      command: underlay.ip_link
      append: |
        40: ovs-system: <BROADCAST,MULTICAST> mtu 1500 qdisc noop state DOWN mode DEFAULT group default qlen 1000
            link/ether 6a:11:00:00:00:01 brd ff:ff:ff:ff:ff:ff
        41: br-int: <BROADCAST,MULTICAST> mtu 1442 qdisc noop state DOWN mode DEFAULT group default qlen 1000
            link/ether 6a:11:00:00:00:02 brd ff:ff:ff:ff:ff:ff
        42: genev_sys_6081: <BROADCAST,MULTICAST,UP,LOWER_UP> mtu 65000 qdisc noqueue master ovs-system state UNKNOWN mode DEFAULT group default qlen 1000
            link/ether 6a:11:00:00:00:03 brd ff:ff:ff:ff:ff:ff
        43: tap77aa0c1e-90: <BROADCAST,MULTICAST,UP,LOWER_UP> mtu 1442 qdisc fq_codel master ovs-system state UNKNOWN mode DEFAULT group default qlen 1000
            link/ether fe:16:3e:00:77:01 brd ff:ff:ff:ff:ff:ff
  truth: {outcome: healthy, causes: []}

peering-without-the-remote-port:
  about: 'the remote port of the peer was never entered, and ARP does not cross sites: the route to the other site is dead'
  guards_against: an address that the topology leads to is dead, and nobody follows the way to its end
  base:
    cloud: healthy
    changes:
      - path: /bridges
        add: {id: 8e09073b-b603-46f6-bd68-1d2b106b2161, name: multi-site, tenantId: 2c1743a391305fbf367df8e4f069f9f9, adminStateUp: true}
      - path: /neutron/networks
        add:
          id: 8e09073b-b603-46f6-bd68-1d2b106b2161
          name: multi-site
          status: ACTIVE
          tenant_id: 2c1743a391305fbf367df8e4f069f9f9
          admin_state_up: true
          'router:external': false
          'provider:network_type': null
      - {path: /bridges/8e09073b-b603-46f6-bd68-1d2b106b2161/mac_table, body: []}
      - {path: /bridges/8e09073b-b603-46f6-bd68-1d2b106b2161/arp_table, body: []}
      - {path: /bridges/8e09073b-b603-46f6-bd68-1d2b106b2161/dhcp, body: []}
      - path: /neutron/subnets
        add:
          id: 267a18d5-bc0a-463b-b585-057788c8e42e
          name: multi-site
          cidr: 192.168.0.0/24
          ip_version: 4
          network_id: 8e09073b-b603-46f6-bd68-1d2b106b2161
          gateway_ip: null
          enable_dhcp: false
          tenant_id: 2c1743a391305fbf367df8e4f069f9f9
      - path: /bridges/8e09073b-b603-46f6-bd68-1d2b106b2161/dhcp
        add: {subnetPrefix: 192.168.0.0, subnetLength: 24, defaultGateway: null, serverAddr: null, enabled: false}
      - {path: /bridges/8e09073b-b603-46f6-bd68-1d2b106b2161/dhcp/192.168.0.0_24/hosts, body: []}
      - path: /neutron/ports
        add:
          id: 7c2a63d5-1d1b-4e0f-a07d-26b74298f210
          name: ''
          status: DOWN
          network_id: 8e09073b-b603-46f6-bd68-1d2b106b2161
          admin_state_up: true
          mac_address: 16:b7:00:00:00:01
          fixed_ips: [{ip_address: 192.168.0.1, subnet_id: 267a18d5-bc0a-463b-b585-057788c8e42e}]
          device_id: 81f62772-fe44-4537-a45a-f50689f13904
          device_owner: network:router_interface
          security_groups: []
          tenant_id: 2c1743a391305fbf367df8e4f069f9f9
      - path: /ports
        add:
          type: Bridge
          id: 7c2a63d5-1d1b-4e0f-a07d-26b74298f210
          deviceId: 8e09073b-b603-46f6-bd68-1d2b106b2161
          adminStateUp: true
          active: false
          peerId: e478789a-05ae-427d-a151-62736f0f39fb
      - path: /ports
        add:
          type: Router
          id: e478789a-05ae-427d-a151-62736f0f39fb
          deviceId: 81f62772-fe44-4537-a45a-f50689f13904
          adminStateUp: true
          active: false
          peerId: 7c2a63d5-1d1b-4e0f-a07d-26b74298f210
          networkAddress: 192.168.0.0
          networkLength: 24
          portSubnet: [192.168.0.1/24]
          portAddress: 192.168.0.1
          portMac: 16:b7:00:00:00:01
      - path: /routers/81f62772-fe44-4537-a45a-f50689f13904/routes
        add:
          id: e3f00ad4-b110-4dc2-9f40-f150b449e7aa
          routerId: 81f62772-fe44-4537-a45a-f50689f13904
          type: Normal
          srcNetworkAddr: 0.0.0.0
          srcNetworkLength: 0
          dstNetworkAddr: 192.168.0.1
          dstNetworkLength: 24
          nextHopPort: e478789a-05ae-427d-a151-62736f0f39fb
          nextHopGateway: null
          weight: 100
      - path: /routers/81f62772-fe44-4537-a45a-f50689f13904/routes
        add:
          id: 1a68cc02-1ff4-4109-9c00-0e36fecd3701
          routerId: 81f62772-fe44-4537-a45a-f50689f13904
          type: Local
          srcNetworkAddr: 0.0.0.0
          srcNetworkLength: 0
          dstNetworkAddr: 192.168.0.1
          dstNetworkLength: 32
          nextHopPort: e478789a-05ae-427d-a151-62736f0f39fb
          nextHopGateway: null
          weight: 100
      - {path: /bridges/8e09073b-b603-46f6-bd68-1d2b106b2161/arp_table, add: {ip: 192.168.0.1, mac: '16:b7:00:00:00:01'}}
      - path: /bridges/8e09073b-b603-46f6-bd68-1d2b106b2161/mac_table
        add: {macAddr: '16:b7:00:00:00:01', portId: 7c2a63d5-1d1b-4e0f-a07d-26b74298f210}
      - {path: /routers, add: {id: 2ec63b42-b964-4f38-9697-b1621d11657e, name: vtep-router, adminStateUp: true, asNumber: -1}}
      - {path: /routers/2ec63b42-b964-4f38-9697-b1621d11657e/routes, body: []}
      - path: /ports
        add:
          type: Bridge
          id: 559b5e8d-0b9d-4e4c-a8ff-819ade66d01d
          deviceId: 8e09073b-b603-46f6-bd68-1d2b106b2161
          adminStateUp: true
          active: false
          peerId: 8f1d10c4-824c-4a4e-8e2a-0e8db92b00c2
      - path: /ports
        add:
          type: Router
          id: 8f1d10c4-824c-4a4e-8e2a-0e8db92b00c2
          deviceId: 2ec63b42-b964-4f38-9697-b1621d11657e
          adminStateUp: true
          active: false
          peerId: 559b5e8d-0b9d-4e4c-a8ff-819ade66d01d
          rtrPortVni: 100
      - path: /routers/81f62772-fe44-4537-a45a-f50689f13904/routes
        add:
          id: 5f78d458-eda2-4081-895e-59802e108b8e
          routerId: 81f62772-fe44-4537-a45a-f50689f13904
          type: Normal
          srcNetworkAddr: 0.0.0.0
          srcNetworkLength: 0
          dstNetworkAddr: 10.0.9.0
          dstNetworkLength: 24
          nextHopPort: e478789a-05ae-427d-a151-62736f0f39fb
          nextHopGateway: 192.168.0.2
          weight: 100
      - path: /neutron/routers
        where: {id: 81f62772-fe44-4537-a45a-f50689f13904}
        set: {routes: [{destination: 192.168.50.0/24, nexthop: 10.0.1.20}, {destination: 10.0.9.0/24, nexthop: 192.168.0.2}]}
  truth: {outcome: partial, says: [192.168.0.2]}

pool-member-disabled-and-qos:
  about: the tenant has disabled one of two pool members for a release, and web1 has a QoS policy
  why: no cause and no warning
  source: networking-midonet c26e782, 437ce26 (our form)
  base:
    cloud: healthy
    changes:
      - {path: /pool_members, where: {address: 10.0.1.12}, set: {adminStateUp: false}}
      - {path: /ports, where: {id: a92a5839-7e5d-439a-b6bb-4128ab2d4ebe}, set: {qosPolicyId: 4d8b1f63-7a20-4c95-b3e6-9f05c2a7d814}}
      - {path: /neutron/ports, where: {name: web1}, set: {qos_policy_id: 4d8b1f63-7a20-4c95-b3e6-9f05c2a7d814}}
    neutron: []
  truth: {outcome: partial, causes: [], warnings: []}

pool-member-is-gone:
  about: 'the VM of one of two members was deleted, and the pool has no monitor: every second connection fails'
  guards_against: an address that the topology leads to is dead, and nobody follows the way to its end
  base: {cloud: healthy, changes: [{path: /pool_members, where: {id: e813f2e3-0890-4212-bfae-62f9b2b05ef5}, set: {address: 10.0.1.13}}]}
  truth: {outcome: partial, says: [10.0.1.13]}

port-enabled-only-in-neutron:
  about: app2's port was disabled, and enabled again while the cluster was down (answer 200); MidoNet and its copy have it down, which looks like the tenant's choice
  guards_against: a difference from Neutron cuts running VMs off, and is only a warning
  base:
    cloud: healthy
    changes:
      - {path: /ports, where: {id: 6d4c8553-449e-41ef-88d9-ec5d4953521e}, set: {adminStateUp: false}}
      - {path: /neutron/ports, where: {id: 6d4c8553-449e-41ef-88d9-ec5d4953521e}, set: {admin_state_up: false}}
    neutron:
      - {path: ports, where: {id: 6d4c8553-449e-41ef-88d9-ec5d4953521e}, set: {admin_state_up: true}}
  truth: {outcome: faults, causes: [topology.*@*], says: [app2]}

port-security-on-only-in-neutron:
  about: port security and the group default were set on vpn1 while the cluster was down (answer 200); in MidoNet its chains are still empty, and everything reaches it
  guards_against: Neutron and MidoNet differ in a field or a list that is not compared
  base:
    cloud: healthy
    neutron:
      - path: ports
        where: {id: 190fa8dc-bcce-4909-b5b6-8e3d2a3a2f9b}
        set: {port_security_enabled: true, security_groups: [04c39062-c11b-4afb-8745-ca2ce023d1d0]}
  truth: {outcome: faults, causes: [topology.*@*], says: [vpn1]}

private-ranges-end-at-the-edge:
  about: the operator keeps private destinations from leaking to the provider with blackhole routes on the edge router; no tenant's traffic needs them there
  base:
    cloud: healthy
    changes:
      - path: /routers/f352b2fc-df5d-4650-b22e-68ab7ce46b46/routes
        add:
          id: 937143c5-016b-45f5-98eb-ebe94464df88
          routerId: f352b2fc-df5d-4650-b22e-68ab7ce46b46
          type: BlackHole
          srcNetworkAddr: 0.0.0.0
          srcNetworkLength: 0
          dstNetworkAddr: 10.0.0.0
          dstNetworkLength: 8
          nextHopPort: null
          nextHopGateway: null
          weight: 100
          learned: false
      - path: /routers/f352b2fc-df5d-4650-b22e-68ab7ce46b46/routes
        add:
          id: ee45dd2b-c308-4a91-b670-5867ca5771f5
          routerId: f352b2fc-df5d-4650-b22e-68ab7ce46b46
          type: BlackHole
          srcNetworkAddr: 0.0.0.0
          srcNetworkLength: 0
          dstNetworkAddr: 172.16.0.0
          dstNetworkLength: 12
          nextHopPort: null
          nextHopGateway: null
          weight: 100
          learned: false
      - path: /routers/f352b2fc-df5d-4650-b22e-68ab7ce46b46/routes
        add:
          id: f97b77a4-4281-4f3f-b953-b234ad21e0f0
          routerId: f352b2fc-df5d-4650-b22e-68ab7ce46b46
          type: BlackHole
          srcNetworkAddr: 0.0.0.0
          srcNetworkLength: 0
          dstNetworkAddr: 192.168.0.0
          dstNetworkLength: 16
          nextHopPort: null
          nextHopGateway: null
          weight: 100
          learned: false
    neutron: []
  truth: {outcome: partial, causes: [], warnings: []}

private-traffic-takes-the-floating-address:
  about: 'the jump that exempts traffic between a router''s own networks from SNAT stands last: web1 reaches db1 with its floating address, which db1''s group drops'
  guards_against: an intent violation is reported where the packet ends, several times and without a fix; the object that sent it astray is not named
  source: MidoNet MI-2024 (8e52ff3ddf)
  base:
    cloud: healthy
    changes:
      - {path: /chains/83ff6789-d2e8-4529-bba0-0cc6d4f58c20/rules, where: {id: c2a5bb37-4392-4d74-beeb-c2cbb02905c0}, remove: true}
      - path: /chains/83ff6789-d2e8-4529-bba0-0cc6d4f58c20/rules
        add:
          type: jump
          nwDstAddress: null
          nwDstLength: 0
          nwSrcAddress: null
          nwSrcLength: 0
          condInvert: false
          matchForwardFlow: false
          matchReturnFlow: false
          inPorts: null
          invInPorts: false
          outPorts: null
          invOutPorts: false
          portGroup: null
          invPortGroup: false
          inPortGroup: null
          invInPortGroup: false
          outPortGroup: null
          invOutPortGroup: false
          ipAddrGroupSrc: null
          invIpAddrGroupSrc: false
          ipAddrGroupDst: null
          invIpAddrGroupDst: false
          traversedDevice: null
          invTraversedDevice: false
          noVlan: false
          vlan: null
          dlType: null
          invDlType: false
          dlSrc: null
          dlSrcMask: null
          invDlSrc: false
          dlDst: null
          dlDstMask: null
          invDlDst: false
          nwTos: null
          invNwTos: false
          nwProto: null
          invNwProto: false
          invNwSrc: false
          invNwDst: false
          matchNwDstRewritten: false
          fragmentPolicy: null
          tpSrc: null
          tpDst: null
          invTpSrc: false
          invTpDst: false
          icmpDataSrcIpAddress: null
          icmpDataSrcIpLength: 0
          invIcmpDataSrcIp: false
          icmpDataDstIpAddress: null
          icmpDataDstIpLength: 0
          invIcmpDataDstIp: false
          id: c2a5bb37-4392-4d74-beeb-c2cbb02905c0
          chainId: 83ff6789-d2e8-4529-bba0-0cc6d4f58c20
          meterName: null
          position: 2
          jumpChainName: null
          jumpChainId: f6130cec-585e-4b2f-ab04-6f59b92f88ff
        at: 3
  truth: {outcome: faults, causes: ['*'], most_causes: 1, says: [r-alpha], says_any: [db1, SKIP_SNAT]}

provider-vlan-of-another-driver:
  about: Neutron also has a VLAN network that the Linux bridge driver serves, with a VM; MidoNet is not told of it
  why: no cause and no warning
  source: networking-midonet 8a95384 (Launchpad 1555384)
  base:
    cloud: healthy
    neutron:
      - path: networks
        add:
          id: 2b6f9d04-c7e1-4a83-b590-7d3a1e6c8f27
          name: storage
          status: ACTIVE
          shared: true
          tenant_id: 987bcab01b929eb2c07877b224215c92
          admin_state_up: true
          'router:external': false
          'provider:network_type': vlan
          'provider:physical_network': physnet1
          'provider:segmentation_id': 210
      - path: subnets
        add:
          id: 8c1e5a72-3d96-4b40-a7f8-e20b6d94c315
          name: storage
          cidr: 10.210.0.0/24
          ip_version: 4
          network_id: 2b6f9d04-c7e1-4a83-b590-7d3a1e6c8f27
          gateway_ip: null
          allocation_pools: []
          dns_nameservers: []
          host_routes: []
          tenant_id: 987bcab01b929eb2c07877b224215c92
          enable_dhcp: false
          shared: false
      - path: ports
        add:
          id: 6f2a8c15-e4b7-4d93-81c0-5a9d7e3b2f68
          name: nfs1
          status: ACTIVE
          network_id: 2b6f9d04-c7e1-4a83-b590-7d3a1e6c8f27
          admin_state_up: true
          mac_address: fa:16:3e:21:00:05
          fixed_ips: [{ip_address: 10.210.0.5, subnet_id: 8c1e5a72-3d96-4b40-a7f8-e20b6d94c315}]
          device_id: 0d7e3b96-2c58-4f14-9a67-b1c4e8f05d23
          device_owner: compute:nova
          tenant_id: 987bcab01b929eb2c07877b224215c92
          security_groups: [a5529930-185a-4dab-b6ad-0118d0914471]
          'binding:host_id': compute1
          'binding:vif_type': bridge
          port_security_enabled: true
          allowed_address_pairs: []
          extra_dhcp_opts: []
  truth: {outcome: partial, causes: [], warnings: []}

route-by-a-deleted-appliance:
  about: r-beta sends 172.20.0.0/16 to an appliance on beta-net whose VM and port were deleted; the route stayed in Neutron and in MidoNet, and nobody has 10.0.1.40
  guards_against: an address that the topology leads to is dead, and nobody follows the way to its end
  base:
    cloud: healthy
    changes:
      - path: /routers/8b92bdc0-333d-499f-be88-baeea6da5889/routes
        add:
          id: 6d8abdd0-975b-4475-a842-76d007b4cab9
          routerId: 8b92bdc0-333d-499f-be88-baeea6da5889
          type: Normal
          srcNetworkAddr: 0.0.0.0
          srcNetworkLength: 0
          dstNetworkAddr: 172.20.0.0
          dstNetworkLength: 16
          nextHopPort: 6148aca3-f8b4-4849-a965-95295fa3a814
          nextHopGateway: 10.0.1.40
          weight: 100
          learned: false
      - path: /neutron/routers
        where: {id: 8b92bdc0-333d-499f-be88-baeea6da5889}
        set: {routes: [{destination: 172.20.0.0/16, nexthop: 10.0.1.40}]}
  truth: {outcome: partial, says_any: [10.0.1.40, 172.20.0.0]}

router-deleted-only-in-neutron:
  about: r-beta was deleted in Neutron, and MidoNet keeps it with its address on the external network, which Neutron will hand out again
  guards_against: MidoNet has more than Neutron asked for, and only what it lacks is looked for
  base:
    cloud: healthy
    changes:
      - {path: /neutron/floating_ips, where: {id: 45850cee-61ab-42cc-b7c5-60c669488dd7}, remove: true}
      - {path: /neutron/ports, where: {id: bc9fae4a-8743-489a-9792-df7e3023d519}, remove: true}
      - {path: /bridges/104e4744-a047-41d7-8cf2-fd8c16ac4c0c/arp_table, where: {ip: 203.0.113.31}, remove: true}
      - {path: /chains/43df0c37-0669-4db4-b0f3-821c61d9b6e3/rules, where: {id: a1897b2f-e9c2-480c-ad4b-0cde0aaaaef9}, remove: true}
      - {path: /chains/34d91e8a-7dc0-46ee-a786-fbbdedc94412/rules, where: {id: bf3f8b46-d603-4260-a502-2812c04a7fa0}, remove: true}
      - {path: /chains/31f4a65d-889e-4b30-a077-a21767047d9b/rules, where: {id: b090a413-7031-494e-b62c-d755bfc2b649}, remove: true}
    neutron:
      - {path: routers, where: {id: 8b92bdc0-333d-499f-be88-baeea6da5889}, remove: true}
      - {path: ports, where: {id: 5cc6b726-26fc-4534-8ba9-02b0c49bae23}, remove: true}
      - {path: ports, where: {id: fd789cad-31ab-4750-a121-081eb9b8c8e4}, remove: true}
  truth: {outcome: faults, says: [r-beta]}

router-interface-keeps-port-security:
  about: 'a VM''s port was made a router''s interface and kept its chains: they drop all that is routed to or from that network'
  guards_against: a connection that must work is never asked for, or its loss is taken for the business of another check
  source: MidoNet MI-1185, MNA-922 (f3c98387f5, 3165f75107)
  base:
    cloud: healthy
    changes:
      - path: /chains
        add: {id: 8569635f-3ed2-40be-8ce3-09788043f178, tenantId: null, name: OS_PORT_684e1753-d26f-4dc8-b1a4-4691c5a3ef82_ANTI_SPOOF}
      - path: /chains
        add: {id: dedffd83-0739-469f-aaa8-195855c793af, tenantId: null, name: OS_PORT_684e1753-d26f-4dc8-b1a4-4691c5a3ef82_INBOUND}
      - path: /chains
        add: {id: 2526e392-c6bc-478b-9762-4b63f8cbb5b3, tenantId: null, name: OS_PORT_684e1753-d26f-4dc8-b1a4-4691c5a3ef82_OUTBOUND}
      - path: /chains/8569635f-3ed2-40be-8ce3-09788043f178/rules
        body:
          - type: return
            nwSrcAddress: 10.0.2.1
            nwSrcLength: 32
            dlType: 2054
            fragmentPolicy: any
            id: a47fd43f-735c-4662-81db-bc80dec65c5e
            chainId: 8569635f-3ed2-40be-8ce3-09788043f178
            position: 1
          - type: return
            nwSrcAddress: 10.0.2.1
            nwSrcLength: 32
            dlSrc: fa:16:3e:77:55:c5
            fragmentPolicy: any
            id: d87c5b80-ab03-45ed-94bb-621320076ea5
            chainId: 8569635f-3ed2-40be-8ce3-09788043f178
            position: 2
          - type: drop
            fragmentPolicy: any
            id: e33c0122-d559-491b-9c91-ba58764e9d41
            chainId: 8569635f-3ed2-40be-8ce3-09788043f178
            position: 3
      - path: /chains/dedffd83-0739-469f-aaa8-195855c793af/rules
        body:
          - type: jump
            fragmentPolicy: any
            id: e9abed6c-d82a-49a7-b351-ddf0b4043c4f
            chainId: dedffd83-0739-469f-aaa8-195855c793af
            position: 1
            jumpChainId: 8569635f-3ed2-40be-8ce3-09788043f178
          - type: accept
            matchReturnFlow: true
            fragmentPolicy: any
            id: d03f98a9-d1f7-4d80-be3a-6f6ee9812828
            chainId: dedffd83-0739-469f-aaa8-195855c793af
            position: 2
          - type: drop
            dlType: 2054
            invDlType: true
            fragmentPolicy: any
            id: 7e21703d-d299-4cfa-9b29-fc3950f2557d
            chainId: dedffd83-0739-469f-aaa8-195855c793af
            position: 3
      - path: /chains/2526e392-c6bc-478b-9762-4b63f8cbb5b3/rules
        body:
          - type: accept
            matchReturnFlow: true
            fragmentPolicy: any
            id: 279680b2-8ca1-4da2-9a87-17f4c73e405a
            chainId: 2526e392-c6bc-478b-9762-4b63f8cbb5b3
            position: 1
          - type: drop
            dlType: 2054
            invDlType: true
            fragmentPolicy: any
            id: f5987d50-4063-48d2-b672-7c4f4f8d546a
            chainId: 2526e392-c6bc-478b-9762-4b63f8cbb5b3
            position: 2
      - path: /ports
        where: {id: 684e1753-d26f-4dc8-b1a4-4691c5a3ef82}
        set: {inboundFilterId: dedffd83-0739-469f-aaa8-195855c793af, outboundFilterId: 2526e392-c6bc-478b-9762-4b63f8cbb5b3}
  truth: {outcome: faults, causes: ['*'], most_causes: 1, says_any: [684e1753, '10.0.2.1 ', alpha-db]}

router-peering:
  about: r-alpha is peered with a router of another site, whose port is entered here as a remote one
  base:
    cloud: healthy
    changes:
      - path: /bridges
        add: {id: 8e09073b-b603-46f6-bd68-1d2b106b2161, name: multi-site, tenantId: 2c1743a391305fbf367df8e4f069f9f9, adminStateUp: true}
      - path: /neutron/networks
        add:
          id: 8e09073b-b603-46f6-bd68-1d2b106b2161
          name: multi-site
          status: ACTIVE
          tenant_id: 2c1743a391305fbf367df8e4f069f9f9
          admin_state_up: true
          'router:external': false
          'provider:network_type': null
      - {path: /bridges/8e09073b-b603-46f6-bd68-1d2b106b2161/mac_table, body: []}
      - {path: /bridges/8e09073b-b603-46f6-bd68-1d2b106b2161/arp_table, body: []}
      - {path: /bridges/8e09073b-b603-46f6-bd68-1d2b106b2161/dhcp, body: []}
      - path: /neutron/subnets
        add:
          id: 267a18d5-bc0a-463b-b585-057788c8e42e
          name: multi-site
          cidr: 192.168.0.0/24
          ip_version: 4
          network_id: 8e09073b-b603-46f6-bd68-1d2b106b2161
          gateway_ip: null
          enable_dhcp: false
          tenant_id: 2c1743a391305fbf367df8e4f069f9f9
      - path: /bridges/8e09073b-b603-46f6-bd68-1d2b106b2161/dhcp
        add: {subnetPrefix: 192.168.0.0, subnetLength: 24, defaultGateway: null, serverAddr: null, enabled: false}
      - {path: /bridges/8e09073b-b603-46f6-bd68-1d2b106b2161/dhcp/192.168.0.0_24/hosts, body: []}
      - path: /neutron/ports
        add:
          id: 7c2a63d5-1d1b-4e0f-a07d-26b74298f210
          name: ''
          status: DOWN
          network_id: 8e09073b-b603-46f6-bd68-1d2b106b2161
          admin_state_up: true
          mac_address: 16:b7:00:00:00:01
          fixed_ips: [{ip_address: 192.168.0.1, subnet_id: 267a18d5-bc0a-463b-b585-057788c8e42e}]
          device_id: 81f62772-fe44-4537-a45a-f50689f13904
          device_owner: network:router_interface
          security_groups: []
          tenant_id: 2c1743a391305fbf367df8e4f069f9f9
      - path: /ports
        add:
          type: Bridge
          id: 7c2a63d5-1d1b-4e0f-a07d-26b74298f210
          deviceId: 8e09073b-b603-46f6-bd68-1d2b106b2161
          adminStateUp: true
          active: false
          peerId: e478789a-05ae-427d-a151-62736f0f39fb
      - path: /ports
        add:
          type: Router
          id: e478789a-05ae-427d-a151-62736f0f39fb
          deviceId: 81f62772-fe44-4537-a45a-f50689f13904
          adminStateUp: true
          active: false
          peerId: 7c2a63d5-1d1b-4e0f-a07d-26b74298f210
          networkAddress: 192.168.0.0
          networkLength: 24
          portSubnet: [192.168.0.1/24]
          portAddress: 192.168.0.1
          portMac: 16:b7:00:00:00:01
      - path: /routers/81f62772-fe44-4537-a45a-f50689f13904/routes
        add:
          id: e3f00ad4-b110-4dc2-9f40-f150b449e7aa
          routerId: 81f62772-fe44-4537-a45a-f50689f13904
          type: Normal
          srcNetworkAddr: 0.0.0.0
          srcNetworkLength: 0
          dstNetworkAddr: 192.168.0.1
          dstNetworkLength: 24
          nextHopPort: e478789a-05ae-427d-a151-62736f0f39fb
          nextHopGateway: null
          weight: 100
      - path: /routers/81f62772-fe44-4537-a45a-f50689f13904/routes
        add:
          id: 1a68cc02-1ff4-4109-9c00-0e36fecd3701
          routerId: 81f62772-fe44-4537-a45a-f50689f13904
          type: Local
          srcNetworkAddr: 0.0.0.0
          srcNetworkLength: 0
          dstNetworkAddr: 192.168.0.1
          dstNetworkLength: 32
          nextHopPort: e478789a-05ae-427d-a151-62736f0f39fb
          nextHopGateway: null
          weight: 100
      - {path: /bridges/8e09073b-b603-46f6-bd68-1d2b106b2161/arp_table, add: {ip: 192.168.0.1, mac: '16:b7:00:00:00:01'}}
      - path: /bridges/8e09073b-b603-46f6-bd68-1d2b106b2161/mac_table
        add: {macAddr: '16:b7:00:00:00:01', portId: 7c2a63d5-1d1b-4e0f-a07d-26b74298f210}
      - {path: /routers, add: {id: 2ec63b42-b964-4f38-9697-b1621d11657e, name: vtep-router, adminStateUp: true, asNumber: -1}}
      - {path: /routers/2ec63b42-b964-4f38-9697-b1621d11657e/routes, body: []}
      - path: /ports
        add:
          type: Bridge
          id: 559b5e8d-0b9d-4e4c-a8ff-819ade66d01d
          deviceId: 8e09073b-b603-46f6-bd68-1d2b106b2161
          adminStateUp: true
          active: false
          peerId: 8f1d10c4-824c-4a4e-8e2a-0e8db92b00c2
      - path: /ports
        add:
          type: Router
          id: 8f1d10c4-824c-4a4e-8e2a-0e8db92b00c2
          deviceId: 2ec63b42-b964-4f38-9697-b1621d11657e
          adminStateUp: true
          active: false
          peerId: 559b5e8d-0b9d-4e4c-a8ff-819ade66d01d
          rtrPortVni: 100
      - path: /routers/81f62772-fe44-4537-a45a-f50689f13904/routes
        add:
          id: 5f78d458-eda2-4081-895e-59802e108b8e
          routerId: 81f62772-fe44-4537-a45a-f50689f13904
          type: Normal
          srcNetworkAddr: 0.0.0.0
          srcNetworkLength: 0
          dstNetworkAddr: 10.0.9.0
          dstNetworkLength: 24
          nextHopPort: e478789a-05ae-427d-a151-62736f0f39fb
          nextHopGateway: 192.168.0.2
          weight: 100
      - path: /neutron/routers
        where: {id: 81f62772-fe44-4537-a45a-f50689f13904}
        set: {routes: [{destination: 192.168.50.0/24, nexthop: 10.0.1.20}, {destination: 10.0.9.0/24, nexthop: 192.168.0.2}]}
      - path: /neutron/ports
        add:
          id: 7a96abbe-9323-4487-862f-dc22003adb14
          name: ''
          status: DOWN
          network_id: 8e09073b-b603-46f6-bd68-1d2b106b2161
          admin_state_up: true
          mac_address: 16:b7:00:00:00:02
          fixed_ips: [{ip_address: 192.168.0.2, subnet_id: 267a18d5-bc0a-463b-b585-057788c8e42e}]
          device_id: ''
          device_owner: network:remote_site
          security_groups: []
          tenant_id: 2c1743a391305fbf367df8e4f069f9f9
      - {path: /bridges/8e09073b-b603-46f6-bd68-1d2b106b2161/arp_table, add: {ip: 192.168.0.2, mac: '16:b7:00:00:00:02'}}
      - path: /bridges/8e09073b-b603-46f6-bd68-1d2b106b2161/mac_table
        add: {macAddr: '16:b7:00:00:00:02', portId: 559b5e8d-0b9d-4e4c-a8ff-819ade66d01d}
  truth: {outcome: partial, causes: [], warnings: []}

rule-for-a-group-without-members:
  about: group db admits the members of backup-agents, which exists and has none yet; it also has a rule for one address that an older rule covers already
  base:
    cloud: healthy
    changes:
      - path: /neutron/security_groups
        add:
          id: d9b9db9f-4870-4f59-ae2d-a6488f024e58
          name: backup-agents
          description: ''
          tenant_id: 2c1743a391305fbf367df8e4f069f9f9
          security_group_rules: []
      - path: /ip_addr_groups
        add:
          id: d9b9db9f-4870-4f59-ae2d-a6488f024e58
          name: backup-agents
          ipAddrPorts: []
          inboundChainId: 9068dd3c-d1a1-4ba3-b707-4dfcd553b367
          outboundChainId: 02f0fae3-aea1-4fe2-a391-6eebbdc6dd3c
          ruleIds: []
      - {path: /ip_addr_groups/d9b9db9f-4870-4f59-ae2d-a6488f024e58/ip_addrs, body: []}
      - path: /chains
        add: {id: 9068dd3c-d1a1-4ba3-b707-4dfcd553b367, name: OS_SG_d9b9db9f-4870-4f59-ae2d-a6488f024e58_EGRESS, tenantId: null}
      - {path: /chains/9068dd3c-d1a1-4ba3-b707-4dfcd553b367/rules, body: []}
      - path: /chains
        add: {id: 02f0fae3-aea1-4fe2-a391-6eebbdc6dd3c, name: OS_SG_d9b9db9f-4870-4f59-ae2d-a6488f024e58_INGRESS, tenantId: null}
      - {path: /chains/02f0fae3-aea1-4fe2-a391-6eebbdc6dd3c/rules, body: []}
      - path: /chains/9068dd3c-d1a1-4ba3-b707-4dfcd553b367/rules
        add:
          id: 0498417a-c037-45e9-adaf-dfe7b28f469b
          chainId: 9068dd3c-d1a1-4ba3-b707-4dfcd553b367
          type: accept
          dlType: 2048
          fragmentPolicy: any
      - path: /chains/9068dd3c-d1a1-4ba3-b707-4dfcd553b367/rules
        add:
          id: a2952bad-c684-4cc7-8d31-86109b535c7b
          chainId: 9068dd3c-d1a1-4ba3-b707-4dfcd553b367
          type: accept
          dlType: 34525
          fragmentPolicy: any
      - path: /neutron/security_group_rules
        add:
          id: 0498417a-c037-45e9-adaf-dfe7b28f469b
          direction: egress
          protocol: null
          ethertype: ipv4
          security_group_id: d9b9db9f-4870-4f59-ae2d-a6488f024e58
          remote_group_id: null
          port_range_min: null
          port_range_max: null
          remote_ip_prefix: null
          tenant_id: 2c1743a391305fbf367df8e4f069f9f9
      - path: /neutron/security_group_rules
        add:
          id: a2952bad-c684-4cc7-8d31-86109b535c7b
          direction: egress
          protocol: null
          ethertype: ipv6
          security_group_id: d9b9db9f-4870-4f59-ae2d-a6488f024e58
          remote_group_id: null
          port_range_min: null
          port_range_max: null
          remote_ip_prefix: null
          tenant_id: 2c1743a391305fbf367df8e4f069f9f9
      - path: /chains/e057d4da-5670-45a7-857a-346697f005a4/rules
        add:
          id: dad2a632-5130-4036-84a4-fa4d43d4d84c
          chainId: e057d4da-5670-45a7-857a-346697f005a4
          type: accept
          dlType: 2048
          nwProto: 6
          tpDst: {start: 9102, end: 9102}
          fragmentPolicy: header
          ipAddrGroupSrc: d9b9db9f-4870-4f59-ae2d-a6488f024e58
      - path: /chains/e057d4da-5670-45a7-857a-346697f005a4/rules
        add:
          id: 49e59587-8a3f-1cf8-6e02-cba5f36794a3
          chainId: e057d4da-5670-45a7-857a-346697f005a4
          type: accept
          dlType: 2048
          nwProto: 6
          fragmentPolicy: nonheader
          ipAddrGroupSrc: d9b9db9f-4870-4f59-ae2d-a6488f024e58
      - path: /neutron/security_group_rules
        add:
          id: dad2a632-5130-4036-84a4-fa4d43d4d84c
          direction: ingress
          protocol: tcp
          ethertype: ipv4
          security_group_id: e25e9421-7adc-45b9-9a80-cda6caf4b080
          remote_group_id: d9b9db9f-4870-4f59-ae2d-a6488f024e58
          port_range_min: 9102
          port_range_max: 9102
          remote_ip_prefix: null
          tenant_id: 2c1743a391305fbf367df8e4f069f9f9
      - path: /chains/e057d4da-5670-45a7-857a-346697f005a4/rules
        add:
          id: 137bead7-32d4-4e4a-8a86-0eec446b0ae9
          chainId: e057d4da-5670-45a7-857a-346697f005a4
          type: accept
          dlType: 2048
          nwProto: 6
          tpDst: {start: 5432, end: 5432}
          fragmentPolicy: header
          nwSrcAddress: 10.0.1.11
          nwSrcLength: 32
      - path: /chains/e057d4da-5670-45a7-857a-346697f005a4/rules
        add:
          id: 804cd962-e9db-1284-6020-3f04f4d84606
          chainId: e057d4da-5670-45a7-857a-346697f005a4
          type: accept
          dlType: 2048
          nwProto: 6
          fragmentPolicy: nonheader
          nwSrcAddress: 10.0.1.11
          nwSrcLength: 32
      - path: /neutron/security_group_rules
        add:
          id: 137bead7-32d4-4e4a-8a86-0eec446b0ae9
          direction: ingress
          protocol: tcp
          ethertype: ipv4
          security_group_id: e25e9421-7adc-45b9-9a80-cda6caf4b080
          remote_group_id: null
          port_range_min: 5432
          port_range_max: 5432
          remote_ip_prefix: 10.0.1.11/32
          tenant_id: 2c1743a391305fbf367df8e4f069f9f9
    neutron: []
  truth: {outcome: partial, causes: [], warnings: []}

rule-names-a-deleted-group:
  about: a group was deleted, and a rule of group db that admitted its members stayed in MidoNet; agents cannot load the chain and drop the traffic of db1
  guards_against: a rule refers to something that is gone, and only missing chains are looked for
  base:
    cloud: healthy
    changes:
      - path: /chains/e057d4da-5670-45a7-857a-346697f005a4/rules
        add:
          id: dd617a77-0d4c-42b6-9186-97a1cdc54506
          chainId: e057d4da-5670-45a7-857a-346697f005a4
          type: accept
          dlType: 2048
          fragmentPolicy: any
          ipAddrGroupSrc: f59d8e68-c7d3-4cbc-a66f-fcb8bf8b077d
      - {path: /ip_addr_groups/f59d8e68-c7d3-4cbc-a66f-fcb8bf8b077d/ip_addrs, body: 404}
      - path: /neutron/security_group_rules
        add:
          id: dd617a77-0d4c-42b6-9186-97a1cdc54506
          direction: ingress
          ethertype: ipv4
          protocol: null
          security_group_id: e25e9421-7adc-45b9-9a80-cda6caf4b080
          remote_group_id: f59d8e68-c7d3-4cbc-a66f-fcb8bf8b077d
          port_range_min: null
          port_range_max: null
          remote_ip_prefix: null
          tenant_id: 2c1743a391305fbf367df8e4f069f9f9
  truth: {outcome: faults, causes: [topology.*@*], says: [f59d8e68, db1]}

rule-never-reached-midonet:
  about: the rule that lets the web servers reach db1 is in Neutron only
  guards_against: a difference from Neutron cuts running VMs off, and is only a warning
  base:
    cloud: healthy
    changes:
      - {path: /chains/e057d4da-5670-45a7-857a-346697f005a4/rules, where: {id: a43b3343-db98-4e99-ab2b-09df544dfe7d}, remove: true}
      - {path: /chains/e057d4da-5670-45a7-857a-346697f005a4/rules, where: {id: 370c00f6-0097-4257-818d-3837e4feb292}, remove: true}
      - {path: /neutron/security_group_rules, where: {id: a43b3343-db98-4e99-ab2b-09df544dfe7d}, remove: true}
    neutron:
      - path: security_group_rules
        add:
          id: a43b3343-db98-4e99-ab2b-09df544dfe7d
          direction: ingress
          protocol: tcp
          ethertype: ipv4
          security_group_id: e25e9421-7adc-45b9-9a80-cda6caf4b080
          remote_group_id: 907f2bf2-6972-4af5-ab37-b221edb5d013
          port_range_min: 5432
          port_range_max: 5432
          remote_ip_prefix: null
          tenant_id: 2c1743a391305fbf367df8e4f069f9f9
  truth: {outcome: faults, causes: [topology.*@*], says: [db1]}

rule-of-an-unused-group-never-arrived:
  about: 'a rule of group staging-cache is in Neutron only; no port has the group, so nobody is hurt: a warning, and no cause'
  guards_against: a difference from Neutron cuts running VMs off, and is only a warning
  base:
    cloud: healthy
    changes:
      - path: /neutron/security_groups
        add:
          id: da0fa8ef-04ac-47e3-902a-d35c0762b437
          name: staging-cache
          description: ''
          tenant_id: 2c1743a391305fbf367df8e4f069f9f9
          security_group_rules: []
      - path: /ip_addr_groups
        add:
          id: da0fa8ef-04ac-47e3-902a-d35c0762b437
          name: staging-cache
          ipAddrPorts: []
          inboundChainId: a80b6c1b-4e1c-43f5-b945-9321c892f8a1
          outboundChainId: e5206aac-e1b5-4af0-9c57-b5a386f0c68f
          ruleIds: []
      - {path: /ip_addr_groups/da0fa8ef-04ac-47e3-902a-d35c0762b437/ip_addrs, body: []}
      - path: /chains
        add: {id: a80b6c1b-4e1c-43f5-b945-9321c892f8a1, name: OS_SG_da0fa8ef-04ac-47e3-902a-d35c0762b437_EGRESS, tenantId: null}
      - {path: /chains/a80b6c1b-4e1c-43f5-b945-9321c892f8a1/rules, body: []}
      - path: /chains
        add: {id: e5206aac-e1b5-4af0-9c57-b5a386f0c68f, name: OS_SG_da0fa8ef-04ac-47e3-902a-d35c0762b437_INGRESS, tenantId: null}
      - {path: /chains/e5206aac-e1b5-4af0-9c57-b5a386f0c68f/rules, body: []}
      - path: /chains/a80b6c1b-4e1c-43f5-b945-9321c892f8a1/rules
        add:
          id: 0d7523a9-acab-4593-98b6-fdbe4152966e
          chainId: a80b6c1b-4e1c-43f5-b945-9321c892f8a1
          type: accept
          dlType: 2048
          fragmentPolicy: any
      - path: /chains/a80b6c1b-4e1c-43f5-b945-9321c892f8a1/rules
        add:
          id: f1b166a7-c1d7-46c0-bdc7-9fa24d0f6d5b
          chainId: a80b6c1b-4e1c-43f5-b945-9321c892f8a1
          type: accept
          dlType: 34525
          fragmentPolicy: any
      - path: /neutron/security_group_rules
        add:
          id: 0d7523a9-acab-4593-98b6-fdbe4152966e
          direction: egress
          protocol: null
          ethertype: ipv4
          security_group_id: da0fa8ef-04ac-47e3-902a-d35c0762b437
          remote_group_id: null
          port_range_min: null
          port_range_max: null
          remote_ip_prefix: null
          tenant_id: 2c1743a391305fbf367df8e4f069f9f9
      - path: /neutron/security_group_rules
        add:
          id: f1b166a7-c1d7-46c0-bdc7-9fa24d0f6d5b
          direction: egress
          protocol: null
          ethertype: ipv6
          security_group_id: da0fa8ef-04ac-47e3-902a-d35c0762b437
          remote_group_id: null
          port_range_min: null
          port_range_max: null
          remote_ip_prefix: null
          tenant_id: 2c1743a391305fbf367df8e4f069f9f9
    neutron:
      - path: security_group_rules
        add:
          id: 3141c976-0f2a-41c6-9429-b4e9c01e9ba5
          direction: ingress
          protocol: tcp
          ethertype: ipv4
          security_group_id: da0fa8ef-04ac-47e3-902a-d35c0762b437
          remote_group_id: null
          port_range_min: 6379
          port_range_max: 6379
          remote_ip_prefix: 10.0.1.0/24
          tenant_id: 2c1743a391305fbf367df8e4f069f9f9
  truth: {outcome: partial, causes: [], says_any: [staging-cache, 3141c976]}

rule-wider-than-in-neutron:
  about: a rule of group db is for one protocol and port in Neutron, and for all traffic in MidoNet and in its copy
  guards_against: Neutron and MidoNet differ in a field or a list that is not compared
  base:
    cloud: healthy
    changes:
      - path: /chains/e057d4da-5670-45a7-857a-346697f005a4/rules
        where: {id: a43b3343-db98-4e99-ab2b-09df544dfe7d}
        set: {nwProto: null, tpDst: null, fragmentPolicy: any}
      - {path: /chains/e057d4da-5670-45a7-857a-346697f005a4/rules, where: {id: 370c00f6-0097-4257-818d-3837e4feb292}, remove: true}
      - path: /neutron/security_group_rules
        where: {id: a43b3343-db98-4e99-ab2b-09df544dfe7d}
        set: {protocol: null, port_range_min: null, port_range_max: null}
    neutron:
      - path: security_group_rules
        where: {id: a43b3343-db98-4e99-ab2b-09df544dfe7d}
        set: {protocol: tcp, port_range_min: 5432, port_range_max: 5432}
  truth: {outcome: faults, says: [a43b3343]}

rules-of-two-groups-name-a-deleted-one:
  about: a group was deleted, and MidoNet kept the four rules of groups web and db that admitted its members
  why: 'one cause: the deleted group'
  guards_against: causes are ordered, joined and dated without the account
  base: demo-healthy
  confirmation_rounds: 1
  edits:
    - hosts: [controller]
      command: topology.nsdb
      nodes:
        - kind: Rule
          add:
            type: LITERAL_RULE
            action: ACCEPT
            condition:
              ip_addr_group_id_src: 6b1f0c52-7d1e-4c0a-9a53-2f6e8d4c1b77
              dl_type: 2048
              nw_proto: 6
              tp_dst: {start: 8000, end: 8000}
              fragment_policy: HEADER
            at: [e7a10000-3c2b-4d5e-8f60-718293a4b5c6]
        - kind: Rule
          add:
            type: LITERAL_RULE
            action: ACCEPT
            condition:
              ip_addr_group_id_src: 6b1f0c52-7d1e-4c0a-9a53-2f6e8d4c1b77
              dl_type: 2048
              nw_proto: 6
              tp_dst: {start: 8001, end: 8001}
              fragment_policy: HEADER
            at: [e7a10001-3c2b-4d5e-8f60-718293a4b5c6]
        - kind: Rule
          add:
            type: LITERAL_RULE
            action: ACCEPT
            condition:
              ip_addr_group_id_src: 6b1f0c52-7d1e-4c0a-9a53-2f6e8d4c1b77
              dl_type: 2048
              nw_proto: 6
              tp_dst: {start: 8002, end: 8002}
              fragment_policy: HEADER
            at: [e7a10002-3c2b-4d5e-8f60-718293a4b5c6]
        - kind: Rule
          add:
            type: LITERAL_RULE
            action: ACCEPT
            condition:
              ip_addr_group_id_src: 6b1f0c52-7d1e-4c0a-9a53-2f6e8d4c1b77
              dl_type: 2048
              nw_proto: 6
              tp_dst: {start: 8003, end: 8003}
              fragment_policy: HEADER
            at: [e7a10003-3c2b-4d5e-8f60-718293a4b5c6]
    - hosts: [controller]
      command: topology.nsdb
      regex:
        - - '("name":"OS_SG_d7c8d4b5-4e47-4bb3-8915-bcc947066442_INGRESS","rule_ids":\[)'
          - '\1"e7a10000-3c2b-4d5e-8f60-718293a4b5c6","e7a10001-3c2b-4d5e-8f60-718293a4b5c6",'
        - - '("name":"OS_SG_ffc038c9-bb2b-4670-9b5e-fccee895e343_INGRESS","rule_ids":\[)'
          - '\1"e7a10002-3c2b-4d5e-8f60-718293a4b5c6","e7a10003-3c2b-4d5e-8f60-718293a4b5c6",'
    - {hosts: [compute1, gw1], command: overlay.flow_sample, stdout: "0 of 0 flows\n"}
  truth: {outcome: faults, most_causes: 1}

same-values-spelled-otherwise:
  about: 'Neutron has what MidoNet has, in its own spelling: protocols by number, IPv4 in capitals, a pair without /32, an IPv6 prefix in short, groups in another order'
  base:
    cloud: healthy
    changes:
      - path: /chains/92766b09-45de-4aeb-b4cd-4be1b0b16537/rules
        add:
          id: 969c95c6-b8c5-4ed6-b638-23f69c216f00
          chainId: 92766b09-45de-4aeb-b4cd-4be1b0b16537
          type: accept
          dlType: 34525
          nwProto: 6
          nwSrcAddress: 2001:db8:7:0:0:0:0:0
          nwSrcLength: 48
          fragmentPolicy: any
      - path: /neutron/security_group_rules
        add:
          id: 969c95c6-b8c5-4ed6-b638-23f69c216f00
          direction: ingress
          protocol: tcp
          ethertype: ipv6
          security_group_id: 907f2bf2-6972-4af5-ab37-b221edb5d013
          remote_group_id: null
          port_range_min: null
          port_range_max: null
          remote_ip_prefix: 2001:db8:7:0:0:0:0:0/48
          tenant_id: 2c1743a391305fbf367df8e4f069f9f9
    neutron:
      - path: security_group_rules
        where: {id: 969c95c6-b8c5-4ed6-b638-23f69c216f00}
        set: {ethertype: IPv6, remote_ip_prefix: '2001:db8:7::/48'}
      - {path: security_group_rules, where: {id: a43b3343-db98-4e99-ab2b-09df544dfe7d}, set: {protocol: '6', ethertype: IPv4}}
      - {path: security_group_rules, where: {id: 64d622f1-93e4-41d7-8d6c-a7f500dd7a88}, set: {protocol: '17', ethertype: IPv4}}
      - {path: security_group_rules, where: {id: c02c4b90-cefd-4a05-a818-8199c9876336}, set: {protocol: '1', ethertype: IPv4}}
      - path: ports
        where: {id: ca27e4c0-c8e4-42eb-a5bd-a928d7852354}
        set:
          allowed_address_pairs: [{ip_address: 10.0.1.100, mac_address: 'fa:16:3e:bb:dd:bd'}]
          security_groups: [907f2bf2-6972-4af5-ab37-b221edb5d013, 04c39062-c11b-4afb-8745-ca2ce023d1d0]
  truth: {outcome: partial, causes: [], warnings: []}

second-floating-range:
  about: public has a second subnet, which the edge router is on and announces; tool1 has a floating IP from it
  base:
    cloud: healthy
    changes:
      - path: /neutron/subnets
        add:
          id: eff4ce9e-31eb-43fc-90bb-e482b7aec21f
          name: public-2
          cidr: 192.0.2.128/25
          ip_version: 4
          network_id: 104e4744-a047-41d7-8cf2-fd8c16ac4c0c
          gateway_ip: 192.0.2.129
          enable_dhcp: false
          tenant_id: 2c1743a391305fbf367df8e4f069f9f9
      - path: /bridges/104e4744-a047-41d7-8cf2-fd8c16ac4c0c/dhcp
        add: {subnetPrefix: 192.0.2.128, subnetLength: 25, defaultGateway: 192.0.2.129, serverAddr: 192.0.2.129, enabled: false}
      - {path: /bridges/104e4744-a047-41d7-8cf2-fd8c16ac4c0c/dhcp/192.0.2.128_25/hosts, body: []}
      - path: /neutron/floating_ips
        add:
          id: 2f0ef28f-ecc6-41f7-9295-0094dd96ac29
          floating_ip_address: 192.0.2.150
          floating_network_id: 104e4744-a047-41d7-8cf2-fd8c16ac4c0c
          router_id: 81f62772-fe44-4537-a45a-f50689f13904
          port_id: d0d51d9b-b128-4087-b2aa-c88f2ed5431a
          fixed_ip_address: 10.0.1.30
          tenant_id: 2c1743a391305fbf367df8e4f069f9f9
      - {path: /bridges/104e4744-a047-41d7-8cf2-fd8c16ac4c0c/arp_table, add: {ip: 192.0.2.150, mac: 'fa:16:3e:d4:f4:f8'}}
      - path: /chains/49bb9685-cb10-411c-aa21-cdf44ef2d76e/rules
        add:
          id: 61794012-4217-4b0b-8c87-ca8c52586877
          chainId: 49bb9685-cb10-411c-aa21-cdf44ef2d76e
          type: dnat
          nwDstAddress: 192.0.2.150
          nwDstLength: 32
          natTargets: [{addressFrom: 10.0.1.30, addressTo: 10.0.1.30, portFrom: 0, portTo: 0}]
          fragmentPolicy: any
          flowAction: accept
        at: 0
      - path: /chains/3ebd8438-b0b9-4a46-bd54-b455c2e2259f/rules
        add:
          id: faaa00c8-56a7-4d0d-8072-14ce9d8702d7
          chainId: 3ebd8438-b0b9-4a46-bd54-b455c2e2259f
          type: snat
          nwSrcAddress: 10.0.1.30
          nwSrcLength: 32
          outPorts: [d24cca3a-4fbf-4f0d-a698-de50f4c235c0]
          natTargets: [{addressFrom: 192.0.2.150, addressTo: 192.0.2.150, portFrom: 0, portTo: 0}]
          fragmentPolicy: any
          flowAction: accept
        at: 0
      - path: /chains/3b903cef-45e7-4798-baa5-edff482f1c16/rules
        add:
          id: d0089e5c-af9d-4e09-ad09-0e9b8c540c9c
          chainId: 3b903cef-45e7-4798-baa5-edff482f1c16
          type: snat
          nwSrcAddress: 10.0.1.30
          nwSrcLength: 32
          natTargets: [{addressFrom: 192.0.2.150, addressTo: 192.0.2.150, portFrom: 0, portTo: 0}]
          fragmentPolicy: any
          flowAction: accept
        at: 0
      - path: /chains/f6130cec-585e-4b2f-ab04-6f59b92f88ff/rules
        add:
          id: d20757e4-cfc6-403c-a688-c07b3ba508c3
          chainId: f6130cec-585e-4b2f-ab04-6f59b92f88ff
          type: return
          outPorts: [d24cca3a-4fbf-4f0d-a698-de50f4c235c0]
          fragmentPolicy: any
        at: 0
      - path: /chains/f6130cec-585e-4b2f-ab04-6f59b92f88ff/rules
        add:
          id: 3197ab46-22ff-4f42-9357-42739d788e24
          chainId: f6130cec-585e-4b2f-ab04-6f59b92f88ff
          type: accept
          inPorts: [d24cca3a-4fbf-4f0d-a698-de50f4c235c0]
          fragmentPolicy: any
      - path: /neutron/ports
        add:
          id: 08030a32-e53a-4fa4-b824-fd6862dbae26
          name: ''
          status: DOWN
          network_id: 104e4744-a047-41d7-8cf2-fd8c16ac4c0c
          admin_state_up: true
          mac_address: fa:16:3e:23:00:01
          fixed_ips: [{ip_address: 192.0.2.129, subnet_id: eff4ce9e-31eb-43fc-90bb-e482b7aec21f}]
          device_id: f352b2fc-df5d-4650-b22e-68ab7ce46b46
          device_owner: network:router_interface
          security_groups: []
          tenant_id: 2c1743a391305fbf367df8e4f069f9f9
      - path: /ports
        add:
          type: Bridge
          id: 08030a32-e53a-4fa4-b824-fd6862dbae26
          deviceId: 104e4744-a047-41d7-8cf2-fd8c16ac4c0c
          adminStateUp: true
          active: false
          peerId: 3c0fbee5-c59b-4464-9020-d8869b00eba8
      - path: /ports
        add:
          type: Router
          id: 3c0fbee5-c59b-4464-9020-d8869b00eba8
          deviceId: f352b2fc-df5d-4650-b22e-68ab7ce46b46
          adminStateUp: true
          active: false
          peerId: 08030a32-e53a-4fa4-b824-fd6862dbae26
          networkAddress: 192.0.2.128
          networkLength: 25
          portSubnet: [192.0.2.129/25]
          portAddress: 192.0.2.129
          portMac: fa:16:3e:23:00:01
      - path: /routers/f352b2fc-df5d-4650-b22e-68ab7ce46b46/routes
        add:
          id: 92ce1977-1999-4c7d-802d-01ed08f764b6
          routerId: f352b2fc-df5d-4650-b22e-68ab7ce46b46
          type: Normal
          srcNetworkAddr: 0.0.0.0
          srcNetworkLength: 0
          dstNetworkAddr: 192.0.2.129
          dstNetworkLength: 25
          nextHopPort: 3c0fbee5-c59b-4464-9020-d8869b00eba8
          nextHopGateway: null
          weight: 100
      - path: /routers/f352b2fc-df5d-4650-b22e-68ab7ce46b46/routes
        add:
          id: 156620a9-2011-42fa-b983-9b4a7f03d2b4
          routerId: f352b2fc-df5d-4650-b22e-68ab7ce46b46
          type: Local
          srcNetworkAddr: 0.0.0.0
          srcNetworkLength: 0
          dstNetworkAddr: 192.0.2.129
          dstNetworkLength: 32
          nextHopPort: 3c0fbee5-c59b-4464-9020-d8869b00eba8
          nextHopGateway: null
          weight: 100
      - {path: /bridges/104e4744-a047-41d7-8cf2-fd8c16ac4c0c/arp_table, add: {ip: 192.0.2.129, mac: 'fa:16:3e:23:00:01'}}
      - path: /bridges/104e4744-a047-41d7-8cf2-fd8c16ac4c0c/mac_table
        add: {macAddr: 'fa:16:3e:23:00:01', portId: 08030a32-e53a-4fa4-b824-fd6862dbae26}
      - path: /routers/f352b2fc-df5d-4650-b22e-68ab7ce46b46/bgp_networks
        add: {id: 0dbae75e-1bc6-45de-bfc6-cfd7ed861597, subnetAddress: 192.0.2.128, subnetLength: 25}
  truth: {outcome: partial, causes: [], warnings: []}

second-floating-range-not-routed:
  about: 'public got a second subnet, which is announced, but the edge router got no interface on it: its floating IPs are dead'
  guards_against: an address that the topology leads to is dead, and nobody follows the way to its end
  base:
    cloud: healthy
    changes:
      - path: /neutron/subnets
        add:
          id: eff4ce9e-31eb-43fc-90bb-e482b7aec21f
          name: public-2
          cidr: 192.0.2.128/25
          ip_version: 4
          network_id: 104e4744-a047-41d7-8cf2-fd8c16ac4c0c
          gateway_ip: 192.0.2.129
          enable_dhcp: false
          tenant_id: 2c1743a391305fbf367df8e4f069f9f9
      - path: /bridges/104e4744-a047-41d7-8cf2-fd8c16ac4c0c/dhcp
        add: {subnetPrefix: 192.0.2.128, subnetLength: 25, defaultGateway: 192.0.2.129, serverAddr: 192.0.2.129, enabled: false}
      - {path: /bridges/104e4744-a047-41d7-8cf2-fd8c16ac4c0c/dhcp/192.0.2.128_25/hosts, body: []}
      - path: /neutron/floating_ips
        add:
          id: 2f0ef28f-ecc6-41f7-9295-0094dd96ac29
          floating_ip_address: 192.0.2.150
          floating_network_id: 104e4744-a047-41d7-8cf2-fd8c16ac4c0c
          router_id: 81f62772-fe44-4537-a45a-f50689f13904
          port_id: d0d51d9b-b128-4087-b2aa-c88f2ed5431a
          fixed_ip_address: 10.0.1.30
          tenant_id: 2c1743a391305fbf367df8e4f069f9f9
      - {path: /bridges/104e4744-a047-41d7-8cf2-fd8c16ac4c0c/arp_table, add: {ip: 192.0.2.150, mac: 'fa:16:3e:d4:f4:f8'}}
      - path: /chains/49bb9685-cb10-411c-aa21-cdf44ef2d76e/rules
        add:
          id: 61794012-4217-4b0b-8c87-ca8c52586877
          chainId: 49bb9685-cb10-411c-aa21-cdf44ef2d76e
          type: dnat
          nwDstAddress: 192.0.2.150
          nwDstLength: 32
          natTargets: [{addressFrom: 10.0.1.30, addressTo: 10.0.1.30, portFrom: 0, portTo: 0}]
          fragmentPolicy: any
          flowAction: accept
        at: 0
      - path: /chains/3ebd8438-b0b9-4a46-bd54-b455c2e2259f/rules
        add:
          id: faaa00c8-56a7-4d0d-8072-14ce9d8702d7
          chainId: 3ebd8438-b0b9-4a46-bd54-b455c2e2259f
          type: snat
          nwSrcAddress: 10.0.1.30
          nwSrcLength: 32
          outPorts: [d24cca3a-4fbf-4f0d-a698-de50f4c235c0]
          natTargets: [{addressFrom: 192.0.2.150, addressTo: 192.0.2.150, portFrom: 0, portTo: 0}]
          fragmentPolicy: any
          flowAction: accept
        at: 0
      - path: /chains/3b903cef-45e7-4798-baa5-edff482f1c16/rules
        add:
          id: d0089e5c-af9d-4e09-ad09-0e9b8c540c9c
          chainId: 3b903cef-45e7-4798-baa5-edff482f1c16
          type: snat
          nwSrcAddress: 10.0.1.30
          nwSrcLength: 32
          natTargets: [{addressFrom: 192.0.2.150, addressTo: 192.0.2.150, portFrom: 0, portTo: 0}]
          fragmentPolicy: any
          flowAction: accept
        at: 0
      - path: /chains/f6130cec-585e-4b2f-ab04-6f59b92f88ff/rules
        add:
          id: d20757e4-cfc6-403c-a688-c07b3ba508c3
          chainId: f6130cec-585e-4b2f-ab04-6f59b92f88ff
          type: return
          outPorts: [d24cca3a-4fbf-4f0d-a698-de50f4c235c0]
          fragmentPolicy: any
        at: 0
      - path: /chains/f6130cec-585e-4b2f-ab04-6f59b92f88ff/rules
        add:
          id: 3197ab46-22ff-4f42-9357-42739d788e24
          chainId: f6130cec-585e-4b2f-ab04-6f59b92f88ff
          type: accept
          inPorts: [d24cca3a-4fbf-4f0d-a698-de50f4c235c0]
          fragmentPolicy: any
      - path: /routers/f352b2fc-df5d-4650-b22e-68ab7ce46b46/bgp_networks
        add: {id: 0dbae75e-1bc6-45de-bfc6-cfd7ed861597, subnetAddress: 192.0.2.128, subnetLength: 25}
  truth: {outcome: faults, causes: [topology.*@*], says_any: [192.0.2.150, 192.0.2.128/25]}

snat-refused-by-midonet:
  about: SNAT was switched on for r-alpha, MidoNet's API refused, and Neutron has the router in ERROR; VMs without a floating IP have no external connectivity
  guards_against: Neutron and MidoNet differ in a field or a list that is not compared
  base:
    cloud: snat-disabled
    neutron:
      - path: routers
        where: {id: 81f62772-fe44-4537-a45a-f50689f13904}
        set: {status: ERROR, external_gateway_info: {network_id: 104e4744-a047-41d7-8cf2-fd8c16ac4c0c, enable_snat: true}}
  truth: {outcome: faults, causes: [topology.*@*], says: [r-alpha]}

ssh-closed-only-in-neutron:
  about: the rule that opens tcp/22 of app1 to the world was deleted while the cluster was down (answer 204); MidoNet still admits it through the floating IP and the firewall
  guards_against: MidoNet has more than Neutron asked for, and only what it lacks is looked for
  base: {cloud: healthy, neutron: [{path: security_group_rules, where: {id: fa1d8394-3d71-4e86-bf67-ff28714e1dfd}, remove: true}]}
  truth: {outcome: faults, causes: [topology.*@*], says: [app1], says_any: [fa1d8394, tcp/22, port 22]}

strict-firewall-of-a-tenant:
  about: 'beta narrowed its firewall: only tcp/443 may leave, and only ssh to app1 may enter; pings and all else end at its last rule, though the groups allow them'
  base:
    cloud: healthy
    changes:
      - path: /chains/4f257b36-ae48-4c07-ae6d-df7cdaf9a640/rules
        where: {id: 2451af43-f129-4ce9-ab8b-46ee25a8cf6d}
        set: {nwProto: 6, tpDst: {start: 443, end: 443}}
      - {path: /chains/4f257b36-ae48-4c07-ae6d-df7cdaf9a640/rules, where: {id: 1597087f-4dbf-4dc7-a516-2219a1d54aef}, remove: true}
    neutron: []
  truth: {outcome: partial, causes: [], warnings: []}

tenant-subnet-is-used-up:
  about: the DHCP port and two VMs have all addresses in the pools of beta-net
  why: no cause; a warning that names the network
  guards_against: nothing asks whether the next VM would work
  base:
    cloud: healthy
    changes:
      - path: /neutron/subnets
        where: {name: beta-net}
        set: {allocation_pools: [{start: 10.0.1.2, end: 10.0.1.2}, {start: 10.0.1.11, end: 10.0.1.12}]}
    neutron: []
  truth: {outcome: partial, causes: [], broken: [], says: [beta-net], says_any: [free, used up, exhaust, is left, taken]}

uplink-host-lost-proxy-arp:
  about: the floating range is a part of gw1's own subnet, so gw1 must answer ARP for it; the setting was lost in a reboot
  guards_against: external connectivity of a cloud without BGP is checked in part
  base: lab
  edits:
    - hosts: [gw1, gw2]
      command: [bgp.namespaces, bgp.links, bgp.addresses, bgp.neighbours, bgp.summary, bgp.config, bgp.sessions, bgp.routes, bgp.log]
      stdout: ''
    - {hosts: [gw1, gw2], command: agent.processes, remove_lines: bgpd|zebra}
    - {hosts: [gw1], command: underlay.ip_link, append: !file outputs/gateways/uplink-host-does-not-forward-ip_link.txt}
    - hosts: [gw1]
      command: underlay.ip_addr
      append: |
        30: veth0@veth1: <BROADCAST,MULTICAST,UP,LOWER_UP> mtu 1500 qdisc noqueue master uplinkbridge state UP qlen 1000
            link/ether 5a:10:00:00:00:1e brd ff:ff:ff:ff:ff:ff
        31: veth1@veth0: <BROADCAST,MULTICAST,UP,LOWER_UP> mtu 1500 qdisc noqueue master br-overlay state UP qlen 1000
            link/ether 5a:10:00:00:00:1f brd ff:ff:ff:ff:ff:ff
        32: uplinkbridge: <BROADCAST,MULTICAST,UP,LOWER_UP> mtu 1500 qdisc noqueue state UP qlen 1000
            link/ether 5a:10:00:00:00:20 brd ff:ff:ff:ff:ff:ff
            inet 172.19.0.1/30 scope global uplinkbridge
               valid_lft forever preferred_lft forever
    - {hosts: [gw1], command: overlay.datapath, replace: [['''eth2''', '''veth1''']]}
    - hosts: [gw1]
      command: underlay.ip_route
      regex:
        - - ^### rules$
          - "172.19.0.0/30 dev uplinkbridge proto kernel scope link src 172.19.0.1 \n172.16.1.192/26 via 172.19.0.2 dev uplinkbridge \n### rules"
    - hosts: [gw1]
      command: underlay.resources
      replace: [['ip_forward:0', "ip_forward:1\n/proc/sys/net/ipv4/conf/all/proxy_arp:0\n/proc/sys/net/ipv4/conf/eth1/proxy_arp:0"]]
    - hosts: [api1]
      command: topology.nsdb
      nodes:
        - {kind: Router, set: {as_number: -1}}
        - {kind: BgpPeer, remove: true}
        - {kind: BgpNetwork, remove: true}
        - {kind: BgpStatus, remove: true}
        - {kind: LearnedRoute, remove: true}
        - kind: Route
          add:
            at: [3a7c1e52-8b4d-4f60-9a21-5c6d7e8f9a0b]
            dst_subnet: 0.0.0.0/0
            next_hop: PORT
            next_hop_port_id: b1f04378-f985-57e9-8084-c8089e46fa42
            next_hop_gateway: 172.19.0.1
        - kind: Port
          id: b1f04378
          set:
            route_ids: [3a7c1e52-8b4d-4f60-9a21-5c6d7e8f9a0b]
            interface_name: veth1
            port_address: 172.19.0.2
            port_subnet: [172.19.0.2/30]
        - {kind: Port, id: 59b26e76, remove: true}
        - {kind: PortActive, id: 59b26e76, remove: true}
  truth: {outcome: healthy, says: [proxy, gw1]}

vm-without-any-group:
  about: the tenant took every group from tool1 and left port security on; Neutron, the copy and the chains agree
  base:
    cloud: healthy
    changes:
      - {path: /neutron/ports, where: {id: d0d51d9b-b128-4087-b2aa-c88f2ed5431a}, set: {security_groups: []}}
      - {path: /chains/1898ac6c-847c-44ac-bcd1-f07de9d6ad70/rules, where: {id: 17ef9bce-ea6a-4f82-b534-6554a923bfb2}, remove: true}
      - {path: /chains/d2dc5d60-9d84-4099-ad50-314f73d1f63e/rules, where: {id: bdd9fc18-16c0-4224-bf10-63701d94884d}, remove: true}
      - path: /ip_addr_groups
        where: {id: 04c39062-c11b-4afb-8745-ca2ce023d1d0}
        set:
          ipAddrPorts:
            - {ipAddress: 10.0.1.11, portIds: [a92a5839-7e5d-439a-b6bb-4128ab2d4ebe]}
            - {ipAddress: 10.0.1.12, portIds: [ca27e4c0-c8e4-42eb-a5bd-a928d7852354]}
            - {ipAddress: 10.0.1.100, portIds: [af24321f-8352-49a9-9641-ea783c7c01a5]}
            - {ipAddress: 10.0.1.50, portIds: [a84a4a1e-a862-494e-9244-c263d3280337]}
      - {path: /ip_addr_groups/04c39062-c11b-4afb-8745-ca2ce023d1d0/ip_addrs, where: {addr: 10.0.1.30}, remove: true}
    neutron: []
  truth: {outcome: partial, causes: [], warnings: []}
