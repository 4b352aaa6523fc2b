---
# Merge several records into one and diagnose it. Thresholds, waivers, checks and layers are those given now; with midonet_rules=record
# those of the first record.
#
# Directories or tar archives, without touching a host:
#   ansible-playbook midonet.diagnostics.merge -e midonet_records=first.tar.gz,second.tar.gz
# The slices of a run. It collects again from hosts that differ from the plan's topology (docs/tasks/large-fleet.md):
#   ansible-playbook midonet.diagnostics.merge -i INVENTORY -e midonet_handover=HOST:/DIRECTORY

- name: Run the steps
  ansible.builtin.import_playbook: _steps.yml
  vars: {midonet_playbook: merge}

- name: Set the exit code
  ansible.builtin.import_playbook: _verdict.yml
