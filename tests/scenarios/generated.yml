---
# Generated fleets that the fault files and healthy variants do not give by themselves: combinations, other sizes, and lost evidence.
# Unless a base has `changes`, a property also compares the causes, with their hosts, to those in the fault files.

healthy-3-hosts:
  about: the smallest healthy fleet, whose servers are agents too
  base: {hosts: 3, seed: 3}
  truth: {outcome: healthy, causes: []}

healthy-12-hosts:
  about: a healthy fleet of 12 hosts
  base: {hosts: 12, seed: 12}
  truth: {outcome: healthy, causes: []}

healthy-30-hosts:
  about: a healthy fleet that is large enough to have every decoy
  base: {hosts: 30, seed: 30}
  truth: {outcome: healthy, causes: []}

lossy-host-beside-unusual-network:
  about: a compute host loses packets, while other hosts have older cards, a rate limit and old link losses
  guards_against: an unusual value is blamed for a fault elsewhere
  base: {faults: [S11], variant: unusual-network, hosts: 14}
  truth: {outcome: faults, causes: [underlay.ping.quality@*]}

isolated-rack-beside-unusual-bonds:
  about: a rack is cut off from the others, while two hosts have unusual bonds
  guards_against: an unusual value is blamed for a fault elsewhere
  base: {faults: [C15], variant: unusual-bonds, hosts: 14}
  truth: {outcome: faults, causes: [underlay.ping.peer@*]}

stopped-zookeeper-beside-unusual-load:
  about: a ZooKeeper server is stopped, while a backup runs and a gateway is busy
  guards_against: an unusual value is blamed for a fault elsewhere
  base: {faults: [S34], variant: unusual-load, hosts: 14}
  truth: {outcome: faults, causes: [zookeeper.process@*]}

cause-outlasts-a-blind-confirmation-round:
  about: a tap is not in the datapath, and the datapath's listing times out in the confirmation round
  why: a round that cannot check a finding does not refute it
  base: {faults: [S29], hosts: 30, lose: 0.1}
  truth: {outcome: faults, causes: [overlay.datapath.bound_ports@*]}

small-mtu-explains-unpinged-pairs:
  about: one rack's router has an MTU of 1400, in a fleet so large that each host pings only a sample of its peers
  why: the one cause also explains the pairs of hosts that did not ping each other
  base: {faults: [S10], generation: legacy, hosts: 60}
  truth: {outcome: faults, causes: [underlay.mtu.path@*], most_causes: 1}

one-path-to-zookeeper-loses-pings:
  about: one ZooKeeper server answers no ping from one agent, but accepts its connections
  why: a path is lost only if pings and connections both fail
  base:
    hosts: 10
    decoys: false
    changes:
      - &pings-are-lost
        host: compute01
        command: underlay.ping_servers
        regex: [['({$zk1.address} ping statistics ---\n20 packets transmitted), 20 received, 0%', '\1, 0 received, 100%']]
  truth: {outcome: healthy}

one-path-to-zookeeper-times-out:
  about: one agent's connection to one ZooKeeper server times out, but its pings are answered
  why: a path is lost only if pings and connections both fail
  base:
    hosts: 10
    decoys: false
    changes:
      - &connection-times-out
        host: compute01
        command: nsdb.zookeeper_connect
        regex: [['({$zk1.address} 2181) open', '\1 timeout']]
  truth: {outcome: incomplete, causes: []}  # one dead path among several looks like this, and none was probed

one-path-to-zookeeper-is-lost:
  about: neither the pings nor the connection of one agent reach one ZooKeeper server
  base: {hosts: 10, decoys: false, changes: [*pings-are-lost, *connection-times-out]}
  truth: {outcome: faults}

lossy-host-with-a-stray-link-error:
  about: a compute host loses packets, and its link counts one error in 100,000 packets
  why: one error is too few to explain the loss
  base:
    hosts: 10
    decoys: false
    changes:
      - {host: compute01, set: lossy, to: true}
      - {host: compute01, set: links.underlay.rx.more_packets, to: 100000}
      - {host: compute01, set: links.underlay.rx.more_errors, to: 1}
  truth: {outcome: faults, causes: [underlay.ping.quality@*], most_causes: 1}

lossy-host-with-many-link-errors:
  about: a compute host loses packets, and its link counts 20 errors in 100,000 packets
  why: the errors explain the loss
  base:
    hosts: 10
    decoys: false
    changes:
      - {host: compute01, set: lossy, to: true}
      - {host: compute01, set: links.underlay.rx.more_packets, to: 100000}
      - {host: compute01, set: links.underlay.rx.more_errors, to: 20}
  truth: {outcome: faults, causes: [underlay.link.errors@compute01], most_causes: 1}

tunnel-errors-on-the-host-of-a-decoy:
  about: the tunnel port of compute04 has transmit errors, and the decoy that resets counters has chosen the same host
  guards_against: a fault and a decoy together make a state that no host can have
  base: {faults: [S32], generation: legacy, hosts: 14, seed: 15057}
  truth: {outcome: faults, causes: [overlay.tunnel.errors@compute04]}
