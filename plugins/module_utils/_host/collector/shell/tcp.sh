# shellcheck shell=sh
# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
#
# TCP clients, built from whichever tool the host has.
#
# shellcheck disable=SC2016  # quoted code is expanded when it runs
# shellcheck disable=SC2086  # lists of words are split on purpose

#:: c_guarded
# c_guarded SECONDS COMMAND…: run a command, and end it with all its descendants after a timeout (exit code 143). Standard input is passed
# through.
c_guarded() {
  exec 4<&0
  c_seconds=$1
  shift
  "$@" <&4 4<&- &
  c_child=$!
  (
    exec >/dev/null 2>&1 4<&-
    trap 'kill $!; exit' TERM
    sleep "$c_seconds" &
    wait $!
    trap '' TERM
    c_end_family "$c_child"
  ) &
  c_guard=$!
  exec 4<&-
  wait "$c_child"
  c_code=$?
  kill "$c_guard" 2>/dev/null
  wait "$c_guard" 2>/dev/null
  return "$c_code"
}

# c_end_family PID: end a process and its descendants. A wrapper script such as mm-dpctl passes no signal on to its JVM.
# shellcheck disable=SC2154  # c_grow sets grown
c_end_family() {
  c_scan
  c_grow " $1 "
  kill $grown
  [ "$grown" != " $1 " ] || return 0
  sleep 1
  kill -KILL $grown
}

# c_network: set net to the first available TCP client. bash is preferred because nc has six variants.
c_network() {
  net=none
  if command -v bash >/dev/null && ! bash -c ': 3<>/dev/tcp/127.0.0.1/none' 2>&1 | grep -q 'No such file'
  then net=bash
  elif command -v nc >/dev/null
  then net=nc
  elif command -v ncat >/dev/null
  then net=ncat
  elif busybox nc --help 2>&1 | grep -q 'PORT'
  then net='busybox nc'
  fi
}

#:: say
# say HOST PORT: send standard input to a TCP port and print the reply, until the peer closes or is silent for 2 s. The first byte may take
# $patience_s.
say() {
  c_network
  c_wait=${patience_s:-2}
  case $net in
    none)
      not_installed nc
      return
      ;;
    bash)
      c_guarded $((c_wait + 4)) bash -c "$(include programs/tcp_exchange.sh)" bash "$1" "$2" "$c_wait"
      ;;
    busybox*) c_guarded $((c_wait + 2)) $net -w "$c_wait" "$1" "$2" ;;
    *)
      # Some variants of nc exit with 1 if the peer does not close, so check their messages instead.
      exec 5>&1
      c_text=$(c_guarded $((c_wait + 2)) $net -v -w "$c_wait" "$1" "$2" 2>&1 >&5 5>&-)
      c_code=$?
      exec 5>&-
      case $c_text in *') open'* | *succeeded* | *[Cc]onnected*) return 0 ;; esac
      [ -z "$c_text" ] || printf '%s\n' "$c_text" >&2
      return "$c_code"
      ;;
  esac
  c_code=$?
  case $net:$c_code in
    bash:143)
      echo "connect: timed out" >&2
      return 1
      ;;
    *:143) return 0 ;;
  esac
  return "$c_code"
}

#:: connect
# connect HOST PORT: test a TCP connection and print the result in one line.
connect() {
  c_network
  c_host=${1#[}
  c_host=${c_host%]}
  case $net in
    none)
      echo "connect $1 $2 no_tool neither bash with /dev/tcp, nc, ncat nor busybox nc"
      not_installed nc
      return
      ;;
    bash) c_text=$(c_guarded 2 bash -c ': 3<>"/dev/tcp/$1/$2"' bash "$c_host" "$2" 2>&1 </dev/null) ;;
    busybox*) c_text=$(c_guarded 3 $net -w 2 "$c_host" "$2" -e true 2>&1 </dev/null) ;;
    *) c_text=$(c_guarded 3 $net -v -w 2 "$c_host" "$2" 2>&1 </dev/null) ;;
  esac
  c_code=$?
  case $net:$c_code:$c_text in
    bash:0:* | *:*[Cc]onnected* | *:*succeeded* | *:*') open'*) c_text=open ;;
    *refused*) c_text=refused ;;
    *unreachable* | *'o route to'*) c_text="unreachable ${c_text##*: }" ;;
    *'not known'* | *'not resolve'* | *'lookup fail'* | *'bad address'* | *'forward host'* | *'name resolution'* | *'ervname'*)
      c_text=unresolved ;;
    *'imed out'* | *TIMEOUT* | *:143:*) c_text='timeout' ;;
    *:0:*) c_text=open ;;
    *:1:) c_text="timeout no word from $net" ;;
    *) c_text="unreachable ${c_text##*"$nl"}" ;;
  esac
  echo "connect $1 $2 $c_text"
}
