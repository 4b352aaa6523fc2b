---
# The fields are described in ../../agent-5.6.0/records/truth.yml.

nova-healthy:
  truth: >-
    healthy (troubleshoot)
  exit: 0
nova-healthy-with-flows:
  truth: >-
    healthy (troubleshoot; the VM of globex/shop is halted, acme/shop is shelved)
  exit: 0
nova-neutron-changing:
  truth: >-
    healthy (troubleshoot; acme/a1 was live-migrated before; networks, routers, rules and floating IPs come and go)
  exit: 0
nova-server-booting:
  truth: >-
    healthy (troubleshoot, while a VM boots on gw1 and another reboots and begins to migrate; networks, routers, rules and floating
    IPs come and go)
  exit: 0
  never: [bind its port]
nova-server-migrating:
  truth: >-
    MidoNet's address list of group web still has 10.0.1.110 of a deleted VM; no connection is lost (smoke, while acme/a1
    live-migrates from compute1 to gw1 (it answered there from 03:01:28), one VM is deleted and one boots; networks, routers, rules
    and floating IPs come and go)
  exit: 0
  says: [10.0.1.110]
  never: [--bind-port]
nova-server-deleted:
  truth: >-
    MidoNet's address list of group web still has 10.0.1.110 of a deleted VM; no connection is lost (smoke, while a VM boots;
    networks, routers, rules and floating IPs come and go)
  exit: 0
  says: [10.0.1.110]
nova-ordinary-states:
  truth: >-
    healthy (troubleshoot; acme/shop shelved, globex/b1 suspended, globex/shop paused, globex/app1 rescued, 10.0.1.116 resized to
    compute1 and not confirmed, globex/err1 in ERROR, the compute service of gw1 disabled)
  exit: 0
nova-host-in-maintenance:
  truth: >-
    healthy (troubleshoot; compute1 is off, without VMs, disabled and forced down in Nova; web1 was evacuated to gw1. No VM is
    affected)
  exit: 0
  vars: {midonet_maintenance: compute1}
  says: ["in maintenance: compute1"]
  never: ["not reached: compute1"]
nova-metadata-mac-replaced:
  truth: >-
    udev replaced the MAC address of the interface metadata on both hosts: no VM gets metadata (troubleshoot, with the default
    deadline, which both agents' hosts overran)
  exit: 2
  functions: {metadata: broken}
  causes: [agent.metadata.proxy compute1, agent.metadata.proxy gw1]
nova-two-unbound-one-crashed:
  truth: >-
    port 0e359ce8 is unbound after a failed live migration; port b56aac0d is unbound: mm-ctl failed at boot; the QEMU of globex/b1 was
    killed (troubleshoot)
  exit: 2
  causes: [topology.port.bound compute1, vm.guest.state gw1]
  says: ["not starting, stopping or migrating"]
nova-nothing-announced:
  truth: >-
    router edge's only BGP network was deleted (troubleshoot)
  exit: 2
  causes: [topology.promises]
nova-agent-hung-on-quiet-host:
  truth: >-
    compute1's packet thread has stood still since 03:46:40; web1, its only VM, does not answer (troubleshoot)
  exit: 2
  functions: {connections: unknown}    # it is older than the watch that would confirm it
  says: [shows no sign of handling them]
nova-stale-rule:
  truth: >-
    compute1's topology thread stands still, and the agent has missed the deletion of group db's rule for tcp/5432 (troubleshoot)
  exit: 2
  known_wrong: it is older than the sample of flows; test_revalidation.py adds the dump that was taken beside it
nova-ticket-works:
  truth: >-
    healthy (locate with midonet_probe)
  playbook: locate
  vars: {midonet_vm: "acme/web1"}
  exit: 0
  says: ["Action: none"]
nova-ticket-works-after-live-migration:
  truth: >-
    healthy (locate with midonet_probe)
  playbook: locate
  vars: {midonet_vm: "acme/Billing (prod) v1.2+"}
  exit: 0
  says: ["Action: none"]
nova-ticket-default-group:
  truth: >-
    only the default group (locate with midonet_probe)
  playbook: locate
  vars: {midonet_vm: "globex/shop"}
  exit: 2
  says: ["Action: tenant"]
nova-ticket-no-router:
  truth: >-
    its subnet has no router (locate with midonet_probe)
  playbook: locate
  vars: {midonet_vm: "globex/batch"}
  exit: 2
  says: ["Action: tenant", "attach it to a router", openstack router add subnet]
  never: [If it needs one]
nova-ticket-shelved:
  truth: >-
    shelved by its owner (locate with midonet_probe)
  playbook: locate
  vars: {midonet_vm: "acme/shop"}
  exit: 2
  says: ["Action: probably tenant", probably shelved]
nova-ticket-other-address:
  truth: >-
    the VM has set 10.0.3.77 (locate with midonet_probe)
  playbook: locate
  vars: {midonet_vm: "globex/app1"}
  exit: 2
  says: ["Action: inside the VM"]
nova-ticket-plug-failed:
  truth: >-
    mm-ctl failed at boot; Nova says ACTIVE (locate with midonet_probe)
  playbook: locate
  vars: {midonet_vm: "acme/wiki"}
  exit: 2
  says: ["Action: operator", --bind-port]
nova-ticket-bound-too-late:
  truth: >-
    the operator bound the port 13 minutes after the boot, a minute before this run; the VM's DHCP client had given up by then
    (locate with midonet_probe)
  playbook: locate
  vars: {midonet_vm: "acme/wiki"}
  exit: 2
  says: ["Action: inside the VM", may have given up DHCP]
nova-ticket-qemu-killed:
  truth: >-
    QEMU was killed; Nova then stopped the VM (locate with midonet_probe)
  playbook: locate
  vars: {midonet_vm: "globex/b1"}
  exit: 2
  says: ["Action: operator", has crashed]

# Of the second cloud, with confirmation rounds and Nova's states.
nova-second-look-booting:
  truth: healthy (smoke, while a VM boots on compute1)
  exit: 0
  says: [is starting]
nova-second-look-migrating:
  truth: healthy (troubleshoot, while acme/a1 begins to live-migrate from gw1 to compute1)
  exit: 0
  says: ["is migrating, and has no network until it resumes"]
nova-migration-stuck:
  truth: the memory of acme/a1 is copied too slowly, and it has been cut off for 6 minutes (smoke)
  exit: 2
  causes: [vm.transit compute1]
  never: [--bind-port]
nova-migration-failed:
  truth: the target refused the live migration of acme/a1 a minute ago, which left its port unbound (troubleshoot)
  exit: 2
  causes: [topology.port.bound compute1]
  says: [--bind-port]
nova-ticket-migrating:
  truth: the VM is being live-migrated (locate)
  playbook: locate
  vars: {midonet_vm: acme/a1}
  exit: 2
  says: ["Action: none yet"]
  never: [--bind-port]
nova-ticket-error:
  truth: Nova found no host for the VM, which has no port (locate)
  playbook: locate
  vars: {midonet_vm: acme/err1}
  exit: 2
  says: ["Action: operator", No valid host was found]
