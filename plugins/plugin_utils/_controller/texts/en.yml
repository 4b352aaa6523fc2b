---
# The wording of screens and reports. To add a language, save the output of `python tools/extract_texts.py` here, as ja.yml for example.
# Translate the values and run with MIDONET_LANGUAGE=ja. Whatever you leave out stays English.
#
#   {name}       a value
#   {n:host}     a number with its noun from "nouns": 1 host, 2 hosts
#   a list       alternative sentences: the first with no empty or zero value is used, and the last is the fallback

# Messages of checks, cause edges, reasons and errors are written next to their logic. As with gettext, the English sentence is the key
# of its translation. tools/extract_texts.py lists them all here; {0} and {1} stand for values.
sentences: {}

# Singular and plural, or a single form.
nouns:
  cause: ["# cause", "# causes"]
  check: ["# check", "# checks"]
  check needs: ["# check needs", "# checks need"]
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
  other kind: ["# other kind", "# other kinds"]
  other reason: ["# other reason", "# other reasons"]
  packet: ["# packet", "# packets"]
  prefix: ["# prefix", "# prefixes"]
  symptom: ["# symptom", "# symptoms"]
  unchanged cause: ["# unchanged cause", "# unchanged causes"]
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
  deadline: at most {seconds} s per host and round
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
  fleet: "{share}, {hosts}: {message}; suspect what they share, or the check itself"
  fix_partition: Check the switches, links, routes and firewalls {where}.
  fix_likewise: ["{fix} (likewise on {hosts})", "{fix} (likewise for {names})", "{fix} (likewise for {n} more)"]
  fix_on: ["on {hosts}: {fix}", "{fix}"]
  fix_more: and {n} more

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

next:
  bug: an internal error occurred
  bug_do: please report the lines under tool_errors
  recheck: after each fix
  silent: to see why {host} does not answer
  trace: if one VM can't reach another

screen:
  more_causes: ["and {n:more cause} in the report, explaining {failures:failure}", "and {n:more cause} in the report"]
  more_facts: … and {n} more in the report
  more_silent: "… and {n:more host} without an answer, for other reasons: {hosts}"
  more_unknown: ["… and {checks:check} on {hosts:host}, for {n:other reason}", "… and {checks:check}, for {n:other reason}"]
  more_warnings: … and {n:more warning} in the report
  times: "{where} ({n} times)"
  others: others {n}
  error: "internal error: {error}"
  waived: "{n:finding} waived, the first until {until}"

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
  skip: Skip the pictures
  search: Search hosts, checks, messages
  matches: "Matches:"
  copy: copy
  copied: copied
  cause: cause {n}
  follows: symptom of cause {n}
  graph: What cause {n} leads to
  findings: All findings of cause {n}
  incomplete: Hosts without a complete answer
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
  some: An outlined cell means that this applies to fewer than half of its tunnels.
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
  there: The way there
  back: The way back
  details: Details
  because: because
  seen: seen
  unseen: not seen
  no_host: Its host was not asked or did not answer, so the VM's location is not confirmed.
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
  silent: '{a} sends nothing at all: no packet came out of {tap} on {x} in {seconds} s.'
  never_left: '{a} sends packets, but none to {b}.'
  wrong_address: '{a} sends packets for {b} with the address {wrong}, which does not belong to its port.'
  no_agent: '{a} sends packets, but the agent on {x} cannot forward them: it has no session with NSDB.'
  no_agent_there: Packets from {a} are not seen on {y}, whose agent has no session with NSDB.
  no_answer_to_arp: '{a} sends ARP requests for {b}, but gets no reply.'
  dropped: 'The agent of {x} drops what {a} sends to {b}: {reason}.'
  wrong_host: '{x} sends the packets for {b} to {wrong}, but {b} is on {y}.'
  lost_between: '{x} sends packets from {a} to {b} into the tunnel, and none comes out at {y}.'
  too_large: 'Small packets get from {x} to {y}, but large ones from {a} to {b} do not: the path MTU is too low.'
  dropped_there: Packets from {a} reach {y}, whose agent drops them before {b}.
  wrong_port: Packets from {a} reach {y}, which delivers them to another port instead of {b}.
  no_answer: Packets from {a} are handed to {b}, which does not answer.
  not_delivered: Tunnel packets from {a} reach the interface of {y}, but are not delivered to {b}.
  uplink_down: The uplink {tap} of {x} is down, missing, or not in the datapath.
  not_announced: No packet from {a} for {b} arrives at a gateway, and no gateway announces {wrong} by BGP.
  never_came: No packet from {a} for {b} arrives at the uplink of a gateway.
  hidden: 'Packets from {a} to {b} are not seen on {last}, but the exact point of loss is unknown: {why}.'
  leaves: Packets from {a} leave the cloud for {b}.
  reaches: Packets from {a} reach {b}.
  way_back: Only the way back is broken.
  no_uplink: 'The virtual topology has no uplink: no router port is bound to a host.'
  no_reply: '{a} does not reply to probes: it is down, has lost its address or filters them, or they were not sent.'
  unknown: 'Nothing is known to be broken, but {n} of {total} places could not be looked at: {why}.'
  works: Packets get from {a} to {b} and back.
  impaired: 'Packets get there and back, but not all of them: something is wrong between {x} and {y}.'
  summary:
    - '{answer} Because: {cause}'
    - '{answer}'
  no_replies: 'No replies from {a} are seen on {last}. It is unknown whether the packets from {b} arrive: {why}.'
  lossy: About {wrong}% of the packets from {a} to {b} are lost in the tunnel between {x} and {y}.
  large: The lost packets are large, so the path MTU may be too low; -e midonet_probe=true tests that.
  tap_drops: Packets from {a} reach {y}, but are dropped at {other_tap} instead of being delivered to {b}.
  tap_mtu: Packets from {a} to {b} reach {y}, but are too large for {other_tap}, whose MTU is {wrong}.
  wrong_mac: '{a} sends the packets for {b} to the MAC address {wrong}, which is not that of its port.'
  static_arp: "{x} has a permanent ARP entry for {address}, which may be out of date."
  few_answers: Pings from {a} are handed to {b}, which answers only some of them.
  one_service: Other traffic gets through, but {traffic} does not. {answer}

trace_fix:
  unbound: 'Ask Nova where the VM is (openstack server show), and bind its port on that host: mm-ctl --bind-port {port} TAP.'
  no_tap: 'Ask Nova where the VM is (openstack server show), and bind its port there: mm-ctl --bind-port {port} {tap} on that host.'
  tap_down: 'Start the VM, or bring its interface up: ip link set {tap} up on {x}.'
  not_plugged: Search the agent log on {x} for {tap}. If the agent is running, unbind port {port} and bind it again.
  silent: Keep traffic running from {a} to {b}, or add -e midonet_probe=true. If it was running, look at the VM's console, its interface,
    its address and its routes.
  never_left: Keep traffic running from {a} to {b}, or add -e midonet_probe=true. If it was running, check the address, routes and firewall
    inside the VM.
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
  dropped_there: Look at the security groups of {b} (openstack port show {other_port}), and at the log of the agent of {y}.
  wrong_port: Compare the port's MAC address with that of the VM; restart the agent of {y} when both are the same.
  no_answer: 'Look inside {b}: does the service listen, does its firewall let {a} in, does it have a route back?'
  not_delivered: Check that the firewall of {y} accepts tunnel packets, then look at the log of its agent.
  uplink_down: Check {tap} on {x} (ip link show {tap}), its cable, and its binding to the port {port}.
  not_announced: Bring the BGP sessions up, and add the network of {wrong} to those that the edge router announces.
  never_came: 'Keep traffic running during the trace. If it was: check routes and firewalls outside the cloud, starting at the upstream router.'
  hidden: Run again with what is missing (--become, hosts that did not answer, -e midonet_capture=true) while the traffic is running.
  port_down: 'Enable the port: openstack port set --enable {port}.'
  rule: 'If this traffic should pass, add a rule for it to one of these groups: openstack security group rule create.'
  no_route: Check that the gateways learn a default route by BGP, or add a static one to the edge router.
  no_replies: Run again with what is missing (--become, hosts that did not answer, -e midonet_capture=true) while {b} sends to {a}.
  lossy: Look for errors, congestion, a rate limit or one bad path of several between {x} and {y}. With -e midonet_probe=true the hosts also
    test loss and MTU.
  few_answers: Look for a rate limit or high load inside {b}.
  tap_drops: Look for a rate limit or filter on {y} (tc -s qdisc show dev {other_tap}). A paused or overloaded VM also causes this.
  tap_mtu: 'Give {other_tap} on {y} the MTU of its network: ip link set {other_tap} mtu BYTES.'
  wrong_mac: Remove the stale ARP entry or wrong route in {a} (ip neigh, ip route), and check that no other VM uses the address of {b}.

# Why a hop could not be looked at.
unseen:
  no_flow: pings through security groups or NAT leave no flow; use TCP, or -e midonet_capture=true
  capture: a capture is missing, or a router changes the addresses
  zone: '{host} has no address in a tunnel zone'
  nat: '{vm} goes out with the address of a router'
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

# Why an agent drops packets.
drop:
  port_down: the port of {vm} is administratively down
  no_route: the edge router has no route there
  no_router: no router joins their networks
  unknown_mac: probably because the MAC address of {vm} is unknown to its network
  unknown: the flow does not say why; -e midonet_mm_trace=true does
  foreign_mac: probably because it sends from the MAC address {mac}, which is not that of its port

locate:
  candidate: port {port} in network {network}
  ambiguous: '{vm} is {n} VMs: name one by its port: {ports}'
  only_neutron: '{vm} is port {port} in Neutron, but MidoNet has no such port'
  no_port: no virtual port has {vm} as name, address, MAC address, tap or UUID
  no_address:
    - no VM has the address {vm} in {network}
    - no VM has the address {vm}
  port_down: The port is administratively down
  unbound: MidoNet has the port bound to no host
  no_session: The agent of {host} has no session with NSDB
  not_plugged: The agent of its host has not plugged the port
  other_mac: Neutron has the MAC address {neutron}, MidoNet {midonet}
  other_address: Neutron gives it {neutron}, MidoNet's DHCP {midonet}
  active_in_neutron: Neutron has the port as active, but MidoNet has it bound to no host
  down_in_neutron: Neutron has the port as down, but MidoNet as active
  no_ports: the API returned no ports
  no_leases: addresses of VMs are not in this record
  no_neutron: Neutron, which knows names and floating addresses, was not asked
  summary:
    - '{vm} is on {host}'
    - '{vm} is on no host'

groups:
  unknown: the security groups are not known
  none: '{vm} has no security group'
  allow_ingress: a rule of {vm} ({groups}) lets {traffic} in
  deny_ingress: no rule of the security groups of {vm} ({groups}) lets {traffic} in
  allow_egress: a rule of {vm} ({groups}) lets {traffic} out
  deny_egress: no rule of the security groups of {vm} ({groups}) lets {traffic} out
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
  ping: ping the other hosts on the path and the servers, to measure loss and MTU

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
  hosts_added: "only after: {hosts}"
  hosts_removed: "only before: {hosts}"
  answer: ["{state} this time: {hosts}: {reason}", "{state} this time: {hosts}"]
  checks_added: "{n:check} done only after: {checks}"
  checks_removed: "{n:check} done only before: {checks}"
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
  settings: Settings and versions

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
  bgp.routes.default: default routes not learnt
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
