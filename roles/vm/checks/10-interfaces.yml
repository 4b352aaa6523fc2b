---
# What ties a VM or a container to the virtual network: its interface, whatever that is called.
checks:
  - id: vm.transit
    asserts: A VM that starts, stops or moves is done within five minutes.
    subjects: fleet.transits
    subject: {kind: port, name: interface, key: key}
    rests_on: [key, transit]
    none_reason: no VM is in a transitional state
    fails_when: is_stuck
    info_when: not is_stuck
    keeps: [server_id, is_presumed]
    message:
      fail:
        - when: transit == 'migrating'
          text: "{server} has been migrating for {seconds:duration}, and has no network until it resumes"
        - "{server} has been {transit} for {seconds:duration}"
      info:
        - when: transit == 'migrating'
          text: "{server} is migrating, and has no network until it resumes"
        - "{server} is {transit}"
    remedy:
      fail:
        - when: transit == 'migrating' and known(server_id)
          text: >-
            Leave its port as it is. `nova server-migration-list {server_id}` shows the migration and its ID. If that is still running, pause
            the VM until the copy is done: `nova live-migration-force-complete {server_id} ID`. Aborting it would leave the port unbound.
        - Leave its port as it is while Nova works on it. Search nova-compute's log for the VM to see what it is waiting for.
      info: Leave its port as it is, and check again in a few minutes.
    report:
      label: VMs stuck in a transitional state
      caption: stuck in a transitional state
      breaks: [tunnels, connections, outside, dhcp, metadata]
      needed_for: [connections]
      volatile: [seconds]
      proof: {run: 'virsh list --all; ip link show {name}', look_for: 'a paused or missing VM', output: vm.libvirt, line: '"{name}"'}
    causes:
      split_by: transit
    explains:
      - checks: [overlay.tunnel.destination]
        join: pair
        because: The destination host drops packets for a VM that cannot receive them.

  - id: vm.guest.state
    asserts: The VM of each bound port runs and holds its tap, unless it was stopped or paused on purpose.
    subjects: fleet.guests
    subject: {kind: port, name: interface, key: key}
    rests_on: [key, condition]
    none_reason: no bound port has a libvirt domain
    fails_when: outcome == 'fail'
    warns_when: outcome == 'warn'
    unknown_when: condition == 'unknown' or may_be_outage
    info_when: outcome == 'info'
    keeps: [condition, server_id, may_be_outage, needs_counters]
    message:
      - when: party == 'tenant'
        text: "{server} {text}; this is up to its tenant"
      - "{server} {text}"
    remedy: "{fix:remedy}"
    report:
      label: VMs down or cut off
      caption: VM down or cut off
      volatile: [outcome, party, server, text, fix]
      breaks: [tunnels, connections, outside, dhcp, metadata]
      proof:
        run: virsh list --all; virsh domif-getlink {domain} {name}; ip link show {name}
        look_for: a state other than running, a link that is down, or a tap that is missing or has NO-CARRIER
        output: vm.libvirt
        line: '"{name}"'
    causes:
      split_by: condition
    explains:
      - checks: [overlay.tunnel.destination]
        join: pair
        because: The destination host drops packets for a VM that cannot receive them.

  - id: vm.port.leftover
    asserts: No port is left over from a VM that was deleted, is gone from its host, or failed more than a day ago.
    subjects: fleet.nova_ports
    subject: {kind: port, name: interface, key: key}
    rests_on: [key]
    none_reason: no VM was looked up in Nova
    warns_when: leftover != ''
    message: "{leftover}"
    remedy: "{fix:remedy}"
    report:
      label: leftover ports
      caption: leftover port
      volatile: [leftover, fix]
      proof:
        run: virsh list --all; ip link show {name}
        look_for: no running VM, and a tap that is missing or has NO-CARRIER
        output: vm.libvirt
    explains:
      - checks: [underlay.packets.discarded]
        join: same
        from_warning: true
        because: No VM takes the packets.
        when: [{effect: place, in: [vm]}]

  - id: vm.guest.unique
    asserts: A VM runs on only one host, unless it is migrating.
    subjects: fleet.vm_copies
    subject: {kind: port, name: interface, key: key}
    rests_on: [key, bound_host]
    none_reason: no VM runs on two hosts
    warns_when: not is_migrating
    message: "{server} runs on both {host} and {bound_host}; its port is bound to {bound_host}"
    remedy:
      - >-
        Leave its port as it is. Nova shows the VM as {in_nova}. Stop the other copy soon (virsh destroy), unless a migration has begun:
        two copies corrupt a shared disk.
      - >-
        Leave its port as it is. Look up the VM's host in Nova (openstack server show). Unless it is migrating, stop the other copy soon
        (virsh destroy): two copies corrupt a shared disk.
    report:
      label: VMs that run twice
      volatile: [in_nova]
      caption: VM runs twice
      proof: {run: 'virsh list; ip link show {name}', look_for: a running VM and a tap with a carrier, output: vm.libvirt, line: '"{name}"'}

  - id: vm.tap.name
    asserts: The interface of each bound port exists, and a tap has the usual name.
    guide: [G47]
    subjects: fleet.bindings
    subject: {kind: port, name: interface, key: key}
    rests_on: [key, interface]
    none_reason: no virtual port is bound to a host of the run
    skip_when: guest_explains
    skip_reason: its VM is not running here, or has lost the tap
    fails_when: not link_exists
    info_when: startswith(interface, 'tap') and interface != expected_tap
    message:
      fail:
        - when: len(router_ids) > 0
          text: "the BGP speaker is not running on {host}, although it has a peer: its interface {interface} does not exist"
        - when: purpose == 'container'
          text: "{interface} of virtual port {key} does not exist on {host}: its service container (VPN or health monitor) is not running"
        - when: purpose == 'uplink'
          text: "the uplink {interface} of virtual port {key} does not exist on {host}"
        - "{interface} of virtual port {key} does not exist on {host}"
      info: "{interface} is bound to virtual port {key}; Nova would have named it {expected_tap}"
    remedy:
      fail:
        - when: len(router_ids) > 0
          text: >-
            A speaker that has lost its last peer does not come back with a new one. Run `service midolman restart` on {host}, so that its
            container is made again. This interrupts that host's traffic.
        - when: purpose == 'container'
          text: Search /var/log/midolman on {host} for {interface} to see why the container did not start. It needs libreswan or haproxy.
        - when: known(meant_tap)
          text: >-
            The binding looks misspelt: {host} has {meant_tap}, and no port is bound to it. If that is this port's VM, and it is
            not starting, stopping or migrating, run
            `mm-ctl --unbind-port {key} && sleep 5 && mm-ctl --bind-port {key} {meant_tap}` on {host}. This interrupts nothing: the port has no traffic.
        - when: purpose == 'uplink'
          text: Create {interface} on {host} and make it permanent. If it was renamed, bind port {key} to the new name.
        - >-
          Check with `virsh list` whether the VM is running on {host}. If it has moved, and is no longer starting or migrating, bind its
          port on the new host.
    report:
      note_clears: true
      label: missing taps
      caption: tap missing
      breaks: [tunnels, connections, outside, dhcp, metadata]
      proof:
        run: ip link show {name} || ip -o link show | grep :.tap
        look_for: no such device, and perhaps a tap with a similar name and no master
        output: topology.nsdb
        section: Port$
        line: '{key}'
    explains:
      - checks: [vm.tap.up, vm.tap.datapath, overlay.datapath.bound_ports, agent.bindings.port_active]
        join: port
        because: The interface does not exist.
      - checks: [overlay.tunnel.destination]
        join: pair
        because: The destination host drops packets for a VM that cannot receive them.
      - checks: [bgp.uplink.plugged]
        join: port
        because: The uplink does not exist, so its port is inactive.
      - checks: [bgp.session, bgp.namespace]
        join: all
        because: The speaker is not running, and the peer's BGP packets are sent to it and not to the uplink's own daemon.
        when: [{match: router_ids}]

  - id: vm.tap.up
    asserts: The interface of a VM or container is up, and its other end is attached.
    guide: [G47]
    subjects: fleet.bindings
    subject: {kind: port, name: interface, key: key}
    rests_on: [key, admin_up, carrier]
    where: purpose in ['vm', 'container']
    none_reason: no tap is bound to a virtual port
    skip_when: not link_exists or (known(guest_explains) and guest_explains)
    skip_reason: the tap does not exist, or its VM does not use it
    # A VM that is shut off may leave its tap behind, but a container that stops takes its veth pair with it.
    fails_when: not admin_up or (is_veth and not carrier)
    warns_when: not carrier and not guest_explains
    message:
      fail:
        - when: not admin_up
          text: "{interface} of virtual port {key} on {host} is administratively down"
        - "{interface} on {host} has no carrier: the other end, in its container, is down"
      warn: "{interface} on {host} has no carrier: no VM is attached to it"
    remedy:
      fail:
        - when: not admin_up
          text: Run `ip link set {interface} up` on {host}.
        - when: purpose == 'container'
          text: Search /var/log/midolman on {host} for {interface}.
        - Set the other end of {interface} up, in the network namespace of its container on {host}.
      warn: Check with `virsh list` whether the VM of port {key} is running on {host}.
    report:
      label: taps down
      caption: tap down
      breaks: [tunnels, connections, outside, dhcp, metadata]
      proof: {run: 'ip -s link show {name}', output: underlay.ip_link, line: '^\d+: {name}[:@]'}
    explains:
      - checks: [vm.tap.datapath, overlay.datapath.bound_ports, agent.bindings.port_active]
        join: port
        because: The agent takes an interface out of the datapath when it goes down.
      - checks: [overlay.tunnel.destination]
        join: pair
        because: The destination host drops packets for a VM that cannot receive them.
      - checks: [underlay.packets.discarded]
        join: same
        from_warning: true
        because: No VM takes the packets.
        when: [{effect: place, in: [vm]}]

  - id: vm.tap.mtu
    asserts: A VM's tap has room for the packets that the VM may receive.
    subjects: fleet.hops
    subject: {kind: link, name: name, key: interface.mtu}
    where: role == 'tap'
    none_reason: no tap is bound to a virtual port
    # The agent gives taps an MTU of 65000, but only when it plugs them in. A VM has the MTU of DHCP, or that of Neutron from its metadata.
    fails_when: >-
      (known(packet_bytes) and interface.mtu < packet_bytes)
      or (interface.mtu < largest_vm_mtu and known(interface.delta.tx_errors) and interface.delta.tx_errors > 0)
    warns_when: interface.mtu < largest_vm_mtu
    keeps: [vm_ports]
    message:
      fail:
        - "{name} of {vm} has MTU {interface.mtu}: it drops larger packets for the VM, whose MTU is {largest_vm_mtu}"
        - "{name} has MTU {interface.mtu}: it drops larger packets for its VM, whose MTU is {largest_vm_mtu}"
      warn:
        - "{name} has MTU {interface.mtu}: that is enough if its VM uses {packet_bytes}, but not if it uses {largest_vm_mtu}"
        - "{name} has MTU {interface.mtu}: its VM's own MTU is unknown, but is usually {largest_vm_mtu}"
    remedy: Run `ip link set {name} mtu {largest_vm_mtu}` on {host}, which interrupts nothing, and keep the network manager away from taps.
    report:
      label: low tap MTU
      caption: tap MTU too small
      breaks: [connections]
      proof: {run: 'ip -s link show {name}', output: underlay.ip_link, line: '^\d+: {name}[:@]'}
    causes:
      group_by: key    # a network manager resets all taps alike
    explains:
      - checks: [underlay.packets.discarded]
        join: same
        because: The tap counts each packet that does not fit.
        when: [{effect: place, in: [tap_errors]}]

  - id: vm.tap.datapath
    asserts: The interface of a VM or container is in the datapath.
    guide: [G17]
    subjects: fleet.bindings
    subject: {kind: port, name: interface, key: key}
    rests_on: [key, carrier]
    where: purpose in ['vm', 'container']
    none_reason: no tap is bound to a virtual port
    skip_when: not link_exists or not admin_up or guest_explains
    skip_reason: the tap is missing, down or unused
    fails_when: not in_datapath
    message: "{interface} on {host} is not in the datapath: virtual port {key} gets no traffic"
    remedy:
      - when: purpose == 'container'
        text: Search the agent log on {host} for {interface}.
      - when: not carrier
        text: "{interface} on {host} is bound, but has no carrier. Check that its VM or container is running."
      - >-
        Nova shows the VM as {in_nova}. Only while it runs on {host} and is not moving, run
        `mm-ctl --unbind-port {key} && sleep 5 && mm-ctl --bind-port {key} {interface}` there, which interrupts only this port. If
        that doesn't help, search the agent log for {interface}.
      - >-
        The VM must still run on {host}, and not be starting, stopping or migrating (openstack server show).
        Run `mm-ctl --unbind-port {key} && sleep 5 && mm-ctl --bind-port {key} {interface}` on {host}, which interrupts only this port. If
        that doesn't help, search the agent log for {interface}.
    report:
      label: taps not in the datapath
      volatile: [in_nova]
      caption: tap not in the datapath
      breaks: [tunnels, connections, outside, dhcp, metadata]
      needed_for: [connections]
      proof:
        run: ip -d link show {name}
        look_for: no master midonet
        output: overlay.datapath
