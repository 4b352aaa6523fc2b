# A cloud for `make random-faults ARGS="--seed 7 --cloud FILE"`. The experiment breaks these hosts: never describe a cloud that is in use.

# Every host must have this name in /etc/midonet-disposable.
name: test-cloud

playbooks:
  # ansible-playbook with any prefix and options. It must be able to write to the output directory.
  command: [ip, netns, exec, management, ansible-playbook, -e, midonet_host_deadline=240]
  inventory: hosts.ini
  # The working directory.
  directory: /srv/test-cloud
  # Optional: further options for the playbook connectivity.
  connectivity_options: [-e, "midonet_external_address=203.0.113.250 midonet_external_target=100.64.9.9:80"]

# channel: behaves like `ssh -T HOST`, an 8-bit clean stream to a root /bin/sh, but does not use the host's network.
# reset (optional): restores the host when an undo fails, and ends when the host is up again.
hosts:
  compute1: {channel: [/srv/test-cloud/serial, compute1], reset: [/srv/test-cloud/reset, compute1]}
  gw1: {channel: [/srv/test-cloud/serial, gw1], reset: [/srv/test-cloud/reset, gw1]}
  upstream: {channel: [/srv/test-cloud/serial, upstream]}

# The hosts that get faults, under their names in the inventory.
draw_from: [compute1, gw1]

# Optional: patterns of units that belong to the test setup. Their processes are never drawn.
spare_units: ["vm@*"]

# Optional: a shell command that makes a drawn setting take effect. Without it, only settings that the agent reads while running can do harm.
restart_agent: systemctl restart midolman

# Optional: a shell command that removes traces of earlier draws. It runs on the drawn hosts before each fault is diagnosed.
tidy: dmesg --clear

# The experiment runs its own servers here, so the ports below must be free. Without a namespace, the host's own is used.
# An external endpoint reaches the others at their floating addresses.
endpoints:
  web1: {host: compute1, namespace: web1, address: 10.0.1.11, floating: 203.0.113.21}
  db2: {host: compute1, namespace: db2, address: 10.0.2.12}
  web2: {host: gw1, namespace: web2, address: 10.0.1.12, floating: 203.0.113.22}
  outside: {host: upstream, namespace: outside, address: 100.64.9.9, external: true}

# The default port is 80.
connections:
  # These four kinds are small TCP exchanges, and differ only in name.
  - {kind: bridged, from: web1, to: web2}
  - {kind: routed, from: web2, to: db2, port: 5432}
  - {kind: floating, from: outside, to: web1}
  - {kind: snat, from: db2, to: outside}
  - {kind: udp, from: db2, to: outside, port: 53}
  # 30 kB each way.
  - {kind: large, from: web1, to: web2}
  # A server listens, but must stay unreachable.
  - {kind: refused, from: outside, to: web1, port: 5432}
  # The offer must have the endpoint's address.
  - {kind: dhcp, from: web1}
  # 169.254.169.254 must answer with status 200.
  - {kind: metadata, from: web1}
