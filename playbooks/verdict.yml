---
# Fail now if an earlier run has deferred its failure with midonet_defer_failure. Import it last (docs/tasks/own-playbooks.md).
#
#   - ansible.builtin.import_playbook: midonet.diagnostics.verdict

- name: Set the exit code of the deferred run
  ansible.builtin.import_playbook: _verdict.yml
  vars: {_common_deferred: true}
