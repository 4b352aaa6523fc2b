# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
#
# Read zoo.cfg and print the plain client port, if one is set; see zookeeper_port in servers.sh.
#   root  the root directory of the server's container, or empty

function remember(line) {
  gsub(/[ \t\r]/, "", line)
  if (split(line, pair, "=") != 2) return
  setting[pair[1]] = pair[2]
  if (pair[1] ~ /^server[.]/ && pair[2] ~ /;/) any_server = pair[2]
}

{ remember($0) }

END {
  file = root setting["dynamicConfigFile"]
  if (file != root) while ((getline text < file) > 0) remember(text)
  file = root setting["dataDir"] "/myid"
  getline id < file
  server = setting["server." (id + 0)]
  split(server == "" ? any_server : server, endpoints, ";")
  port = setting["clientPort"] == "" ? endpoints[2] : setting["clientPort"]
  sub(/.*:/, "", port)
  if (port ~ /^[0-9]+$/) print port
}
