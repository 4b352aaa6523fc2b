#!/bin/sh
# FRR 8.4.4 shows a BGP session as established in `show bgp ipv6 unicast summary json` although the peer never agreed to exchange IPv6
# routes. The text output says NoNeg. Monitoring that reads the JSON stays green while no IPv6 route can arrive.
# Seen: "NoNeg" in both columns of the text; "state":"Established","peerState":"OK","pfxRcd":0 in the JSON.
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
 no bgp ebgp-requires-policy
 neighbor 127.0.0.$((3 - router)) remote-as external
 neighbor 127.0.0.$((3 - router)) update-source 127.0.0.$router
 neighbor 127.0.0.$((3 - router)) timers connect 1
 neighbor 127.0.0.$((3 - router)) disable-connected-check
CONFIGURATION
done
echo " neighbor 127.0.0.1 passive" >>2/bgpd.conf
cat >>1/bgpd.conf <<CONFIGURATION
 address-family ipv6 unicast
  neighbor 127.0.0.2 activate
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
tries=0
until ask "show bgp ipv6 unicast summary" | grep ' NoNeg ' || [ "$((tries += 1))" -gt 30 ]; do sleep 0.5; done
ask "show bgp ipv6 unicast summary json" >summary.json
SHELL
python3 - <<'PYTHON'
import json

with open("summary.json") as file:
    peer = json.load(file)["peers"]["127.0.0.2"]
seen = {name: peer[name] for name in ("state", "peerState", "pfxRcd")}
print(seen)
assert seen == {"state": "Established", "peerState": "OK", "pfxRcd": 0}, "it behaves differently now"
PYTHON
