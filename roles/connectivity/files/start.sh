# shellcheck shell=sh
# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
#
# connectivity.start: starts the host's endpoints under a timer that ends them, and waits until they are set up.
#
# shellcheck disable=SC2016  # quoted code is expanded when it runs
# shellcheck disable=SC2154  # variables come from other parts of the script

find_python || exit
directory=/var/run/midonet-undo.$test_run.endpoints
program="$(include endpoint.py)"
observer="$(include uplink.py)"
export python program observer test_run test_patience test_endpoints test_uplinks test_target
# A TCP connection that is still closing keeps a namespace and its veth alive for minutes after its last process.
undo="for link in /sys/class/net/mdt$test_run?; do [ ! -e \$link ] || ip link delete \${link##*/} || exit; done"
undo_later "$directory" "$test_lifetime" "$undo" '
  for uplink in $test_uplinks; do
    [ "$uplink" = none ] || printf %s "$observer" | "$python" -E -S - "$uplink" "$test_target" &
  done
  for endpoint in $test_endpoints; do
    side=${endpoint%%@*}
    printf %s "$program" | "$python" -E -S - "$test_run" "$test_patience" "$endpoint" 2>"$side.errors" ||
      echo "error $side $(tail -n 1 "$side.errors")" >>"$side.ready" &
  done
  wait' || exit
for endpoint in $test_endpoints; do
  ready=$directory/${endpoint%%@*}.ready
  until [ -s "$ready" ]; do sleep 0.2 || sleep 1; done
  cat "$ready"
done
