---
# The real records in tests/recorded/nova, as they were made.

nova-healthy:
  about: healthy (troubleshoot)
  base: nova-healthy
  playbook: analyse
  truth: {outcome: healthy, causes: []}

nova-healthy-with-flows:
  about: healthy (troubleshoot; the VM of globex/shop is halted, acme/shop is shelved)
  base: nova-healthy-with-flows
  playbook: analyse
  truth: {outcome: healthy, causes: []}

nova-neutron-changing:
  about: healthy (troubleshoot; acme/a1 was live-migrated before; networks, routers, rules and floating IPs come and go)
  base: nova-neutron-changing
  playbook: analyse
  truth: {outcome: healthy, causes: []}

nova-server-booting:
  about: healthy (troubleshoot, while a VM boots on gw1 and another reboots and begins to migrate; networks, routers, rules and floating IPs come and go)
  base: nova-server-booting
  playbook: analyse
  truth: {outcome: healthy, causes: [], screen_never_says: [bind its port]}

nova-server-migrating:
  about: MidoNet's address list of group web still has 10.0.1.110 of a deleted VM; no connection is lost (smoke, while acme/a1 live-migrates from compute1 to gw1 (it answered there from 03:01:28), one VM is deleted and one boots; networks, routers, rules and floating IPs come and go)
  base: nova-server-migrating
  playbook: analyse
  truth: {outcome: partial, causes: [], screen_says: [10.0.1.110], screen_never_says: [--bind-port]}

nova-server-deleted:
  about: MidoNet's address list of group web still has 10.0.1.110 of a deleted VM; no connection is lost (smoke, while a VM boots; networks, routers, rules and floating IPs come and go)
  base: nova-server-deleted
  playbook: analyse
  truth: {outcome: partial, causes: [], screen_says: [10.0.1.110]}

nova-ordinary-states:
  about: healthy (troubleshoot; acme/shop shelved, globex/b1 suspended, globex/shop paused, globex/app1 rescued, 10.0.1.116 resized to compute1 and not confirmed, globex/err1 in ERROR, the compute service of gw1 disabled)
  base: nova-ordinary-states
  playbook: analyse
  truth: {outcome: healthy, causes: []}

nova-host-in-maintenance:
  about: healthy (troubleshoot; compute1 is off, without VMs, disabled and forced down in Nova; web1 was evacuated to gw1. No VM is affected)
  base: nova-host-in-maintenance
  playbook: analyse
  vars: {midonet_maintenance: compute1}
  truth: {outcome: healthy, causes: [], screen_says: ['in maintenance: compute1'], screen_never_says: ['not reached: compute1']}

nova-metadata-mac-replaced:
  about: 'udev replaced the MAC address of the interface metadata on both hosts: no VM gets metadata (troubleshoot, with the default deadline, which both agents'' hosts overran)'
  base: nova-metadata-mac-replaced
  playbook: analyse
  truth: {outcome: faults, causes: [agent.metadata.proxy@compute1, agent.metadata.proxy@gw1], functions: {metadata: broken}}

nova-two-unbound-one-crashed:
  about: 'port 0e359ce8 is unbound after a failed live migration; port b56aac0d is unbound: mm-ctl failed at boot; the QEMU of globex/b1 was killed (troubleshoot)'
  base: nova-two-unbound-one-crashed
  playbook: analyse
  truth:
    outcome: faults
    causes: [topology.port.bound@compute1, vm.guest.state@gw1]
    screen_says: ['not starting, stopping or migrating']

nova-nothing-announced:
  about: router edge's only BGP network was deleted (troubleshoot)
  base: nova-nothing-announced
  playbook: analyse
  truth: {outcome: faults, causes: [topology.promises@]}

nova-agent-hung-on-quiet-host:
  about: compute1's packet thread has stood still since 03:46:40; web1, its only VM, does not answer (troubleshoot)
  base: nova-agent-hung-on-quiet-host
  playbook: analyse
  truth: {outcome: incomplete, causes: [], functions: {connections: unknown}, screen_says: [shows no sign of handling them]}

nova-stale-rule:
  about: compute1's topology thread stands still, and the agent has missed the deletion of group db's rule for tcp/5432 (troubleshoot)
  base: nova-stale-rule
  playbook: analyse
  truth: {outcome: faults}
  known_wrong: it is older than the sample of flows; test_revalidation.py adds the dump that was taken beside it

nova-ticket-works:
  about: healthy (locate with midonet_probe)
  base: nova-ticket-works
  playbook: locate
  vars: {midonet_vm: acme/web1}
  truth: {outcome: healthy, screen_says: ['Action: none']}

nova-ticket-works-after-live-migration:
  about: healthy (locate with midonet_probe)
  base: nova-ticket-works-after-live-migration
  playbook: locate
  vars: {midonet_vm: acme/Billing (prod) v1.2+}
  truth: {outcome: healthy, screen_says: ['Action: none']}

nova-ticket-default-group:
  about: only the default group (locate with midonet_probe)
  base: nova-ticket-default-group
  playbook: locate
  vars: {midonet_vm: globex/shop}
  truth: {outcome: incomplete, screen_says: ['Action: tenant']}

nova-ticket-no-router:
  about: its subnet has no router (locate with midonet_probe)
  base: nova-ticket-no-router
  playbook: locate
  vars: {midonet_vm: globex/batch}
  truth:
    outcome: incomplete
    screen_says: ['Action: tenant', attach it to a router, openstack router add subnet]
    screen_never_says: [If it needs one]

nova-ticket-shelved:
  about: shelved by its owner (locate with midonet_probe)
  base: nova-ticket-shelved
  playbook: locate
  vars: {midonet_vm: acme/shop}
  truth: {outcome: incomplete, screen_says: ['Action: probably tenant', probably shelved]}

nova-ticket-other-address:
  about: the VM has set 10.0.3.77 (locate with midonet_probe)
  base: nova-ticket-other-address
  playbook: locate
  vars: {midonet_vm: globex/app1}
  truth: {outcome: faults, screen_says: ['Action: inside the VM']}

nova-ticket-plug-failed:
  about: mm-ctl failed at boot; Nova says ACTIVE (locate with midonet_probe)
  base: nova-ticket-plug-failed
  playbook: locate
  vars: {midonet_vm: acme/wiki}
  truth: {outcome: faults, screen_says: ['Action: operator', --bind-port]}

nova-ticket-bound-too-late:
  about: the operator bound the port 13 minutes after the boot, a minute before this run; the VM's DHCP client had given up by then (locate with midonet_probe)
  base: nova-ticket-bound-too-late
  playbook: locate
  vars: {midonet_vm: acme/wiki}
  truth: {outcome: faults, screen_says: ['Action: inside the VM', may have given up DHCP]}

nova-ticket-qemu-killed:
  about: QEMU was killed; Nova then stopped the VM (locate with midonet_probe)
  base: nova-ticket-qemu-killed
  playbook: locate
  vars: {midonet_vm: globex/b1}
  truth: {outcome: faults, screen_says: ['Action: operator', has crashed]}

nova-second-look-booting:
  about: healthy (smoke, while a VM boots on compute1)
  base: nova-second-look-booting
  playbook: analyse
  truth: {outcome: partial, causes: [], screen_says: [is starting]}

nova-second-look-migrating:
  about: healthy (troubleshoot, while acme/a1 begins to live-migrate from gw1 to compute1)
  base: nova-second-look-migrating
  playbook: analyse
  truth: {outcome: healthy, causes: [], screen_says: ['is migrating, and has no network until it resumes']}

nova-migration-stuck:
  about: the memory of acme/a1 is copied too slowly, and it has been cut off for 6 minutes (smoke)
  base: nova-migration-stuck
  playbook: analyse
  truth: {outcome: faults, causes: [vm.transit@compute1], screen_never_says: [--bind-port]}

nova-migration-failed:
  about: the target refused the live migration of acme/a1 a minute ago, which left its port unbound (troubleshoot)
  base: nova-migration-failed
  playbook: analyse
  truth: {outcome: faults, causes: [topology.port.bound@compute1], screen_says: [--bind-port]}

nova-ticket-migrating:
  about: the VM is being live-migrated (locate)
  base: nova-ticket-migrating
  playbook: locate
  vars: {midonet_vm: acme/a1}
  truth: {outcome: incomplete, screen_says: ['Action: none yet'], screen_never_says: [--bind-port]}

nova-ticket-error:
  about: Nova found no host for the VM, which has no port (locate)
  base: nova-ticket-error
  playbook: locate
  vars: {midonet_vm: acme/err1}
  truth: {outcome: faults, screen_says: ['Action: operator', No valid host was found]}

nova22-owners-and-a-guest-stopped-vms:
  about: owners have stopped web3 and paused db3, and db2 has powered itself off (troubleshoot)
  base: nova22-owners-and-a-guest-stopped-vms
  playbook: analyse
  truth: {outcome: healthy, causes: [], affected_ports: 0}

nova22-paused-with-virsh:
  about: virsh has paused web1, beside the VMs that owners and a guest have stopped (troubleshoot)
  base: nova22-paused-with-virsh
  playbook: analyse
  truth: {outcome: faults, causes: [vm.guest.state@compute1], affected_vms: [acme/web1], says: [virsh resume], no_fix_says: [was bound to]}

nova22-destroyed-with-virsh:
  about: virsh has destroyed web1, and Nova has then stopped it by itself (troubleshoot)
  base: nova22-destroyed-with-virsh
  playbook: analyse
  truth: {outcome: faults, causes: [vm.guest.state@compute1], affected_vms: [acme/web1], says: [not by its owner]}

nova22-host-lost-power:
  about: compute1 lost power and is back without nova-compute, so Nova shows three VMs as ACTIVE. The owner had stopped web3 (troubleshoot)
  base: nova22-host-lost-power
  playbook: analyse
  truth: {outcome: faults, causes: [vm.guest.state@compute1], most_causes: 1, affected_vms: [acme/db2, acme/db3, acme/web1]}

nova22-host-was-rebooted:
  about: systemctl has rebooted compute1, and Nova has since stopped three VMs by itself. The owner had stopped web3 (troubleshoot)
  base: nova22-host-was-rebooted
  playbook: analyse
  truth:
    outcome: faults
    causes: [vm.guest.state@compute1]
    most_causes: 1
    affected_vms: [acme/db2, acme/db3, acme/web1]
    screen_says: [Do the same for 2 others]
    screen_never_says: [was bound to]
