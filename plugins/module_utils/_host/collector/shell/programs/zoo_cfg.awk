# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
#
# Read zoo.cfg and its dynamic file as Java properties, and print settings; see zookeeper_setting in servers.sh.
#   file    zoo.cfg
#   root    the root directory of the server's container, or empty
#   wanted  a pattern for the names

function read_properties(path,    line, start) {
  while ((getline line < path) > 0) {
    gsub(/^[ \t]+|\r$/, "", line)
    if (start == "" && line ~ /^[#!]/) continue
    line = start line
    start = sub(/\\$/, "", line) ? line : ""
    gsub(/\\|[ \t]+$/, "", line)
    if (start == "" && match(line, /[ \t]*[=:][ \t]*|[ \t]+/)) setting[substr(line, 1, RSTART - 1)] = substr(line, RSTART + RLENGTH)
  }
}

# Since 3.5 the port can follow the first ";" in the server's own line. A second ";" is followed by the TLS port.
function port_of_server(    name, server, id, endpoints) {
  for (name in setting) if (name ~ /^server[.]/ && setting[name] ~ /;/) server = setting[name]
  getline id < (root setting["dataDir"] "/myid")
  if (("server." (id + 0)) in setting) server = setting["server." (id + 0)]
  split(server, endpoints, ";")
  sub(/.*:/, "", endpoints[2])
  return endpoints[2]
}

BEGIN {
  read_properties(file)
  if (setting["dynamicConfigFile"] != "") read_properties(root setting["dynamicConfigFile"])
  if (setting["clientPort"] == "") setting["clientPort"] = port_of_server()
  for (name in setting) if (name ~ "^" wanted "$") print setting[name]
}
