---
# Why can't A reach B? Simulates the packet's path through the virtual topology, which needs no traffic. Then follows real traffic hop by
# hop, in both directions, and shows where it is lost. For that, keep traffic running meanwhile, or add -e midonet_probe=true.
#
#   ansible-playbook midonet.diagnostics.trace -i INVENTORY -e midonet_from=10.0.0.41 -e midonet_to=10.0.0.44
#
# Name VMs as for locate; "external" is any outside address; the far end may also be "dhcp" or "metadata".
# With midonet_record, no host is contacted.

- name: Run the steps
  ansible.builtin.import_playbook: _steps.yml
  vars: {midonet_playbook: trace}

- name: Set the exit code
  ansible.builtin.import_playbook: _verdict.yml
