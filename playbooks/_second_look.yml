---
# Evaluate the checks. If two readings disagree, ask again (docs/internals/second-look.md); otherwise the second play has no hosts.
#
# midonet_run_offline  true if no host may be asked

- name: Find the suspicions
  hosts: "{{ '!all' if midonet_run_offline | default(false) else 'localhost:all' }}"
  gather_facts: false
  serial: 1
  become: false
  tags: [always]
  tasks:
    - name: See whether something is only suspected
      midonet.diagnostics.record:
        state: look
        record: "{{ hostvars['localhost']['ansible_facts']['midonet_run']['record'] | default('') }}"
      delegate_to: localhost
      delegate_facts: true
      register: midonet_suspected
      ignore_errors: true

    - name: End the play after the first host
      ansible.builtin.meta: end_play

- name: Second look
  hosts: "{{ hostvars['localhost']['ansible_facts']['midonet_look']['hosts'] | default([]) or '!all' }}"
  gather_facts: false
  any_errors_fatal: false
  strategy: linear
  tags: [always]
  tasks:
    - name: Begin with the first look
      ansible.builtin.set_fact:
        _common_next: "{{ hostvars['localhost']['ansible_facts']['midonet_look'] }}"
      run_once: true  # noqa: run-once[task] (the play sets the linear strategy)

    - name: Ask again until the suspicions are settled
      ansible.builtin.include_role: {name: midonet.diagnostics._common, tasks_from: look}
