---
# MidoNet's services inside containers.

agent-in-a-container:
  about: 'the agent of compute2 runs in a container: the host has neither its package nor its files'
  guards_against: what was not seen is taken for missing
  base: lab
  edits:
    - {hosts: [compute2], command: agent.files, remove_lines: midolman}
    - {hosts: [compute2], command: agent.packages, stdout: ''}
  truth: {outcome: healthy, causes: [], warnings: []}

container-has-a-dead-session:
  about: the agent's container was entered, and has a BGP session that is down
  guards_against: a real fault in a container passes as unseen
  base: lab
  edits:
    - {hosts: [gw1], command: agent.packages, stdout: ''}
    - {hosts: [gw1], command: agent.files, remove_lines: ' /(etc|var)/'}
    - hosts: [gw1]
      command: underlay.resources
      append: |
        ### containers
        111 docker exec 0123456789ab
    - {hosts: [gw1], command: bgp.summary, regex: [['00:11:12 +2 +3', '00:11:12       Active        0']]}
    - {hosts: [gw1], command: bgp.sessions, regex: [['Established, up for .*', Active]]}
  truth: {outcome: faults, causes: [bgp.session@gw1], says: [midonet.diagnostics.bgp_info]}

container-lacks-its-bgpd:
  about: the agent's container was entered, and has no bgpd
  guards_against: a real fault in a container passes as unseen
  base: lab
  edits:
    - {hosts: [gw1], command: agent.packages, stdout: ''}
    - {hosts: [gw1], command: agent.files, remove_lines: ' /(etc|var)/'}
    - hosts: [gw1]
      command: underlay.resources
      append: |
        ### containers
        111 docker exec 0123456789ab
    - {hosts: [gw1], command: [agent.processes, bgp.namespaces], remove_lines: '/bgpd '}
    - hosts: [gw1]
      command: [bgp.summary, bgp.config, bgp.sessions, bgp.routes]
      remove_lines: ^(?!###)
      stderr: "Exiting: failed to connect to any daemons.\n"
  truth: {outcome: faults, causes: [bgp.process@gw1]}

container-lacks-its-namespace:
  about: the agent's container was entered, and has no BGP namespace
  guards_against: a real fault in a container passes as unseen
  base: lab
  edits:
    - hosts: [gw1]
      command:
        - agent.packages
        - bgp.namespaces
        - bgp.links
        - bgp.addresses
        - bgp.neighbours
        - bgp.summary
        - bgp.config
        - bgp.sessions
        - bgp.routes
      stdout: ''
    - {hosts: [gw1], command: agent.files, remove_lines: ' /(etc|var)/'}
    - hosts: [gw1]
      command: underlay.resources
      append: |
        ### containers
        111 docker exec 0123456789ab
    - {hosts: [gw1], command: agent.processes, remove_lines: '/bgpd '}
  truth: {outcome: faults, causes: [bgp.namespace@gw1], says: [docker exec 0123456789ab ip netns list]}

everything-runs-in-containers:
  about: 'agents, cluster, ZooKeeper and Cassandra run in containers on the network of their hosts: the hosts have no packages, files or tools of theirs, and do not see the names of the BGP namespaces'
  why: no cause and no warning; what cannot be seen is not checked
  guards_against: a service in a container is looked for on its host
  source: midonet-docker; midonet-ansible-docker
  base: lab
  edits:
    - hosts: [compute1, compute2, compute3, compute4, compute5, compute6, gw1, gw2, api1]
      command: agent.packages
      stdout: ''
      stderr: |
        dpkg-query: no packages found matching midolman*
        dpkg-query: no packages found matching midonet*
        dpkg-query: no packages found matching python-midonetclient*
    - hosts: [compute1, compute2, compute3, compute4, compute5, compute6, gw1, gw2, api1, cas1, cas2, zk1, zk2, zk3]
      command: agent.files
      remove_lines: ' /(etc|var)/'
    - hosts: [compute1, compute2, compute3, compute4, compute5, compute6, gw1, gw2, api1]
      command: agent.settings
      stdout: ''
      exit_code: 127
      state: failed
    - hosts: [cas1, cas2]
      command: cassandra.nodetool_status
      stdout: ''
      stderr: "sh: 1: nodetool: not found\n"
      exit_code: 127
      state: failed
    - hosts: [cas1, cas2]
      command: cassandra.nodetool_details
      stdout: ''
      stderr: "command not found: nodetool\n"
      exit_code: 127
      state: failed
    - hosts: [gw1, gw2]
      command: [bgp.namespaces, bgp.links, bgp.addresses, bgp.neighbours, bgp.summary, bgp.config, bgp.sessions, bgp.routes]
      stdout: ''
    - {hosts: [gw1, gw2], command: bgp.log, remove_lines: ^###}
  truth: {outcome: incomplete, not_checked: [cassandra.ring], causes: [], warnings: []}
