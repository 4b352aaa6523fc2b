---
# The real records in tests/recorded/hand-built, as they were made.

static-healthy-idle:
  about: healthy, and idle for two minutes, so that no table knows a VM
  base: static-healthy-idle
  playbook: analyse
  truth: {outcome: healthy, causes: [], screen_says: [Healthy]}

static-healthy-pings:
  about: healthy; web1 pings web2 on its own network, and only the flows show their addresses
  base: static-healthy-pings
  playbook: analyse
  truth: {outcome: healthy, causes: [], functions: {tunnels: seen_working}}

static-arp-dropped:
  about: the filter towards the idle db1 accepts replies and tcp/22, and drops the rest, which includes ARP
  base: static-arp-dropped
  playbook: analyse
  truth:
    outcome: faults
    causes: [topology.promises@]
    affected_vms: [tap-db1]
    screen_says: [cannot resolve 10.40.2.1, add rule pos 3 ethertype 2054 type accept]

static-reverse-snat-deleted:
  about: the router's reverse SNAT rule was deleted while all VMs were idle
  base: static-reverse-snat-deleted
  playbook: analyse
  truth:
    outcome: faults
    causes: [topology.promises@]
    affected_vms: [tap-db1, tap-web1, tap-web2]
    screen_says: [no rev_snat rule translates the reply back, type rev_snat action accept]
    screen_never_says: [10.40.1.254]

static-trace-given:
  about: db1 admits only tcp/22, and no table knows the address of either VM
  base: static-trace-given
  playbook: trace
  vars: {midonet_from: 10.40.1.11@tap-web1, midonet_to: 10.40.2.11@tap-db1, midonet_service: tcp/80}
  truth: {outcome: faults, screen_says: [assumed to have this address, rule 4 of chain to-db1]}

static-vip-disabled:
  about: a VIP was disabled, and its connections fail
  base: static-vip-disabled
  playbook: analyse
  truth: {outcome: healthy, causes: [], screen_says: ['the VIP 203.0.113.30:80 is administratively down']}

static-2015.06-no-ports:
  about: DNAT to a range without ports refuses TCP, DHCP without a gateway gives no lease, and there is no Cassandra
  base: static-2015.06-no-ports
  playbook: analyse
  truth:
    outcome: faults
    causes: [agent.log.errors@compute1, agent.log.errors@gw1]
    screen_says: [2 similar warnings, a DNAT rule of router core has several addresses and no ports]
