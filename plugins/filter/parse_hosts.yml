---
# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
DOCUMENTATION:
  name: parse_hosts
  short_description: Parse mm-ctl's list of hosts
  author:
    - the MidoNet diagnostics authors (!UNKNOWN)
  version_added: 1.0.0
  description:
    - Returns the hosts in NSDB with their addresses and bindings.
    - MidoNet 2015.06 has removed this command. M(midonet.diagnostics.host_bindings_info) works with every release.
    - Fails with the first line that it does not understand. Empty text and error messages fail too.
  options:
    _input:
      description:
        - The output of C(mm-ctl --list-hosts).
        - Text, or a list of lines. Prompts before and after the output, indentation, colours and Windows line ends are ignored.
      type: raw
      required: true
  seealso:
    - module: midonet.diagnostics.host_bindings_info

EXAMPLES: |
  - name: Run the command
    ansible.builtin.command: mm-ctl --list-hosts
    register: output
    changed_when: false

  - name: Assert that every agent is alive
    ansible.builtin.assert:
      that: output.stdout | midonet.diagnostics.parse_hosts | rejectattr('alive') | list == []

RETURN:
  _value:
    description:
      - Same fields as RV(midonet.diagnostics.midonet_facts#module:ansible_facts.midonet.agent.hosts).
    type: list
    elements: dict
