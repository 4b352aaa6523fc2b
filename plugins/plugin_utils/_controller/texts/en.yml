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
  clue: "{title} (this can be harmless, but nothing else explains the symptoms)"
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
