#!/bin/sh
# `tc qdisc show` (iproute2 6.1.0) does not print the burst that a tbf was given. It derives it from a time in whole microseconds, so at a high
# rate it prints less, down to nothing. The kernel keeps the real value, and passes packets that are larger than the printed one.
# Seen, with Linux 6.1 and 7.3, for burst 1600: "burst 1250b" at 10 Gbit/s and "burst 0b" at 25 Gbit/s. A ping of 1,500 bytes passes both.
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
prints() {
    sbin/tc qdisc replace dev lo root tbf rate "$1" burst 1600 latency 50ms
    sbin/tc qdisc show dev lo | grep " burst $2 "
    bin/busybox ping -c 1 -W 1 -s 1472 127.0.0.1 >/dev/null
}
prints 10gbit 1250b
prints 25gbit 0b
SHELL
