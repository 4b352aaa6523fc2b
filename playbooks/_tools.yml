---
# Start or undo the opt-in tools that _find.yml planned. Without their variables, and with --check, this play has no hosts.
#
# midonet_run_undo  false to start them, true to collect their results and undo them

- name: Opt-in tools
  hosts: "{{ hostvars['localhost']['ansible_facts']['midonet_run']['tools'] | default({}) | list or '!all' }}"
  gather_facts: false
  any_errors_fatal: false
  tags: [always]
  vars:
    midonet_run_tools: "{{ hostvars['localhost']['ansible_facts']['midonet_run']['tools'][inventory_hostname] }}"
  tasks:
    - name: Start or undo the opt-in tools on the host
      midonet.diagnostics.collect:
        record: "{{ hostvars['localhost']['ansible_facts']['midonet_run']['record'] }}"
        round: "{{ 4 if midonet_run_undo | default(false) else 3 }}"
        commands: "{{ ['vm.undo'] if midonet_run_undo | default(false) else midonet_run_tools.commands }}"
        params: "{{ midonet_run_tools.params }}"
      register: midonet_tools_run
      changed_when: midonet_tools_run.answered | default(0) > 0
      ignore_errors: true
      ignore_unreachable: true
