---
# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
DOCUMENTATION:
  name: parse_bgp_table
  short_description: Parse the BGP table of Quagga or FRR
  author:
    - the MidoNet diagnostics authors (!UNKNOWN)
  version_added: 1.0.0
  description:
    - Returns all paths, and separately the default routes and the router's own networks.
    - The text must include the column headings and the totals below the table.
    - Fails with the first line that it does not understand. Empty text and error messages fail too.
  options:
    _input:
      description:
        - The output of C(show ip bgp) or C(show ip bgp neighbors ADDRESS advertised-routes).
        - Text, or a list of lines. Prompts before and after the output, indentation, colours and Windows line ends are ignored.
      type: raw
      required: true
  seealso:
    - module: midonet.diagnostics.bgp_info

EXAMPLES: |
  - name: Run the command
    ansible.builtin.command: vtysh -c 'show ip bgp'
    register: output
    changed_when: false

  - name: Assert that there is a default route
    ansible.builtin.assert:
      that: (output.stdout | midonet.diagnostics.parse_bgp_table).default | selectattr('best') | list != []

RETURN:
  _value:
    description:
      - Same fields as RV(midonet.diagnostics.bgp_info#module:bgp.routers.routes).
    type: dict
