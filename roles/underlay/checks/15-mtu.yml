---
# The MTU of interfaces, routes and the paths between tunnel addresses. That of the paths to servers is with the pings.
checks:
  - id: underlay.mtu.port
    asserts: Tunnel ports, trunks and the interface metadata have room for the packets of VMs.
    subjects: fleet.hops
    subject: {kind: link, name: name}
    where: role in ['tunnel_port', 'metadata'] or 'trunk' in used_for
    none_reason: no host lists a tunnel port or a trunk as an interface
    # The proxy tells each VM how large a segment may be, but Linux never announces less than 256 bytes.
    fails_when: interface.mtu < packet_bytes and (role != 'metadata' or interface.mtu < 296)
    keeps: [used_for]
    message: "{name} has MTU {interface.mtu}, too small for {packet_bytes}-byte packets from VMs; it is used for {used_for:words}"
    remedy: >-
      Run `ip link set {name} mtu {packet_bytes}` on {host}, and keep the network manager away from that interface. Some cards interrupt
      the link for a moment.
    report:
      label: low MTU in the datapath
      breaks:
        tunnels: {used_for: [tunnel, vm]}
        outside: {used_for: [uplink, vm]}
        connections: {used_for: [trunk, vm]}
        metadata: {used_for: [metadata, vm]}
      proof: {run: 'ip -s link show {name}', output: underlay.ip_link, line: '^\d+: {name}[:@]'}
    explains:
      - checks: [overlay.tunnel.errors, overlay.tunnel.dropped, underlay.link.errors]
        join: same
        because: The datapath counts each packet that does not fit as a transmit error.
      - checks: [overlay.tunnel.large, overlay.tunnel.delivery, connectivity.tunnel.full_size, connectivity.tunnel.bulk]
        join: pair
        because: Large packets do not fit the tunnel port.
        when: [{cause: used_for, contains_any: [tunnel]}]

  - id: underlay.mtu.route
    asserts: No route to a tunnel peer has an MTU that is too small for the tunnel.
    subjects: fleet.routes_to
    subject: {kind: route, name: address}
    where: purpose == 'tunnel' and (known(mtu) or not known(found))
    none_reason: no route to a tunnel peer has an MTU of its own
    fails_when: mtu < packet_bytes
    keeps: [link]
    message: the route to {address} has MTU {mtu}, but tunnels need {packet_bytes}
    remedy: Find the route with `ip route show to match {address}` on {host}. Replace it by one without an MTU, and correct whatever set it.
    report:
      label: low route MTU
      breaks: [tunnels]
      proof: {run: 'ip route get {name}', output: underlay.ip_route, line: ' mtu '}
    explains:
      - checks: [underlay.mtu.path, overlay.tunnel.large, overlay.tunnel.errors, overlay.tunnel.dropped, connectivity.tunnel.full_size]
        join: pair
        because: Full-size tunnel packets do not fit the route.
      - checks: [underlay.paths.delivery]
        join: pair
        because: Full-size probes do not fit either.
        when: [{effect: loss, in: [large]}]
      - checks: [underlay.packets.discarded]
        join: same
        because: Full-size tunnel packets do not fit the route.
        when: [{effect: place, in: [too_large]}]

  - id: underlay.mtu.headroom
    asserts: The tunnel interface has room for a full-size VM packet plus the tunnel overhead.
    guide: [G20]
    subjects: fleet.tunnel_endpoints
    subject: {kind: link, name: link, key: zone}
    none_reason: no agent host is a member of a tunnel zone
    fails_when: mtu < limit('underlay_vm_mtu') + overhead
    unknown_reason: the MTU of the tunnel interface or the type of the tunnel zone is unknown
    message: "{link} has MTU {mtu}, but {limit('underlay_vm_mtu')}-byte VM packets need {limit('underlay_vm_mtu') + overhead} in a {zone_type} tunnel"
    remedy: >-
      Check that the switch port allows it, then run `ip link set {link} mtu {max(limit('underlay_vm_mtu') + overhead, common_mtu)}` on {host} and
      make it permanent. Some cards interrupt the link for a moment. Or lower the MTU of the VMs.
    report:
      label: MTU too small
      covered_by: [underlay.mtu.path]
      breaks: [tunnels]
      proof: {run: 'ip -s link show {name}', output: underlay.ip_link, line: '^\d+: {name}[:@]'}
    causes:
      settings: [mtu]
    explains:
      - checks: [underlay.paths.delivery]
        join: pair
        because: Full-size probes do not fit either.
        when: [{effect: loss, in: [large]}]
      - checks: [overlay.tunnel.large]
        join: pair
        because: Large tunnel packets do not fit the link at one end.
      - checks: [overlay.mtu.dhcp]
        join: same
        because: The tunnel interface's MTU is too low for the MTU that VMs are given.
      - checks: [underlay.mtu.path]
        join: pair
        always: true
        because: A full-size packet and the tunnel header do not fit the link at one end.
      - checks: [overlay.tunnel.errors, overlay.tunnel.dropped]
        join: same
        because: A full-size packet and the tunnel header do not fit the host's own link.
      - checks: [underlay.packets.discarded]
        join: same
        from_warning: true
        because: Full-size tunnel packets do not fit the link.
        when: [{effect: place, in: [too_large]}]

  - id: underlay.mtu.consistent
    asserts: The tunnel interface has the same MTU as most others in its zone.
    guide: [G20]
    # When the API tells no zones, these are interfaces towards the NSDB that take less than most others in their network.
    subjects: fleet.tunnel_endpoints
    subject: {kind: link, name: link, key: zone}
    none_reason: no agent host is a member of a tunnel zone
    fails_when: mtu < common_mtu
    warns_when: mtu > common_mtu
    unknown_reason: the MTU of the tunnel interface is unknown on this host or on its peers
    keeps: [zone]
    message:
      # trace and --limit query only a part of the zone.
      - when: known(zone) and members == 2
        text: "{link} has MTU {mtu}, but the other queried member of zone {zone_name} has {common_mtu}"
      - when: known(zone)
        text: "{link} has MTU {mtu}, but {common_mtu} is usual among the {members} queried members of zone {zone_name}"
      - when: members == 2
        text: "{link} has MTU {mtu}, but the other interface in {common_subnet} has {common_mtu}"
      - "{link} has MTU {mtu}, but most of the {members} interfaces in {common_subnet} have {common_mtu}"
    remedy:
      - when: mtu < common_mtu
        text: >-
          Run `ip link set {link} mtu {common_mtu}` on {host}, then make it permanent in the network configuration. Some cards interrupt the link for
          a moment.
      # Lowering it would cut off storage or VLANs that rely on the larger one.
      - Find out whether anything on {host} needs the larger MTU. Then lower it on {link} to {common_mtu}, or raise it on the other hosts.
    report:
      label: MTU mismatches
      compares_hosts: true
      caption: MTU mismatch
      covered_by: [underlay.mtu.path]
      breaks: [tunnels]
      proof: {run: 'ip -s link show {name}', output: underlay.ip_link, line: '^\d+: {name}[:@]'}
    causes:
      settings: [mtu]
    explains:
      - checks: [underlay.paths.delivery]
        join: pair
        because: Full-size probes do not fit either.
        when: [{effect: loss, in: [large]}]
      - checks: [underlay.mtu.server]
        join: pair
        because: The end with the lower MTU limits the packet size.
      - checks: [overlay.tunnel.large]
        join: pair
        because: Large tunnel packets do not fit the link at one end.
      - checks: [underlay.mtu.headroom, underlay.mtu.path]
        join: pair
        always: true
        because: The end with the lower MTU limits the packet size.
      # Direct, because underlay.mtu.headroom cannot fail while the VMs' largest MTU is unknown.
      - checks: [overlay.tunnel.errors, overlay.tunnel.dropped]
        join: same
        because: Full-size tunnel packets from peers do not fit this link.

  - id: underlay.mtu.uplink
    asserts: Gateway uplinks have room for a full-size VM packet.
    subjects: fleet.uplinks
    subject: {kind: link, name: name}
    none_reason: the run has no gateway with an uplink
    # Nobody between VM and uplink tells the sender that its packet is too long: the datapath throws it away.
    fails_when: mtu < limit('underlay_vm_mtu') or (mtu < common_mtu and mtu < limit('underlay_outside_mtu'))
    message:
      - when: mtu < limit('underlay_vm_mtu')
        text: "{name} has MTU {mtu}, too small for {limit('underlay_vm_mtu')}-byte packets from VMs"
      - "{name} has MTU {mtu}, but most of the {uplinks} uplinks have {common_mtu}: it drops full-size incoming packets"
    remedy: >-
      Check that the upstream router allows it, then run `ip link set {name} mtu {max(common_mtu, limit('underlay_vm_mtu'))}` on {host} and make it
      permanent. Some cards interrupt the link for a moment.
    report:
      label: low uplink MTU
      compares_hosts: true
      breaks: [outside]
      proof: {run: 'ip -s link show {name}', output: underlay.ip_link, line: '^\d+: {name}[:@]'}

  - id: underlay.mtu.path
    asserts: Full-size packets pass unfragmented between tunnel addresses wherever small ones do.
    guide: [G20]
    subjects: fleet.tunnel_pairs
    subject: {kind: pair, name: to_address}
    suspects: {traffic: [tunnel]}
    none_reason: no host has a tunnel peer to probe
    # The small pings are needed only to interpret a loss of large ones.
    skip_when: >-
      (known(received) or full_size.loss_ratio > 0)
      and (received == 0 or ((is_overruled or may_have_bad_path) and received < ping.sent)
      or (filtered != 'none' and not known(full_size.error)))
    skip_reason: small packets are lost too, or a firewall drops some pings
    # What gets through once has room; that the rest is lost has another reason.
    fails_when: full_size.received == 0 and not full_size_traced and not full_size_probed and is_too_narrow
    sample: {lost: full_size.sent - full_size.received, total: full_size.sent, minimum: "limit('underlay_ping_loss_least')"}
    warns_when: full_size.received == 0 and (full_size_traced or is_too_narrow)
    unknown_reason: ping gave no result
    keeps: [path_mtu]
    message:
      fail:
        - traffic from {from_address} to {to_address} is limited to {path_mtu} bytes; tunnels need {full_size_bytes}
        - "{full_size_bytes}-byte packets from {from_address} to {to_address} are lost, while small ones get through"
      warn:
        - when: full_size_probed
          text: a router with MTU {path_mtu} fragments tunnel packets; they have {full_size_bytes} bytes, and go from {from_address} to {to_address}
        - when: full_size_probed
          text: "{full_size_bytes}-byte pings from {from_address} to {to_address} are lost, but UDP of that size gets through on many paths"
        - >-
          only {full_size.received} of {full_size.sent} {full_size_bytes}-byte pings from {from_address} to {to_address} were answered;
          {received} of {ping.sent} small ones were
    remedy: >-
      Find the switch, router or interface between {host} and {peer} that does not pass {full_size_bytes} bytes, and raise its MTU.
    report:
      label: full-size packets lost
      breaks: [tunnels]
      proof:
        run: ping -n -c 3 -M do -s {payload} -I {from_address} {to_address}
        output: underlay.ping_full_size
        line: ' [1-9][\d.]*% packet loss|Frag needed|too long|is unreachable'
        section: '{name}'
      tunnel_map: {fail: narrow, pass: pinged}
    causes:
      effect: true
      per_path: {full_size_probed: [false]}
    explains:
      - checks: [underlay.paths.delivery]
        join: pair
        because: Full-size probes do not fit either.
        when: [{effect: loss, in: [large]}]
      - checks: [underlay.mtu.server]
        join: all
        because: A low MTU on a switch or router affects server traffic as well as tunnels.
      - checks: [overlay.tunnel.large]
        join: all    # large fleets ping only a sample of the pairs
        because: The path MTU is too low for large packets, including tunnel packets.
      - checks: [overlay.tunnel.delivery]
        join: all
        because: The large ones among the tunnel packets are lost.
        when: [{effect: arrived, in: [true]}]
