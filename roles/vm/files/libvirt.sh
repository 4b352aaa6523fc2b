# shellcheck shell=sh
# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
#
# vm.libvirt: Chosen fields of libvirt's domains, from its files. The daemon may hang, and querying it may start it.
#
# shellcheck disable=SC2154  # variables come from other parts of the script

find_service libvirt
definitions=$service_root/etc/libvirt/qemu
logs=$service_root/var/log/libvirt/qemu
statuses=$service_root/run/libvirt/qemu
[ -d "$service_root/run/libvirt" ] || statuses=$service_root/var/run/libvirt/qemu

require_readable() {
  [ -e "$1" ] && [ ! -r "$1" ] || return 0
  echo "$1: Permission denied" >&2
  exit 1
}

for place in "${definitions%/*}" "$definitions" "${statuses%/*}" "$statuses"; do
  require_readable "$place"
done
if [ ! -d "$definitions" ] && [ ! -d "$statuses" ]; then
  echo '{"installed":false}'
  exit 0
fi

# list_domains KIND DIRECTORY
list_domains() {
  for file in "$2"/*.xml; do
    [ ! -f "$file" ] || printf '%s %s\n' "$1" "${file##*/}"
  done
}

# Only its log shows why a domain ended.
set --
for file in "$statuses"/*.xml "$definitions"/*.xml; do
  require_readable "$file"
  name=${file##*/}
  [ -f "$statuses/$name" ] || [ ! -f "$logs/${name%.xml}.log" ] || set -- "$@" "$logs/${name%.xml}.log"
done

{
  libvirtd --version || virtqemud --version
  list_domains status "$statuses"
  list_domains definition "$definitions"
  ps -e -ww -o pid= -o stat= -o args= || ps -o pid,stat,args
  grep -H 1 /sys/class/net/tap*/carrier
  grep -a -H -E '^[0-9: .+-]*(starting up|shutting down)|: terminating on signal ' /dev/null "$@"
} 2>/dev/null | awk -v statuses="$statuses" -v definitions="$definitions" -v logs="$logs" -v now="$(date +%s)" "$(include libvirt.awk)"
