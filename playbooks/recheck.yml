---
# After a fix, query only the affected hosts and report what is fixed and what is left.
#
#   ansible-playbook midonet.diagnostics.recheck -i INVENTORY --become -e midonet_record=records/2026-11-22T03-14-07
#
# Writes a new record that reuses the data of all other hosts. Exits with 0 if no cause is left. If a cause was a rate or a loss,
# the hosts are watched first (midonet_minutes).

- name: Open the record
  ansible.builtin.import_playbook: _open.yml
  vars: {midonet_run_state: recheck}

- name: Ask the hosts
  ansible.builtin.import_playbook: _ask.yml

- name: Confirm what is only suspected
  ansible.builtin.import_playbook: _second_look.yml

- name: Close the record
  ansible.builtin.import_playbook: _close.yml

- name: Report
  ansible.builtin.import_playbook: _report.yml
