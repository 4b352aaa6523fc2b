#!/bin/sh
# `nft list ruleset` (1.0.6) shows that an arptables rule has the target "mangle", but not which address it overwrites, or with what. Two
# rules that do different things have the same listing. Version 0.9.8 printed the options, as a comment.
# Seen for both --mangle-ip-s and --mangle-mac-s: "arp htype 1 arp hlen 6 arp plen 4 counter packets 0 bytes 0 xt target mangle".
set -eu
here=$(mktemp -d)
trap 'rm -rf "$here"' EXIT
cd "$here"
apt-get -qq -o APT::Sandbox::User=root download nftables=1.0.6-2+deb12u2 libnftables1=1.0.6-2+deb12u2 iptables=1.8.9-2 \
  libxtables12 libnftnl11 libmnl0 libjansson4 libedit2
for package in *.deb; do dpkg-deb -x "$package" .; done
LD_LIBRARY_PATH=$(echo "$here"/usr/lib/*-linux-gnu)
export LD_LIBRARY_PATH XTABLES_LIBDIR="$LD_LIBRARY_PATH/xtables"

unshare --net sh -ec '
  usr/sbin/arptables-nft -A OUTPUT -j mangle --mangle-ip-s 192.0.2.9
  usr/sbin/arptables-nft -A OUTPUT -j mangle --mangle-mac-s 02:00:00:00:00:09
  usr/sbin/nft list ruleset 2>/dev/null
' | grep counter | tee rules
if [ "$(grep -c 'xt target mangle$' rules)" != 2 ] || [ "$(sort -u rules | wc -l)" != 1 ]; then
  echo "it behaves differently now"
  exit 1
fi
