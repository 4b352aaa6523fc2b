---
# The bindings of virtual ports to interfaces.
checks:
  - id: agent.bindings.unique
    asserts: The virtual port is bound to one interface, and the interface to one port.
    guide: [G19]
    subjects: fleet.bound_ports
    subject: {kind: port, name: interface, key: key}
    rests_on: [key]
    none_reason: no virtual port is bound to a host of the run
    fails_when: len(also_on) > 0 or (len(more_ports) > 0 and not is_shared_device)
    warns_when: len(also_on_dead) > 0
    info_when: len(more_ports) > 0
    message:
      fail:
        - when: len(also_on) > 0
          text: virtual port {key} is bound to {interface} on {host}, and also on {also_on}
        - "{interface} on {host} is bound to virtual port {key}, and also to {more_ports}"
      warn: "virtual port {key} is bound to {interface} on {host}, but is also still bound to dead hosts: {also_on_dead}"
      info: "{interface} on {host} is shared by the agent's services and is also bound to {more_ports}"
    remedy:
      - when: len(also_on) == 0 and len(also_on_dead) == 0
        text: Find out which port {interface} on {host} belongs to, and remove the other binding with mm-ctl --unbind-port ID.
      - >-
        Nova shows the VM as {in_nova}. While it is not moving, remove the other binding with mm-ctl --unbind-port ID on the wrong host,
        or with midonet-cli if that host is gone.
      - >-
        Check first where the VM runs, and that it is not starting, stopping or migrating (openstack server show).
        Then remove the other binding with mm-ctl --unbind-port ID on the wrong host, or with
        midonet-cli if that host is gone.
    report:
      note_clears: true
      label: ports bound twice
      volatile: [in_nova]
      caption: bound twice
      breaks: [tunnels, connections, outside, dhcp, metadata]
      proof:
        module: topology_info -a port={key}
        look_for: more than one binding
        group: api
        output: topology.nsdb
        section: Port$
        line: '{key}'
    causes:
      other_hosts: also_on
      group_by: key
    explains:
      - checks: [overlay.tunnel.destination]
        join: pair
        because: Packets for the port go to the other host to which it is bound.
      - checks: [agent.bindings.port_active, topology.port.bound]
        join: port
        because: A port can only be active on one of the two hosts.
      - checks: [vm.tap.name, vm.tap.datapath, overlay.datapath.bound_ports]
        join: port
        because: The interface is on the other host to which the port is bound.
        when: [{cause: status, in: [fail]}]

  - id: agent.bindings.agree
    asserts: The virtual port and its host agree on the binding.
    guide: [G19]
    subjects: fleet.bound_ports
    subject: {kind: port, name: interface, key: key}
    rests_on: [key]
    none_reason: no virtual port is bound to a host of the run
    # Up to 2015.06 a binding is stored at the port, which others send by, and at the host, whose agent plugs by it.
    fails_when: not told_to_host
    warns_when: len(stale_on) > 0
    message:
      fail: virtual port {key} is bound to {interface} on {host}, but is missing from the host's binding list, so the agent does not plug it in
      warn: virtual port {key} has moved to {host}, but is still listed on {stale_on}
    remedy:
      fail: >-
        If a VM uses it, that must still run on {host}, and not be starting, stopping or migrating.
        Run `mm-ctl --bind-port {key} {interface}` on {host}.
      warn: >-
        If {stale_on} no longer has the interface, delete the old binding: `midonet-cli -e host {stale_host_id} delete binding port {key}` on an API host.
    report:
      label: bindings missing from hosts
      caption: binding missing
      breaks: [tunnels, connections, outside, dhcp, metadata]
      proof:
        module: topology_info -a port={key}
        look_for: the hosts that list it
        group: api
        output: topology.nsdb
        section: Port$
    explains:
      # Seen on 2015.06 with a port that was bound elsewhere without being unbound.
      - checks: [agent.bindings.port_active]
        join: port
        because: The agent only activates ports that are in its host's binding list.
        when: [{cause: status, in: [fail]}]

  - id: agent.bindings.port_active
    asserts: Bound ports are active when their interface is up.
    guide: [G19, G41]
    subjects: fleet.bound_ports
    subject: {kind: port, name: interface, key: key}
    rests_on: [key]
    none_reason: no virtual port is bound to a host of the run
    # vm.tap and underlay.link report an interface that is missing or down.
    skip_when: not active_told or not interface_up
    skip_reason: the interface is not up, or this API version does not report whether ports are active
    fails_when: not active
    message: "{interface} on {host} is up, but NSDB shows its virtual port {key} as inactive"
    remedy: >-
      If a VM uses it, that must still run on {host}, and not be starting, stopping or migrating.
      Run `mm-ctl --unbind-port {key} && sleep 5 && mm-ctl --bind-port {key} {interface}` on {host}, which interrupts only this port. If that
      doesn't help, search /var/log/midolman/midolman.log for {interface}, then restart the agent, which interrupts all VM traffic.
    report:
      label: inactive ports
      caption: port inactive
      breaks: [tunnels, connections, outside, dhcp, metadata]
      proof:
        module: topology_info -a port={key}
        look_for: active is false
        group: api
        output: topology.nsdb
        section: Port$
    causes:
      effect: true

  - id: agent.bindings.flaps
    asserts: No bound port keeps going inactive.
    subjects: fleet.port_flaps
    subject: {kind: port, name: interface, key: key}
    none_reason: no bound port went inactive in the last hour
    # A port that has been steady for a quarter of an hour has recovered.
    warns_when: flaps >= 5 and age_s <= 900
    message: "port {port} is flapping: it went inactive {flaps} times in the last hour, most recently {age_s:duration} ago"
    remedy: >-
      Search /var/log/midolman/midolman.log and the kernel's log on {host} for {interface}. Look for a VM that keeps restarting, a link that
      keeps going down, or another program that manages the interface.
    report:
      label: flapping ports
      caption: port flapping
      volatile: [flaps, age_s]
      proof: {run: 'grep -h {key} /var/log/midolman/midolman.log | tail', look_for: the port going up and down, output: topology.nsdb, line: '{key}'}
