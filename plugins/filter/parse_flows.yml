---
# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
DOCUMENTATION:
  name: parse_flows
  short_description: Summarise mm-dpctl's dump of flows
  author:
    - the MidoNet diagnostics authors (!UNKNOWN)
  version_added: 1.0.0
  description:
    - Returns the totals of a dump and its busiest flows, for any release of MidoNet.
    - A dump that ends early is accepted if it has a whole flow. Then C(complete) is false, and C(note) says what is missing.
    - To search a dump, or to read a large one, give its file to M(midonet.diagnostics.flows_info).
    - Fails with the first line that it does not understand. Empty text and error messages fail too.
  options:
    _input:
      description:
        - The output of C(mm-dpctl datapath --dump midonet) or, up to 2015.06, C(mm-dpctl --dump-dp midonet).
        - Text, or a list of lines. Prompts before and after the output, indentation, colours and Windows line ends are ignored.
      type: raw
      required: true
    top:
      description: The number of flows to return in full, busiest first. Flows that have carried nothing are only counted.
      type: int
      default: 10
  seealso:
    - module: midonet.diagnostics.flows_info

EXAMPLES: |
  - name: Show the ports at which packets are dropped
    ansible.builtin.debug:
      msg: "{{ (lookup('ansible.builtin.file', 'flows.txt') | midonet.diagnostics.parse_flows).drops }}"

  - name: Show the hundred busiest flows
    ansible.builtin.debug:
      msg: "{{ (lookup('ansible.builtin.file', 'flows.txt') | midonet.diagnostics.parse_flows(top=100)).top }}"

RETURN:
  _value:
    description:
      - Same fields as RV(midonet.diagnostics.flows_info#module:dump).
      - The field C(source) is null.
    type: dict
