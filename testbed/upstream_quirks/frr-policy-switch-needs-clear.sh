#!/bin/sh
# Switching `bgp ebgp-requires-policy` in FRR 8.4.4 changes the summary at once, but no route of a session that is up. After the usual
# cure for "(Policy)" the session looks well and still brings nothing, until it is cleared.
# Seen: "(Policy)", then 0 prefixes ten seconds after `no bgp ebgp-requires-policy`, then 1 after `clear ip bgp * soft`.
set -eu
here=$(mktemp -d)
trap 'kill $(cat "$here"/*/pid 2>/dev/null) 2>/dev/null; rm -rf "$here"' EXIT
cd "$here"
apt-get -qq -o APT::Sandbox::User=root download frr=8.4.4-1.1~deb12u2 libyang2 libjson-c5 libcap2
for package in *.deb; do dpkg-deb -x "$package" .; done
for router in 1 2; do
  mkdir "$router"
  cat >"$router/bgpd.conf" <<CONFIGURATION
router bgp 6500$router
 bgp router-id 192.0.2.$router
 neighbor 127.0.0.$((3 - router)) remote-as external
 neighbor 127.0.0.$((3 - router)) update-source 127.0.0.$router
 neighbor 127.0.0.$((3 - router)) timers connect 1
 neighbor 127.0.0.$((3 - router)) disable-connected-check
CONFIGURATION
done
echo " neighbor 127.0.0.1 passive" >>2/bgpd.conf
printf ' neighbor 127.0.0.2 route-map NOTHING out\nroute-map NOTHING deny 10\n' >>1/bgpd.conf
cat >>2/bgpd.conf <<CONFIGURATION
 no bgp ebgp-requires-policy
 no bgp network import-check
 network 198.51.100.0/24
 neighbor 127.0.0.1 route-map HOP out
route-map HOP permit 10
 set ip next-hop 192.0.2.2
CONFIGURATION
echo "username root nopassword" >vtysh.conf
LD_LIBRARY_PATH=$(echo "$here"/usr/lib/*-linux-gnu):$(echo "$here"/usr/lib/*-linux-gnu/frr)
export LD_LIBRARY_PATH
unshare --map-root-user --net sh -eu <<'SHELL'
ip link set lo up
for router in 1 2; do
  usr/lib/frr/bgpd --daemon --skip_runas --no_kernel --listenon "127.0.0.$router" --vty_port 0 --log "file:$PWD/$router/log" \
    --config_file "$PWD/$router/bgpd.conf" --vty_socket "$PWD/$router" --pid_file "$PWD/$router/pid" --socket "$PWD/$router/zebra"
done
ask() { usr/bin/vtysh --config_dir "$PWD" --vty_socket "$PWD/1" -c "$1"; }
received() { ask "show ip bgp summary" | awk '$1 == "127.0.0.2" { print $10 }'; }
sleep 10
before=$(received)
ask "configure terminal
router bgp 65001
no bgp ebgp-requires-policy"
sleep 10
switched=$(received)
ask "clear ip bgp * soft"
sleep 3
seen="$before $switched $(received)"
echo "$seen"
[ "$seen" = "(Policy) 0 1" ] || { echo "it behaves differently now"; exit 1; }
SHELL
