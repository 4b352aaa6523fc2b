---
# A layer's part in troubleshoot. It runs on the controller, because Ansible may be unable to connect to the first host of the group.

- name: Show the results of its checks
  midonet.diagnostics.check:
    role: "{{ _common_layer }}"
  delegate_to: localhost
  vars: {ansible_become: false}
  become: false
  register: _common_checked # noqa: var-naming[no-role-prefix]

# Otherwise Ansible marks the role as complete host by host. After a problem the condition cannot be evaluated, which gives exit code 1.
- name: End the play
  ansible.builtin.meta: end_play
  when: _common_checked.problem is undefined or _common_checked.nothing | mandatory(_common_checked.problem)
