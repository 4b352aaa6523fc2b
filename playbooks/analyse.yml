---
# Analyse a record again without connecting to any host. Uses the current thresholds, waivers, checks and layers, or the record's own
# with midonet_rules=record. The default is the latest record. For a record of locate or trace, its question is repeated.
#
#   ansible-playbook midonet.diagnostics.analyse -e midonet_record=records/2026-11-22T03-14-07

- name: Run the steps
  ansible.builtin.import_playbook: _steps.yml
  vars: {midonet_playbook: analyse}

- name: Set the exit code
  ansible.builtin.import_playbook: _verdict.yml
