#!/bin/sh
# `ip rule` lists the table local before main, but Linux looks both up as one table until the first rule is added. A longer prefix in main
# then beats a route in local. After any rule has been added, even one that was deleted again, local wins. The listings are the same.
# Seen, with iproute2 6.1.0 and Linux 7.2 and 7.3: "198.18.0.21 dev eth2" before, and "local 198.18.0.21 dev lo" after.
set -eu
here=$(mktemp -d)
trap 'rm -rf "$here"' EXIT
cd "$here"
apt-get -qq -o APT::Sandbox::User=root download iproute2=6.1.0-3 libbpf1 libelf1 libmnl0
for package in *.deb; do dpkg-deb -x "$package" .; done
LD_LIBRARY_PATH=$(echo "$here"/usr/lib/*-linux-gnu)
export LD_LIBRARY_PATH
unshare --map-root-user --net sh -eu <<'SHELL'
listings() { bin/ip -4 rule show; bin/ip -4 route show table all | sort; }
bin/ip link set lo up
bin/ip link add name eth2 up type veth peer name peer
bin/ip link set peer up
bin/ip address add 198.18.0.11/24 dev eth2
bin/ip route add local 198.16.0.0/12 dev eth2
before=$(listings)
bin/ip route get 198.18.0.21 | grep '^198.18.0.21 dev eth2'
bin/ip rule add pref 100 to 203.0.113.1 nop
bin/ip rule del pref 100
bin/ip route get 198.18.0.21 | grep '^local 198.18.0.21 dev lo'
[ "$before" = "$(listings)" ]
SHELL
