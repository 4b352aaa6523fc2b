---
# The commands that read the virtual topology.
commands:
  - id: topology.nsdb
    label: the topology from ZooKeeper
    describes: >-
      The whole virtual topology and its last changes, from a ZooKeeper follower if there is one. One host reads it for the whole run.
      Needs Python, but no credentials.
    groups: [compute, gateway, zookeeper, api]
    cost: heavy
    # A quarter of the time is left for the last reply. A large cloud gets more time and a higher cap: see actions/nsdb_call.py.
    # run/nsdb_partial_read.py sets nsdb_question.
    command: |
      c_now
      left=$((soft - t < c_timeout ? soft - t : c_timeout))
      ZOO_CFG=$(zookeeper_config 2>/dev/null)
      export ZOO_CFG
      find_service 'agent cluster'
      export service_root
      run_python "$(include read_nsdb.py)" "$((left * 3 / 400)) 127.0.0.1:$(zookeeper_port) $generation $nsdb_question"
    timeout: 56
    cap: 67108864
    redact: api

  - id: topology.nsdb_files
    label: the topology from ZooKeeper's files
    describes: >-
      The same from a ZooKeeper server's snapshot and transaction log, with the former value of what changed in the last hour. Needs
      Python, and access to dataDir. A confirmed topology snapshot is kept as topology.nsdb.
    groups: [zookeeper]
    cost: heavy
    # run/nsdb_files.py sets NSDB_REQUEST.
    command: |
      c_now
      left=$((soft - t < c_timeout ? soft - t : c_timeout))
      run_python "$(include read_nsdb_files.py)" "$((left * 3 / 400)) $(zookeeper_at) $(zookeeper_config)"
    timeout: 56
    cap: 67108864
    redact: api

  - id: topology.rest
    label: the topology from the API
    describes: >-
      Logs in to the REST API with .midonetrc and reads hosts, tunnel zones, ports, routers, BGP peers, networks and routes, bridges,
      chains and traces, most important first. A fleet run requests only hosts and tunnel zones, unless NSDB cannot be read.
    groups: [api]
    script: rest.sh
    after: api.http
    lane: slow
    timeout: 20
    cap: 67108864
    redact: api

  - id: topology.host_bindings
    label: the API's list of bindings
    describes: >-
      The binding lists of the first thousand hosts. Only up to 2015.06, which stores a binding with both the port and the host.
    groups: [api]
    command: |
      [ "$generation" != v5 ] || exit 0
      rest_login || exit
      rest_get /hosts collection.Host-v3 collection.Host-v2 | rest_ids | head -n 1000 |
        rest_each /hosts/ID/ports collection.HostInterfacePort-v1
    after: topology.rest
    lane: slow
    timeout: 10
    cap: 8388608
    redact: api

  - id: topology.neutron_copy
    label: MidoNet's copy of Neutron's objects
    describes: >-
      MidoNet's own copy of Neutron's networks, subnets, routers, ports, floating addresses and security groups. Needs no OpenStack
      credentials.
    groups: [api]
    command: |
      rest_login || exit
      together 'rest_get /neutron/networks' 'rest_get /neutron/ports' 'rest_get /neutron/security_groups' 'rest_get /neutron/floating_ips' \
        'rest_get /neutron/subnets' 'rest_get /neutron/routers'
    after: topology.rest
    lane: slow
    timeout: 15
    cap: 33554432
    redact: api

  - id: topology.subnets
    label: the API's list of DHCP subnets
    describes: DHCP settings and entries of virtual bridges, as far as the deadline allows.
    groups: [api]
    command: |
      rest_login || exit
      subnets=$(echo bridges | rest_in_time /ID collection.Bridge-v4 collection.Bridge-v3 | rest_ids |
        rest_in_time /bridges/ID/dhcp collection.DhcpSubnet-v2)
      [ -n "$subnets" ] || exit 0
      printf '%s\n' "$subnets"
      printf '%s\n' "$subnets" | rest_subnets | rest_in_time /bridges/ID/hosts collection.DhcpHost-v2
    after: topology.rest
    lane: slow
    timeout: 15
    cap: 8388608
    redact: api

  - id: topology.rules
    label: the API's list of routes and rules
    describes: >-
      Routes, load balancers, service containers, the rules of all chains, their groups, the bridges' tables and the hosts' interfaces, as
      far as the deadline allows.
    groups: [api]
    script: rules.sh
    after: topology.rest
    lane: slow
    timeout: 20
    cap: 33554432
    redact: api

  - id: topology.neutron
    label: the comparison with Neutron
    describes: >-
      Neutron's networks, subnets, routers, ports, floating addresses, agents and the security groups in use, in bulk, just before the
      topology is read. The controller queries Neutron. If it cannot, an API host does, with openstacksdk and root's openrc file or clouds.yaml.
      For locate and trace, only those of the VMs' projects.
    groups: [api]
    cost: heavy
    script: neutron.sh
    lane: slow
    timeout: 26
    cap: 33554432
    redact: api

  - id: topology.rest_details
    label: the API's detailed listing
    describes: >-
      Routes, ARP tables, rules, interfaces, bindings and zone members for up to 100 routers, bridges, chains and hosts each. Takes
      hundreds of requests.
    groups: [api]
    cost: heavy
    script: rest_details.sh
    after: api.http
    lane: slow
    timeout: 25
    cap: 16777216
    redact: api
