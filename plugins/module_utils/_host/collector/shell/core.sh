# shellcheck shell=sh
# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
#
# The supervisor: runs each command within its limits and frames its output. Every script contains it.
#
# script.py puts before it the assignments nonce, key, soft, token_key, buffer and the commands c_1, c_2, …; and after it the sections
# ("#:: name") of the other files that the commands mention, and the lanes c_serial and c_slow. It strips comments and indentation, and
# replaces "$(include FILE)" with the text of that file.
# All of it must run under every POSIX shell: dash, bash, busybox. No "local", no arrays, no "read -t", no process substitution.
#
# Rules that keep it right:
# - Redirections of functions and groups save the old descriptors at 10 and above, where every fork inherits them. A command that
#   cannot be killed would then keep the connection open. So descriptors are only ever changed with "exec" inside a subshell.
# - Descriptor 3 is where frames go, 7 are events for the keeper, 6 is the standard error of the command. A command holds none of them.
# - What ends a command ends its subshell and all below it, never the pipes around it: what it said so far still comes through.
# - Some shells (ksh, zsh) run the end of a pipe themselves: what changes descriptors there stands in ( ).
# - A fork costs what twenty builtins cost. One command takes four forks and one exec (head) besides its own command.
#
# shellcheck disable=SC2034  # some variables are read by other parts of the script, or only fill a position
# shellcheck disable=SC2086  # lists of words are split on purpose
# shellcheck disable=SC2154  # variables come from other parts of the script

#:: core
umask 077
LC_ALL=C LANG=C LANGUAGE=C TERM=dumb PATH="${PATH:-/usr/bin:/bin}:/usr/local/sbin:/usr/sbin:/sbin"
# Without this, tools written in Python 2 stop at the first non-ASCII name.
PYTHONIOENCODING=utf-8
# Tools written in Python must not leave compiled files behind.
PYTHONDONTWRITEBYTECODE=1
# Every release of nodetool passes JAVA_AGENT to java. Without a home directory it writes no history, and it ends too soon to gain from the
# optimising compiler, which would take a third of its processor time.
JAVA_AGENT="$JAVA_AGENT -Duser.home=/dev/null -XX:TieredStopAtLevel=1"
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
# costs a fork (tail). Returns the command's exit code if it is 0 or 127 (missing tool), otherwise 1. A line "NONCE+TEXT" passes TEXT to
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
  case $rc in 0 | 127) return "$rc" ;; esac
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

# c_pipe: the processes of one command, with the arguments of c_run.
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
#   l LANE PID          a lane began      s LANE NUMBER LIMIT   a command began      w LANE PID   its worker
#   e LANE              the command ended    t                     a second passed    q            all is over
c_keeper() {
  exec >/dev/null 3>&-
  # When the connection is cut, the keeper must be the last to go: it survives the signals, and is never its own victim.
  trap '' HUP TERM
  read -r c_pid c_rest </proc/self/stat
  before="$before/proc/$c_pid "
  limit_a='' limit_b=''
  # A lane that has not begun yet counts as running, so one that will never begin must be told from it.
  [ -n "$buffer" ] || shell_b=none
  while read -r event a b c; do
    case $event in
      l) eval "shell_$a=$b" ;;
      s) eval "command_$a=$b limit_$a=$c work_$a='' stage_$a=0" ;;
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
  c_sweep
}

# c_sweep: kill what the commands have left, until a search has identified every new process and found none of ours. A victim may fork
# between the search and the signal, and a process that was gone before it could be read may have left a child.
c_sweep() {
  for sweep in 1 2 3 4 5 6 7 8 9 10; do
    gone='' unread=''
    c_find '[0-9]*' ''
    [ -n "$victims$gone$unread" ] || break
    [ -z "$victims" ] || kill -KILL $victims
    [ -z "$unread" ] || sleep 0.1 || sleep 1
  done
}

# c_watch LANE: send TERM at the limit and KILL on the next two ticks. Survivors are in uninterruptible sleep, so close their pipes and let
# the lane continue. If there are none, the output may just be slow.
c_watch() {
  eval "limit=\$limit_$1 stage=\$stage_$1 number=\$command_$1 worker=\$work_$1 shell=\$shell_$1"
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

# c_find NUMBER WORKER: victims = the worker with all its descendants, and every orphan that carries the command's mark in its environment.
c_find() {
  c_scan
  c_grow " $$ "
  tree=$grown
  victims=' '
  case "$news " in *" $2 "*) victims=" $2 " ;; esac
  for process in $news; do
    case $tree in *" $process "*) continue ;; esac
    c_environment "$process"
    # A subshell shows the environment that its shell started with, where the mark has no number.
    case $variables in
      *"${nl}MIDONET_COLLECTOR=$key/"$1/* | *"${nl}MIDONET_COLLECTOR=$key/$nl"*) victims="$victims$process " ;;
    esac
  done
  c_grow "$victims"
  victims=${grown# }
}

# c_environment PID: variables = its environment with a newline around each variable. Only the variable itself is the mark: others may hold a
# copy, as SUDO_COMMAND does. During "exec" the environment is empty, which sets unread. It also ends early for a reader that takes it
# byte by byte, as "read" does, or that opens it long before, as a redirection does: hence cat.
c_environment() {
  variables='' c_size=''
  read -r c_size c_rest <"/proc/$1/statm" || gone=1
  # A kernel thread has no memory.
  [ "${c_size:-0}" != 0 ] || return 0
  variables=$nl$({ cat "/proc/$1/environ" || echo unreadable; } | tr '\n\000' ' \n'; echo .)
  [ "$variables" != "$nl." ] || unread=1
  [ -d "/proc/$1" ] || gone=1
}

# c_scan: news = the processes that did not exist when the collector began, and parent_PID = the parent of each.
c_scan() {
  news=
  for process in /proc/[0-9]*; do
    case $before in *" $process "*) continue ;; esac
    line=
    read -r line <"$process/stat" || { gone=1; continue; }
    line=${line##*") "}
    case $line in Z*) continue ;; esac
    line=${line#* }
    line=${line%% *}
    case $line in '' | *[!0-9]*) line=0 ;; esac
    eval "parent_${process#/proc/}=$line"
    news="$news ${process#/proc/}"
  done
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

# c_lanes: run both lanes and the ticker. Standard output carries their events to the keeper.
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

# c_main: run all commands between the markers "hello" and "bye".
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

# c_generation: set generation to legacy or v5 by the installed files, or to "-".
c_generation() {
  generation=-
  c_find_midonet
  if [ -e "$service_root/usr/share/midolman/midolman.jar" ] || [ -d "$service_root/usr/share/midonet-cluster" ]
  then generation=v5
  else
    for file in "$service_root"/usr/share/midolman/midolman-*.jar /usr/share/midonet-api; do
      [ ! -e "$file" ] || generation=legacy
    done
  fi
  [ "$generation" != - ] || c_package_generation
}

# Replaced in generation.sh, if a command depends on the generation.
c_package_generation() { :; }

# Replaced in services.sh, if a command concerns a service.
c_find_midonet() { service_root=; }
