---
# The wording of screens and reports.
#
#   {name}       a value
#   {n:host}     a number with its noun from "nouns": 1 host, 2 hosts
#   a list       alternative sentences: the first with no empty or zero value is used, and the last is the fallback
#
# Brackets never nest. A reason or other free text may have its own, so put it after a colon or semicolon.

# Singular and plural, or a single form.
nouns:
  cause: ["# cause", "# causes"]
  changed connection: ["# changed connection", "# changed connections"]
  check: ["# check", "# checks"]
  check needs: ["# check needs", "# checks need"]
  command: ["# command", "# commands"]
  day: ["# day", "# days"]
  difference: ["# difference", "# differences"]
  earlier cause: ["# earlier cause", "# earlier causes"]
  expectation: ["# expectation", "# expectations"]
  failure: ["# failure", "# failures"]
  finding: ["# finding", "# findings"]
  former cause: ["# former cause", "# former causes"]
  function: ["# function", "# functions"]
  gap: ["# gap", "# gaps"]
  selected check: ["# selected check", "# selected checks"]
  hop: ["# hop", "# hops"]
  host: ["# host", "# hosts"]
  host pair: ["# host pair", "# host pairs"]
  hour: ["# hour", "# hours"]
  incident: ["# incident", "# incidents"]
  message is: ["# message is", "# messages are"]
  maintenance declaration: ["# maintenance declaration", "# maintenance declarations"]
  minute: ["# minute", "# minutes"]
  more cause: ["# more cause", "# more causes"]
  more incident: ["# more incident", "# more incidents"]
  more host: ["# more host", "# more hosts"]
  more project: ["# more project", "# more projects"]
  more reason: ["# more reason", "# more reasons"]
  more value: ["# more value", "# more values"]
  change: ["# change", "# changes"]
  more change: ["# more change", "# more changes"]
  more row: ["# more row", "# more rows"]
  more service: ["# more service", "# more services"]
  simulated VM: ["# simulated VM", "# simulated VMs"]
  more warning: ["# more warning", "# more warnings"]
  new cause: ["# new cause", "# new causes"]
  VM: ["# VM", "# VMs"]
  network: ["# network", "# networks"]
  floating IP: ["# floating IP", "# floating IPs"]
  other: ["# other", "# others"]
  period: ["# period", "# periods"]
  published incident: ["# published incident", "# published incidents"]
  request: ["# request", "# requests"]
  other host: ["# other host", "# other hosts"]
  path: ["# path", "# paths"]
  other kind: ["# other kind", "# other kinds"]
  other reason: ["# other reason", "# other reasons"]
  run: ["# run", "# runs"]
  server: ["# server", "# servers"]
  sender: ["# sender", "# senders"]
  group: ["# group", "# groups"]
  packet: ["# packet", "# packets"]
  prefix: ["# prefix", "# prefixes"]
  symptom: ["# symptom", "# symptoms"]
  threshold: ["# threshold", "# thresholds"]
  time: ["# time", "# times"]
  unchanged cause: ["# unchanged cause", "# unchanged causes"]
  waiver: ["# waiver", "# waivers"]
  warning: ["# warning", "# warnings"]

word:
  stored: stored
  test: test
  wait: wait
  watch: watch
  language: en
  diagnosis: Diagnosis
  detail: detail
  change: change
  caveat: caveat
  impact: impact
  check: check
  prove: prove
  fix: fix
  log: log
  confirm: confirm
  repair: repair
  midonet: MidoNet
  neutron: Neutron
  evidence: evidence
  report: report
  next: next
  note: note
  record: record
  state: state
  close: close
  period: ["{days:day}", "{hours:hour}", "{minutes:minute}", less than a minute]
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
# Where a hop of a trace was seen, by command.
source:
  overlay.datapath: port counters
  overlay.path: flows
  underlay.ip_link: link counters
  vm.undo: capture
  topology.rest: virtual topology
  bgp.routes: BGP table
status: {error: error, fail: failed, warn: warning, unknown: not checked, info: note, skipped: not applicable, pass: passed}
collection_state: {complete: complete output, partial: partial output, not_reached: not reached, failed: no usable output, excluded: skipped}
outcome: {faults: faults, incomplete: incomplete, degraded: degraded, partial: partial, unexplained: unexplained, healthy: healthy}
role: {compute: MidoNet agent and VMs, gateway: gateway, zookeeper: ZooKeeper, cassandra: Cassandra, api: MidoNet API}

coverage:
  hosts: ["{n:host}: {states}", no hosts]
  checks: ["{n:check}: {states}", "{n:check}"]
  complete: "{n} complete"
  partial: "{n} partial"
  not_reached: "{n} not reached"
  failed: "{n} gave no usable output"
  excluded: "{n} skipped"
  evaluated: "{n} evaluated"
  partly_evaluated: "{n} partly evaluated"
  not_done: "{n} not checked"
  not_applicable: "{n} not applicable"
  unread: ["the record could not be read completely: {problem} (and {more} more)", "the record could not be read completely: {problem}"]
  up: "{hosts} can reach it: the host is up, check SSH there"
  down: "{hosts} cannot reach it either: probably down"
  missed: "{hosts} cannot reach it either"
  refused: the host is up
  no_witness: no peer could tell whether it is up

progress:
  slow: "{host} overran midonet_host_deadline ({deadline} s); it gets {seconds} s more for {n:command}"
  repeating_path_probes: some path probes were lost; probing and collecting from {hosts} again
  watching_agents: "watching {hosts} for up to {seconds} s, until the agent shows that it handles packets"
  waiting_for_flow_expiry: "waiting {seconds} s for older flows to expire"
  watched: watch
  fail: "{n} failed"
  warn: "{n:warning}"
  unknown: "{n} not checked"
  error: "{n:check} crashed"
  pass: "{n} passed"
  nothing: nothing to check
  confirming: ["{n:difference} between sources; collecting from NSDB and {hosts} again", "{n:difference} between sources; reading NSDB again"]
  inventory: reading the variables of {n:host}
  analysing: analysing {n:host}
  looking_up: looking up {names}
  nsdb: ["reading {n} objects from NSDB", "reading ZooKeeper's files"]
  client_stands_in: "the topology was read without its past, because ZooKeeper's files could not be used: {why}"
  api_stands_in: "the topology comes from the API, because no host could read NSDB: {why}"
  nsdb_so_far: ["reading NSDB: {arrived} of about {expected} MB after {seconds} s", "reading NSDB: {seconds} s so far"]
  collecting: "collecting from {n:host}, for up to {seconds} s per host and round (midonet_host_deadline)"
  working: analysing
  round: round {n}
  watching: watching {n:host}
  responded: "{label}: {n} of {hosts} responded"
  waiting: ["waiting for {hosts} and {more} more", "waiting for {hosts}"]
  left: "{n} s left"
  planned: Nothing was run. Each host reads its script from standard input, with its own values filled in.

early_end:
  advice: "{reason}. To analyse what was collected, run: {command}"
  placeholder: the run is still going, was killed, or could not write its reports
  interrupted: interrupted by {signal}
  diagnosing: diagnosing what was collected
  diagnosing_after_ctrl_c: diagnosing what was collected; press Ctrl-C again to quit
  ansible_exited: Ansible stopped before the run had ended
  temporary_disk: "Ansible's temporary directory {directory} cannot be written: {why}. Free some space, or set ANSIBLE_LOCAL_TEMP to another disk"
  planner_lost:
    - "the process that plans the run has ended in the stage {stage}: it was killed, or the controller is out of memory"
    - "the process that plans the run has ended: it was killed, or the controller is out of memory"
  planner_hung:
    - "the process that plans the run hung in the stage {stage}, and was stopped: {symptom}"
    - "the process that plans the run hung, and was stopped: {symptom}"
  blocked: it did no work for {seconds} s
  loop: it computed for {seconds} s without any progress

early:
  found: found
  more: "… and {n} more"
  revised: revised
  part: "in part, {title}"
  explained: "follows from cause {n}: {title}"
  withdrawn: "withdrawn, because the full diagnosis does not confirm it: {title}"

cause:
  in_container: '{fix}. The files are in a container: while it runs, {host} has them under {root}.'
  impact: ["affects {vms:VM}: {which}", "affects {vms:VM}"]
  no_impact: no VM is affected
  impact_on_expectations: "not as expected: {names}"
  no_known_impact: nothing shows that a VM has lost connectivity
  impact_unknown: which VMs it affects, if any, is not known
  impact_port: "port {ports}"
  impact_ports: "ports {ports}"
  impact_one_project: "all in {project}"
  impact_project: "{n} in {project}"
  impact_projects: ["{listed}, and others in {more:more project} (affected.csv)", "{listed}"]
  look_for: "look for: {what}"
  explains: ["explains {n:failure} on {hosts:host}", "explains {n:failure}"]
  remark: "on {host}: {difference}"
  rule_first: "Check first whether the firewall rules that only {host} has are to blame. {fix}"
  unique_rule: "an {tool} rule that {n} other hosts don't have: {rule}"
  unchecked: "may be a symptom of something {gap}"
  unlinked:
    - "may be a symptom of {check} on {hosts}, but the evidence to link them is missing: {reason}"
    - "may be a symptom of {check}, but the evidence to link them is missing: {reason}"
  logged: ["{message}; its log says ({age} ago): {line}", "{message}; its log says: {line}"]
  restart: "{fix}. Then start the service on {host} again."
  over: "This run no longer finds what the log complains of, so start the service on {host} again. If the error returns: {fix}."
  over_running: >-
    This run no longer finds what the log complains of, so restart the service on {host}, which interrupts its work. If the error returns: {fix}.
  recover: "{fix}. If the service on {host} does not recover, restart it, which interrupts its work."
  similar: "{n} similar warnings, such as: {example}"

# The first stage at which a service fails.
blocker:
  installed: "the package {package} is not installed"
  fix_installed: "Install {package} on {host}, in the version that the other hosts have, then start it."
  has_port: "{program} has taken its port {port}"
  fix_has_port: "Stop {program} on {host}, or move it off port {port}. Then restart the service."
  listening: "it has been running for {age}, but does not listen on port {port}"
  accepted: ["{peer} logs: {line}; {exception}", "{peer} logs: {line}"]
  fix_accepted: "For {host}: {fix}."

# A message in a log.
# What drops packets inside a host, or may do so.
obstacle:
  queue: the queueing discipline {kind}
  class: the htb class {id}
  no_queue: the txqueuelen of 0
  filter: the {classifier} filter {preference} ({hook})
  xdp: ["the XDP program {program}", the XDP program]
  rule: "the firewall rule \"{rule}\""
  some_rule: a firewall rule
  other_rules: "{effect}; such packets are also stopped by: {rules}"
  unlisted: tc has not listed the settings of the queueing discipline {kind} on {link}
  on_link: "{name} on {link}"
  on_host: "{setting} of {host}"
  drops_all: drops every packet
  unclassified: drops the packets for which it has no filter
  never_sent: ["has dropped {n:packet} and has never sent one", has never sent a packet]
  dropped_most: has dropped {dropped} of {n:packet}
  has_dropped: has dropped {n:packet} of the cloud, the last one {age} s ago
  has_counted: has dropped {n:packet} of the cloud
  misdirects: overwrites an address or port of the packets
  diverts: "sends the packets elsewhere: {action}"
  delays: delays packets by {seconds} s
  too_slow: passes only {rate} kbit/s
  random_loss: loses or damages {percent}% of the packets on purpose
  too_large: drops packets of more than {bytes} bytes
  too_small_a_burst: has a burst that is too small for a full-size packet
  drops_outgoing: drops outgoing {service}
  drops_incoming: drops incoming {service}
  rule_out: First rule out {settings}, which may drop these packets. {remedy}
  rule_out_or: first rule out {settings}, which may drop these packets, or {remedy}

# What a filter does that overwrites a field of the packets, by that field.
rewrite:
  source: overwrites the source address of the packets
  source_port: overwrites the source port of the packets
  destination: overwrites the destination address of the packets
  port: overwrites the destination port of the packets
  source_mac: overwrites the source MAC address of the packets, which port security then drops
  destination_mac: overwrites the destination MAC address of the packets
  checksum: changes the IP header of the packets without correcting its checksum
  tunnel: replaces the tunnel key and addresses of the packets

message:
  ongoing:
    - "{consequence}; {writer} keeps logging ({n:time} in {span}, last {age} ago)"
    - "{writer} keeps logging ({n:time} in {span}, last {age} ago)"
  stopped:
    - "{writer} logged ({n:time}, last {age} ago) a sign that {consequence}"
    - "{writer} logged ({n:time}, last {age} ago)"
  defect:
    - "{consequence} (a known defect of MidoNet {release}, fixed in {fixed_in}: {defect})"
    - "{consequence} (a known defect of MidoNet {release} that no release fixes: {defect})"
  periodic: "{consequence}; {writer} logs this about every {period}, last {age} ago"
  until_stale: "{fix} Agents log no successes, so wait {seconds} s before you check again."
  refuted: something failed that works in this run
  upgrade: Upgrade MidoNet to {release} or later. Restarting an agent interrupts VM traffic.
  accept: "To accept a message, put its line into a file and run with -e midonet_waivers=FILE:"
  reason: harmless here

table:
  host: queried
  files: "wrote matrix.html, matrix.csv and matrix.json to {directory}"
  more: -v shows all the data. A dash means none, and ? means not reported.

title:
  up_but_cut_off: "{host} is up, but {witnesses} cannot reach it, and this run has no access to it"
  more: ["{title} (and {n} more)", "{title}"]
  also: "{title} (also {names})"
  names: "{names} and {n} more"
  pair: "{host} to {peer}: {message}"
  between: between {one} and {other}
  one_way: from {one} to {other}
  common_end: "between {host} and {n} other hosts: {example}"
  everywhere: between all hosts that were tested
  rest: the rest
  share: "{n} of {total:host}"
  no_server: no client reaches any server
  clue: "{title}; this is not conclusive by itself, but nothing else explains the symptoms"
  unusual_hop: "On {host}, {message}."
  fix_unusual_hops:
    - "First rule out what is unusual on the packets' way. {settings} If the loss remains: {remedy}"
    - "First rule out what is unusual on the packets' way. {settings}"
  partition: nothing passes {shared}
  server: "{server} is unreachable from {clients}; {message}"
  fleet: "{share}: {message}; they are {hosts}, so suspect something they share, or the check itself"
  fix_partition: Check the switches, links, routes and firewalls {shared}.
  all: ["{shared}; {example} (and {n} more)", "{shared}; {example}"]
  configured_value: "{shared} fails on all {hosts} hosts that tried it, so suspect it rather than them; {example}"
  fix_configured_value: "Check first that {value} is right in {place}. If it is: {fix}"
  isolated: "{shared} is cut off: it reaches no other host, and none reaches it; {example}"
  fix_isolated: Check the switch port of {shared} (VLAN, port security, port channel), then its cable, addresses and firewall.
  multipath: "one of several paths {shared} is bad: {pairs:host pair} affected, while other traffic passes; {example}"
  fix_multipath: >-
    Look for one bad member of a bond, port channel or ECMP group {shared}: it has a link, but loses the flows that are hashed to it. Take the
    members out of service one at a time, and run again.
  route: "the route {shared} is lost, while both reach other hosts; {example}"
  fix_route: Look for a missing or discarding route, or a filter, on the routers {shared}.
  around: to and from {host}
  in_network: in the network
  fix_likewise:
    - "{fix} Do the same on {hosts}."
    - "{fix} Do the same for {n:other}: {commands}."
    - "{fix} Do the same for {names}."
    - "{fix} Do the same for {n:other}."
    - "{fix}"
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
  unexplained: "Nothing measured has failed; {n:message is} unexplained."
  line_unexplained: "nothing measured has failed; {n:message is} unexplained"
  partial: "Partial: no fault found in what this run covered."
  line_partial: ["partial: no fault found; {n:message is} unexplained", "partial: no fault found"]
  degraded: "Degraded: {services}. No fault of the cloud was found."
  line_degraded: degraded
  healthy: "Healthy: no fault found."
  warnings: Nothing is broken, but midonet_fail_on counts {n:warning} as a failure.
  line_faults: "faults: {vms}; {causes:cause}"
  line_warnings: "faults: {n:warning}"
  vms: ["{n:VM} affected", no VM known to be affected]
  some_vms: ["at least {n:VM} affected", impact on VMs unknown]
  line_incomplete: ["incomplete: {reason}, and {more:more reason}", "incomplete: {reason}"]
  line_gaps: "incomplete: {n:gap} in the evidence"
  line_tool_failed: "incomplete: an internal error occurred"
  line_healthy: "healthy: no fault found"
  first_functions: "{n:function} {state}"
  further_functions: "{n} {state}"
  untested_vms: ["{n:VM} not tested", ""]
  accept: -e midonet_accept_incomplete=true makes this exit code 0.

# The time and source of the evidence behind a verdict.
evidence:
  live: ["collected {time}", collected at an unknown time]
  replay: ["replay of {time}", replay of an undated record]

# What users need from the network.
function:
  tunnels: tunnels
  connections: new connections
  outside: external connectivity
  dhcp: DHCP
  metadata: metadata
  changes: making changes
  balancers: load balancers
  vpns: VPNs
  vteps: hardware VTEPs
  peering: router peering
  insertion: service insertion
  fip64: FIP64
function_state:
  seen_working: seen working
  not_tested: not tested
  degraded: degraded
  broken: broken
  unknown: unknown
  not_offered: not offered
  left_out: left out
function_detail:
  vms: ["for {n:VM}", ""]
  share: on {n} of {total:host}
  seen: ["by {means}, {where}; {pairs:host pair} tested", "by {means}, {where}", "by {means}"]
  unprobed: "{detail}; their other paths were not probed"
  lossy: "{share} of the packets on some paths are lost, {detail}"
  before_run: ["{detail}; last {seconds} s before this run", "{detail}"]
  cause: ["{where}: cause {numbers}", "cause {numbers}"]
  causes: ["{where}: causes {numbers}", "causes {numbers}"]
  except_idle: ["except on {hosts}, where no VM depends on it", "{detail}"]
  waived: ["{detail}; {n:failure} waived", "{detail}"]
  layers: "it needs more layers: {layers}"
  selection: this run has only some of the checks
  no_hosts: no host of this run provides it
  one_host: this run has only one agent
  unchecked: "traffic showed it {where}, but {gap}"
  no_servers: this run has no host of the group {group}
  users: used by {vms}
  up: "{n} of {n} up by their own state"
  down: "{n} of {total} down"
  degraded: "{n} of {total} partly down"
  silent: "{n} of {total} without a status"
function_idle:
  tunnels: no tunnel traffic was observed in both directions
  connections: no TCP handshake was observed
  outside: traffic was not observed in both directions on every gateway
  dhcp: no request was sent
  metadata: no request was sent
  changes: no test port was created
  balancers: no connection was made
  vpns: no connection was made
  vteps: &unused no running VM is known to use it
  peering: *unused
  insertion: *unused
  fip64: *unused
function_absent:
  tunnels: the cloud has a single agent
  outside: no virtual router has an uplink
  dhcp: no network has a DHCP subnet
  metadata: the agents do not serve it; other proxies were not tested
function_fix:
  tunnels: &test run midonet.diagnostics.connectivity, or add -e midonet_connectivity=true
  connections: *test
  outside: run midonet.diagnostics.connectivity with midonet_external_address and midonet_external_target
  dhcp: *test
  metadata: request http://169.254.169.254/latest/meta-data/ from a VM; no run does that
  changes: *test
  services: open a connection through one of them; no run does that
  feature: open a connection through it; no run does that, and the simulation stops there
  selection: run again without midonet_checks
  no_servers: add the hosts of the group {group} to the inventory and the run
  unknown: look up the failed command under "Not checked" in the report, correct it and run again

# A server that did not respond to our probe, and the evidence that it works.
probe:
  failed: could not query {service}, because {why}, although {evidence}
  zookeeper: ZooKeeper
  cassandra: Cassandra
  api: the API
  client: it responds to the same request from another host
  later: it responded to a later request
  also_on: it may be serving, like {host}, where the same happened
  topology: the topology was read from it
  session: the live agent on {host} is connected to it
  in_sync: the leader has it in sync
  followed: it may be the leader that the others follow
  nodetool: nodetool shows CQL as enabled
  ring: the other nodes see it as up
  login: the requests with a login got a response
  bgpd: could not query bgpd, because vtysh reached a daemon without a BGP router, although NSDB has routes or sessions of the agent's daemon
  other_bgpd: could not query the agent's bgpd, because vtysh seems to reach the host's own, which needs another directory for its sockets

# The parts of a routed underlay.
fabric:
  uplink:
    - "the uplink {link} of {host} to switch {leaf}"
    - "the uplink {link} of {host}"
    - "the uplink of {host} to switch {leaf}"
  link: ["the link between the leaf {leaf} of {rack} and spine {spine}", "a link between {rack} and spine {spine}"]
  spine: "spine {address}"
  spine_or_link: "spine {address} or one of its links"
  leaf: ["the leaf {leaf} of {rack}", "the leaf of {rack}"]
  leaves: the leaves of those racks
  leaf_or_link: ["the leaf {leaf} of {rack} or its link to a spine", "a leaf of {rack} or its link to a spine"]
  host: "the way to and from {host}"
  racks: "the route between {one} and {other}"
  rack: "the network between {rack} and the other racks"
  between: "the network between {racks}"
  many_racks: "{n} racks"
  within: "the network within {rack}"
  whole: the network

gap:
  not_checked: ["not checked: {what} on {hosts}: {reason}", "not checked: {what}: {reason}"]
  one_not_checked: ["not checked: {what} ({hosts}): {reason}", "not checked: {what}: {reason}"]
  whether: whether {assertion}
  no_data: the necessary data was not collected
  not_obtained: "{command} did not run to its end"
  lost_sample: one of the two samples of {command} did not finish
  no_value: ["{command} did not give a necessary value", the collected data lacks a necessary value]
  silent: "{n:host} did not respond: {hosts}"
  silent_fix: check that the host is up, and that SSH reaches it at the address and port in the inventory
  ssh_client: "the controller's SSH client is not set up for {n:host}: {hosts}"
  ssh_client_fix: correct on the controller what its error names; an old host may need an older algorithm enabled for it in ssh_config
  host_key: "the SSH host key of {n:host} is unknown or has changed: {hosts}"
  host_key_fix: >-
    compare the fingerprint that ssh shows with the one on the host's console (ssh-keygen -lf on /etc/ssh/ssh_host_*.pub), and update
    known_hosts only if they match
  login: "{n:host} refused the login: {hosts}"
  login_fix: give a valid user with -u, and its key with --private-key or its password with -k
  become: "become failed on {n:host}: {hosts}"
  become_fix: give the right password with -K, and check that the user may run any command as root there
  sudo_rs: "sudo-rs needs a password on {n:host}: {hosts}"
  sudo_rs_fix: >-
    allow the user NOPASSWD in sudoers, or set ansible_become_exe to the classic sudo and add -K; ansible-core 2.21 does not recognise
    the prompt of sudo-rs
  become_timeout: "the login or become timed out on {n:host}: {hosts}"
  become_timeout_fix: run again with -T 60 -e midonet_host_deadline=120; if it still times out, log in by hand and see what sudo waits for
  unresponsive: "{n:host} sent nothing in time: {hosts}"
  unresponsive_fix: check the host's load on its console, and run again with a larger -T and midonet_host_deadline (10 and 30 s by default)
  slow: "{n:host} did not finish, even with more time: {hosts}"
  slow_fix: run again with a larger midonet_host_deadline (30 s by default)
  timed_out_fix: >-
    look for what hangs on the host, or give each command more time with a larger midonet_host_deadline (30 s by default); as a last
    resort, leave it unchecked with -e midonet_skip_evidence={commands}
  failed_fix: >-
    run the command on the host to see why it fails; as a last resort, leave it unchecked with -e midonet_skip_evidence={commands}
  install_fix: install {program} (package {package}) on the host, or leave this unchecked with -e midonet_skip_evidence={commands}
  unusable_fix:
    - correct that on the host, or leave it unchecked with -e midonet_skip_evidence={commands}
    - correct that on the host
  no_memory_fix: >-
    free some memory on the host and run again; as a last resort, leave it unchecked with -e midonet_skip_evidence={commands}
  no_shell: "the login shell ran no commands on {n:host}: {hosts}"
  no_shell_fix: use an account with an unrestricted shell
  excluded: "midonet_skip_evidence leaves nothing to collect from {hosts}"
  excluded_fix: skip fewer commands, or leave the host out with --limit
  root: "{n:check needs} root on {hosts}"
  root_fix: run again with --become
  unconfirmed: "not confirmed by anything else: {message}"
  unconfirmed_fix: run again
  unaccounted:
    - "nothing shows that {vm} on {host} has its network, nor {more:other}"
    - "nothing shows that {vm} on {host} has its network"
  other_host: a host outside this run
  unaccounted_fix: run midonet.diagnostics.locate with -e midonet_vm={port}, and without --limit
  interrupted: the run was interrupted
  interrupted_fix: run again and let it finish
  not_awaited: "the run ended before it had the output of {n:host}: {hosts}"
  not_awaited_fix: run again and let it finish
  other_layers: only some layers were collected from {hosts}
  other_layers_fix: run again with all layers
  not_applicable: "{pattern} applies to nothing in this run, so it was not checked"
  not_applicable_fix: add the hosts or the test that it needs; the playbook list_checks shows its conditions
  no_topology: "the checks need the virtual topology, which could not be read: {reason}"
  no_topology_fix: include an API host or a ZooKeeper server in the run, and do not skip the commands topology.*
  idle_layer: "no check of the layer {layer} produced a result"
  idle_layer_fix: add the hosts or the test that it needs, or leave it out of the layers or tags
  nothing: no check of the cloud produced a result
  nothing_fix: check the inventory, the record and the selected layers
  no_agent: No MidoNet agent is installed on {hosts}, so MidoNet was not checked there
  no_pair: the connectivity test sent no packet through a tunnel
  no_pair_fix: run it on at least two working agents of one tunnel zone
  required: "required, but not seen working: {function}"
  no_slice: no usable slice was handed over for {hosts}
  no_slice_fix: gather the missing slices, then merge again
  sliced:
    - "in slices, begun {age} before the merge: tunnel counters from different moments were not compared"
    - "in slices: tunnel counters from different moments were not compared"
  layers: only {layers}
  skipped: ["without {commands} and {more} more", "without {commands}"]
  limit: "{n:host} left out by --limit"
  path: "{n:host} not queried by trace or locate"

next:
  all_checks: to run all checks
  bug: an internal error occurred
  bug_do: please report the lines under tool_errors
  after_fix: after each fix
  silent: to see why {host} does not respond
  connectivity: to test the tunnels with real packets
  trace: if one VM can't reach another

screen:
  more_causes: ["and {n:more cause} in the report, explaining {failures:failure}", "and {n:more cause} in the report"]
  more_facts: … and {n} more in the report
  more_unresponsive: "… and {n:more host} did not respond for other reasons: {hosts}"
  more_unknown: ["… and {checks:check} on {hosts:host}, for {n:other reason}", "… and {checks:check}, for {n:other reason}"]
  more_warnings: … and {n:more warning} in the report
  unexplained: ["unexplained, with {more} more in the report: {title}", "unexplained: {title}"]
  uncertain: "{certainty} cause: {title}"
  found_on: found on {places}
  finding: ["{places}: {message}", "{message}"]
  symptoms: ["{label}: {n} on {hosts}", "{label}: {n}"]
  functions: ["{names} — {detail}", "{names}"]
  error: "internal error: {error}"
  waived: "{n:finding} waived; the first waiver expires on {until}"

# What is left of a group of servers.
members:
  zookeeper: "{n} ZooKeeper servers"
  cassandra: "{n} Cassandra nodes"
  api: "{n} API servers"
  gateway: "{n} gateways"
  left: "{n} of {members} are left"
  one_left: ["{n} of {members} is left", "none of {members} is known to work"]

# Hosts that are out of service.
service:
  planned: "in maintenance: {hosts}"
  waived: ["waived: everything on {hosts}, which hides {vms:VM}", "waived: everything on {hosts}"]
  needed: ["{line}; the cloud may still depend on {hosts}", "{line}"]
  skipped: a host is out of service
  no_host: "midonet_maintenance: no host of the inventory matches {pattern}"
  no_nova: "Nova did not report which hosts are disabled: {why}"

# Why a waiver does not apply.
objection:
  line: "The waiver of {check} on {subject} does not apply: {why}"
  expired: it ended on {until}
  expired_fix: Fix the finding, or extend the waiver.
  vital: the whole cloud depends on what has failed
  vital_fix: The last gateway and the quorum cannot be waived.
  vms: it would hide affected VMs
  function: it would hide a broken function
  service: it would hide a service that is down
  clients: the server still serves clients
  unused: "No finding matches the waiver {waivers}"
  unused_fix: Correct its host and subject, or remove it if the fault is gone.
  accept: "To accept that, write a waiver with `{keys}`."

history:
  verdict: ["{verdict}; {n:earlier cause} not checked again", "{verdict}"]
  new: new
  since: seen since {time}

incidents:
  heading: "The cloud of {hosts}, {period} UTC: {runs:run}"
  timeline: Incidents of the last day (UTC)
  span: "{start} to {end}"
  since: since {start}
  vms: ["{n:VM}", "{is_critical}", "no VM known to be affected"]
  vms_unknown: affected VMs unknown
  id: incident {id}
  title: ["{title}; and {n:more cause}", "{title}"]
  changed_title: "{first}; later: {title}"
  not_followed_up: "earlier incidents were not checked again, because of an internal error: {reason}"
  open: ["open, last seen {period} ago: {reason}", "open, last seen {period} ago"]
  fixed: fixed
  unseen: no longer seen
  suppressed: "suppressed: {reason}"
  gone: ["ended: {reason}", ended]
  closed: closed by hand
  deleted: no longer kept
  no_runs: no runs
  incomplete: runs could not check everything
  count: ["{n:incident}, {open} still open", "{n:incident}, none still open", "no incident was recorded"]
  summary: ["{counts}; {gaps:period} with missing or incomplete runs", "{counts}"]
  overflow: "{n:more incident}, which the playbook incidents lists. The newest: {newest}. The worst: {worst}"
  overtaken: a run that began later has already ended, so this one opens and ends no incident
  has_closed: closed {n:incident}. Alerts follow with the timer's next run, which opens a new incident if it finds the cause again
  would_close: without --check, this closes {n:incident}
  not_open: "midonet_close: there is no open incident {id}"
  no_file: "no live run has left a file of incidents in {directory}: run troubleshoot first, or set midonet_record_dir"
  unreadable: "{file} is damaged or unreadable, and there is no copy, so its incidents are not shown"
  restored_missing: "{file} was missing, so the incidents were restored from the last copy"
  restored_damaged: "{file} was damaged, so the incidents were restored from the last copy"
  lost_damaged: "{file} was damaged or unreadable, and there is no copy. Earlier incidents are lost, and their alerts end without a fix"
  lost_missing: "the file of incidents in {directory} lacks {n:published incident}, and there is no copy. Their alerts end without a fix"
  not_updated: "the incidents and their alerts were not updated: {reason}"
  not_saved: "the incidents could not be saved in {directory}: {reason}"

records:
  kept: the record's first reports are kept as {files}
  newer_format: "{path} is a record of format {format}, and this version reads up to {known}: upgrade the collection"
  removed_fact: "this check came with the record and reads {fact}, which no longer exists: see docs/tasks/upgrade.md"
  archive_too_large: "{archive} unpacks to more than {megabytes} MB, the limit for its size: if you trust it, unpack it and name the directory"
  archive_no_space: "{archive} needs more than half of the free space in {directory}: free some, or unpack it elsewhere and name the directory"
  archive_large_file: "{archive} has a {file} of more than {megabytes} MB, which no run writes: ask for a new archive of the record"
  no_expectations: the copy has no expectations, because they would reveal names
  used:
    - "{path}, collected {time}, {days:day} ago"
    - "{path}, collected {time}, {hours:hour} ago"
    - "{path}, collected {time}, {minutes:minute} ago"
    - "{path}, collected {time}"
  undated: "{path}, collected at an unknown time"
  newer: "a later run has its own record: {record}"
  none: "there is no record in {directory}: run troubleshoot first, or give the path of a record"
  empty: "{option} is empty: name a record, or leave the option out to use the latest"
  required: "no record specified: set report_record to a path, or to latest"
  in_fallback: "{directory} is full or read-only; the record is kept in {fallback} until the next run needs that place"
  in_memory: "{directory} is full or read-only; the record is kept in {fallback} (in memory) until the next run needs that place"
  not_a_link: "{path} is not a link, so it was left alone and does not lead to this run"
  leak: "the anonymised copy was deleted, because {file} still contained {kind} of your cloud. Please report this bug"
  not_searched: "the anonymised copy was deleted, because it could not be searched for your names and addresses: {error}"
  no_before: "midonet_before is missing: name the earlier record with -e midonet_before=PATH, or a time with -e midonet_since=2h"
  same: "{path} would be compared with itself: name two different records with midonet_before and midonet_after"
  same_time: both records were collected at the same time, so they may be copies of one run
  latest_is_partial: "the latest record, {path}, is from a {playbook} run and does not cover the fleet: use -e midonet_after=PATH"
  latest_is_not_newer: "the latest record, {path}, is not newer than midonet_before: use -e midonet_after=PATH"
  question: repeating {playbook} with {question}
  no_question: this record does not say what was asked, so its hosts are diagnosed. To ask again, run {playbook} with midonet_record
  exit_options: for the exit code of the original run, add -e midonet_fail_on={fail_on} -e midonet_accept_incomplete={accept}

repair:
  no_fault: 'Nothing was changed: no fault needs the repair "{name}" of {uuid}.'
  checked: "Nothing was changed. Without --check, it sends {n:request}."
  done: "Sent {n:request}. Run the diagnosis again to confirm the fix."
  refused: "nothing was changed: {why}"
  stopped: "the repair stopped at the last request shown: {why}. Run troubleshoot for what is left to do"
  name_each: "an address that you added looks like a deleted port's. Give midonet_object those of these that may go: {addresses}"
  replay: a repair needs the real hosts, and midonet_replay is set
  other_cloud: "{url} has other tunnel zones than the inventory's cloud: check MIDO_API_URL"

earlier:
  fixed: "fixed: {title}"
  unseen: ["not seen in {seconds} s: {title}", "not seen in two runs: {title}"]
  passed_once: "not seen this time: {title}; {reason}"
  gone: "gone: {title}; {reason}"
  suppressed: "suppressed: {title}; {reason}"
  improved: "now only a warning: {title}"
  replaced: "may persist as a new cause on the same host: {title}"
  unchecked: "not checked again: {title}; {reason}; last seen {period} ago"
  more: "{n:more cause} of earlier runs, {gone} of them gone: see earlier_causes in diagnosis.json"

textfile:
  overtaken: the metrics in {directory} are those of a later run, so they were left alone
  replay: "midonet_textfile_dir does not work with midonet_replay: a recording would replace the alerts of the live cloud"
  narrowed: >-
    midonet_textfile_dir needs a run of the whole cloud: with tags, midonet_layers, midonet_checks or --limit, its metrics would hide
    the state of all that it leaves out. To run without it, add -e midonet_textfile_dir=
  check_mode: "midonet_textfile_dir does not work with --check, because it changes the alerts"
  not_writable: "midonet_textfile_dir={directory} is not a directory that this user can write to"
  other_cloud: >-
    the metrics were not published, because those in {directory} belong to another cloud. Give each cloud its own node_exporter, or delete
    {file} and {copy} there if this cloud replaces the other
  not_written: "the metrics in {directory} were not updated: {reason}"

unchecked:
  interrupted: the run was interrupted
  tool_failed: the run had an internal error
  replaced: another check now finds a loss on the same host
  passed_once: one run has not seen it, and a rate or a loss takes a second run or a watch to end
  overtaken: another run has found it since this one began
  few_peers: too few of the hosts that it is compared with were seen
  idle_path: no traffic or probe from {host} to {peer} was seen
  symptom: it is now a symptom of another cause
  still_warns: its check still warns
  only_note: "its check has not passed, but notes: {note}"
  no_packets: no packet was seen that could have been lost
  vm_down: its VM is not seen to run, and Nova does not show that its owner has stopped it
  vm_stopped: its owner has stopped or deleted the VM
  subject_gone: "{subject} no longer exists or is no longer in use"
  host_gone: "no longer part of the cloud: {hosts}"
  check_gone: the check {check} no longer exists
  expectation_gone: this run's file of expectations does not have it
  expectation_edited: this run's file of expectations defines it differently
  left_out: this run leaves out {hosts}
  silent: "{hosts} did not respond"
  out_of_service: "out of service: {hosts}"
  no_test: needs -e midonet_connectivity=true
  no_check: this run leaves out the check {check}
  threshold: the threshold {name} has changed
  short_watch: needs a watch with -e midonet_minutes={minutes}
  partial_watch: needs a watch with all checks
  broken_watch: the watch sampled only {seconds} s
  waived: it is waived
  unconfirmed: its check has an unconfirmed result
  partial_topology: only a part of the virtual topology was verified
  no_subject: "{check} has no result for {subject}"

watch:
  plan: "{n:host} for {seconds} s; Ctrl-C ends it with what was seen"
  batches: "{n:host} in {fork_batches} batches of {seconds} s; with --forks {n} they would all be watched at once"
  length: ["for about {seconds} s", "for less than a second"]
  once: "{length} at {first} (once in {watched} s)"
  lasting: "from {first} to the end of the watch"
  twice: ["{length}, {period} s apart (twice in {watched} s, first at {first})", "{length} (twice in {watched} s, first at {first})"]
  repeated:
    - "{length} every {period} s ({times} times in {watched} s, first at {first})"
    - "{length} at irregular intervals ({times} times in {watched} s, first at {first})"
  meanwhile: ["; at the same moments: {things} and {more} more", "; at the same moments: {things}", ""]
  timeline: Timeline (UTC)
  outage: "{time}  {thing}: {state}"

connectivity:
  will: will create
  would: would create
  objects: "{verb} in MidoNet: a router, 2 bridges, a chain and {ports} bound ports (midonet-diagnostics-{run}-…)"
  endpoints: "{verb} on {hosts}: 2 network namespaces with a veth each (mdt{run}a, mdt{run}b)"
  external: "{verb} on the external network {bridge}: a port with a chain for {address}, bound to a third namespace on {host}"
  expired: removed the objects of an expired test (midonet-diagnostics-{run}-…)
  kept: "could not remove the objects of an expired test (midonet-diagnostics-{run}-…): {why}"
  sending: sending packets between {n:host pair}
  expiry: all this is removed at the end; if the run is cut short, it expires in {seconds} s
  not_run: "not run: {why}"
  not_removed: "midonet-diagnostics-{run}-… is still in MidoNet: {why}; once it has expired, its timer or the next test removes it"
  neither: "{api_host}; on the controller: {controller}"
  no_agent: no host of this run has an agent
  no_api_host: no API host responded
  no_zone: the host is in no tunnel zone
  no_host_id: the host's ID could not be read
  no_identity: the host has no ID of its own in NSDB
  needs_root: it needs root (--become)
  silent: the host did not respond
  not_started: Ansible did not start it on this host
  unfinished: the API did not finish in time
  too_long: the list of hosts is too long for a connection without standard input, such as su
  replay: a replayed run creates nothing
  no_external_network: "{address} is in no known network behind a router with an uplink"
  address_of_router: "{address} is in use: a router has it"

watched:
  host: all pings of {host}
  path: pings from {host} to {name}
  tunnel: tunnel packets between {host} and {name}
  full_size: full-size tunnel packets from {host} to {name}
  link: link {name} on {host}
  process: "{name} on {host}"
  zookeeper: ZooKeeper on {host}
  quorum: ZooKeeper's quorum on {host}
  session: ZooKeeper connection of {host}
  bgp: BGP session of {host} with {name}

wait:
  refused: "not waiting for {hosts}, where the login or become was refused"
  line: "{elapsed} s of {limit} s, collecting from {hosts} again: {reason}"
  reason: ["{first} (and {more} more)", "{first}"]
  healthy: "healthy after {elapsed} s: {parts}"
  unexplained: &up "up after {elapsed} s: {parts}"
  partial: *up
  degraded: *up
  incomplete: &stopped "stopped waiting after {elapsed} s because of an internal error"
  faults: *stopped
  time_up: "time is up after {elapsed} s: {parts}"
  up_after: "{group} up after {seconds} s"
  not_up: "not up: {groups}"

page:
  projects: Affected projects
  manual: "Conditions, thresholds and fixes are in the manual (make docs):"
  vm: ["{name} on {host}, network {network}", "{name}, network {network}"]
  unexplained: Unexplained messages
  changes: Changed in the topology in the last hour
  changes_limits: NSDB keeps only the last write to each object. A deleted object shows only as a change to the one that listed it.
  tool_failed: Internal errors
  tool_failed_why: The diagnosis is incomplete because of errors in the diagnostics themselves.
  more: … and {n} more in {file}
  gaps: Why this run is incomplete
  functions: What works
  find_out: "To find out:"
  skip: Skip the charts
  search: Search hosts, checks, messages
  matches: "Matches:"
  copy: copy
  copied: copied
  cause: cause {n}
  follows: symptom of cause {n}
  unknown: "{n:check} could not be completed"
  details: Details
  notes: Notes and statistics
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
  own_layer: the run itself
  all_checks: All checks
  next: Next steps
  record: Output from all hosts

column:
  {reason: reason, hosts: hosts, checks: checks, check: check, layer: layer, finding: finding, until: until, setting: setting, change: change,
   function: function, state: state, detail: detail, effect: effect, from: from, to: to, services: services}

# The diagram under a cause.
diagram:
  label: Diagram of cause {n}
  where: Where it is
  where_possibly: Where it may be
  who: Who is affected
  fault: fault
  possible: possible cause
  effect: effect
  cloud: The cloud as a whole
  spine: spine
  spines: routers
  other_spines: other spines
  rack: rack
  other_racks: "{n} other racks"
  uplink: ["uplink {link}", host]
  topology: Virtual topology
  impact: Impact on
  hosts: ["{n:host} in {rack}", "{n:host}"]
  rest: ["{incomplete} not fully checked", "{names}"]
  names: ["{names} and {more} more", "{names}"]
  more: and {n} more
  on_some: "{text} ({n:host})"
  bgp_peer: BGP peer
  bgp_session: BGP session
  session: "{host} to {peer}"
  bgp: BGP sessions of other gateways
  zookeeper: ZooKeeper ensemble
  cassandra: Cassandra ring
  project: project {name}
  other_projects: ["{n:more project}", no known project]
diagram_role: {zookeeper: ZooKeeper, cassandra: Cassandra, api: API}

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
  contradicted: "{state}, but see cause {n}"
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

host: {cause: at fault, silent: no response, affected: affected, warning: warning, partial: partly checked,
       unconfirmed: unconfirmed finding, fine: nothing found}
tunnel: {lost: lost, narrow: large packets lost, slow: slow or lossy, pinged: only pings tested, fine: tunnel packets arrived,
         tested: tested with real packets, untested: not tested}

trace:
  at_address: "{vm} at {address}"
  title: Trace
  there: Forward path
  back: Return path
  no_return_path: The return path is not shown, because the request already fails on the forward path.
  details: Details
  because: because
  seen: seen
  unseen: not seen
  not_compared: 'not compared with MidoNet: {why}'
  topology: Virtual topology
  hosts: Hosts
  simulated: simulated
  stops: stops there
  hops_seen: "no fault at {n:hop} on {hosts}"
  hops_unknown: "{n:hop} on {hosts} could not be checked"
  last_line: "{outcome} (-v and the report have the details); {evidence}"
  with_undo: ["{outcome}; undo not confirmed on {hosts}", "{outcome}"]
  healthy: no fault found
  faults: problem found
  incomplete: not everything could be checked
  provided: 'provided that {conditions}'
  disabled: administratively down
  inactive: inactive
  dead: its agent is not alive
  floating: "{address} (floating)"
  unbound: not bound
vm: {owner: owner, address: address, role: is, MAC: MAC, name: name, host: host, tap: tap, port: port, network: network, router: router, groups: groups}

# In the answers and fixes of trace, {a} sends to {b}; {x} and {y} are their hosts.
trace_answer:
  in_flux: '{answer} This may not last: {why}.'
  differs_from_neutron: '{answer} A difference from Neutron may be the reason: {why}.'
  mend_first: '{first} If the traffic is still stopped after that: {then}'
  not_undone: 'An opt-in tool may still be in place on {hosts}, because its undo was not confirmed.'
  blocked: 'The virtual topology stops this traffic: {summary}.'
  may_block: 'The virtual topology may stop this traffic: {summary}.'
  not_simulated: 'Nothing is known to be broken, but {summary}.'
  filters_untested: 'Probes do not test security groups, and {summary}.'
  assumed: '{traffic} was simulated because no other traffic was named or seen; name yours, as in -e midonet_service=tcp/22.'
  delivers: The virtual topology delivers {traffic} and its replies.
  stale_agent: The agent on {x} does not handle the traffic between these two as the virtual topology says.
  drop_flow_agrees: This matches the virtual topology, and the datapath has a drop flow.
  topology_agrees: This matches the virtual topology.
  drops_anyway: The virtual topology lets {traffic} through, so the agent does not follow the topology.
  forwards_anyway: 'The agent on {x} does not follow the virtual topology: it forwards these packets although {reason}.
    Unless they are replies, it works from stale data, and will drop them once it restarts.'
  dhcp_works: The virtual topology gives {a} its address by DHCP, and the agent on {x}, which answers, has its tap. If {a} gets no address,
    check its DHCP client.
  only_dhcp: The virtual topology gives {a} its address by DHCP, but its tap on {x} could not be checked.
  only_metadata: The virtual topology lets {a} reach the metadata service. Whether the service answers was not tested.
  only_address: The virtual topology delivers {traffic} from {a} to {b}, and its replies. No traffic was followed, because {b} is not a VM.
  only_simulated: The virtual topology delivers {traffic} from {a} to {b}. No traffic was followed, because counters cannot single it out.
  agent_gone: The agent on {x} has no session with NSDB, so it neither answers nor forwards the packets of {a}.
  unbound: The port of {a} is not bound to any host.
  port_down: The port of {a} on {x} is administratively down, so the agent drops its packets.
  guest_idle: '{a} {reason}. A VM that does not run is no fault of the network.'
  guest_broken: '{a} {reason}. This is for the operator to fix.'
  no_tap: '{x} has no interface {tap}: {a} is not running there, or its port is bound to the wrong host.'
  tap_down: '{tap} of {a} on {x} is down, or has no VM behind it.'
  not_plugged: '{tap} of {a} is not in the datapath of {x}, so it carries no traffic.'
  inactive: 'The agent on {x} reports the port of {a} as inactive: {tap} is missing, down or not in the datapath.'
  silent: '{a} sends nothing at all: no packet came out of {tap} on {x} in {seconds} s.'
  never_left: '{a} sends packets, but none to {b} enters the datapath of {x}.'
  allowed_address: '{a} sends packets for {b} from {address}, which is in an allowed address pair. To follow them, trace that address.'
  wrong_address: '{a} sends packets for {b} with the address {address}, which does not belong to its port.'
  no_agent: '{a} sends packets, but the agent on {x} cannot forward them: it has no session with NSDB.'
  no_agent_there: Packets from {a} are not seen on {y}, whose agent has no session with NSDB.
  no_answer_to_arp:
    - '{a} sends ARP requests for {address}, but gets no reply.'
    - '{a} sends ARP requests for {b}, but gets no reply.'
  dropped: 'The agent on {x} drops packets from {a} to {b}: {reason}.'
  wrong_host: '{x} sends the packets for {b} to {peers}, but {b} is on {y}.'
  lost_between: '{x} sends packets from {a} to {b} into the tunnel, and none comes out at {y}.'
  too_large: 'Small packets get from {x} to {y}, but large ones from {a} to {b} do not: the path MTU is too low.'
  dropped_there: Packets from {a} reach {y}, whose agent drops them before {b}.
  wrong_port: Packets from {a} reach {y}, which delivers them to another port instead of {b}.
  no_answer: Packets from {a} are handed to {b}, which does not answer.
  not_delivered: Tunnel packets from {a} reach the interface of {y}, but are not delivered to {b}.
  not_reassembled: 'Tunnel packets from {a} are fragmented on the path to {y}, and are not delivered to {b}: they are too large for the path.'
  not_sent: The agent on {x} sends packets from {a} to {b} into the tunnel, but they never leave that host.
  no_flow_state: '{x} drops the replies to connections that left through another gateway, so it lacks their flow state.'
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
  other_uplink: The uplink {tap} of {x} is down, and the upstream router may still be sending there.
  any_port: 'The flows match any port, so other connections may hide that {traffic} fails; -e midonet_capture=true tells them apart.'
  maybe_one_way: '{traffic} gets no answer, which is normal if it only goes one way.'
  maybe_service: '{traffic} could not be followed there and back; -e midonet_capture=true does that.'
  maybe_pings_fail: '{a} also seems to send pings, which leave no flow, and fewer replies come back; -e midonet_capture=true follows them.'
  also_back: '{answer} The return path is affected too: {other}'
  backed_off: '{rule}. No traffic was seen meanwhile, as when a sender has given up: {silence}'
  also: '{answer} There is a second fault: {other}'
  uplink_down: The uplink {tap} of {x} is down, missing, or not in the datapath.
  not_announced: No packet from {a} for {b} arrives at a gateway, and no gateway announces {address} by BGP.
  no_prefixes: 'Packets from {a} to {b} are dropped on {last}, most likely because a route is missing: {y} has learnt none by BGP.'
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
  lossy: About {percent}% of the packets from {a} to {b} are lost in the tunnel between {x} and {y}, in a sample of {total}.
  large: The lost packets are large, so the path MTU may be too low; -e midonet_probe=true tests that.
  tap_drops:
    - 'Packets from {a} reach {y}, but are dropped at {other_tap} instead of being delivered to {b}: {reason}.'
    - Packets from {a} reach {y}, but are not delivered through {other_tap} to {b}.
  tap_filter: 'Packets from {a} are dropped at {tap} on {x}, before they enter the datapath: {reason}.'
  tap_mtu: Packets from {a} to {b} reach {y}, but are too large for {other_tap}, whose MTU is {mtu}.
  wrong_mac: '{a} sends the packets for {b} to the MAC address {address}, which does not belong to its port.'
  on_link: '{x} treats {y} as directly connected ({network} dev {link}), but {y} reaches {x} through a router; check that route and the netmask.'
  bgp_shutdown: The BGP session of {x} with {peer} is administratively shut down.
  static_arp: "{x} has a permanent ARP entry for {address}, which may be out of date."
  few_answers: 'Packets from {a} are forwarded to {b}, but some or all go unanswered: {replies}.'
  lost_outside: 'Packets from {a} leave the cloud through {y}, but some or all are lost outside: {replies}.'
  some_lost: 'Some pings are lost after they leave {x} for {y}, in one direction or the other: {replies}.'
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
  drops_anyway: Add -e midonet_mm_trace=true to see what the agent on {x} decides. If it works from stale data, restart it, which
    interrupts VM traffic.
  only_dhcp: Run again with {x} in the inventory, and with --become.
  only_metadata: If it does not answer, check the metadata proxy (MidoNet's agent on {x}, or Neutron's DHCP and metadata agents) and Nova's
    metadata API.
  only_address: If it does not answer, trace to the VM that gets the packets.
  agent_gone: Start the agent on {x}, and check its log for why it exited or lost its session.
  unbound:
    - 'Nova shows the VM as {in_nova}. Bind its port only while it is ACTIVE with no task: mm-ctl --bind-port {port} TAP on its host.
      locate finds the tap.'
    - 'Check in Nova where the VM is (openstack server show). Unless it is starting, stopping or migrating, bind its port on that host:
      mm-ctl --bind-port {port} TAP. troubleshoot finds the host and the tap.'
  guest_idle: Ask its tenant whether it should run.
  guest_broken: Read its log in /var/log/libvirt/qemu on {x}.
  no_tap:
    - 'Nova shows the VM as {in_nova}. Bind its port only while it is ACTIVE with no task: mm-ctl --bind-port {port} {tap} on its host.'
    - 'Check in Nova where the VM is (openstack server show). Unless it is starting, stopping or migrating, bind its port there:
      mm-ctl --bind-port {port} {tap} on that host.'
  tap_down: 'Start the VM, or bring its interface up: ip link set {tap} up on {x}.'
  not_plugged: 'If the agent on {x} is running, and the VM is not starting, stopping or migrating, bind the port again there:
    `mm-ctl --unbind-port {port}`, then `mm-ctl --bind-port {port} {tap}`.
    This interrupts only that port. If it doesn''t help, search the agent log for {tap}.'
  inactive: Check on {x} that the VM is running and that {tap} is up (ip link show {tap}), then search the agent log for it.
  silent:
    - Keep traffic running from {a} to {b}, or add {option}. If it was running, check the VM's console, interface, address and routes.
    - Keep traffic running from {a} to {b}. If it was running, check the VM's console, interface, address and routes.
  never_left:
    - Keep traffic running from {a} to {b}, or add {option}. If it was running, check the address, routes and firewall inside the VM.
    - Keep traffic running from {a} to {b}. If it was running, check the address, routes and firewall inside the VM.
  wrong_address: 'Give the VM the address of its port (DHCP, or its own configuration), or allow the other one: `openstack port set
    --allowed-address ip-address={address} {port}`.'
  no_agent: Start the agent on {x}, and check its log for why it exited or lost its session.
  no_agent_there: Check that {y} is reachable and that its agent is running.
  no_answer_to_arp: Check the address of the port of {b} (openstack port show {other_port}), and that both VMs are on the same network.
  dropped: 'Compare the ports (openstack port show {port} and {other_port}): security groups, addresses, admin state, and the routes of the
    routers between them.'
  wrong_host: Correct the binding of port {other_port} or the tunnel address of {y} in NSDB, then restart the agent on {x}, which
    interrupts VM traffic.
  lost_between: Check the routes between {x} and {y}, and that firewalls allow the tunnel port.
  too_large: Use the same MTU along the whole path between {x} and {y}, or lower the MTU of the VMs' networks.
  dropped_there: Check the security groups of {b} (openstack port show {other_port}) and the agent log on {y}.
  wrong_port: Compare the MAC addresses of the port and the VM. If they match, restart the agent on {y}, which interrupts VM traffic.
  no_answer: Check that {b} is running and has its address, that the service is listening, that its firewall allows {a}, and that it has a route back.
  not_delivered: Check that the firewall of {y} accepts tunnel packets, then the MTU and filters of {other_tap}, then the agent log.
  uplink_down: Check {tap} on {x} (ip link show {tap}), its cable, and its binding to the port {port}.
  not_announced: Check that the BGP sessions are up, that the edge router announces the network of {address}, and that no filter holds it back.
  never_came: 'Keep traffic running during the trace. If it was: check routes and firewalls outside the cloud, starting at the upstream router.'
  hidden:
    - Run again while the traffic is running, with {option}, and with --become and any hosts that did not respond.
    - Run again while the traffic is running, once all hosts of the path respond and have tcpdump.
  hidden_outside: Run again with -e midonet_capture=true while the traffic is running, to see whether packets for {b} arrive at the uplink.
    If none do, check routes and firewalls outside the cloud, starting at the upstream router.
  no_reply_from_outside: Check routes and firewalls outside the cloud in both directions, starting at the upstream router, and that the destination answers.
  foreign_mac: 'Give {vm} the MAC address of its port, or allow the other one: `openstack port set {options}`.'
  no_zone: 'Add {x} to the tunnel zone, with the address that its peers reach: `midonet-cli -e tunnel-zone {zone} add member host {host_id}
    address {address}` on an API host.'
  port_down: 'Unless it was disabled on purpose, enable the port. If Neutron has it disabled, run `openstack port set --enable {port}`,
    otherwise `midonet-cli -e port {port} set state up` on an API host.'
  chain: 'If this traffic should pass, change or delete that rule: see `midonet-cli -e chain {chain} list rule` on an API host.'
  firewall_chain: If this traffic should pass, enable the router's firewall in Neutron, or add a rule to its policy there.
  neutron_inbound: If this traffic should pass, add an egress rule to a security group of port {port}.
  neutron_outbound: If this traffic should pass, add an ingress rule to a security group of port {port}.
  neutron_anti_spoof: Give the VM the addresses of its port, or add the others to the allowed address pairs of port {port}.
  no_replies: Run again to collect the missing data (--become, hosts that did not respond, -e midonet_capture=true) while {b} sends to {a}.
  lossy: Look for errors, congestion, a rate limit or one bad path of several between {x} and {y}. With -e midonet_probe=true the hosts also
    test loss and MTU.
  no_handshake: Check the firewall of {b}, and any firewall or router between it and {other_tap} on {y}.
  not_sent: Check the route from {x} to {y}, its ARP entry, the interface's queue, and the firewall rules for outgoing tunnel packets on {x}.
  no_flow_state: Run troubleshoot. It checks that all uplinks are in one stateful port group, and that flow state reaches {x}.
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
  tap_drops: Look for a rate limit or filter on {y} (tc -s qdisc show dev {other_tap}; nft list ruleset netdev). The VM may also be paused or
    overloaded, or have a lower MTU.
  uplink_drops: Look for a rate limit, a filter or congestion on {y} (tc -s qdisc show dev {other_tap}; nft list ruleset netdev).
  not_out: Check the routes of the edge router and its ARP entry for the upstream router, then filters on {other_tap} of {y}.
  no_prefixes: Check the BGP sessions of {y}, and that the upstream router sends it a default route.
  maybe_too_large: Check the MTU along the whole path between {x} and {y}, then the routes, and that firewalls allow the tunnel port.
  refused: Check that the service is listening on {b}, and that its firewall does not reject {a}.
  tap_mtu: 'Give {other_tap} on {y} the MTU of its network: ip link set {other_tap} mtu BYTES.'
  wrong_mac: Remove the stale ARP entry or wrong route in {a} (ip neigh, ip route), and check that no other VM uses the address of {b}.

# Why a hop could not be observed.
unseen:
  shared: '{host} counts them together with other traffic; -e midonet_capture=true tells them apart'
  sparse: too few packets were sent to tell; send at least one a second
  apart: '{host} was sampled at a different time; run again with more forks'
  no_flow: pings through security groups or NAT leave no flow; use TCP, or -e midonet_capture=true
  no_flow_or_capture: pings through security groups or NAT leave no flow, and a capture is missing or was full
  capture: the capture on {host} is missing or was full
  zone: '{host} has no address in a tunnel zone'
  nat: '{vm} is behind source NAT'
  silent: '{host} did not respond'
  inventory: '{host} is not among the hosts of this run'
  flows: 'the flows of {host} ({n}) were not read: too many, skipped, or not a trace record'
  no_address: no table has the VM's address, so give it as ADDRESS@VM
  other: '{host} did not report this'

hop:
  through: through {tap}
  binding: binding of {vm}
  enabled: state of the port of {vm}
  vm: 'the VM on {tap}'
  plugged: '{tap} in the datapath'
  from: from {vm}
  datapath_in: into the datapath
  datapath_for: for {vm} into the datapath
  new_connections: new connections out of the datapath
  through_agent: through the agent
  agent: its agent
  datapath_out: out of the datapath
  tunnel_in: into the tunnel to {host}
  wire: tunnel packets from {host}
  tunnel_out: out of the tunnel
  tunnel_shared: out of the tunnel from {host}, with all its other traffic for this port
  tunnel_from: out of the tunnel from {host}
  large: large ones out of the tunnel from {host}
  to: to {vm}
  announced: '{address} announced by BGP'
  nowhere: no other host
  outside: an external host
  unknown_host: an unknown host

# Why an agent or a tap drops packets.
drop:
  rule: nftables has `{rule}`
  counted: it dropped {n} of {total} packets
  port_down: the port of {vm} is administratively down
  no_zone: '{host} is in no tunnel zone'
  unknown: the flow does not say why; -e midonet_mm_trace=true does
  no_router_mac: probably because {vm} sends them to the MAC address {mac}, which no router port has; check its ARP entry for the gateway
  foreign_mac: probably because it sends from the MAC address {mac}, which does not belong to its port

confirmation:
  gone: "gone when checked again: {message}"
  over: "over by the end of the run: {message}"
  over_restart: "over by the end of the run, after a restart of the agent on {host}: {message}"
  during_restart: tunnel packets were lost while the agent on {host} was restarting, and were not counted again afterwards
  unprobed_loss: "packets are lost between {host} and {peer}, and {why}"
  during_restart_fix: run again
  over_fix: Nothing needs mending now. If nobody was restarting its services, search the logs of {host} for the reason.
  over_restart_fix: Nothing needs mending now. If nobody meant to restart the agent, read /var/log/midolman/midolman.log on {host}.
  refuted: "ruled out by further traffic: {message}"
  passed: its evidence was lost at first, and showed nothing wrong when it was collected again
  overtaken: "changed after collection from its host: {message}"
  changing: "not confirmed, because it kept changing: {message}"
  unread: "not confirmed, because it could not be read again: {message}"
  idle: "not confirmed, because its traffic has stopped: {message}"
  new: "not confirmed, because it appeared at the end of the run: {message}"
  unasked: "not confirmed, because it involves too many hosts to collect again, or hosts outside this run: {message}"
  unselected: "not confirmed, because the record was collected for other checks: {message}"
  fix: run again; if many hosts differ, choose some of them with --limit
  idle_fix: run again while that traffic flows, or test the agent with midonet.diagnostics.connectivity
  again: Leave its port as it is, and check again in a few minutes.
  tunnel_fix: run midonet.diagnostics.connectivity with job slicing 1
  transitional: ["In a transitional state (not a fault): {vms}; and {more} more", "In a transitional state (not a fault): {vms}"]
  changed: "The cloud changed during the run: {n:difference} between sources did not last"

thin_sample:
  went_on: "{message}; the loss went on, with {lost} packets in {lossy} of {samples} samples"
  recurred: "{message}; {lossy} of {samples} samples lost {lost} packets in all, which are too few for a fault"
  undecided: "{message}; this is too little for a fault, and no further sample could rule one out"
  note:
    - "A small loss on {host} did not go on when sampled again: {message}; and {more} more"
    - "A small loss on {host} did not go on when sampled again: {message}"

flows:
  unknown_port: a flow drops or translates packets for {address}, and no MAC table says which port has that address
  drops: it drops {packet}
  sends: ["it sends {packet} to {place} as {nat}", "it sends {packet} to {place}"]
  nowhere: a port that is gone
  delivered: ["that should go to {port} on {host} as {nat}", "that should go to {port} on {host}"]
  ended: that should be {how} by {device}

leftover:
  deleted: '{vm} was deleted in Nova; its port is still bound to {host}'
  stopped: '{vm} is {status} in Nova; its port is still bound to {host}'
  failed:
    - '{vm} {in_libvirt}; Nova has shown it as {status} for {time}'
    - '{vm} does not run on {host}; Nova has shown it as {status} for {time}'
  stuck: '{vm} does not run; it has been {activity} in Nova for {time}'
  fix_deleted: 'Delete the port, which releases its addresses: {delete}. To keep it, unbind it instead with {unbind} on {host}.'
  fix_stopped: ['If it should run: {start}. {caution}', 'If it should run: {start}.']
  fix_failed: Nova's fault, if it has one, is in the output of {show}.
  fix_stuck: Check that nova-compute is running on its host, and search that log for the VM.
  fix_vm: '{advice} If its owner no longer needs it, delete the VM and its local disks: {delete}.'

expectation:
  holds_reaches: in the simulation, every connection from {sources} to {destinations} works
  holds_blocked: in the simulation, no connection from {sources} to {destinations} gets through
  vms: ["{n:VM}", ""]
  external_hosts: external hosts
  ipv4_only: IPv4 only
  extent: ["it is broken from {sources} to {destinations}", "it is broken from {sources}"]
  open: ["{source} reaches {destination} {service} if {condition}: {reason}", "{source} reaches {destination} {service}: {reason}"]
  arrives: "requests from {source} arrive at {destination} {service}, although the replies are lost: {reason}"
  accepted: ["{reason}, and no rule of {chains} drops it", "{reason}"]
  leftover: "{reason}, and a deleted port has left {address} in MidoNet's address list of {group}"
  widen: That address is only an example, so give --remote-ip the whole prefix that you mean.
  no_rules: "{firewall} has no rules, so it drops nothing"
  private: If private addresses cannot occur beyond your uplinks, leave them out with an exception such as 10.0.0.0/8@external.
  unfiltered: ["no rule of {chains} drops it", "nothing on the way filters it"]
  routed: "{router} takes the route to {route}, and {reason}"
  no_port_security: "{port} has no port security, so no security group filters it"
  add_filter: If it is not wanted, add a rule that drops it.
  fix:
    - "{fix} To see the connection, run `{trace}`. If the cloud is as it should be, change the expectation."
    - "To see the connection, run `{trace}`. If the cloud is as it should be, change the expectation."
  without_result_left_out: "this run's layers or checks leave out topology.expectations"
  without_result_unknown: 'expectation "{name}" was not verified'
  line:
    - "expectations, simulated without sending packets: {states}; IPv4 only for the {with_ipv6} with an end that has IPv6"
    - "expectations, simulated without sending packets: {states}"
  title: Expectations
  impact: "{n:expectation} broken"

draft:
  source:
    - What project {project} allowed at {date}. That need not be what it should allow.
    - What project {project} allowed. That need not be what it should allow.
  prefixes: PREFIX@external is a private network beyond the uplinks, from which a security group lets more in.
  advice: Delete what does not matter, rename the rest for your alerts, and pass the file as midonet_expectations.
  left_out: 'Left out: "{name}", because {reason}.'
  all_open: The internet gets through to {vms} on every service.
  restricted: Only some of the internet reaches {vms} on {services}. Add an entry that says who may.
  project: the project's VMs
  closed: no other VM of the project is open to the internet
  nothing_else: nothing else of {vms} is open to the internet
  only_some: only some of the internet reaches more of {vms}
  open: "{sources} to {destinations}"

expectation_state: {met: met, broken: broken, waived: broken but waived, unknown: not verified, left_out: left out}

expectation_gap:
  no_topology: ["the virtual topology was not read in full: {reason}", "the virtual topology was not read in full"]
  no_topology_fix: ""
  not_found: "{reason}"
  not_found_fix: Correct the name in the file of expectations.
  no_match: "{term} matches no VM"
  no_match_fix: Correct it in the file of expectations. The names of VMs and projects come from libvirt or Nova, and IDs need neither.
  ambiguous: "{term} is ambiguous: it fits {ids}"
  ambiguous_fix: Use the ID, or network:PROJECT/NAME.
  cloud_prefix: "{term} overlaps the cloud's subnet {subnet}"
  cloud_prefix_fix: Write network:NAME for the VMs of a network, or PREFIX@external for external hosts.
  unnamed: "{term} may miss {n:VM} whose name is unknown"
  unnamed_fix: Give the controller credentials for Nova, or use project:NAME or network:NAME.
  nothing_left: its exceptions leave no source or no destination
  nothing_left_fix: Correct the exceptions.
  no_connection: it covers no connection
  no_connection_fix: One end must be in the cloud, the two must differ, and the exceptions must leave a service.
  no_address: the IPv4 or MAC address of {vm} is unknown
  no_address_fix: Leave it out with except_from or except_to if it has none. Without Neutron or DHCP, an address shows once its VM sends.
  no_sender: "{address} belongs to no VM, so it cannot be a source"
  no_sender_fix: Name the VMs that send.
  too_many: "{sources} sources and {destinations} destinations are too many to verify pair by pair"
  too_many_fix: Split the expectation, for example by project.
  no_uplink: no virtual router has an uplink, so it is unknown where external hosts enter
  no_uplink_fix: Test these connections with real packets.
  no_way_out: "{router} has no way out at present, which hides what would get through"
  no_way_out_fix: Restore its uplinks and BGP sessions first.
  physical: external hosts can also enter by {port} of {device}, which is not simulated
  physical_fix: Test these connections with real packets.
  not_simulated: "it could not be simulated: {reason}"
  not_simulated_fix: Test these connections with real packets.
  sender_not_simulated: some connections of {sender} could not be simulated, because {reason}
  sender_not_simulated_fix: Test them with real packets, and leave them out with an exception.
  mismatch: the sets and the simulator disagree on {trace}
  mismatch_fix: Please report this as a bug, with the record.

lookup:
  no_names_of_expectations: 'Nova was not used for the names in expectations: {why}'
  no_states: 'Nova could not be queried for the state of its VMs: {why}'
  no_credentials: the controller has no credentials for Nova
  no_neutron_credentials: the controller has no OS_* or clouds.yaml
  no_nova: ['Nova could not be queried for names: {why}', 'Nova could not be queried']
  silent: the VMs of {hosts} could not be listed, so they cannot be found by name
  unlisted: the VMs of {n:host} could not be listed
  unsearched: the VM runs on its port's host, so {n:other host} were not searched for a second copy; troubleshoot does that
  limited: nothing was collected from hosts outside --limit

locate:
  port: port {port} in network {network}
  candidate: ['{port} of {owner}', '{port}']
  candidate_vm: ['{owner} is {uuid}', '{owner}']
  ambiguous:
    - '{vm} matches {n} VMs; specify one as PROJECT/NAME or by its UUID: {candidates}; and {more} more'
    - '{vm} matches {n} VMs; specify one as PROJECT/NAME or by its UUID: {candidates}'
  several_ports: '{vm} has {n} ports; specify one: {ports}'
  chosen_port: '{vm} has {n} ports, and this is {port}. To follow another, give its UUID: {others}'
  portless: '{vm} has no port in MidoNet'
  attach_port: >-
    {portless}, so it has no network. If `openstack port list --device-id {vm}` shows none either, the tenant has to attach
    one; otherwise it is the operator's
  ask_for_uuid:
    - ". No VM is known by that name, so give the VM's UUID. The search was incomplete: {gaps}"
    - ". No VM is known by that name: give the VM's UUID"
  not_in_part: 'this record has only the part of the topology for {names}; for {vm}, run against the cloud or use a record of troubleshoot'
  malformed: '{vm} is port {port}, which is cut or malformed in MidoNet; run troubleshoot'
  only_neutron: '{vm} is port {port} in Neutron, but MidoNet has no such port'
  no_vm: '{vm} is port {port} of Neutron, which belongs to no VM ({owner})'
  role_address: an address of {device}
  role_routed: behind {gateway}, by an extra route of {device}
  role_vip: the address of a load balancer's VIP
  role_translated: an address that {device} translates
  role_leading: an address that should lead to {port}
  role_any: whatever has this address, as seen from the source
  role_failover: the holder of the failover address that {port} reserves
  role_announced: the holder of this address, by its network's ARP table
  role_assumed: allowed to use this address, and assumed to hold it
  unknown_holder: 'no table shows which VM has {address}; it may be the one on {taps}, so name it as {address}@TAP'
  role_vlan: taken for a physical machine in VLAN {vlan}
  role_vtep: taken for a server behind a hardware VTEP
  role_given: assumed to have this address, which no table shows
  role_reserved: a reserved address, such as one for failover
  not_held: No VM that may use {address} has announced it. Its holder must send a gratuitous ARP reply, because MidoNet ignores such requests
  no_place: '{place} is not a VM; write ADDRESS@VM, ADDRESS@external or ADDRESS@any'
  only_lease: '{vm} has a DHCP entry ({mac}), but it is silent and no tap is known to have its MAC address; if it is running, name its tap or port'
  not_attached: the floating address {vm} is not attached to any port
  no_port: no virtual port has {vm} as its name, address, MAC address, tap or UUID, or as its VM
  no_address:
    - no VM has the address {vm} in {network}
    - no VM has the address {vm}
  missing_port: The VM also has port {port} in Neutron, but MidoNet has no such port
  port_down: The port is administratively down
  unbound: The port is not bound to any host in MidoNet
  no_session: The agent on {host} has no session with NSDB
  not_plugged: The agent on its host has not activated the port
  other_mac: Its MAC address is {neutron} in Neutron but {midonet} in MidoNet
  other_address: Its address is {neutron} in Neutron but {midonet} in MidoNet's DHCP
  active_in_neutron: The port is active in Neutron but unbound in MidoNet
  no_ports: no ports were read
  no_leases: addresses of VMs are not in this record
  no_neutron: Neutron, which knows names and floating addresses, was not queried

stage_name:
  server: VM
  guest: libvirt
  agent: agent
  tap: tap
  binding: port binding
  dhcp: DHCP
  address: address
  gateway: gateway
  tunnels: tunnels
  egress: egress
  ingress: floating IP
  groups: groups
  metadata: metadata
  services: services
  replies: replies
  topology: topology
  host: host

# The line of a stage whose own text is printed further down, as a reason for the verdict.
stage_status:
  broken: at fault; see the reason below
  suspect: probably at fault; see the reason below
  in_flux: changing; see the reason below
  unknown: unknown; see the reason below
  limited: restricted; see the reason below
  unconfirmed: not confirmed; see the reason below
  warning: warning; see the reason below

action_owner: {operator: operator, tenant: tenant, guest: inside the VM}

action:
  certain: 'Action: {owner}'
  probable: 'Action: probably {owner}'
  possible: 'Action: not known yet, but possibly {owner}'
  limited: 'Action: {owner}, unless this is intended'
  unknown: 'Action: not known yet'
  unconfirmed: 'Action: not known yet; no fault was found in what was tested'
  in_flux: 'Action: none yet; the VM is in a transitional state'
  nobody: 'Action: none; no fault was found in what was tested'
  not_a_vm: ['It is not a VM, but {role}', It is outside the cloud]
  because: 'Reason: {text}'
  also: ['Also ({owner}): {text}', 'Also: {text}']
  summary: ['{action}. Reason: {reason}', '{action}']

stage_text:
  service_up: '{service} is up'
  nova: ['Nova shows the VM as {status}: {detail}', 'Nova shows the VM as {status}']
  stuck: '{state}, without progress for {time}'
  shelved: the port is not bound and no host has the VM, so it is probably shelved
  vm_state: the VM {state}
  no_domain: libvirt shows no VM for this port on the host that it is bound to
  libvirt_unread: 'libvirt''s state could not be read: {reason}'
  no_host: ['{host} was not queried or did not respond', its host was not queried or did not respond]
  no_session: the agent on {host} has no session with NSDB
  agent: the agent on {host} runs and has a session with NSDB
  tap: '{tap} is up'
  binding: the port is bound to {host}
  unbound: the port is not bound to any host
  tunnels: no fault was found between its host and the others that were queried
  no_tunnels: not tested, because no gateway on another host was queried
  dhcp: the topology offers the VM its address
  no_dhcp: DHCP is disabled on the subnet {subnet}
  after_dhcp: '{address}; {dhcp}'
  arp: the VM answers ARP for {address}
  sends: the VM sends packets from {address}
  no_arp: 'the VM does not answer ARP for {address}: it does not have that address, its interface is down, or its system hangs'
  not_reading: 'the VM does not read what is sent into {tap}: its interface is down or has no driver, or its system is not running'
  other_mac: the VM answers ARP for {address} with the MAC address {answered}, but its port has {mac}
  replies: 'probed on its tap, the VM {results}'
  gateway_silent: the VM asks for its gateway {address} by ARP, and MidoNet does not answer
  only_local:
    - 'the VM answers its gateway but no outside address, and gets no ARP reply for {arp_targets}: its default route looks wrong'
    - 'the VM answers its gateway but no outside address: it has no default route on this port, or its firewall admits only some'
  no_carrier: nothing is attached to its tap
  silent: '{n} frames went to the VM in {seconds} s, and none came back'
  never_sent: the VM has never sent a frame on this tap
  not_sampled: nothing shows whether the VM has its address
  idle:
    - the VM sent frames ({n} in {seconds} s), but nothing shows whether it has its address
    - the VM was idle for {seconds} s, so nothing shows whether it has its address
  gateway: '{address} is {router}'
  no_router: no router on its network has the gateway address {address}
  egress: the topology lets {services} out, and the replies back
  egress_closed: no egress rule of its security groups is open to the whole internet
  ingress: the topology lets {services} in through {address}, and the replies out
  ingress_closed:
    - 'the VM has {address}, but no rule of its security groups lets {service} in from the whole internet'
    - 'the VM has {address}, but its security groups let no TCP, UDP or ping in from the whole internet'
  no_floating_ip: the VM has no floating IP, so it cannot be reached from outside
  no_elastic_address: the VM has no known public address
  groups: ['its security groups let in {allowed}', its security groups let nothing in]
  not_allowed: 'no rule allows {service}: {groups}'
  no_port_security: port security is off, so everything gets in
  metadata: the topology lets it reach the metadata service
  no_metadata: not tested, because the MidoNet agents do not serve it
  not_simulated: 'not simulated: {why}'
  works: the VM has its address, and no fault was found between it and the uplinks
  paths_untested: locate does not probe each path between hosts, so it can miss a link or switch that loses some of the VM's packets
  mark: 'fails at: {stage}'

vm_answer:
  accepted: answers {service}
  forwarded: passes {service} on
  refused: refuses {service} (nothing listens there)
  rejected: rejects {service} (its firewall)
  none: does not answer {service} (usually its firewall)

stage_fix:
  at_rest: 'If it should run: {command}.'
  deleted: Its port was left behind. The playbook troubleshoot checks that no host runs the VM, and shows how to remove the port.
  error: Search the logs of nova-conductor and nova-compute for {vm} to see what failed.
  stuck: Search Nova's logs for the VM to see what it is waiting for.
  late_binding: >-
    Its port was bound {age} ago. If the VM booted before that, it may have given up DHCP, and must renew its lease or reboot. {fix}
  replies: Its owner should check that the service runs and listens on this address, and that the VM's firewall lets it in.
  only_local: Its owner should check that the VM's default route leads to {gateway}, and then its firewall.
  troubleshoot: Run troubleshoot, which queries all hosts.
  paths_untested: If connections are slow or only some fail, run troubleshoot, which checks the paths between hosts.
  trace: Run trace while traffic flows, which follows the real packets.
  become: Run locate again with --become.
  no_host: Make sure that the host is up, in the inventory and reachable by Ansible. Then run locate again.
  no_session: Check whether {host} is up, and whether midolman runs there and can reach ZooKeeper.
  unbound_server: Run {command}. If the VM is ACTIVE and has no task, the operator must bind its port. If it is shelved, its tenant must unshelve it.
  unbound_port: Run {command} to see what should use it.
  no_carrier: Check whether its VM runs on {host}.
  probe: Run locate with -e midonet_probe=true, which probes the VM by ARP.
  no_arp: Its owner should log in on the console, and check the state, address and DHCP client of the interface with the MAC address {mac}.
  not_reading: Its owner should look at its console.
  other_mac: Its owner should set the interface's MAC address back to {mac}.
  no_dhcp: 'Configure the address inside the VM, or enable DHCP: {command}.'
  no_floating_ip: 'If it should be public, its tenant can give it one: {command}.'
  no_router: 'Unless the network is meant to be isolated, attach it to a router: {command}.'
  no_group: 'Its tenant can give it a security group: {command}.'
  allow: 'Its tenant can add a rule: {command}.'
  works: >-
    If the service that fails is not listed under "groups", the tenant must allow it. If it is, look inside the VM or beyond the
    uplinks: trace with -e midonet_capture=true tells which, while the client tries.

icmp_error:
  network: network unreachable
  host: host unreachable
  port: port unreachable
  size: fragmentation needed, MTU {mtu}
  banned: administratively prohibited
  ttl: time to live exceeded
  other: destination unreachable

stage:
  port: port
  filter: filter
  bridge: bridge
  router: router
  output: output
  flow: flow

# The owner of a port, after the word "port".
owner:
  vm: of {name}
  network: of network {name}
  router: ['{address} of router {name}', 'of router {name}']

# The steps in the agent's own trace (mm-trace).
agent_trace:
  enters: enters at port {what}
  port_down: port {what} is administratively down
  accepted: accepted
  refused: a security group or other rule refuses it
  rule: 'chain {chain} stops it by the rule {rule}'
  neutron_inbound: no security group rule lets it out of port {what}
  neutron_outbound: no security group rule lets it into port {what}
  neutron_anti_spoof: anti-spoofing on port {what} refuses its source address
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
  ask: write {n} requests (ARP, ping, TCP SYN) into {taps}, each at most six times
  needs_ipv4: midonet_{tool} needs the IPv4 addresses of the VMs, and the topology has none
  tunnel: the tunnel interface
  not_started: 'failed to start: {why}'
  debugging: 'the agent logs at DEBUG to /var/log/midolman/midolman.log; to end that early: touch /var/run/midonet-undo.debug/stop'
  debug_ended: 'the log level is already restored: the time was up, or the timer had been killed'
  debug_set: the log level was set to DEBUG
  no_result: 'no result: the host did not respond, or the 60 s had passed'
  failed: 'failed: {why}'
  sent: sent
  left: 'an opt-in tool may still be in place on {hosts}, because its undo was not confirmed'
  undone: done
  undoing: '{tool} is not undone yet; its timer is running and will finish that'
  abandoned: '{tool} could not be undone: run `sh {directory}/undo` on this host'
  not_undone: 'not confirmed, and no timer was seen: run troubleshoot, which names whatever is left'
  packets: '{n} from {a} to {b}'
  none_traced: 'the agent traced no packet: packets that match an installed flow don''t reach the agent, so open a new connection'
  traced: 'packets traced by the agent: {n}'
  will: '{host}: will {action}'
  would: '{host}: would {action}'
  ping: ping the other hosts on the path, to measure loss and MTU

# A run with midonet_checks.
selection:
  scope: only {patterns}
  partial:
    - "Partial: no fault found by {n:selected check}; {others:other} did not apply."
    - "Partial: no fault found by {n:selected check}."
  without_result: "no result from {checks}"
  suspect:
    - "may be a symptom: this partial run leaves out {n:check} that could explain it ({layers})"
    - "may be a symptom: this partial run leaves out {n:check} that could explain it"
  because: "The results of {checks} could explain it."
  no_match:
    - "midonet_checks: no check matches {pattern} (did you mean {similar}?). The playbook midonet.diagnostics.list_checks lists them."
    - "midonet_checks: no check matches {pattern}. The playbook midonet.diagnostics.list_checks lists them."
  other_layer: "midonet_checks: {pattern} belongs to {layers}, which is not among the layers of this run"
  no_test: "the connectivity test would not be evaluated: add connectivity.* to midonet_checks"
  no_such_tag: "{option} {tag}: there is no such layer (did you mean {similar}?)"
  no_layer: "this run would check nothing: no layer is selected by all of midonet_layers, --tags and --skip-tags"
  needs_test: "the layer connectivity has nothing to check without its test: run the playbook connectivity, or add -e midonet_connectivity=true"
  no_host: "this run would check nothing: the selected layers need a host in {groups}, and it has none"
  only_the_run: "this run would check nothing of the cloud: midonet_checks selects only checks of the run itself"
  no_command: "this run would check nothing: midonet_skip_evidence excludes every command"

check_list:
  where: applies if
  skip_when: skipped if
  unknown_when: unknown if
  fails_when: fails if
  warns_when: warns if
  info_when: info if
  threshold: threshold
  fix: ["fix ({status})", fix]
  conditional: ["If {condition}: {text}", "{text}"]
  computed_fix: The diagnosis gives a fix for the case at hand.
  braces: Names in braces stand for a finding's values. A finding gets the first fix that applies.
  footer: "{n:check}, each with its highest severity. For the details of one, use -e midonet_checks=ID."

guard:
  strategy: >-
    this role cannot run with the strategy {strategy}, because it checks all of its hosts together: set `strategy: linear` on its play
  other_check: '{check} was not run: it belongs to the role {role}'
  uncollected: >-
    Not collected: {hosts}. Nothing shows that the rest of the group {group} works. Add them to the inventory's group. To go ahead without
    them, set midonet_accept_incomplete=true.
  accepted: "{host} passes only because midonet_accept_incomplete is set. Without it: {reason}"
  no_topology: "The role cannot check this host: {gap}. To go ahead without it, set midonet_accept_incomplete=true."
  skipped_evidence: Run without midonet_skip_evidence, or set midonet_accept_incomplete=true to go ahead without this check.
  out_of_service: "{other} (in the same group as {host}) is out of service, and does not count as a working member."
  last_member: "{host} is the last working member of the group {group}: nothing shows that {others} would take over."
  other_group: >-
    The role {role} does not check {host}, because it is not in the group {groups}. Take it out of the play's `hosts`, or use the role of
    one of its own layers.
  nothing_checked: >-
    No check of the role {role} has a result for {host}. Make sure that the host responds, and that midonet_checks and midonet_skip_evidence
    leave a check that applies to it.
  skipped: >-
    The role {role} is set to fail, but tags have skipped its checks. Give it `tags: [always]`; include_role also needs
    `apply: {{tags: [always]}}`.
  delegated: The role {role} cannot check a host through delegate_to. Put the host into the play's `hosts` instead.
  never: the role {role} is not set to fail
  misspelt: '{name} is not an option of the role {role} (did you mean "{option}"?)'

markdown:
  log: "**Log:** {title}"
  coverage: "{n:host}, {complete} with complete output"
  more_causes: "{n:more cause} in report.html."
  prove: "**Prove:** {command}"
  look_for: "**Look for** {what}"
  impact: "**Impact:** {impact}"
  fix: "**Fix:** {fix}"
  confirm: "**Confirm:** {command}"
  evidence: "**Evidence** on {host}: {line}"
  hosts: "**Hosts:** {hosts}"
  error: "**Error** on {host}: {reason}"
  explains: ["**Explains** {n:failure} on {hosts}", "**Explains** {n:failure}"]
  certainty: "**Certainty:** {certainty}"

junit:
  failed: "{n} of {total} failed"
  broke: "{n} of {total} crashed"
  explained: "{n} of {total} explained"
  not checked: "{n} of {total} not checked"
  waived: "{n} of {total} waived"
  unexplained: "{n} of {total} unexplained"
  warned: "{n} of {total} warned"
  noted: passed
  not applicable: not applicable
  until: "{where}: until {until}: {reason}"
  follows: "follows from: {cause}"

compare:
  title: What changed
  before: "before {when}: {hosts:host}, {causes:cause}"
  after: "after {when}: {hosts:host}, {causes:cause}"
  same: Nothing new, nothing fixed.
  function: "{name}: {before} before, {after} now; {detail}"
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
  not_checked: "failed before and can no longer be checked: {kinds}"
  value: ["changed: {change} on {hosts}", "changed: {change}"]
  more_values: … and {n:more value} in comparison.json
  hosts_added: "only in the later run: {hosts}"
  hosts_removed: "only in the earlier run: {hosts}"
  collection_state: ["{state} this time: {hosts}: {reason}", "{state} this time: {hosts}"]
  checks_added: "{n:check} only in the later run: {checks}"
  checks_removed: "{n:check} only in the earlier run: {checks}"
  threshold: "threshold changed: {change}"
  secrets: passwords and other secrets cannot be compared
  because: ["Caused by: {cause}", No known cause]

past:
  title: Earlier
  before: from {when}
  after: to {when}
  reach: ZooKeeper's files on {host} reach back to {oldest}
  reach_at_least: ZooKeeper's files on {host} reach back at least to {oldest}
  perhaps: "perhaps (one of {n} writes to that object): {change}"
  unbound: the port of {vm} is no longer bound to a host
  unbound_or_shelved: the port of {vm} is no longer bound to a host; without a response from Nova, it is unknown whether it was shelved
  compared: Only the virtual topology was compared, not the hosts. {reach}.
  no_history:
    - "the past is not known: {why}"
    - the past is not known, because no ZooKeeper server's files were read. That needs such a host in the run, and usually --become
  beyond_files: the topology at {when} is not known. The oldest possible time is {oldest}, and the newest {newest}
  beyond_snapshot: the topology at {when} is not known. {reach}, but this topology snapshot holds only the changes from {oldest} to {newest}
  source: From {since} to {until}, the changes come from ZooKeeper's log on {host}. Before that, only each object's last write is known.
  last_known: NSDB could not be read, so the affected VMs are taken from ZooKeeper's files on {host}, as of {until}. That state is unconfirmed
  fix: Until {time}, {former}.
  at: at {when}
  absent: "{port} did not exist yet"
  still: the topology let {traffic} pass, and it still does
  ended: "the topology let {traffic} pass. Since then, {change}"
  none_lost: ["all of this VM's simulated traffic that passed then ({n}) still passes", "none of this VM's simulated traffic passed"]
  blocked: the topology did not let {traffic} pass

connections:
  title: Connections
  lost: "{sources} can no longer reach {destinations} on {services}"
  gained: "{sources} can now reach {destinations} on {services}"
  lost_paths: "connections from {sources} to {destinations} on {services} now fail on some paths"
  gained_paths: "connections from {sources} to {destinations} on {services} now pass on all paths"
  lost_some: "some of the connections from {sources} to {destinations} on {services} are lost"
  gained_some: "some connections from {sources} to {destinations} on {services} are new"
  others: likewise for other connections
  fix: >-
    Undo the changes that were not intended. To accept all that were made through Neutron, add
    `-e midonet_accept_neutron_changes=true`.
  unattributed: "no changed object was found: {reason}"
  without_tables: "The report shows who is affected by {n:more change}:"
  more_changes: "… and {n} more: {statuses}"
  more_rows: "… and {n:more row} in the report: {statuses}"
  more_names: "and {n} more"
  other_rows: "{n:more row}"
  by_neutron: made through Neutron
  details: Details
  object: "ID of the changed object:"
  example: "For example: {example}"
  partly: A row that says "partly" holds only for some combinations of its sources, destinations and services.
  scope: >-
    Connections were simulated in the virtual topology, and no packet was sent. If several objects on a connection's path have changed,
    it is listed under the most likely one.
  unknown: "whether {sources} can reach {destinations} on {services} can no longer be simulated"
  and_more: ["{some} and {n} more", "{some}"]
  waived: "waived until {until}: {reason}"
  same: No VM has lost or gained a connection.
  same_as_far: In the virtual topology, none of the connections that were compared has changed.
  accepted: "accepted: it was changed through Neutron"
  not_computed: "connections were not compared: {reason}"
  contradicted: "not all connections were compared: two computations disagree about {example}; please report this as a bug"
  cut_before: "not all connections were compared: in the earlier run, {reason}"
  cut_after: "not all connections were compared: in the later run, {reason}"
  host_failed: the agent on {host} is no longer alive
  all_lost: "all connections of {sources} are lost: {reason}"
  verdict: "{n:change} affected connections since {when}"
  added_vms: "VMs whose port has become active: {vms}"
  removed_vms: "VMs whose port is gone or no longer active: {vms}"
  not_simulated: "not simulated: some connections of {n:sender}; reachability_info lists them"
  not_simulated_in_bound: "not simulated: some connections of {n:sender} that the changes can affect; reachability_info lists all"
  unaddressed: "not simulated: {n:VM} without a known IPv4 address"
  no_topology_at_all: "connections were not compared: neither run read the rules of the virtual topology"
  no_topology_before: "connections were not compared: the earlier run did not read the rules of the virtual topology"
  no_topology_after: "connections were not compared: the later run did not read the rules of the virtual topology"

drawing:
  no_project: without a project
  partial: Only a part of the topology was read. The project may have more VMs, networks and routers than are drawn.
  network: network
  router: router
  balancer: load balancer
  vm: VM
  port: port without a VM
  floating: floating IP
  fail: broken
  excerpt: "{project}, partial view"
  whole: "The whole network: {project}"
  "off": disabled or not running
  foreign: another project's, upstream or shared
  port_id: "port {id}"
  interface: ["{address} on {device}", "link to {device}"]
  vip: ["balances {address} to {members}", "balances {address} to no member"]
  down: "{what} (down)"
  also_on: "also on {network}"
  disabled: disabled
  inactive: port inactive
  unbound: not bound to a host
  cause: "cause {n}"
  possible_cause: "possible cause {n}"
  affected: "affected by cause {n}"
  unloadable: a chain or group that it needs is missing
  agent_down: "agent on {host} is down"
  unused_floating: "Floating IPs that are not associated: {addresses}"
  more: ["and {n} more, {marked} of them marked", "and {n} more"]

# The first column of a change's table.
connection_effect:
  lost: lost
  opened: exposed
  unknown: unknown
  gained: gained
  suppressed: accepted
  lost_paths: lost on some paths
  opened_paths: exposed on all paths
  gained_paths: gained on all paths
  partly: partly {effect}
  waived: "{effect}, waived"
  accepted: "{effect}, accepted"

change_count:
  lost: "{n:change} cut connections"
  opened: "{n:change} opened access from outside"
  unknown: "{n:change} with unknown effects"
  gained: "{n:change} allowed new connections"
  suppressed: "{n:change} accepted"

matrix:
  title: Who can reach whom
  date: "Topology of {date}"
  find: Search for a project, VM or address
  loading: Loading. This page needs JavaScript; matrix.csv has the same connections.
  scope: >-
    Computed from the virtual topology for IPv4, each request with its reply. No packet was sent, and neither hosts nor VMs were
    checked: troubleshoot and locate do that. The files also have fragments and all types of ICMP.
  back: ← Back to the whole cloud
  transit: "transit {id}"
  incomplete: Not everything could be simulated, so more may pass than is listed
  assumed_up: "Computed as if these were up: {outages}"
  real_state: "More may pass once these are up: {outages}"
  uplinks_down: uplinks ({names})
  agents_down: agents ({names})
  sessions_down: BGP sessions ({names})
  vpns_down: VPNs ({names})
  ports_down: inactive ports ({names})
  no_uplink: no router has a bound uplink, so traffic from the internet was not simulated
  unbound: "not bound to a host, and so left out: {names}"
  malformed: "malformed objects: {names}"
  unread: "not read in full: {names}"
  some_unknown: some connections were not simulated
  unknown: "not simulated: some connections of {sources}, because {reason}"

exposure:
  title: Open to the internet
  complete: ["The internet can reach {n} of {total:VM}.", The internet cannot reach any VM over IPv4.]
  incomplete: ["The internet can reach at least {n} of {total:simulated VM}.", It is unknown whether the internet can reach any VM.]
  all_ports: all {protocol} ports
  service: service
  public: open to anyone
  restricted: restricted
  restriction: Restricted means only from some addresses, or without a reply.
  devices: The internet reaches {n} of the routers and service ports.
  all: List all addresses

# For matrix.js, which fills in only {n}.
matrix_view:
  grid: Allowed connections
  from: from ↓
  to: to →
  internet: Internet
  vms: "{n} VMs"
  of_vms: "of {n}"
  other_vms: "{n} other VMs"
  other_projects: "{n} other projects"
  more_services: "+{n} more"
  short_services: {tcp: all tcp, udp: all udp, sctp: all sctp, other protocols: others}
  closed: blocked
  unknown: unknown
  states:
    exposed: open to the internet
    direct: open at a fixed IP
    indirect: open only at a public or virtual IP
    closed: blocked
    unknown: not fully simulated, so it may be open
  counts: A number counts the column's VMs that can be reached or, under Internet, the row's VMs that can get out.
  groups: A row of several VMs shows what at least one of them reaches.
  limited: A service with * works only for some addresses, client ports or paths, or gets no reply.
  uncertain: A cell with +? was not fully simulated, so more may be open.
  swipe: Scroll sideways for more columns.
  choose_cell: Choose a cell for details.
  between: "Connections ({n})"
  open: "Open to the internet ({n})"
  incoming: "Who reaches it ({n})"
  outgoing: "Whom it reaches ({n})"
  projects: "Projects ({n})"
  found: "VMs, networks and routers ({n})"
  more: "and {n} more"
  alike: "and {n} more with the same services"
  unlike: "and {n} more that differ"
  broken: "{n} broken"
  nothing: None found.
  nothing_known: None in what could be read and simulated; see the note at the top.
  filter: Filter by name, address or tcp/22
  choose_service: Choose a service for its trace command. A plain tcp or udp means all ports.
  any_address: any address
  on_some_paths: "on some paths:"
  without_reply: "arrives without a reply:"
  not_simulated: "Not simulated from here:"
  no_sender: This port is not bound or has no known IPv4 address, so what it reaches was not computed.
  failed: "This view could not be shown; matrix.csv has the same connections."
  owner: owner
  vm_id: VM ID
  port: port ID
  other_port: other port
  addresses: addresses
  state: state

changes:
  new: New causes
  still: Not fixed
  gone: Fixed
  unsure: No longer seen, but not fully checked
  appeared: New failures and warnings
  worse: Worse than before
  not_checked: Could not be checked again
  better: Better than before
  cleared: No longer failing
  settings: Other changed values

# Words for the names of fields in NSDB, or for parts of these names. Other names only lose their underscores and a final "id".
field_label:
  {admin_state_up: admin state, enable_dhcp: DHCP, enable_snat: SNAT, port_security_enabled: port security, interface_name: interface,
   ip_addr_ports: members, port_range_min: first port, port_range_max: last port, dst: destination, src: source, addr: address,
   as: AS, bgp: BGP, cidr: CIDR, dhcp: DHCP, dns: DNS, ip: IP, ips: IPs, mac: MAC, mtu: MTU, vlan: VLAN}

# What a link, file system or port is used for: {used_for:words} in a check.
# How the format "words" writes what something is used for, and the state of a BGP session.
terms:
  idle_admin: idle after a shutdown
  idle_max_prefixes: idle at the prefix limit
  open_confirm: OpenConfirm
  open_sent: OpenSent
  agent: the agent's data
  cassandra: Cassandra
  default_route: the default route
  trunk: a VLAN trunk
  gateway: the gateway
  minion: the agent's flow state
  vm: a VM
  log: logs
  system: the system
  tunnel: tunnels
  uplink: the uplink
  zookeeper: ZooKeeper
  zookeeper_election: ZooKeeper elections
  nova: Nova's metadata API
  cassandra_gossip: Cassandra's gossip
  zookeeper_peers: ZooKeeper replication
