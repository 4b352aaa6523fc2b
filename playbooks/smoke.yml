---
# After a deployment: one round of commands, every layer checked, JUnit and an exit code.
#
#   ansible-playbook midonet.diagnostics.smoke -i INVENTORY [-e midonet_wait=300] [-e midonet_connectivity=true]

- name: Open the record
  ansible.builtin.import_playbook: _open.yml
  vars: {midonet_run_kind: smoke}

- name: Collect, round 1
  ansible.builtin.import_playbook: _collect_round_1.yml

- name: Read the topology
  ansible.builtin.import_playbook: _topology.yml

- name: Wait
  hosts: "{{ hostvars['localhost']['ansible_facts']['midonet_run']['awaited'] | default([]) or '!all' }}"
  gather_facts: false
  any_errors_fatal: false
  strategy: linear
  tags: [always]
  vars:
    midonet_run_record: "{{ hostvars['localhost']['ansible_facts']['midonet_run']['record'] }}"
  tasks:
    - name: Ask again until the cloud is healthy or the time is up
      ansible.builtin.include_tasks:
        file: tasks/ask_again.yml
        apply: {tags: [always]}
      loop: "{{ range(hostvars['localhost']['ansible_facts']['midonet_run']['attempts']) | list }}"

- name: Begin the connectivity test
  ansible.builtin.import_playbook: _connectivity.yml
  vars: {midonet_run_half: begin}

- name: End the connectivity test
  ansible.builtin.import_playbook: _connectivity.yml
  vars: {midonet_run_half: end}

- name: Confirm what is only suspected
  ansible.builtin.import_playbook: _second_look.yml

- name: Check all layers
  ansible.builtin.import_playbook: _check_layers.yml

- name: Close the record
  ansible.builtin.import_playbook: _close.yml

- name: Report
  ansible.builtin.import_playbook: _report.yml
