---
# A check that could show a broken function and cannot look makes the run incomplete, unless other evidence covers it.

tc-is-missing-and-filters-exist:
  about: a filter on compute1 drops the cloud's packets, and only the kernel's modules show that there is one
  base: drawn-filter-with-a-mac
  edits:
    - &no_tc {hosts: [compute1], command: [underlay.queues, underlay.filters], stdout: '', stderr: "command not found: tc\n", exit_code: 127, state: failed}
  truth: {outcome: incomplete, screen_says: [install tc (package iproute2, midonet_skip_evidence=underlay.filters]}

tc-is-missing-and-no-classifier-is-in-use:
  about: compute1 has no tc, and a classifier that is loaded but has no filter
  base: healthy-storage-vlan-and-bond
  edits:
    - *no_tc
    - {hosts: [compute1], command: underlay.kernel_modules, regex: [['^cls_.*\n', ''], ['\A', "cls_u32 24576 0 - Live 0x0000000000000000\n"]]}
  truth: {outcome: healthy, causes: []}

firewall-listing-is-refused:
  about: root may not list the firewall, as in a confined container
  base: demo-healthy
  edits:
    - {hosts: [compute1], command: underlay.firewall, stdout: '', stderr: "iptables-save: Permission denied\n", exit_code: 4, state: failed}
  truth: {outcome: incomplete, causes: [], screen_says: [midonet_skip_evidence=underlay.firewall]}

routes-are-refused-and-the-script-ends-with-0:
  about: the empty output is no empty routing table
  base: demo-healthy
  edits:
    - {hosts: [compute1], command: underlay.ip_route, stdout: '', stderr: "RTNETLINK answers: Operation not permitted\n"}
  truth: {outcome: incomplete, causes: []}

ping-is-missing:
  about: compute1 has no ping
  base: demo-healthy
  edits:
    - {hosts: [compute1], command: [underlay.ping, underlay.ping_full_size], stdout: "### 198.18.0.21\nsh: 1: ping: not found\nrc=127\n"}
  truth: {outcome: incomplete, causes: [], screen_says: [install ping (package iputils-ping]}

agent-has-no-log:
  about: the agent logs to a place that the run does not find
  base: demo-healthy
  edits:
    - {hosts: [compute1], command: agent.log, regex: [['(?s)\n.+', "\n"]], stderr: "no log: /var/log/midolman/midolman.log\n"}
  truth: {outcome: incomplete, causes: [], screen_says: [midonet_skip_evidence=agent.log]}

kernel-log-and-counters-are-refused:
  about: nothing stands in for the kernel's log
  base: demo-healthy
  edits:
    - hosts: [compute1]
      command: [underlay.kernel_log, underlay.ip_link, underlay.activity]
      stdout: ''
      stderr: "Operation not permitted\n"
      exit_code: 1
      state: failed
  truth: {outcome: incomplete, causes: [], not_checked: [underlay.kernel.messages]}

api-without-login-uses-another-zookeeper:
  about: the API host has no credentials, and its session is with a server outside the inventory
  base: nova-healthy
  edits:
    - {hosts: [192.0.2.10], command: nsdb.sessions, regex: [['\S+:2181 +users', '198.51.100.7:2181 users']]}
  truth: {outcome: incomplete, not_checked: [api.same_cloud]}

nft-is-missing-beside-legacy-iptables:
  about: compute1 has rules in nftables, which neither iptables-legacy nor any other of its programs can list
  base: healthy-storage-vlan-and-bond
  edits:
    - &no_nft {hosts: [compute1], command: underlay.firewall, regex: [['(?s)^### nft.*', "### nft\n"]], stderr: "command not found: nft\n"}
    - {hosts: [compute1], command: underlay.kernel_modules, regex: [['^nf_tables .*\n', ''], ['\A', "nf_tables 303104 7 - Live 0x0\n"]]}
  truth: {outcome: incomplete, causes: [], screen_says: [install nft (package nftables)]}

nft-is-missing-and-nftables-is-empty:
  about: the module is loaded, and no rule holds a reference to it
  base: healthy-storage-vlan-and-bond
  edits:
    - *no_nft
    - {hosts: [compute1], command: underlay.kernel_modules, regex: [['^nf_tables .*\n', ''], ['\A', "nf_tables 303104 0 - Live 0x0\n"]]}
  truth: {outcome: healthy, causes: []}

watchdog-log-is-missing-beside-a-young-agent:
  about: nothing shows whether the agent, which is 35 minutes old, keeps restarting
  base: demo-healthy
  edits:
    - &no_watchdog_log {hosts: [compute1], command: agent.watchdog_log, stdout: '', stderr: "cannot open\n", exit_code: 1, state: failed}
  truth: {outcome: incomplete, causes: [], not_checked: [agent.process.uptime]}

watchdog-log-is-missing-beside-an-old-agent:
  about: the agent has been running for five hours
  base: demo-healthy
  edits:
    - *no_watchdog_log
    - {hosts: [compute1], command: agent.processes, regex: [['^( *\d+ +\d+ +)\d\d:\d\d ', '\g<1>05:00:00 ']]}
  truth: {outcome: healthy, causes: []}

agent-starts-and-its-datapath-is-not-listed:
  about: the agent is 40 s old, and nothing shows whether it has its ports
  base: demo-healthy
  edits:
    - {hosts: [compute1], command: agent.processes, regex: [['^( *\d+ +\d+ +)\d\d:\d\d ', '\g<1>00:40 ']]}
    - {hosts: [compute1], command: overlay.datapath, failure: timeout}
  truth: {outcome: incomplete, not_checked: [agent.process.started]}

filter-drops-packets-to-servers-that-are-unknown:
  about: a rule on the interface rewrites ARP for ZooKeeper, and the agent's list of servers was not read
  base: drawn-arp-to-zookeeper-is-rewritten
  edits:
    - {hosts: [gw1], command: agent.config, failure: timeout}
  truth: {outcome: faults, not_checked: [underlay.link.filter]}

tc-cannot-dump-its-filters:
  about: the kernel refuses the listing of the filter that drops the tunnel packets, and the script ends with 0
  base: drawn-filter-with-a-mac
  edits:
    - {hosts: [compute1], command: underlay.filters, remove_lines: '^(?!###)', stderr: "RTNETLINK answers: Invalid argument\nDump terminated\n"}
  truth: {outcome: incomplete, not_checked: [underlay.link.filter]}

agent-logs-in-an-unknown-format:
  about: logback writes JSON lines, of which the host's filter passes none
  base: demo-healthy
  edits:
    - {hosts: [compute1], command: agent.log, regex: [['(?s)(### [^\n]*/midolman.log\n).*?(?=^### )', "\\g<1>...\n"]]}
  truth: {outcome: incomplete, causes: [], screen_says: [midolman.log has an unknown format]}

vtysh-is-missing:
  about: ip netns exec finds no vtysh on the gateway
  base: demo-healthy
  edits:
    - hosts: [gw1]
      command: [bgp.summary, bgp.config, bgp.sessions, bgp.routes]
      remove_lines: '^(?!###)'
      stderr: "exec of \"vtysh\" failed: No such file or directory\n"
      exit_code: 1
      state: failed
  truth: {outcome: incomplete, causes: [], screen_says: [install vtysh (package quagga or frr)]}
