---
# Name the causes and write the reports.

- name: Report
  hosts: localhost:all
  gather_facts: false
  serial: 1
  become: false
  tags: [always]
  tasks:
    - name: Name the causes and write the reports
      midonet.diagnostics.diagnose:
        record: "{{ hostvars['localhost']['ansible_facts']['midonet_run']['record'] | default('') }}"
      delegate_to: localhost
      delegate_facts: true
      register: midonet_diagnosed
      # If Ansible itself fails here, the verdict task finds no diagnosis and exits with a code other than 2.
      ignore_errors: true

    - name: End the play after the first host
      ansible.builtin.meta: end_play
