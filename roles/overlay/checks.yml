---
# Tunnel zones, the liveness of agents, the datapath and the ports that carry tunnels.
report:
  proof: {module: datapath_info, output: overlay.datapath}
checks:
  - id: overlay.zone.exists
    asserts: There is a tunnel zone for the overlay.
    guide: [G13]
    subjects: fleet.overlay
    subject: {kind: fleet}
    # A zone of type vtep serves hardware VTEPs only.
    fails_when: overlay_zones < 1
    unknown_reason: the tunnel zones were not read
    message:
      - when: zones < 1
        text: there is no tunnel zone
      - there is no GRE or VXLAN tunnel zone
    remedy:
      - >-
        Create a zone with all live agents: `{create_command:remedy}` on an API host. If tunnels have a network of their own, or used GRE,
        change the addresses or the type first.
      - >-
        Create a zone on an API host: `midonet-cli -e tunnel-zone create name overlay type vxlan` prints the ID of the NEW zone. Then add each
        agent HOST with its tunnel ADDRESS: `midonet-cli -e tunnel-zone NEW add member host HOST address ADDRESS`.
    report:
      label: no tunnel zone
      breaks: [tunnels]
      proof:
        module: tunnel_zone_info
        look_for: no tunnel zone
        group: api
        output: topology.nsdb
        section: TunnelZone$
    explains:
      - checks: [overlay.zone.member, overlay.zone.shared, overlay.tunnel.traffic]
        join: all
        because: There is no zone to be a member of.

  - id: overlay.zone.member
    asserts: Every agent host is a member of an overlay zone.
    guide: [G14]
    subjects: fleet.agents
    subject: {kind: host, key: host_id}
    none_reason: the run has no agent host
    fails_when: len(zones.names) < 1
    warns_when: len(zones.types) > 1
    message:
      fail: "{host} is not in a tunnel zone, so no tunnels reach it"
      warn: "{host} is in zones of different types: {zones.names}"
    remedy:
      fail:
        - >-
          Add {host} to the tunnel zone of its peers: `midonet-cli -e tunnel-zone {zones.likely_zone} add member host {host_id} address {zones.likely_address}`
          on an API host.
        - >-
          Add {host} to the tunnel zone, with the ADDRESS that its peers reach:
          `midonet-cli -e tunnel-zone {zones.likely_zone} add member host {host_id} address ADDRESS` on an API host.
        - >-
          Add {host} to the ZONE of its peers, with the ADDRESS that they reach:
          `midonet-cli -e tunnel-zone ZONE add member host {host_id} address ADDRESS` on an API host.
      warn:
        - >-
          Delete {host} from the smaller zone, whose members are all in the other one too:
          `midonet-cli -e tunnel-zone {zones.spare_zone} delete member host {host_id}` on an API host.
        - >-
          Delete {host} from the ZONE that its peers don't use: `midonet-cli -e tunnel-zone ZONE delete member host {host_id}` on an API host.
    unknown_reason: the host's ID in NSDB is unknown
    report:
      label: zone membership problems
      caption: zone membership problem
      needed_for: [tunnels]
      proof:
        module: tunnel_zone_info
        look_for: no member {key}
        group: api
        output: topology.nsdb
        section: TunnelZone$
    explains:
      - checks: [overlay.tunnel.delivery]
        join: pair
        because: No tunnels lead to a host without a zone.
      - checks: [overlay.zone.shared, overlay.tunnel.traffic]
        join: pair
        because: No tunnels lead to a host without a zone.
      - checks: [agent.log.errors]
        join: all
        because: Agents log each packet that they cannot tunnel to a host outside their zone.
        when: [{effect: signature, in: [tunnel_peer_unknown, interface_mtu_unknown]}]

  - id: overlay.zone.shared
    asserts: Hosts that share a virtual network also share a tunnel zone, with each other and with the gateways.
    guide: [G14]
    subjects: fleet.zone_company
    subject: {kind: host}
    none_reason: the run has no agent host
    skip_when: zone_count < 1
    skip_reason: the host is not in a tunnel zone
    fails_when: apart_count > 0
    unknown_reason: the host's tunnel zones or virtual networks are unknown
    message:
      - when: apart_count > len(apart)
        text: "{host} (in {zones}) shares virtual networks but no tunnel zone with {apart} and others"
      - "{host} (in {zones}) shares virtual networks but no tunnel zone with {apart}"
    remedy:
      - >-
        Add {host} to the zone of {apart}: `midonet-cli -e tunnel-zone {apart_zone} add member host {host_id} address {address}` on an API host.
        Then remove it from {zones} if it is the only member.
      - Add {host} to the zone of {apart}. Then remove it from {zones} if it is the only member.
    report:
      label: split tunnel zones
      breaks: [tunnels]
      proof: {module: tunnel_zone_info, output: topology.nsdb, section: TunnelZone$, group: api}
    explains:
      - checks: [overlay.tunnel.traffic]
        join: pair
        because: No tunnels lead from one zone to another.
      - checks: [agent.log.errors]
        join: all
        because: Agents log each packet that they cannot tunnel to a host outside their zone.
        when: [{effect: signature, in: [tunnel_peer_unknown]}]

  - id: overlay.zone.address
    asserts: The host's tunnel zone address is its own, and is in the same subnet as other members.
    guide: [G14]
    subjects: fleet.tunnel_endpoints
    subject: {kind: address, name: address, peer: owner, key: zone}
    rests_on: []
    none_reason: no agent host is a member of a tunnel zone
    # Whoever holds the address is right.
    fails_when: not address_on_host and (same_address > 1 or owner != '' or not in_common_subnet)
    warns_when: not in_common_subnet
    unknown_reason: the tunnel zone's addresses or the hosts' own addresses are unknown
    keeps: [zone]
    message:
      fail:
        - when: owner != ''
          text: zone {zone_name} lists {address} for {host}, but that address belongs to {owner}
        - when: same_address == 1
          text: zone {zone_name} lists {address} for {host}, which does not have that address; most members are in {common_subnet}
        - zone {zone_name} lists {address} for {same_address} members, including {host}
      warn: "{address} on {host} is in a subnet of its own; most members of zone {zone_name} are in {common_subnet}"
    remedy:
      - >-
        Change the address of {host} in tunnel zone {zone_name} to {likely_address}, which interrupts its tunnels. On an API host, run
        `midonet-cli -e tunnel-zone {zone} delete member host {host_id}`, then
        `midonet-cli -e tunnel-zone {zone} add member host {host_id} address {likely_address}`.
      - >-
        Give {host} the ADDRESS that its peers reach in tunnel zone {zone_name}, which interrupts its tunnels:
        `midonet-cli -e tunnel-zone {zone} delete member host {host_id};
        midonet-cli -e tunnel-zone {zone} add member host {host_id} address ADDRESS` on an API host.
    report:
      label: wrong zone addresses
      compares_hosts: true
      caption: wrong zone address
      breaks: [tunnels]
      proof:
        module: tunnel_zone_info
        look_for: the member with the address {name}
        group: api
        output: topology.nsdb
        section: TunnelZone$
        line: '{name}'
    causes:
      other_hosts: owner
      group_by: name
    explains:
      # Seen on a real agent of 2015.06.
      - checks: [overlay.tunnel.errors, overlay.tunnel.dropped]
        join: all
        because: Tunnel ports count the packets that they cannot send from or to a wrong address.
      - checks: [overlay.tunnel.delivery, overlay.tunnel.destination]
        join: pair
        because: Tunnels lead to the wrong address.
      - checks: [underlay.addr.tunnel_ip]
        join: pair
        because: NSDB lists the wrong address, so the host is right not to have it.
      - checks: [underlay.route.peers, underlay.neigh.peers]
        join: all
        from_warning: true
        because: Other hosts have no route to an address that is wrong in the tunnel zone.
        when: [{match: address}]

  - id: overlay.vtep.connected
    asserts: MidoNet is connected to each hardware VTEP.
    subjects: fleet.vteps
    subject: {kind: vtep, name: address, key: address}
    none_reason: &no_vtep the cloud has no hardware VTEP
    fails_when: state not in ['connected', 'ready']
    keeps: [vm_ports]
    message: "the connection to the hardware VTEP {address} is in state {state}: servers behind it do not learn of new or moved VMs"
    remedy: >-
      Check that the OVSDB server of the switch is running and accepts connections from the API hosts on {address}:{port}, and that the VXLAN
      gateway service is enabled (cluster.vxgw.enabled in mn-conf). Then restart midonet-cluster: after a reconnection it writes no more MAC
      addresses to the switch.
    report:
      label: hardware VTEPs disconnected
      caption: hardware VTEP disconnected
      stops_service: true
      breaks: [vteps]
      proof:
        run: midonet-cli -e list vtep
        look_for: the connection state of {name}
        group: api
        output: topology.rest
        line: connectionState
    causes:
      effect: true
    explains:
      - checks: [agent.log.errors, api.log.errors]
        join: all
        because: Nothing can be sent or written to a VTEP that is not connected.
        when: [{effect: signature, in: [vtep_error]}]
      - checks: [overlay.vtep.flooding_proxy]
        join: all
        because: The same service of the cluster connects to VTEPs and chooses their flooding proxy.
        when: [{cause: state, in: [disconnected]}]
      - checks: [overlay.vtep.synced]
        join: all
        because: Nothing can be written to a VTEP that is not connected.

  - id: overlay.vtep.flooding_proxy
    asserts: Each hardware VTEP that has a binding has a flooding proxy.
    subjects: fleet.vteps
    subject: {kind: vtep, name: address, key: key}
    rests_on: [key]
    none_reason: *no_vtep
    skip_when: known(is_bound) and not is_bound
    skip_reason: no network is bound to the VTEP
    fails_when: proxy_problem != '' and is_bound
    unknown_reason: only ZooKeeper of 5.x shows the flooding proxy, and that node was not read
    keeps: [vm_ports]
    message:
      - when: len(vm_ports) > 0
        text: "{proxy_problem}; VMs: {vms}{changed:aside}"
      - "{proxy_problem}{changed:aside}"
    remedy: "{proxy_fix:remedy}"
    report:
      label: VTEPs without a flooding proxy
      caption: no flooding proxy
      breaks: [vteps]
      volatile: [changed]
      proof:
        module: topology_info -a query=topology.zones
        look_for: an empty flooding_proxy in the zone of type vtep, or a host that is down
        output: topology.nsdb
        section: FloodingProxy$
    causes:
      effect: true

  - id: overlay.vtep.zone
    asserts: Each host with a port on a network of a hardware VTEP is in the VTEP's tunnel zone, with an address of its own.
    subjects: fleet.vtep_peers
    subject: {kind: vtep, name: vtep, key: key}
    rests_on: [key]
    none_reason: no host has a port on a network of a hardware VTEP
    fails_when: (not is_member or not has_address) and len(vm_ports) > 0
    warns_when: not is_member or not has_address
    keeps: [vm_ports, zone, host_id]
    message:
      - when: is_member
        text: "tunnel zone {zone_name} lists {address} for {host}, which does not have that address, so it is cut off from {vtep}{changed:aside}"
      - "{host} is not in tunnel zone {zone_name}, so its VMs cannot reach the servers behind {vtep}{changed:aside}"
    remedy:
      - when: is_member
        text: >-
          Change its address to {likely_address}. On an API host, run `midonet-cli -e tunnel-zone {zone} delete member host {host_id}`, then
          `midonet-cli -e tunnel-zone {zone} add member host {host_id} address {likely_address}`.
      - when: is_member
        text: Delete {host} from tunnel zone {zone_name}, and add it again with the address that the switch reaches.
      - "Add it to the zone: `midonet-cli -e tunnel-zone {zone} add member host {host_id} address {likely_address}` on an API host."
      - "Add it with the ADDRESS that the switch reaches: `midonet-cli -e tunnel-zone {zone} add member host {host_id} address ADDRESS` on an API host."
    report:
      label: hosts outside a VTEP's zone
      caption: cut off from a VTEP
      breaks: [vteps]
      volatile: [changed]
      proof:
        module: tunnel_zone_info
        look_for: no member {host_id} with its own address in the zone of type vtep
        group: api
        output: topology.nsdb
        section: TunnelZone$
    explains:
      - checks: [agent.log.errors]
        join: same
        because: The agent logs each packet that it cannot send to the VTEP.
        when: [{effect: signature, in: [vtep_error]}]

  - id: overlay.vtep.synced
    asserts: The cluster has written the bindings of each hardware VTEP to the switch.
    subjects: fleet.vtep_syncs
    subject: {kind: vtep, name: vtep, key: key}
    none_reason: *no_vtep
    # A real cluster has logged this for a binding that worked all the same, so it is no cause.
    warns_when: error != '' and answered == 0 and len(vm_ports) > 0
    keeps: [vm_ports]
    message: >-
      the servers behind {vtep} may be cut off; the cluster on {api_host} failed to write its bindings {age_s:duration} ago, and no
      connection to them was seen to get a reply; VMs: {vms}; it logged: {error}
    remedy: >-
      Connect to one of those servers from one of the VMs. If that fails, run `service midonet-cluster restart` on {api_host}, so that it
      writes the VMs' MAC addresses to the switch again. This interrupts the API for about a minute.
    report:
      label: VTEP bindings not written
      volatile: [age_s, answered]
      proof: {run: grep -sh Failed.to.sync /var/log/midonet-cluster/m*.log, hosts: [api_host], output: api.log, line: Failed to sync}

  - id: overlay.mtu.dhcp
    asserts: The MTU that DHCP gives VMs fits into their host's tunnels.
    guide: [G21]
    subjects: fleet.announced_mtus
    subject: {kind: link, name: link}
    none_reason: the run has no compute host
    skip_when: known(told) and known(link) and not known(mtu)
    skip_reason: the MTU of the tunnel interface is unknown, which underlay.mtu.headroom reports
    fails_when: told > room and not ignores_uplinks
    # Only a warning, because this is known from the agent's source alone.
    warns_when: told > room
    message: DHCP gives VMs an MTU of {told}; tunnels over {link}, with MTU {mtu}, only have room for {room}
    remedy: >-
      Set the subnet's MTU (or agent.midolman.dhcp_mtu) to {room} or less, or raise the MTU of {link} on {host} and its switch. VMs pick up the change
      when they renew their lease.
    unknown_reason: the DHCP MTU or the MTU of the tunnel interface is unknown
    report:
      label: VM MTU too large
      breaks: [tunnels]
      proof: {output: underlay.ip_link, run: 'ip -s link show {name}', line: '^\d+: {name}[:@]'}
    causes:
      settings: [told]

  - id: overlay.host.alive
    asserts: NSDB shows the agent as alive.
    guide: [G15, G19]
    subjects: fleet.agents
    subject: {kind: host, key: host_id}
    none_reason: the run has no agent host
    fails_when: not alive
    keeps: [registered, is_gateway]
    message:
      - when: not registered
        text: the agent on {host} ({host_id}) is not registered in NSDB
      - NSDB shows the agent on {host} ({host_id}) as dead
    remedy:
      - when: not registered
        text: >-
          Compare the host ID of {host} with `midonet-cli -e list host`. Restore the old host ID file, or let the agent register and add the new host
          to the tunnel zone.
      - Search /var/log/midolman/midolman.log on {host} for its ZooKeeper session and host ID. A restart registers the agent again, and interrupts VM traffic.
    unknown_reason: the host's ID in NSDB is unknown
    report:
      label: agents dead in NSDB
      caption: agent dead in NSDB
      stops_service: true
      breaks: [tunnels, connections, outside, dhcp, metadata, changes]
      proof:
        module: topology_info -a query=topology.hosts[?alive].id
        look_for: no {key} among the live hosts
        group: api
        output: topology.nsdb
        section: Host$
        line: '{key}'
    causes:
      effect: true
      needs_network: true
    explains:
      # Seen when the host ID file was replaced.
      - checks: [overlay.zone.member]
        join: same
        because: Only a host that is registered in NSDB can be in a tunnel zone.
        when: [{cause: registered, in: [false]}]
      - checks: [connectivity.gateway.outside]
        join: all
        because: The test packets for external hosts, and their replies, pass through the gateways.
        when: [{cause: is_gateway, in: [true]}]
      - through: [idle_agent]
        from_warning: false
        because: The agent learns of new ports from ZooKeeper.
      - checks: [overlay.vtep.flooding_proxy]
        join: all
        because: Only a live agent can be a flooding proxy.
        when: [{match: host_id}]

  - id: overlay.datapath.exists
    asserts: The datapath exists.
    guide: [G17, G51]
    groups: [compute, gateway]
    subjects: facts.datapath
    subject: {kind: datapath, name: name}
    fails_when: not exists
    message:
      - when: facts.agent.running
        text: "{host} has no datapath named midonet, although its agent is running"
      - "{host} has no datapath named midonet"
    remedy:
      - when: facts.agent.running
        text: >-
          Run `service midolman restart` on {host}: the agent creates the datapath only at startup. This interrupts nothing more, because no VM has
          traffic without it.
      - Check that openvswitch is loaded and the agent is running on {host}. The agent creates the datapath at startup.
    report:
      label: missing datapaths
      caption: datapath missing
      stops_service: true
      needed_for: [tunnels, connections, outside, dhcp, metadata, changes]
      proof:
        run: ip -d link show midonet
        look_for: no such device
    causes:
      effect: true
    explains:
      - checks: [overlay.tunnel.delivery]
        join: pair
        because: Without a datapath the host receives no tunnel packets.
      - checks: [overlay.datapath.base_ports, overlay.datapath.bound_ports, overlay.tunnel.traffic, vm.tap.datapath]
        join: same
        because: Without the datapath there are no datapath ports.
      - checks: [agent.metadata.proxy]
        join: same
        because: The interface metadata is a port of the datapath.
      - through: [idle_agent]
        from_warning: false
        because: Without the datapath there are no datapath ports.

  - id: overlay.datapath.base_ports
    asserts: The datapath has the port that carries the zone's tunnels.
    guide: [G17]
    subjects: fleet.tunnel_ports
    subject: {kind: port, name: name}
    none_reason: the run has no agent host
    fails_when: not present
    message: "the datapath of {host} has no port {name}, which carries {zone_type} tunnels"
    remedy:
      - when: zone_type == 'gre'
        text: Search the agent log on {host} for {name}. The usual reasons are another GRE device or a missing kernel module (vport_gre).
      - Search the agent log on {host} for {name}. The usual reasons are another program on UDP port 6677 or a missing kernel module.
    report:
      label: missing tunnel ports
      caption: tunnel port missing
      needed_for: [tunnels]
      proof:
        run: mm-dpctl datapath --show midonet
        run_legacy: mm-dpctl --show-dp midonet
        look_for: no port {name}
    causes:
      effect: true
    explains:
      - checks: [overlay.tunnel.delivery]
        join: pair
        because: Without the port there are no tunnels.
      - checks: [overlay.tunnel.traffic]
        join: pair
        because: Without the port there are no tunnels.

  - id: overlay.datapath.upcalls
    asserts: The datapath sends packets without a flow to the agent's sockets.
    guide: [G17]
    groups: [compute, gateway]
    subjects: facts.upcalls
    subject: {kind: host}
    fails_when: per_cpu
    message: the datapath of {host} was switched to per-CPU upcalls, so the agent receives no packets and new connections fail
    remedy: >-
      Make sure that agent.midolman.reclaim_datapath is off, then run `service midolman restart` on {host} to recreate the datapath. This briefly
      interrupts VM traffic. Never run ovs-dpctl or ovs-appctl dpctl/… on a MidoNet host, because even their show commands cause this.
    report:
      stops_service: true
      label: per-CPU upcalls
      breaks: [connections, outside, dhcp, metadata]
      proof: {output: overlay.upcalls, line: '^datapath midonet '}
    causes:
      ruled_out_by: [overlay.datapath.lost]
    explains:
      # Measured in tests/kernel.
      - checks: [overlay.datapath.lost]
        join: same
        because: No program receives per-CPU upcalls, so the kernel counts every one as lost.
      - checks: [overlay.tunnel.delivery]
        join: pair
        because: The receiving agent never sees new tunnel packets, so it installs no flows for them.
      - through: [lost_keepalives]
        because: BGP packets without a flow never reach the agent.
      # Seen on a real gateway.
      - checks: [bgp.neigh]
        join: same
        because: ARP between the BGP daemon and its peer passes through the agent.
      - through: [idle_agent]
        from_warning: false
        because: The packets of the test ports never reach the agent.

  - id: overlay.datapath.lost
    asserts: Packets without a flow reach the agent.
    guide: [G17]
    groups: [compute, gateway]
    subjects: facts.datapath
    subject: {kind: datapath, name: name}
    skip_when: not exists or (exists and not known(delta))
    skip_reason: needs a datapath and a second sample of its counters
    fails_when: delta.lost_ratio >= limit('overlay_datapath_lost_fail_ratio')
    sample: {lost: delta.lost, total: delta.misses, minimum: "limit('overlay_loss_least')"}
    warns_when: delta.lost > 0
    message: "{delta.lost} of {delta.misses} packets for the agent were lost in {delta.seconds:.0f} s"
    remedy: The agent on {host} is overloaded. Check its CPU usage and look for a VM that opens a large number of connections.
    report:
      label: lost upcalls
      rate: true
      breaks: [connections, outside, dhcp, metadata]
      proof:
        run: mm-dpctl datapath --show midonet
        run_legacy: mm-dpctl --show-dp midonet
        look_for: Lost, growing from one call to the next
    causes:
      effect: true
    explains:
      - through: [idle_agent]
        from_warning: false
        because: The test packets are among those that do not reach the agent.
      - checks: [connectivity.tunnel.delivery]
        join: centre
        because: The first packet of each flow goes through the agent.
        when: [{effect: arrived, in: [true]}]

  - id: overlay.datapath.flows
    asserts: The number of flows is below the agent's limit.
    guide: [G17]
    subjects: fleet.agent_settings
    subject: {kind: host}
    none_reason: the run has no agent host
    fails_when: flows >= max_flow_count
    warns_when: flows >= limit('overlay_datapath_flows_warn_ratio') * max_flow_count
    message: "{flows} flows are installed; the limit is {max_flow_count}"
    remedy: Find the top talkers on {host} with the flows_info module. If the traffic is legitimate, raise agent.datapath.max_flow_count for {host}.
    report:
      label: full flow tables
      caption: flow table full
      covered_by: [agent.packets.processed, overlay.datapath.lost]
      breaks: [connections]
      proof:
        run: mm-dpctl datapath --show midonet
        run_legacy: mm-dpctl --show-dp midonet
        look_for: Flows, near max_flow_count
    explains:
      - checks: [overlay.datapath.lost]
        join: same
        because: Flows are evicted to make room, so their packets go to the agent again.

  - id: overlay.datapath.messages
    asserts: The kernel's datapath repeats no warning or error.
    subjects: fleet.log_messages
    subject: {kind: program, name: name}
    none_reason: the run has no agent host
    where: service == 'datapath'
    fails_when: weight == 'lost'
    warns_when: weight == 'unexplained'
    info_when: weight == 'context' and age_s < limit('overlay_log_recent_s')
    keeps: [signature, other_host, exception, remedy]
    message: ["{account}: {message}; {exception}", "{account}: {message}"]
    remedy:
      - "{remedy}"
      - >-
        Read `dmesg -T` on {host} from where the message first appears.
    unknown_reason: the log was not read
    report:
      note_clears: true
      label: datapath errors
      covered_by: [overlay.datapath.lost, overlay.datapath.upcalls]
      breaks: [connections]
      merges_healthy: true
      proof: {run: dmesg -T | tail -n 50, output: underlay.kernel_log, line: '{message}'}
    causes:
      effect: true
      from_log: true

  - id: overlay.datapath.plugging
    asserts: The agent plugs the bound interfaces of its host into the datapath.
    subjects: fleet.plugging
    subject: {kind: host}
    rests_on: [waiting]
    keeps: [vm_ports]
    none_reason: no bound interface is up
    fails_when: plugged == 0 and (len(waiting) > 1 or lacks_own_port)
    message:
      - when: lacks_own_port
        text: the agent on {host} has plugged no tap into its datapath, and has not made its own port tnvxlan-vtep; waiting are {waiting}
      - the agent on {host} has plugged no tap into its datapath; waiting are {waiting}
    remedy:
      - when: lacks_own_port
        text: >-
          Search /var/log/midolman/midolman.log on {host} for tnvxlan-vtep, and look for another device on its UDP port with
          `ip -d link show type vxlan`. The agent plugs the taps by itself once it has that port.
      - >-
        Read the end of /var/log/midolman/midolman.log on {host}. If it shows no reason, restart the agent, which interrupts the traffic
        that is left on that host.
    report:
      label: agents that plug no tap
      caption: agent plugs no tap
      breaks: [tunnels, connections, outside, dhcp, metadata]
      proof:
        run: mm-dpctl datapath --show midonet
        run_legacy: mm-dpctl --show-dp midonet
        look_for: no tap among the ports
        output: overlay.datapath
    causes:
      effect: true
      explained_like: [overlay.datapath.bound_ports]
    explains:
      - checks: [overlay.datapath.bound_ports, vm.tap.datapath, agent.bindings.port_active, bgp.uplink.plugged]
        join: same
        because: The agent plugs none of the host's taps.

  - id: overlay.datapath.bound_ports
    asserts: Interfaces bound to virtual ports are in the datapath.
    guide: [G17, G19]
    subjects: fleet.bindings
    subject: {kind: port, name: interface, key: key}
    rests_on: [key, carrier]
    none_reason: no virtual port is bound to a host of the run
    skip_when: not link_exists or not admin_up or guest_explains or (purpose in ['uplink', 'trunk'] and not carrier)
    skip_reason: the interface is missing, down or unused
    fails_when: not in_datapath
    message: "{interface} is bound to virtual port {key}, but is not in the datapath on {host}"
    remedy:
      - when: purpose == 'container'
        text: Search the agent log on {host} for {interface}.
      - when: not carrier
        text: "{interface} on {host} is bound, but has no carrier. Check that its VM or container is running."
      - >-
        If a VM uses it, that must still run on {host}, and not be starting, stopping or migrating.
        Run `mm-ctl --unbind-port {key} && sleep 5 && mm-ctl --bind-port {key} {interface}` on {host}, which interrupts only this port. If
        that doesn't help, search the agent log for {interface}. If an older interface of that name was deleted, the agent may have missed
        that: restart it, which interrupts VM traffic.
    report:
      label: ports not in the datapath
      caption: not in the datapath
      breaks: [tunnels, connections, outside, dhcp, metadata]
      proof:
        run: mm-dpctl datapath --show midonet
        run_legacy: mm-dpctl --show-dp midonet
        look_for: no port {name}
    causes:
      effect: true
    explains:
      - checks: [overlay.flow.output_port]
        join: same
        because: Flows still lead to the port that left the datapath.
      - checks: [vm.tap.datapath, agent.bindings.port_active, bgp.uplink.plugged]
        join: port
        because: The agent did not add the interface to the datapath.

  - id: overlay.tunnel.udp_port
    asserts: All agents use the same UDP port for tunnels, and a different one for hardware VTEPs.
    guide: [G16]
    subjects: fleet.agent_settings
    subject: {kind: host}
    none_reason: the run has no agent host
    fails_when: overlay_udp_port != common_overlay_udp_port or (known(vtep_udp_port) and overlay_udp_port == vtep_udp_port)
    message:
      - when: overlay_udp_port == vtep_udp_port
        text: the agent uses UDP port {overlay_udp_port} for both tunnels and hardware VTEPs; most agents use {common_overlay_udp_port} for tunnels
      - the agent uses UDP port {overlay_udp_port} for tunnels, but most others use {common_overlay_udp_port}
    remedy:
      - when: overlay_udp_port == common_overlay_udp_port
        text: >-
          Give agent.datapath.vxlan_vtep_udp_port another port than {overlay_udp_port} for {host} in mn-conf. Then restart its agent, which interrupts
          VM traffic.
      - >-
        Remove the override of agent.datapath.vxlan_overlay_udp_port for {host} (mn-conf unset, or midolman.conf). Then restart its agent, which
        interrupts VM traffic.
    report:
      label: wrong tunnel ports
      compares_hosts: true
      caption: wrong tunnel port
      breaks: [tunnels]
      proof:
        run: mn-conf get -h local agent.datapath.vxlan_overlay_udp_port
        look_for: another port than on the other agents
        output: agent.settings
        line: vxlan_overlay_udp_port
    causes:
      settings: [overlay_udp_port]
    explains:
      - checks: [underlay.firewall.ports]
        join: same
        because: The firewall only allows the port that the other agents use.
        when: [{effect: service, in: [tunnel]}]
      - checks: [overlay.tunnel.delivery]
        join: pair
        because: Agents that use different UDP ports cannot exchange tunnel traffic.
      - checks: [overlay.tunnel.traffic]
        join: pair
        because: Agents that use different UDP ports cannot exchange tunnel traffic.

  - id: overlay.tunnel.errors
    asserts: The tunnel port has no errors.
    guide: [G16]
    subjects: fleet.tunnel_ports
    subject: {kind: port, name: name}
    suspects: {traffic: [tunnel]}
    none_reason: the run has no agent host
    skip_when: not present or (present and not known(port.delta))
    skip_reason: needs the port and a second sample of its counters
    fails_when: loss.errors > 0
    sample: {lost: loss.errors, total: loss.errors + loss.passed, minimum: "limit('overlay_loss_least')"}
    message: "{name} had {port.delta.rx_errors} receive and {port.delta.tx_errors} transmit errors in {port.delta.seconds:.0f} s"
    remedy: Fix any underlay findings on {host} and its peers first, then check its MTU, routes and kernel log.
    report:
      label: tunnel errors
      breaks: [tunnels]
      rate: true
      proof:
        run: mm-dpctl datapath --show midonet
        run_legacy: mm-dpctl --show-dp midonet
        look_for: errors of {name}, growing from one call to the next
        line: '{name}'
    causes:
      effect: true
      needs_network: true

  - id: overlay.peering.errors
    asserts: The port through which a host loops the packets of a router peering has no errors.
    subjects: fleet.recirculation_ports
    subject: {kind: port, name: name}
    none_reason: the cloud has no router peering
    skip_when: not present or (present and not known(loss))
    skip_reason: needs the port and a second sample of its counters
    fails_when: loss.errors > 0
    sample: {lost: loss.errors, total: loss.errors + loss.passed, minimum: "limit('overlay_loss_least')"}
    message: "{name} lost {loss.errors} packets of a router peering during this run, so connections to the peered site open and then stall"
    remedy: >-
      Look for 'non-ECT' in the kernel log of {host}. The agent marks these packets in their outer TOS and TTL, which Linux 6.1 does not keep.
      No setting is known to help, so move the VMs that need the peering to a host with an older kernel.
    report:
      label: errors of router peering
      caption: peering loses packets
      breaks: [peering]
      rate: true
      proof: {run: mm-dpctl datapath --show midonet, look_for: 'errors of {name}, growing from one call to the next', line: '{name}'}
    causes:
      effect: true

  - id: overlay.tunnel.dropped
    asserts: The tunnel port drops no packets.
    guide: [G16]
    subjects: fleet.tunnel_ports
    subject: {kind: port, name: name}
    suspects: {traffic: [tunnel]}
    none_reason: the run has no agent host
    skip_when: not present or (present and not known(port.delta))
    skip_reason: needs the port and a second sample of its counters
    # The GRE port drops the host's own IPv6 router solicitations, which have no tunnel destination: up to two between real samples.
    fails_when: >-
      (port.delta.rx_dropped > 0 or port.delta.tx_dropped > 2)
      and port.delta.drop_ratio >= limit('overlay_tunnel_drop_fail_ratio')
    sample: {lost: loss.drops, total: loss.drops + loss.passed, minimum: "limit('overlay_loss_least')"}
    warns_when: port.delta.rx_dropped > 0 or port.delta.tx_dropped > 2
    message: >-
      {name} dropped {port.delta.rx_dropped} incoming and {port.delta.tx_dropped} outgoing packets in {port.delta.seconds:.0f} s
      ({port.delta.rx_packets} packets in, {port.delta.tx_packets} out)
    remedy: Check the NIC, MTU and CPU load of {host} and its peers.
    report:
      label: tunnel drops
      breaks: [tunnels]
      rate: true
      proof:
        run: mm-dpctl datapath --show midonet
        run_legacy: mm-dpctl --show-dp midonet
        look_for: drops of {name}, growing from one call to the next
        line: '{name}'
    causes:
      effect: true
      needs_network: true
    explains:
      - checks: [overlay.tunnel.delivery]
        join: pair
        because: The tunnel port drops some of the packets.
        when: [{effect: arrived, in: [true]}]

  - id: overlay.tunnel.traffic
    asserts: A host that sends tunnel traffic also receives some.
    guide: [G16]
    subjects: fleet.tunnel_ports
    subject: {kind: port, name: name}
    suspects: {traffic: [tunnel]}
    none_reason: the run has no agent host
    # What gateways send may come back by another one.
    skip_when: >-
      not has_machines or not present or (present and not known(port.delta))
      or (port.delta.rx_packets < 1 and port.delta.tx_packets < limit('overlay_tunnel_traffic_least'))
    skip_reason: needs a compute host, the port, a second sample of its counters and some traffic
    warns_when: port.delta.tx_packets >= limit('overlay_tunnel_traffic_least') and port.delta.rx_packets < 1
    message: "{name} sent {port.delta.tx_packets} packets and received none in {port.delta.seconds:.0f} s"
    remedy: >-
      Watch `timeout 30 tcpdump -n -c 20 -i any udp port 6677 or proto gre` on {host} while its VMs are active. A firewall may pass pings but block
      tunnels. VMs that only send are not a fault.
    report:
      label: one-way tunnels
      rate: true
    causes:
      effect: true
      needs_network: true

  - id: overlay.tunnel.balance
    asserts: Some of a host's tunnel packets reach another host.
    guide: [G16]
    subjects: fleet.tunnel_balances
    subject: {kind: host}
    skip_when: sent < limit('overlay_tunnel_balance_least') or (received > 0 and others_sent == 0)
    skip_reason: too few packets were sent to tell, or a whole exchange fell outside the samples of the others
    # Ports do not tell when they sent, and a burst can fall between the samples of two hosts. So this is no proof.
    unknown_when: others_received == 0
    message: "{host} sent {sent} packets into its tunnels, and no host received any"
    remedy: Run midonet.diagnostics.connectivity, which finds the tunnels that lose packets.
    report:
      label: tunnel packets that nobody counted
      needed_for: [tunnels]

  - id: overlay.tunnel.delivery
    asserts: Tunnel packets arrive at the host they are sent to.
    guide: [G16]
    subjects: fleet.tunnel_traffic
    subject: {kind: pair, name: to_address}
    suspects: {traffic: [tunnel]}
    keeps: [sample_hosts, sample_addresses]
    none_reason: no tunnel carried a packet between the two samples
    where: peer != ''
    skip_when: sent_possibly < limit('overlay_tunnel_delivery_least') and not known(arrived) and not loses_requests
    skip_reason: too few packets were sent to tell
    # The two ends count at slightly different times, so a burst can look like loss. It is certain if the far end counted all the while, or
    # if all tunnels of one end show it.
    fails_when: >-
      (not arrived and (loses_requests or sent_possibly >= limit('overlay_tunnel_delivery_least')))
      or (known(delivered_ratio) and known(proven_ratio)
      and delivered_ratio < limit('overlay_tunnel_delivered_ratio') and proven_ratio < limit('overlay_tunnel_delivered_ratio'))
      or (known(delivered_ratio) and known(best_ratio) and best_ratio < limit('overlay_tunnel_delivered_warn_ratio'))
    warns_when: known(delivered_ratio) and delivered_ratio < limit('overlay_tunnel_delivered_warn_ratio') and not may_be_burst
    info_when: not arrived
    unknown_when: loses_requests
    message:
      - when: not arrived and not loses_requests and sent_possibly < limit('overlay_tunnel_delivery_least')
        text: "{peer} received none of the few tunnel packets that {host} sent, which are too few to show a fault"
      - when: loses_requests and not known(arrived)
        text: "the tunnel from {host} to {peer} may be broken: connections through it get no reply, and the few packets sent are missing"
      - when: not arrived and to_gateway
        text: >-
          {peer} received none of the tunnel packets that {host} sent in {seconds:.0f} s; external connections fail if they take this
          tunnel, so a VM may lose some connections or all
      - when: not arrived and (sent < sent_possibly or sent == 0)
        text: "{peer} received none of the tunnel packets that {host} sent in {seconds:.0f} s"
      - when: not arrived
        text: "{peer} received none of {sent} tunnel packets that {host} sent in {seconds:.0f} s"
      - "{peer} received only {delivered_ratio:.0%} of the tunnel traffic that {host} sent in {seconds:.0f} s ({received} of {sent} packets)"
    remedy:
      fail:
        - when: not arrived
          text: >-
            Look for a rule on the routers, switches and firewalls between {host} and {peer} that drops UDP or GRE from {from_address} to
            {to_address}. Such a rule lets pings pass.
        - >-
          Look for a rate limit on UDP or GRE, an overloaded link, or one bad member of a port channel or ECMP group between {host} and {peer}.
      warn: Run again, because a burst of traffic can look like this. If it stays, look for a rate limit or a bad link between {host} and {peer}.
      info: Run `ansible-playbook midonet.diagnostics.connectivity`, which decides this with test packets.
      unknown: &test_tunnels run `ansible-playbook midonet.diagnostics.connectivity`, which decides this with test packets
    report:
      label: broken tunnels
      caption: tunnel packets lost
      rate: true
      volatile: [sample_hosts, sample_addresses]
      breaks: [tunnels]
      shows: {tunnels: VM traffic}
      proof:
        run: timeout 10 tcpdump -ni any -c 5 ip src {from_address} and dst {to_address} and not tcp and not icmp
        both_ends: true
        look_for: packets on the sender and fewer or none on the receiver, while their VMs talk
      tunnel_map: {fail: lost, pass: fine}
    causes:
      effect: true
      ruled_out_by: [connectivity.tunnel.delivery]
      one_way: true
      needs_network: true
      per_path: true
      shows_partition: {rank: 2, values: {status: [fail], arrived: [false]}}
    explains:
      - checks: [underlay.paths.delivery]
        join: pair
        because: The path probes take the same paths.
      - checks: [overlay.tunnel.traffic, overlay.flow_state.delivery, bgp.uplink.delivery]
        join: pair
        because: Tunnel packets are lost in transit.

  - id: overlay.flow_state.delivery
    asserts: Flow state reaches the hosts at which replies enter.
    subjects: fleet.flow_state
    subject: {kind: pair, name: "'flow state'"}
    keeps: [vm_ports, at_uplink, sample_hosts, sample_addresses]
    none_reason: no sampled connection was opened between two hosts
    # Flow state is sent once, so a single lost packet costs one connection.
    fails_when: dropped > accepted and (dropped > 1 or gets_no_state)
    unknown_when: (dropped * 4 > accepted and not is_isolated_drop) or (accepted == 0 and may_hide_drops)
    message:
      fail: >-
        flow state does not get from {host} to {peer}, which drops the replies to new connections; one of {dropped} is {example}
      unknown:
        - when: dropped > 0
          text: "flow state may be lost from {host} to {peer}, which drops the replies to some connections, such as {example}"
        - "flow state may be lost from {host} to {peer}: none of the sampled connections gets a reply"
    remedy:
      fail:
        - when: tunnel_works
          text: >-
            Agents send flow state through the tunnel with the key 0xffffff, and by default with DSCP 46. Look for a device between {host}
            and {peer} that filters by VNI, GRE key or DSCP, and check that both agents have the same version.
        - >-
          No other packet of {host} was seen to reach {peer}, so the whole tunnel may be broken. Look for a device between them that drops
          UDP or GRE, or only the key 0xffffff or DSCP 46. `ansible-playbook midonet.diagnostics.connectivity` tells which.
      unknown: *test_tunnels
    report:
      label: replies dropped without flow state
      caption: flow state lost
      rate: true
      breaks: {connections: {}, outside: {at_uplink: [true]}}
      volatile: [tunnel_works, accepted, dropped, example, sample_hosts, sample_addresses]
      proof:
        run: timeout 20 tcpdump -ni any -c 9 udp[12:4]=0xffffff00 or ip[24:4]=0xffffff
        both_ends: true
        look_for: packets that leave {host} for {peer} and do not arrive, while VMs open connections
        output: overlay.flow_sample
        line: ' any .* drop'
    causes:
      effect: true
      ruled_out_by: [connectivity.filter.replies]
      seen_directly: true
      one_way: true
      needs_network: true
      group_by: name
      explained_like: [overlay.tunnel.delivery]
    explains:
      - checks: [bgp.uplink.delivery]
        join: all
        because: The gateway drops the replies for which it has no state.
        when: [{cause: at_uplink, in: [true]}]

  - id: overlay.tunnel.suspect
    asserts: Where a tunnel may be losing packets, its hosts have no setting that could drop them.
    subjects: fleet.suspects
    subject: {kind: setting, name: setting}
    where: traffic == 'tunnel'
    none_reason: the effect of every setting on the tunnels' way is known
    # A loss that is certain names the setting in its own remedy.
    warns_when: known(fewest_lost) and fewest_lost < limit('overlay_tunnel_delivery_least')
    message: "a tunnel of {host} may be losing packets, and {setting} could drop them"
    remedy: Rule this out before you search the network. midonet.diagnostics.connectivity tests the tunnel with packets of its own.
    report:
      label: possible packet filters
      proof: {run: ip -d link show; tc -s qdisc show; iptables-save -c, look_for: the setting that is named above}

  - id: overlay.tunnel.large
    asserts: Large tunnel packets arrive as well as small ones.
    guide: [G20]
    subjects: fleet.tunnel_traffic
    subject: {kind: pair, name: to_address}
    suspects: {traffic: [tunnel]}
    none_reason: no tunnel carried a packet between the two samples
    where: peer != ''
    skip_when: >-
      sent_large < limit('overlay_tunnel_delivery_least') or not arrived
      or (received_largest_bytes < limit('overlay_tunnel_large_bytes') and received_mean_bytes * 2 < sent_mean_bytes
      and not (known(proven_ratio) and proven_ratio < limit('overlay_tunnel_delivered_ratio')))
    skip_reason: no large packets were sent, nothing arrives, or the two ends may not have counted the same packets
    # All packets from a peer to a port share one flow, so many small ones lower its mean without any being lost.
    fails_when: received_largest_bytes < limit('overlay_tunnel_large_bytes') and received_mean_bytes * 2 < sent_mean_bytes
    message: >-
      {host} sent {sent_large} large tunnel packets to {peer}, which received only small ones (at most {received_largest_bytes} bytes on average)
    # A low MTU that full-size pings show would be the cause instead.
    remedy: >-
      If full-size pings pass from {host} to {peer}, check the tunnel offloads of their cards, and whether a VM's MTU is too large for the
      tunnel. If not, check the MTU of the switches and routers between them.
    report:
      label: large tunnel packets lost
      rate: true
      breaks: [tunnels]
      proof:
        run: timeout 10 tcpdump -ni any -c 5 src {from_address} and dst {to_address} and not tcp and greater 1200
        both_ends: true
        look_for: large packets on the sender and none on the receiver
      tunnel_map: {fail: narrow, pass: fine}
    causes:
      effect: true
      one_way: true
      per_path: true
    explains:
      - checks: [overlay.tunnel.delivery]
        join: pair
        because: The large ones among the tunnel packets are lost.
        when: [{effect: arrived, in: [true]}]

  - id: overlay.tunnel.destination
    asserts: Tunnel packets are sent to the host that has the virtual port.
    guide: [G16]
    subjects: fleet.tunnel_traffic
    subject: {kind: pair, name: to_address}
    rests_on: []
    none_reason: no tunnel carried a packet between the two samples
    skip_when: peer != '' and not arrived
    skip_reason: nothing arrives
    fails_when: >-
      (peer == '' and sent_possibly >= limit('overlay_tunnel_delivery_least'))
      or (dropped >= limit('overlay_tunnel_delivery_least') and not for_stopped_guest)
    unknown_when: dropped >= limit('overlay_tunnel_delivery_least') and for_stopped_guest
    message:
      - when: for_stopped_guest
        text: "{to_address} drops tunnel packets from {host}; they may be for a VM that is stopped there"
      - when: peer == ''
        text: "{host} sends tunnel packets to {to_address}, which is not in any tunnel zone"
      - "{host} sends tunnel packets to {to_address}, which drops them because it does not have the destination port"
    remedy: >-
      Check that the VM's port is bound to the host it runs on, and that the tunnel zone has the right addresses. If {host} still sends to
      {to_address}, restart its agent, which interrupts VM traffic.
    report:
      label: tunnels to the wrong host
      caption: tunnel to the wrong host
      impact: sender
      breaks: [tunnels]
      proof:
        run: timeout 10 tcpdump -n -T vxlan -i any -c 20 dst host {to_address} and ip and not tcp and not icmp
        look_for: tunnel packets that carry traffic for a VM on another host
    causes:
      one_way: true

  - id: overlay.tunnel.tested
    asserts: Every pair of hosts exchanged tunnel traffic during the run, so every tunnel was tested.
    guide: [G16]
    subjects: fleet.tunnel_coverage
    subject: {kind: fleet}
    none_reason: the flows were not sampled twice
    info_when: untested > 0
    unknown_reason: the traffic in the tunnels could not be counted
    message:
      - when: unread_count > 0
        text: tunnels were tested for {tested:,} of {pairs:,} host pairs; the others had no active flow, or have too many flows to read
      - tunnels were tested for {tested:,} of {pairs:,} host pairs; the others had no active flow
    remedy:
      - when: has_test
        text: The connectivity test samples the pairs of a large zone. To test one more, such as {example}, limit it to those and an API host.
      - midonet.diagnostics.connectivity tests them without VMs. For one pair, such as {example}, a ping between their VMs will do.
    report:
      label: untested tunnels

  - id: overlay.flow.output_port
    asserts: Flows output only to ports that exist.
    guide: [G18]
    groups: [compute, gateway]
    subjects: facts.tunnels
    subject: {kind: host}
    skip_when: not known(seconds)
    skip_reason: needs a second sample of the flows
    fails_when: dead_ends.packets > 0
    message: "stale flows sent {dead_ends.packets} packets in {seconds:.0f} s to {dead_ends.ports}, which the datapath no longer has"
    remedy: Run `service midolman restart` on {host} to clear its flows. This briefly interrupts VM traffic.
    report:
      label: flows to missing ports
      # A very large flow table is only sampled. A sample that is missing is a gap of its own.
      covered_by: [agent.flows.topology, overlay.datapath.bound_ports]
      breaks: [connections]

  - id: overlay.flow.drops
    asserts: The agent drops little traffic from local ports.
    guide: [G18]
    groups: [compute, gateway]
    subjects: facts.tunnels
    subject: {kind: host}
    skip_when: not known(seconds)
    skip_reason: needs a second sample of the flows
    # Never a fault by itself: dropping is what security groups are for.
    info_when: drops.packets >= seconds
    message: "{host} dropped {drops.packets} packets in {seconds:.0f} s, from {drops.ports}"
    remedy: If this traffic should pass, find out why it doesn't with midonet.diagnostics.trace -e midonet_from=TAP -e midonet_to=ADDRESS.
    report:
      label: dropped traffic
      note: true
