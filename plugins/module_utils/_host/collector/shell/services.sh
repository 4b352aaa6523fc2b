# shellcheck shell=sh
# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
#
# Reach the files, namespaces and tools of a service, on the host or in its container.
#
# shellcheck disable=SC2154  # variables come from other parts of the script

#:: c_services
# The functions are kept as text, because an undo script outlives the collector and must find the service again.
c_services="$(include programs/services.sh)"
eval "$c_services"

c_find_midonet() {
  find_service 'agent cluster'
}

#:: find_service
# Naming a section adds it to the script.
: c_services

#:: in_service
: c_services

#:: service_has
# service_has SERVICES TOOL: test whether in_service can run the tool.
service_has() {
  find_service "$1"
  if [ -n "$service_entry" ]
  then in_service "$1" sh -c "command -v $2" >/dev/null
  else command -v "$2" >/dev/null
  fi
}

#:: list_containers
# list_containers: print "PID COMMAND" for each service in a container. COMMAND is how an operator runs a tool there.
list_containers() {
  for c_name in agent cluster cassandra zookeeper; do
    find_service "$c_name"
    [ -n "$service_pid" ] || continue
    c_text=$(sed -n -E 's/libpod/podman/g; s#.*/(docker|podman)[-/]([0-9a-f]{12})[0-9a-f]{52}.*#\1 exec \2#p' "/proc/$service_pid/cgroup")
    command -v "${c_text%% *}" >/dev/null || c_text=$service_entry
    [ -z "$c_text" ] || echo "$service_pid ${c_text%%"$nl"*}"
  done
}
