#!/usr/bin/env bash
# try_paths.sh [PATTERN]: break the path between two VMs of a running lab in one way after another, and check what `trace` answers.
# Needs four computes and two gateways, as in the default fleet. PATTERN selects cases by name.
# shellcheck disable=SC2016  # the lab's hosts expand these
cd "$(dirname "$0")/../.." || exit
pattern=${1:-.} wrong=0 records=$(mktemp -d) hush='pkill -x ping; pkill -x knock'
trap 'on compute1 "$hush"; on rtr1 "pkill -x ping"; rm -rf "$records"' EXIT

# on HOST COMMAND: there, $tap is the tap of its first VM, and `vm` runs a command inside that VM.
on() { .venv/bin/python testbed/lab/lab.py exec "$1" bash -c '. /etc/lab.env; tap=${VMS%% *}; vm() { ip netns exec vm0 "$@"; }; '"$2" </dev/null >/dev/null 2>&1; }
pings() { on compute1 "$hush; vm setsid -f ping -q -i 0.3 $*"; }
# knocks ADDRESS PORT: open a new TCP connection a few times a second.
knocks() {
  on compute1 "$hush; vm setsid -f bash -c 'printf knock >/proc/self/comm; while sleep 0.2; do timeout 0.3 bash -c \"read </dev/tcp/$1/$2\"; done'"
}
# nsdb WORDS: the command that changes the topology and waits for the agents, which read it every 2 seconds.
nsdb() { echo "/opt/lab/nsdb $*; sleep 3"; }

# try NAME EXPECTED [HOST BREAK UNDO]
try() {
  [[ $1 =~ $pattern ]] || return 0
  [ -z "$3" ] || on "$3" "$4"
  SECONDS=0
  answer=$(.venv/bin/ansible-playbook midonet.diagnostics.trace -i "/run/midonet-lab/${MIDONET_LAB:-default}/inventory.yml" \
    -e "midonet_record_dir=$records/$1 midonet_from=$from midonet_to=$to $more" </dev/null 2>&1 | awk -v RS= 'END { print }' | tr -s '\n ' ' ')
  if [[ $answer =~ $2 ]]; then result=right; else result=WRONG wrong=1; fi
  echo "$result $1 ($SECONDS s): $answer"
  [ -z "$3" ] || on "$3" "$5"
}

restore=$(nsdb restore) port='change vm_ports address=10.0.0.44' works='Packets get from|the replies leave the cloud'
fdb='bridge fdb replace fa:16:3e:00:00:2c dev tnvxlan-overlay dst'
drop='FORWARD -p udp --dport 6677 -j DROP' deaf='vm sysctl net.ipv4.icmp_echo_ignore_all' arp='vm ip neigh replace 10.0.0.44 dev eth0 lladdr'

from=10.0.0.41 to=10.0.0.44 more=midonet_probe=true
# As between real VMs, ARP comes first, so that is the packet that the flows out of the tunnels show.
on compute1 "$arp fa:16:3e:00:00:2c nud probe; sleep 1; $arp fa:16:3e:00:00:2c"
try probe "$works"
try probe-lost 'none comes out at compute4' spine1 "iptables -I $drop" 'iptables -F FORWARD'
more=
pings $to
try never-left '10.0.0.41 sends nothing|but none to' compute1 'vm iptables -I OUTPUT -j DROP' 'vm iptables -F'
try port-down 'port 10.0.0.44 of network network is administratively down' compute1 "$(nsdb "$port" state=down)" "$restore"
try port-unbound 'not bound to any host. $' compute4 "$(nsdb drop bindings 'interface=$tap')" "$restore"
try network-down 'network network is administratively down' compute1 "$(nsdb network down)" "$restore"
to=dhcp try dhcp 'gives 10.0.0.41 its address by DHCP'
try wrong-host 'to compute3, but' compute1 "$fdb 172.16.2.43" "$fdb 172.16.2.44"
try way-back 'topology delivers icmp.*Only the return path.*none comes out at compute1' spine1 "iptables -I $drop -s 172.16.2.44" 'iptables -F FORWARD'
try two-faults 'none comes out at compute4.*6677' compute4 "iptables -I ${drop/FORWARD/INPUT}; $deaf=1" "iptables -F INPUT; $deaf=0"
try no-answer 'does not answer' compute4 "$deaf=1" "$deaf=0"
# After half a minute without a packet, the VM is no longer in the MAC table.
try silent 'does not answer' compute4 "$deaf=1 net.ipv6.conf.eth0.disable_ipv6=1; sleep 35" "$deaf=0"
try rejected 'rejects them' compute4 'vm iptables -I INPUT -j REJECT' 'vm iptables -F'
try tap-filter 'before they enter the datapath' compute1 'tc qdisc add dev $tap clsact; tc filter add dev $tap ingress bpf da bytecode "1,6 0 0 2"' \
  'tc qdisc del dev $tap clsact'
try tap-down 'on compute4 is down' compute4 'ip link set $tap down' 'ip link set $tap up'
try tap-queue 'but are dropped at tap' compute1 'tc qdisc add dev $tap root pfifo limit 0' 'tc qdisc del dev $tap root'
try lossy '% of the packets from 10.0.0.41' spine1 "iptables -I $drop -d 172.16.2.44 -m statistic --mode nth --every 2 --packet 0" 'iptables -F FORWARD'
try rate-limit 'firewall of compute4 may be stopping' compute4 "iptables -I ${drop/FORWARD/INPUT} -m statistic --mode nth --every 2 --packet 0" 'iptables -F INPUT'
try stale-arp 'to the MAC address' compute1 "$arp fa:16:3e:99:99:99" "$arp fa:16:3e:00:00:2c"
try withheld 'could not be checked' compute4 'mv /usr/bin/mm-dpctl /root' 'mv /root/mm-dpctl /usr/bin'
pings -s 1400 $to
try maybe-too-large 'MTU may be too low' spine1 'iptables -I FORWARD -d 172.16.2.44 -m length --length 1300:9000 -j DROP' 'iptables -F FORWARD'
try tap-mtu 'too large for tap' compute4 'ip link set $tap mtu 1000' 'ip link set $tap mtu 65000'
more=midonet_probe=true try too-large 'large ones' spine1 'iptables -I FORWARD -d 172.16.2.44 -m length --length 1300:9000 -j DROP' 'iptables -F FORWARD'
pings $to
try undone "$works"

# Under security groups pings leave no flow.
open=$(nsdb groups $to in:any out:any)
on compute1 "/opt/lab/nsdb groups $from in:any out:any; $open"
try no-flow "$works"
try no-flow-lost 'point of loss is unknown.*leave no flow' spine1 "iptables -I $drop" 'iptables -F FORWARD'
more=midonet_capture=true
try capture-rejected 'rejects them' compute4 'vm iptables -I INPUT -j REJECT' 'vm iptables -F'
try capture "$works"
try capture-wrong-host 'to compute3, but' compute1 "$fdb 172.16.2.43" "$fdb 172.16.2.44"
try capture-lost 'none comes out at compute4' spine1 "iptables -I $drop" 'iptables -F FORWARD'
try capture-not-sent 'compute1.*6677' compute1 "iptables -I ${drop/FORWARD/OUTPUT}" 'iptables -F OUTPUT'
try capture-two-faults '% of the packets.*second fault.*none comes out at compute1' spine1 \
  "iptables -I $drop -s 172.16.2.44; iptables -I $drop -d 172.16.2.44 -m statistic --mode nth --every 3 --packet 0" 'iptables -F FORWARD'
try capture-firewall 'not delivered.*6677' compute4 "iptables -I ${drop/FORWARD/INPUT}" 'iptables -F INPUT'
refused='no rule in the security groups of port 10.0.0.44' web=$(nsdb groups $to in:tcp/80 out:any)
more=midonet_service=icmp try group-icmp "$refused" compute1 "$web" "$open"
more=midonet_capture=true try group-icmp-capture "$refused" compute1 "$web" "$open"
more=
on compute1 'vm ip addr add 10.0.0.99/32 dev eth0'
pings -I 10.0.0.99 $to
try spoofed 'with the address 10.0.0.99'
on compute1 'vm ip addr del 10.0.0.99/32 dev eth0'
on compute4 'vm /usr/sbin/sshd -o PidFile=/run/vm-sshd.pid'
knocks $to 22
more=midonet_service=tcp/22
try group-tcp-allowed "$works" compute1 "$(nsdb groups $to in:tcp/22)" "$open"
try group-tcp "$refused.*has a drop flow" compute1 "$web" "$open"
ssh="/opt/lab/nsdb groups $to in:tcp/22"
try rule-lost 'in Neutron.*has a drop flow' compute1 "$ssh; $(nsdb lose $to in:tcp/22)" "$open"
try agent-drops 'lets tcp/22 through, so the agent does not follow' compute1 "$ssh; $(nsdb stale $to in:tcp/80)" "$open"
try agent-forwards 'does not follow.*forwards these packets' compute1 "/opt/lab/nsdb groups $to; $(nsdb stale $to in:tcp/22)" "$open"
on compute4 'kill $(cat /run/vm-sshd.pid)'
on compute1 "$hush; $restore"

for host in rtr1 gw1 gw2 compute1; do on $host '/opt/lab/service outside start'; done
to=external more=
on compute1 'vm setsid -f ping -q -i 0.3 192.0.2.1'
try out "$works"
try out-source-nat "$works" compute1 "$(nsdb unfloat $from)" "$restore"
more=midonet_capture=true try capture-source-nat "$works" compute1 "$(nsdb unfloat $from)" "$restore"
try out-other-way-back "$works" rtr1 'ip route add 198.51.100.41 via 203.0.113.32' 'ip route del 198.51.100.41'
try out-lost 'none comes out at gw1' gw1 "iptables -I ${drop/FORWARD/INPUT}" 'iptables -F INPUT'
more=midonet_capture=true try out-upstream 'No packet from an external host.*at the uplink' rtr1 'iptables -I INPUT -p icmp -j DROP' 'iptables -F INPUT'
on compute1 "bridge fdb del fa:16:3e:00:00:1f dev tnvxlan-overlay"
# Only 5.x lists the routes of the edge router.
on api1 '[ $GENERATION = legacy ]' || try out-no-route 'has no route' rtr1 '/opt/lab/service frr stop; sleep 15' '/opt/lab/service frr start; sleep 20'
on compute1 '/opt/lab/service outside start'
try out-uplink 'uplink eth2 of gw1' gw1 'ip link set eth2 down' 'ip link set eth2 up; sleep 15'
from=192.0.2.1 to=198.51.100.41
on compute1 'pkill -x ping'
on rtr1 "setsid -f ping -q -i 0.3 -I $from $to"
try in-not-announced 'no gateway announces' rtr1 '/opt/lab/service frr stop' '/opt/lab/service frr start; sleep 20'
try in "^Packets from .* the replies leave the cloud"
exit $wrong
