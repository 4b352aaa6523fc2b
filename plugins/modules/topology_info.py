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
  - Reads all of this from NSDB. Only if that fails does it query the REST API, which takes hundreds of requests and may leave
    objects out. That requires a configured C(midonet-cli) on the host. All requests are read-only and use its credentials.
  - With O(query), it reads only the lists that the expression names, such as C(topology.hosts). The list C(ports) needs everything.
  - The hosts of a task share one read for each cloud. A read of everything is announced on standard error.
  - Each object has its project where MidoNet stores one, and a VM's port has the VM's UUID. Malformed objects are only named.
  - Returns the current state without checking it. For checks, use C(midonet.diagnostics.troubleshoot).
  - The result has the same structure for all tool versions. Values that are not available are null.
options:
  id:
    description:
      - The UUID of one object of MidoNet or Neutron. In place of RV(topology), the task then returns C(neutron), C(midonets_copy) of
        that, and the objects that C(midonet) made of it. A side that lacks it is empty, and one that could not be read is null.
      - On MidoNet 5, a port, network, subnet, router, security group, floating IP, chain or rule needs only a part of NSDB.
    type: str
  port:
    description:
      - The UUID of one port. The task then returns only C(port), with C(admin_up), C(active), C(bound_to) and C(bindings), and
        RV(about) if it was not found. This is faster than O(id), because it skips Neutron and the chains.
    type: str
notes:
  - Runs the commands C(api.http), C(topology.host_bindings), C(topology.neutron), C(topology.neutron_copy), C(topology.nsdb),
    C(topology.rest), C(topology.rest_details), C(topology.rules), C(topology.subnets).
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
  description: The virtual topology. A list that was not read in full is null. Null if unavailable; RV(about) says why.
  returned: when the host responded
  type: dict
  contains:
    balancers:
      description: Load balancers.
      type: list
      elements: dict
      contains: &id001
        id: {description: UUID., type: str}
        admin_up: {description: Whether it is enabled., type: bool}
    pools:
      description: The pools of load balancers.
      type: list
      elements: dict
      contains:
        id: {description: UUID., type: str}
        admin_up: {description: Whether it is enabled., type: bool}
        balancer_id: {description: UUID of its load balancer., type: str}
        monitor_id: {description: UUID of its health monitor., type: str}
        mapping_status: {description: active while its version 1 monitor runs., type: str}
    vips:
      description: The virtual addresses of load balancers.
      type: list
      elements: dict
      contains:
        id: {description: UUID., type: str}
        admin_up: {description: Whether it is enabled., type: bool}
        pool_id: {description: UUID of its pool., type: str}
        address: {description: Its address., type: str}
        port: {description: Its TCP port., type: int}
    pool_members:
      description: The members of the pools.
      type: list
      elements: dict
      contains:
        id: {description: UUID., type: str}
        admin_up: {description: Whether it is enabled., type: bool}
        pool_id: {description: UUID of its pool., type: str}
        address: {description: Its address., type: str}
        port: {description: Its TCP port., type: int}
        weight: {description: Its share of the connections., type: int}
        status: {description: 'Its status in lower case: inactive if its health monitor fails.', type: str}
        status_by_host: {description: 'With a version 2 monitor, the reports by host UUID. An agent reads only those of
            its own host.', type: dict}
    health_monitors:
      description: The health monitors of pools; not read from the API.
      type: list
      elements: dict
      contains: *id001
    containers:
      description: Service containers (5.x).
      type: list
      elements: dict
      contains:
        id: {description: UUID., type: str}
        kind: {description: 'Its service type: haproxy, ipsec or quagga.', type: str}
        port_id: {description: UUID of its router port., type: str}
        host_id: {description: 'UUID of the host that it is scheduled on, if any.', type: str}
        status: {description: 'running, starting, stopping, error, or stopped (also if no host reports on it); null without
            a port.', type: str}
        message: {description: The start of its status message., type: str}
        tunnels:
          description: The tunnels of a VPN.
          type: list
          elements: dict
          contains:
            local: {description: The subnet on this side., type: str}
            address: {description: The public address of this side., type: str}
            peer: {description: The public address of the other side., type: str}
            remote: {description: The subnet on the other side., type: str}
            is_up: {description: Whether it has a security association., type: bool}
    qos_policies:
      description: QoS policies; not read from the API.
      type: list
      elements: dict
      contains:
        id: {description: UUID., type: str}
        name: {description: Name., type: str}
    bandwidth_limits:
      description: The bandwidth limits of QoS policies; not read from the API.
      type: list
      elements: dict
      contains:
        id: {description: UUID., type: str}
        policy_id: {description: UUID of its policy., type: str}
        max_kbps: {description: 'The rate, in kbit/s.', type: int}
    traces:
      description: Trace requests.
      type: list
      elements: dict
      contains:
        id: {description: UUID., type: str}
        name: {description: Name., type: str}
        device_kind: {description: 'port, bridge or router.', type: str}
        device_id: {description: UUID of the device., type: str}
        created_s: {description: 'When it was created, in seconds since 1970-01-01 UTC.', type: float}
        limit: {description: 'Maximum packets to trace; null: no limit.', type: int}
        enabled: {description: Whether it is enabled., type: bool}
    vteps:
      description: Hardware VTEPs.
      type: list
      elements: dict
      contains:
        address: {description: Its management address., type: str}
        id: {description: 'UUID; up to 2015.06, its management address.', type: str}
        port: {description: The TCP port of its OVSDB server., type: int}
        zone_id: {description: UUID of its tunnel zone., type: str}
        bindings:
          description: Its bindings; not read from the API.
          type: list
          elements: dict
          contains:
            network_id: {description: UUID of the network., type: str}
            port_name: {description: Name of the switch's port., type: str}
            vlan: {description: VLAN; null if it is untagged., type: int}
        state: {description: 'MidoNet''s connection to it: connected, disconnected or error.', type: str}
        name: {description: The name that it reports., type: str}
        tunnel_addresses: {description: The addresses that it reports for tunnels., type: list, elements: str}
    origin:
      description: Where it comes from.
      type: dict
      contains:
        source: {description: 'Where it was read: in ZooKeeper, or through the API. One of V(nsdb), V(api).', type: str}
        reading:
          description: How ZooKeeper was read; null if it was not.
          type: dict
          contains:
            server: {description: 'The server that was queried, as address:port.', type: str}
            mode: {description: 'Its role, such as follower.', type: str}
            nodes: {description: Number of nodes that were to be read., type: int}
            unread: {description: Number of nodes that were not read., type: int}
    hosts:
      description: The hosts of agents.
      type: list
      elements: dict
      contains:
        id: {description: UUID., type: str}
        name: {description: Host name., type: str}
        alive: {description: Whether its agent has a session with NSDB., type: bool}
        addresses: {description: Its addresses., type: list, elements: str}
        flooding_proxy_weight: {description: 'Its chance to flood for hardware VTEPs; 0: never.', type: int}
        container_weight: {description: 'Its chance to get a service container; 0: never.', type: int}
        container_limit: {description: 'The most service containers that it takes; -1: any number.', type: int}
        interfaces:
          description: Its interfaces.
          type: list
          elements: dict
          contains:
            name: {description: Name., type: str}
            mac: {description: MAC address., type: str}
            mtu: {description: 'MTU, in bytes.', type: int}
            up: {description: Whether it is up., type: bool}
            link: {description: Whether it has a carrier., type: bool}
            type: {description: 'Physical, Virtual, Tunnel or Unknown.', type: str}
            endpoint: {description: 'What it leads to, such as DATAPATH, PHYSICAL or TUNTAP.', type: str}
            addresses: {description: Its addresses., type: list, elements: str}
        bindings:
          description: 'Its own list of bindings: 2015.06 stores each one twice.'
          type: list
          elements: dict
          contains:
            host_id: {description: UUID of the host., type: str}
            port_id: {description: UUID of the virtual port., type: str}
            interface: {description: Name of the interface., type: str}
    zones:
      description: Tunnel zones.
      type: list
      elements: dict
      contains:
        id: {description: UUID., type: str}
        name: {description: Name., type: str}
        type: {description: 'gre, vxlan or vtep.', type: str}
        flooding_proxy: {description: 'UUID of the host that takes the broadcasts of its VTEPs; empty if there is none,
            null if that was not read.', type: str}
        members:
          description: Its hosts.
          type: list
          elements: dict
          contains:
            host_id: {description: UUID of the host., type: str}
            address: {description: Its tunnel address., type: str}
    ports:
      description: The ports of all bridges and routers.
      type: list
      elements: dict
      contains:
        id: {description: UUID., type: str}
        kind: {description: 'router, bridge or vxlan.', type: str}
        device_id: {description: UUID of its router or bridge., type: str}
        peer_id: {description: UUID of the port at the other end of its link., type: str}
        host_id: {description: UUID of the host that it is bound to., type: str}
        interface: {description: Interface that it is bound to., type: str}
        vif: {description: UUID of the Neutron port., type: str}
        project: {description: 'The project of its Neutron port, or else of its device.', type: str}
        server: {description: UUID of the VM that Neutron has attached it to., type: str}
        admin_up: {description: Whether it is enabled., type: bool}
        active: {description: Whether its agent has plugged it in; null if not reported., type: bool}
        mac: {description: MAC address of a router's port., type: str}
        address: {description: IP address of a router's port., type: str}
        network: {description: Its network., type: str}
        vlan: {description: VLAN of a bridge's port., type: int}
        in_filter: {description: UUID of the chain for packets from the port., type: str}
        out_filter: {description: UUID of the chain for packets to the port., type: str}
        tunnel_key: {description: Its tunnel key; from 5.2 used only while inactive., type: int}
        container_id: {description: UUID of its service container., type: str}
        vtep_id: {description: UUID of the hardware VTEP that it leads to (5.x)., type: str}
        insertions: {description: Number of service insertions that its frames pass., type: int}
        served_insertions: {description: Number of service insertions that it serves., type: int}
        vni: {description: VNI of its frames to a peered site., type: int}
        peering_table: {description: 'With a VNI, the address of the remote VTEP for each MAC address; null if it was
            not read.', type: dict}
        tunnel_address: {description: Where it takes VXLAN from a peered site., type: str}
        role: {description: 'What it is for, whether it is bound or not. A segment is a physical network other than the
            internet. One of V(vm), V(link), V(uplink), V(trunk), V(dhcp), V(monitor), V(container), V(segment).', type: str}
        qos_policy_id: {description: UUID of its QoS policy., type: str}
        in_mirrors: {description: Number of mirrors before its inbound chain., type: int}
        post_in_mirrors: {description: Number of mirrors after its inbound chain., type: int}
        pre_out_mirrors: {description: Number of mirrors before its outbound chain., type: int}
        out_mirrors: {description: Number of mirrors after its outbound chain., type: int}
        bgp_sessions:
          description: Sessions of its BGP daemon (5.x).
          type: list
          elements: dict
          contains:
            address: {description: The peer's address., type: str}
            state: {description: Its state in lower case., type: str}
    bridges:
      description: 'Virtual bridges: Neutron''s networks.'
      type: list
      elements: dict
      contains:
        id: {description: UUID., type: str}
        name: {description: Name., type: str}
        project: {description: Its project., type: str}
        admin_up: {description: Whether it is enabled., type: bool}
        in_filter: {description: UUID of the inbound chain., type: str}
        out_filter: {description: UUID of the outbound chain., type: str}
        in_mirrors: {description: Number of mirrors of the packets that enter it., type: int}
        out_mirrors: {description: Number of mirrors of the packets that leave it., type: int}
        qos_policy_id: {description: UUID of the QoS policy for its ports that have none., type: str}
        subnets:
          description: Its DHCP subnets.
          type: list
          elements: dict
          contains:
            network: {description: The network in CIDR notation., type: str}
            gateway: {description: Default gateway., type: str}
            server: {description: Address of the DHCP server., type: str}
            dns_servers: {description: Name servers., type: list, elements: str}
            mtu: {description: 'MTU, in bytes; null: the agent''s.', type: int}
            enabled: {description: Whether it is enabled., type: bool}
            routes:
              description: Option 121.
              type: list
              elements: dict
              contains: &id004
                destination: {description: Destination network., type: str}
                gateway: {description: Next hop., type: str}
            leases:
              description: Its entries.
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
        mac_table:
          description: Its MAC table.
          type: list
          elements: dict
          contains:
            mac: {description: MAC address., type: str}
            port_id: {description: UUID of the port that it is behind., type: str}
            vlan: {description: VLAN; null if it is untagged., type: int}
        arp_table:
          description: Its ARP table.
          type: list
          elements: dict
          contains:
            address: {description: IP address., type: str}
            mac: {description: MAC address., type: str}
    routers:
      description: Virtual routers.
      type: list
      elements: dict
      contains:
        id: {description: UUID., type: str}
        name: {description: Name., type: str}
        project: {description: Its project., type: str}
        admin_up: {description: Whether it is enabled., type: bool}
        in_filter: {description: UUID of the inbound chain., type: str}
        out_filter: {description: UUID of the outbound chain., type: str}
        in_mirrors: {description: Number of mirrors of the packets that enter it., type: int}
        out_mirrors: {description: Number of mirrors of the packets that leave it., type: int}
        asn: {description: 'AS number; null when it has none, and before 5.0.', type: int}
        redirect_filter: {description: UUID of the chain before the inbound one., type: str}
        forward_filter: {description: UUID of the chain before the outbound one., type: str}
        balancer_id: {description: UUID of its load balancer., type: str}
        routes:
          description: Its routes, with those of its ports and those from BGP.
          type: list
          elements: dict
          contains:
            type: {description: 'normal, blackhole, reject, local or fip64.', type: str}
            destination: {description: Destination network., type: str}
            source: {description: Source network., type: str}
            id: {description: UUID; a learned route may have none., type: str}
            gateway: {description: 'Next hop, if any.', type: str}
            port_id: {description: UUID of the outgoing port., type: str}
            weight: {description: Weight; the lowest wins., type: int}
            learned: {description: Whether it came from BGP; null if not reported., type: bool}
        arp_table:
          description: Its ARP table; only NSDB has it.
          type: list
          elements: dict
          contains:
            address: {description: IP address., type: str}
            mac: {description: MAC address., type: str}
            is_trusted: {description: Whether it is so recent that the router uses it without asking again., type: bool}
        bgp_peers:
          description: Its BGP peers (5.x).
          type: list
          elements: dict
          contains: &id003
            id: {description: UUID., type: str}
            address: {description: The peer's address., type: str}
            router_id: {description: UUID of its router (5.x)., type: str}
            port_id: {description: UUID of its port (2015.06)., type: str}
            local_as: {description: Local AS number (2015.06; in 5.x it is the router's)., type: int}
            remote_as: {description: The peer's AS number., type: int}
            keepalive_s: {description: 'Keepalive interval, in seconds; null: the default.', type: int}
            hold_time_s: {description: 'Hold time, in seconds; null: the default.', type: int}
            connect_retry_s: {description: 'Seconds between attempts; null: the default.', type: int}
            password: {description: Whether the session has a password., type: bool}
            status: {description: The status reported by the daemon (2015.06)., type: str}
            bgp_networks:
              description: What is announced to it (2015.06).
              type: list
              elements: dict
              contains: &id002
                id: {description: UUID., type: str}
                network: {description: The network in CIDR notation., type: str}
        bgp_networks:
          description: What it announces (5.x).
          type: list
          elements: dict
          contains: *id002
    chains:
      description: Chains of rules.
      type: list
      elements: dict
      contains: &id006
        id: {description: UUID., type: str}
        name: {description: Name., type: str}
        project: {description: 'Its project, if MidoNet stores one.', type: str}
        rules:
          description: Its rules, in the order in which they run.
          type: list
          elements: dict
          contains:
            id: {description: UUID., type: str}
            position: {description: 'Position in its chain, starting at 1.', type: int}
            type: {description: 'accept, drop, reject, return, jump, dnat, snat, rev_dnat, rev_snat, …', type: str}
            condition:
              description: What it matches. A field that is null, false or empty matches everything.
              type: dict
              contains:
                ether_type: {description: EtherType., type: int}
                source_mac: {description: 'Source MAC address, with /mask if it has one.', type: str}
                destination_mac: {description: 'Destination MAC address, likewise.', type: str}
                vlan: {description: Outer VLAN tag., type: int}
                untagged: {description: Whether it matches only frames without a VLAN tag., type: bool}
                protocol: {description: IP protocol number., type: int}
                tos: {description: Type of service., type: int}
                fragments: {description: 'any, header, nonheader or unfragmented; null: the default.', type: str}
                source: {description: Source network., type: str}
                destination: {description: Destination network., type: str}
                source_ports: {description: 'First and last source port, or ICMP type.', type: list, elements: int}
                destination_ports: {description: 'First and last destination port, or ICMP code.', type: list, elements: int}
                source_group: {description: UUID of a group of source addresses., type: str}
                destination_group: {description: UUID of a group of destination addresses., type: str}
                quoted_source: {description: Source network of the packet that an ICMP error quotes., type: str}
                quoted_destination: {description: Destination network of the packet that an ICMP error quotes., type: str}
                in_ports: {description: UUIDs of the ports by which the packet may have entered the device., type: list,
                  elements: str}
                out_ports: {description: UUIDs of the ports by which it may leave the device., type: list, elements: str}
                port_group: {description: UUID of a group with the port at which it entered the cloud., type: str}
                in_port_group: {description: UUID of a group with the port by which it entered the device., type: str}
                out_port_group: {description: UUID of a group with the port by which it leaves the device., type: str}
                traversed_device: {description: UUID of a device that it has passed., type: str}
                destination_rewritten: {description: Whether it matches only if this device has changed the destination.,
                  type: bool}
                forward_flow: {description: Whether it matches only requests., type: bool}
                return_flow: {description: Whether it matches only replies., type: bool}
                inverted: {description: 'Names of the negated matches; all: the whole condition.', type: list, elements: str}
                unknown_fields: {description: 'Fields of the rule that are set, and that this collection does not know.',
                  type: list, elements: str}
            jump_chain: {description: UUID of the chain that it jumps to., type: str}
            nat_targets:
              description: What NAT rewrites to.
              type: list
              elements: dict
              contains:
                first_address: {description: First address., type: str}
                last_address: {description: Last address., type: str}
                first_port: {description: 'First port, or 0.', type: int}
                last_port: {description: 'Last port, or 0.', type: int}
            action: {description: 'What follows the NAT: accept, continue or return.', type: str}
    address_groups:
      description: Address groups.
      type: list
      elements: dict
      contains:
        id: {description: UUID., type: str}
        members: {description: 'IP addresses, or UUIDs of ports.', type: list, elements: str}
    port_groups:
      description: Port groups.
      type: list
      elements: dict
      contains:
        id: {description: UUID., type: str}
        members: {description: UUIDs of ports., type: list, elements: str}
        name: {description: Its name., type: str}
        stateful: {description: Whether the hosts of its ports share their flow state; null if not read., type: bool}
    port_bgp_peers:
      description: The BGP peers of router ports (2015.06).
      type: list
      elements: dict
      contains: *id003
    neutron:
      description: MidoNet's copy of what Neutron sent.
      type: dict
      contains: &id005
        networks:
          description: Networks.
          type: list
          elements: dict
          contains:
            id: {description: UUID., type: str}
            project: {description: Its project., type: str}
            name: {description: Name., type: str}
            kind: {description: 'Its type, such as vlan; only administrators see it.', type: str}
            admin_up: {description: Whether it is administratively up., type: bool}
            status: {description: 'active, down, build or error.', type: str}
            mtu: {description: Its MTU in bytes; null in MidoNet's copy., type: int}
        subnets:
          description: Subnets.
          type: list
          elements: dict
          contains:
            id: {description: UUID., type: str}
            project: {description: Its project., type: str}
            network_id: {description: UUID of its network., type: str}
            prefix: {description: Its addresses in CIDR notation., type: str}
            name: {description: Name., type: str}
            gateway: {description: Default gateway., type: str}
            dhcp: {description: Whether DHCP is enabled., type: bool}
            routes:
              description: Its host routes.
              type: list
              elements: dict
              contains: *id004
            dns_servers: {description: The name servers that DHCP gives., type: list, elements: str}
            pools: {description: Its allocation pools as FIRST-LAST; null if unknown., type: list, elements: str}
        routers:
          description: Routers.
          type: list
          elements: dict
          contains:
            id: {description: UUID., type: str}
            project: {description: Its project., type: str}
            name: {description: Name., type: str}
            status: {description: 'active, down, build or error.', type: str}
            admin_up: {description: Whether it is administratively up., type: bool}
            gateway_port_id: {description: 'UUID of its port on an external network, if reported.', type: str}
            snat: {description: Whether its gateway translates sources; null if not reported., type: bool}
            routes:
              description: Its extra routes; null if not reported.
              type: list
              elements: dict
              contains: *id004
        ports:
          description: Ports.
          type: list
          elements: dict
          contains:
            id: {description: UUID., type: str}
            project: {description: Its project., type: str}
            name: {description: Name., type: str}
            status: {description: 'active, down, build or error.', type: str}
            mac: {description: MAC address in lower case., type: str}
            addresses: {description: Its fixed addresses., type: list, elements: str}
            security_groups: {description: UUIDs of its security groups., type: list, elements: str}
            network_id: {description: UUID of its network., type: str}
            kind: {description: 'Its device_owner, such as compute:nova.', type: str}
            host: {description: The host that it is bound to., type: str}
            admin_up: {description: Whether it is administratively up., type: bool}
            device_id: {description: UUID of the VM or router that it belongs to., type: str}
            port_security: {description: Whether port security is enabled., type: bool}
            address_pairs: {description: Other addresses or networks it may use., type: list, elements: str}
        floating_ips:
          description: Floating IPs.
          type: list
          elements: dict
          contains:
            id: {description: UUID., type: str}
            project: {description: Its project., type: str}
            address: {description: The external address., type: str}
            fixed_address: {description: 'The associated fixed address, if any.', type: str}
            port_id: {description: UUID of the port that has that address., type: str}
            router_id: {description: UUID of the router that translates it; null if not reported., type: str}
            status: {description: 'active, down or error; null in MidoNet''s copy.', type: str}
        security_groups:
          description: Security groups.
          type: list
          elements: dict
          contains:
            id: {description: UUID., type: str}
            project: {description: Its project., type: str}
            name: {description: Name., type: str}
        security_group_rules:
          description: Their rules.
          type: list
          elements: dict
          contains:
            id: {description: UUID., type: str}
            project: {description: Its project., type: str}
            group: {description: UUID of its group., type: str}
            direction: {description: ingress (to the port) or egress; null if not reported., type: str}
            ether_type: {description: ipv4 or ipv6., type: str}
            protocol: {description: IP protocol; null means any., type: str}
            ports: {description: 'First and last port (22:22); null means any.', type: str}
            remote: {description: The remote network; null means any., type: str}
            remote_group: {description: The remote security group., type: str}
    neutron_copy_failed: {description: Whether a request to the API for that copy failed or was cut off., type: bool}
    neutron_answers:
      description: What Neutron itself lists; empty if it was not queried.
      type: list
      elements: dict
      contains:
        host: {description: The host under which the record stores this response., type: str}
        objects:
          description: Neutron's own lists.
          type: dict
          contains: *id005
        error: {description: 'Why lists are missing: no openstacksdk, no credentials, or an error.', type: str}
        projects: {description: The projects to which the lists were narrowed; empty if they have all., type: list, elements: str}
        is_outage: {description: 'Whether the error is that Neutron did not respond, or returned a server error.', type: bool}
        agents:
          description: Neutron's agents.
          type: list
          elements: dict
          contains:
            id: {description: UUID., type: str}
            agent_type: {description: The agent type., type: str}
            host: {description: The host on which it runs., type: str}
            alive: {description: Whether it has sent a recent heartbeat., type: bool}
            admin_up: {description: Whether it is administratively up., type: bool}
    changes:
      description: The last writes to the newest objects, newest first; empty from the API.
      type: list
      elements: dict
      contains:
        id: {description: UUID of the object; of its network for a DHCP entry or subnet up to 2015.06., type: str}
        kind: {description: 'Its class in NSDB, such as Rule.', type: str}
        age_s: {description: Seconds from the write (by ZooKeeper's clock) to the snapshot (by the host's)., type: int}
        created: {description: Whether it has not been written since it was created., type: bool}
        writer: {description: 'api, neutron, containers, binding (mm-ctl) or health_monitor; null before 5.0.', type: str}
        written: {description: 'What that writer changed: its settings, only a reference to it, or either; null before
            5.0.', type: str}
    changing: {description: UUIDs of objects that changed each time that they were read., type: list, elements: str}
    broken:
      description: Objects that are malformed, or list one that does not exist.
      type: list
      elements: dict
      contains:
        kind: {description: 'Its class in NSDB, such as Chain.', type: str}
        id: {description: 'Its UUID, or that of the object that it belongs to.', type: str}
        missing: {description: UUID of the missing rule or route that it lists; null if the object itself is malformed.,
          type: str}
    test_chains:
      description: One chain per connectivity test. Other lists omit test objects.
      type: list
      elements: dict
      contains: *id006
  sample:
    balancers: []
    pools: []
    vips: []
    pool_members: []
    health_monitors: null
    containers: []
    qos_policies: null
    bandwidth_limits: null
    traces: []
    vteps: null
    origin:
      source: nsdb
      reading: {server: '172.16.1.11:2181', mode: follower, nodes: 147, unread: 0}
    hosts:
      - id: 065b9148-17dc-583f-8bba-2580b03b08f5
        name: compute2
        alive: false
        addresses: []
        flooding_proxy_weight: null
        container_weight: null
        container_limit: null
        interfaces: []
        bindings: null
    zones:
      - id: 80162ae9-8198-5698-99d7-22e44bcac9c4
        name: overlay
        type: vxlan
        flooding_proxy: null
        members:
          - {host_id: 1538307e-4248-58fe-9e8e-ced3147dfde0, address: 172.16.1.31}
    ports:
      - id: 59b26e76-6443-5c77-931b-addfbeb8e794
        kind: router
        device_id: 2eeccce9-c77e-56ef-bb96-3414788c985f
        peer_id: null
        host_id: 2662e15b-0a5b-508c-ab7d-d7a321389888
        interface: eth2
        vif: null
        project: null
        server: null
        admin_up: true
        active: true
        mac: 02:bb:bb:00:00:20
        address: 203.0.113.32
        network: 203.0.113.0/24
        vlan: null
        in_filter: null
        out_filter: null
        tunnel_key: null
        container_id: null
        vtep_id: null
        insertions: 0
        served_insertions: 0
        vni: null
        peering_table: null
        tunnel_address: null
        role: uplink
        qos_policy_id: null
        in_mirrors: 0
        post_in_mirrors: 0
        pre_out_mirrors: 0
        out_mirrors: 0
        bgp_sessions:
          - {address: 203.0.113.2, state: established}
    bridges:
      - id: 48d37ab0-a58c-569b-a7da-d0221514af87
        name: network
        project: null
        admin_up: true
        in_filter: null
        out_filter: null
        in_mirrors: 0
        out_mirrors: 0
        qos_policy_id: null
        subnets:
          - network: 10.0.0.0/16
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
        mac_table: []
        arp_table:
          - {address: 10.0.0.41, mac: 'fa:16:3e:00:00:29'}
    routers:
      - id: 2eeccce9-c77e-56ef-bb96-3414788c985f
        name: MidoNet Provider Router
        project: null
        admin_up: true
        in_filter: null
        out_filter: null
        in_mirrors: 0
        out_mirrors: 0
        asn: 64513
        redirect_filter: null
        forward_filter: null
        balancer_id: null
        routes:
          - {type: local, destination: 203.0.113.32/32, source: 0.0.0.0/0, id: 59b26e76-0000-5c77-931b-addfbeb8e794, gateway: null,
            port_id: 59b26e76-6443-5c77-931b-addfbeb8e794, weight: 0, learned: false}
        arp_table: null
        bgp_peers:
          - {id: fc115f92-9ab7-54e8-8358-ea835c7d5a65, address: 203.0.113.2, router_id: 2eeccce9-c77e-56ef-bb96-3414788c985f,
            port_id: null, local_as: null, remote_as: 64512, keepalive_s: 3, hold_time_s: 9, connect_retry_s: 10, password: false,
            status: null, bgp_networks: null}
        bgp_networks:
          - {id: 1187cf33-b450-5c59-9efd-350b32a3f174, network: 198.51.100.0/24}
    chains:
      - id: 9532ceee-984b-563b-88e4-2b984be04d43
        name: OS_FLOAT_SNAT_EXACT_42504551-11f4-570b-9003-f8f154599ead
        project: null
        rules:
          - id: 9011d960-5345-5651-902c-e266c559c013
            position: 1
            type: snat
            condition:
              ether_type: null
              source_mac: null
              destination_mac: null
              vlan: null
              untagged: false
              protocol: null
              tos: null
              fragments: any
              source: 10.0.0.41/32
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
              inverted: []
              unknown_fields: []
            jump_chain: null
            nat_targets:
              - {first_address: 198.51.100.41, last_address: 198.51.100.41, first_port: 0, last_port: 0}
            action: accept
    address_groups: []
    port_groups: []
    port_bgp_peers: null
    neutron:
      networks:
        - {id: 3ff00d59-1405-58cb-915d-f3cf157e95f7, project: null, name: external, kind: null, admin_up: true, status: null,
          mtu: null}
      subnets:
        - id: 17f89ebe-c8dd-556a-92ae-088bae04947d
          project: null
          network_id: 3ff00d59-1405-58cb-915d-f3cf157e95f7
          prefix: 198.51.100.0/24
          name: null
          gateway: 198.51.100.1
          dhcp: false
          routes: []
          dns_servers: []
          pools: null
      routers:
        - id: 42504551-11f4-570b-9003-f8f154599ead
          project: null
          name: router
          status: null
          admin_up: true
          gateway_port_id: d085d235-3cf5-5875-bf64-cdb6c6354006
          snat: true
          routes: []
      ports:
        - id: 5a00644c-3f1b-5b79-b348-fed1572501bd
          project: null
          name: null
          status: null
          mac: fa:16:3e:ff:ff:01
          addresses: [198.51.100.1]
          security_groups: []
          network_id: 3ff00d59-1405-58cb-915d-f3cf157e95f7
          kind: network:router_interface
          host: null
          admin_up: true
          device_id: 2eeccce9-c77e-56ef-bb96-3414788c985f
          port_security: false
          address_pairs: []
      floating_ips:
        - {id: 04e3822a-6e3f-561f-bdd5-b4b8b42f761e, project: null, address: 198.51.100.45, fixed_address: 10.0.0.45,
          port_id: 25637613-917a-5657-b31d-783a51c0e96f, router_id: 42504551-11f4-570b-9003-f8f154599ead, status: null}
      security_groups: []
      security_group_rules: []
    neutron_copy_failed: false
    neutron_answers:
      - host: api1
        objects: {networks: null, subnets: null, routers: null, ports: null, floating_ips: null, security_groups: null,
          security_group_rules: null}
        error: the API host has no credentials for Neutron (clouds.yaml or /root/admin-openrc)
        projects: []
        is_outage: false
        agents: null
    changes:
      - {id: 80162ae9-8198-5698-99d7-22e44bcac9c4, kind: TunnelZone, age_s: 5590733, created: true, writer: api, written: settings}
    changing: []
    broken: []
    test_chains: []
about:
  description:
    - How complete the data is, and where it came from.
    - Same fields as RV(midonet.diagnostics.nsdb_info#module:about).
  returned: when the host responded
  type: dict
"""

# `make generate` updates RETURN and the list of commands. The action plugin of the same name does the work.
