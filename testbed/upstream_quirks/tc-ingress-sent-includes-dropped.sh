#!/bin/sh
# In `tc -s qdisc` (iproute2 6.1.0), "Sent" of an ingress discipline includes the packets that its filters dropped. For a root discipline it
# does not. A loss computed as dropped / (sent + dropped) therefore never exceeds one half on ingress.
# Seen, with Linux 6.1 and 7.3, for three packets of which none got through: "3 pkt (dropped 3" on ingress, "0 pkt (dropped 3" on the root.
set -eu
here=$(mktemp -d)
trap 'rm -rf "$here"' EXIT
cd "$here"
apt-get -qq -o APT::Sandbox::User=root download iproute2=6.1.0-3 libbpf1 libelf1 libmnl0 busybox-static
for package in *.deb; do dpkg-deb -x "$package" .; done
LD_LIBRARY_PATH=$(echo "$here"/usr/lib/*-linux-gnu)
export LD_LIBRARY_PATH
unshare --map-root-user --net sh -eu <<'SHELL'
bin/ip link set lo up
send() { if bin/busybox ping -c 3 -i 0.1 -W 1 127.0.0.1 >/dev/null 2>&1; then exit 1; fi; }
sbin/tc qdisc add dev lo ingress
sbin/tc filter add dev lo parent ffff: bpf bytecode '1,6 0 0 2' direct-action
send
sbin/tc -s qdisc show dev lo ingress | grep ' 3 pkt (dropped 3,'
sbin/tc qdisc del dev lo ingress
sbin/tc qdisc add dev lo root pfifo limit 0
send
sbin/tc -s qdisc show dev lo root | grep -E ' 0 pkt \(dropped [1-3],'
SHELL
