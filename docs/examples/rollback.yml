# Deploy, check the cloud, and roll back after a fault. Replace the two debug tasks with your own.
- name: Deploy
  hosts: compute:gateway
  gather_facts: false
  tasks:
    - name: Install the new release
      ansible.builtin.debug: {msg: "deploying {{ inventory_hostname }}"}

- name: Check the cloud, and go on even if that fails
  ansible.builtin.import_playbook: midonet.diagnostics.smoke
  vars: {midonet_defer_failure: true, midonet_wait: 120}

- name: Roll back
  hosts: compute:gateway
  gather_facts: false
  tasks:
    - name: Install the previous release
      ansible.builtin.debug: {msg: "rolling back {{ inventory_hostname }}"}
      when: midonet_verdict.outcome == 'faults'

- name: End with 2 if the check has failed
  ansible.builtin.import_playbook: midonet.diagnostics.verdict
