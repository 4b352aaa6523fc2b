---
# Make one repair that a diagnosis has named, if its fault still exists. This changes MidoNet (docs/tasks/repair.md).
#
#   ansible-playbook midonet.diagnostics.repair -i INVENTORY --become -e midonet_repair=copy -e midonet_object=UUID [--check --diff]
#
# See _open.yml for "localhost:all".

- name: Open a record
  ansible.builtin.import_playbook: _open.yml
  vars: {midonet_run_kind: repair}

- name: Find out where the VMs run
  ansible.builtin.import_playbook: _collect_round_1.yml

- name: Read Neutron and MidoNet
  ansible.builtin.import_playbook: _topology.yml

- name: Repair
  hosts: localhost:all
  gather_facts: false
  serial: 1
  become: false
  tags: [always]
  tasks:
    - name: Find the fault again, and send the requests that fix it
      midonet.diagnostics.repair:
      delegate_to: localhost

    - name: End the play after the first host
      ansible.builtin.meta: end_play
