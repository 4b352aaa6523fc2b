# shellcheck shell=sh
# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
#
# zookeeper.tree: The top-level znodes and those under MidoNet's root, in hexadecimal. Opens a short read-only session.
#
# shellcheck disable=SC2046  # the output of commands is split into words on purpose
# shellcheck disable=SC2059  # the format is an octal escape

# Each message has its length before it. The first opens a session of 4 s, type 8 lists children, type -11 closes the session.
bytes() {
  for byte in "$@"; do printf "\\$(printf %03o "$byte")"; done
}
set -- / /midonet /midonet/v1 /midonet/zoom
echo "asked $*"
{
  bytes 0 0 0 44 0 0 0 0 0 0 0 0 0 0 0 0 0 0 15 160 0 0 0 0 0 0 0 0 0 0 0 16 0 0 0 0 0 0 0 0 0 0 0 0 0 0 0 0
  number=0
  for path in "$@"; do
    number=$((number + 1))
    bytes 0 0 0 $((13 + ${#path})) 0 0 0 $number 0 0 0 8 0 0 0 ${#path}
    printf '%s\000' "$path"
  done
  bytes 0 0 0 8 0 0 0 $((number + 1)) 255 255 255 245
} | say $(zookeeper_at) | od -An -v -tx1
