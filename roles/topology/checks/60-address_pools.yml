---
# The free addresses of networks.
checks:
  - id: topology.pools
    asserts: Networks have a free IPv4 address for the next VM, router or floating IP.
    not_in_trace: true
    subjects: fleet.full_networks
    subject: {kind: object, name: kind}
    # Only a warning, because all that exists keeps working.
    warns_when: networks != ''
    keeps: [kind]
    message:
      - when: kind == 'external'
        text: no free IPv4 address is left in external {networks}, so a new floating IP or router gateway would fail
      - no free IPv4 address is left in tenant {networks}, so a new VM would fail there
    remedy:
      - when: kind == 'external'
        text: >-
          Widen the allocation pools, add a subnet, or have unused floating IPs released. `openstack floating ip list --network {first_id}`
          lists them all; the unused ones have no port.
      - If the owner needs more VMs, they can add a subnet or release unused ports. `openstack port list --network {first_id}` shows the ports.
    report:
      label: used-up address pools
      proof:
        module: topology_info -a id={first_id}
        look_for: the allocation pools
        output: topology.nsdb
        section: NeutronSubnet$
