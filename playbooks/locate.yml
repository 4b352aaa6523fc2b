---
# Where is a server, does it work, and if not, whose move is it: the operator's, the tenant's, or inside the guest?
#
#   ansible-playbook midonet.diagnostics.locate -i INVENTORY -e midonet_vm=acme/shop-1 -e midonet_probe=true
#
# Accepts an IP, floating IP, MAC address, port UUID, tap or name. With midonet_record, no host is contacted.

- name: Find the VM and query its host
  ansible.builtin.import_playbook: _find.yml
  vars: {midonet_run_kind: locate}

- name: Sample its traffic, and ping the gateways
  ansible.builtin.import_playbook: _collect_round_2.yml
  when: midonet_record is not defined
  vars:
    midonet_run_hosts: "{{ hostvars['localhost']['ansible_facts']['midonet_run']['hosts'] | default([]) or '!all' }}"
    midonet_run_offline: "{{ midonet_record is defined }}"

- name: See whether the timer of the debug logging is running
  ansible.builtin.import_playbook: _tools.yml
  vars: {midonet_run_undo: true}

- name: Show whether it works
  ansible.builtin.import_playbook: _path.yml
