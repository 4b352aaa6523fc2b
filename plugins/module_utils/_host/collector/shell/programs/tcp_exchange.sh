# shellcheck shell=bash
# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
#
# Arguments: HOST PORT SECONDS. Send standard input to the port and print the reply, whose first byte may take SECONDS. Exits with 1 if
# there is none.

trap "" PIPE
exec 3<>"/dev/tcp/$1/$2" || exit 1
cat >&3
wait=$3 code=1 dd=$(command -v dd)
while IFS= read -r -d "" -n 1 -t "$wait" byte <&3; do
  if [ -n "$byte" ]; then printf %s "$byte"; else printf "\\000"; fi
  # Read available data in bulk: a long list would take minutes byte by byte.
  [ -z "$dd" ] || ! read -t 0 <&3 || dd bs=65536 count=1 2>/dev/null <&3
  wait=1 code=0
done
exit "$code"
