#!/usr/bin/python
# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)

from __future__ import absolute_import, division, print_function

__metaclass__ = type

DOCUMENTATION = r"""
module: flows_info
short_description: Summarise or search the flows of a datapath
author:
  - the MidoNet diagnostics authors (!UNKNOWN)
version_added: 1.0.0
description:
  - Dumps the kernel datapath's flows on the host and returns a small summary, even for a million flows. It has totals by input port,
    output port, tunnel peer and EtherType, the flows that drop packets, and the busiest flows.
  - With O(address) or other filters, only flows that match all of them are counted, and the first matches are returned in full.
  - The dump is streamed in bounded memory. All versions of C(mm-dpctl) are supported and detected automatically.
  - Checks the flow count first and refuses to dump more than O(limit_flows). A dump uses CPU time on the host, and the memory use of
    C(mm-dpctl) grows with the number of flows.
  - Only runs the show and dump commands of C(mm-dpctl).
options:
  datapath:
    description: Name of the datapath.
    type: str
    default: midonet
  no_sort:
    description: Save memory by not sorting the flows. Requires C(mm-dpctl) 5.4.6 or newer.
    type: bool
    default: false
  path:
    description:
      - Read the dump from this file on the host (plain or gzip) instead of running C(mm-dpctl).
      - It must be the output of C(mm-dpctl). A dump in the format of Open vSwitch is an error.
    type: path
  timeout:
    description: Seconds after which the tool is killed. What was read until then is returned, with RV(dump.complete=false).
    type: int
    default: 60
  limit_flows:
    description: Fail rather than dump more flows than this.
    type: int
    default: 200000
  force:
    description: Dump the flows regardless of how many there are.
    type: bool
    default: false
  top:
    description: The number of flows to return in full. These are the busiest flows, or the first matches if a filter is set.
    type: int
    default: 10
  entries:
    description: The maximum number of entries per table, busiest first. The rest is totalled in RV(dump.others).
    type: int
    default: 500
  wildcards:
    description:
      - A flow shows the packet that created it, but carries all packets that agree in the fields of its mask. A flow out of a tunnel
        carries everything that one peer sends to one port.
      - If V(true), filters by address, MAC address and port also match flows that may carry such packets. Add O(in_port) or O(out_port)
        to narrow them down to one VM.
      - If V(false), they only match the values that a flow shows. That is faster, but misses traffic.
    type: bool
    default: true
  address:
    description:
      - Only flows from or to this IPv4 or IPv6 address, as it appears in incoming packets (for ARP, the sender or target). Tunnel
        endpoints and rewritten addresses are not matched.
    type: str
  src:
    description: Only flows from this address; see O(address).
    type: str
  dst:
    description: Only flows to this address; see O(address).
    type: str
  mac:
    description: Only flows from or to this MAC address.
    type: str
  src_mac:
    description: Only flows from this MAC address.
    type: str
  dst_mac:
    description: Only flows to this MAC address.
    type: str
  port:
    description: Only flows from or to this TCP, UDP or SCTP port.
    type: int
  src_port:
    description: Only flows from this TCP, UDP or SCTP port.
    type: int
  dst_port:
    description: Only flows to this TCP, UDP or SCTP port.
    type: int
  tunnel_key:
    description: Only flows that come out of a tunnel with this key, or go into one.
    type: int
  in_port:
    description: Only flows with this datapath input port number.
    type: int
  out_port:
    description: Only flows with this datapath output port number.
    type: int
attributes:
  async:
    description: Supports use with the C(async) keyword.
    support: full
    details: []
  action:
    description: Indicates this has a corresponding action plugin so some parts of the options can be executed on the controller.
    support: partial
    details:
      - The action plugin evaluates O(query), and says what to do on a host without Python.
  platform:
    description: Target OS or families that can be operated against.
    support: full
    platforms: posix
    details:
      - Needs a Python on the host that ansible-core supports there, which is 3.9 or newer.
notes:
  - C(mm-dpctl) needs privileges; use C(become).
  - Never run C(ovs-dpctl) or C(ovs-appctl dpctl/...) on a MidoNet host. Even their show and dump commands can cut the agent off from
    its datapath.
  - If the host has no Python, dump its flows with M(ansible.builtin.raw) and read the file with O(path) somewhere else.
    M(midonet.diagnostics.datapath_info) needs no Python.
  - The counters of a flow include all packets that its mask lets through, whatever the filters; see O(wildcards).
seealso:
  - module: midonet.diagnostics.datapath_info
extends_documentation_fragment:
  - midonet.diagnostics.attributes
  - midonet.diagnostics.attributes.query
"""

EXAMPLES = r"""
- name: Summarise the flows on the compute hosts
  midonet.diagnostics.flows_info:
  become: true
  register: result

- name: Show the ports at which packets are dropped
  ansible.builtin.debug:
    msg: "{{ result.dump.drops }}"

- name: Follow one VM through a busy host
  midonet.diagnostics.flows_info:
    address: 10.0.12.110
    dst_port: 443
    in_port: 7
    force: true
    timeout: 300
  become: true
  register: path

- name: Assert that its packets are forwarded
  ansible.builtin.assert:
    that: path.dump.out_ports | length > 0

- name: Read a saved dump
  midonet.diagnostics.flows_info:
    path: ~/flows.txt.gz
    top: 3
  register: kept
"""

RETURN = r"""
dump:
  description: The summary of the dump.
  returned: when there was a dump, whole or not
  type: dict
  contains:
    source:
      description: The command that was run, or the file that was read.
      type: str
      sample: mm-dpctl --timeout 60 datapath --dump midonet
    layout:
      description:
        - The dump format. One of V(2014.11), V(2015.01-2015.06), V(5.x); null when there is no flow.
      type: str
      sample: 5.x
    announced:
      description: The flow count in the dump's header, if any.
      type: int
      sample: 200
    flows:
      description: The number of complete flows.
      type: int
      sample: 200
    complete:
      description: Whether all flows were read.
      type: bool
      sample: true
    note:
      description: An explanation if the dump is incomplete or grew while it was read.
      type: str
      sample: ''
    packets:
      description: Total packets in all matching flows.
      type: int
      sample: 507035032
    bytes:
      description: Total bytes in all matching flows.
      type: int
      sample: 405729371390
    never_used:
      description: Flows that were never used.
      type: int
      sample: 22
    in_ports:
      description: Totals by datapath input port; the key is null for flows without one.
      type: list
      elements: dict
      sample:
        - port: 3
          flows: 78
          packets: 171578477
          bytes: 145296376949
    out_ports:
      description: Totals by output port. A flow counts once per port.
      type: list
      elements: dict
      sample:
        - port: 3
          flows: 88
          packets: 195096520
          bytes: 151593229598
    tunnel_peers:
      description: Totals by tunnel peer and direction.
      type: list
      elements: dict
      sample:
        - address: 10.0.3.23
          direction: from
          flows: 5
          packets: 29900551
          bytes: 38897228882
    ethertypes:
      description: Totals by EtherType (inside any VLAN tags); the key is null for flows that match any.
      type: list
      elements: dict
      sample:
        - ethertype: '0x0800'
          flows: 175
          packets: 473763445
          bytes: 383584244216
    drops:
      description: Flows without an action, which drop their packets, by input port.
      type: list
      elements: dict
      sample:
        - port: 20
          flows: 1
          packets: 13528518
          bytes: 4721452782
    others:
      description: For each table, the total of the entries beyond the O(entries) limit.
      type: dict
      sample: {}
    top:
      description: The flows with the most bytes, in full; empty with a filter.
      type: list
      elements: dict
      sample:
        - keys: null
          masks_per_key: null
          match:
            InputPortNumber: 3
            TunnelKey: 1525
            TunnelSrc: 10.0.3.23
            TunnelDst: 10.0.3.1
            TunnelTOS: 0
            TunnelTTL: 64
            EthSrc: fa:16:3e:14:9d:5e
            EthDst: fa:16:3e:07:1b:45
            EtherType: 2048
            NetworkSrc: 10.0.5.73
            NetworkDst: 10.2.15.168
            NetworkProto: 17
            NetworkTTL: 128
            NetworkTOS: 0
            FragmentType: None
            SrcPort: 56850
            DstPort: 53
          mask:
            - key: Priority
              priority: 0
            - key: InPort
              port: -1
            - src: ff:ff:ff:ff:ff:ff
              dst: 00:00:00:00:00:00
              key: Ethernet
            - key: EtherType
              type: 65535
            - src: 0.0.0.0
              dst: 255.255.255.255
              proto: 255
              tos: 0
              ttl: 0
              frag: 255
              key: IPv4
            - src: 0
              dst: 0
              key: UDP
            - tun_id: -1
              ipv4_src: 255.255.255.255
              ipv4_dst: 255.255.255.255
              tun_flag: 0
              ipv4_tos: 0
              ipv4_ttl: 0
              key: Tunnel
          actions:
            - port: 22
              action: Output
          packets: 18077651
          bytes: 24675993615
          tcp_flags: 0
          tcp_flag_names: []
          last_used_ms: 4000061
          unknown: []
    matched:
      description: The number of matching flows; null without a filter.
      type: int
      sample: 1
    matched_by_wildcard:
      description: How many of the matching flows show other values, and only may carry the wanted packets; null without a filter.
      type: int
      sample: 0
    matches:
      description: With a filter, the first flows that match, in full; see RV(dump.top). Those that show the wanted values come first.
      type: list
      elements: dict
    unknown_lines:
      description: Lines that were not understood. With a filter, only lines between flows are counted.
      type: int
      sample: 0
    unknown_flows:
      description: Flows with unrecognised lines.
      type: int
      sample: 0
    unknown:
      description: The first few unrecognised lines.
      type: list
      elements: str
      sample: []
"""

from ansible.module_utils.basic import AnsibleModule

from ..module_utils._host.flows import source, summary
from ..module_utils._host.flows.matching import FlowFilter

FILTERS = {
    "address": "str",
    "src": "str",
    "dst": "str",
    "mac": "str",
    "src_mac": "str",
    "dst_mac": "str",
    "port": "int",
    "src_port": "int",
    "dst_port": "int",
    "tunnel_key": "int",
    "in_port": "int",
    "out_port": "int",
}


def arguments():
    """Return the module's argument spec."""
    spec = {name: {"type": kind} for name, kind in FILTERS.items()}
    spec["tunnel_key"]["no_log"] = False  # not a secret, despite "key" in its name
    spec.update(
        datapath={"type": "str", "default": "midonet"},
        no_sort={"type": "bool", "default": False},
        path={"type": "path"},
        timeout={"type": "int", "default": 60},
        limit_flows={"type": "int", "default": 200000},
        force={"type": "bool", "default": False},
        wildcards={"type": "bool", "default": True},
        top={"type": "int", "default": 10},
        entries={"type": "int", "default": 500},
        query={"type": "str"},  # evaluated by the action plugin
    )
    return spec


def command_for(params, find_program):
    """Return the argv of the mm-dpctl command that dumps the datapath's flows.

    The syntax differs between versions, so the show command of each is tried until one prints the flow count.

    Args:
        params: The module's arguments.
        find_program: Returns the path of an executable, or None.

    Raises:
        SourceError: mm-dpctl or the kernel module is missing, no syntax works, or there are too many flows.
    """
    program = find_program(source.TOOL)
    if not program:
        raise source.SourceError("%s is not on this host" % source.TOOL)
    if not source.module_is_loaded("openvswitch"):
        # mm-dpctl would load the module, and connection tracking with it.
        raise source.SourceError("the openvswitch kernel module is not loaded, so there are no flows")
    failures = []
    for show_argv, dump_argv in source.commands(params["datapath"], params["timeout"], params["no_sort"]):
        show_argv[0] = dump_argv[0] = program
        code, stdout, error = source.run_short_command(show_argv, params["timeout"])
        flow_count = source.number_of_flows(stdout)
        if code == 0 and flow_count is not None:
            if flow_count > params["limit_flows"] and not params["force"]:
                raise source.SourceError(
                    "datapath %s has %d flows, more than limit_flows=%d; force=true dumps them all the same"
                    % (params["datapath"], flow_count, params["limit_flows"])
                )
            return dump_argv
        failures.append("%s: %s" % (" ".join(show_argv), error))
    raise source.SourceError("; ".join(failures))


def from_command(params, find_program, flow_filter):
    """Dump the flows with mm-dpctl, and return their summary (`dump` in RETURN).

    If the tool times out, or fails after printing some flows, the summary is marked as incomplete.

    Args:
        params: The module's arguments.
        find_program: Returns the path of an executable, or None.
        flow_filter: A FlowFilter, or None to count all flows.

    Raises:
        SourceError: The dump could not be started, or failed before the first flow.
    """
    command = source.Command(command_for(params, find_program), params["timeout"])
    try:
        result = summary.reduce(command, top=params["top"], match=flow_filter, keep=params["entries"])
    finally:
        code = command.close()
    result["source"] = " ".join(command.argv)
    if command.stop_reason:
        _mark_incomplete(result, command.stop_reason)
    elif code != 0:
        last_unknown_line = " ".join(result["unknown"][-1:])
        message = command.last_error_line() or last_unknown_line or "it said nothing"
        reason = "the tool ended with code %d: %s" % (code, message)
        if not result["flows"]:
            raise source.SourceError(reason)
        _mark_incomplete(result, reason)
    return result


def from_file(params, flow_filter):
    """Read the saved dump at params["path"], and return its summary (`dump` in RETURN).

    Args:
        flow_filter: A FlowFilter, or None to count all flows.

    Raises:
        SourceError: The file cannot be opened.
    """
    stream = source.File(params["path"])
    try:
        result = summary.reduce(stream, top=params["top"], match=flow_filter, keep=params["entries"])
    finally:
        stream.close()
    result["source"] = params["path"]
    if stream.stop_reason:
        _mark_incomplete(result, stream.stop_reason)
    return result


def _mark_incomplete(result, reason):
    """Mark a dump's summary as incomplete, and put the reason before any existing note."""
    notes = [note for note in (reason, result["note"]) if note]
    result.update(complete=False, note="; ".join(notes))


def main():
    """Run the module."""
    module = AnsibleModule(argument_spec=arguments(), supports_check_mode=True)
    params = module.params
    for name, minimum in (("timeout", 1), ("top", 0), ("entries", 0), ("limit_flows", 0)):
        if params[name] < minimum:
            module.fail_json(msg="%s is too small: %d" % (name, params[name]))
    try:
        flow_filter = FlowFilter(params["wildcards"], **{name: params[name] for name in FILTERS}) or None
        result = from_file(params, flow_filter) if params["path"] else from_command(params, module.get_bin_path, flow_filter)
    except (source.SourceError, ValueError) as error:
        module.fail_json(msg=str(error))
    module.exit_json(changed=False, dump=result)


if __name__ == "__main__":
    main()
