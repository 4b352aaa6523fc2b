---
- name: Choose a new directory for the records
  ansible.builtin.set_fact:
    records: "{{ lookup('ansible.builtin.env', 'MOLECULE_EPHEMERAL_DIRECTORY') }}/{{ now().timestamp() }}"

- name: "Run the playbook: {{ case.name }}"
  ansible.builtin.command:
    argv: "{{ ['ansible-playbook', 'files/' ~ case.playbook | default('guard.yml')] + common + case.options | default([]) }}"
    chdir: "{{ playbook_dir }}"
  vars:
    common: [-i, "{{ project }}/tests/inventories/demo", -e, "midonet_record_dir={{ records }}"]
  environment: {ANSIBLE_STDOUT_CALLBACK: default, ANSIBLE_FORCE_COLOR: "0", ANSIBLE_NOCOLOR: "1"}
  register: run
  changed_when: false
  failed_when: run.rc != case.code | default(0)

- name: Compare what was restarted, collected and printed
  ansible.builtin.assert:
    that:
      - run.stdout | regex_findall('"restarting (\w+)"') == case.restarted | default([])
      - collected == case.collected | default(needed_hosts)
      - case.says | default([]) | reject('in', run.stdout) | list == []
    fail_msg: "{{ run.stdout }}"
    quiet: true
  vars:
    hosts_of_records: "{{ lookup('ansible.builtin.pipe', 'ls -d ' ~ records | quote ~ '/2*/hosts/* 2>/dev/null; :') }}"
    collected: "{{ hosts_of_records.splitlines() | map('basename') | unique | sort }}"
