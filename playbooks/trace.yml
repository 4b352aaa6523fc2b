---
# Why can't A reach B? Simulates the packet's path through the virtual topology, which needs no traffic. Then follows real traffic hop by
# hop, in both directions, and shows where it is lost. For that, keep traffic running meanwhile, or add -e midonet_probe=true.
#
#   ansible-playbook midonet.diagnostics.trace -i INVENTORY -e midonet_from=10.0.0.41 -e midonet_to=10.0.0.44
#
# Name VMs as for locate; "external" is any outside address; the far end may also be "dhcp" or "metadata".
# With midonet_record, no host is contacted.

- name: Find the VMs and query their hosts
  ansible.builtin.import_playbook: _find.yml
  vars: {midonet_run_kind: trace}

- name: Look at the flows between them
  ansible.builtin.import_playbook: _collect_round_2.yml
  when: midonet_record is not defined
  vars:
    midonet_run_hosts: "{{ hostvars['localhost']['ansible_facts']['midonet_run']['hosts'] | default([]) or '!all' }}"
    midonet_run_offline: "{{ midonet_record is defined }}"

- name: Undo the opt-in tools
  ansible.builtin.import_playbook: _tools.yml
  vars: {midonet_run_undo: true}

- name: Show where packets are lost
  ansible.builtin.import_playbook: _path.yml
