#!/bin/sh
# `ufw insert 1 allow …` (ufw 0.36.2) does nothing if a rule denies the same traffic: it calls the new rule "existing", and exits with 0.
# The port stays closed. Without `insert 1`, the same command replaces the deny rule.
# Seen: "Skipping inserting existing rule" with only the deny rule left, then "Rules updated" with only the allow rule.
set -eu
here=$(mktemp -d)
trap 'rm -rf "$here"' EXIT
cd "$here"
apt-get -qq -o APT::Sandbox::User=root download ufw=0.36.2-1 iptables=1.8.9-2 libip4tc2 libip6tc2 libxtables12
for package in *.deb; do dpkg-deb -x "$package" .; done
cp usr/share/ufw/ufw.conf usr/share/ufw/iptables/*.rules etc/ufw
ln -s xtables-legacy-multi usr/sbin/iptables
ln -s xtables-legacy-multi usr/sbin/ip6tables
LD_LIBRARY_PATH=$(echo "$here"/usr/lib/*-linux-gnu) unshare --map-root-user --mount --net sh -eu <<'SHELL'
mount --bind usr/sbin /usr/sbin
mount -t tmpfs none /run
ufw() { PYTHONPATH=usr/lib/python3/dist-packages python3 -W ignore usr/sbin/ufw --rootdir="$PWD" --datadir="$PWD" "$@"; }
ufw deny from 192.0.2.1 to any port 4789 proto udp
ufw insert 1 allow from 192.0.2.1 to any port 4789 proto udp
ufw show added | tee inserted.txt
ufw allow from 192.0.2.1 to any port 4789 proto udp
ufw show added | tee appended.txt
SHELL
if grep -q allow inserted.txt || ! grep -q deny inserted.txt || ! grep -q allow appended.txt || grep -q deny appended.txt
then
  echo "it behaves differently now"
  exit 1
fi
