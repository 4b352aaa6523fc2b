# A real cloud without Neutron, after its VMs were idle for so long that the bridges forgot them. Its intents must still be verified.

idle-vms:
  about: the MAC tables are empty
  base: 2015.06-healthy
  edits:
    - &no-mac-entries {hosts: [nsdb1], command: topology.rules, regex: [['(### \S*/mac_table\n[^\[]*)\[.*', '\1[]']]}
  truth: {outcome: healthy, causes: []}

idle-vms-with-static-addresses:
  about: the MAC and ARP tables are empty, and DHCP has no entries
  base: 2015.06-healthy
  edits:
    - *no-mac-entries
    - &no-dhcp-entries {hosts: [nsdb1], command: topology.subnets, regex: [['(### \S*/hosts\n[^\[]*)\[.*', '\1[]']]}
    - &no-arp-entries {hosts: [nsdb1], command: topology.rules, regex: [['(### \S*/arp_table\n[^\[]*)\[.*', '\1[]']]}
  truth: {outcome: healthy, causes: []}

idle-vms-lost-reverse-snat:
  about: the MAC tables are empty, and so is the chain that had the router's rule for reverse SNAT
  base: 2015.06-healthy
  edits:
    - *no-mac-entries
    - &no-reverse-snat
      hosts: [nsdb1]
      command: topology.rules
      regex: [['(### \S*/chains/a4994b27-dc54-4154-880d-2ce69049d940/rules\n[^\[]*)\[.*', '\1[]']]
  truth: {outcome: faults, causes: ['topology.promises@*'], most_causes: 1}

idle-vms-with-static-addresses-lost-reverse-snat:
  about: no table has the VMs, and the router has lost its rule for reverse SNAT
  base: 2015.06-healthy
  edits: [*no-mac-entries, *no-dhcp-entries, *no-arp-entries, *no-reverse-snat]
  truth: {outcome: faults, causes: ['topology.promises@*'], most_causes: 1}

tables-at-paths-that-were-not-read:
  about: a record that lists no folders of tables has no entry in any, as from a cloud that was installed as 5.0
  guards_against: every floating IP is a cause
  base: demo-healthy
  edits:
    - {hosts: [controller], command: topology.nsdb, nodes: [{kind: MacEntry, remove: true}, {kind: ArpEntry, remove: true}]}
  truth: {outcome: incomplete, causes: [], screen_says: [ARP tables]}
