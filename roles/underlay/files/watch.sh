# shellcheck shell=sh
# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
#
# underlay.watch: Sample paths, links, processes and sessions once a second, for $watch_seconds. underlay/watch.py describes the output.
# A list without entries is given as "none". Each sample_* function sets $value.
#
# shellcheck disable=SC2154  # the collector supplies the parameters, and c_now sets t
# shellcheck disable=SC2046,SC2086  # lists of words are split on purpose
# shellcheck disable=SC2329  # series calls the sample_* functions
# shellcheck disable=SC2034  # say reads patience_s

# series KIND NAME COMMAND…: sample until the time is up, and print one line for each run of equal values.
series() {
  label="$1 $2" samples=0 previous=''
  shift 2
  c_now
  while [ "$t" -lt "$end" ]; do
    at=$((t - begin))
    sleep 1 &
    "$@"
    if [ "$samples" -gt 0 ] && [ "$value" != "$previous" ]; then
      echo "$label $since $at $samples $previous"
      samples=0
    fi
    [ "$samples" -gt 0 ] || since=$at
    previous=$value samples=$((samples + 1))
    wait
    c_now
  done
  [ "$samples" = 0 ] || echo "$label $since $((t - begin)) $samples $previous"
}

sample_ping() {
  value=$(ping -n -q -c 1 -W 1 "$@" 2>&1)
  case $?:$value in
    0:*) value=up ;;
    *transmitted* | *nreachable* | *'o route'* | *'etwork is down'* | *'annot assign'* | *'nvalid argument'*) value=lost ;;
    *) value=unknown ;;
  esac
}

# The counter of carrier changes shows a flap between two samples. A link that is shut down has no readable carrier.
sample_links() {
  value=''
  for link in $watch_links; do
    carrier=0 changes=0
    read -r carrier <"/sys/class/net/$link/carrier"
    read -r changes <"/sys/class/net/$link/carrier_changes"
    value="$value $link=${carrier:-0}/${changes:-0}"
  done 2>/dev/null
}

# sample_process PID: a process that has ended stays "gone" until the next call finds its successor.
sample_process() {
  status=''
  { read -r status <"/proc/$1/stat"; } 2>/dev/null
  case ${status##*") "} in
    '' | Z*) value=gone ;;
    T*) value=stopped ;;
    *) value=up ;;
  esac
}

sample_zookeeper() {
  patience_s=1
  value=$(printf srvr | say "$@" 2>&1)
  case $?:$value in
    *'Mode: '*) value=up ;;
    *'not currently serving'*) value=not_serving ;;
    127:* | *whitelist*) value=unknown ;;
    *) value=silent ;;
  esac
}

# connections PORT…: from the kernel's tables on standard input, print the established connections from or to these ports.
connections() {
  awk -v ports="$*" "$(include connections.awk)"
}

sample_sessions() {
  value=$(cat /proc/net/tcp /proc/net/tcp6 2>/dev/null | connections $watch_zookeeper_ports)
}

sample_bgp() {
  value=$(
    {
      cat /proc/net/tcp /proc/net/tcp6
      for namespace in $(bgp_namespaces); do in_service agent ip netns exec "$namespace" cat /proc/net/tcp /proc/net/tcp6; done
    } 2>/dev/null | connections 179
  )
}

# watch_process NAME CLASS: sample the Java process with this main class, if one runs. A watchdog has the class among its arguments too.
watch_process() {
  found=$(grep -sl "$2" /proc/[0-9]*/cmdline)
  for file in $found; do
    tr '\000' '\n' <"$file" | head -n 1 | grep -q 'java$' || continue
    file=${file#/proc/}
    series process "$1" sample_process "${file%/*}"
    return
  done 2>/dev/null
}

keep_ping_passive
echo "start $(date +%s.%N)"
c_now
begin=$t end=$((t + watch_seconds * 100))
for peer in $watch_peers; do
  [ "$peer" = none ] || series ping "$peer" sample_ping -I "$watch_address" "$peer" &
done
for server in $watch_servers; do
  [ "$server" = none ] || series ping "$server" sample_ping "$server" &
done
[ "$watch_links" = none ] || series links - sample_links &
[ "$watch_zookeeper_ports" = none ] || series sessions - sample_sessions &
for group in $watch_groups; do
  case $group in
    zookeeper) series zookeeper - sample_zookeeper $(zookeeper_at) & ;;
    gateway) series bgp - sample_bgp & ;;
    cassandra) watch_process cassandra '[C]assandraDaemon' & ;;
    api) watch_process cluster '[C]lusterNode' & ;;
  esac
done
watch_process midolman 'midolman[.][M]idolman' &
wait
