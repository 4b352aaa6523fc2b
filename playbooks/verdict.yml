---
# Fail now if an earlier run has deferred its failure with midonet_defer_failure. Import it last (docs/tasks/own-playbooks.md).

- name: Set the exit code of the deferred run
  ansible.builtin.import_playbook: _verdict.yml
  vars: {_common_deferred: true}
