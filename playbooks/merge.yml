---
# Merge several records into one and diagnose it. Thresholds, waivers, checks and layers are those given now; with midonet_rules=record
# those of the first record.
#
# Directories or tar archives, without touching a host:
#   ansible-playbook midonet.diagnostics.merge -e midonet_records=first.tar.gz,second.tar.gz
# The slices of a run. Hosts that differ from the plan's topology are asked again (docs/tasks/large-fleet.md):
#   ansible-playbook midonet.diagnostics.merge -i INVENTORY -e midonet_handover=HOST:/DIRECTORY

- name: Fetch the plan and the slices
  ansible.builtin.import_playbook: _handover.yml
  vars: {midonet_run_state: fetch, midonet_run_kind: merge}

- name: Open the record
  ansible.builtin.import_playbook: _open.yml
  vars: {midonet_run_state: merge}

- name: Confirm what is only suspected
  ansible.builtin.import_playbook: _second_look.yml
  vars: {midonet_run_offline: "{{ not midonet_handover | default('') }}"}

- name: Close the record
  ansible.builtin.import_playbook: _close.yml
  vars: {midonet_run_offline: "{{ not midonet_handover | default('') }}"}

- name: Diagnose
  ansible.builtin.import_playbook: _diagnose.yml

- name: Store the record and the report
  ansible.builtin.import_playbook: _handover.yml
  vars: {midonet_run_state: store}

- name: Set the exit code
  ansible.builtin.import_playbook: _verdict.yml
