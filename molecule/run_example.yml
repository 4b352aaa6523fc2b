---
# The exit code belongs to a whole run, so the example gets an ansible-playbook of its own. In the demo fleet, compute2 has no carrier,
# and zk2 has a full disk.
- name: Run the example that the scenario is named after
  hosts: localhost
  connection: local
  gather_facts: false
  vars:
    project: "{{ lookup('ansible.builtin.env', 'MOLECULE_PROJECT_DIRECTORY') }}"
    directory: "{{ lookup('ansible.builtin.env', 'MOLECULE_EPHEMERAL_DIRECTORY') }}"
    scenario: "{{ lookup('ansible.builtin.env', 'MOLECULE_SCENARIO_NAME') }}"
  tasks:
    - name: Run it with Ansible's default callback, and save its output and exit code
      ansible.builtin.shell:
        cmd: rm -rf records; ansible-playbook "$EXAMPLE" -i "$INVENTORY" $OPTIONS >output.txt 2>&1; echo $? >exit_code.txt
        chdir: "{{ directory }}"
      environment:
        EXAMPLE: "{{ project }}/docs/examples/{{ scenario }}.yml"
        INVENTORY: "{{ project }}/tests/inventories/demo"
        # A recording never recovers, so smoke must not wait for it.
        OPTIONS: "{{ '-e midonet_wait=0' if scenario == 'rollback' else '' }}"
        ANSIBLE_STDOUT_CALLBACK: default
        ANSIBLE_FORCE_COLOR: "0"
        ANSIBLE_NOCOLOR: "1"
      changed_when: false
