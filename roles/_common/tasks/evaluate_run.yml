---
# A layer's part in troubleshoot and smoke: evaluate its checks, once for all of its hosts.

# --skip-tags always opens no record: midonet_no_record is defined nowhere, so the condition fails, which ends with 1 and not with 2.
- name: End without a record
  ansible.builtin.meta: end_play
  when: >-
    not (hostvars['localhost']['ansible_facts']['midonet_run']['record'] | default('') or midonet_no_record)
    | mandatory('no record was opened, --skip-tags always leaves that out')

# On the controller: Ansible may be unable to connect to the first host of the group.
- name: Evaluate its checks
  midonet.diagnostics.judge:
    role: "{{ _common_layer }}"
    record: "{{ hostvars['localhost']['ansible_facts']['midonet_run']['record'] | default('') }}"
  delegate_to: localhost
  become: false

# Otherwise Ansible marks the role as complete host by host, which costs more than the checks.
- name: End the play
  ansible.builtin.meta: end_play
