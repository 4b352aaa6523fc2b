# shellcheck shell=sh disable=SC2034,SC2154,SC2086,SC2016,SC2094,SC2317,SC2329
# SC2317, SC2329: the parts of this file call each other when script.py has put them together.
# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
#
# The constant part of the script that runs on a host. script.py takes the sections it needs ("#:: name"), strips comments, and
# puts before them the assignments nonce, key, soft, token_key, buffer and the commands c_1, c_2, …; and the lanes c_serial and c_slow.
# It must run under every POSIX shell: dash, bash, busybox. No "local", no arrays, no "read -t", no process substitution.
#
# Rules that keep it right:
# - Redirections of functions and groups save the old descriptors at 10 and above, where every fork inherits them. A command that
#   cannot be killed would then keep the connection open. So descriptors are only ever changed with "exec" inside a subshell.
# - Descriptor 3 is where frames go, 7 are events for the keeper, 6 is the standard error of the item. A command holds none of them.
# - What ends an item ends its subshell and all below it, never the pipes around it: what it said so far still comes through.
# - Some shells (ksh, zsh) run the end of a pipe themselves: what changes descriptors there stands in ( ).
# - A fork costs what twenty builtins cost. One item takes four forks and one exec (head) besides its own command.

#:: core
umask 077
LC_ALL=C LANG=C LANGUAGE=C TERM=dumb PATH="${PATH:-/usr/bin:/bin}:/usr/local/sbin:/usr/sbin:/sbin"
# Without this, midonet-cli stops at the first non-ASCII name.
PYTHONIOENCODING=utf-8
# Tools written in Python must not leave compiled files behind.
PYTHONDONTWRITEBYTECODE=1
# Hide the home directory from nodetool so that it writes no history. Every release passes JAVA_AGENT to java.
JAVA_AGENT="$JAVA_AGENT -Duser.home=/dev/null"
export LC_ALL LANG LANGUAGE TERM PATH PYTHONIOENCODING PYTHONDONTWRITEBYTECODE JAVA_AGENT
unset ENV BASH_ENV CDPATH GREP_OPTIONS
# Make the OOM killer choose the collector before any service.
{ echo 1000 >/proc/self/oom_score_adj; } 2>/dev/null
nl='
'

# c_now: t = hundredths of a second since boot, without a fork.
c_now() {
  if read -r t c_rest </proc/uptime
  then t=${t%.*}${t#*.}
  else t=$(date +%s)00
  fi
}

# c_mark WORD...: print a frame marker. It starts with a newline in case the previous output did not end with one.
c_mark() {
  printf '\n==%s %s\n' "$nonce" "$*"
}

# c_work NUMBER: run the command in a subshell of its own, then report its exit code on its standard error. Not by a trap on EXIT:
# bash forgets it in a pipeline, and runs it with the wrong code when it is killed.
c_work() {
  exec 3>&-
  (
    c_pid=
    read -r c_pid c_rest </proc/self/stat
    echo "w $lane $c_pid" >&7
    exec </dev/null 2>&6 6>&- 7>&-
    MIDONET_COLLECTOR=$key/$1/
    export MIDONET_COLLECTOR
    eval "c_text=\$c_$1"
    eval "$c_text"
  )
  printf '\n%s %s\n' "$nonce" "$?" >&6
}

# c_report NUMBER START: read the command's standard error until it closes, which is after all standard output, and frame it. Only long text
# costs a fork (tail). Returns the command's exit code if it is 0 or 69 (missing tool), otherwise 1. A line "NONCE+TEXT" passes TEXT to
# later slow-lane commands in $c_notes, and never leaves the host.
c_report() {
  exec 7>&-
  rc=- text='' line='' more=''
  while IFS= read -r line; do
    case $line in
      "$nonce+"*) [ "$lane" != b ] || printf '\n%s' "${line#*+}" ;;
      "$nonce "*) rc=${line#* }; text=${text%"$nl"}; line='' ;;
      *) text=$text$line$nl ;;
    esac
    if [ ${#text} -gt 4096 ]; then
      more=$(tail -c 4096)
      line=
      case $more in
        *"$nonce "*) rc=${more##*"$nonce "}; more=${more%"$nl$nonce "*} ;;
      esac
      text="${text}[...]$nl$more"
      break
    fi
  done
  text=$text${line%%"$nonce"+*}
  c_now
  printf '\n==%s err %s %s %s\n%s\n==%s end %s\n' "$nonce" "$1" "$rc" "$(((t - $2) * 10))" "$text" "$nonce" "$1" >&3
  case $rc in 0 | 69) return "$rc" ;; esac
  return 1
}

# c_run NUMBER TIMEOUT CAP [FILTER]: run one command. TIMEOUT is in hundredths of a second, and CAP is the size limit plus one byte. Filters
# buffer their input, so it is limited to twice the cap.
c_run() {
  c_now
  if [ "$t" -ge "$soft" ]; then
    c_mark skip "$1" >&3
    return
  fi
  c_limit=$((t + $2)) c_timeout=$2
  [ "$c_limit" -le "$soft" ] || c_limit=$soft
  c_mark out "$1" $(((t - zero) * 10)) $(((c_limit - t) * 10)) >&3
  echo "s $lane $1 $c_limit" >&7
  if [ "$lane" = b ]
  then c_notes=$c_notes$(c_pipe "$@")
  else c_pipe "$@"
  fi
  c_code=$?
  eval "ended_$1=$c_code"
  [ "$c_code" -lt 128 ] || printf '\n==%s err %s - 0\n\n==%s end %s abandoned\n' "$nonce" "$1" "$nonce" "$1" >&3
  echo "e $lane" >&7
}

# c_pipe: the processes of one item, with the arguments of c_run.
c_pipe() {
  if [ -n "$4" ]
  then
    {
      exec 6>&1
      c_work "$1" | { exec 7>&-; c_cap $(($3 * 2)); } | { exec 7>&-; c_filter "$@"; } | { exec 7>&-; c_cap "$3" 2>&1 >&3; }
    } | c_report "$1" "$t" &
  else { exec 6>&1; c_work "$1" | { exec 7>&-; c_cap "$3" 2>&1 >&3; }; } | c_report "$1" "$t" &
  fi
  wait $!
}

# c_ended EARLIER CODE NUMBER: test whether command EARLIER exited with CODE; if not, skip command NUMBER.
c_ended() {
  eval "c_code=\$ended_$1"
  [ "$c_code" != "$2" ] || return 0
  c_mark left "$3" "$1" >&3
  return 1
}

if command -v head >/dev/null
then c_cap() { exec head -c "$1"; }
else c_cap() { exec cat; }
fi

# c_low: lower this lane's CPU priority. The kernel derives the I/O priority from it.
c_low() {
  renice -n 10 -p "$c_shell" >/dev/null
}

# c_lane LETTER FUNCTION: run one lane and report its PID to the keeper.
c_lane() {
  exec 3>&1
  lane=$1 c_notes=''
  read -r c_shell c_rest </proc/self/stat
  echo "l $lane $c_shell" >&7
  $2
}

# c_ticker: emit an event every second until stopped. Leaves no sleep process behind.
c_ticker() {
  trap 'kill $!; exit' TERM
  exec >&7 3>&-
  while sleep 1 & wait $!; do echo t; done
}

# c_keeper: the one process that ends what does not end. It reads events:
#   l LANE PID          a lane began      s LANE NUMBER LIMIT   an item began      w LANE PID   its worker
#   e LANE              the item ended    t                     a second passed    q            all is over
c_keeper() {
  exec >/dev/null 3>&-
  limit_a='' limit_b=''
  while read -r event a b c; do
    case $event in
      l) eval "shell_$a=$b" ;;
      s) eval "item_$a=$b limit_$a=$c work_$a='' stage_$a=0" ;;
      w) eval "work_$a=$b" ;;
      e) eval "limit_$a=''" ;;
      t)
        c_now
        c_watch a
        c_watch b
        [ -d "/proc/$shell_a" ] || [ -d "/proc/$shell_b" ] || break
        ;;
      q) break ;;
    esac
  done
  c_find '[0-9]*' ''
  [ -z "$victims" ] || kill -KILL $victims
}

# c_watch LANE: send TERM at the limit and KILL on the next two ticks. Survivors are in uninterruptible sleep, so close their pipes and let
# the lane continue. If there are none, the output may just be slow.
c_watch() {
  eval "limit=\$limit_$1 stage=\$stage_$1 number=\$item_$1 worker=\$work_$1 shell=\$shell_$1"
  [ -n "$limit" ] && [ "$t" -ge "$limit" ] || return 0
  c_find "$number" "$worker"
  case $stage:$victims in
    0:?*) kill -TERM $victims ;;
    [12]:?*) kill -KILL $victims ;;
    [0-7]:) ;;
    *)
      c_grow " $shell "
      victims=${grown#" $shell "}
      kill -KILL $victims
      ;;
  esac
  eval "stage_$1=$((stage + 1))"
}

# c_find NUMBER WORKER: victims = the worker with all its descendants, and every orphan that carries the item's mark in its environment.
# Only processes are looked at which did not exist when the collector began.
c_find() {
  news=
  for process in /proc/[0-9]*; do
    case $before in *" $process "*) continue ;; esac
    line=
    read -r line <"$process/stat" || continue
    line=${line##*") "}
    case $line in Z*) continue ;; esac
    line=${line#* }
    line=${line%% *}
    case $line in '' | *[!0-9]*) line=0 ;; esac
    eval "parent_${process#/proc/}=$line"
    news="$news ${process#/proc/}"
  done
  c_grow " $$ "
  tree=$grown
  victims=' '
  case "$news " in *" $2 "*) victims=" $2 " ;; esac
  for process in $news; do
    case $tree in *" $process "*) continue ;; esac
    while IFS= read -r line || [ -n "$line" ]; do
      case $line in
        *"MIDONET_COLLECTOR=$key/"$1/*) victims="$victims$process " ;;
        *"MIDONET_COLLECTOR=$key/"[0-9]*) ;;
        *"MIDONET_COLLECTOR=$key/"*) victims="$victims$process " ;;
        *) line=; continue ;;
      esac
      break
    done <"/proc/$process/environ"
  done
  c_grow "$victims"
  victims=${grown# }
}

# c_grow " PID PID ": grown = these and all their descendants.
c_grow() {
  grown=$1
  while :; do
    more=
    for process in $news; do
      case $grown in *" $process "*) continue ;; esac
      eval "line=\$parent_$process"
      case $grown in *" $line "*) grown="$grown$process " more=1 ;; esac
    done
    [ -n "$more" ] || return 0
  done
}

c_lanes() {
  exec 7>&1 >&3
  c_ticker &
  c_tick=$!
  if [ -n "$buffer" ]
  then
    # tail buffers the slow lane's output until the serial lane is done, so that neither blocks the other.
    { exec 3>&-; c_lane b c_slow; } | { exec 3>&- 7>&-; exec tail -c "$buffer"; } | (
      c_lane a c_serial
      exec 3>&- 7>&-
      exec cat
    )
  else c_lane a c_serial
  fi
  kill "$c_tick"
  wait
  echo q >&7
}

c_main() {
  set -- /proc/[0-9]*
  before=" $* "
  c_now
  zero=$t
  soft=$((t + soft))
  c_generation
  c_epoch=$(date +%s.%N)
  c_now
  c_mark hello 1 "$c_epoch" "$generation" $(((t - zero) * 10))
  c_lanes | (c_keeper)
  c_now
  c_mark bye $(((t - zero) * 10))
}

c_generation() {
  generation=-
  if [ -e /usr/share/midolman/midolman.jar ] || [ -d /usr/share/midonet-cluster ]
  then generation=v5
  else
    for file in /usr/share/midolman/midolman-*.jar /usr/share/midonet-api; do
      [ ! -e "$file" ] || generation=legacy
    done
  fi
  [ "$generation" != - ] || c_package_generation
}

c_package_generation() { :; }

#:: c_either
# c_package_generation: get the MidoNet generation from the package manager if files did not reveal it.
c_package_generation() {
  if command -v dpkg-query >/dev/null
  then file=$(dpkg-query -W -f '${Version}\n' midolman midonet-api midonet-cluster 2>/dev/null)
  elif command -v rpm >/dev/null
  then file=$(rpm -q --qf '%{VERSION}\n' midolman midonet-api midonet-cluster | grep -v ' ')
  else file=
  fi
  file=${file%%"$nl"*}
  file=${file#*:}
  case $file in
    20[0-9][0-9].* | 1.*) generation=legacy ;;
    [2-9].*) generation=v5 ;;
  esac
}
# c_either LEGACY V5: run the command for this host's generation. If that is unknown, try V5, then LEGACY.
c_either() {
  case $generation in
    legacy) eval "$1" ;;
    v5) eval "$2" ;;
    *)
      if c_text=$(eval "$2")
      then printf '%s\n' "$c_text"
      else eval "$1"
      fi
      ;;
  esac
}

#:: c_scrub
# c_filter: run the filter of an item, with the arguments of c_run. Shells and sed are slow on very long words, so each gets about half the
# item's time-out in processor time. After that the item counts as killed.
c_filter() {
  # shellcheck disable=SC3045
  (ulimit -t $(($2 / 200 + 1)); eval "$4")
  # SIGKILL, SIGXCPU
  case $(($? % 128)) in 9 | 24) cat >/dev/null; printf '\n%s -\n' "$nonce" >&6 ;; esac
}

# c_scrub PROGRAM: remove secrets from standard input. The sed PROGRAM wraps each secret in $open and $close (scrub.py); for nested pairs,
# the outer one counts. Costs one process, plus one per secret.
c_scrub() {
  c_text=$(sed "$1" && echo x) || return
  c_blanks=$IFS
  set -f
  IFS=$open
  set -- ${c_text%x}
  IFS=$c_blanks
  c_value='' c_depth=0 c_hidden=0 c_last='' c_sum=unknown
  [ $# -eq 0 ] || printf %s "$1"
  [ $# -eq 0 ] || shift
  for c_text do
    c_depth=$((c_depth + 1))
    while [ "$c_depth" -gt 0 ]; do
      case $c_text in
        *"$close"*)
          c_value=$c_value${c_text%%"$close"*}
          c_text=${c_text#*"$close"}
          c_depth=$((c_depth - 1))
          ;;
        *)
          c_value=$c_value$c_text
          continue 2
          ;;
      esac
    done
    c_hide
    printf '%s%s' "$c_shown" "$c_text"
    c_value=
  done
}

# c_hide: set c_shown to the replacement for $c_value, keeping surrounding blanks and quotes. Must match pseudonyms.py.
c_hide() {
  c_after=${c_value##*[![:space:]]}
  c_value=${c_value%"$c_after"}
  case $c_value in
    [\"\']*[,\;])
      c_after=${c_value#"${c_value%?}"}$c_after
      c_value=${c_value%?}
      ;;
  esac
  c_before=
  case $c_value in
    \"*\"*\" | \'*\'*\') ;;
    \"*\" | \'*\')
      c_before=${c_value%"${c_value#?}"}
      c_after=$c_before$c_after
      c_value=${c_value#?}
      c_value=${c_value%?}
      ;;
  esac
  [ "$c_value" = "$c_last" ] || c_name_it
  c_last=$c_value
  c_shown=$c_before${c_value:+$c_name}$c_after
}

# c_name_it: set c_name to the pseudonym of $c_value, which only passes through pipes. Needs a key, a hash tool and a built-in printf, and
# stops hashing after 200 secrets per text.
c_name_it() {
  c_name='***REDACTED***'
  [ "$c_value" != zebra_password ] || c_name='***REDACTED(default)***'
  c_hidden=$((c_hidden + 1))
  [ -n "$token_key" ] && [ "$c_name" = '***REDACTED***' ] && [ "$c_hidden" -le 200 ] || return 0
  if [ "$c_sum" = unknown ]; then
    c_sum=
    case $(command -v printf) in
      /*) ;;
      *)
        if command -v sha256sum
        then c_sum=sha256sum
        elif busybox sha256sum </dev/null
        then c_sum='busybox sha256sum'
        elif command -v openssl
        then c_sum='openssl dgst -sha256'
        fi >/dev/null 2>&1
        ;;
    esac
  fi
  [ -n "$c_sum" ] || return 0
  c_digest=$(printf '%s%s' "$token_key" "$c_value" | $c_sum)
  c_digest=${c_digest##*= }
  c_digest=${c_digest%"${c_digest#????????}"}
  case $c_digest in
    ????????) case $c_digest in *[!0-9a-f]*) ;; *) c_name="***REDACTED(len=${#c_value},sha8=$c_digest)***" ;; esac ;;
  esac
}

#:: c_memory
# c_memory: set c_free to the available memory in kB, or 0 if it is unknown.
c_memory() {
  c_free=0
  while read -r c_name c_size c_rest; do
    case $c_name in
      MemFree: | Buffers: | Cached:) c_free=$((c_free + c_size)) ;;
      MemAvailable:)
        c_free=$c_size
        break
        ;;
    esac
  done </proc/meminfo
}

#:: c_room
# c_room NUMBER: test for enough memory to start a JVM; if not, skip the command.
c_room() {
  c_memory
  [ "$c_free" = 0 ] || [ "$c_free" -ge 300000 ] || {
    c_mark skip "$1" $((c_free / 1000)) >&3
    return 1
  }
}

#:: section
# section NAME: start a named section of the output.
section() {
  printf '### %s\n' "$*"
}

#:: first_file
# first_file A B…: print the first readable path, or print A and return 1.
first_file() {
  for c_file in "$@"; do
    if [ -r "$c_file" ]; then
      printf '%s\n' "$c_file"
      return 0
    fi
  done
  printf '%s\n' "$1"
  return 1
}

#:: is_loaded
# is_loaded MODULE: test whether the module is loaded or built in, or the kernel has no modules at all. Many tools make the kernel load a
# module even to list nothing, so run such a tool only if this holds.
is_loaded() {
  [ ! -e /proc/modules ] || [ -d "/sys/module/$1" ] || grep -qs "/$1[.]ko" "/lib/modules/$(uname -r)/modules.builtin"
}

#:: keep_ss_passive
# keep_ss_passive: make ss read /proc if its netlink queries would load modules. It then shows an IPv6-only wildcard address as "*".
keep_ss_passive() {
  if is_loaded tcp_diag && is_loaded udp_diag; then return; fi
  PROC_ROOT=/proc
  export PROC_ROOT
}

#:: keep_ping_passive
# keep_ping_passive: stop ping from loading the IPv6 module. Releases without -4 only open IPv4 sockets.
keep_ping_passive() {
  if is_loaded ipv6 || ! ping -4 -V >/dev/null 2>&1; then return; fi
  ping() { command ping -4 "$@"; }
}

#:: run_python
# run_python PROGRAM: run the text of a program with the host's Python, 2.7 or 3. Returns 69 if there is none.
run_python() {
  for c_name in python3 python2 python python2.7 /usr/libexec/platform-python; do
    command -v "$c_name" >/dev/null || continue
    # Python imports from its working directory, which another user may own.
    printf %s "$1" | (cd / && exec "$c_name" -E -S -)
    return
  done
  echo 'Python is not installed' >&2
  return 69
}

#:: probe
# probe NAME COMMAND…: print "### NAME", the output and "rc=N" in one write, because probes run concurrently. Returns the exit code.
probe() {
  c_name=$1
  shift
  c_text=$("$@" 2>&1)
  c_code=$?
  printf '### %s\n%src=%s\n' "$c_name" "${c_text:+$c_text$nl}" "$c_code"
  return "$c_code"
}

#:: c_guarded
# c_guarded SECONDS COMMAND…: run a command with a timeout (exit code 143). Standard input is passed through.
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
    kill "$c_child"
  ) &
  c_guard=$!
  exec 4<&-
  wait "$c_child"
  c_code=$?
  kill "$c_guard" 2>/dev/null
  wait "$c_guard" 2>/dev/null
  return "$c_code"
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
      echo "no tool for TCP here: neither bash with /dev/tcp, nc, ncat nor busybox nc" >&2
      return 69
      ;;
    bash)
      c_guarded $((c_wait + 4)) bash -c '
        trap "" PIPE
        exec 3<>"/dev/tcp/$1/$2" || exit 1
        cat >&3
        wait=$3 code=1 dd=$(command -v dd)
        while IFS= read -r -d "" -n 1 -t $wait byte <&3; do
          if [ -n "$byte" ]; then printf %s "$byte"; else printf "\\000"; fi
          # Read available data in bulk: a long list would take minutes byte by byte.
          [ -z "$dd" ] || ! read -t 0 <&3 || dd bs=65536 count=1 2>/dev/null <&3
          wait=1 code=0
        done
        exit $code' bash "$1" "$2" "$c_wait"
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

#:: ask_api
# ask_api PORT: send an anonymous request to the local API, whose default port is PORT. Returns 1 if it connects but gets no reply.
ask_api() {
  patience_s=6
  c_at=$(api_at "$1")
  c_answer=$(printf 'GET /midonet-api/ HTTP/1.0\r\nHost: localhost\r\nAccept: */*\r\n\r\n' | say $c_at)
  printf '%s\n' "$c_answer"
  [ -n "$c_answer" ] || case $(connect $c_at) in *' open') return 1 ;; esac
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
      return 69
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
    *'imed out'* | *TIMEOUT* | *:143:*) c_text=timeout ;;
    *:0:*) c_text=open ;;
    *:1:) c_text="timeout no word from $net" ;;
    *) c_text="unreachable ${c_text##*"$nl"}" ;;
  esac
  echo "connect $1 $2 $c_text"
}

#:: bgp_namespaces
# bgp_namespaces: list the agent's BGP namespaces, one per line.
bgp_namespaces() {
  for c_file in /var/run/netns/mbgp* /var/run/netns/bgp-*; do
    [ ! -e "$c_file" ] || printf '%s\n' "${c_file##*/}"
  done
}

#:: bgp_routers
# bgp_routers: list the agent's BGP namespaces, or else FRR's VRFs as vrf:NAME. Prints "vrf:" if the daemon lists no VRFs (Quagga, or a
# stopped daemon).
bgp_routers() {
  c_names=$(bgp_namespaces)
  if [ -n "$c_names" ]; then
    printf '%s\n' "$c_names"
  elif [ -n "$(bgp_pids vrf:)" ] || grep -qs '^router bgp' /etc/frr/*.conf /etc/quagga/*.conf; then
    # FRR prints nothing if it has no BGP router.
    bgp_shell vrf: 'show bgp vrfs' 2>&1 |
      awk '$1 == "DFLT" || $1 == "VRF" { print "vrf:" $6; found = 1 } END { if (NR && !found) print "vrf:" }'
  fi
}

#:: bgp_pids
# bgp_pids ROUTER: list the processes in a namespace or, for a VRF, the BGP daemons in the host's namespace.
bgp_pids() {
  case $1 in vrf:*) ;; *)
    ip netns pids "$1"
    return ;;
  esac
  for c_file in /proc/[0-9]*; do
    c_name=
    read -r c_name 2>/dev/null <"$c_file/comm"
    [ "$c_name" = bgpd ] || continue
    # Only root can see the namespaces of other users' processes.
    c_name=$(readlink "$c_file/ns/net") && [ "$c_name" != "$(readlink /proc/self/ns/net)" ] || printf '%s\n' "${c_file#/proc/}"
  done
}

#:: bgp_shell
# bgp_shell ROUTER 'show …': run a show command on the routing daemon. Large tables are not dumped: a router without an agent may have a
# full Internet table.
bgp_shell() {
  case $2 in
    'show '*) ;;
    *)
      echo "bgp_shell only shows, it was given: $2" >&2
      return 64
      ;;
  esac
  # Disable the history. Old vtysh releases only honour HOME.
  VTYSH_HISTFILE=/dev/null HOME=/nonexistent
  export VTYSH_HISTFILE HOME
  case $1:$2 in
    vrf:*:'show ip bgp' | vrf:*:'show ip route')
      c_name=$(bgp_shell "$1" 'show ip bgp summary' | awk '/^RIB entries/ && $3 + 0 > most { most = $3 + 0 } END { print most + 0 }')
      if [ "$c_name" -gt 50000 ]; then
        echo "not asked for: the table has $c_name entries" >&2
        return 1
      fi
      ;;
  esac
  case $1 in
    vrf:?*)
      case $2 in
        'show ip bgp '*) vtysh -c "show bgp vrf ${1#*:} ${2#show ip bgp }" ;;
        'show ip '*) vtysh -c "$2 vrf ${1#*:}" ;;
        # Omit the routers of other VRFs.
        'show running-config')
          vtysh -c "$2" | awk -v vrf="${1#*:}" '
            /^[^ ]/ { other = /^router bgp / && vrf != ($4 ~ /^(vrf|view)$/ ? $5 : "default") }
            !other'
          ;;
        *) vtysh -c "$2" ;;
      esac
      return
      ;;
    vrf:)
      vtysh -c "$2"
      return
      ;;
  esac
  c_name=${1%_ns}
  # FRR started with -N keeps its sockets in a directory of that name.
  for c_file in "/var/run/frr/$c_name" "/var/run/frr/$1"; do
    if [ -d "$c_file" ]; then
      ip netns exec "$1" vtysh -N "${c_file##*/}" -c "$2"
      return
    fi
  done
  ip netns exec "$1" vtysh -c "$2"
}

#:: c_rest
# c_rest METHOD "PATH…" HEADER…: request each path from the API over one connection, and print each full response followed by "=== end".
# Secrets go through standard input, because any user can read arguments. A request may take 10 s, or half the command's timeout.
c_rest() {
  c_method=$1 c_paths=$2 c_patience=${rest_seconds:-$((c_timeout > 2000 ? c_timeout / 200 : 10))}
  shift 2
  if command -v curl >/dev/null; then
    {
      printf 'silent\nshow-error\ninclude\nmax-time = %s\nrequest = %s\nwrite-out = "\\n=== end\\n"\n' "$c_patience" "$c_method"
      for c_path in $c_paths; do printf 'url = "%s%s"\n' "$rest_url" "$c_path"; done
      for c_header in "$@"; do printf 'header = "%s"\n' "$c_header"; done
      [ "$c_method" = GET ] || printf 'header = "Content-Length: 0"\n'
    } | curl -K -
    return
  fi
  case $rest_url in
    http://*) c_host=${rest_url#http://} ;;
    *)
      echo "curl is not installed, and $rest_url is not plain HTTP" >&2
      return 69
      ;;
  esac
  c_base=/${c_host#*/}
  [ "/$c_host" != "$c_base" ] || c_base=
  c_host=${c_host%%/*}
  case $c_host in *:*[0-9]) ;; *) c_host=$c_host:80 ;; esac
  for c_path in $c_paths; do
    {
      printf '%s %s%s HTTP/1.0\r\nHost: %s\r\n' "$c_method" "$c_base" "$c_path" "$c_host"
      for c_header in "$@"; do printf '%s\r\n' "$c_header"; done
      [ "$c_method" = GET ] || printf 'Content-Length: 0\r\n'
      printf '\r\n'
    } | patience_s=$c_patience say "${c_host%:*}" "${c_host##*:}" || [ $? -ne 69 ] || return 69
    printf '\n=== end\n'
  done
}

#:: c_answers
# c_answers "PATH…": print each response from standard input under "### PATH": status line, content type, and body without link URLs,
# passwords and tokens. Names that look like links are kept by escaping one character.
# The pipeline holds several copies of a response, so it is cut off at 1/32 of the available memory, and at 256 MB.
c_answers() {
  c_memory
  {
    (c_cap $((c_free > 0 && c_free < 8000000 ? c_free * 32 : 256000000)))
    [ -z "$(c_cap 1)" ] || echo 'a response is too large for the free memory of this host' >&2
  } | tr -d '\r' | awk -v RS='}' -v paths="$1" '
    # Records end at braces, because mawk takes quadratic time to read a long line.
    function show(text, end) {
      if (!begun) {
        begun = head = 1
        print "### " path[++shown]
      }
      if (!within) {
        if (text end == "=== end\n") { begun = 0; return }
        wanted = !head || text ~ /^(HTTP|[Cc]ontent-[Tt]ype|$)/
        if (text == "") head = 0
      }
      if (wanted) printf "%s%s", text, end
      within = end == ""
    }
    BEGIN { split(paths, path, " ") }
    {
      n = split((NR > 1 ? "}" : "") $0, line, "\n")
      for (i = 1; i < n; i++) show(line[i], "\n")
      if (line[n] != "") show(line[n], "")
    }
    END { if (within) print "" }' | sed '
    s#\("name" *: *"https\{0,1\}:\)/#\1\\/#g
    s#\\"http#\\u0022http#g
    s#"https\{0,1\}://[^"\\]*"#""#g
    s#\("password" *: *"\)[^"\\]*\(\\.[^"\\]*\)*"#\1***REDACTED***"#g
    s#\(/tokens/\|find token: \)[^",} \\]*#\1***REDACTED***#g'
}

#:: rest_login
# rest_login: log in with .midonetrc, which is never printed. Prints "### login", the status line and any reason for refusal. Returns 1 if
# refused, 69 without an HTTP client. The slow lane logs in once; later commands reuse the token or give up.
rest_login() {
  c_file=$HOME/.midonetrc
  if [ ! -r "$c_file" ]; then
    echo "$c_file cannot be read (it holds the API URL and credentials)" >&2
    return 1
  fi
  rest_url=$(c_setting api_url)
  rest_url=${rest_url%/}
  case $rest_url in
    *[!A-Za-z0-9:/._~@%\[\]-]* | '')
      echo "$c_file has no valid api_url" >&2
      return 1
      ;;
  esac
  case $c_notes in
    *"${nl}token "*)
      c_text=${c_notes##*"${nl}token "}
      rest_token=${c_text%% *}
      section login
      printf '%s\n' "${c_text#* }"
      return
      ;;
    *"${nl}login"*)
      echo "login failed and was not retried" >&2
      return 1
      ;;
  esac
  echo "$nonce+login" >&2
  c_text=$(printf '%s:%s' "$(c_setting username)" "$(c_setting password)" | base64 | tr -d '\n')
  c_text=$(rest_seconds=5 c_rest POST /login "Authorization: Basic $c_text" \
    "X-Auth-Project: $(c_setting project_id | tr -d '\\"')" 'Accept: */*') || [ $? -ne 69 ] || return 69
  rest_token=$(printf '%s\n' "$c_text" | sed -n 's/.*"key"[[:blank:]]*:[[:blank:]]*"\([^"\\]*\)".*/\1/p')
  if [ -n "$rest_token" ]; then
    c_text=$(printf '%s\n' "${c_text%%"$nl"*}" | tr -d '\r')
    printf '%s+token %s %s\n' "$nonce" "${rest_token%%"$nl"*}" "$c_text" >&2
    section login
    printf '%s\n' "$c_text"
    return
  fi
  printf '%s\n' "$c_text" | c_answers login
  return 1
}
# c_setting NAME: print a value from .midonetrc.
c_setting() {
  tr -d '\r' <"$c_file" | sed -n "/^[[:blank:]]*$1[[:blank:]]*[=:]/{s///; s/^[[:blank:]]*//; s/[[:blank:]]*\$//; p; }" | tail -n 1
}

#:: rest_get
# rest_get PATH TYPE…: print an API response in the format of c_answers. TYPE is the part between "application/vnd.org.midonet." and
# "+json", newest first. Types are tried one at a time because 5.x rejects a list (406). The last resort is any type, which returns old
# formats up to 2015.06.
rest_get() {
  c_name=$1
  shift
  for rest_type in "$@" '*/*'; do
    case $rest_type in '*/*') ;; *) rest_type=application/vnd.org.midonet.$rest_type+json ;; esac
    c_text=$(c_rest GET "$c_name" "X-Auth-Token: $rest_token" "Accept: $rest_type" | c_answers "$c_name")
    case $c_text in "### $c_name${nl}HTTP/"[0-9]" 406"* | "### $c_name${nl}HTTP/"[0-9].[0-9]" 406"*) ;; *) break ;; esac
  done
  printf '%s\n' "$c_text"
}

#:: rest_each
# rest_each PATH TYPE…: rest_get for each line of standard input, substituted for ID in PATH. Long lists use four parallel requests, because
# Keystone can add a second to each.
rest_each() {
  c_each=$1
  shift
  c_all=$(sed "s#.*#${c_each%%ID*}&${c_each#*ID}#")
  [ -n "$c_all" ] || return 0
  # The first response determines the type for the rest.
  rest_get "${c_all%%"$nl"*}" "$@"
  case $c_all in *"$nl"*) ;; *) return 0 ;; esac
  printf '%s\n' "${c_all#*"$nl"}" | awk '{ printf "%s%s", $0, NR % 8 ? " " : "\n" } END { print "" }' | while read -r c_1; do
    read -r c_2; read -r c_3; read -r c_4
    together 'c_few "$c_1"' 'c_few "$c_2"' 'c_few "$c_3"' 'c_few "$c_4"'
  done
}
c_few() {
  [ -z "$1" ] || c_rest GET "$1" "X-Auth-Token: $rest_token" "Accept: $rest_type" | c_answers "$1"
}

#:: together
# together COMMAND…: run the commands concurrently and print their output in order.
together() {
  c_one=$1
  shift
  case $# in
    0) eval "$c_one" </dev/null ;;
    *) together "$@" | { eval "$c_one" </dev/null; cat; } ;;
  esac
}

#:: rest_lean
# rest_lean: strip nulls, links and host interfaces from an API response. This more than halves a port list.
rest_lean() {
  sed '
    s/"hostInterfaces" *: *\[\({[^{}]*}[, ]*\)*\] *, *//g
    s/"[A-Za-z0-9]*" *: *null *, *//g
    s/"[A-Za-z0-9]*" *: *"" *, *//g
    s/, *"[A-Za-z0-9]*" *: *null//g
    s/, *"[A-Za-z0-9]*" *: *""//g'
}

#:: rest_ids
# rest_ids FIELD…: print the IDs of the objects on standard input that have all these fields set.
rest_ids() {
  awk -v RS='}' -v fields="$*" '
    BEGIN { n = split(fields, field, " ") }
    {
      # A name may hold a brace: what follows belongs to the same object.
      if (match($0, /"id" *: *"[0-9a-fA-F-]+"/)) {
        id = substr($0, RSTART, RLENGTH)
        sub(/^"id" *: *"/, "", id)
        sub(/"$/, "", id)
        object = ""
      }
      if (id == "") next
      object = object $0
      for (i = 1; i <= n; i++) if (object !~ "\"" field[i] "\" *: *(\"[^\"]|[1-9])") next
      print id
      id = ""
    }'
}

#:: rest_neutron
# rest_neutron: MidoNet's copy of Neutron's objects, as Neutron's plugin sent them.
rest_neutron() {
  together 'rest_get /neutron/networks' 'rest_get /neutron/ports' 'rest_get /neutron/security_groups' 'rest_get /neutron/floating_ips'
}

#:: rest_subnets
# rest_subnets: print "BRIDGE/dhcp/10.0.0.0_24" for each subnet in the /bridges/ID/dhcp responses on standard input.
rest_subnets() {
  awk '
    /^### / { split($2, path, "/"); next }
    { while (match($0, /"subnetPrefix" *: *"[0-9.]+"/)) {
        prefix = substr($0, RSTART, RLENGTH); $0 = substr($0, RSTART + RLENGTH)
        if (!match($0, /"subnetLength" *: *[0-9]+/)) break
        bits = substr($0, RSTART, RLENGTH); gsub(/[^0-9.]/, "", prefix); gsub(/[^0-9]/, "", bits)
        print path[3] "/dhcp/" prefix "_" bits } }'
}

#:: log_records
# log_records BYTES WORDS FILE…: under "### FILE", print up to BYTES of each log's newest errors, warnings and matches of WORDS (an optional
# extended regex), with short stack traces. Reads the last $log_bytes and keeps the last $log_age_s seconds, if set. If that omits entries,
# "### FILE from TIME" (or "from ?") marks where coverage starts. FILE may be a pattern. Only regular files are read, because a terminal or
# pipe would block.
log_records() {
  c_bytes=$1 c_words=$2 c_text='' c_since=''
  shift 2
  if [ -n "$log_age_s" ]; then
    c_since=$(date -d "@$(($(date +%s) - log_age_s))" '+%Y-%m-%d %H:%M:%S') ||
      echo "the date command cannot compute the time $log_age_s seconds ago" >&2
  fi
  for c_file in "$@"; do
    [ -f "$c_file" ] || continue
    c_text=1
    if [ ! -r "$c_file" ]; then
      echo "$c_file: Permission denied" >&2
      continue
    fi
    tail -c "${log_bytes:-1000000}" "$c_file" |
      awk -v file="$c_file" -v limit="${log_bytes:-1000000}" -v since="$c_since" -v budget="$c_bytes" -v words="$c_words" '
      function time(text) {
        if (!match(substr(text, 1, 200), /[0-9][0-9][0-9][0-9][-.\/][0-9][0-9][-.\/][0-9][0-9][ T][0-9][0-9]:[0-9][0-9]:[0-9][0-9]/)) return ""
        return substr(text, RSTART, RLENGTH)
      }
      function digits(text) { gsub(/[^0-9]/, "", text); return text "" }
      function keep(text, first) { n++; line[n] = text; start[n] = first }
      BEGIN { oldest = digits(since) }
      {
        size += length($0) + 1
        text = substr($0, 1, 1000)
        head = substr(text, 1, 90)
        if (head ~ /^(SEVERE|WARNING): /) { if (before != "") keep(before, 1); keep(text, before == ""); more = 1; wanted = 1 }
        else if (head ~ /^ ?\[?([0-9][0-9]|INFO |WARN |ERROR|FATAL|DEBUG|TRACE|log4j:|[A-Z][a-z][a-z] [0-9 ][0-9]?(, | [0-9][0-9]:))/) {
          if (NR > 1 && !whole) { whole = NR; torn = n; from = time(text) }
          wanted = head ~ /(^|[ :\[])(ERROR|WARN|WARNING|FATAL|SEVERE)[] :]/ || (words != "" && text ~ words)
          if (wanted && oldest != "" && time(text) != "" && digits(time(text)) < oldest) wanted = 0
          more = 0
          if (wanted) keep(text, 1)
        }
        else if (wanted && more < 5) { more++; keep(text, 0) }
        before = head ~ /^[A-Z][a-z][a-z] [0-9][0-9]?, / ? text : ""
      }
      END {
        cut = size >= limit + 0
        # Drop the partial line.
        first = cut ? (whole ? torn : n) : 0
        i = n
        while (i > first && (kept += length(line[i]) + 1) <= budget) i--
        left = i > first
        for (i++; i <= n && !start[i]; i++) ;
        if (left) from = i <= n ? time(line[i]) : "?"
        else if (!cut) from = since
        else if (from == "") from = "?"
        else if (oldest != "" && digits(from) < oldest) from = since
        printf "### %s%s\n", file, from == "" ? "" : " from " from
        for (; i <= n; i++) print line[i]
      }'
  done
  [ -n "$c_text" ] || echo "no log: $*" >&2
}

#:: listening
# listening PORT…: print "ADDRESS PORT" for the first listening TCP port, preferring 127.0.0.1, or 127.0.0.1 and the first port if none is
# listening. The kernel's table needs no root, and is hexadecimal in host byte order.
listening() {
  cat /proc/net/tcp /proc/net/tcp6 2>/dev/null | awk -v ports="$*" '
    function number(text, at) { return 16 * index(digits, substr(text, at, 1)) + index(digits, substr(text, at + 1, 1)) - 17 }
    function four(text) { return number(text, 7) "." number(text, 5) "." number(text, 3) "." number(text, 1) }
    function six(text, at, word) {
      for (at = 1; at < 32; at += 8) {
        word = substr(text, at, 8)
        said = said (at > 1 ? ":" : "") substr(word, 7, 2) substr(word, 5, 2) ":" substr(word, 3, 2) substr(word, 1, 2)
      }
      return said
    }
    BEGIN {
      digits = "0123456789ABCDEF"
      wanted = split(ports, port, " ")
      for (i = 1; i <= wanted; i++) place[sprintf("%04X", port[i])] = i
    }
    $4 == "0A" && split($2, own, ":") == 2 && (i = place[own[2]]) {
      text = own[1]
      if (text ~ /^0+$/ || text ~ /7F$/ && (length(text) == 8 || text ~ /^0+FFFF0000/)) found[i] = "127.0.0.1"
      else if (found[i] == "") found[i] = length(text) == 8 ? four(text) : text ~ /^0+FFFF0000/ ? four(substr(text, 25)) : six(text)
    }
    END {
      for (i = 1; i < wanted && found[i] == ""; i++) ;
      if (found[i] == "") i = 1
      print (found[i] == "" ? "127.0.0.1" : found[i]), port[i]
    }'
}

#:: zookeeper_config
# zookeeper_config: the file that the running server was started with, else the first of the usual ones.
zookeeper_config() {
  c_text=$(grep -sl '[Q]uorumPeerMain' /proc/[0-9]*/cmdline)
  for c_file in $c_text; do
    c_text=$(tr '\000' '\n' <"$c_file" | sed -n '/QuorumPeerMain$/{n;p;}')
    [ -f "$c_text" ] && [ -r "$c_text" ] || continue
    printf '%s\n' "$c_text"
    return 0
  done
  first_file /etc/zookeeper/conf/zoo.cfg /etc/zookeeper/zoo.cfg /opt/zookeeper/conf/zoo.cfg
}

#:: show_datapath
# show_datapath SHOW DUMP: print `mm-dpctl SHOW`, then tunnel traffic totals under "### tunnels". The totals need a second, low-priority
# JVM, and are skipped if there are no flows or more than 100,000.
show_datapath() {
  # mm-dpctl would load the module, and connection tracking with it.
  if command -v mm-dpctl >/dev/null && ! is_loaded openvswitch; then
    echo 'the openvswitch kernel module is not loaded' >&2
    return 1
  fi
  c_text=$(mm-dpctl --timeout 5 $1 midonet)
  c_code=$?
  [ -z "$c_text" ] || printf '%s\n' "$c_text"
  [ "$c_code" = 0 ] || return "$c_code"
  c_ports=$(printf '%s\n' "$c_text" | awk '$1 == "Port" { printf "%s ", $2 }')
  c_others=$(printf '%s\n' "$c_text" | awk '$1 == "Port" && $3 ~ /^.tnvxlan-(vtep|recirc|fip64).$/ { printf "%s ", $2 }')
  c_text=${c_text#*Flows}
  c_text=${c_text%%"$nl"*}
  c_text=${c_text##*[ :]}
  case $c_text in '' | *[!0-9]*) return 0 ;; esac
  section tunnels
  if [ "$c_text" = 0 ] || [ "$c_text" -gt 100000 ]; then
    echo "0 of $c_text flows at 0"
    return 0
  fi
  # Read the clock first, so that any later use counts as current.
  c_now
  c_guarded 15 nice -n 19 mm-dpctl --timeout 10 $2 midonet | tunnel_flows "$t" "$c_ports" "$c_others"
}

#:: tunnel_flows
# tunnel_flows NOW [PORTS [OTHERS]]: standard input, a dump of mm-dpctl (any release), summed by tunnel peer. The first line is "SEEN of ANNOUNCED
# flows at NOW", in hundredths of a second since boot; then a line for each peer and direction: its flows, their packets and bytes, the packets of
# flows with 1200 bytes a packet or more, the largest number of bytes a packet that a flow has, the packets of flows that are dropped, and
# when one was last used, in milliseconds since boot. A flow counts once for each peer that it goes to. With the datapath's PORTS
# ("#0 #1 "), lines "port N drops|gone PACKETS" sum the flows that drop what a port sends, and those that output to any other port.
# The ports OTHERS lead to no agent, so their destinations are no peers: hardware VTEPs, recirculation and NAT64 (MidoNet's FlowTranslator).
tunnel_flows() {
  nice -n 19 awk -v now="$1" -v ports="$2" -v others="$3" '
    function value(name) {
      text = substr($0, index($0, name) + length(name))
      return substr(text, 1, match(text, /[],}]/) - 1)
    }
    function add(peer) {
      flows[peer]++
      packets[peer] += p
      bytes[peer] += b
      if (p && b >= 1200 * p) large[peer] += p
      if (p && b > mean[peer] * p) mean[peer] = b / p
      if (drop) dropped[peer] += p
      if (used > last[peer]) last[peer] = used
    }
    function finish() {
      if (!flow) return
      seen++
      if (from != "") add(from " from")
      for (peer in to) { add(peer " to"); delete to[peer] }
      if (drop && p && from == "") lost[input " drops"] += p
      for (port in gone) { lost[port " gone"] += p; delete gone[port] }
      flow = 0
    }
    { part = substr($0, 5, 3) }
    part == "  S" { if (/SetKey\{Tunnel/) to[target = value("ipv4_dst=")] }
    part == "  T" { if (from == "" && /^ +Tunnel/) from = value("ipv4_src=") }
    part == "  I" { if (/InPort/) input = value("InPort{") + 0 }
    part == "  O" && /Output/ {
      port = value("=") + 0
      if (!index(ports, "#" port " ")) gone[port]
      if (index(others, "#" port " ")) delete to[target]
    }
    part == "Mat" { input = value("InputPortNumber=") + 0; if (/, TunnelSrc=/) from = value(", TunnelSrc=") }
    part == "act" || part == "Act" { acts = 1; drop = /empty|\[\]/ }
    part == "sta" || part == "Sta" { p = value("packets=") + 0; b = value("bytes=") + 0 }
    part == "las" || part == "Las" { used = $NF + 0; whole = timed = 1 }
    NR > 1 && (part == "ow:" || part == "ow") { finish(); flow = 1; from = ""; p = b = used = whole = acts = drop = 0 }
    NR == 1 && $2 ~ /^flow/ { announced = $1 }
    END {
      # 2014.11 does not print a time for every flow.
      if (whole || (!timed && acts && seen + 1 == announced)) finish()
      print seen + 0, "of", (announced == "" ? "?" : announced), "flows at", now
      for (peer in flows)
        printf "%s %.0f %.0f %.0f %.0f %.0f %.0f %.0f\n", peer, flows[peer], packets[peer], bytes[peer], large[peer], mean[peer], dropped[peer], last[peer]
      if (ports != "") for (port in lost) printf "port %s %.0f\n", port, lost[port]
    }'
}

#:: path_flows
# path_flows DUMP: twice, some seconds apart, the flows of the datapath that hold one of $path_from and one of $path_to (addresses, hardware
# addresses), as `mm-dpctl DUMP` prints them, below "### flows NOW" with the time in hundredths of a second since boot. Also the flows from
# the tunnels of $path_peers that match any address: one of them carries everything that a host sends to a port. Below "### ports", lines
# "PORT received|sent PACKETS" and "KEY tunnel PACKETS" sum up the growth of all flows, if there are at most 20,000 and none was cut off.
# With $path_dump=no only counters are read.
path_flows() {
  # "INTERFACE COUNTER PACKETS". The two readings enclose both dumps, so they include all that the flows count.
  c_counters() {
    section "counters $(date +%s.%N)"
    awk 'sub(/:/, " ") { print $1, "received", $3; print $1, "sent", $11; print $1, "dropped_out", $13
      print $1, "refused", $4; print $1, "refused", $5 }' /proc/net/dev
    tc -s qdisc show 2>/dev/null | awk '
      $1 == "qdisc" { link = $5; name = $2 == "ingress" ? "dropped_in" : $2 == "clsact" ? "filtered" : $6 == "root" ? "dropped_out" : "" }
      $1 == "Sent" && name && sub(/,/, "", $7) { print link, name, $7 }'
  }
  is_loaded openvswitch || path_dump=no
  c_counters
  for c_pause in 0 5; do
    sleep "$c_pause"
    [ "$path_dump" != no ] || continue
    c_now
    section "flows $t"
    c_guarded 10 nice -n 19 mm-dpctl --timeout 8 $1 midonet
    echo
  done | nice -n 19 awk -v from="$path_from" -v to="$path_to" -v peers="$path_peers" '
    function any(words) {
      gsub(/\./, "[.]", words)
      gsub(/ /, "|", words)
      return "(^|[^0-9a-fA-F.:])(" words ")([^0-9a-fA-F.:]|$)"
    }
    # The number after a name; the text is left with what follows it.
    function number(name) {
      if (!match(text, name "[0-9]+")) return ""
      found = substr(text, RSTART, RLENGTH)
      text = substr(text, RSTART + RLENGTH)
      sub(/^[^0-9]+/, "", found)
      return found
    }
    function sum(key, packets) {
      if (sample == 1) { before[key] = packets; return }
      if (key in before && before[key] <= packets) packets -= before[key]
      text = flow
      grown[number("(InputPortNumber=|InPort[{])") " received"] += packets
      while ((port = number("Output[{]port=")) != "") grown[port " sent"] += packets
      text = flow
      if ((tunnel = number("SetKey[{]Tunnel[{]tun_id=")) != "") grown[tunnel " tunnel"] += packets
    }
    function finish() {
      shared = flow ~ peers && flow ~ /[Mm]ask:/ && flow !~ /SetKey|[{ ](src|dst|sip|tip)=255[.]/
      if (shared || (flow ~ from && flow ~ to)) printf "%s", flow
      text = flow
      if (!many && match(flow, /[Aa]ctions:/)) { key = substr(flow, 1, RSTART); sum(key, number("packets=") + 0) }
      flow = ""
    }
    BEGIN { from = any(from); to = any(to); peers = "(ipv4_src|TunnelSrc)" any(peers) }
    /^### flows / { finish(); print; sample++; head = NR + 1; next }
    NR == head { print; many += $1 + 0 > 20000; unread += $1; next }
    /^ *Flow:? *$/ { finish(); unread-- }
    NF { flow = flow $0 "\n" }
    END {
      finish()
      if (sample && !many && !unread) { print "### ports"; for (port in grown) printf "%s %.0f\n", port, grown[port] }
    }' || return
  c_counters
}

#:: undo_later
# undo_later DIRECTORY SECONDS UNDO [WORK]: start a timer that outlives the collector and the connection; succeeds once it is armed. The timer
# makes DIRECTORY, which is its lock, and runs WORK there. After SECONDS, on a signal, or when DIRECTORY/stop appears, it repeats UNDO until
# that succeeds (for an hour at most), removes DIRECTORY, and ends together with all of WORK.
undo_later() {
  c_text=$(
    unset MIDONET_COLLECTOR
    setsid sh -c '
      trap left=0 HUP INT TERM PIPE
      left=$2 tries=360
      mkdir "$1" && cd "$1" || exit
      echo armed
      exec >/dev/null 2>&1
      echo 0 >/proc/self/oom_score_adj
      eval "$4" &
      while [ "$left" -gt 0 ] && [ ! -e stop ]; do sleep 1; left=$((left - 1)); done
      until eval "$3" || [ "$tries" = 0 ]; do sleep 10; tries=$((tries - 1)); done
      rm -rf "$1"
      kill -s KILL 0' midonet-undo "$@" 2>&1 </dev/null &
  )
  [ "$c_text" != armed ] || return 0
  echo "the timer that undoes it could not be armed: $c_text" >&2
  return 1
}

#:: zookeeper_port
# zookeeper_port [FILE]: the configured client port, or 2181. Since 3.5 it can follow ";" in a server line.
zookeeper_port() {
  for c_file in "$@" /etc/zookeeper/conf/zoo.cfg /etc/zookeeper/zoo.cfg /opt/zookeeper/conf/zoo.cfg; do
    [ -f "$c_file" ] && [ -r "$c_file" ] || continue
    sed -n '
      s/^[[:space:]]*clientPort[[:space:]]*=[[:space:]]*\([0-9][0-9]*\).*/\1/p
      s/^[[:space:]]*server\.[0-9][^;]*;\(.*:\)\{0,1\}\([0-9][0-9]*\)[[:space:]]*$/\2/p' "$c_file" | tail -n 1 | grep . && return
    break
  done
  echo 2181
}

#:: zookeeper_at
# zookeeper_at: the server's client address and port.
zookeeper_at() {
  listening "$(zookeeper_port "$(zookeeper_config)")"
}

#:: cassandra_at
# cassandra_at: the server's client address and port.
cassandra_at() {
  c_file=$(first_file /etc/cassandra/cassandra.yaml /etc/cassandra/conf/cassandra.yaml)
  c_text=$(sed -n 's/^native_transport_port:[[:space:]]*\([0-9][0-9]*\).*/\1/p' "$c_file" 2>/dev/null | tail -n 1)
  listening "${c_text:-9042}"
}

#:: api_at
# api_at PORT: the API's address and port. Uses the port in ~/.midonetrc if nothing listens on PORT.
api_at() {
  c_text=$(sed -n 's#^ *api_url *[=:] *[a-z]*://[^/]*:\([0-9][0-9]*\).*#\1#p' "$HOME/.midonetrc" 2>/dev/null | tail -n 1)
  listening "$1" $c_text
}

#:: go_raw
{
  exec 3>&1 </dev/null 2>/dev/null
  c_main
  exit 0
}
#:: go_terminal
{
  exec 3>&1 </dev/null 2>/dev/null
  # Otherwise the terminal turns LF into CRLF.
  stty -opost <&1
  c_main
  exit 0
}
