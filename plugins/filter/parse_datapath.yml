---
# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
DOCUMENTATION:
  name: parse_datapath
  short_description: Parse mm-dpctl's listing of a datapath
  author:
    - the MidoNet diagnostics authors (!UNKNOWN)
  version_added: 1.0.0
  description:
    - Returns the counters and ports of a datapath, for any release of MidoNet.
    - If the text has only lines of ports, as after C(grep), the name and counters of the datapath are null.
    - Fails with the first line that it does not understand. Empty text and error messages fail too.
  options:
    _input:
      description:
        - The output of C(mm-dpctl datapath --show midonet) or, up to 2015.06, C(mm-dpctl --show-dp midonet).
        - Text, or a list of lines. Prompts before and after the output, indentation, colours and Windows line ends are ignored.
      type: raw
      required: true
  seealso:
    - module: midonet.diagnostics.datapath_info

EXAMPLES: |
  - name: Run the command
    ansible.builtin.command: mm-dpctl datapath --show midonet
    register: output
    changed_when: false

  - name: Assert that every upcall has reached the agent
    ansible.builtin.assert:
      that: (output.stdout | midonet.diagnostics.parse_datapath).lost == 0

RETURN:
  _value:
    description:
      - Same fields as RV(midonet.diagnostics.datapath_info#module:datapath).
      - Those that need a second sample or another command are null or empty.
    type: dict
