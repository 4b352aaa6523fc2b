# shellcheck shell=sh
# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
#
# nsdb.remote_probes: For each SERVICE@ADDRESS:PORT, send the service's test request, and print whether the reply shows that it serves.
#
# shellcheck disable=SC2034,SC2154  # variables are shared with the collector

c_network
[ "$net" != none ] || not_installed nc || exit
patience_s=4
for target in $remote_probes; do
  case $target in
    zookeeper@*) request=srvr reply='^Mode: (leader|follower|observer|standalone)' ;;
    cassandra@*) request='\0004\0000\0000\0000\0005\0000\0000\0000\0000' reply='CQL_VERSION|protocol version' ;;
    api@*) request='GET /midonet-api/ HTTP/1.0\r\nHost: localhost\r\nAccept: */*\r\n\r\n' reply='^HTTP/[0-9.]+ 401|vnd[.]org[.]midonet[.]Application' ;;
  esac
  server=${target#*@}
  if printf %b "$request" | say "${server%:*}" "${server##*:}" 2>/dev/null | tr -d '\000' | grep -E "$reply" >/dev/null
  then echo "$target served"
  else echo "$target failed"
  fi
done
