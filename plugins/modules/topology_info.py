#!/usr/bin/python
# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)

from __future__ import annotations

DOCUMENTATION = r"""
module: topology_info
short_description: The virtual topology from NSDB or the MidoNet API
author:
  - the MidoNet diagnostics authors (!UNKNOWN)
version_added: 1.0.0
description:
  - Returns the hosts in NSDB, tunnel zones and their members, bindings, and the virtual routers with their ports.
  - Also reads other virtual ports, bridges, chains and rules, routes, BGP, DHCP, bridge tables and trace requests.
  - Reads all of this from NSDB. Only if that fails does it ask the REST API, which takes hundreds of requests and may leave
    objects out. That requires a configured C(midonet-cli) on the host. All requests are read-only and use its credentials.
  - Returns the current state without checking it. For checks, use C(midonet.diagnostics.troubleshoot).
  - The result has the same structure for all tool versions. Values that are not available are null.
notes:
  - Runs the commands C(api.http), C(topology.host_bindings), C(topology.machines), C(topology.neutron), C(topology.neutron_copy),
    C(topology.nsdb), C(topology.rest), C(topology.rest_details), C(topology.rules), C(topology.subnets), C(topology.way).
seealso:
  - module: midonet.diagnostics.tunnel_zone_info
  - module: midonet.diagnostics.host_bindings_info
  - module: midonet.diagnostics.midonet_facts
extends_documentation_fragment:
  - midonet.diagnostics.attributes
  - midonet.diagnostics.attributes.host
  - midonet.diagnostics.attributes.actiongroup_info
  - midonet.diagnostics.attributes.query
"""

EXAMPLES = r"""
- name: Inspect the topology
  midonet.diagnostics.topology_info:
  become: true
  register: result

- name: Assert that all agents are alive
  ansible.builtin.assert:
    that: result.topology.hosts | rejectattr('alive') | list | length == 0
    fail_msg: "{{ result.topology.hosts | rejectattr('alive') | map(attribute='name') | list }} are not alive"
"""

RETURN = r"""
topology:
  description: The virtual topology. Null if unavailable; RV(about) says why.
  returned: when the host answered
  type: dict
  contains:
    source: {description: 'Where it was read: in ZooKeeper, or through the API. One of V(nsdb), V(api).', type: str}
    reading:
      description: How the topology was read from ZooKeeper; null if it comes from the API.
      type: dict
      contains:
        server: {description: 'The server that was asked, as address:port.', type: str}
        mode: {description: 'Its role, such as follower.', type: str}
        nodes: {description: Number of nodes that ZooKeeper listed., type: int}
        unread: {description: Number of those of them that were not read., type: int}
        broken:
          description: Nodes that are malformed, or that list one that does not exist.
          type: list
          elements: dict
          contains:
            kind: {description: 'Its class in NSDB, such as Chain.', type: str}
            id: {description: 'Its UUID, or that of the object that it belongs to.', type: str}
            missing: {description: UUID of the rule or route that it lists in vain; null if the node itself is malformed.,
              type: str}
        changing: {description: UUIDs of objects that changed each time that they were read., type: list, elements: str}
    changes:
      description: The 10,000 objects that were written last, newest first; null from the API.
      type: list
      elements: dict
      contains:
        id: {description: UUID of the object; of its network for a DHCP entry or subnet up to 2015.06., type: str}
        kind: {description: 'Its class in NSDB, such as Rule or NeutronPort.', type: str}
        age_s: {description: Seconds from the write (by ZooKeeper's clock) to the reading (by the host's)., type: int}
        created: {description: Whether it has not been written since it was created., type: bool}
        writer: {description: 'api, neutron, containers, binding (mm-ctl) or health_monitor; null before 5.0.', type: str}
        written: {description: 'What that writer changed: its settings, only a reference to it, or either; null before
            5.0.', type: str}
    hosts:
      description: Hosts known to the network state database.
      type: list
      elements: dict
      contains:
        id: {description: UUID., type: str}
        name: {description: Host name., type: str}
        alive: {description: Whether its agent has a session with the network state database., type: bool}
        addresses: {description: Its addresses., type: list, elements: str}
    zones:
      description: Tunnel zones.
      type: list
      elements: dict
      contains:
        id: {description: UUID., type: str}
        name: {description: Name., type: str}
        type: {description: 'gre, vxlan or vtep.', type: str}
    members:
      description: Members of the tunnel zones.
      type: list
      elements: dict
      contains:
        zone: {description: UUID of the zone., type: str}
        host_id: {description: UUID of the host., type: str}
        address: {description: Tunnel address of the host., type: str}
    bindings:
      description: Virtual ports bound to interfaces.
      type: list
      elements: dict
      contains: &id001
        host_id: {description: UUID of the host., type: str}
        interface: {description: Name of the interface., type: str}
        port: {description: UUID of the virtual port., type: str}
    listed_hosts: {description: IDs of the hosts whose own binding list was read; null if none was., type: list, elements: str}
    host_bindings:
      description: Each host's own binding list (up to 2015.06, which stores bindings twice); null if not requested.
      type: list
      elements: dict
      contains: *id001
    routers:
      description: Virtual routers.
      type: list
      elements: dict
      contains:
        id: {description: UUID., type: str}
        name: {description: Name., type: str}
        admin_up: {description: Whether it is enabled., type: bool}
        asn: {description: 'AS number; null when it has none, and in MidoNet before 5.0.', type: int}
        in_filters: {description: 'UUIDs of the chains before routing, in order.', type: list, elements: str}
        out_filters: {description: 'UUIDs of the chains after routing, in order.', type: list, elements: str}
        load_balancer: {description: UUID of its load balancer., type: str}
    ports:
      description: Ports of the virtual routers.
      type: list
      elements: dict
      contains:
        id: {description: UUID., type: str}
        device: {description: UUID of the router., type: str}
        admin_up: {description: Whether it is enabled., type: bool}
        plugged: {description: 'Whether it is active: bound to an interface on a live host, or linked to a peer.', type: bool}
        mac: {description: MAC address., type: str}
        address: {description: IP address., type: str}
        network: {description: 'Its network, with prefix length.', type: str}
        peer: {description: UUID of the virtual port at the other end., type: str}
    all_ports:
      description: All router and bridge ports; null if they were not read.
      type: list
      elements: dict
      contains:
        id: {description: UUID., type: str}
        kind: {description: 'The port type, such as router, bridge or vxlan.', type: str}
        device: {description: UUID of the router or bridge., type: str}
        host_id: {description: UUID of the host that it is bound to., type: str}
        interface: {description: Interface that it is bound to., type: str}
        peer: {description: UUID of the virtual port at the other end., type: str}
        vif: {description: UUID of the Neutron port., type: str}
        admin_up: {description: Whether it is enabled., type: bool}
        active: {description: Whether the port is active on its host; null if not reported., type: bool}
        mac: {description: MAC address of a router's port., type: str}
        address: {description: IP address of a router's port., type: str}
        network: {description: 'Its network, with prefix length.', type: str}
        vlan: {description: VLAN of a bridge's port., type: int}
        in_filter: {description: UUID of the chain for packets from the port., type: str}
        out_filter: {description: UUID of the chain for packets to the port., type: str}
        tunnel_key: {description: The port's tunnel key; 5.2 and later use different keys on the wire., type: int}
        bgp_sessions:
          description: Sessions of the port's BGP daemon (5.x); null if not reported.
          type: list
          elements: dict
          contains:
            address: {description: The peer's address., type: str}
            state: {description: State of the session in lower case., type: str}
        container: {description: UUID of the service container behind it (5.x)., type: str}
        redirects: {description: 'Whether it has a service insertion, or puts frames into VXLAN for a peered router.',
          type: bool}
    bridges:
      description: Virtual bridges (Neutron networks); null if they were not read.
      type: list
      elements: dict
      contains:
        id: {description: UUID., type: str}
        name: {description: Name., type: str}
        tenant: {description: Tenant., type: str}
        admin_up: {description: Whether it is enabled., type: bool}
        in_filter: {description: UUID of the inbound chain., type: str}
        out_filter: {description: UUID of the outbound chain., type: str}
    chains:
      description: Rule chains; null if they were not read.
      type: list
      elements: dict
      contains: &id003
        id: {description: UUID., type: str}
        name: {description: Name., type: str}
        tenant: {description: Tenant., type: str}
    traces:
      description: Trace requests (5.x); null if they were not read.
      type: list
      elements: dict
      contains:
        id: {description: UUID., type: str}
        name: {description: Name., type: str}
        device_kind: {description: 'port, bridge or router.', type: str}
        device: {description: UUID of the device., type: str}
        created_s: {description: 'When it was created, in seconds since 1970-01-01 UTC.', type: float}
        limit: {description: 'Maximum packets to trace; null: no limit.', type: int}
        enabled: {description: Whether it is enabled., type: bool}
    vteps:
      description: Hardware VTEPs; only requested if there is a tunnel zone of type vtep.
      type: list
      elements: dict
      contains:
        address: {description: Its management address., type: str}
        port: {description: The TCP port of its OVSDB server., type: int}
        state: {description: 'MidoNet''s connection to it, in lower case: connected, disconnected or error.', type: str}
    bgp_peers:
      description: BGP peers of routers (5.x) or of their ports (2015.06); null if they were not read.
      type: list
      elements: dict
      contains:
        id: {description: UUID., type: str}
        router: {description: UUID of the router (5.x)., type: str}
        port: {description: UUID of the port (2015.06)., type: str}
        local_as: {description: Local AS number (2015.06; in 5.x it is set on the router)., type: int}
        remote_as: {description: The peer's AS number., type: int}
        address: {description: The peer's address., type: str}
        keepalive_s: {description: 'Keepalive interval, in seconds; null: the agent''s default.', type: int}
        hold_time_s: {description: 'Hold time, in seconds; null: the agent''s default.', type: int}
        connect_retry_s: {description: 'Connect retry interval, in seconds; null: the agent''s default.', type: int}
        password: {description: Whether the session has a password; null if the release does not support one., type: bool}
        status: {description: The status reported by the daemon (2015.06)., type: str}
    bgp_networks:
      description: Networks to be announced; null if they were not read.
      type: list
      elements: dict
      contains:
        id: {description: UUID., type: str}
        router: {description: UUID of the router (5.x)., type: str}
        peer: {description: UUID of the BGP peer (2015.06)., type: str}
        network: {description: The network in CIDR notation., type: str}
    routes:
      description: Routes of virtual routers; null if not requested.
      type: list
      elements: dict
      contains:
        id: {description: UUID., type: str}
        router: {description: UUID of the router., type: str}
        type: {description: 'normal, blackhole, reject, local or fip64.', type: str}
        destination: {description: 'Destination, with prefix length.', type: str}
        source: {description: 'Source network, with prefix length.', type: str}
        gateway: {description: 'Next hop; null: on the port''s own network.', type: str}
        port: {description: UUID of the outgoing port., type: str}
        weight: {description: Weight; the lowest wins., type: int}
        learned: {description: Whether it came from BGP; null if not reported., type: bool}
    interfaces:
      description: Host interfaces as last reported by the agents; null if not requested.
      type: list
      elements: dict
      contains:
        host: {description: UUID of the host., type: str}
        name: {description: Name., type: str}
        mac: {description: MAC address., type: str}
        mtu: {description: 'MTU, in bytes.', type: int}
        up: {description: Whether it is up., type: bool}
        link: {description: Whether it has a carrier., type: bool}
        type: {description: 'Physical, Virtual, Tunnel or Unknown.', type: str}
        endpoint: {description: 'DATAPATH, PHYSICAL, VM, GRE, CAPWAP, LOCALHOST, TUNTAP or UNKNOWN.', type: str}
        addresses: {description: Its addresses., type: list, elements: str}
    subnets:
      description: DHCP subnets; null if not requested.
      type: list
      elements: dict
      contains:
        bridge: {description: UUID of the bridge., type: str}
        network: {description: The network in CIDR notation., type: str}
        gateway: {description: Default gateway., type: str}
        server: {description: Address of the DHCP server., type: str}
        dns_servers: {description: Addresses of name servers., type: list, elements: str}
        mtu: {description: 'Announced MTU, in bytes; null if the agent chooses it.', type: int}
        enabled: {description: Whether it is enabled., type: bool}
        routes:
          description: Routes in option 121.
          type: list
          elements: dict
          contains: &id004
            destination: {description: 'Destination, with prefix length.', type: str}
            gateway: {description: Next hop., type: str}
    leases:
      description: DHCP assignments; null if not requested.
      type: list
      elements: dict
      contains:
        mac: {description: The VM's MAC address., type: str}
        address: {description: Its address., type: str}
        name: {description: Its name., type: str}
        options:
          description: Its extra options.
          type: list
          elements: dict
          contains:
            name: {description: Its name or code., type: str}
            value: {description: Its value; *** unless it is a small number or made of addresses., type: str}
        bridge: {description: UUID of the bridge., type: str}
        subnet: {description: 'Its subnet, as in the API''s paths (10.0.0.0_24).', type: str}
    table_entries:
      description: Entries in the bridges' MAC and ARP tables; null if not requested.
      type: list
      elements: dict
      contains:
        bridge: {description: UUID of the bridge., type: str}
        mac: {description: MAC address., type: str}
        port: {description: UUID of the port that it is behind., type: str}
        vlan: {description: VLAN., type: int}
        address: {description: The IP address of an ARP entry., type: str}
    rules:
      description: Chain rules; null if not requested.
      type: list
      elements: dict
      contains:
        id: {description: UUID., type: str}
        chain: {description: UUID of the chain., type: str}
        position: {description: 'Position in the chain, starting at 1.', type: int}
        type: {description: 'accept, drop, reject, return, jump, dnat, snat, rev_dnat, rev_snat, …', type: str}
        ether_type: {description: EtherType; null means any., type: int}
        source_mac: {description: 'Source MAC address, with /mask if it has one; null means any.', type: str}
        destination_mac: {description: 'Destination MAC address, with /mask if it has one; null means any.', type: str}
        vlan: {description: Outer VLAN tag; null means any., type: int}
        untagged: {description: Whether it matches only frames without a VLAN tag., type: bool}
        protocol: {description: IP protocol number; null means any., type: int}
        tos: {description: Type of service; null means any., type: int}
        fragments: {description: 'any, header, nonheader or unfragmented; null if not reported.', type: str}
        source: {description: Source network; null means any., type: str}
        destination: {description: Destination network; null means any., type: str}
        source_ports: {description: 'First and last source port, or ICMP type; null means any.', type: list, elements: int}
        destination_ports: {description: 'First and last destination port, or ICMP code; null means any.', type: list,
          elements: int}
        source_group: {description: UUID of a group of source addresses., type: str}
        destination_group: {description: UUID of a group of destination addresses., type: str}
        quoted_source: {description: Source network of the packet that an ICMP error quotes., type: str}
        quoted_destination: {description: Destination network of the packet that an ICMP error quotes., type: str}
        in_ports: {description: UUIDs of the ports by which the packet may have entered the device., type: list, elements: str}
        out_ports: {description: UUIDs of the ports by which it may leave the device., type: list, elements: str}
        port_group: {description: UUID of a group with the port at which it entered the cloud., type: str}
        in_port_group: {description: UUID of a group with the port by which it entered the device., type: str}
        out_port_group: {description: UUID of a group with the port by which it leaves the device., type: str}
        traversed_device: {description: UUID of a device that it has passed., type: str}
        destination_rewritten: {description: Whether it matches only if this device has changed the destination., type: bool}
        forward_flow: {description: Whether it matches only the forward direction of a connection., type: bool}
        return_flow: {description: Whether it matches only the return direction of a connection., type: bool}
        inverted: {description: 'Names of the inverted matches; all: the whole rule.', type: list, elements: str}
        jump_chain: {description: UUID of the chain that it jumps to., type: str}
        targets: {description: 'NAT target addresses: one, or first and last.', type: list, elements: str}
        target_ports: {description: First and last port of each target; 0 and 0 for static NAT., type: list, elements: list}
        action: {description: 'What follows the NAT: accept, continue or return.', type: str}
        other: {description: Fields that are set and that this collection does not know., type: list, elements: str}
    group_members:
      description: Members of address groups and port groups; null if not requested.
      type: list
      elements: dict
      contains:
        group: {description: UUID of the address group or port group., type: str}
        member: {description: 'An IP address, or the UUID of a port.', type: str}
    missing_groups: {description: UUIDs of the groups that rules name and the API did not find; null if there are none.,
      type: list, elements: str}
    load_balancers:
      description: Null unless all four lists were read.
      type: dict
      contains:
        balancers:
          description: Load balancers.
          type: list
          elements: dict
          contains: &id002
            id: {description: UUID., type: str}
            admin_up: {description: Whether it is enabled., type: bool}
            balancer: {description: UUID of the load balancer of a pool or VIP., type: str}
            pool: {description: UUID of the pool of a VIP or member., type: str}
            address: {description: Address of a VIP or member., type: str}
            port: {description: Its TCP port., type: int}
            weight: {description: A member's share of the connections., type: int}
            status: {description: 'A member''s status in lower case: inactive if its health monitor fails.', type: str}
        pools:
          description: Their pools.
          type: list
          elements: dict
          contains: *id002
        vips:
          description: Their virtual addresses.
          type: list
          elements: dict
          contains: *id002
        members:
          description: The members of the pools.
          type: list
          elements: dict
          contains: *id002
    containers:
      description: Service containers (5.x); null if they were not read.
      type: list
      elements: dict
      contains:
        id: {description: UUID., type: str}
        kind: {description: 'Its service type in lower case: haproxy, ipsec or quagga.', type: str}
        port: {description: UUID of its router port., type: str}
        host_id: {description: UUID of the host that it is scheduled on; null if there is none., type: str}
        status: {description: 'running, starting, stopping, error, or stopped (also if no host reports on it); null without
            a port.', type: str}
        message: {description: The start of its status message; null if it is empty., type: str}
    complete_lists: {description: 'The API paths whose lists were read in full, such as /chains/ID/rules. This tells an
        empty list from one that was not read.', type: list, elements: str}
    test_chains:
      description: The chain of each connectivity test that exists; null if none does. No other list has a test's objects.
      type: list
      elements: dict
      contains: *id003
    neutron:
      description: Neutron's own lists; null when they were not requested.
      type: dict
      contains:
        networks:
          description: Networks.
          type: list
          elements: dict
          contains: &id005
            id: {description: UUID., type: str}
            name: {description: Name., type: str}
            kind: {description: 'Its type, such as midonet or vlan; only administrators see it.', type: str}
            admin_up: {description: Whether it is administratively up., type: bool}
            status: {description: 'active, down, build or error.', type: str}
            mtu: {description: Its MTU in bytes; null in MidoNet's copy., type: int}
        ports:
          description: Ports.
          type: list
          elements: dict
          contains: &id006
            id: {description: UUID., type: str}
            name: {description: Name., type: str}
            status: {description: 'active, down, build or error.', type: str}
            mac: {description: MAC address in lower case., type: str}
            addresses: {description: Its fixed addresses., type: list, elements: str}
            security_groups: {description: UUIDs of its security groups; null if not reported., type: list, elements: str}
            network: {description: UUID of its network., type: str}
            kind: {description: 'Its device_owner, such as compute:nova.', type: str}
            host: {description: The host that it is bound to; only administrators see it., type: str}
            admin_up: {description: Whether it is administratively up., type: bool}
            device: {description: UUID of the VM or router that it belongs to., type: str}
            port_security: {description: Whether port security is enabled; null if not reported., type: bool}
            address_pairs: {description: Other addresses or networks that it may use; null if not reported., type: list,
              elements: str}
        security_group_rules:
          description: Security group rules; null if not listed.
          type: list
          elements: dict
          contains: &id007
            id: {description: UUID., type: str}
            group: {description: 'UUID of its group, or the name if the client prints names.', type: str}
            direction: {description: ingress (to the port) or egress; null if not reported., type: str}
            ether_type: {description: ipv4 or ipv6., type: str}
            protocol: {description: IP protocol; null means any., type: str}
            ports: {description: 'First and last port as printed (22:22); null means any.', type: str}
            remote: {description: The remote network; null means any., type: str}
            remote_group: {description: The remote security group., type: str}
        floating_ips:
          description: Floating IPs; null if not listed.
          type: list
          elements: dict
          contains: &id008
            id: {description: UUID., type: str}
            address: {description: The external address., type: str}
            fixed_address: {description: 'The associated fixed address, if any.', type: str}
            port: {description: UUID of the port that has that address., type: str}
            router: {description: UUID of the router that translates it; null if not reported., type: str}
            status: {description: 'active, down or error; null in MidoNet''s copy.', type: str}
        security_groups:
          description: Security groups.
          type: list
          elements: dict
          contains: &id009
            id: {description: UUID., type: str}
            name: {description: Name., type: str}
        routers:
          description: Routers.
          type: list
          elements: dict
          contains: &id010
            id: {description: UUID., type: str}
            name: {description: Name., type: str}
            status: {description: 'active, down, build or error.', type: str}
            admin_up: {description: Whether it is administratively up., type: bool}
            gateway_port: {description: 'UUID of its port on an external network; null if it has none, or not reported.',
              type: str}
            snat: {description: 'Whether its gateway translates source addresses; null without a gateway, or if not reported.',
              type: bool}
            routes:
              description: Its extra routes; null if not reported.
              type: list
              elements: dict
              contains: *id004
        subnets:
          description: Subnets.
          type: list
          elements: dict
          contains: &id011
            id: {description: UUID., type: str}
            name: {description: Name., type: str}
            network: {description: UUID of its network., type: str}
            prefix: {description: Its addresses in CIDR notation., type: str}
            gateway: {description: Default gateway., type: str}
            dhcp: {description: Whether DHCP is enabled., type: bool}
            routes:
              description: Its host routes.
              type: list
              elements: dict
              contains: *id004
            dns_servers: {description: The name servers that DHCP gives., type: list, elements: str}
        agents:
          description: Agents.
          type: list
          elements: dict
          contains:
            id: {description: UUID., type: str}
            agent_type: {description: The agent type., type: str}
            host: {description: The host on which it runs., type: str}
            alive: {description: Whether it has sent a recent heartbeat., type: bool}
            admin_up: {description: Whether it is administratively up., type: bool}
        changing: {description: UUIDs of objects that changed in MidoNet while Neutron was listing., type: list, elements: str}
        error: {description: 'Why lists are missing: no client, no credentials, or the client''s error.', type: str}
    neutron_copy:
      description: What Neutron sent to MidoNet; null when it was not requested. Agents do not read this, but the objects
        that were made from it.
      type: dict
      contains:
        networks:
          description: Networks.
          type: list
          elements: dict
          contains: *id005
        ports:
          description: Ports.
          type: list
          elements: dict
          contains: *id006
        security_group_rules:
          description: Security group rules; null if not listed.
          type: list
          elements: dict
          contains: *id007
        floating_ips:
          description: Floating IPs; null if not listed.
          type: list
          elements: dict
          contains: *id008
        security_groups:
          description: Security groups.
          type: list
          elements: dict
          contains: *id009
        routers:
          description: Routers.
          type: list
          elements: dict
          contains: *id010
        subnets:
          description: Subnets.
          type: list
          elements: dict
          contains: *id011
    neutron_copy_failed: {description: Whether a request to the API for Neutron's copy failed or was cut off; null if
        none did., type: bool}
  sample:
    source: nsdb
    reading:
      server: 172.16.1.11:2181
      mode: follower
      nodes: 147
      unread: 0
      broken: []
      changing: []
    changes:
      - {id: 80162ae9-8198-5698-99d7-22e44bcac9c4, kind: TunnelZone, age_s: 5590733, created: true, writer: api, written: settings}
    hosts:
      - id: 065b9148-17dc-583f-8bba-2580b03b08f5
        name: compute2
        alive: false
        addresses: []
    zones:
      - {id: 80162ae9-8198-5698-99d7-22e44bcac9c4, name: overlay, type: vxlan}
    members:
      - {zone: 80162ae9-8198-5698-99d7-22e44bcac9c4, host_id: 1538307e-4248-58fe-9e8e-ced3147dfde0, address: 172.16.1.31}
    bindings:
      - {host_id: ce4cf993-fd6d-5378-b9f7-560b8225e504, interface: tap0151559b-dd, port: 0151559b-dd29-5dba-9146-7b2ee7d316de}
    host_bindings: null
    listed_hosts: null
    routers:
      - id: 42504551-11f4-570b-9003-f8f154599ead
        name: router
        admin_up: true
        asn: null
        in_filters: [b4e9de24-996b-5bf6-8685-c7d58e96b589]
        out_filters: [3ba65997-2171-532e-8d50-d46e9c35cfbf, 36e78f3f-d857-56ba-820c-21801f418d9e]
        load_balancer: null
    ports:
      - {id: 70e86b81-ee9d-5828-9102-1fde6a9be34a, device: 42504551-11f4-570b-9003-f8f154599ead, admin_up: true, plugged: false,
        mac: 'fa:16:3e:00:00:1f', address: 10.0.0.1, network: 10.0.0.0/16, peer: e0395251-7d2a-5aa1-aac1-9e3c3e9262fe}
    all_ports:
      - id: 59b26e76-6443-5c77-931b-addfbeb8e794
        kind: router
        device: 2eeccce9-c77e-56ef-bb96-3414788c985f
        interface: eth2
        peer: null
        vif: null
        admin_up: true
        active: true
        mac: 02:bb:bb:00:00:20
        address: 203.0.113.32
        network: 203.0.113.0/24
        vlan: null
        in_filter: null
        out_filter: null
        tunnel_key: null
        host_id: 2662e15b-0a5b-508c-ab7d-d7a321389888
        bgp_sessions:
          - {address: 203.0.113.2, state: established}
        container: null
        redirects: false
    bridges:
      - {id: 3ff00d59-1405-58cb-915d-f3cf157e95f7, name: external, tenant: null, admin_up: true, in_filter: null, out_filter: null}
    chains:
      - {id: 36e78f3f-d857-56ba-820c-21801f418d9e, name: OS_POST_ROUTING_42504551-11f4-570b-9003-f8f154599ead, tenant: null}
    traces: []
    vteps: null
    bgp_peers:
      - {id: fc115f92-9ab7-54e8-8358-ea835c7d5a65, router: 2eeccce9-c77e-56ef-bb96-3414788c985f, port: null, local_as: null,
        remote_as: 64512, address: 203.0.113.2, keepalive_s: 3, hold_time_s: 9, connect_retry_s: 10, password: false,
        status: null}
    bgp_networks:
      - {id: 1187cf33-b450-5c59-9efd-350b32a3f174, router: 2eeccce9-c77e-56ef-bb96-3414788c985f, peer: null, network: 198.51.100.0/24}
    routes:
      - {id: 0575076e-f047-55c1-b8fd-9636a1b96e79, router: 42504551-11f4-570b-9003-f8f154599ead, type: normal, destination: 0.0.0.0/0,
        source: 0.0.0.0/0, gateway: 198.51.100.1, port: e97a4fc6-46ae-522a-9476-2bc6f84e614d, weight: 100, learned: false}
    interfaces: []
    subnets:
      - bridge: 48d37ab0-a58c-569b-a7da-d0221514af87
        network: 10.0.0.0/16
        gateway: 10.0.0.1
        server: 10.0.0.2
        dns_servers: []
        mtu: null
        enabled: true
        routes: []
    leases:
      - mac: fa:16:3e:00:00:29
        address: 10.0.0.41
        name: null
        options: []
        bridge: 48d37ab0-a58c-569b-a7da-d0221514af87
        subnet: 10.0.0.0_16
    table_entries:
      - {bridge: 3ff00d59-1405-58cb-915d-f3cf157e95f7, mac: 'fa:16:3e:ff:ff:fe', port: null, vlan: null, address: 198.51.100.41}
    rules:
      - id: 26c585c1-bb38-5254-ba13-ab8a5bdaeaf0
        chain: 36e78f3f-d857-56ba-820c-21801f418d9e
        position: 5
        type: snat
        ether_type: null
        source_mac: null
        destination_mac: null
        vlan: null
        untagged: false
        protocol: null
        tos: null
        fragments: any
        source: 198.51.100.254/32
        destination: null
        source_ports: null
        destination_ports: null
        source_group: null
        destination_group: null
        quoted_source: null
        quoted_destination: null
        in_ports: []
        out_ports: [e97a4fc6-46ae-522a-9476-2bc6f84e614d]
        port_group: null
        in_port_group: null
        out_port_group: null
        traversed_device: null
        destination_rewritten: false
        forward_flow: false
        return_flow: false
        inverted: [source]
        jump_chain: null
        targets: [198.51.100.254]
        target_ports:
          - [1024, 65535]
        action: accept
        other: []
    group_members: null
    missing_groups: null
    load_balancers:
      balancers: []
      pools: []
      vips: []
      members: []
    containers: []
    complete_lists: [/ports]
    test_chains: null
    neutron: null
    neutron_copy:
      routers:
        - id: 42504551-11f4-570b-9003-f8f154599ead
          name: router
          status: null
          admin_up: true
          gateway_port: d085d235-3cf5-5875-bf64-cdb6c6354006
          snat: true
          routes: []
      subnets:
        - id: 17f89ebe-c8dd-556a-92ae-088bae04947d
          name: ''
          network: 3ff00d59-1405-58cb-915d-f3cf157e95f7
          prefix: 198.51.100.0/24
          gateway: 198.51.100.1
          dhcp: false
          routes: []
          dns_servers: []
      networks:
        - {id: 3ff00d59-1405-58cb-915d-f3cf157e95f7, name: external, kind: null, admin_up: true, status: null, mtu: null}
      ports:
        - id: 5a00644c-3f1b-5b79-b348-fed1572501bd
          name: null
          status: null
          mac: fa:16:3e:ff:ff:01
          addresses: [198.51.100.1]
          security_groups: []
          network: 3ff00d59-1405-58cb-915d-f3cf157e95f7
          kind: network:router_interface
          host: null
          admin_up: true
          device: 2eeccce9-c77e-56ef-bb96-3414788c985f
          port_security: false
          address_pairs: []
      security_group_rules: []
      floating_ips:
        - {id: 04e3822a-6e3f-561f-bdd5-b4b8b42f761e, address: 198.51.100.45, fixed_address: 10.0.0.45, port: 25637613-917a-5657-b31d-783a51c0e96f,
          router: 42504551-11f4-570b-9003-f8f154599ead, status: null}
      security_groups: []
    neutron_copy_failed: null
about:
  description: How complete the data is, and where it came from.
  returned: when the host answered
  type: dict
  contains:
    state: {description: 'known: everything was collected; partial: something is missing or was not understood; unknown:
        the facts are null; not_applicable: this host has no such subsystem.', type: str}
    reason: {description: Why it is not fully known; empty when it is., type: str}
    evidence: {description: IDs of the commands that were read., type: list, elements: str}
    cut: {description: IDs of commands whose output was truncated or only partly understood. Lists built from them may
        be incomplete., type: list, elements: str}
    unread: {description: Number of lines of evidence that no parser understood., type: int}
    crash: {description: The internal error and its location; null if there was none., type: str}
"""

# `make generate` updates RETURN and the list of commands. The action plugin of the same name does the work.
