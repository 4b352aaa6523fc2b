---
# Show a VM's host, port, tap, network and addresses, and any inconsistencies between them.
#
#   ansible-playbook midonet.diagnostics.locate -i INVENTORY -e midonet_vm=10.0.0.44
#
# Accepts an IP, floating IP, MAC address, port UUID, tap or name. With midonet_record, no host is contacted.

- name: Find the VM and query its host
  ansible.builtin.import_playbook: _find.yml
  vars: {midonet_run_kind: locate}

- name: See whether the timer of the debug logging is running
  ansible.builtin.import_playbook: _tools.yml
  vars: {midonet_run_undo: true}

- name: Show where it is
  ansible.builtin.import_playbook: _path.yml
