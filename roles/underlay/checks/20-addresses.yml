---
# IP addresses and netmasks.
checks:
  - id: underlay.addr.tunnel_ip
    asserts: The host's tunnel zone address is configured on an interface that is up.
    guide: [G14]
    subjects: fleet.tunnel_endpoints
    subject: {kind: address, name: address, key: zone}
    none_reason: no agent host is a member of a tunnel zone
    fails_when: not address_on_host or not link_up or lacks_local_route
    unknown_reason: the host's tunnel address or the state of its interface is unknown
    keeps: [link, zone]
    message:
      - when: not address_on_host
        text: zone {zone_name} sends tunnel traffic for {host} to {address}, but the host does not have that address
      - when: lacks_local_route and link_up
        text: "{host} accepts no packets for its tunnel address {address}, because the local route for it is missing"
      - zone {zone_name} sends tunnel traffic for {host} to {address}, which is on an interface that is down
    remedy:
      - when: lacks_local_route and link_up
        text: Run `ip route add local {address} dev {address_link} table local` on {host}, and correct whatever deleted that route.
      - when: address_on_host
        text: Run `ip link set {link} up` on {host}.
      - >-
        If {host} has lost {address}, add it to its tunnel interface again. If the zone is wrong, change it to {likely_address}:
        `midonet-cli -e tunnel-zone {zone} delete member host {host_id};
        midonet-cli -e tunnel-zone {zone} add member host {host_id} address {likely_address}` on an API host.
      - >-
        If {host} has lost {address}, add it to its tunnel interface again. If the zone is wrong, change it to the ADDRESS that the peers reach:
        `midonet-cli -e tunnel-zone {zone} delete member host {host_id};
        midonet-cli -e tunnel-zone {zone} add member host {host_id} address ADDRESS` on an API host.
    report:
      label: missing tunnel addresses
      caption: tunnel address missing
      breaks: [tunnels]
      proof: {run: ip addr show; ip -4 route show table local, output: topology.nsdb, section: TunnelZone$, line: '{name}'}
    explains:
      - checks: [overlay.tunnel.errors, overlay.tunnel.dropped]
        join: same
        because: The tunnel port cannot send from an address that the host does not have.
      - checks: [overlay.tunnel.delivery, overlay.tunnel.destination]
        join: pair
        because: Tunnels lead to an unassigned address.
      - checks: [underlay.neigh.peers]
        join: all
        because: Other hosts send ARP requests for an unassigned address.
        when: [{match: address}]
      # Seen when the address was removed from a running host.
      - checks: [zookeeper.mode, zookeeper.quorum]
        join: same
        because: Without its address the server cannot talk to the other voters.
      # Seen when the address was removed from a running host.
      - checks: [zookeeper.peer_ports]
        join: same
        because: The other voters try to reach an unassigned address.
      - checks: [underlay.ping.peer]
        join: pair
        always: true
        because: Peers send to an unassigned address.
      - checks: [overlay.tunnel.traffic]
        join: pair
        because: Tunnels lead to an unassigned address.
      - checks: [overlay.mtu.dhcp]
        join: pair
        because: An agent that cannot find its tunnel address gives VMs an MTU that ignores the tunnel overhead.
      - checks: [underlay.neigh.peers]
        join: pair
        because: Peers send ARP requests for an unassigned address.
      # Seen when the address was removed from a running host.
      - checks: [underlay.route.peers]
        join: same
        because: An interface that loses its address also loses the routes that depend on it.
      # Seen when the address was removed from a running host.
      - checks: [underlay.time.sources]
        join: same
        because: Without its address the host cannot reach its time sources.
      # Seen when the address was removed from a running host.
      - checks: [nsdb.zookeeper.connect, nsdb.cassandra.connect]
        join: same
        because: Without its address the host cannot reach the servers.
        when: [{effect: result, in: [timeout, unreachable]}]
      - checks: [underlay.route.peers]
        join: all
        because: Other hosts have no route to an address that is wrong in the tunnel zone.
        when: [{match: address}]

  - id: underlay.addr.unique
    asserts: No two hosts share an IP address, or a MAC address on the same network.
    subjects: fleet.addresses
    subject: {kind: address, name: address, peer: peer, key: key}
    fails_when: holders > 1
    keeps: [used_for, link]
    message:
      - "{address} is on {host} ({link}), but {card} also answers for it; that card was made by {maker}"
      - "{address} is on {host} ({link}), but {card} also answers for it"
      - "{address} is on {host} ({link}) and on {others}"
    remedy:
      - Change the address on either {host} or {card}. Neighbours may keep the wrong ARP entry for a minute.
      - Change the address on either {host} or {others}. Neighbours may keep the wrong ARP entry for a minute.
    report:
      label: duplicate addresses
      compares_hosts: true
      caption: duplicate address
      breaks: {tunnels: {used_for: [tunnel]}, outside: {used_for: [uplink]}, connections: {used_for: [trunk]}}
      proof: {run: '(ip -o addr show; ip -o link show) | grep -wF {name}', output: underlay.ip_addr, line: '{name}'}
    causes:
      other_hosts: others
      group_by: key
    explains:
      - checks: [underlay.ping.server, underlay.mtu.server, underlay.mtu.path]
        join: pair
        because: Replies alternate between the two owners of the address.
      - checks: [overlay.tunnel.delivery, overlay.tunnel.destination]
        join: pair
        because: Tunnel packets alternate between the two owners of the address.
      - checks: [underlay.neigh.peers, underlay.ping.peer, underlay.ping.quality, overlay.zone.address, nsdb.zookeeper.session]
        join: pair
        because: Replies alternate between the two owners of the address.
      - checks: [underlay.addr.tunnel_ip, underlay.identity.unique]
        join: same
        because: The host has another host's address instead of its own.
      - checks: [nsdb.zookeeper.connect, nsdb.cassandra.connect]
        join: pair
        because: TCP replies alternate between the two owners of the address.
        when: [{effect: result, in: [timeout, unreachable]}]
      - checks: [underlay.ping.duplicates]
        join: centre
        from_warning: true
        because: Both owners of the address answer.

  - id: underlay.addr.mask
    asserts: Hosts in the same network use the same netmask.
    subjects: fleet.netmasks
    subject: {kind: address, name: address}
    none_reason: no interface in use has an IPv4 network
    # Harmless as long as routes or proxy ARP make up for it.
    info_when: prefix_length != common_prefix_length
    keeps: [link]
    message: "{link} has {address}/{prefix_length}, but the other hosts in its network use the netmask /{common_prefix_length}"
    remedy: Change the address of {link} on {host} to {address}/{common_prefix_length} in its network configuration, and restore its routes.
    report:
      label: wrong netmasks
      compares_hosts: true
      caption: wrong netmask
      proof: {run: ip addr show, output: underlay.ip_addr, line: '{name}'}
    causes:
      circumstantial: true
    explains:
      - checks: [underlay.route.peers, underlay.route.default]
        join: centre
        from_warning: true
        because: With the wrong netmask, the host treats remote addresses as local, or vice versa.
      - through: [isolation, timeouts]
        because: With the wrong netmask, the host treats remote addresses as local, or vice versa.
