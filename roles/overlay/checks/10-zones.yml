---
# Tunnel zones, their members and their addresses.
report:    # the defaults for all files of this role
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
