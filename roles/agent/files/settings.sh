# shellcheck shell=sh
# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
#
# agent.settings: The effective settings from NSDB.
#
# shellcheck disable=SC2154  # variables come from other parts of the script

find_service 'agent cluster'
export service_root
[ -n "$service_root" ] || command -v mn-conf >/dev/null 2>&1 || exit 127
id_file=
for file in /etc/midolman/host_uuid.properties /etc/midonet_host_id.properties; do
  [ ! -s "$service_root$file" ] || id_file=$file
done
if [ -z "$id_file" ]; then
  require_room_for mn-conf || exit
  section default
  in_service 'agent cluster' mn-conf dump -t default | grep -v _description
  exit
fi
section local
run_python "$(include read_settings.py)" "$id_file"
# With 75 no server responds, and mn-conf would only wait for one.
case $? in 0 | 75) exit 0 ;; esac
require_room_for mn-conf || exit
in_service 'agent cluster' mn-conf dump -h local | grep -v _description
