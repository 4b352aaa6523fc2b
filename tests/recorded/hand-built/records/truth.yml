---
# The fields are described in ../../agent-5.6.0/records/truth.yml.

static-healthy-idle:
  truth: healthy, and idle for two minutes, so that no table knows a VM
  exit: 0
  says: [Healthy]
static-healthy-pings:
  truth: healthy; web1 pings web2 on its own network, and only the flows show their addresses
  exit: 0
  functions: {tunnels: seen_working}
static-arp-dropped:
  truth: the filter towards the idle db1 accepts replies and tcp/22, and drops the rest, which includes ARP
  exit: 2
  causes: [topology.promises]
  affected: [tap-db1]
  says: [cannot resolve 10.40.2.1, add rule pos 3 ethertype 2054 type accept]
static-reverse-snat-deleted:
  truth: the router's reverse SNAT rule was deleted while all VMs were idle
  exit: 2
  causes: [topology.promises]
  affected: [tap-db1, tap-web1, tap-web2]
  says: [no rev_snat rule translates the reply back, type rev_snat action accept]
  never: [10.40.1.254]
static-trace-given:
  truth: db1 admits only tcp/22, and no table knows the address of either VM
  playbook: trace
  vars: {midonet_from: 10.40.1.11@tap-web1, midonet_to: 10.40.2.11@tap-db1, midonet_service: tcp/80}
  exit: 2
  says: [assumed to have this address, rule 4 of chain to-db1]
static-vip-disabled:
  truth: a VIP was disabled, and its connections fail
  exit: 0
  says: [the VIP 203.0.113.30:80 is administratively down]
static-2015.06-no-ports:
  truth: DNAT to a range without ports refuses TCP, DHCP without a gateway gives no lease, and there is no Cassandra
  exit: 2
  causes: [agent.log.errors compute1, agent.log.errors gw1]
  says: [2 similar warnings, a DNAT rule of router core has several addresses and no ports]
