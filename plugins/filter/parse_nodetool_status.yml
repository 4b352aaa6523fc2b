---
# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
DOCUMENTATION:
  name: parse_nodetool_status
  short_description: Parse Cassandra's nodetool status
  author:
    - the MidoNet diagnostics authors (!UNKNOWN)
  version_added: 1.0.0
  description:
    - Returns the nodes of the ring, in all data centres.
    - Fails with the first line that it does not understand. Empty text and error messages fail too.
  options:
    _input:
      description:
        - The output of C(nodetool status).
        - Text, or a list of lines. Prompts before and after the output, indentation, colours and Windows line ends are ignored.
      type: raw
      required: true
  seealso:
    - module: midonet.diagnostics.cassandra_info

EXAMPLES: |
  - name: Run the command
    ansible.builtin.command: nodetool status
    register: output
    changed_when: false

  - name: Assert that every node is up
    ansible.builtin.assert:
      that: output.stdout | midonet.diagnostics.parse_nodetool_status | rejectattr('up') | list == []

RETURN:
  _value:
    description:
      - Same fields as RV(midonet.diagnostics.cassandra_info#module:cassandra.ring).
    type: list
    elements: dict
