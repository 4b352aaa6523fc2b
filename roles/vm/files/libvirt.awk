# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
#
# Print a line of JSON for each domain, and a last one about libvirt (see vm/libvirt.py). The input comes from libvirt.sh.
# The XML can hold passwords and names users, so only the fields named here are printed.

function quoted(text) {
  if (text == "") return "null"
  gsub(/&lt;/, "<", text)
  gsub(/&gt;/, ">", text)
  gsub(/&quot;/, "\"", text)
  gsub(/&apos;/, "'", text)
  gsub(/&amp;/, "\\&", text)
  gsub(/[\001-\037]/, " ", text)
  text = substr(text, 1, 1024)
  gsub(/["\\]/, "\\\\&", text)
  return "\"" text "\""
}

function field(key, text) {
  return ",\"" key "\":" quoted(text)
}

# `tag` is the text from one "<" of the XML to the next.
function content() {
  return substr(tag, index(tag, ">") + 1)
}

function attribute(key,    start, rest) {
  start = index(tag, " " key "=")
  if (!start || start > index(tag, ">")) return ""
  rest = substr(tag, start + length(key) + 2)
  return substr(rest, 2, index(substr(rest, 2), substr(rest, 1, 1)) - 1)
}

# Nova's block can occur twice, the current one last. Its prefix varies.
function read_metadata(file,    is_novas) {
  while ((getline tag < file) > 0 && tag !~ /^\/metadata>/) {
    if (tag ~ /^\/?([a-z0-9]+:)?instance[ >]/) is_novas = index(tag, "openstack.org/xmlns/libvirt/nova/")
    if (!is_novas) continue
    if (tag ~ /^([a-z0-9]+:)?name>/) domain["name"] = content()
    if (tag ~ /^([a-z0-9]+:)?project /) {
      domain["project_id"] = attribute("uuid")
      domain["project"] = content()
    }
  }
}

function read_interface(file, number) {
  domain[number, "type"] = attribute("type")
  while ((getline tag < file) > 0 && tag !~ /^\/interface>/) {
    if (tag ~ /^mac /) domain[number, "mac"] = attribute("address")
    if (tag ~ /^link /) domain[number, "link"] = attribute("state")
    if (tag ~ /^target /) {
      domain[number, "tap"] = attribute("dev")
      domain[number, "managed"] = attribute("managed")
    }
  }
}

# Fill `domain`. Returns whether the file is whole.
function read_domain(file, root,    is_whole) {
  split("", domain)
  RS = "<"
  while ((getline tag < file) > 0) {
    if (!(substr(tag, 1, 4) in wanted)) continue
    if (tag ~ /^domstatus /) {
      domain["status"] = attribute("state")
      domain["reason"] = attribute("reason")
    }
    if (tag ~ /^uuid>/ && domain["uuid"] == "") domain["uuid"] = content()
    if (tag ~ /^metadata[ >]/) read_metadata(file)
    if (tag ~ /^interface type=/) read_interface(file, ++domain["interfaces"])
    if (index(tag, "/" root ">") == 1) is_whole = 1
  }
  close(file)
  RS = "\n"
  return is_whole && domain["uuid"] != ""
}

# "yes", "no", or nothing if the kernel does not show it. A tap has a carrier only while it is held, which spares reading the
# descriptors of nearly every QEMU: one with network disks has thousands.
function holds(pid, tap,    command, line, answer) {
  if (pid == "" || tap !~ /^tap/) return ""
  if (("/sys/class/net/" tap "/carrier:1") in carriers) return "yes"
  command = "grep -rhs ^iff: /proc/" pid "/fdinfo"
  while ((command | getline line) > 0) {
    if (line == "iff:\t" tap) answer = "yes"
    if (answer == "") answer = "no"
  }
  close(command)
  return answer
}

function print_interface(number, pid) {
  printf "%s{\"mac\":%s", (number > 1 ? "," : ""), quoted(domain[number, "mac"])
  printf "%s", field("tap", domain[number, "tap"]) field("type", domain[number, "type"]) field("managed", domain[number, "managed"])
  printf "%s}", field("link", domain[number, "link"]) field("held", holds(pid, domain[number, "tap"]))
}

# The seconds since a time in UTC, such as "2026-11-22 03:14:07". Not every awk has mktime.
function age(time,    part, year, month, days) {
  if (split(time, part, /[-: ]/) != 6) return ""
  # Years begin in March here, so that a leap day is their last.
  year = part[1] - (part[2] + 0 <= 2)
  month = (part[2] + 9) % 12
  days = 365 * year + int(year / 4) - int(year / 100) + int(year / 400) + int((153 * month + 2) / 5) + part[3] - 719469
  return sprintf("%d", now - (days * 86400 + part[4] * 3600 + part[5] * 60 + part[6]))
}

function print_domain(name,    has_status, is_whole, pid, process, number) {
  has_status = ("status", name) in files
  if (has_status) is_whole = read_domain(statuses "/" name ".xml", "domstatus")
  # In place of a broken status file, the definition still names the server and its taps.
  if (!is_whole && (("definition", name) in files)) is_whole = read_domain(definitions "/" name ".xml", "domain") && !has_status
  if (!is_whole) domain["status"] = "broken"
  pid = pids[domain["uuid"]]
  if (has_processes) process = (pid == "" ? "none" : states[pid])

  printf "{\"domain\":%s%s", quoted(name), field("uuid", domain["uuid"]) field("defined", (("definition", name) in files) ? "yes" : "no")
  printf "%s", field("status", domain["status"]) field("reason", domain["reason"]) field("process", process) field("ended", end_of(name))
  printf "%s", field("ended_s", age(last_times[name]))
  printf "%s", field("name", domain["name"]) field("project_id", domain["project_id"]) field("project", domain["project"])
  printf ",\"interfaces\":["
  for (number = 1; number <= domain["interfaces"] + 0; number++) print_interface(number, pid)
  print "]}"
}

# How a domain ended, after one more line of its log.
function end_after(before, line,    reason) {
  if (line ~ /^[0-9: .+-]*starting up/) return "unrecorded"
  # libvirt logs "shutdown" whoever sent the signal. A confined QEMU cannot name the sender.
  if (line ~ /terminating on signal/) return (line ~ /\([^<)]/ && line !~ /libvirtd|virtqemud/) ? "killed" : before
  if (match(line, /reason=[a-z]+/)) reason = substr(line, RSTART + 7, RLENGTH - 7)
  if (before == "killed" && (reason == "shutdown" || reason == "")) return before
  if (before != "unrecorded" && reason == "failed") return "failed early"
  return reason
}

# Before 2.3, libvirt logs no reason. A signal then shows at least that QEMU did not crash.
function end_of(name) {
  return (ends[name] == "" && signalled[name]) ? "terminated" : ends[name]
}

BEGIN {
  # Most of a status file's 500 tags are skipped by their first letters.
  wanted["doms"] = wanted["uuid"] = wanted["meta"] = wanted["inte"] = wanted["/dom"] = 1
}

# By UUID, because the PID in a stale status file may have been reused.
/^ *[0-9]+ / {
  has_processes = 1
  start = index($0, " -uuid ")
  if (start && ($3 ~ /qemu|kvm/)) {
    pids[substr($0, start + 7, 36)] = $1
    states[$1] = substr($2, 1, 1)
  }
  next
}

$1 == "status" || $1 == "definition" {
  name = substr($0, length($1) + 2)
  sub(/\.xml$/, "", name)
  if (!(("status", name) in files)) names[++count] = name
  files[$1, name] = 1
  next
}

index($0, logs "/") == 1 {
  rest = substr($0, length(logs) + 2)
  name = substr(rest, 1, index(rest, ".log:") - 1)
  log_line = substr(rest, length(name ".log:") + 1)
  ends[name] = end_after(ends[name], log_line)
  if (log_line !~ /shutting down/) signalled[name] = (log_line ~ /terminating on signal/)
  if (log_line ~ /^[0-9: .-]*\+0000: /) last_times[name] = substr(log_line, 1, 19)
  next
}

/\/carrier:1$/ { carriers[$0] = 1 }

$2 == "(libvirt)" { version = $3 }

END {
  for (position = 1; position <= count; position++) print_domain(names[position])
  print "{\"installed\":true" field("version", version) "}"
}
