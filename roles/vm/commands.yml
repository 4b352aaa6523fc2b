---
# The checks of this role read the evidence of other roles. These commands are the opt-in tools of locate and trace (docs/trace.md):
# each arms its own undo on the host before it changes anything.
commands:
  - id: vm.debug
    describes: With midonet_debug_minutes only. Sets this agent's log level to DEBUG; a timer on the host restores it.
    groups: [compute, gateway]
    effect: changes
    needs: [debug_minutes]
    command: |
      # Only the host's own value: one that comes from a template must come from there again. Exit code 11: it has none.
      old=$(mn-conf get -h local --host-only agent.loggers.root)
      case $? in
        0) undo="echo 'agent.loggers.root = $(printf %s "${old##*=}" | tr -cd A-Za-z)' | mn-conf set -h local" ;;
        11) undo='mn-conf unset -h local agent.loggers.root' ;;
        *) exit 1 ;;
      esac
      case $old in *DEBUG* | *TRACE*) echo 'the agent already has debug logging on' >&2; exit 1 ;; esac
      undo_later /var/run/midonet-undo.debug $((debug_minutes * 60)) "$undo" || exit
      # 2015.06 garbles a setting that is given as an argument.
      echo 'agent.loggers.root = DEBUG' | mn-conf set -h local
    lane: slow
    java: true
    timeout: 26

  - id: vm.mm_trace
    describes: With midonet_mm_trace only. Adds a tracer for about 20 packets between two VMs.
    groups: [compute, gateway]
    effect: changes
    needs: [tool_run, tracer_match]
    command: |
      others=$(mm-trace list) || exit
      # "remove" takes every equal tracer with it, so ours gets a limit that no other has.
      limit=20
      while printf '%s\n' "$others" | grep -q -e "--limit $limit "; do limit=$((limit + 1)); done
      tracer="--debug --limit $limit $(printf -- '--%s %s ' $tracer_match)"
      # Tracers end with the agent.
      undo="mm-trace remove $tracer || ! grep -qs 'midolman[.]Midolman' /proc/[0-9]*/cmdline"
      undo_later "/var/run/midonet-undo.$tool_run.mm_trace" 60 "$undo" || exit
      { wc -c </var/log/midolman/mm-trace.log || echo 0; } 2>/dev/null >"/var/run/midonet-undo.$tool_run.mm_trace/offset"
      mm-trace add $tracer
    java: true
    timeout: 24

  - id: vm.capture
    describes: >-
      With midonet_capture only. Starts tcpdump for the traffic between two VMs on their taps, the tunnel interface and uplinks: at most 1000
      packets and 60 seconds each, headers only.
    groups: [compute, gateway]
    effect: changes
    needs: [tool_run, capture_points, capture_from, capture_to, capture_service]
    command: |
      command -v tcpdump >/dev/null || { echo 'tcpdump is not installed' >&2; exit 1; }
      # among OFFSET ADDRESS…: a filter for one of the addresses at this offset of the outer IP packet.
      among() {
        offset=$1
        shift
        [ "$1" != any ] || { echo ip; return; }
        printf "ip[$offset:4] = 0x%02x%02x%02x%02x or " $(echo "$*" | tr . ' ') | sed 's/ or $//'
      }
      # pair OFFSET FROM TO: a filter for the traced packets, whose IP header starts at this offset, and for ICMP errors about them.
      pair() {
        set -- "$@" $capture_service
        to_port='' from_port='' protocol=ip
        [ "$4" = 0 ] || protocol="ip[$(($1 + 9))] = $4"
        # Only the first fragment has ports.
        later="ip[$(($1 + 6)):2] & 0x1fff != 0"
        [ "$5" = 0 ] || to_port=" and ($later or ip[$(($1 + 22)):2] = $5)" from_port=" and ($later or ip[$(($1 + 20)):2] = $5)"
        printf '(%s and (((%s) and (%s)%s)' "$protocol" "$(among $(($1 + 12)) $2)" "$(among $(($1 + 16)) $3)" "$to_port"
        printf ' or ((%s) and (%s)%s)))' "$(among $(($1 + 12)) $3)" "$(among $(($1 + 16)) $2)" "$from_port"
        printf ' or (ip[%s] = 1 and (ip[%s] = 3 or ip[%s] = 11) and (%s))' $(($1 + 9)) $(($1 + 20)) $(($1 + 20)) "$(among $(($1 + 44)) $3)"
      }
      work=
      for point in $capture_points; do
        link=${point#*:}
        case $point in
          # On a tap the VM's own address is left open: it may use a wrong one.
          from:*) filter="arp or $(pair 0 any "$capture_to")" ;;
          to:*) filter="arp or $(pair 0 "$capture_from" any)" ;;
          uplink:*) filter=$(pair 0 "$capture_from" "$capture_to") ;;
          bgp:*) filter='ip and tcp port 179' ;;
          # VXLAN, or GRE with a key, on the interface that leads to this peer; on all if a route has several next hops.
          tunnel:*)
            if ip route show to match "$link" | grep -q nexthop
            then link=any
            else link=$(ip route get "$link" | sed -n 's/.* dev \([A-Za-z0-9._-]*\).*/\1/p')
            fi
            filter="(udp and ip[28] = 8 and ip[48:2] = 0x800 and ($(pair 50 "$capture_from" "$capture_to")))"
            filter="$filter or (ip proto 47 and ip[40:2] = 0x800 and ($(pair 42 "$capture_from" "$capture_to")))"
            ;;
        esac
        # Through a pipe: AppArmor lets tcpdump write only to some files.
        work="$work tcpdump -i '$link' -p -n -q -e -tt -x -l -s 112 -c 1000 '$filter' 2>&1 | cat >'$point' &"
      done
      directory=/var/run/midonet-undo.$tool_run.capture
      undo_later "$directory" 60 : "$work" || exit
      # Packets are compared between hosts, so every capture must be running before the flows are sampled.
      for point in $capture_points; do
        for try in 1 2 3 4 5 6 7 8 9 10; do
          ! grep -qsvE 'verbose output|WARNING|data link type' "$directory/$point" || break
          sleep 0.2 2>/dev/null || sleep 1
        done
      done
    timeout: 15

  - id: vm.probe
    describes: >-
      With midonet_probe only. Writes two pings or TCP SYNs a second into the tap of a VM, with the other VM as their sender, so that the VM
      replies along the path. Needs Python on the host.
    groups: [compute, gateway]
    effect: changes
    needs: [tool_run, probe_packets]
    command: |
      python=$(command -v python3 || command -v python2 || command -v python) || { echo 'Python is not installed' >&2; exit 1; }
      program='
      import binascii, socket, sys, time
      raw = socket.socket(socket.AF_PACKET, socket.SOCK_RAW)
      raw.setblocking(False)
      while True:
          for tap, frame in zip(sys.argv[1::2], sys.argv[2::2]):
              raw.sendto(binascii.unhexlify(frame), (tap, 0x0800))
          time.sleep(0.5)
      '
      undo_later "/var/run/midonet-undo.$tool_run.probe" 60 : "$python -c '$program' $probe_packets 2>errors"

  - id: vm.undo
    describes: After midonet_capture, midonet_mm_trace or midonet_probe only. Prints their results and has their timers undo them at once.
    groups: [compute, gateway]
    effect: changes
    needs: [tool_run]
    command: |
      for directory in "/var/run/midonet-undo.$tool_run".*; do
        cd "$directory" 2>/dev/null || continue
        section "${directory##*.}"
        case $directory in
          *.mm_trace) tail -c "+$(($(cat offset) + 1))" /var/log/midolman/mm-trace.log | head -c 500000; echo ;;
          *.probe) tail -n 1 errors ;;
          *.capture)
            # libpcap holds packets back for up to a second.
            sleep 1
            # "POINT ready" or tcpdump's error, then the header fields of each packet (see packets.py). tcpdump's own text differs by version.
            awk '
              function number(at, size,  value, digit) {
                for (digit = 1; digit <= 2 * size; digit++) value = 16 * value + index("123456789abcdef", substr(hex, 2 * at + digit, 1))
                return value
              }
              function address(at) { return number(at, 1) "." number(at + 1, 1) "." number(at + 2, 1) "." number(at + 3, 1) }
              function words(at, count) { return number(at, 2) (count > 1 ? "," words(at + 2, count - 1) : "") }
              function packet(at,  protocol, body, fields) {
                protocol = number(at + 9, 1)
                body = at + 4 * (number(at, 1) % 16)
                if (number(at + 6, 2) % 8192) fields = 0
                else if (protocol == 1) fields = words(body, 4) (number(body, 1) % 8 == 3 ? "," number(body + 12, 2) : "")
                else fields = protocol == 6 ? words(body, 7) : protocol == 17 ? words(body, 3) : 0
                return address(at + 12) " " address(at + 16) " " protocol " " words(at + 2, 3) " " fields
              }
              function finish() {
                if (hex ~ /^00010800/) print head, address(14), address(24), 2054, "28,0,0", number(6, 2)
                else if (hex ~ /^4/ && head !~ /^tunnel/) print head, packet(0)
                else if (hex ~ /^4/) print head, packet(number(9, 1) == 17 ? 50 : 42), address(12), address(16), number(6, 2)
                hex = ""
              }
              /^listening on/ { print FILENAME, "ready" }
              /^tcpdump:/ && !/verbose output|WARNING|data link type/ { print FILENAME, $0 }
              /^[0-9]+ packets? (captured|dropped by kernel)/ && $1 { print FILENAME, "full" }
              /^[0-9]+[.][0-9]+ / { finish(); sub(/,/, "", $4); head = FILENAME " " $1 " " ($3 == ">" ? $2 " " $4 : "- -") }
              $1 ~ /^0x[0-9a-f]+:$/ { $1 = ""; gsub(/ /, ""); hex = hex $0 }
              END { finish() }' *:*
            ;;
        esac
        : >stop
      done
      cd /
      for second in 1 2 3 4 5 6 7 8 9 10 11 12; do
        set -- "/var/run/midonet-undo.$tool_run".*
        [ -e "$1" ] || { section undone; exit; }
        sleep 1
      done
    timeout: 20
    cap: 2097152
