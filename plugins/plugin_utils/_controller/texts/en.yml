---
# Every text of the screens and reports. To add a language, copy this file (to ja.yml, for example), translate the values, and run with
# MIDONET_LANGUAGE=ja. Anything you leave out or empty stays in English, as do IDs, commands and the output of hosts.
#
#   {name}       a value
#   {n:host}     a number with its noun from "nouns": 1 host, 2 hosts
#   a list       alternative sentences: the first with no empty or zero value is used, and the last is the fallback

# Singular and plural, or a single form.
nouns:
  cause: ["# cause", "# causes"]
  check: ["# check", "# checks"]
  check needs: ["# check needs", "# checks need"]
  command: ["# command", "# commands"]
  failure: ["# failure", "# failures"]
  finding: ["# finding", "# findings"]
  former cause: ["# former cause", "# former causes"]
  host: ["# host", "# hosts"]
  host pair: ["# host pair", "# host pairs"]
  more cause: ["# more cause", "# more causes"]
  more host: ["# more host", "# more hosts"]
  more reason: ["# more reason", "# more reasons"]
  more value: ["# more value", "# more values"]
  more warning: ["# more warning", "# more warnings"]
  new cause: ["# new cause", "# new causes"]
  other: ["# other", "# others"]
  other kind: ["# other kind", "# other kinds"]
  other reason: ["# other reason", "# other reasons"]
  packet: ["# packet", "# packets"]
  prefix: ["# prefix", "# prefixes"]
  symptom: ["# symptom", "# symptoms"]
  threshold: ["# threshold", "# thresholds"]
  unchanged cause: ["# unchanged cause", "# unchanged causes"]
  waiver: ["# waiver", "# waivers"]
  warning: ["# warning", "# warnings"]

word:
  language: en
  diagnosis: Diagnosis
  prove: prove
  fix: fix
  confirm: confirm
  evidence: evidence
  report: report
  next: next
  note: note
  record: record
  fixed: fixed
  fleet: the fleet
  and: "{first} and {last}"
  more: … and {n} more
  seconds: "{n} s"
  "yes": "yes"
  "no": "no"
  none: none
  unknown: unknown
  ok: ok
  error: ERROR
  ignored: ignored

certainty: {direct evidence: direct evidence, inferred: inferred, possible: possible}
layer: {underlay: underlay, overlay: overlay, simulation: simulation, topology: topology}
status: {error: error, fail: failed, warn: warning, unknown: not checked, info: note, skipped: not applicable, pass: passed}
answer: {complete: complete answer, partial: partial answer, not_reached: not reached, failed: no usable answer}
outcome: {faults: faults, incomplete: incomplete, healthy: healthy}
role: {compute: MidoNet agent and VMs, gateway: gateway, zookeeper: ZooKeeper, cassandra: Cassandra, api: MidoNet API}

coverage:
  hosts: ["{n:host}: {states}", no hosts]
  checks: ["{n:check}: {states}", "{n:check}"]
  complete: "{n} complete"
  partial: "{n} partial"
  not_reached: "{n} not reached"
  failed: "{n} gave no usable answer"
  not_done: "{n} not checked"
  not_applicable: "{n} not applicable"
  unread: ["the record could not be read completely: {problem} (and {more} more)", "the record could not be read completely: {problem}"]
  up: "{hosts} can reach it: the host is up, check SSH there"
  down: "{hosts} cannot reach it either: probably down"
  missed: "{hosts} cannot reach it either"
  no_witness: no peer could tell whether it is up

progress:
  fail: "{n} failed"
  warn: "{n:warning}"
  unknown: "{n} not checked"
  error: "{n:check} crashed"
  pass: "{n} passed"
  nothing: nothing to check
  inventory: reading the variables of {n:host}
  analysing: analysing {n:host}
  asking: asking
  deadline: at most {seconds} s per host in each round
  round: collect {n}
  answered: "{n} of {hosts} answered"
  waiting: ["waiting for {hosts} and {more} more", "waiting for {hosts}"]
  left: "{n} s left"
  found: found
  planned: Nothing was run. Each host reads its script from standard input, with its own values filled in.
  interrupted: "interrupted: diagnosing what was collected; press Ctrl-C again to quit"

cause:
  explains: ["explains {n:failure} on {hosts:host}", "explains {n:failure}"]
  differs: "{host} stands out: {difference}"
  unchecked:
    - "may be a symptom of {check} on {hosts}, which was not checked: {reason}"
    - "may be a symptom of {check}, which was not checked: {reason}"
  unlinked:
    - "may be a symptom of {check} on {hosts} ({reason}), but the evidence to link them is missing"
    - "may be a symptom of {check} ({reason}), but the evidence to link them is missing"
  logged: ["{message}; its log says ({age} ago): {line}", "{message}; its log says: {line}"]
  restart: "{fix}. Then start the service on {host} again."
  similar: "{n} like this: {example}"

# How a host stands out from its peers, and from its own last healthy run.
outlier:
  row: "{where}: {what} ({n} of {total} others have it)"
  no_row: "{where}: {what} is missing ({n} of {total} others have it)"
  value: ["{where}: {name} {value} ({n:other}: {others})", "{where}: {name} {value}"]
  range: "{low} to {high}"
  new: "; new since the last healthy run"
  gone: "; gone since the last healthy run"
  was: "; {value} in the last healthy run"
  own_name: own name
  own_address: own address of {link}
  gateway: gateway on {link}
  network: network of {link}
unit: {mbps: Mb/s, ratio: "%", bytes: bytes, s: s, ms: ms}

title:
  more: ["{title} (and {n} more)", "{title}"]
  also: "{title} (also {names})"
  names: "{names} and {n} more"
  pair: "{host} to {peer}: {message}"
  between: between {one} and {other}
  one_way: from {one} to {other}
  rest: the rest
  share: "{n} of {total:host}"
  no_server: no client reaches any server
  clue: "{title} (not conclusive by itself, but nothing else explains the symptoms)"
  partition: nothing passes {where}
  server: "{server} is unreachable from {clients}: {message}"
  fleet: "{share}, {hosts}: {message}; suspect something they share, or the check itself"
  fix_partition: Check the switches, links, routes and firewalls {where}.
  fix_likewise: ["{fix} Do the same on {hosts}.", "{fix} Do the same for {names}.", "{fix} Do the same for {n:other}.", "{fix}"]
  fix_on: ["On {hosts}: {fix}", "{fix}"]
  fix_more: diagnosis.json lists {n} more.

# A check that fails on a whole path. {where} is, for example, "between rack5 and the rest"; other values come from the first finding.
path_title:
  underlay.mtu.path:
    - traffic {where} is limited to {path_mtu} bytes; tunnels need {full_size_bytes} ({n:host pair})
    - full-size packets {where} are lost, while small ones get through ({n:host pair})
  overlay.tunnel.large: large tunnel packets {where} are lost ({n:host pair})
path_fix:
  underlay.mtu.path: Raise the MTU on the switches and routers {where} until full-size packets pass.
  overlay.tunnel.large: Check the MTU and any size limits for tunnel packets on the switches, routers and firewalls {where}.

verdict:
  tool_failed: "No verdict because of an internal error; see below."
  nothing: "Incomplete: nothing could be checked."
  incomplete: "Incomplete: no fault found in what was checked."
  healthy: "Healthy: no fault found."
  warnings: Nothing is broken, but midonet_fail_on counts {n:warning} as a failure.
  line_faults: ["faults: {causes:cause}", "faults: {warnings:warning}"]
  line_incomplete: ["incomplete: {reason}, and {more:more reason}", "incomplete: {reason}"]
  accept: "{verdict}; -e midonet_accept_incomplete=true makes this exit code 0"

gap:
  not_checked: ["not checked: {what} on {hosts}: {reason}", "not checked: {what}: {reason}"]
  silent: "{n:host} did not answer: {hosts}"
  silent_fix: restore access and run again
  root: "{n:check needs} root on {hosts}"
  root_fix: run again with --become
  unconfirmed: "not confirmed by anything else: {message}"
  unconfirmed_fix: run again
  interrupted: the run was interrupted
  interrupted_fix: run again and let it finish
  nothing: no check produced a result
  nothing_fix: check the inventory, the record and the selected layers
  no_agent: No MidoNet agent is installed on {hosts}, so MidoNet was not checked there
  smoke: traffic between hosts not tested
  layers: only {layers}
  limit: "{n:host} left out by --limit"
  path: "{n:host} not queried by trace or locate"

next:
  bug: an internal error occurred
  bug_do: please report the lines under tool_errors
  recheck: after each fix
  silent: to see why {host} does not answer
  trace: if one VM can't reach another

screen:
  more_causes: ["and {n:more cause} in the report, explaining {failures:failure}", "and {n:more cause} in the report"]
  more_facts: … and {n} more in the report
  more_silent: "… and {n:more host} did not answer for other reasons: {hosts}"
  more_unknown: ["… and {checks:check} on {hosts:host}, for {n:other reason}", "… and {checks:check}, for {n:other reason}"]
  more_warnings: … and {n:more warning} in the report
  times: "{where} ({n} times)"
  others: others {n}
  error: "internal error: {error}"
  waived: "{n:finding} waived; the first waiver expires on {until}"

recheck:
  hosts: ["recheck {n:host} of {total}: {hosts}; excluded from this run: {left}", "recheck {n:host} of {total}: {hosts}"]
  fixed: ["fixed: {n:cause}, {gone:symptom} gone", "fixed: {n:cause}"]
  still: "not fixed: {n:cause}"
  new: "new: {n:cause}"
  unsure: "could not be checked: {n:cause}"
  same: nothing changed

page:
  no_symptoms: no symptoms found
  tool_failed: Internal errors
  tool_failed_why: The diagnosis is incomplete because of errors in the diagnostics themselves.
  more: … and {n} more in {file}
  gaps: Some hosts or essential checks are missing from this run
  skip: Skip the charts
  search: Search hosts, checks, messages
  matches: "Matches:"
  copy: copy
  copied: copied
  cause: cause {n}
  follows: symptom of cause {n}
  graph: Effects of cause {n}
  findings: All findings for cause {n}
  incomplete: Hosts with incomplete data
  missing: "Missing: {commands}"
  unconfirmed: "Not counted as a cause: {n:failure}"
  warnings: Warnings
  not_checked: Not checked
  waived: Waived
  by_host: Findings by host
  files: All output from this host
  source: "{command} on {host}"
  kernel: kernel {version}
  all_checks: All checks
  next: Next steps
  record: Output from all hosts

column:
  {reason: reason, hosts: hosts, checks: checks, check: check, layer: layer, finding: finding, until: until, setting: setting, change: change}

picture:
  hosts: Hosts
  other: other
  others: "{n} others"
  more_hosts: "{n:more host}"
  host_tunnels: Tunnels between hosts
  rack_tunnels: Tunnels between racks
  axes: from ↓ to →
  tunnel: ["{source} → {target}: {state} ({n} of {total})", "{source} → {target}: {state}"]
  cut: "Not shown: {n} more, none of them worse."
  some: An outlined cell means that fewer than half of its tunnels are affected.
  bgp: BGP sessions
  no_sessions: no sessions found
  session: ["{state}, {n:prefix}", "{state}"]
  zookeeper: ZooKeeper
  not_serving: not serving
  quorum_pass: The ensemble has a quorum, and all voters are serving.
  quorum_warn: The ensemble has a quorum, but not all voters are serving.
  quorum_fail: The ensemble has no working quorum.
  cassandra: Cassandra ring
  up: up
  down: ["seen as down by {n} of {total}", not normal]
  clocks: Clock offsets
  clocks_note: Number of hosts by offset from the fleet's median, beyond the margin of error.
  not_measured: not measured

host: {cause: at fault, silent: no answer, affected: affected, warning: warning, partial: partly checked, fine: nothing found}
tunnel: {lost: lost, narrow: large packets lost, slow: slow or lossy, fine: reachable, untested: not tested}

trace:
  title: Trace
  there: Forward path
  back: Return path
  details: Details
  because: because
  seen: seen
  unseen: not seen
  not_compared: 'not compared with MidoNet: {why}'
  no_host: Its host was not queried or did not answer, so the VM's location is not confirmed.
  agree: MidoNet and the host agree on the VM's location.
  outside: It is outside the cloud.
  disabled: administratively down
  inactive: inactive
  dead: its agent is not alive
  floating: "{address} (floating)"
  unbound: not bound
vm: {address: address, MAC: MAC, name: name, host: host, tap: tap, port: port, network: network, router: router, groups: groups}

# In the answers and fixes of trace, {a} sends to {b}; {x} and {y} are their hosts.
trace_answer:
  unbound: The port of {a} is not bound to any host.
  no_tap: '{x} has no interface {tap}: {a} is not running there, or its port is bound to the wrong host.'
  tap_down: '{tap} of {a} on {x} is down, or has no VM behind it.'
  not_plugged: '{tap} of {a} is not in the datapath of {x}, so it carries no traffic.'
  inactive: 'The agent on {x} reports the port of {a} as inactive: {tap} is missing, down or not in the datapath.'
  silent: '{a} sends nothing at all: no packet came out of {tap} on {x} in {seconds} s.'
  never_left: '{a} sends packets, but none to {b} enters the datapath of {x}.'
  wrong_address: '{a} sends packets for {b} with the address {wrong}, which does not belong to its port.'
  no_agent: '{a} sends packets, but the agent on {x} cannot forward them: it has no session with NSDB.'
  no_agent_there: Packets from {a} are not seen on {y}, whose agent has no session with NSDB.
  no_answer_to_arp:
    - '{a} sends ARP requests for {wrong}, but gets no reply.'
    - '{a} sends ARP requests for {b}, but gets no reply.'
  dropped: 'The agent on {x} drops packets from {a} to {b}: {reason}.'
  wrong_host: '{x} sends the packets for {b} to {wrong}, but {b} is on {y}.'
  lost_between: '{x} sends packets from {a} to {b} into the tunnel, and none comes out at {y}.'
  too_large: 'Small packets get from {x} to {y}, but large ones from {a} to {b} do not: the path MTU is too low.'
  dropped_there: Packets from {a} reach {y}, whose agent drops them before {b}.
  wrong_port: Packets from {a} reach {y}, which delivers them to another port instead of {b}.
  no_answer: Packets from {a} are handed to {b}, which does not answer.
  not_delivered: Tunnel packets from {a} reach the interface of {y}, but are not delivered to {b}.
  not_reassembled: 'Tunnel packets from {a} are fragmented on their way to {y}, and are not delivered to {b}: they are too large for the path.'
  not_sent: The agent on {x} sends packets from {a} to {b} into the tunnel, but they never leave that host.
  stuck: Packets from {a} to {b} are lost inside {x}, after they pass {tap}.
  bounced: Packets from {a} leave the cloud through {y}, and are turned back outside.
  replies_ignored: '{other_tap} on {y} passes the replies on, but {b} acts as if it had not received them.'
  icmp_error: '{sender} answers "{error}".'
  sizes: Packets of {lost} bytes and more are affected; those of up to {passed} are not.
  share: This affects {n} of {total} packets.
  only_openings: Only new connections are affected.
  only_new: 'Established connections work, but new ones do not. {answer}'
  few_lost: '{n} of {total} packets from {a} did not arrive; trace again with more traffic.'
  only_replies: '{a} only replies to the pings of {b}. If it was sending traffic of its own, that never left the VM.'
  nat_state: They are replies to source NAT, and the requests left through {y}; {x} may lack the NAT state. Check that both uplinks are in one
    stateful port group.
  no_probes: 'There is no traffic to follow, and probes can only be pings or TCP between fixed addresses. {answer}'
  sparse: '{a} sent too few packets to {b} to follow them; send at least one a second.'
  other_uplink: The uplink {tap} of {x} is down, and the outside may still be sending there.
  any_port: 'The flows match any port, so other connections may hide that {traffic} fails; -e midonet_capture=true tells them apart.'
  groups_refuse: 'New connections will fail: {reason}.'
  maybe_one_way: '{traffic} gets no answer, which is normal if it only goes one way.'
  maybe_service: '{traffic} could not be followed there and back; -e midonet_capture=true does that.'
  maybe_pings_fail: '{a} also seems to send pings, which leave no flow, and fewer replies come back; -e midonet_capture=true follows them.'
  also_back: '{answer} The way back is affected too: {other}'
  also: '{answer} There is a second fault: {other}'
  uplink_down: The uplink {tap} of {x} is down, missing, or not in the datapath.
  not_announced: No packet from {a} for {b} arrives at a gateway, and no gateway announces {wrong} by BGP.
  no_floating: '{b} has no floating address, and no gateway announces its fixed one, so nothing from outside can reach it.'
  no_route: 'Packets from {a} to {b} are dropped on {last}: the edge router has no route there.'
  no_prefixes: 'Packets from {a} to {b} are dropped on {last}, most likely for want of a route: {y} has learnt none by BGP.'
  not_out: Packets from {a} reach {y}, but do not leave through its uplink {other_tap}.
  uplink_drops: 'Packets from {a} reach {y}, but are dropped at its uplink {other_tap}: {reason}.'
  never_came: No packet from {a} for {b} arrives at the uplink of a gateway.
  hidden: 'Packets from {a} to {b} are not seen on {last}, but the exact point of loss is unknown: {why}.'
  leaves: Packets from {a} leave the cloud for {b}.
  reaches: Packets from {a} reach {b}.
  way_back: Only the return path is broken.
  no_uplink: 'The virtual topology has no uplink: no router port is bound to a host.'
  no_reply: '{a} does not answer: probes pass its tap, and it sends no replies.'
  maybe_no_reply: '{a} does not reply to probes: it is down, has lost its address or filters them, or they did not get through its tap.'
  unknown: 'Nothing is known to be broken, but {n} of {total} hops could not be checked: {why}.'
  works: Packets get from {a} to {b} and back. If {a} still sees no replies, check its own firewall.
  works_busy: Packets get from {a} to {b} and back as far as {tap} on {x}, which also carries other traffic. If {a} still sees no replies,
    check for a filter on that tap (-e midonet_capture=true), then its own firewall.
  works_probed: Packets get from {a} to {b} and back. This includes probes; if your own traffic still fails, check the firewalls inside the
    VMs, or trace it without probes.
  works_probes_only: Packets get from {a} to {b} and back, but only probes were seen. If {a} was sending traffic of its own, that never left
    the VM; check its firewall and routes.
  deaf_sender: '{a} does not reply to probes, so its own firewall may be dropping the replies from {b} too.'
  impaired: Packets get there and back, but a fault between {x} and {y} may affect some of them.
  summary:
    - '{answer} Because: {cause}'
    - '{answer}'
  no_replies: 'No replies from {a} are seen on {last}. It is unknown whether the packets from {b} arrive: {why}.'
  lossy: About {wrong}% of the packets from {a} to {b} are lost in the tunnel between {x} and {y}, in a sample of {total}.
  large: The lost packets are large, so the path MTU may be too low; -e midonet_probe=true tests that.
  tap_drops:
    - 'Packets from {a} reach {y}, but are dropped at {other_tap} instead of being delivered to {b}: {reason}.'
    - Packets from {a} reach {y}, but are not delivered through {other_tap} to {b}.
  tap_filter: 'Packets from {a} are dropped at {tap} on {x}, before they enter the datapath: {reason}.'
  tap_mtu: Packets from {a} to {b} reach {y}, but are too large for {other_tap}, whose MTU is {wrong}.
  wrong_mac: '{a} sends the packets for {b} to the MAC address {wrong}, which does not belong to its port.'
  on_link: '{x} treats {y} as directly connected ({network} dev {link}), but {y} reaches {x} through a router; check that route and the netmask.'
  bgp_shutdown: The BGP session of {x} with {peer} is administratively shut down.
  static_arp: "{x} has a permanent ARP entry for {address}, which may be out of date."
  few_answers: 'Packets from {a} are forwarded to {b}, but some or all go unanswered: {wrong}.'
  lost_outside: 'Packets from {a} leave the cloud through {y}, but some or all are lost outside: {wrong}.'
  some_lost: 'Some pings are lost after they leave {x} for {y}, in one direction or the other: {wrong}.'
  replies: '{total} went out and {n} came back'
  rejected: 'Packets from {a} are forwarded to {b}, which rejects them with ICMP errors.'
  no_answer_seen: Packets from {a} are forwarded to {other_tap} on {y}, but no answer comes back. Most likely {b} is not answering, though the
    tap's counters cannot rule out a filter on the tap.
  works_inside: Packets from {a} reach {b}, and the replies leave the cloud through {tap} of {x}. If they don't arrive, they are lost outside
    the cloud; start at the upstream router.
  some_work: Some packets get from {a} to {b} and back, but possibly not all.
  refused: 'Packets from {a} reach {b}, which refuses the connection with TCP resets.'
  no_handshake: 'No connection is established, because all TCP packets are the size of a SYN: the replies are lost after {other_tap} on {y}, or
    {b} ignores them.'
  maybe_no_replies: 'Other traffic from {b} to {a} hides whether it answers the pings; -e midonet_capture=true shows that.'
  bgp_filter: '{x} filters its announcements; `show ip bgp neighbors {peer} advertised-routes` shows what is left.'
  likely_tunnel: Not every hop could be checked, but packets are probably lost in the tunnel between {x} and {y}.
  no_new_connections: Established connections from {a} to {b} work, but new ones are not accepted.
  rule_drops: 'The firewall of {host} stops these tunnel packets: {rule}'
  rule_may_drop: 'The firewall of {host} may be stopping these tunnel packets: {rule}'
  at_uplink: No packet from {a} for {b} enters the datapath of a gateway.
  maybe_uplink:
    - '{tap} of {x} dropped {n} incoming packets meanwhile, perhaps these; its MTU is {mtu}.'
    - '{tap} of {x} dropped {n} incoming packets meanwhile, perhaps these.'
  maybe_pings: 'If they are pings, the agent on {x} drops them: {reason}.'
  only_service: Only {traffic} was followed.
  detour: '{x} sends the packets for {b} to the gateway {gateway}, where trace does not follow them. Trace from {a} to external, and from external
    to {b}. If they should stay inside the cloud, a router lacks a route to {b}.'
  maybe_rejected: 'ICMP packets also come from {b}. Unless they are ping replies, a firewall may be rejecting some of the traffic.'
  one_way: That is normal if this traffic only goes one way.
  old_flows: The agent on {x} has no session with NSDB, so new connections may fail.
  maybe_tap: '{tap} on {x} may be dropping them: {reason}.'
  maybe_large: '{x} sends larger packets than {y} receives, so the path MTU may be too low; -e midonet_probe=true tests that.'
  maybe_lossy: 'The tunnel may be losing packets: {x} sent {total}, and {y} received {n} in about the same time.'
  rp_filter: The reverse path filter (rp_filter) of {y} is dropping packets; check its route back to {x}.
  one_service: Other traffic gets through, but {traffic} does not. {answer}

trace_fix:
  unbound: 'Ask Nova where the VM is (openstack server show), and bind its port on that host: mm-ctl --bind-port {port} TAP.'
  no_tap: 'Ask Nova where the VM is (openstack server show), and bind its port there: mm-ctl --bind-port {port} {tap} on that host.'
  tap_down: 'Start the VM, or bring its interface up: ip link set {tap} up on {x}.'
  not_plugged: Search the agent log on {x} for {tap}. If the agent is running, unbind port {port} and bind it again.
  inactive: Check on {x} that the VM is running and that {tap} is up (ip link show {tap}), then search the agent log for it.
  silent:
    - Keep traffic running from {a} to {b}, or add {option}. If it was running, check the VM's console, interface, address and routes.
    - Keep traffic running from {a} to {b}. If it was running, check the VM's console, interface, address and routes.
  never_left:
    - Keep traffic running from {a} to {b}, or add {option}. If it was running, check the address, routes and firewall inside the VM.
    - Keep traffic running from {a} to {b}. If it was running, check the address, routes and firewall inside the VM.
  wrong_address: 'Give the VM the address of its port (DHCP, or its own configuration), or allow the other one: openstack port set --allowed-address
    ip-address={wrong} {port}.'
  no_agent: Start the agent on {x}, and check its log for why it exited or lost its session.
  no_agent_there: Check that {y} is reachable and that its agent is running.
  no_answer_to_arp: Check the address of the port of {b} (openstack port show {other_port}), and that both VMs are on the same network.
  dropped: 'Compare the ports (openstack port show {port} and {other_port}): security groups, addresses, admin state, and the routes of the
    routers between them.'
  wrong_host: Correct the binding of port {other_port} or the tunnel address of {y} in NSDB, then restart the agent on {x}.
  lost_between: Check the routes between {x} and {y}, and that firewalls allow the tunnel port.
  too_large: Use the same MTU along the whole path between {x} and {y}, or lower the MTU of the VMs' networks.
  dropped_there: Check the security groups of {b} (openstack port show {other_port}) and the agent log on {y}.
  wrong_port: Compare the MAC addresses of the port and the VM. If they match, restart the agent on {y}.
  no_answer: Check that {b} is running and has its address, that the service is listening, that its firewall allows {a}, and that it has a route back.
  not_delivered: Check that the firewall of {y} accepts tunnel packets, then the MTU and filters of {other_tap}, then the agent log.
  uplink_down: Check {tap} on {x} (ip link show {tap}), its cable, and its binding to the port {port}.
  not_announced: Check that the BGP sessions are up, that the edge router announces the network of {wrong}, and that no filter holds it back.
  never_came: 'Keep traffic running during the trace. If it was: check routes and firewalls outside the cloud, starting at the upstream router.'
  hidden:
    - Run again while the traffic is running, with {option}, and with --become and any hosts that did not answer.
    - Run again while the traffic is running, once all hosts of the path answer and have tcpdump.
  hidden_outside: Run again with -e midonet_capture=true while the traffic is running, to see whether packets for {b} arrive at the uplink.
    If none do, check routes and firewalls outside the cloud, starting at the upstream router.
  no_way_in: Check routes and firewalls outside the cloud in both directions, starting at the upstream router, and that the destination answers.
  foreign_mac: 'Give {vm} the MAC address of its port, or allow the other one: openstack port set --allowed-address
    ip-address=ADDRESS,mac-address={mac} {port}.'
  no_zone: 'Add {x} to the tunnel zone: midonet-cli> tunnel-zone ZONE add member host HOST address ADDRESS.'
  port_down: 'Enable the port: openstack port set --enable {port}.'
  rule: 'If this traffic should pass, add a rule for it to one of these groups: openstack security group rule create.'
  no_route: Check that the gateways learn a default route by BGP, or add a static one to the edge router.
  no_replies: Run again to collect the missing data (--become, hosts that did not answer, -e midonet_capture=true) while {b} sends to {a}.
  lossy: Look for errors, congestion, a rate limit or one bad path of several between {x} and {y}. With -e midonet_probe=true the hosts also
    test loss and MTU.
  no_handshake: Check the firewall of {b}, and any firewall or router between it and {other_tap} on {y}.
  not_sent: Check the route from {x} to {y}, its ARP entry, the interface's queue, and the firewall rules for outgoing tunnel packets on {x}.
  stuck: Add -e midonet_mm_trace=true to see what the agent on {x} decides. If it forwards them, check the routes, firewall and filters of {x}.
  not_reassembled: Raise the MTU between {x} and {y} so that tunnel packets fit, or lower the MTU of the VMs' networks.
  bounced: Check the routes, filters and MTU of the router or host that answers.
  replies_ignored: Check the firewall of {b}, and any firewall or router between it and {other_tap} on {y}.
  own_mtu: Frames of {size} bytes plus the tunnel's headers exceed the MTU of {link} on {x} ({mtu}). Lower the MTU inside the VMs, or raise it
    in the whole underlay.
  no_new_connections: Check the firewall, the connection tracking table and the service's listen queue in {b}.
  at_uplink: Check the MTU and the receive errors of {tap} on {x} (ip -s -s link show {tap}), then routes and firewalls outside the cloud.
  few_answers: Look for a firewall rule, a rate limit or high load inside {b}, then for a filter on {other_tap} of {y}.
  lost_outside: Check the link behind {other_tap} of {y} and the upstream router. The destination may also limit pings.
  some_lost: Add -e midonet_probe=true to test for loss between {x} and {y}, and -e midonet_capture=true to count packets at each hop.
  rejected: Check that the firewall of {b} lets this traffic in, and that the service is listening.
  no_reply: Check that {a} is running and has its address, that its firewall allows {b}, and that it has a route back.
  no_answer_seen: Check the service, firewall and routes inside {b}. With -e midonet_capture=true, trace sees what really passes the tap.
  tap_filter: Look for a rate limit or filter on {x} (tc -s filter show dev {tap} ingress; nft list ruleset netdev).
  network_down: 'Enable the network: openstack network set --enable {network}.'
  tap_drops: Look for a rate limit or filter on {y} (tc -s qdisc show dev {other_tap}; nft list ruleset netdev). The VM may also be paused or
    overloaded, or have a lower MTU.
  uplink_drops: Look for a rate limit, a filter or congestion on {y} (tc -s qdisc show dev {other_tap}; nft list ruleset netdev).
  not_out: Check the routes of the edge router and its ARP entry for the upstream router, then filters on {other_tap} of {y}.
  no_prefixes: Check the BGP sessions of {y}, and that the upstream router sends it a default route.
  no_floating: 'Attach a floating address to its port: openstack floating ip set --port {other_port} ADDRESS.'
  maybe_too_large: Check the MTU along the whole path between {x} and {y}, then the routes, and that firewalls allow the tunnel port.
  refused: Check that the service is listening on {b}, and that its firewall does not reject {a}.
  tap_mtu: 'Give {other_tap} on {y} the MTU of its network: ip link set {other_tap} mtu BYTES.'
  wrong_mac: Remove the stale ARP entry or wrong route in {a} (ip neigh, ip route), and check that no other VM uses the address of {b}.

# Why a hop could not be looked at.
unseen:
  shared: '{host} counts them together with other traffic; -e midonet_capture=true tells them apart'
  sparse: too few packets were sent to tell; send at least one a second
  no_flow: pings through security groups or NAT leave no flow; use TCP, or -e midonet_capture=true
  no_flow_or_capture: pings through security groups or NAT leave no flow, and a capture is missing or was full
  capture: the capture on {host} is missing or was full
  zone: '{host} has no address in a tunnel zone'
  nat: '{vm} is behind source NAT'
  silent: '{host} did not answer'
  inventory: '{host} is not in the inventory, or outside --limit'
  flows: 'the flows of {host} ({n}) were not read: too many, skipped, or not a trace record'
  other: '{host} did not report this'

hop:
  through: through {tap}
  binding: binding of {vm}
  plugged: '{tap} in the datapath'
  from: from {vm}
  datapath_in: into the datapath
  datapath_for: for {vm} into the datapath
  floating: floating address of {vm}
  new_connections: new connections out of the datapath
  simulation: out of the simulation
  datapath_out: out of the datapath
  tunnel_in: into the tunnel to {host}
  wire: tunnel packets from {host}
  tunnel_out: out of the tunnel
  tunnel_from: out of the tunnel from {host}
  large: large ones out of the tunnel from {host}
  to: to {vm}
  announced: '{address} announced by BGP'
  route:
    - best route {network} via {gateway}
    - best route {network}, directly connected
  nowhere: no other host
  outside: the outside
  unknown_host: an unknown host

# Why an agent or a tap drops packets.
drop:
  rule: nftables has `{rule}`
  counted: it dropped {n} of {total} packets
  network_down: the network {network} is administratively down
  port_down: the port of {vm} is administratively down
  no_zone: '{host} is in no tunnel zone'
  no_route: the edge router has no route there
  no_router: no router connects their networks
  unknown_mac: probably because the MAC address of {vm} is unknown to its network
  unknown: the flow does not say why; -e midonet_mm_trace=true does
  no_router_mac: probably because {vm} sends them to the MAC address {mac}, which no router port has; check its ARP entry for the gateway
  foreign_mac: probably because it sends from the MAC address {mac}, which does not belong to its port

locate:
  candidate: port {port} in network {network}
  ambiguous: '{vm} matches {n} VMs; specify one by its port: {ports}'
  only_neutron: '{vm} is port {port} in Neutron, but MidoNet has no such port'
  not_attached: the floating address {vm} is not attached to any port
  no_port: no virtual port has {vm} as its name, address, MAC address, tap or UUID
  no_address:
    - no VM has the address {vm} in {network}
    - no VM has the address {vm}
  port_down: The port is administratively down
  unbound: The port is not bound to any host in MidoNet
  no_session: The agent on {host} has no session with NSDB
  not_plugged: The agent on its host has not activated the port
  other_mac: Its MAC address is {neutron} in Neutron but {midonet} in MidoNet
  other_address: Its address is {neutron} in Neutron but {midonet} in MidoNet's DHCP
  active_in_neutron: The port is active in Neutron but unbound in MidoNet
  down_in_neutron: The port is down in Neutron but active in MidoNet
  no_ports: the API returned no ports
  no_leases: addresses of VMs are not in this record
  no_neutron: Neutron, which knows names and floating addresses, was not asked
  summary:
    - '{vm} is on {host}'
    - '{vm} is not on any host'

icmp_error:
  network: network unreachable
  host: host unreachable
  port: port unreachable
  size: fragmentation needed, MTU {mtu}
  banned: administratively prohibited
  ttl: time to live exceeded
  other: destination unreachable

groups:
  unknown: the security groups are not known
  none: '{vm} has no security group'
  allow_ingress: a rule of {vm} ({groups}) lets {traffic} in
  deny_ingress: no rule in the security groups of {vm} ({groups}) lets {traffic} in
  allow_egress: a rule of {vm} ({groups}) lets {traffic} out
  deny_egress: no rule in the security groups of {vm} ({groups}) lets {traffic} out
  title: security groups

stage:
  port: port
  filter: filter
  bridge: bridge
  router: router
  output: output
  flow: flow

# The steps in the log of a tracer.
simulation:
  enters: enters at {what}
  port_down: port {what} is administratively down
  accepted: accepted
  refused: a security group or other rule refuses it
  bridge_down: network {what} is administratively down
  flooded: MAC address {what} is unknown, so it is flooded
  forwarded: forwarded to port {what}
  router_down: router {what} is administratively down
  no_route: there is no route to {what}
  dead_route: a {what} route matches
  no_arp: the next hop does not answer ARP
  routed: routed to {what}
  local: to local port {what}
  remote: into the tunnel to host {what}
  no_flow: 'none is installed: the agent handles each packet itself'

# The opt-in tools of trace.
tool:
  no_packets: no packets
  full: then it was full
  debug: set the agent's log level to DEBUG for {n} min
  tracer: add a tracer for 20 packets ({match}), then remove it
  capture: run tcpdump on {points} (at most {n} packets and 60 s), then delete the output
  probe: send two {protocol} probes a second into {taps}, for at most 60 s
  needs_ipv4: midonet_{tool} needs the IPv4 addresses of the VMs, and the API has none
  tunnel: the tunnel interface
  not_started: 'failed to start: {why}'
  debugging: 'the agent logs at DEBUG to /var/log/midolman/midolman.log; to end that early: touch /var/run/midonet-undo.debug/stop'
  no_result: 'no result: the host did not answer, or the 60 s had passed'
  failed: 'failed: {why}'
  sent: sent
  undone: done
  not_undone: 'not confirmed: left to the timers in /var/run/midonet-undo.*'
  packets: '{n} from {a} to {b}'
  not_simulated: 'no packet was simulated: packets that match an installed flow don''t reach the agent, so open a new connection'
  simulated: 'packets simulated: {n}'
  will: '{host}: will {action}'
  would: '{host}: would {action}'
  ping: ping the other hosts on the path, to measure loss and MTU

ticket:
  coverage: "{n:host}, {complete} with a complete answer"
  more_causes: "{n:more cause} in report.html."
  prove: "**Prove:** {command}"
  fix: "**Fix:** {fix}"
  confirm: "**Confirm:** {command}"
  evidence: "**Evidence** on {host}: {line}"
  hosts: "**Hosts:** {hosts}"
  explains: ["**Explains** {n:failure} on {hosts}", "**Explains** {n:failure}"]
  certainty: "**Certainty:** {certainty}"

junit:
  failed: "{n} of {total} failed"
  broke: "{n} of {total} crashed"
  explained: "{n} of {total} explained"
  not checked: "{n} of {total} not checked"
  waived: "{n} of {total} waived"
  warned: "{n} of {total} warned"
  not applicable: not applicable
  until: "{where}: until {until}: {reason}"
  follows: "follows from: {cause}"

compare:
  title: What changed
  before: "before {when}: {hosts:host}, {causes:cause}"
  after: "after {when}: {hosts:host}, {causes:cause}"
  same: Nothing new, nothing fixed.
  same_causes: no causes in either run
  verdict: ["{n:new cause} since {when}", "new or worse findings since {when}"]
  new: "new: {title}"
  still: "still: {title}"
  gone: "gone: {title}"
  unsure: "no longer seen, but not fully checked: {title}"
  was: ["{where}: previously {status}", "{where}: not seen before"]
  appeared: "also new: {kinds}"
  worse: "worse than before: {kinds}"
  better: "better than before: {kinds}"
  cleared: "also fixed: {kinds}"
  untold: "failed before and can no longer be checked: {kinds}"
  value: ["changed: {change} on {hosts}", "changed: {change}"]
  more_values: … and {n:more value} in comparison.json
  hosts_added: "only in the later run: {hosts}"
  hosts_removed: "only in the earlier run: {hosts}"
  answer: ["{state} this time: {hosts}: {reason}", "{state} this time: {hosts}"]
  checks_added: "{n:check} only in the later run: {checks}"
  checks_removed: "{n:check} only in the earlier run: {checks}"
  threshold: "threshold changed: {change}"
  secrets: passwords and other secrets cannot be compared
  because: ["Caused by: {cause}", No known cause]

changes:
  new: New causes
  still: Not fixed
  gone: Fixed
  unsure: No longer seen, but not fully checked
  appeared: New failures and warnings
  worse: Worse than before
  untold: Could not be checked again
  better: Better than before
  cleared: No longer failing
  settings: Other changed values

# What a link, file system or port is used for: {used_for:words} in a check.
purpose:
  agent: the agent's data
  cassandra: Cassandra
  default_route: the default route
  gateway: the gateway
  log: logs
  system: the system
  tunnel: tunnels
  uplink: the uplink
  zookeeper: ZooKeeper
  zookeeper_election: ZooKeeper elections
  zookeeper_peers: ZooKeeper replication

# A short name for the failures of each check, used in counts and graphs. Checks that are not listed are shown by ID.
labels:
  agent.bindings.agree: bindings missing from hosts
  agent.bindings.port_active: inactive ports
  agent.bindings.unique: ports bound twice
  agent.config.files: missing agent files
  agent.config.zk_hosts: wrong ZooKeeper lists
  agent.host_id.unique: duplicate host IDs
  agent.jvm.memory: agents out of memory
  agent.log.errors: agent log errors
  agent.log.files: stale agent logs
  agent.log.level: debug logging
  agent.process.midolman: agents stopped
  agent.process.uptime: agents restarting
  agent.process.wdog: missing watchdogs
  agent.trace.left_on: traces left on
  agent.version.fleet: version mismatches
  api.auth: API login problems
  api.config.files: missing API files
  api.http: API errors
  api.log.errors: API log errors
  api.process: API stopped
  bgp.config: BGP misconfigured
  bgp.listen: BGP not listening
  bgp.namespace: BGP namespace mismatches
  bgp.neigh: BGP peers not answering ARP
  bgp.ns.link: BGP links down
  bgp.prefixes: unexpected prefix counts
  bgp.process: BGP daemon problems
  bgp.redundancy: gateways without BGP
  bgp.routes.advertised: networks not announced
  bgp.routes.default: default routes not learned
  bgp.session: BGP sessions down
  bgp.session.stable: flapping BGP sessions
  bgp.uplink.plugged: inactive uplinks
  cassandra.config.cluster: Cassandra misconfigured
  cassandra.config.files: missing Cassandra files
  cassandra.disk: Cassandra disk full
  cassandra.log.errors: Cassandra log errors
  cassandra.native_port: CQL unavailable
  cassandra.process: Cassandra stopped
  cassandra.ring: Cassandra ring degraded
  meta.evidence.age: stale evidence
  meta.host.answered: incomplete answers
  meta.inventory.agent: hosts without an agent
  meta.inventory.matches: agents outside the inventory
  nsdb.cassandra.connect: Cassandra unreachable
  nsdb.events.expired: unstable NSDB sessions
  nsdb.zookeeper.connect: ZooKeeper unreachable
  nsdb.zookeeper.session: NSDB sessions lost
  overlay.datapath.base_ports: missing tunnel ports
  overlay.datapath.bound_ports: ports not in the datapath
  overlay.datapath.exists: missing datapaths
  overlay.datapath.flows: full flow tables
  overlay.datapath.lost: lost upcalls
  overlay.host.alive: agents dead in NSDB
  overlay.mtu.dhcp: VM MTU too large
  overlay.tunnel.delivery: broken tunnels
  overlay.flow.drops: dropped traffic
  overlay.flow.output_port: flows to missing ports
  overlay.tunnel.destination: tunnels to the wrong host
  overlay.tunnel.dropped: tunnel drops
  overlay.tunnel.errors: tunnel errors
  overlay.tunnel.large: large tunnel packets lost
  overlay.tunnel.tested: untested tunnels
  overlay.tunnel.traffic: one-way tunnels
  overlay.tunnel.udp_port: wrong tunnel ports
  overlay.zone.address: wrong zone addresses
  overlay.zone.exists: no tunnel zone
  overlay.zone.member: zone membership problems
  overlay.zone.shared: split tunnel zones
  topology.port.admin: disabled ports
  topology.port.bound: wrong VM bindings
  topology.router.routes: routes not installed
  topology.router.state: disabled routers
  topology.sync: differences from Neutron
  topology.sg.chains: missing chains
  underlay.access.apparmor: AppArmor denials
  underlay.access.selinux: SELinux denials
  underlay.addr.mask: wrong netmasks
  underlay.addr.tunnel_ip: missing tunnel addresses
  underlay.addr.unique: duplicate addresses
  underlay.conflict.ovs_vswitchd: interfaces in other bridges
  underlay.firewall.ports: blocked ports
  underlay.kernel.conntrack: full conntrack tables
  underlay.kernel.messages: kernel errors
  underlay.kernel.ovs_loaded: module not loaded
  underlay.kernel.ovs_matches: wrong kernel module
  underlay.kernel.reassembly: reassembly failures
  underlay.link.admin_up: disabled links
  underlay.link.aggregation: mismatched bonds
  underlay.link.bond: degraded bonds
  underlay.link.carrier: no carrier
  underlay.link.drops: interface drops
  underlay.link.errors: link errors
  underlay.link.flaps: flapping links
  underlay.link.lro_off: uplinks with LRO
  underlay.link.oper_up: links down
  underlay.link.qdisc: throttled links
  underlay.link.speed: slow links
  underlay.mtu.consistent: MTU mismatches
  underlay.mtu.headroom: MTU too small
  underlay.mtu.path: full-size packets lost
  underlay.mtu.server: low MTU to servers
  underlay.mtu.uplink: low uplink MTU
  underlay.name.resolves: unresolved names
  underlay.identity.unique: shared identities
  underlay.route.unusual: unusual routes
  underlay.neigh.peers: ARP failures
  underlay.neigh.static: outdated ARP entries
  underlay.ping.peer: pings lost
  underlay.ping.quality: slow or lossy paths
  underlay.ping.server: lossy paths to servers
  underlay.port.conflict: UDP port conflicts
  underlay.resource.cpu: hosts short of CPU
  underlay.resource.disk: full disks
  underlay.resource.iowait: busy disks
  underlay.resource.load: busy hosts
  underlay.resource.memory: hosts short of memory
  underlay.route.default: broken default routes
  underlay.route.peers: broken routes
  underlay.route.rp_filter: reverse path drops
  underlay.time.fleet: clock skew
  underlay.time.offset: clock offsets
  underlay.time.sources: time sources unreachable
  underlay.time.synced: clocks not synchronised
  underlay.time.timezone: time zone mismatches
  vm.tap.datapath: taps not in the datapath
  vm.tap.name: missing taps
  vm.tap.up: taps down
  zookeeper.clients_present: agents not connected
  zookeeper.config.ensemble: ensemble misconfigured
  zookeeper.config.files: missing ZooKeeper files
  zookeeper.config.timeout: short session timeouts
  zookeeper.open_files: exhausted file descriptors
  zookeeper.connections: clients at the connection limit
  zookeeper.disk: ZooKeeper disk full
  zookeeper.followers: followers out of sync
  zookeeper.latency: ZooKeeper slow
  zookeeper.log.errors: ZooKeeper log errors
  zookeeper.mode: ZooKeeper not serving
  zookeeper.outstanding: ZooKeeper backlog
  zookeeper.peer_ports: election ports unreachable
  zookeeper.process: ZooKeeper stopped
  zookeeper.quorum: quorum lost or at risk
  zookeeper.ruok: ZooKeeper unresponsive
  zookeeper.separate: separate ZooKeeper databases
  zookeeper.sessions: sessions refused

# ---- Second part. As with gettext, the key is the English original, and an empty value means "use the key".
# `make generate` updates the keys from checks, code and facts, and keeps every entry that has a value.
#
#   sentences   messages, fixes, reasons and errors; {0} and {1} are values
#   states      one-word values of facts
#   facts       names of facts
#
# yamllint disable rule:line-length

sentences:
  "Exactly one agent is running.": ""
  "the agent keeps restarting and was caught between restarts": ""
  "the agent (Midolman) is not running on {host} after losing its ZooKeeper session": ""
  "the agent (Midolman) is not running on {host}": ""
  "{count} agents are running on {host}": ""
  "Read the end of /var/log/midolman/upstart-stderr.log on {host}, then run `service midolman start`.": ""
  "Check again in 30 seconds. If both are still running, stop the older one.": ""
  "A watchdog restarts the agent if it exits.": ""
  "no agent is running": ""
  "the agent on {host} has no watchdog (wdog), so it won't be restarted if it exits or hangs": ""
  "Run `service midolman restart` on {host} at a quiet time: it interrupts VM traffic. If the watchdog is still missing, reinstall midolman. To disable it on purpose, set WATCHDOG_DISABLE in /etc/midolman/midolman-env.sh.": ""
  "the process list or midolman-env.sh was not read": ""
  "The agent is not in a restart loop.": ""
  "the agent restarted {restarts_last_hour} times in the last hour, most recently after signal {last_exit_code - 128}": ""
  "the agent restarted {restarts_last_hour} times in the last hour, most recently with exit code {last_exit_code}": ""
  "the agent restarted {restarts_last_hour} times in the last hour": ""
  "Read /var/log/midolman/midolman.log on {host} just before a restart. Exit codes: 1 missing configuration, 2 lost host ID or kernel interface, 113 unhandled error, 114 dead packet thread, 115 host service. Signals: 6 or 11 JVM crash, 9 the watchdog or lack of memory.": ""
  "the watchdog's log was not read": ""
  "The agent has not run out of memory.": ""
  "the agent ran out of memory (OutOfMemoryError)": ""
  "the agent left a heap dump (/var/log/midolman/*.hprof), as it does after an OutOfMemoryError": ""
  "Raise MAX_HEAP_SIZE in /etc/midolman/midolman-env.sh on {host}, then restart the agent. A heap dump in /var/log/midolman shows what filled the heap.": ""
  "The agent's host ID is unique.": ""
  "the inventory has no agent host": ""
  "{host} shares host ID {host_id} with {twins}: probably a cloned image": ""
  "On the clone only (port bindings follow the ID), stop the agent and move /etc/midonet_host_id.properties or /etc/midolman/host_uuid.properties aside. Start the agent and add the new ID to the tunnel zone.": ""
  "the host ID file was not read": ""
  "The agent uses the same ZooKeeper servers as the others.": ""
  "the agent's ZooKeeper servers are separated by semicolons instead of commas": ""
  "the agent uses ZooKeeper at {zookeeper_servers} (root {root_key}), but most agents use {common_zookeeper_servers} (root {common_root_key})": ""
  "the agent uses ZooKeeper at {zookeeper_servers}, but most agents use {common_zookeeper_servers}": ""
  "the agent uses ZooKeeper at {zookeeper_servers}, but the ensemble does not include {foreign_servers}": ""
  "the agent uses only one of the {ensemble_size} ZooKeeper servers ({zookeeper_servers}), and will stop if it fails": ""
  "Use commas in zookeeper_hosts in /etc/midolman/midolman.conf on {host}, and restart the agent.": ""
  "Set zookeeper_hosts in /etc/midolman/midolman.conf on {host} to {common_zookeeper_servers} and restart the agent.": ""
  "the agent's configuration does not name its ZooKeeper servers": ""
  "The agent's configuration files exist.": ""
  "no agent files are needed here": ""
  "/etc/midolman/{name} is missing": ""
  "Restore {name} on {host} from a backup, a working host or the midolman package, then restart the agent.": ""
  "a configuration directory is not readable": ""
  "All agents run the same version, and none is newer than the API servers.": ""
  "the agent package is not installed": ""
  "{host} has MidoNet {version}, but most agents have {common_version}: different releases are not compatible": ""
  "{host} has MidoNet {version}, but most agents have {common_version}": ""
  "{host} has MidoNet {version}, but the API server on {server} has the older {server_version}": ""
  "Finish the upgrade: API servers first, then one agent at a time. If {common_version} is the target, install it on {host} and restart the agent.": ""
  "The virtual port is bound to one interface, and the interface to one port.": ""
  "no virtual port is bound to a host in the inventory": ""
  "virtual port {key} is bound to {interface} on {host}, and also on {also_on}": ""
  "{interface} on {host} is bound to virtual port {key}, and also to {more_ports}": ""
  "virtual port {key} is bound to {interface} on {host}, but is also still bound to dead hosts: {also_on_dead}": ""
  "{interface} on {host} is shared by the agent's services and is also bound to {more_ports}": ""
  "Check first where the VM runs (openstack server show). Then remove the other binding with mm-ctl --unbind-port ID on the wrong host, or with midonet-cli if that host is gone.": ""
  "The virtual port and its host agree on the binding.": ""
  "virtual port {key} is bound to {interface} on {host}, but is missing from the host's binding list, so the agent does not plug it in": ""
  "virtual port {key} has moved to {host}, but is still listed on {stale_on}": ""
  "Run `mm-ctl --bind-port {key} {interface}` on {host}.": ""
  "If {stale_on} no longer has the interface, remove the old binding with midonet-cli (host ID binding delete).": ""
  "Bound ports are active when their interface is up.": ""
  "the interface is not up, or this API version does not report whether ports are active": ""
  "{interface} on {host} is up, but NSDB shows its virtual port {key} as inactive": ""
  "Search /var/log/midolman/midolman.log on {host} for {interface}, then bind it again: `mm-ctl --bind-port {key} {interface}`. If that doesn't help, restart the agent.": ""
  "MidoNet logs at INFO or above.": ""
  "the inventory has no agent or API host": ""
  "neither mn-conf nor logback.xml sets a level": ""
  "the {program} on {host} logs at level {level} ({source}), which slows it down and fills the disk": ""
  "When you have finished debugging, set the level on {host} back to INFO: agent.loggers.root or cluster.loggers.root in mn-conf, or <root> in logback.xml.": ""
  "The agent writes its log.": ""
  "there is no agent log": ""
  "the agent is not running, has only just started, or logs only warnings": ""
  "the agent is not writing its log: it has run for {facts.agent.uptime_s} s, but {path} last changed {age_s} s ago": ""
  "Check on {host} whether /var/log is full or read-only, whether the agent's user owns the log, and whether /etc/midolman/logback.xml was changed.": ""
  "the age of the log or the agent's uptime is unknown": ""
  "No packet trace was left on.": ""
  "there are no packet traces": ""
  "trace {name} ({device_kind} {device}) has been enabled for {age_s:.0f} s, and agents log all traffic that matches it": ""
  "If it is no longer needed, disable it: `midonet-cli -e trace {key} set enabled false`.": ""
  "The agent logs no errors.": ""
  "the agent logged errors in the last hour (errors: {log.errors_last_hour}, warnings: {log.warnings_last_hour})": ""
  "Read the errors in the record (agent.log of {host}), starting with the newest.": ""
  "the agent's log was not read": ""
  "The API server is running.": ""
  "the API server (midonet-cluster or Tomcat) is not running on {host}": ""
  "Read the server's log on {host}, then run `service midonet-cluster start` (before 5.0, start Tomcat).": ""
  "The API server's configuration file exists.": ""
  "no API files are needed here": ""
  "the server is running with a configuration from another location": ""
  "{host} has neither /etc/midonet/midonet.conf (5.x) nor /usr/share/midonet-api/WEB-INF/web.xml (earlier versions)": ""
  "Restore the file on {host} from a backup, or reinstall midonet-cluster (midonet-api before 5.0), then start the server.": ""
  "The API answers requests.": ""
  "the API on {host} {trouble}": ""
  "Read the API log on {host} (/var/log/midonet-cluster, or catalina.out before 5.0). If ZooKeeper is down, start it first, then restart the API.": ""
  "The API requires a login and accepts the configured client.": ""
  "the API does not answer, or this host has no client credentials": ""
  "login to the API on {host} fails because the API cannot reach Keystone": ""
  "login to the API on {host} times out, which happens when Keystone hangs": ""
  "Keystone rejects the login to the API on {host}": ""
  "login to the API on {host} fails because Keystone rejects the user, password or project": ""
  "login to the API on {host} fails because Keystone rejects the API's own service account": ""
  "login to the API on {host} fails because the user does not have the admin role": ""
  "login to the API on {host} fails because the token is invalid or has expired": ""
  "login to the API on {host} fails with HTTP status {login.http_status}": ""
  "login to the API on {host} fails": ""
  "the API on {host} is open to anyone: it requires no login": ""
  "Start Keystone, or correct its address on {host} (`mn-conf get cluster.auth`, or web.xml before 5.0).": ""
  "Restart Keystone if it does not answer either. Find its address on {host} with `mn-conf get cluster.auth` (web.xml before 5.0).": ""
  "Correct the API's Keystone account on {host} (cluster.auth.keystone in mn-conf, or web.xml before 5.0).": ""
  "Make sure all Keystone servers have the same time and Fernet keys, then try midonet-cli on {host} again.": ""
  "Give the user the role set in cluster.auth.admin_role (lower case in mn-conf), or put another user in ~/.midonetrc on {host}.": ""
  "Check username, password and project_id in ~/.midonetrc on {host}. If they are correct, read the logs of Keystone and the API.": ""
  "Find the reason in the API log on {host} (/var/log/midonet-cluster, or catalina.out before 5.0).": ""
  "Configure Keystone authentication on {host} (cluster.auth.provider_class in mn-conf, or web.xml before 5.0). Check first that Neutron has valid credentials.": ""
  "The API server has logged no known problems recently.": ""
  "the inventory has no API host": ""
  "there is no log in the default location": ""
  "the API server on {host} logged a problem {age_s:.0f} s ago ({count} in total): {message}": ""
  "Read /var/log/midonet-cluster or /var/log/tomcat7 on {host} around that time. Expired sessions point to ZooKeeper, VTEP errors to the hardware gateway, and Neutron errors to its database.": ""
  "the log was not read": ""
  "The gateway's uplink is bound to an edge router port, and the port is active.": ""
  "the inventory has no gateway whose uplinks are ports of a virtual router": ""
  "its agent is not alive in NSDB": ""
  "port {address} of router {router} is bound to {interface} but inactive (namespace {namespace})": ""
  "port {address} of router {router} is bound to {interface} but inactive": ""
  "{host} has no uplink binding; unbound uplink ports: {free_ports} (namespace {namespace})": ""
  "{host} has no uplink binding; unbound uplink ports: {free_ports}": ""
  "{host} has no interface bound to a virtual port, so it carries no external traffic": ""
  "Search the agent log on {host} for {interface}. If the agent is running, unbind the port and bind it again.": ""
  "Bind the uplink on {host} again with mm-ctl --bind-port PORT INTERFACE, where PORT is the port with address {free_ports}.": ""
  "the gateway's port bindings are unknown": ""
  "The gateway has a namespace for each of its BGP uplinks.": ""
  "the inventory has no gateway": ""
  "this MidoNet version does not list which routers use BGP": ""
  "the number of BGP namespaces ({namespaces}) does not match the number of BGP uplinks ({bgp_uplinks})": ""
  "Search the agent log on {host} for RoutingHandler. The agent creates the namespace once the uplink is up and active.": ""
  "A leftover namespace is harmless. The next restart of the agent on {host} removes it.": ""
  "One BGP daemon is running in the namespace.": ""
  "no gateway has a BGP namespace": ""
  "no BGP daemon is running in {namespace}": ""
  "the BGP daemon in {namespace} has no AS number or peers": ""
  "several BGP daemons are running in {namespace}": ""
  "Search the agent log on {host} for bgpd. The agent restarts the daemon automatically unless it fails immediately.": ""
  "Search the agent log on {host} for bgpd or vtysh errors, then restart the agent to reconfigure the daemon. Check first that another gateway can take the traffic.": ""
  "Check that /etc/frr/daemons on {host} has bgpd=yes, then run `systemctl restart frr` (or restart Quagga).": ""
  "The BGP daemon listens for its peers.": ""
  "no configured BGP daemon is running, or it already has established sessions": ""
  "the BGP daemon in {namespace} is not listening on TCP port 179": ""
  "Find the reason in the daemon's log ({namespace} on {host}). Restarting the agent also restarts the daemon.": ""
  "Find the reason in the daemon's log ({namespace} on {host}).": ""
  "the namespace's listening ports were not read": ""
  "The interfaces in the namespace are up and have addresses.": ""
  "{namespace} has no interfaces": ""
  "{namespace} has interfaces that are down: {links_down}": ""
  "the interfaces in {namespace} have no addresses": ""
  "Run `ip netns exec {namespace} ip link set {links_down} up` on {host}, or restart the agent to recreate the interface.": ""
  "Restart the agent on {host} to recreate the interfaces in {namespace}. Check first that another gateway can take the traffic.": ""
  "The BGP peer answers ARP.": ""
  "no gateway has a BGP session": ""
  "the session is administratively shut down": ""
  "{address} does not answer ARP in {namespace}: {neighbour_state}": ""
  "Check the uplink from {host} to router {address}: cable, VLAN and port binding.": ""
  "Check the uplink from {host} to router {address}: cable and VLAN.": ""
  "the neighbour table of the namespace was not read": ""
  "The BGP daemon's AS numbers and neighbours match its configuration and NSDB.": ""
  "the BGP daemon runs as AS {local_as}, but NSDB has AS {nsdb_as}": ""
  "the BGP daemon runs as AS {local_as}, but is configured as AS {configured_as}": ""
  "the AS number in use for BGP peer {other_as_peers} differs from the configuration": ""
  "the BGP daemon expects {as_mismatches}": ""
  "the session between AS {local_as} and BGP peer {refused_as_peers} is refused because the AS numbers don't match": ""
  "the AS number in use for BGP peer {listed_as_peers} differs from the configuration": ""
  "these configured neighbours have no session: {unknown_peers}": ""
  "Correct the AS number of the router or its peer in the API. The agent on {host} configures the daemon from there.": ""
  "Correct the AS number on {host} (router bgp, neighbor … remote-as) or on its peer.": ""
  "no virtual router has a port with an address in this namespace": ""
  "The BGP session is established.": ""
  "the session with {address} (AS {remote_as}) in {namespace} has been down for {down_for} (state {state}), because {down_reason}": ""
  "the session with {address} (AS {remote_as}) in {namespace} is down (state {state}), because {down_reason}": ""
  "the session with {address} (AS {remote_as}) in {namespace} has been down for {down_for} (state {state})": ""
  "the session with {address} (AS {remote_as}) in {namespace} is down (state {state})": ""
  "the session with {address} (AS {remote_as}) has been down for {down_for} (state {state}), because {down_reason}": ""
  "the session with {address} (AS {remote_as}) is down (state {state}), because {down_reason}": ""
  "the session with {address} (AS {remote_as}) has been down for {down_for} (state {state})": ""
  "the session with {address} (AS {remote_as}) is down (state {state})": ""
  "peer {address} (AS {remote_as}) is restarting; its routes stay in use until the peer is back or the restart timer expires": ""
  "the session with {address} (AS {remote_as}) is in state {state}; the agent or BGP daemon has only just started": ""
  "the session with {address} is administratively shut down": ""
  "{down_remedy} ({host}, {address}).": ""
  "Compare AS numbers and the password on {host} and {address}: they refuse each other.": ""
  "Check the uplink of {host} and the peer {address}, which does not answer on TCP port 179.": ""
  "Check again in two minutes.": ""
  "The BGP session is stable.": ""
  "the session is not established": ""
  "the session with {address} was lost {drops} times in {agent_uptime_s / 3600:.1f} h; last reset: {last_reset_reason}": ""
  "the session with {address} was lost {drops} times in {agent_uptime_s / 3600:.1f} h": ""
  "the session with {address} is only {uptime_s / 60:.0f} min old; last reset: {last_reset_reason}": ""
  "the session with {address} is only {uptime_s / 60:.0f} min old": ""
  "Read the daemon's log ({namespace} on {host}). Expired hold timers point to a lossy uplink; resets by the peer point to router {address}.": ""
  "Read the daemon's log ({namespace} on {host}) and check again in ten minutes.": ""
  "the daemon did not report how often the session was lost": ""
  "The peer sends prefixes, and stays below the agent's limit.": ""
  "{prefixes_received} prefixes were received from {address}, because the session has no route policy (RFC 8212)": ""
  "{prefixes_received} prefixes were received from {address}": ""
  "Check what router {address} (AS {remote_as}) announces to {host}. The agent accepts at most {limit('bgp_prefixes_fail')} routes per peer.": ""
  "Give neighbour {address} (AS {remote_as}) inbound and outbound route maps on {host}, or set no bgp ebgp-requires-policy.": ""
  "Check what router {address} (AS {remote_as}) announces to {host}.": ""
  "The daemon announces the networks listed in NSDB, including floating IP ranges.": ""
  "no BGP daemon is running": ""
  "{namespace} does not announce {missing_networks}: its outbound filter lets nothing through": ""
  "{namespace} does not announce {missing_networks}, which NSDB lists": ""
  "{namespace} does not announce {missing_networks}, unlike the other gateways in its AS": ""
  "{namespace} does not announce {missing_networks}, which its configuration lists": ""
  "Permit {missing_networks} in the outbound prefix list or route map on {host} ('show running-config').": ""
  "Compare the router's networks (midonet-cli> router … list bgp-network) with 'show running-config' in {namespace} on {host}. Restarting the agent rewrites that configuration.": ""
  "Check that a route to the network exists (show ip route), and review 'show running-config' for {namespace} on {host}.": ""
  "the BGP table was only partly read, or neither NSDB nor another gateway shows what should be announced": ""
  "The daemon has learned a default route.": ""
  "no BGP daemon is running, or it has no established session": ""
  "the daemon in {namespace} has no default route (established sessions: {established})": ""
  "Have the peers of {host} announce a default route. If VMs should only reach the announced networks, set bgp_default_route_wanted to false.": ""
  "the BGP table was not read": ""
  "Every gateway has an established BGP session.": ""
  "no gateway speaks BGP": ""
  "none of the {gateways} gateways has an established BGP session: no traffic gets in or out": ""
  "there is no established BGP session on {without}; all external traffic goes through {working}": ""
  "Restore the BGP sessions on {without}.": ""
  "Cassandra is running.": ""
  "Cassandra is not running on {host} and left a heap dump, as it does after an OutOfMemoryError": ""
  "Cassandra is not running on {host}": ""
  "Raise MAX_HEAP_SIZE in cassandra-env.sh on {host}, move the *.hprof file out of /var/lib/cassandra or /var/log/cassandra, then run `service cassandra start`.": ""
  "Check free disk space and the end of /var/log/cassandra/system.log on {host}, then run `service cassandra start`.": ""
  "Cassandra's configuration file exists.": ""
  "no Cassandra files are needed here": ""
  "{host} has no {name} in /etc/cassandra or /etc/cassandra/conf": ""
  "Restore {name} on {host} from another node, set this node's listen_address and rpc_address, then start Cassandra.": ""
  "Cassandra accepts CQL connections.": ""
  "Cassandra on {host} does not serve CQL: start_native_transport is off": ""
  "Cassandra on {host} does not answer on its CQL port": ""
  "nodetool reports that Cassandra on {host} does not serve CQL": ""
  "Check in system.log on {host} whether it is still starting. If not, run `nodetool enablebinary` and set start_native_transport to true in cassandra.yaml.": ""
  "Every node in the ring sees this node as up and normal.": ""
  "the inventory has no Cassandra server": ""
  "Cassandra node {address} is seen as down by {down_views} of {viewers} nodes ({down_for})": ""
  "Cassandra node {address} has a different schema from the others": ""
  "Cassandra node {address} is missing from the ring on {missing_views} of {viewers} nodes": ""
  "Cassandra node {address} is in state {states}": ""
  "Run `nodetool resetlocalschema` on {address} to fetch the schema from the other nodes.": ""
  "List the same seeds in cassandra.yaml on all nodes, then restart {address}.": ""
  "Start or repair {address}. If only some nodes see it as down, check port 7000 between them.": ""
  "Cassandra has logged no recent errors.": ""
  "Cassandra on {host} logged a problem {age_s:.0f} s ago ({count} in total): {message}": ""
  "Read /var/log/cassandra/system.log on {host} around that time. FSWriteError points to the disk; dropped messages point to overload or to other nodes.": ""
  "The node has the same cluster name as the others and listens on a reachable address.": ""
  "cassandra.yaml on {host} has cluster_name {cluster_name} (most have {common_cluster_name})": ""
  "cassandra.yaml on {host} has listen_address {listen_address}, which the host does not have": ""
  "cassandra.yaml on {host} has listen_address {listen_address} and rpc_address {rpc_address}, so other hosts cannot reach it": ""
  "none of the seeds on {host} ({seeds}) is a Cassandra server in the inventory": ""
  "In cassandra.yaml on {host}, use the same cluster_name as the other nodes, and set listen_address and rpc_address to the host's underlay address. Then restart Cassandra.": ""
  "Give {host} the same seeds as the other nodes, then restart Cassandra.": ""
  "cluster_name and seeds were not found in cassandra.yaml": ""
  "Cassandra has room for its data and for compaction.": ""
  "no file system is known to hold Cassandra's data": ""
  "Cassandra's data disk {mount} has used {inodes_used_ratio:.0%} of its inodes": ""
  "Cassandra's data disk {mount} is {used_ratio:.0%} full": ""
  "Extend {mount} on {host}, or remove snapshots with nodetool clearsnapshot. They may be your backups, so check `nodetool listsnapshots` first.": ""
  "The ZooKeeper server accepts a connection from the client.": ""
  "no client is configured with ZooKeeper servers": ""
  "no connection to this server was tried, or the host has no tool to test it": ""
  "cannot connect to {server}: {result} ({open} of {servers} servers accept connections)": ""
  "Other hosts can connect, so look for a firewall rule that rejects connections from {host} to {server if peer == '' else peer}.": ""
  "The server on {server if peer == '' else peer} only accepts local connections. Check its listen address (`ss -ltn`) and look for a firewall rule that rejects {host}.": ""
  "Nothing is listening on {server if peer == '' else peer}, so start the server there.": ""
  "The server on {peer} answers locally, but no client reaches it. Check the firewalls and switch ACLs in front of {server}, and its routes.": ""
  "Correct the name {server} in the configuration on {host}, or make it resolve.": ""
  "Check the route and firewalls from {host} to {server if peer == '' else peer}.": ""
  "The agent or API server is connected to ZooKeeper.": ""
  "the agent keeps restarting for another reason and was caught between restarts": ""
  "no process on {host} is connected to ZooKeeper": ""
  "If the process is running and the servers accept connections, search its log for session errors and check the quorum.": ""
  "The ZooKeeper session is stable.": ""
  "there is no event log": ""
  "{host} lost its ZooKeeper connection {events.disconnects_last_hour} times within an hour (expired sessions: {events.expirations_last_hour}); last event: {events.last}, {events.last_age_s:.0f} s ago": ""
  "Compare the times in the event log on {host} with load peaks, garbage collection pauses, packet loss towards ZooKeeper and slow disks on the ZooKeeper servers.": ""
  "the event log was not read": ""
  "The Cassandra server accepts a connection from the agent host.": ""
  "no agent is configured for Cassandra": ""
  "There is a tunnel zone for the overlay.": ""
  "there is no tunnel zone": ""
  "there is no GRE or VXLAN tunnel zone": ""
  "Create a tunnel zone of type vxlan and add every agent host to it with its tunnel address.": ""
  "Every agent host is a member of an overlay zone.": ""
  "{host} is not in a tunnel zone, so no tunnels reach it": ""
  "{host} is in zones of different types: {zones}": ""
  "Add {host} ({host_id}) with its tunnel address to the same tunnel zone as its peers.": ""
  "Keep {host} only in the zone that its peers use.": ""
  "the host's ID in NSDB is unknown": ""
  "Hosts that share a virtual network also share a tunnel zone, with each other and with the gateways.": ""
  "the host is not in a tunnel zone": ""
  "{host} (in {zones}) shares virtual networks but no tunnel zone with {apart} and others": ""
  "{host} (in {zones}) shares virtual networks but no tunnel zone with {apart}": ""
  "Add {host} to the zone of {apart} (midonet-cli> tunnel-zone … add member host … address …). Remove it from {zones} if it is the only member.": ""
  "The host's tunnel zone address is its own, and is in the same subnet as other members.": ""
  "no agent host is a member of a tunnel zone": ""
  "zone {zone_name} lists {address} for {host}, but that address belongs to {owner}": ""
  "zone {zone_name} lists {address} for {same_address} members, including {host}": ""
  "{address} on {host} is in a subnet of its own; most members of zone {zone_name} are in {common_subnet}": ""
  "Correct the address of {host} in tunnel zone {zone_name}.": ""
  "The MTU that DHCP gives VMs fits into their host's tunnels.": ""
  "the inventory has no compute host": ""
  "DHCP gives VMs an MTU of {told}; tunnels over {link}, with MTU {mtu}, only have room for {room}": ""
  "Set the subnet's MTU (or agent.midolman.dhcp_mtu) to {room} or less, or raise the MTU of {link} on {host} and its switch. VMs pick up the change when they renew their lease.": ""
  "the DHCP MTU or the MTU of the tunnel interface is unknown": ""
  "NSDB shows the agent as alive.": ""
  "the agent on {host} ({host_id}) is not registered in NSDB": ""
  "NSDB shows the agent on {host} ({host_id}) as dead": ""
  "Compare the host ID of {host} with `midonet-cli -e list host`. Restore the old host ID file, or let the agent register and add the new host to the tunnel zone.": ""
  "Run `service midolman start` on {host}. If the agent is already running, check its connection to ZooKeeper.": ""
  "The datapath exists.": ""
  "{host} has no datapath named midonet": ""
  "Check that openvswitch is loaded and the agent is running on {host}. The agent creates the datapath at startup.": ""
  "The datapath has the port that carries the zone's tunnels.": ""
  "the datapath of {host} has no port {name}, which carries {zone_type} tunnels": ""
  "Search the agent log on {host} for {name}. The usual reasons are another program on UDP port 6677 or a missing kernel module.": ""
  "Packets without a flow reach the agent.": ""
  "needs a datapath and a second sample of its counters": ""
  "{delta.lost} of {delta.misses} packets for the agent were lost in {delta.seconds:.0f} s": ""
  "The agent on {host} is overloaded. Check its CPU usage and look for a VM that opens a large number of connections.": ""
  "The number of flows is below the agent's limit.": ""
  "{flows} flows are installed; the limit is {max_flow_count}": ""
  "Find the top talkers on {host} with the flows_info module. If the traffic is legitimate, raise agent.datapath.max_flow_count for {host}.": ""
  "Interfaces bound to virtual ports are in the datapath.": ""
  "the interface is missing or down": ""
  "{interface} is bound to virtual port {key}, but is not in the datapath on {host}": ""
  "All agents use the same UDP port for tunnels, and a different one for hardware VTEPs.": ""
  "the agent uses UDP port {overlay_udp_port} for both tunnels and hardware VTEPs; most agents use {common_overlay_udp_port} for tunnels": ""
  "the agent uses UDP port {overlay_udp_port} for tunnels, but most others use {common_overlay_udp_port}": ""
  "Remove the override of agent.datapath.vxlan_overlay_udp_port for {host} (mn-conf unset, or midolman.conf), then restart its agent.": ""
  "The tunnel port has no errors.": ""
  "needs the port and a second sample of its counters": ""
  "{name} had {delta.rx_errors} receive and {delta.tx_errors} transmit errors in {delta.seconds:.0f} s": ""
  "Fix any underlay findings on {host} and its peers first, then check its MTU, routes and kernel log.": ""
  "The tunnel port drops no packets.": ""
  "{name} dropped {delta.rx_dropped} incoming and {delta.tx_dropped} outgoing packets in {delta.seconds:.0f} s ({delta.rx_packets} packets in, {delta.tx_packets} out)": ""
  "Check the NIC, MTU and CPU load of {host} and its peers.": ""
  "A host that sends tunnel traffic also receives some.": ""
  "needs a compute host, the port and a second sample of its counters": ""
  "{name} sent {delta.tx_packets} packets and received none in {delta.seconds:.0f} s": ""
  "Run `tcpdump -n -c 20 -i any udp port 6677 or proto gre` on {host} while its VMs are active. A firewall may pass pings but block tunnels. VMs that only send are not a fault.": ""
  "Tunnel packets arrive at the host they are sent to.": ""
  "no tunnel carried a packet between the two samples": ""
  "too few packets were sent to tell": ""
  "{peer} received none of {sent} tunnel packets that {host} sent in {seconds:.0f} s": ""
  "Run `tcpdump -n -c 5 -i any src host {from_address} and not icmp` on {peer} while VMs on the two hosts talk. If nothing arrives, a router, switch or firewall in between drops tunnel packets, even if pings pass.": ""
  "Large tunnel packets arrive as well as small ones.": ""
  "no large packets were sent, or nothing arrives": ""
  "{host} sent {sent_large} large tunnel packets to {peer}, which received only small ones (at most {received_largest_bytes} bytes on average)": ""
  "Compare the MTU of the tunnel interfaces of {host} and {peer} and of all switches and routers between them.": ""
  "Tunnel packets are sent to the host that has the virtual port.": ""
  "nothing arrives": ""
  "{host} sends tunnel packets to {to_address}, which is not in any tunnel zone": ""
  "{host} sends tunnel packets to {to_address}, which drops them because it does not have the destination port": ""
  "Check that the VM's port is bound to the host it runs on, and that the tunnel zone has the right addresses. If {host} still sends to {to_address}, restart its agent.": ""
  "Every pair of hosts exchanged tunnel traffic during the run, so every tunnel was tested.": ""
  "the flows were not sampled twice": ""
  "tunnels were tested for {tested:,} of {pairs:,} host pairs; the others carried no traffic or have too many flows to read": ""
  "tunnels were tested for {tested:,} of {pairs:,} host pairs; the others carried no traffic": ""
  "To test a pair (for example {example}), start a ping between VMs on the two hosts and run again.": ""
  "Flows output only to ports that exist.": ""
  "needs a second sample of the flows": ""
  "stale flows sent {dead_ends.packets} packets in {seconds:.0f} s to {dead_ends.ports}, which the datapath no longer has": ""
  "Restart the agent on {host} to clear its flows. This briefly interrupts VM traffic.": ""
  "The agent drops little traffic from local ports.": ""
  "{host} dropped {drops.packets} packets in {seconds:.0f} s, from {drops.ports}": ""
  "If this traffic should pass, find out why it doesn't with midonet.diagnostics.trace -e midonet_from=TAP -e midonet_to=ADDRESS.": ""
  "The host answered, and its evidence is complete.": ""
  "{host} returned no data: {answer_reason}": ""
  "{host} returned partial data; missing: {missing}": ""
  "{host} returned partial data": ""
  "Check on the console whether {host} is up, then fix SSH access for the inventory's account. Nothing was checked on {host}.": ""
  "See the record for why these commands failed on {host}. Checks that depend on them were not run.": ""
  "the run did not record how the host answered": ""
  "The host was queried at about the same time as the others.": ""
  "the record has no hosts": ""
  "{host} was queried {after_others_s:.0f} s after most others, so comparisons with them may be out of date": ""
  "{host} was queried {abs(after_others_s):.0f} s before most others, so comparisons with them may be out of date": ""
  "Run again with more forks or a shorter midonet_host_deadline. Only merge records that were collected at the same time.": ""
  "the time of the host's answer is unknown": ""
  "Compute and gateway hosts have a MidoNet agent.": ""
  "the inventory has no compute or gateway hosts": ""
  "{host} has no MidoNet agent, unlike {others} of the other {group} hosts": ""
  "{host} has no MidoNet agent: MidoNet was not checked there": ""
  "Install the agent on {host}, or remove the host from the {group} group.": ""
  "Every live agent in NSDB is in the inventory.": ""
  "NSDB lists no agents": ""
  "NSDB shows a live agent on {name}, which is not in the inventory": ""
  "Add {name} to the inventory and run again.": ""
  "NSDB does not show whether the agent is alive": ""
  "An edge router is up and has an AS number.": ""
  "there are no virtual routers": ""
  "router {name}, with ports on {hosts}, is administratively down": ""
  "router {name}, with ports on {hosts}, has no AS number: it does not speak BGP": ""
  "Unless it was disabled on purpose, run `midonet-cli -e router {key} set admin-state-up true` on an API host.": ""
  "The default route that a router's gateways have learned is in NSDB.": ""
  "no virtual router with ports on gateways has an AS number": ""
  "no BGP daemon of this router has learned a default route, or the API does not list its routes": ""
  "{learnt_by} learned a default route over BGP, but router {name} has none in NSDB, so VMs have no external connectivity": ""
  "Search the agent log on {learnt_by} for RoutingHandler and max_bgp_peer_routes. Restarting the agent reinstalls the routes, but drops the session. As a workaround, add a static default route to router {key}.": ""
  "A router port that is bound to a host is up.": ""
  "there are no router ports": ""
  "port {address} of router {router}, bound to {interface} on {host}, is administratively down": ""
  "Unless it was disabled on purpose, run `midonet-cli -e port {key} set admin-state-up true` on an API host.": ""
  "Each VM's port is bound to the host that the VM runs on.": ""
  "no host has a tap for a known virtual port": ""
  "no VM is attached here, or the VM is being migrated": ""
  "a VM is attached to {interface} on {host}, but its virtual port {key} is bound to {bound_host}": ""
  "a VM is attached to {interface} on {host}, but its virtual port {key} is not bound": ""
  "Check first where Nova expects the VM (openstack server show). If on {host}, run `mm-ctl --bind-port {key} {interface}` there. Otherwise stop the leftover VM.": ""
  "All rule chains that virtual ports refer to exist.": ""
  "bound ports refer to {dangling_count} missing chains, including {dangling}": ""
  "bound ports refer to missing chains: {dangling}": ""
  "Have Neutron recreate the chains by reapplying each port's groups (openstack port set --security-group GROUP PORT).": ""
  "Neutron and MidoNet agree on networks, ports, bindings, floating addresses and security groups.": ""
  "{name} {difference}": ""
  "Search Neutron's log for {key} to see which call to MidoNet failed. Then update or recreate the object in Neutron, so that it is sent again; if only MidoNet has it, delete it under /neutron in the MidoNet API.": ""
  "Interfaces in use have a carrier.": ""
  "no interface is in use": ""
  "an interface that is administratively down shows no carrier": ""
  "{name} has no carrier; it is used for {used_for:words}": ""
  "Check the cable, transceiver and switch port of {name} on {host}.": ""
  "Interfaces in use are administratively up.": ""
  "{name} is administratively down; it is used for {used_for:words}": ""
  "Run `ip link set {name} up` on {host}, then make it permanent in the network configuration.": ""
  "Interfaces in use are operational.": ""
  "{name} is in state {oper_state}; it is used for {used_for:words}": ""
  "Check the carrier of {name} on {host}. If it is a VLAN or a bond, check the underlying interfaces too.": ""
  "The error counters of interfaces in use are not rising.": ""
  "needs a second sample of the counters": ""
  "{name} had {delta.rx_errors} receive and {delta.tx_errors} transmit errors in {delta.seconds:.0f} s ({delta.rx_packets} packets in, {delta.tx_packets} out); it is used for {used_for:words}": ""
  "Replace the cable or transceiver of {name} on {host}, then try another switch port. `ethtool -S {name}` shows the type of error.": ""
  "Interfaces in use drop no packets for lack of buffer space.": ""
  "{name} dropped or missed {delta.rx_dropped} incoming and {delta.tx_dropped} outgoing packets in {delta.seconds:.0f} s ({delta.rx_packets} packets in, {delta.tx_packets} out); it is used for {used_for:words}": ""
  "Find the rising counter with `ethtool -S {name}` on {host}. Then enlarge the ring buffers (ethtool -G; this may reset the link) and spread the NIC's interrupts across CPUs.": ""
  "Network cards in use run at full duplex and at the speed of their peers.": ""
  "the card is virtual or has no link": ""
  "{name} runs at half duplex and {speed_mbps} Mb/s; it is used for {used_for:words}": ""
  "{name} runs at {speed_mbps} Mb/s, but most of its peers run at {common_speed_mbps} Mb/s; it is used for {used_for:words}": ""
  "Give {name} on {host} and its switch port the same settings (`ethtool -s {name} autoneg on`). If it stays slow, replace the cable or transceiver.": ""
  "Network cards in use are not flapping.": ""
  "{name} is flapping: {carrier_changes} carrier changes during this run, {logged_losses} link losses in the last hour; it is used for {used_for:words}": ""
  "Replace the cable or transceiver of {name} on {host}, then try another switch port.": ""
  "All members of a bond have a link.": ""
  "the host has no bond": ""
  "the bond is down, which underlay.link.carrier reports if it is in use": ""
  "{name} is degraded: no link on {down_members}": ""
  "Check the cable, transceiver and switch port of {down_members} on {host}.": ""
  "A bond and its switch agree on how links are bundled.": ""
  "the bond has fewer than two members": ""
  "the switch does not bundle {unbundled_members} into {name}: no LACP partner, out of sync, or in another aggregator": ""
  "the active aggregator of {name} does not include {standby_members}": ""
  "{name} is in {mode} mode, which needs a static port channel on the switch": ""
  "Put the switch ports of {name} on {host} into one port channel that matches the bond's mode, or change the mode (`cat /proc/net/bonding/{name}`).": ""
  "No queueing discipline impairs or throttles an interface in use.": ""
  "ip does not show the queueing discipline": ""
  "{name} has the queueing discipline {qdisc}, which delays or drops packets; it is used for {used_for:words}": ""
  "Look at `tc -s qdisc show dev {name}` on {host}. If it is not intended: `tc qdisc del dev {name} root`.": ""
  "LRO is off on uplinks (it breaks forwarded traffic).": ""
  "the inventory has no gateway with an uplink": ""
  "large receive offload is enabled on {merging_links}: merged packets are too large for tunnels and VMs": ""
  "Run `ethtool -K {merging_links} lro off` on {host}, then make it permanent in the network configuration.": ""
  "Turn LRO off (ethtool -K) for {merging_links} on {host}, then make it permanent in the network configuration.": ""
  "The tunnel interface has room for a full-size VM packet plus the tunnel overhead.": ""
  "{link} has MTU {mtu}, but {limit('underlay_vm_mtu')}-byte VM packets need {limit('underlay_vm_mtu') + overhead} in a {zone_type} tunnel": ""
  "Check that the switch port allows it, then run `ip link set {link} mtu {max(limit('underlay_vm_mtu') + overhead, common_mtu)}` on {host} and make it permanent. Or lower the MTU of the VMs.": ""
  "The tunnel interface has the same MTU as most others in its zone.": ""
  "{link} has MTU {mtu}, but the other queried member of zone {zone_name} has {common_mtu}": ""
  "{link} has MTU {mtu}, but {common_mtu} is usual among the {members} queried members of zone {zone_name}": ""
  "{link} has MTU {mtu}, but the other interface in {common_subnet} has {common_mtu}": ""
  "{link} has MTU {mtu}, but most of the {members} interfaces in {common_subnet} have {common_mtu}": ""
  "Run `ip link set {link} mtu {common_mtu}` on {host}, then make it permanent in the network configuration.": ""
  "Gateway uplinks have room for a full-size VM packet.": ""
  "{name} has MTU {mtu}, too small for {limit('underlay_vm_mtu')}-byte packets from VMs": ""
  "{name} has MTU {mtu}, but most of the {uplinks} uplinks have {common_mtu}: it drops full-size incoming packets": ""
  "Check that the upstream router allows it, then run `ip link set {name} mtu {max(common_mtu, limit('underlay_vm_mtu'))}` on {host} and make it permanent.": ""
  "Full-size packets pass unfragmented between tunnel addresses wherever small ones do.": ""
  "no host has a tunnel peer to probe": ""
  "small packets are lost too, or a firewall drops some pings": ""
  "traffic from {from_address} to {to_address} is limited to {path_mtu} bytes; tunnels need {full_size_bytes}": ""
  "{full_size_bytes}-byte packets from {from_address} to {to_address} are lost, while small ones get through": ""
  "only {full_size_received} of {full_size_sent} {full_size_bytes}-byte pings from {from_address} to {to_address} were answered, compared with {received} of {sent} small ones": ""
  "Compare the MTU of the tunnel interfaces on {host} and {peer}. If both allow {full_size_bytes} bytes, raise it on the switches and routers between them.": ""
  "The host's tunnel zone address is configured on an interface that is up.": ""
  "zone {zone_name} sends tunnel traffic for {host} to {address}, but the host does not have that address": ""
  "zone {zone_name} sends tunnel traffic for {host} to {address}, which is on an interface that is down": ""
  "Add {address} to the tunnel interface of {host}, or correct the host's address in tunnel zone {zone_name}.": ""
  "No two hosts share an IP address, or a MAC address on the same network.": ""
  "{address} is on {host} ({link}), but {card} also answers for it": ""
  "{address} is on {host} ({link}) and on {others}": ""
  "Change the address on either {host} or {card}, then clear the neighbour caches: `ip neigh flush to {address}`.": ""
  "Change the address on either {host} or {others}, then clear the neighbour caches: `ip neigh flush to {address}`.": ""
  "Hosts in the same network use the same netmask.": ""
  "no interface in use has an IPv4 network": ""
  "{link} has {address}/{prefix_length}, but the other hosts in its network use the netmask /{common_prefix_length}": ""
  "Change the address of {link} on {host} to {address}/{common_prefix_length} in its network configuration, and restore its routes.": ""
  "The host has one usable default route.": ""
  "the default route goes through {default_down}, which is down": ""
  "default routes with the same metric go through different interfaces: {default_links}": ""
  "there is no default route": ""
  "Bring up {default_down} on {host}, or remove that default route.": ""
  "Remove the unwanted default route on {host}. Check first that your own SSH session does not depend on it.": ""
  "Restore the default route on {host}. If your site has none, set underlay_default_route_wanted to false.": ""
  "Routes to tunnel peers and servers use the intended interface.": ""
  "no host has peers or servers": ""
  "there is no route to {address} ({purpose:words})": ""
  "the route to {address} ({purpose:words}) uses an interface that has no link": ""
  "the route to {address} ({purpose:words}) points to the loopback interface": ""
  "the route to {address} ({purpose:words}) is of type {type}": ""
  "the route to {address} ({purpose:words}) uses {link}, but the tunnel address is on {tunnel_link}": ""
  "Correct the route to {address} on {host}.": ""
  "The host has the same routes to the fleet's networks as other hosts.": ""
  "no other host has the route {odd_routes}, which covers some of the fleet's hosts": ""
  "Compare `ip route` on {host} with its neighbours, then correct or delete the route {odd_routes}.": ""
  "The reverse path filter drops no traffic.": ""
  "the reverse path filter (rp_filter) dropped {delta.reverse_path_drops} packets in {delta.seconds:.0f} s: the route back to their senders uses another interface": ""
  "Find the senders on {host} (`sysctl -w net.ipv4.conf.all.log_martians=1`, then `dmesg`) and correct the route to them. If the asymmetric routing is intended: `sysctl -w net.ipv4.conf.all.rp_filter=2`.": ""
  "Next hops on the local link resolve.": ""
  "the neighbour table has no entry, so nothing was sent there recently": ""
  "{address} ({purpose:words}) does not answer ARP on {link}: {state}": ""
  "Check that {address} is up and in the same VLAN as {link} on {host}. If it is behind a router, correct the route or netmask.": ""
  "Permanent ARP entries for next hops are up to date.": ""
  "the neighbour table has no entry": ""
  "the permanent ARP entry for {address} on {link} is out of date: that address is at {actual_mac}": ""
  "Run `ip neigh del {address} dev {link}` on {host}, and remove it from whatever set it.": ""
  "Tunnel peers answer pings.": ""
  "a firewall drops pings between the two hosts, which is not a fault": ""
  "{received} of {sent} pings from {from_address} to {to_address} were answered": ""
  "Find out whether {host} or {peer} also fails with its other peers, then check that host's interface, routes and firewall.": ""
  "Pings between tunnel peers show no unusual loss or delay.": ""
  "too few pings were sent or answered to measure loss": ""
  "{both_ways_lost} of {both_ways_sent} packets between {from_address} and {to_address} were lost": ""
  "the round trip between {from_address} and {to_address} takes {rtt_avg_ms:g} ms (usually {usual_rtt_ms:.1f} ms)": ""
  "Look for a cable, switch port or overloaded link that the affected paths share, and check its error counters. An ICMP rate limit has the same symptoms.": ""
  "Pings to the ZooKeeper, Cassandra and API servers show no loss or long delays.": ""
  "no host uses a ZooKeeper, Cassandra or API server": ""
  "a firewall drops some or all pings, which is not a fault": ""
  "{lost} of {sent} pings to {address} were lost": ""
  "pings to {address} take {rtt_avg_ms:g} ms": ""
  "Find what the lossy paths have in common. If it is one host, check the error counters of its NIC and switch port, and its cable.": ""
  "Full-size packets reach ZooKeeper, Cassandra and API servers wherever small ones do.": ""
  "{address} answered {received} of {sent} small pings, but none of {full_size_bytes} bytes": ""
  "Compare the MTU of {host} and {peer} with the switches and routers between them. Until it is fixed, large replies from the server are lost.": ""
  "The firewall allows the traffic that the host's roles need, in both directions.": ""
  "the firewall drops {key} ({service:words}): {rule}": ""
  "the firewall rejects {key} ({service:words}): {rule}": ""
  "the firewall may block {key} ({service:words}), but the rules alone are not conclusive: {rule}": ""
  "Allow {key} ahead of that rule on {host}, then make it permanent. With iptables: `iptables -I INPUT 1 -p udp --dport {port} -j ACCEPT` (add -s for your tunnel network). With nftables, allow it in the chain that blocks it. Don't disable the firewall.": ""
  "Allow {key} for the cloud's own hosts ahead of that rule on {host}, then make it permanent. Don't disable the firewall.": ""
  "SELinux has logged no recent denials for the cloud's services.": ""
  "SELinux denies {refused}": ""
  "SELinux is permissive here and would deny {noted}": ""
  "Review the denials with `ausearch -m AVC -ts recent` on {host} and allow what the program needs (audit2allow, or restorecon for a mislabelled file). Don't disable SELinux.": ""
  "AppArmor has logged no recent denials for the cloud's services.": ""
  "AppArmor denies {refused}": ""
  "an AppArmor profile in complain mode would deny {noted}": ""
  "Allow what the program needs in its profile on {host} (/etc/apparmor.d, then apparmor_parser -r). A VM's tap must be listed in its libvirt profile. Don't disable AppArmor.": ""
  "The kernel has the Open vSwitch datapath.": ""
  "the openvswitch module is not loaded": ""
  "Run `modprobe openvswitch` on {host} and list the module in /etc/modules-load.d. If it won't load, see underlay.kernel.ovs_matches.": ""
  "The Open vSwitch module on disk matches the running kernel.": ""
  "the openvswitch module {ovs_file} was not built for the running kernel {facts.host.kernel}": ""
  "there is no openvswitch module for the running kernel {facts.host.kernel}": ""
  "Install the module for the running kernel on {host} (the kernel's modules package, or DKMS with headers), or boot the kernel it was built for.": ""
  "No other program uses the UDP ports of the agent's tunnels.": ""
  "UDP port {taken_udp_ports} is in use, so the kernel cannot open it for tunnels": ""
  "Stop that program on {host} or move it to another port, then restart the agent.": ""
  "the owners of the host's UDP ports are unknown": ""
  "Interfaces bound to virtual ports are not attached to another bridge.": ""
  "the interface does not exist": ""
  "{interface} is bound to virtual port {key}, but is attached to {taken_by}": ""
  "Stop the program that attached it on {host} (often a Neutron Open vSwitch or Linux bridge agent, or libvirt). Then detach it from {taken_by}: `ip link set {interface} nomaster`, or ovs-vsctl del-port.": ""
  "The kernel log shows no recent out-of-memory kills or other problems.": ""
  "memory ran out, and the kernel killed {killed}": ""
  "the kernel killed {killed} for lack of memory, and reports: {troubles}": ""
  "the kernel killed {killed} for lack of memory": ""
  "the kernel reports: {troubles}": ""
  "Find what uses the memory on {host} with `ps aux --sort=-rss`. Shrink VMs, heaps or caches, then restart what was killed.": ""
  "Read `dmesg -T` on {host}.": ""
  "The connection tracking table has room.": ""
  "the conntrack table is {used_ratio:.0%} full, {count} of {limit}; a full table drops new connections": ""
  "Run `sysctl -w net.netfilter.nf_conntrack_max={limit * 2}` on {host}, and make it permanent. Then see what fills the table (`conntrack -L`); tunnel packets need no tracking.": ""
  "Fragmented packets are reassembled.": ""
  "reassembly of fragmented packets failed {delta.reassembly_failures} times in {delta.seconds:.0f} s": ""
  "Find the source of fragments on {host} (`tcpdump -ni any 'ip[6:2] & 0x3fff != 0'`) and correct that MTU. If fragments are expected, raise net.ipv4.ipfrag_high_thresh.": ""
  "No two hosts share a name, an ID, an address or a server number.": ""
  "{host} shares the host name {value} with {others}; Nova and Neutron find hosts by name": ""
  "{host} shares the {what} {value} with {others}": ""
  "Give {host} or {others} a name of its own (hostnamectl set-hostname), then restart its agent and nova-compute.": ""
  "Change the {what} on either {host} or {others}.": ""
  "The host's own name and the names of its configured servers resolve.": ""
  "the host's own name, {name}, does not resolve": ""
  "{name}, a server in the agent or API configuration, does not resolve": ""
  "Add {name} to DNS or to /etc/hosts on {host}. If other names fail too, check /etc/resolv.conf.": ""
  "A time source answers, and the selected one answers regularly.": ""
  "the time daemon lists no sources, or this host is the time server for the others": ""
  "{daemon} has no time source but the host's own clock": ""
  "none of {daemon}'s time sources is responding": ""
  "the time source {source} answered fewer than 4 of the last 8 requests": ""
  "Configure {daemon} on {host} with the time servers that the other hosts use.": ""
  "Check that {host} can reach the time servers of {daemon} on UDP port 123, and that they are synchronised themselves.": ""
  "Check whether {source} answers other hosts more reliably, or give {host} a closer source.": ""
  "no time daemon reported its sources": ""
  "A time source is selected.": ""
  "this host is the time server for the others": ""
  "{daemon} cannot synchronise the clock: its sources ({disagreeing}) are {disagree_s} s apart": ""
  "{daemon} cannot synchronise the clock: its sources ({disagreeing}) disagree": ""
  "the clock is not synchronised: {daemon} follows the host's own clock": ""
  "the clock is not synchronised ({daemon})": ""
  "the clock is not synchronised": ""
  "Compare the time sources of {host} with a clock you trust, then fix or remove the wrong one. With two sources there is no majority: use at least three.": ""
  "Check the time servers configured on {host}, and that it can reach them on UDP port 123.": ""
  "no time daemon reported whether the clock is synchronised": ""
  "The clock is close to its time source.": ""
  "the clock is {offset_s:.3f} s off its source {source}": ""
  "Step the clock on {host} with `chronyc makestep`, or restart ntpd. A large step can expire ZooKeeper sessions, so do one host at a time.": ""
  "no time daemon reported the offset": ""
  "The clock agrees with the rest of the fleet.": ""
  "the clock is {apart_s:.2f} s ahead of the fleet's median (±{error_s:.2f} s)": ""
  "the clock is {apart_s:.2f} s behind the fleet's median (±{error_s:.2f} s)": ""
  "Give {host} the same time sources as the other hosts, then step its clock. A large step can expire ZooKeeper sessions, so do one host at a time.": ""
  "there is no other clock to compare with": ""
  "The time zone matches the rest of the fleet.": ""
  "the time zone is {timezone} (UTC{utc_offset_s / 3600:+g}), but most hosts use UTC{common_utc_offset_s / 3600:+g}": ""
  "Set {host} to the same time zone as the others (timedatectl set-timezone), so that log timestamps can be compared.": ""
  "File systems that services write to have free space and inodes.": ""
  "{mount} has used {inodes_used_ratio:.0%} of its inodes; it holds {used_for:words}": ""
  "{mount} is {used_ratio:.0%} full; it holds {used_for:words}": ""
  "Free up or extend {mount} on {host}, starting with old logs. `du -xh --max-depth 2 {mount}` shows what uses the space.": ""
  "The host has free memory, and its services are not swapped out.": ""
  "MidoNet's services have {services_swapped_bytes / 1048576:.0f} MB in swap, and {available_ratio:.0%} of the memory is available": ""
  "only {available_bytes / 1048576:.0f} MB of memory ({available_ratio:.0%}) is available": ""
  "Free memory on {host} (`ps aux --sort=-rss`), for example by moving VMs away. Then restart the services that were swapped out.": ""
  "The host gets enough CPU time, and no CPU is saturated by packet processing.": ""
  "one CPU spends {delta.busiest_softirq_ratio:.0%} of its time on packets (softirq)": ""
  "the hypervisor takes {delta.steal_ratio:.0%} of the CPU time (steal)": ""
  "Spread the queues and interrupts of the network cards on {host} over more CPUs (ethtool -L, irqbalance).": ""
  "Reserve CPUs for {host}, or move it to a less busy hypervisor.": ""
  "I/O wait is low.": ""
  "the CPUs spend {delta.iowait_ratio:.0%} of their time in I/O wait": ""
  "Find the busy disk on {host} (`iostat -x 1`) and the program that uses it (`iotop`). ZooKeeper's transaction log needs a disk of its own.": ""
  "The host has CPU time to spare.": ""
  "all {count} CPUs are busy ({delta.user_ratio + delta.system_ratio:.0%})": ""
  "Find the busy programs on {host} (`top`). Move them away, or reserve CPUs for MidoNet's services.": ""
  "The tap of each bound port exists and has the usual name.": ""
  "no tap is bound to a virtual port": ""
  "{interface} of virtual port {key} does not exist on {host}": ""
  "{interface} is bound to virtual port {key}; Nova would have named it {expected_tap}": ""
  "Check with `virsh list` whether the VM is running on {host}. If it has moved, bind its port on the new host.": ""
  "The tap is up and a VM is attached.": ""
  "the tap does not exist": ""
  "{interface} on {host} is administratively down": ""
  "{interface} on {host} has no carrier: no VM is attached to it": ""
  "Run `ip link set {interface} up` on {host}.": ""
  "Check with `virsh list` whether the VM of port {key} is running on {host}.": ""
  "The tap is in the datapath.": ""
  "the tap is missing or down": ""
  "{interface} on {host} is not in the datapath: virtual port {key} gets no traffic": ""
  "Search the agent log on {host} for {interface}.": ""
  "ZooKeeper is running.": ""
  "ZooKeeper is not running on {host}": ""
  "Check free disk space and the end of the ZooKeeper log on {host}, then run `service zookeeper start`.": ""
  "ZooKeeper's configuration files exist.": ""
  "no ZooKeeper files are needed here": ""
  "{host} has no {name} in /etc/zookeeper/conf, /etc/zookeeper or /opt/zookeeper/conf": ""
  "Restore {name} on {host} from another server, check the myid file in its dataDir, then start ZooKeeper.": ""
  "ZooKeeper answers ruok with imok.": ""
  "ZooKeeper returns an empty answer to ruok": ""
  "ZooKeeper does not answer ruok in time": ""
  "ZooKeeper refuses connections (ruok)": ""
  "ruok is not in the server's whitelist; its mode was checked instead": ""
  "Read the ZooKeeper log on {host}, then run `service zookeeper restart`.": ""
  "ZooKeeper is serving requests as a member of its ensemble.": ""
  "the inventory has no ZooKeeper server": ""
  "ZooKeeper runs standalone, although the ensemble has {fleet.ensemble.voters} voters": ""
  "ZooKeeper is not serving requests": ""
  "ZooKeeper on {host} is read-only": ""
  "If other servers are serving, compare zoo.cfg and myid on {host} with theirs and check ports 2888 and 3888. If none is, restore the quorum first.": ""
  "The ZooKeeper servers form one ensemble.": ""
  "{alone} each run standalone: there are {alone_count} separate databases, and each agent sees only one": ""
  "Back up every dataDir, and keep the data of the server with the most agents. Put the same server lines in zoo.cfg on {alone} and set each myid. Stop all servers, move dataDir/version-2 aside on the others, and start the one with the data first.": ""
  "Agents that connect to ZooKeeper get a session.": ""
  "fewer than two agents can be compared, or there is no quorum": ""
  "none of the {clients} agents that connect to ZooKeeper has a session; {refusal}": ""
  "none of the {clients} agents that connect to ZooKeeper has a session": ""
  "Find out from the ZooKeeper logs why the sessions are closed, then restart the agents.": ""
  "All voters are serving, with exactly one leader.": ""
  "each server runs standalone": ""
  "{serving_count} of {voters} voters are serving, {short_by} short of a quorum; not serving: {down}": ""
  "the ensemble has several leaders: {leaders}": ""
  "the ensemble has no leader": ""
  "the ensemble has a quorum, but has lost {down_count} of {voters} voters: {down}": ""
  "Bring back {down} first. A quorum needs {quorum_needed} servers that can reach each other.": ""
  "Compare zoo.cfg on {serving}. A quorum needs {quorum_needed} servers that can reach each other and agree on one leader.": ""
  "Bring {down} back before another server fails.": ""
  "The server list and myid are consistent across the ensemble.": ""
  "zoo.cfg lists no other voter, so ZooKeeper starts standalone; most other servers list IDs {common_ids}": ""
  "the server list in zoo.cfg (IDs {listed}) differs from most other servers (IDs {common_ids})": ""
  "myid is {my_id}, which is not in the server list (IDs {listed})": ""
  "myid is {my_id}, which another server also uses": ""
  "{voters} voters survive no more failures than {voters - 1}": ""
  "Make the server lines in zoo.cfg on {host} match the others and set myid to its own line's number. Restart one server at a time. With reconfigEnabled=true, use reconfig in zkCli.sh instead: ZooKeeper overwrites edits to the file.": ""
  "Add or remove one voting server.": ""
  "The other voters can reach the server's election port.": ""
  "there is no ensemble with several servers": ""
  "the server is not running": ""
  "{closed_for} cannot connect to the election port of {host} ({results}), but can reach other servers": ""
  "If connections time out, allow TCP 2888 and 3888 to {host} from the other servers and check the route. If they are refused, compare the ports in zoo.cfg and restart ZooKeeper on {host}.": ""
  "All followers are in sync with the leader.": ""
  "there is no leader, or the server runs standalone": ""
  "the leader {leaders} has only {followers_synced} of {voters - 1} followers in sync": ""
  "Check the voters that are not serving. If all are, compare their zxid (srvr) and check the disk and network of the one that lags.": ""
  "the leader did not report its followers (mntr)": ""
  "ZooKeeper has few outstanding requests.": ""
  "the server is not serving, or there is no second sample": ""
  "ZooKeeper on {host} had {outstanding} requests outstanding, and {outstanding_again} at the second sample": ""
  "Check the transaction log disk and garbage collection on {host}, then look for a busy client in the output of cons.": ""
  "The agent is a client of the ensemble.": ""
  "the inventory has no agent host, or no ZooKeeper server": ""
  "no agent is running, or it has only just started, or the ensemble is not serving": ""
  "the agent is running on {host}, but no ZooKeeper server has a connection from it": ""
  "Compare zookeeper_hosts in /etc/midolman/midolman.conf on {host} with the ensemble, and check where the agent connects: `ss -tnp dport = :2181`. If the host is behind NAT, waive this finding.": ""
  "the servers' clients or the host's addresses are unknown": ""
  "ZooKeeper responds quickly.": ""
  "the server is not serving": ""
  "requests take {latency_ms.avg:g} ms on average": ""
  "Check the transaction log disk (fsync warnings in the ZooKeeper log) and garbage collection on {host}.": ""
  "No client is close to ZooKeeper's connection limit per address.": ""
  "{client} is using {connections} of its {limit} allowed connections, and ZooKeeper recently refused more from one address": ""
  "{client} is using {connections} of its {limit} allowed connections": ""
  "a client has used all of its connections, and ZooKeeper recently refused more": ""
  "Find the program that opens them on {client} (`ss -tnp`) and stop it. If they are needed, raise maxClientCnxns in zoo.cfg and restart the servers one at a time.": ""
  "Find the client in the ZooKeeper log and stop it. If it needs the connections, raise maxClientCnxns in zoo.cfg and restart the servers one at a time.": ""
  "ZooKeeper has file descriptors to spare.": ""
  "the server is not serving, or does not report its file descriptors (mntr)": ""
  "ZooKeeper has {open_files} open files, and its limit is {max_open_files} file descriptors": ""
  "Look for a client that leaks connections to {host} (`ss -tn sport = :2181`), or raise the service's limit (LimitNOFILE) and restart it.": ""
  "The server grants the session timeout that agents ask for.": ""
  "the server is not serving, or does not report its limits (conf)": ""
  "ZooKeeper expires sessions after {limits.max_session_timeout_ms} ms at most (maxSessionTimeout); agents ask for {limit('zookeeper_session_timeout_ms')} ms": ""
  "Set maxSessionTimeout={limit('zookeeper_session_timeout_ms')} in zoo.cfg on {host} (the default is 20 times tickTime), and restart one server at a time.": ""
  "ZooKeeper has logged no recent problems.": ""
  "ZooKeeper on {host} logged a problem {age_s:.0f} s ago ({count} in total): {message}": ""
  "Read /var/log/zookeeper on {host} around that time. \"Cannot open channel\" points to another server or the network, disk errors to dataDir or dataLogDir, and load errors to this server's copy of the data.": ""
  "ZooKeeper has room for its data and transaction log.": ""
  "no file system is known to hold ZooKeeper's data": ""
  "ZooKeeper's data disk {mount} has used {inodes_used_ratio:.0%} of its inodes": ""
  "ZooKeeper's data disk {mount} is {used_ratio:.0%} full": ""
  "Purge old snapshots on {host} with `zkCleanup.sh -n 3` (never delete the newest by hand), then start ZooKeeper if it has stopped.": ""
  "{host} is down: it does not answer, and {witnesses} cannot reach it": ""
  "ZooKeeper has no quorum": ""
  "are not serving": ""
  "is not serving": ""
  "The far end is down.": ""
  "The far end is down and does not answer ARP.": ""
  "The server's host is down.": ""
  "A host that is down has no NSDB session.": ""
  "The group loses a member when its host goes down.": ""
  "The other nodes see this one as down.": ""
  "The other voters log that they cannot connect to the host that is down.": ""
  "A disabled link has no carrier and is not operational.": ""
  "The addresses and routes of a disabled link are not usable.": ""
  "The link keeps going down, and is down now.": ""
  "Without a carrier the kernel takes the link out of service.": ""
  "Without a carrier, the link's addresses and routes are not usable and no neighbour answers.": ""
  "Nothing enters or leaves the host on this link.": ""
  "The link carries no traffic, so ARP requests from peers go unanswered.": ""
  "Nothing enters or leaves the host on this link, so the session ends.": ""
  "The server cannot talk to the other voters.": ""
  "The link carries no traffic, including replies from time sources.": ""
  "The uplink is down, so the agent takes it out of the datapath.": ""
  "The uplink is down, so its virtual port is inactive and BGP is stopped on it.": ""
  "The link carries no traffic, so the voters log that they cannot reach each other.": ""
  "Packets are lost each time the link goes down.": ""
  "The uplink loses BGP keepalives.": ""
  "The link keeps going down.": ""
  "The host and the switch disagree on which links carry traffic, so some of it is lost.": ""
  "The remaining members have to carry all traffic.": ""
  "The switch may still send traffic to the dead member.": ""
  "The link is too slow for its traffic.": ""
  "Frames collide at half duplex.": ""
  "The queueing discipline drops packets.": ""
  "Packets are sent to the wrong hardware address.": ""
  "With the wrong netmask, the host treats remote addresses as local, or vice versa.": ""
  "The route discards packets or sends them the wrong way.": ""
  "The host drops packets whose return route uses a different interface.": ""
  "The connection tracking table is full, so the host drops the packets of new connections.": ""
  "The kernel logs that the table is full.": ""
  "Large tunnel packets arrive in fragments, which the host fails to reassemble.": ""
  "A port that is bound by host name may end up on the other host of that name.": ""
  "A service stalls while its memory is read back from disk.": ""
  "Tasks hang and allocations fail while memory is short.": ""
  "The kernel drops packets when it has no memory for them.": ""
  "A service stalls while it waits for a CPU.": ""
  "The CPU cannot keep up with incoming packets.": ""
  "A service stalls while it waits for its disk.": ""
  "Tasks hang while they wait for the disk.": ""
  "Corrupt frames are lost, in both directions of the link.": ""
  "The interface counts lost packets.": ""
  "The interface loses many packets.": ""
  "The interface runs out of buffer space.": ""
  "The interface runs out of buffer space and drops tunnel packets too.": ""
  "The end with the lower MTU limits the packet size.": ""
  "Large tunnel packets do not fit the link at one end.": ""
  "Full-size tunnel packets from peers do not fit this link.": ""
  "The tunnel interface's MTU is too low for the MTU that VMs are given.": ""
  "A full-size packet and the tunnel header do not fit the link at one end.": ""
  "A full-size packet and the tunnel header do not fit the host's own link.": ""
  "A low MTU on a switch or router affects server traffic as well as tunnels.": ""
  "The path MTU is too low for large packets, including tunnel packets.": ""
  "Replies alternate between the two owners of the address.": ""
  "Tunnel packets alternate between the two owners of the address.": ""
  "The host has another host's address instead of its own.": ""
  "TCP replies alternate between the two owners of the address.": ""
  "Tunnels lead to an unassigned address.": ""
  "Other hosts send ARP requests for an unassigned address.": ""
  "Without its address the server cannot talk to the other voters.": ""
  "The other voters try to reach an unassigned address.": ""
  "Peers send to an unassigned address.": ""
  "An agent that cannot find its tunnel address gives VMs an MTU that ignores the tunnel overhead.": ""
  "Peers send ARP requests for an unassigned address.": ""
  "An interface that loses its address also loses the routes that depend on it.": ""
  "Without its address the host cannot reach its time sources.": ""
  "Without its address the host cannot reach the servers.": ""
  "Other subnets are only reachable through the default route.": ""
  "Without a default route the host cannot answer other subnets.": ""
  "The route that diverts tunnels diverts connections to servers, too.": ""
  "With a wrong route, requests and replies use different interfaces.": ""
  "The route to the far end is missing or wrong.": ""
  "The route between the two voters is missing or wrong.": ""
  "The far end's MAC address is not resolved, so nothing can be sent to it.": ""
  "A host that loses all pings loses tunnel packets too.": ""
  "No traffic gets through between the two hosts, including tunnels.": ""
  "Neither ICMP nor TCP passes between the two.": ""
  "Even small packets are lost.": ""
  "A host that cannot ping most of its peers cannot reach the servers either.": ""
  "A packet cannot be reassembled when one of its fragments is lost.": ""
  "A host that loses packets to tunnel peers also loses packets to servers.": ""
  "A lossy path also loses probes.": ""
  "Packet loss also affects tunnels, and retransmissions cause delays.": ""
  "Packet loss also affects session heartbeats.": ""
  "The host also loses packets to servers, including session heartbeats.": ""
  "Packet loss also affects new connections.": ""
  "Lost packets must be retransmitted, which causes delays.": ""
  "The voters log connection errors when packets between them are lost.": ""
  "Packets between the servers are lost, too.": ""
  "A firewall rule blocks tunnels.": ""
  "A firewall rule blocks this port.": ""
  "A firewall rule blocks the gossip port.": ""
  "A firewall rule blocks the API port.": ""
  "A firewall rule blocks ICMP.": ""
  "A firewall rule blocks outgoing tunnel packets.": ""
  "A firewall rule blocks NTP.": ""
  "A firewall rule blocks the election and replication ports.": ""
  "A firewall rule blocks the election port.": ""
  "A routing daemon was denied access that it needs.": ""
  "A VM was denied access to its interface.": ""
  "The agent was denied access that it needs.": ""
  "ZooKeeper was denied access that it needs.": ""
  "Cassandra was denied access that it needs.": ""
  "A module that was built for another kernel cannot be loaded.": ""
  "Without the module there is no datapath, and the agent exits when it cannot open one.": ""
  "The kernel cannot open the UDP port, so the agent cannot create its tunnel port.": ""
  "The other program receives the tunnel packets.": ""
  "An interface that is attached to another bridge cannot join the datapath.": ""
  "The agent was killed for lack of memory, and its watchdog restarted it.": ""
  "The agent was killed for lack of memory.": ""
  "ZooKeeper was killed for lack of memory.": ""
  "Cassandra was killed for lack of memory.": ""
  "A routing daemon was killed for lack of memory.": ""
  "The API server was killed for lack of memory.": ""
  "A virtual machine was killed for lack of memory.": ""
  "The kernel is out of resources, or a CPU or NIC is stuck, so the host drops packets.": ""
  "A service stalls while the kernel or a disk is stuck.": ""
  "The driver stops or resets a card that fails.": ""
  "A server drops new connections while its listen queue is full.": ""
  "A port whose transceiver is rejected has no link, or does not appear at all.": ""
  "The routing daemon crashed.": ""
  "The agent crashed.": ""
  "A service stops when it can no longer write to its disk.": ""
  "The server's name does not resolve on this host.": ""
  "The clock cannot synchronise without a source.": ""
  "An unsynchronised clock drifts.": ""
  "A clock that is off its source also differs from the rest of the fleet.": ""
  "Nodes whose clocks disagree discard each other's updates as stale.": ""
  "A server whose clock is off treats valid tokens as expired.": ""
  "A clock that was stepped during the run distorts the host's timestamps.": ""
  "Debug logging fills the disk.": ""
  "An agent that logs every packet cannot keep up.": ""
  "ZooKeeper stops when it cannot write its transaction log.": ""
  "A voter that cannot write its transaction log stops serving.": ""
  "Cassandra stops when it cannot write its commit log.": ""
  "The agent cannot write its logs and state.": ""
  "The API server cannot write its logs and state.": ""
  "ZooKeeper logs write errors and exits.": ""
  "Cassandra logs write errors and stops serving.": ""
  "The agent cannot write its log.": ""
  "There is no zone to be a member of.": ""
  "No tunnels lead to a host without a zone.": ""
  "No tunnels lead from one zone to another.": ""
  "Without the port there are no tunnels.": ""
  "Tunnel packets are lost in transit.": ""
  "Not even small tunnel packets arrive.": ""
  "The firewall only allows the port that the other agents use.": ""
  "Agents that use different UDP ports cannot exchange tunnel traffic.": ""
  "Tunnels lead to the wrong address.": ""
  "NSDB lists the wrong address, so the host is right not to have it.": ""
  "Flows are evicted to make room, so their packets go to the agent again.": ""
  "Without a datapath the host receives no tunnel packets.": ""
  "Without the datapath there are no datapath ports.": ""
  "Flows still lead to the port that left the datapath.": ""
  "The agent did not add the interface to the datapath.": ""
  "The agent exits at startup when its configuration is missing.": ""
  "Agents from different releases are not compatible.": ""
  "The agent only activates ports that are in its host's binding list.": ""
  "Packets for the port go to the other host to which it is bound.": ""
  "A port can only be active on one of the two hosts.": ""
  "The interface is on the other host to which the port is bound.": ""
  "The agent is configured for another NSDB.": ""
  "An agent that runs out of memory stalls and then exits.": ""
  "BGP packets pass through the stalled agent.": ""
  "A clone shares its identities with the original.": ""
  "Tunnel packets for one host go to the other host with the same ID.": ""
  "Two agents compete for one host ID, and the loser exits.": ""
  "Two agents with the same host ID claim each other's ports.": ""
  "The agent that lost the host ID has no session.": ""
  "Only the agent removes the flows of a port that is gone.": ""
  "Without an agent no flows are installed, so new tunnel packets are dropped.": ""
  "A stopped agent has no NSDB session.": ""
  "A stopped agent cannot create the datapath, add ports or answer upcalls.": ""
  "The agent activates the uplink and starts the BGP daemons.": ""
  "Ports are inactive without an agent.": ""
  "A stopped agent writes no log.": ""
  "An agent in a restart loop takes these down each time.": ""
  "The BGP daemons are killed whenever the agent starts.": ""
  "An agent in a restart loop loses its session each time.": ""
  "The agent logs why it exits, and handles no packets until it is back.": ""
  "The host cannot reach any ZooKeeper server, so its session expires and the agent shuts down.": ""
  "The API stores everything in ZooKeeper, which its host cannot reach.": ""
  "The host loses its session when it cannot reach any ZooKeeper server.": ""
  "The API server loses its session when it cannot reach any ZooKeeper server.": ""
  "A port is only active while its agent has a session.": ""
  "An agent without a session is not in any server's client list.": ""
  "Without a session the host counts as dead, and the agent shuts down after its grace period.": ""
  "The agent takes BGP down a few seconds after losing ZooKeeper.": ""
  "The agent stops its BGP daemons a few seconds after losing ZooKeeper.": ""
  "The agent removes the BGP namespaces along with the daemons.": ""
  "The event log records the lost session.": ""
  "The API server logs the lost session.": ""
  "The agent logs each failed attempt to reach Cassandra; traffic is not affected.": ""
  "Only a host that is registered in NSDB can be in a tunnel zone.": ""
  "The server does not start without its configuration.": ""
  "The server is running, but election traffic does not reach it.": ""
  "A voter that cannot take part in elections stops serving.": ""
  "The other voters log that they cannot connect to it.": ""
  "A server with the wrong server list does not listen where the others expect it.": ""
  "A server with the wrong myid or server list cannot join the ensemble.": ""
  "With the wrong myid or server list, the server and its peers cannot find each other.": ""
  "The server has a duplicate myid.": ""
  "With such a short timeout, any pause in the agent expires its session.": ""
  "A server without a free file descriptor accepts no connections.": ""
  "The server accepts no more connections from this client's address.": ""
  "The agent gets no session while other connections from its host use up the limit.": ""
  "ZooKeeper writes each change to disk before replying, and stops when it cannot.": ""
  "A server that cannot write accepts connections but does not reply.": ""
  "The server is not running.": ""
  "A stopped voter does not follow the leader.": ""
  "The server is not running, so its port refuses connections.": ""
  "A stopped voter does not count towards the quorum.": ""
  "The other voters log that they cannot connect to the stopped server.": ""
  "An unresponsive server does not report its mode either.": ""
  "An unresponsive voter is not serving.": ""
  "The listen queue of a hung server fills up.": ""
  "The leader waits for a majority on each write, so lagging followers slow it down.": ""
  "A voter that is not serving does not follow the leader.": ""
  "The agent shuts down if it can only reach the local server and that server is not serving.": ""
  "Standalone servers have separate databases and cannot see each other's clients.": ""
  "ZooKeeper refuses all agent sessions.": ""
  "Agents shut themselves down when the session does not come back.": ""
  "Without a majority of voters every client loses its session.": ""
  "A voter without a majority does not serve clients.": ""
  "The API keeps everything in ZooKeeper.": ""
  "The API keeps sessions and everything else in ZooKeeper.": ""
  "Agents take BGP down a few seconds after losing ZooKeeper.": ""
  "A voter that is left without a majority stops serving; it still answers ruok.": ""
  "Every agent logs that it lost its session.": ""
  "Without a majority of voters the API server loses its session, too.": ""
  "ZooKeeper writes each change to disk before replying.": ""
  "Sessions end when the server waits for its disk, or rejects a request as too large.": ""
  "A server that waits too long for its disk drops out of the ensemble.": ""
  "Requests queue up on a slow server.": ""
  "The API waits for ZooKeeper on every request.": ""
  "Sessions expire when the server is too slow.": ""
  "A node with the wrong cluster name or address cannot join the ring or serve clients.": ""
  "The server is not listening on the address that its clients use.": ""
  "A node that cannot join logs errors.": ""
  "The server logged this before it exited.": ""
  "The other nodes log that they cannot reach this one.": ""
  "Nothing is listening on the client port.": ""
  "After a disk error, a node stops serving both clients and other nodes.": ""
  "Requests fail on a node with a different schema.": ""
  "The API server is not running.": ""
  "A stopped API server has no session.": ""
  "The API returns errors, including for logins.": ""
  "An API that has not started, or cannot read its database, holds no session.": ""
  "A disabled router does not run BGP.": ""
  "Packets for the port go to a host that is not running its VM.": ""
  "The agent only activates ports that are bound to its own host.": ""
  "The port is bound to a host that is not running its VM.": ""
  "A disabled port is inactive.": ""
  "An inactive port carries no traffic, and the agent stops BGP on it.": ""
  "The agent stops BGP on an inactive port.": ""
  "A gateway with an inactive uplink has no session.": ""
  "The inactive port is the uplink.": ""
  "The daemon and its links live in this namespace.": ""
  "No BGP daemon is running.": ""
  "A gateway without a daemon has no session.": ""
  "No BGP daemon is running at the other end.": ""
  "Nothing accepts the peer's connections.": ""
  "The namespace is cut off from the uplink.": ""
  "The peer's MAC address is not resolved, so TCP cannot connect.": ""
  "Peers whose AS numbers or addresses do not match refuse each other.": ""
  "Peers whose AS numbers do not match refuse each other.": ""
  "Without a session nothing is received.": ""
  "The session is currently down.": ""
  "Each lost session removes one path to the outside.": ""
  "The default route is among the prefixes that the peer does not announce.": ""
  "The interface does not exist.": ""
  "The destination host drops packets for a VM that cannot receive them.": ""
  "The agent takes an interface out of the datapath when it goes down.": ""
  "only collected from hosts in {0}": ""
  "internal error": ""
  "the host was not reached": ""
  "the host could not be queried": ""
  "{0} line {1}": ""
  "could not be run (permission denied or not executable)": ""
  "command not found": ""
  "timed out": ""
  "was killed": ""
  "hung and was abandoned": ""
  "was not run": ""
  "{0} was not collected in round {1}": ""
  "{0} was truncated at its size limit": ""
  "the command printed an error": ""
  "{0} was not understood": ""
  "{0} printed nothing": ""
  "{0} was only partly understood": ""
  "{0} was not collected": ""
  "{0} failed with exit code {1}": ""
  "command not found: {0}": ""
  "line {0}, column {1}: {2}": ""
  "{0} was refused, but something is listening on {1} port {2}": ""
  "{0} was refused, and the service's listen address is unknown": ""
  "no log:": ""
  "{0} covers only the last {1} minutes": ""
  "{0} contains no kernel files": ""
  "{0}: a line has no file name": ""
  "{0}: API login failed ({1})": ""
  "no answer": ""
  "{0} is limited to {1} {2}": ""
  "status {0}": ""
  "no peers were given; use midonet.diagnostics.ping_info to probe them": ""
  "did you mean {0}?": ""
  "there are {0}": ""
  "gather_subset: {0} is not a subset{1}": ""
  "nothing was collected about the agent": ""
  "agent.config: midolman.conf and midonet.conf are both missing": ""
  "the tool printed nothing": ""
  "agent.watchdog_log: restart times could not be read": ""
  "is waiting for ZooKeeper": ""
  "nothing was collected about the API": ""
  "does not answer": ""
  "accepts requests but does not answer them": ""
  "has not started, although its server is running{0}": ""
  "answers, but cannot read the network state database": ""
  "answers without JSON": ""
  "answers with HTTP status {0}{1}": ""
  "{0}: the list of namespaces was only partly understood": ""
  "{0}: no output for {1}": ""
  "{0}: a line of {1} is not a process": ""
  "bgp.summary: {0} was answered by another namespace's daemon": ""
  "nothing was collected about Cassandra": ""
  "no command reported the time": ""
  "{0}: {1} is running, but its sync status is unknown": ""
  "{0}: no time daemon answered": ""
  "the host tracks no connections": ""
  "overlay.datapath: the openvswitch kernel module is not loaded": ""
  "overlay.datapath was truncated before any usable output": ""
  "Permission denied": ""
  "{0} printed no disk usage table": ""
  "{0} has no module information": ""
  "{0} has no list of loaded modules": ""
  "underlay.resources does not include /proc/meminfo": ""
  "{0}: getent did not answer": ""
  "{0}: cut off before the first answer": ""
  "no data on NSDB connections was collected": ""
  "nsdb.sessions: {0}": ""
  "the flows between the VMs were not requested": ""
  "{0}: the list of flows is incomplete": ""
  "{0}: the flows could not be read twice": ""
  "{0}: mm-dpctl printed no list of flows": ""
  "{0}: a flow was not understood": ""
  "underlay.activity does not include /proc/stat": ""
  "{0} does not list the rules": ""
  "table {0}": ""
  "{0} mentions neither SELinux nor AppArmor": ""
  "this host did not ping any servers": ""
  "{0}: neither ss nor netstat answered": ""
  "the API does not answer": ""
  "the API returned nothing": ""
  "the lists of Neutron and MidoNet are too large to compare": ""
  "Neutron did not answer in time": ""
  "port {0}": ""
  "there is no datapath, or its flows were not summed": ""
  "{0}: the flows could not be read": ""
  "there are {0} flows, too many to count": ""
  "{0}: {1} of {2} flows were read": ""
  "nothing was collected about ZooKeeper": ""
  "zookeeper.tree: the server answered with error {0} for {1}": ""
  "zookeeper.config: zoo.cfg was not read": ""
  "zookeeper.config: the file with the list of servers (dynamicConfigFile) was not read": ""
  "zookeeper.config: the myid file was not read": ""
  "the remote shell did not run the collector": ""
  "the host deadline passed before it started": ""
  "it needs a JVM, and the host has only {0} MB of memory left": ""
  "the host's shell did not run the collector": ""
  "the output was cut off": ""
  "the output was cut off before the first command": ""
  "the collector skipped it": ""
  "it could not be killed (uninterruptible sleep?)": ""
  "its output has no end marker": ""
  "the host deadline passed while it was running": ""
  "still running after {0} s": ""
  "another process stopped it": ""
  "exit code {0}": ""
  "ANSIBLE_DEBUG prints host output before secrets are removed: unset it and use -vvv": ""
  "{0} for {1}": ""
  "{0} hit an internal error: {1}": ""
  "collect: record is empty: open one with midonet.diagnostics.record first": ""
  "its output could not be saved: {0}": ""
  "MidoNet's API failed or was slow, so it was not asked again for the comparison with Neutron": ""
  " and {0} more": ""
  "{0} of {1} commands timed out or were not run: {2}{3}": ""
  "{0} does not contain this host": ""
  "midonet_skip_evidence={0}: there is no such command{1}": ""
  "no record specified: use -e midonet_record=PATH": ""
  "{0}={1}: there is no such file": ""
  "midonet_before and midonet_after are both {0}": ""
  "midonet_{0} is missing: specify two records with {1}": ""
  "not compared with the earlier run: {0}": ""
  "there is no report: {0}": ""
  "(hidden because secrets could not be removed)": ""
  "{0}/{1} line {2}": ""
  "bgp_info: prefix: {0}": ""
  "no servers to test": ""
  "the MidoNet configuration lists none": ""
  "ping_info: peers is empty": ""
  "this host has no usable route to {0}, or no source address for it": ""
  "ping_info: {0}: {1} is not an IPv4 address": ""
  "{0} is not an option of {1}{2}": ""
  "judge: {0} is not a role of this collection{1}": ""
  "install the Python package netaddr to see who made the network card {0}": ""
  "a text": ""
  "the name of one inventory group": ""
  "a path": ""
  "a list, or names separated by commas": ""
  "a list of layers: {0} is not one of {1}{2}": ""
  "a number of seconds from 1 to 3600": ""
  "{0} from {1} to {2}": ""
  "one of {0}{1}": ""
  "a protocol such as icmp, or a port such as tcp/22": ""
  "a slice such as 2/7, the second of seven": ""
  "{0}={1} is not {2}": ""
  "{0} cannot be evaluated: {1}": ""
  "{0} is not an option of this collection{1}": ""
  "{0} is not a threshold of role {1}; did you mean {2}?": ""
  "{0} are {1}": ""
  "both outside the cloud": ""
  "the same VM": ""
  "VM addresses are reused from {0}": ""
  "{0} is missing: name a VM by address, port, MAC address, tap or name": ""
  "midonet_from and midonet_to are both {0}": ""
  "{0}{1} works only with {2}, and not on a record": ""
  "the API returned no virtual ports ({0})": ""
  "no API host is in the inventory and within --limit": ""
  "query needs the Python package jmespath on the controller: pip install jmespath": ""
  " at character {0}": ""
  "query: syntax error{0} of {1}; see https://jmespath.org": ""
  "query: {0}": ""
  "query: {0} is a field of each entry of a list: write [].{1}": ""
  "query: there is no field {0}{1}": ""
  "record: state={0} is not one of {1}{2}": ""
  "midonet_slice only works with midonet.diagnostics.gather: gather every slice, then merge the records": ""
  "none of the affected hosts is in this run": ""
  "it has no causes: run troubleshoot": ""
  "there is nothing to recheck in {0}: {1}": ""
  "{0} contains none of your names or addresses": ""
  "{0} maps the aliases back: keep it private": ""
  "{0} is full or read-only; the record is kept in {1}{2}": ""
  "in memory": ""
  "no records specified: use -e midonet_records=PATH,PATH,…": ""
  "midonet_records: {0} is named twice": ""
  "… and {0} more": ""
  "Ansible gave no reason": ""
  "Ansible could not query any host: {0}": ""
  "Ansible could not query it: {0}": ""
  "the collector does not run on the controller either: {0}": ""
  "exit code {0} and no output": ""
  "is empty": ""
  "is not in the inventory{0}": ""
  "{0}={1}: the group {2} {3}": ""
  "{0}={1} must be given with -e: Ansible chooses the hosts of a play before it reads an inventory's variables": ""
  "--limit {0} matches no host in the groups {1}": ""
  "the inventory has no host in any of the groups {0}: pass -i INVENTORY with these groups, or map your own with -e midonet_compute_group=… (see inventories/example)": ""
  "midonet_plan={0} has no finished record with an API host: gather with --limit api,zookeeper,cassandra first": ""
  "{0} already has 99 records named {1}": ""
  "--tags {0}: there is no such layer{1}": ""
  "{0}: waiver {1}: there is no check {2}{3}": ""
  "used: {0} that came with the record": ""
  "not used: {0} that came with the record; -e midonet_rules=record uses them": ""
  "ANSIBLE_DEBUG prints all host output, including secrets: unset it, or replay a record": ""
  "async cannot be used here: output is read from the open connection": ""
  "the host deadline passed before all commands were sent": ""
  "ssh: the password is wrong": ""
  "ssh could not connect": ""
  "the connection": ""
  "the connection ended with code 255 and no output": ""
  "no answer within {0} s": ""
  "the password is wrong": ""
  "a password is needed and none was given": ""
  "must have a tty, which this connection does not provide": ""
  "timed out before starting or asking for a password": ""
  "verdict: record is empty: open one with midonet.diagnostics.record first": ""
  "{0} hit an internal error: {1}; see {2}": ""
  "no internal errors": ""
  "the report was still written": ""
  "there is no report": ""
  "the diagnosis is missing": ""
  "and {0} more": ""
  "see {0}": ""
  "{0} hit an internal error: {1}{2}; {3}{4}": ""
  "nothing at or above the threshold": ""
  "fix: {0}": ""
  "direct evidence": ""
  "{0}: not a valid edge file: {1} {2}": ""
  "{0}, entry {1}: unknown word {2}": ""
  "{0}, entry {1}: join {2} is none of {3}": ""
  "{0}, entry {1}: a check cannot explain itself": ""
  "{0}, entry {1}": ""
  "{0}: the tests of one 'any' must look at one side, cause or effect": ""
  "{0}: a condition names one of cause, effect and one of {1}: {2}": ""
  "{0} of {1}": ""
  "to those without": ""
  "from those without": ""
  "kernel log": ""
  "Nothing passes {0}.": ""
  "runs with": ""
  "mode and owner": ""
  "{0} {1} reason": ""
  "however, {0}": ""
  "{0}, but could not connect again": ""
  "the check crashed: {0}: {1}": ""
  "there is nothing to check": ""
  "the host's MidoNet version is unknown": ""
  "does not apply to generation {0}": ""
  "does not apply to this host": ""
  "nothing is known about {0}": ""
  "Fix the error in the log first, or the service will stop again. {0}": ""
  "the evidence does not show {0}": ""
  "enough data": ""
  "a number": ""
  "true or false": ""
  "a list": ""
  "a group of fields": ""
  "is {0}, not a condition": ""
  "cannot be read: longer than {0} characters": ""
  "cannot be read: {0}": ""
  "cannot be read: too deep or not text": ""
  "{0} is not part of the check language": ""
  "{0} is {1}, not {2}": ""
  "{0} is not part of the check language; use known(…) to test for missing values": ""
  "lists can only contain literals": ""
  "no field \"{0}\"{1}": ""
  "no field \"{0}\" in {1}{2}": ""
  "fields are named by words joined with dots": ""
  "chained comparisons cannot be nested": ""
  "{0} is compared with {1}": ""
  "\"{0}\" is never a value of this field{1}": ""
  "only plain function calls are part of the check language": ""
  "no function \"{0}\"{1}": ""
  "{0} takes {1} argument{2}": ""
  "this function takes a field": ""
  "limit takes the name of a threshold in quotes": ""
  "no threshold \"{0}\"{1}": ""
  "this function takes: condition for name in list": ""
  "a loop has one name": ""
  "{0} is not a list of fields": ""
  "a nested loop must use a list that belongs to {0}": ""
  "keys must be strings": ""
  "\"{0}\" is given twice": ""
  "{0}{1}: invalid YAML: {2}": ""
  "{0}: cannot be read: {1}": ""
  "{0}: is not a mapping of thresholds": ""
  "like its default": ""
  "threshold {0}: \"{1}\" is not {2} (its default is {3})": ""
  "{0}: {1}: this id is already used by {2}": ""
  "{0}: has no list \"checks\"": ""
  "check {0}": ""
  "is missing, and so are warns_when and info_when": ""
  "must be used with skip_reason": ""
  "column {0} of: {1}": ""
  "in: {0}": ""
  "{0} is neither a list of objects nor an object": ""
  "no condition leads to it": ""
  "\"{0}\" is missing": ""
  "the last sentence is the fallback and cannot have \"when\"": ""
  "a field in braces is an expression, without !conversion": ""
  "the width and precision of {0} must be below 100": ""
  "the format \"{0}\" does not fit {1}": ""
  "a day, YYYY-MM-DD": ""
  "{0}: has no list of waivers": ""
  "{0}: waiver {1}": ""
  "{0}: until: \"{1}\" is not a valid date": ""
  "The waiver of {0} ended on {1} ({2}); {3} counts again": ""
  "Fix the finding, or extend the waiver.": ""
  "{0}: {1}: declared twice, first in {2}": ""
  "{0}: invalid YAML: {1}": ""
  "{0}: is empty; a role without commands needs 'items: []'": ""
  "item {0}": ""
  "no host in this fleet runs MidoNet": ""
  "the agent's settings could not be read from mn-conf or a file": ""
  "the API does not list this port": ""
  "the list of bindings was truncated": ""
  "the API did not list the bindings of every host": ""
  "via {0}": ""
  "dev {0}": ""
  "the network card {0} stopped sending": ""
  "the network card {0} overheated or had a PCIe failure": ""
  "{0} hung": ""
  "a CPU was stuck (soft lockup)": ""
  "a kernel oops occurred": ""
  "the conntrack table is full": ""
  "the neighbour table is full": ""
  "a file system became read-only": ""
  "I/O errors on {0}": ""
  "TCP is out of memory": ""
  "the open file limit (fs.file-max) was reached": ""
  "{0} crashed (segfault)": ""
  "the listen queue of port {0} overflowed": ""
  "a driver rejected a transceiver (unsupported SFP module)": ""
  "the kernel could not allocate memory": ""
  "{0} min ago": ""
  "host name": ""
  "host ID": ""
  "ZooKeeper myid": ""
  "the host is not in a known tunnel zone": ""
  "the agent's version is unknown": ""
  "{0} returned no subnets": ""
  "{0} covers only the first {1} bridges": ""
  "the agent's DHCP MTU is unknown: {0}": ""
  "dhcp_mtu is not configured": ""
  "{0} out": ""
  "it is not in a tunnel zone": ""
  "its tunnel protocol is unknown: {0}": ""
  "the host has nftables, whose rules are not read": ""
  "no rule can stop it": ""
  "the fleet has no gateways": ""
  "no session was found": ""
  "the daemon's answer was incomplete, or it has too many routes to list": ""
  "AS {0} from BGP peer {1}, but NSDB has AS {2}": ""
  "its daemon did not report its sessions": ""
  "{0} in {1}": ""
  "its routes were not listed": ""
  "the REST API did not list ports": ""
  "{0} of port {1}": ""
  "the list of chains is missing or incomplete": ""
  "needs the second round, which did not run": ""
  "no {0} data from {1}": ""
  "the API returned partial data": ""
  "Check that the other servers have a quorum. Move dataDir/version-2 away, and the server will resync from them": ""
  "Move the broken segment out of the commit log directory, and repair the node once it is up": ""
  "Free space on the disk": ""
  "Repair the file system, which the kernel made read-only after a disk error": ""
  "Raise the service's open file limit": ""
  "Raise the service's process limit (ulimit -u, TasksMax)": ""
  "Free memory on the host, or give the service a smaller heap": ""
  "Use a Java version that supports the service and its options (java -version)": ""
  "Give the service a larger heap, or find out what filled it": ""
  "Stop the other program that is using the port (ss -tlnp)": ""
  "The host does not have the configured listen address. Correct the configuration or the DNS entry": ""
  "Make the name resolve, or use the address instead": ""
  "Give the service's user ownership of its files again: it was probably started as another user": ""
  "Make sure ZooKeeper has a quorum and is reachable from this host": ""
  "Copy the newest snapshot from another server into dataDir/version-2, or empty that directory if the others have a quorum: the server will resync. After an upgrade from 3.4, set snapshot.trust.empty=true for the first start": ""
  "Write the server's ID to the myid file in its dataDir": ""
  "ZooKeeper's data is older than what its clients have seen, as after a restore: restart all agents and API servers in turn": ""
  "Raise jute.maxbuffer for both this service and the ZooKeeper servers: a reply exceeds the limit": ""
  "Start the node with -Dcassandra.replace_address=ITS_ADDRESS, or remove its predecessor from the ring first (nodetool removenode)": ""
  "Set cluster_name back to the name that the data was written under": ""
  "Set num_tokens back to the number that the node joined the ring with": ""
  "Start a seed node and make sure its port 7000 is reachable": ""
  "Run sstablescrub on the table, or remove the broken file and repair the node": ""
  "Raise the memlock limit for the service's user": ""
  "routing rules refer to unknown tables": ""
  "found it unreachable": ""
  "was refused": ""
  "sent tunnel packets that never arrived": ""
  "{0} clients are still connected": ""
  "the server still takes part in the ensemble": ""
  "{0} answers pings": ""
  "{0} answers on port {1}": ""
  "tunnel packets do arrive": ""
  "{0} ignores all pings, but receives tunnel packets": ""
  "no host answers pings here, but tunnel packets arrive elsewhere": ""
  "{0} got through": ""
  "{0} tunnel packets could not be sent in {1} s": ""
  "{0} tunnel packets arrived in {1} s": ""
  "{0} and {1} more": ""
  "network {0}": ""
  "MAC address {0}": ""
  "addresses {0}": ""
  "security groups {0}": ""
  "admin_state_up {0}": ""
  "floating address {0}": ""
  "security group {0}": ""
  "security group rule {0}": ""
  "Neutron was not asked": ""
  "Neutron did not list its networks and ports in time": ""
  "MidoNet's API did not list its copy of Neutron's networks and ports": ""
  "Neutron and MidoNet have no network in common: the credentials are for another cloud, or NSDB is empty": ""
  "Neutron or MidoNet did not list its {0}": ""
  "{0} of group {1}": ""
  "exists in Neutron but not in MidoNet": ""
  "exists in MidoNet but not in Neutron": ""
  "no {0}": ""
  "has {0} in Neutron but {1} in MidoNet": ""
  "exists in Neutron but has no virtual port in NSDB": ""
  "is bound to {0} in Neutron but to {1} in MidoNet": ""
  "no firewall is loaded": ""
  "no rule matches": ""
  "policy of {0}: {1}": ""
  "chains are nested too deeply at {0}": ""
  "{0}: ping could not run": ""
  ".log: no log:": ""
  "no connected voter tested it": ""
  "{0} did not list clients": ""
  "it may be a client of {0}, which is not in the inventory": ""
  "the log has no usable timestamps": ""
  "the log covers only the last {0} s": ""
  "the end of the log is missing": ""
  "{0}.log was not collected": ""
  "the owner of listen_address is unknown": ""
  "{0} said: {1}": ""
  "the myid file was not read": ""
  "the server did not report its connections and limits": ""
  "connections are tried in the second round": ""
  "no node reported the state of the ring": ""
  "Bad Peer AS": ""
  "Notification sent (Cease/Maximum Number of Prefixes Reached)": ""
  "Ask the peer's operator": ""
  "Check for packet loss on the uplink and high load at both ends": ""
  "the peer's operator shut it down": ""
  "{0} when it will be back": ""
  "the peer no longer has this host as a neighbor": ""
  "{0} to configure it again": ""
  "the peer's prefix limit was exceeded": ""
  "Announce fewer networks, or have the peer's operator raise the limit; then clear the session": ""
  "the peer exceeded the local prefix limit": ""
  "Correct what the peer announces or raise the limit here (neighbor … maximum-prefix), then clear the session": ""
  "one end expects a different AS number": ""
  "Compare the AS numbers that both ends are configured with": ""
  "the router ID is invalid or used by both ends": ""
  "Give each end its own router ID": ""
  "the passwords differ": ""
  "Set the same password at both ends": ""
  "the ends do not agree on capabilities": ""
  "Compare the neighbor's settings at both ends": ""
  "the peer connects and is refused: its AS number or router ID is not the expected one": ""
  "Compare AS numbers and router IDs of both ends": ""
  "the peer rejects connections from this host": ""
  "{0} why": ""
  "the peer ran out of resources": ""
  "the peer's operator reset it": ""
  "Check again in two minutes; then {0}": ""
  "BFD lost the peer": ""
  "the peer heard nothing from this host within the hold time": ""
  "nothing came from the peer within the hold time": ""
  "{0}; make sure the peer is up": ""
  "there is no route to the peer": ""
  "Restore the uplink or the route to the peer": ""
  "the peer closed the connection": ""
  "Check that the peer's BGP daemon is running": ""
  "the peer ended it with {0}": ""
  "this host ended it with {0}": ""
  "Look up this notification in the BGP logs of both ends, and compare their settings": ""
  "the version of the agent's package was not understood": ""
  "API server": ""
  "this API version does not support traces": ""
  "the API was not asked for traces": ""
  "the trace's creation time or the API host's clock is unknown": ""
  "the port is bound to {0}, which is not in the inventory": ""
  "the host's clock was not measured": ""
  "no host reported flow totals": ""
  "{0} was sampled at a different time": ""
  "the flows on {0} expired between the samples": ""
  "hosts from different runs did not probe each other": ""
  "the host does not have its tunnel address": ""
  "the listing does not show which ports are active": ""
  "the ID of {0} in NSDB is unknown": ""
  "the list of virtual ports is incomplete": ""
  "tap counters": ""
  "facts of {0}: {1}": ""
  "{0} days": ""
  "{0} h": ""
  "{0} min": ""
  "{0} s": ""
  "{0} to {1}": ""
  "the fleet": ""
  "skipping flow creation": ""
  "facts of the fleet: {0}": ""
  "facts of {0}, {1}: {2}": ""
  "the check crashed: {0}": ""
  "naming the causes: {0}": ""
  "comparing hosts: {0}": ""
  "{0} is not a regular file": ""
  "{0} is not a file name": ""
  "{0} unpacks to more than {1} bytes, or more than half of the free space in {2}": ""
  "{0} contains more than one record: unpack it and list them separately": ""
  "{0} is neither a directory nor a readable archive: {1}": ""
  "{0} holds no record: it has neither manifest.json nor hosts/": ""
  "{0} is in more than one record: the most complete answer is used, or the latest if they are equal": ""
  "hosts of {0} did not probe the other slices: use gather with midonet_slice or midonet_plan": ""
  "{0} was collected with other {1} than {2}, which takes precedence": ""
  "{0} cannot be written: {1}": ""
  "already holds a record": ""
  "is not empty and not a record": ""
  "{0} {1}: choose another directory": ""
  "{0} cannot be used for a record: {1}": ""
  "{0} does not exist": ""
  "{0} is not a directory, so it is not a record": ""
  "{0} is not a record: it has neither manifest.json nor hosts/": ""
  "{0} is a record of format {1}; this version reads up to {2}": ""
  "manifest.json: cannot be read; the hosts are taken from hosts/": ""
  "host.json is missing or cannot be read, so the host's status is unknown": ""
  "the record has no answer from it: the run was interrupted, or the disk was full": ""
  "{0}: larger than {1} bytes, the rest is not read": ""
  "hosts/{0}: invalid name, ignored": ""
  "hosts/{0}: {1} is already in hosts/{2}": ""
  "… and more that could not be read": ""
  "round {0}: {1}": ""
  "host.json does not say how the host answered": ""
  "not understood ({0})": ""
  "line {0}: not understood as a header, taken as output: {1}": ""
  "line {0}: outside of any section: {1}": ""
  "the end line is missing: the file was cut off; left out: {0}": ""
  "format {0} is not {1}; some data may be missing": ""
  "the line that names the host is not understood": ""
  "line {0}: a stderr section that follows no item": ""
  "line {0}: no such state: {1}": ""
  "line {0}: {1} is not a number: {2}": ""
  "a secret": ""
  "other kind": ""
  "{0} on {1}: {2}": ""
  "not checked": ""
  "not applicable": ""
  "< 10 ms": ""
  "< 100 ms": ""
  "< 1 s": ""
  "< 10 s": ""
  "≥ 10 s": ""
  "did you mean \"{0}\"?": ""
  "known: {0}": ""
  "{0}is {1}, not {2}": ""
  "{0}\"{1}\" is not one of {2}{3}": ""
  "{0}\"{1}\" does not look like {2}": ""
  "{0}is empty": ""
  "{0}is longer than {1} characters": ""
  "{0}{1} is less than {2}": ""
  "{0}{1} is more than {2}": ""
  "{0}unknown key \"{1}\"{2}": ""
  "{0}\"{1}\" is missing": ""
  "{0}: is empty": ""
  "the list": ""
  "{0}: has duplicate entries": ""
  "a mapping": ""
  "no tool for TCP here: neither bash with /dev/tcp, nc, ncat nor busybox nc": ""
  "connect: timed out": ""
  "bgp_shell only shows, it was given: {0}": ""
  "not asked for: the table has {0} entries": ""
  "curl is not installed, and {0} is not plain HTTP": ""
  "a response is too large for the free memory of this host": ""
  "{0} cannot be read (it holds the API URL and credentials)": ""
  "{0} has no valid api_url": ""
  "login failed and was not retried": ""
  "the date command cannot compute the time {0} seconds ago": ""
  "{0}: Permission denied": ""
  "no log: $*": ""
  "the timer that undoes it could not be armed: {0}": ""
  "processes of other users are hidden (hidepid)": ""
  "cannot open {0}: no such file, or it is not regular": ""
  "only root can list the processes in a namespace": ""
  "the API host has no credentials for Neutron (clouds.yaml or /root/admin-openrc)": ""
  "the API host has neither openstacksdk nor a Neutron client": ""
  "only root can list the loaded iptables tables": ""
  "only root can see which processes own sockets": ""
  "command not found: ethtool": ""
  "/var/log/audit: Permission denied": ""
  "the agent already has debug logging on": ""
  "tcpdump is not installed": ""
  "Python is not installed": ""

states:
  "accept": ""
  "active": ""
  "agent": ""
  "all": ""
  "api": ""
  "bgp": ""
  "candidate": ""
  "cassandra": ""
  "chrony": ""
  "clearing": ""
  "cluster": ""
  "complete": ""
  "config": ""
  "configuration": ""
  "connect": ""
  "connected": ""
  "credentials": ""
  "deleted": ""
  "disabled": ""
  "disconnected": ""
  "drop": ""
  "enforcing": ""
  "established": ""
  "expired": ""
  "failed": ""
  "fails": ""
  "falseticker": ""
  "follower": ""
  "frag_needed": ""
  "from": ""
  "frr": ""
  "gateways": ""
  "gre": ""
  "heap_dump": ""
  "identity": ""
  "identity_service": ""
  "idle": ""
  "idle_admin": "idle (shut down)"
  "idle_max_prefixes": "idle (prefix limit)"
  "imok": ""
  "joining": ""
  "leader": ""
  "leaving": ""
  "legacy": ""
  "live": ""
  "log": ""
  "message_too_long": ""
  "moving": ""
  "no_tool": ""
  "none": ""
  "normal": ""
  "not_allowed": ""
  "not_reached": ""
  "nsdb": ""
  "ntpd": ""
  "observer": ""
  "open": ""
  "open_confirm": "OpenConfirm"
  "open_sent": "OpenSent"
  "openntpd": ""
  "other": ""
  "own_credentials": ""
  "partial": ""
  "permissive": ""
  "quagga": ""
  "read-only": ""
  "refused": ""
  "reject": ""
  "rejected": ""
  "restarting": ""
  "role": ""
  "selected": ""
  "silence": ""
  "silent": ""
  "some": ""
  "standalone": ""
  "stopped": ""
  "timeout": ""
  "timesyncd": ""
  "to": ""
  "token": ""
  "tomcat": ""
  "undecidable": ""
  "unreachable": ""
  "unresolved": ""
  "v5": ""
  "vxlan": ""
  "works": ""
  "zookeeper": ""
  "absent": "absent"
  "address": "address"
  "bridge": "bridge"
  "compute": "compute"
  "delay": "delay"
  "dormant": "dormant"
  "down": "down"
  "incomplete": "incomplete"
  "permanent": "permanent"
  "port": "port"
  "probe": "probe"
  "reachable": "reachable"
  "router": "router"
  "stale": "stale"
  "unknown": "unknown"
  "up": "up"
  "vm": "vm"

facts:
  "about": ""
  "accepted": ""
  "accepted_prefixes": ""
  "accepts_others": ""
  "access_control": ""
  "action": ""
  "active": ""
  "active_told": ""
  "actual_mac": ""
  "address": ""
  "address_errors": ""
  "address_on_host": ""
  "addresses": ""
  "admin_up": ""
  "after_others_s": ""
  "age_s": ""
  "agent": ""
  "agent_settings": ""
  "agent_type": ""
  "agent_uptime_s": ""
  "agent_versions": ""
  "agents": ""
  "aggregator": ""
  "ahead": ""
  "alive": ""
  "all_ports": ""
  "alone": ""
  "alone_count": ""
  "also_on": ""
  "also_on_dead": ""
  "announced_mtus": ""
  "answer": ""
  "answer_reason": ""
  "answered": ""
  "answers": ""
  "apart": ""
  "apart_count": ""
  "apart_s": ""
  "api": ""
  "apparmor": ""
  "application": ""
  "arp": ""
  "arping": ""
  "arrived": ""
  "as_mismatches": ""
  "as_path": ""
  "asn": ""
  "auth_provider": ""
  "auto_negotiation": ""
  "available_bytes": ""
  "available_ratio": ""
  "avg": ""
  "best": ""
  "bgp": ""
  "bgp_networks": ""
  "bgp_peers": ""
  "bgp_routers": ""
  "bgp_sessions": ""
  "bgp_uplinks": ""
  "bindings": ""
  "blamed": ""
  "blocked": ""
  "blocked_ever": ""
  "bonds": ""
  "boot_epoch_s": ""
  "both_ways_loss_ratio": ""
  "both_ways_lost": ""
  "both_ways_sent": ""
  "bound": ""
  "bound_here": ""
  "bound_host": ""
  "bound_ports": ""
  "bridge": ""
  "bridges": ""
  "bus": ""
  "busiest_softirq_ratio": ""
  "by_agent": ""
  "bytes": ""
  "card": ""
  "cards": ""
  "carrier": ""
  "carrier_changes": ""
  "cassandra": ""
  "cassandra_clients": ""
  "cassandra_configs": ""
  "cassandra_servers": ""
  "chain": ""
  "chains": ""
  "changes": ""
  "changing": ""
  "children": ""
  "client": ""
  "client_api_url": ""
  "client_port": ""
  "clients": ""
  "clock": ""
  "clocks": ""
  "closed_count": ""
  "closed_for": ""
  "cluster_log_level": ""
  "cluster_name": ""
  "command": ""
  "common_cluster_name": ""
  "common_ids": ""
  "common_mtu": ""
  "common_overlay_udp_port": ""
  "common_prefix_length": ""
  "common_root_key": ""
  "common_speed_mbps": ""
  "common_subnet": ""
  "common_utc_offset_s": ""
  "common_version": ""
  "common_zookeeper_servers": ""
  "compactions": ""
  "complaining": ""
  "complete": ""
  "completed": ""
  "config": ""
  "configured": ""
  "configured_as": ""
  "configured_hold_time_s": ""
  "configured_keepalive_s": ""
  "connect_retry_s": ""
  "connections": ""
  "connections_dropped": ""
  "connections_established": ""
  "conntrack": ""
  "count": ""
  "counters": ""
  "created_s": ""
  "cut_off": ""
  "daemon": ""
  "daemon_pids": ""
  "daemons": ""
  "dangling": ""
  "dangling_count": ""
  "data_dir": ""
  "data_log_dir": ""
  "datacenter": ""
  "datapath": ""
  "datapaths": ""
  "dead_ends": ""
  "default": ""
  "default_conflict": ""
  "default_down": ""
  "default_expected": ""
  "default_links": ""
  "default_password": ""
  "default_routes": ""
  "delta": ""
  "denials": ""
  "destination": ""
  "destination_group": ""
  "destination_ports": ""
  "destinations": ""
  "device": ""
  "device_kind": ""
  "dhcp_mtu_bytes": ""
  "difference": ""
  "direction": ""
  "disagree_s": ""
  "disagreeing": ""
  "discards": ""
  "disconnects_last_hour": ""
  "distance": ""
  "distributing": ""
  "dns_servers": ""
  "down": ""
  "down_count": ""
  "down_for": ""
  "down_members": ""
  "down_nodes": ""
  "down_reason": ""
  "down_remedy": ""
  "down_views": ""
  "driver": ""
  "driver_version": ""
  "drop_ratio": ""
  "dropped": ""
  "dropped_in": ""
  "dropped_out": ""
  "dropped_packets": ""
  "drops": ""
  "dst_port": ""
  "duplex": ""
  "effective": ""
  "election_port": ""
  "enabled": ""
  "endpoint": ""
  "enforced": ""
  "ensemble": ""
  "ensemble_servers": ""
  "ensemble_size": ""
  "ensemble_states": ""
  "epoch_s": ""
  "error": ""
  "error_ratio": ""
  "error_s": ""
  "errors": ""
  "errors_last_hour": ""
  "established": ""
  "ether_type": ""
  "ethertype": ""
  "event_log": ""
  "events": ""
  "evidence_times": ""
  "example": ""
  "exceptions": ""
  "exists": ""
  "expected_agents": ""
  "expected_tap": ""
  "expirations_last_hour": ""
  "facts": ""
  "failures": ""
  "family": ""
  "field": ""
  "file": ""
  "files": ""
  "filesystems": ""
  "filtered": ""
  "filters_all": ""
  "filters_out": ""
  "firewall": ""
  "firewall_ports": ""
  "firewalld": ""
  "firmware": ""
  "fixed_address": ""
  "flags": ""
  "fleet": ""
  "floating_ips": ""
  "flows": ""
  "followers_synced": ""
  "foreign_servers": ""
  "forward_flow": ""
  "found": ""
  "fragmentation_failures": ""
  "free_ports": ""
  "from_address": ""
  "from_mac": ""
  "from_port": ""
  "full_size_bytes": ""
  "full_size_error": ""
  "full_size_loss_ratio": ""
  "full_size_received": ""
  "full_size_sent": ""
  "full_size_traced": ""
  "gateway": ""
  "gateways": ""
  "generation": ""
  "goto": ""
  "group": ""
  "groups": ""
  "half_duplex": ""
  "has_default": ""
  "has_machines": ""
  "has_quorum": ""
  "has_router": ""
  "header_errors": ""
  "heap_max_bytes": ""
  "heap_used_bytes": ""
  "hits": ""
  "hold_time_s": ""
  "holders": ""
  "hook": ""
  "hops": ""
  "host": ""
  "host_bindings": ""
  "host_id": ""
  "hostname": ""
  "hosts": ""
  "htb_drops_per_s": ""
  "http_json": ""
  "http_status": ""
  "id": ""
  "identities": ""
  "idle_ratio": ""
  "idle_s": ""
  "in_common_subnet": ""
  "in_datapath": ""
  "in_filter": ""
  "in_inventory": ""
  "in_link": ""
  "in_port": ""
  "in_queue": ""
  "in_use": ""
  "index": ""
  "inodes_used_ratio": ""
  "installed": ""
  "interface": ""
  "interface_up": ""
  "interfaces": ""
  "internal": ""
  "inverted": ""
  "iowait_ratio": ""
  "ip_dst": ""
  "ip_forward": ""
  "ip_protocol": ""
  "ip_src": ""
  "is_client": ""
  "is_edge": ""
  "is_member": ""
  "is_shared_device": ""
  "is_tap": ""
  "item": ""
  "jump_chain": ""
  "just_lost": ""
  "jvm_error": ""
  "keepalive_s": ""
  "kept": ""
  "kernel": ""
  "kernel_log": ""
  "kernel_troubles": ""
  "key": ""
  "keyspace": ""
  "killed": ""
  "kind": ""
  "large_packets": ""
  "large_receive_offload": ""
  "large_receive_offload_fixed": ""
  "largest_mean_bytes": ""
  "last": ""
  "last_age_s": ""
  "last_epoch_s": ""
  "last_exit_code": ""
  "last_hour": ""
  "last_reset_reason": ""
  "last_reset_s": ""
  "last_words": ""
  "latency_max_ms": ""
  "latency_ms": ""
  "leader_count": ""
  "leaders": ""
  "learned": ""
  "learnt_by": ""
  "leases": ""
  "level": ""
  "limit": ""
  "limits": ""
  "link": ""
  "link_detected": ""
  "link_exists": ""
  "link_settings": ""
  "link_up": ""
  "linkdown": ""
  "links": ""
  "links_down": ""
  "linux_bridges": ""
  "listed": ""
  "listed_as_peers": ""
  "listed_hosts": ""
  "listen_address": ""
  "listen_overflows": ""
  "listens": ""
  "listens_on_own": ""
  "load_bytes": ""
  "loaded": ""
  "local": ""
  "local_as": ""
  "local_preference": ""
  "log": ""
  "log_level": ""
  "log_levels": ""
  "log_read": ""
  "logged_losses": ""
  "logger": ""
  "loggers": ""
  "login": ""
  "loss_ratio": ""
  "lost": ""
  "lost_ratio": ""
  "mac": ""
  "mac_dst": ""
  "mac_src": ""
  "macs": ""
  "mark": ""
  "master": ""
  "matches": ""
  "max": ""
  "max_bgp_peer_routes": ""
  "max_client_connections": ""
  "max_flow_count": ""
  "max_heap_bytes": ""
  "max_open_files": ""
  "max_session_timeout_ms": ""
  "mean_bytes": ""
  "measured": ""
  "members": ""
  "memory": ""
  "merging_links": ""
  "message": ""
  "meters": ""
  "metric": ""
  "min": ""
  "min_session_timeout_ms": ""
  "missed_by_peers": ""
  "misses": ""
  "missing": ""
  "missing_networks": ""
  "missing_views": ""
  "mode": ""
  "modules": ""
  "more": ""
  "more_ports": ""
  "mount": ""
  "mtu": ""
  "multipath": ""
  "my_id": ""
  "my_id_count": ""
  "my_id_listed": ""
  "my_id_taken": ""
  "name": ""
  "names": ""
  "namespace": ""
  "namespaces": ""
  "native_answers": ""
  "native_transport": ""
  "native_transport_port": ""
  "native_versions": ""
  "needed": ""
  "negated": ""
  "neighbour_state": ""
  "neighbours": ""
  "netmasks": ""
  "network": ""
  "networks": ""
  "neutron": ""
  "neutron_copy": ""
  "neutron_differences": ""
  "newer_than_server": ""
  "newest": ""
  "next_hop": ""
  "next_hops": ""
  "nftables": ""
  "no_routes": ""
  "nodes": ""
  "normal": ""
  "noted": ""
  "notifications_received": ""
  "notifications_sent": ""
  "nsdb": ""
  "nsdb_as": ""
  "number": ""
  "numbers_told": ""
  "object": ""
  "object_class": ""
  "observer": ""
  "odd_routes": ""
  "of_host": ""
  "offloads": ""
  "offset_s": ""
  "one_of": ""
  "one_server": ""
  "only_for_itself": ""
  "open": ""
  "open_files": ""
  "open_vswitch": ""
  "oper_state": ""
  "option": ""
  "origin": ""
  "os_id": ""
  "os_version": ""
  "other": ""
  "other_as_peers": ""
  "other_schema": ""
  "others": ""
  "out_filter": ""
  "out_link": ""
  "out_ports": ""
  "out_queue": ""
  "outcome": ""
  "outgoing": ""
  "outstanding": ""
  "outstanding_again": ""
  "overhead": ""
  "overlay": ""
  "overlay_udp_port": ""
  "overlay_zones": ""
  "ovs_built_in": ""
  "ovs_file": ""
  "ovs_loaded": ""
  "ovs_matches_running": ""
  "own": ""
  "owner": ""
  "owners": ""
  "owns_ratio": ""
  "packages": ""
  "packets": ""
  "packets_on_hold": ""
  "pairs": ""
  "parent": ""
  "parent_pid": ""
  "partner_mac": ""
  "password": ""
  "path": ""
  "path_flows": ""
  "path_mtu": ""
  "path_mtu_bytes": ""
  "paths": ""
  "payload_bytes": ""
  "peer": ""
  "peer_port": ""
  "peers": ""
  "pending": ""
  "pid": ""
  "ping": ""
  "ping_full_size": ""
  "pipeline": ""
  "plugged": ""
  "policy": ""
  "policy_blocked": ""
  "pools": ""
  "port": ""
  "port_chains": ""
  "ports": ""
  "position": ""
  "prefix_length": ""
  "prefixes_received": ""
  "prefixes_sent": ""
  "present": ""
  "priority": ""
  "probes": ""
  "process": ""
  "processes": ""
  "processors": ""
  "program": ""
  "programs": ""
  "progress_ratio": ""
  "protocol": ""
  "protocols": ""
  "provider": ""
  "purpose": ""
  "qdisc": ""
  "queue_overflows_per_s": ""
  "queued": ""
  "quorum_needed": ""
  "rack": ""
  "reach": ""
  "reached": ""
  "reaches_back_s": ""
  "read_only": ""
  "reads_database": ""
  "reason": ""
  "reassembly_failures": ""
  "received": ""
  "received_largest_bytes": ""
  "received_packets": ""
  "refusal": ""
  "refused": ""
  "refused_age_s": ""
  "refused_as_peers": ""
  "refusing": ""
  "registered": ""
  "registered_hosts": ""
  "rejects_tables": ""
  "remedy": ""
  "remote": ""
  "remote_as": ""
  "remote_group": ""
  "reports_speed": ""
  "resolves": ""
  "resources": ""
  "restarts_last_hour": ""
  "result": ""
  "results": ""
  "return_flow": ""
  "reverse_path_drops": ""
  "reverse_path_filter": ""
  "rich_rules": ""
  "ring": ""
  "room": ""
  "root_key": ""
  "round_two": ""
  "router": ""
  "router_id": ""
  "routers": ""
  "routes": ""
  "routes_offered": ""
  "routes_to": ""
  "routing": ""
  "routing_rules": ""
  "rpc_address": ""
  "rtt_avg_ms": ""
  "rule": ""
  "rules": ""
  "running": ""
  "ruok": ""
  "rx_bytes": ""
  "rx_crc_errors": ""
  "rx_dropped": ""
  "rx_errors": ""
  "rx_missed": ""
  "rx_packets": ""
  "same_address": ""
  "same_cluster": ""
  "same_list": ""
  "same_release": ""
  "same_root_key": ""
  "same_version": ""
  "same_zookeeper_servers": ""
  "schema_versions": ""
  "scope": ""
  "seconds": ""
  "security": ""
  "security_group_rules": ""
  "security_groups": ""
  "seeds": ""
  "seeds_known": ""
  "seen": ""
  "selected": ""
  "selinux": ""
  "semicolons": ""
  "sent": ""
  "sent_large": ""
  "serious": ""
  "server": ""
  "server_messages": ""
  "server_paths": ""
  "server_pings": ""
  "server_version": ""
  "servers": ""
  "serves_itself": ""
  "service": ""
  "services": ""
  "services_swapped_bytes": ""
  "serving": ""
  "serving_count": ""
  "session_lost": ""
  "sessions": ""
  "settings": ""
  "short_by": ""
  "shutdown": ""
  "shutdown_configured": ""
  "signature": ""
  "signatures": ""
  "silent": ""
  "silent_count": ""
  "size_bytes": ""
  "skew_error_s": ""
  "skew_s": ""
  "sockets": ""
  "softirq_ratio": ""
  "software": ""
  "source": ""
  "source_group": ""
  "source_ports": ""
  "sources": ""
  "speed_mbps": ""
  "src_port": ""
  "stack": ""
  "stale_on": ""
  "standby_members": ""
  "start_native_transport": ""
  "starts_last_hour": ""
  "state": ""
  "states": ""
  "status": ""
  "steal_ratio": ""
  "stratum": ""
  "subject": ""
  "subnets": ""
  "swap_free_bytes": ""
  "swap_total_bytes": ""
  "swapped": ""
  "synced": ""
  "sysctls": ""
  "system": ""
  "system_ratio": ""
  "system_state": ""
  "table": ""
  "table_entries": ""
  "taken_by": ""
  "taken_udp_ports": ""
  "taps": ""
  "target": ""
  "targets": ""
  "templates": ""
  "tenant": ""
  "tested": ""
  "text": ""
  "time_servers": ""
  "timezone": ""
  "to_address": ""
  "to_mac": ""
  "to_port": ""
  "told": ""
  "told_to_host": ""
  "topology": ""
  "total_bytes": ""
  "tracers": ""
  "traces": ""
  "tree": ""
  "trouble": ""
  "troubles": ""
  "tunnel_coverage": ""
  "tunnel_endpoints": ""
  "tunnel_from": ""
  "tunnel_key": ""
  "tunnel_link": ""
  "tunnel_pairs": ""
  "tunnel_ports": ""
  "tunnel_to": ""
  "tunnel_traffic": ""
  "tunnels": ""
  "twins": ""
  "tx_bytes": ""
  "tx_carrier_errors": ""
  "tx_dropped": ""
  "tx_errors": ""
  "tx_packets": ""
  "type": ""
  "udp_buffer_errors": ""
  "udp_checksum_errors": ""
  "udp_port": ""
  "uid": ""
  "unbundled_members": ""
  "unknown": ""
  "unknown_count": ""
  "unknown_peers": ""
  "unread": ""
  "unread_count": ""
  "untested": ""
  "up": ""
  "up_s": ""
  "up_views": ""
  "uplink_ports": ""
  "uplinks": ""
  "uptime_s": ""
  "uri": ""
  "used_filesystems": ""
  "used_for": ""
  "used_links": ""
  "used_ratio": ""
  "user_ratio": ""
  "uses_bgp": ""
  "usual": ""
  "usual_rtt_ms": ""
  "utc_offset_s": ""
  "valid": ""
  "value": ""
  "verdict": ""
  "version": ""
  "viewers": ""
  "vif": ""
  "virtual_ports": ""
  "virtual_routers": ""
  "vlan": ""
  "voters": ""
  "vtep_udp_port": ""
  "vtysh_enable": ""
  "vxlan_overlay_udp_port": ""
  "vxlan_vtep_udp_port": ""
  "wanted_from": ""
  "wanted_networks": ""
  "warnings": ""
  "warnings_last_hour": ""
  "watchdog": ""
  "watchdog_disabled": ""
  "weight": ""
  "what": ""
  "window": ""
  "without": ""
  "without_agent": ""
  "without_count": ""
  "witnesses": ""
  "working": ""
  "working_count": ""
  "works_there": ""
  "writable": ""
  "zebra": ""
  "zone": ""
  "zone_company": ""
  "zone_count": ""
  "zone_name": ""
  "zone_names": ""
  "zone_type": ""
  "zone_types": ""
  "zones": ""
  "zookeeper": ""
  "zookeeper_clients": ""
  "zookeeper_loads": ""
  "zookeeper_members": ""
  "zookeeper_servers": ""
  "zookeeper_sessions": ""
  "zookeeper_voters": ""
  "zxid": ""
