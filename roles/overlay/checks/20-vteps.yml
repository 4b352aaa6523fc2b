---
# Hardware VTEPs.
checks:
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
