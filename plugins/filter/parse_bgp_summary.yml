---
# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
DOCUMENTATION:
  name: parse_bgp_summary
  short_description: Parse the BGP summary of Quagga or FRR
  author:
    - the MidoNet diagnostics authors (!UNKNOWN)
  version_added: 1.0.0
  description:
    - Returns a router's identity and sessions.
    - C(peers) is empty only if the daemon says that it has no neighbours.
    - Fails with the first line that it does not understand. Empty text and error messages fail too.
  options:
    _input:
      description:
        - The output of C(show ip bgp summary) or C(show bgp summary), for one router.
        - Text, or a list of lines. Prompts before and after the output, indentation, colours and Windows line ends are ignored.
      type: raw
      required: true
  seealso:
    - module: midonet.diagnostics.bgp_info

EXAMPLES: |
  - name: Run the command
    ansible.builtin.command: vtysh -c 'show ip bgp summary'
    register: output
    changed_when: false

  - name: Assert that a session is established
    ansible.builtin.assert:
      that: (output.stdout | midonet.diagnostics.parse_bgp_summary).peers | selectattr('state', 'eq', 'established') | list != []

RETURN:
  _value:
    description: The router. The C(neighbour_state) of its peers is null.
    type: dict
    contains:
      software:
        description: See RV(midonet.diagnostics.bgp_info#module:bgp.software).
        type: str
      router_id:
        description: See RV(midonet.diagnostics.bgp_info#module:bgp.routers.router_id).
        type: str
      local_as:
        description: See RV(midonet.diagnostics.bgp_info#module:bgp.routers.local_as).
        type: int
      peers:
        description: See RV(midonet.diagnostics.bgp_info#module:bgp.routers.peers).
        type: list
        elements: dict
