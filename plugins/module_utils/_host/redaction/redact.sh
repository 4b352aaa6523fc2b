# shellcheck shell=sh
# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
#
# Replace secrets with pseudonyms before they leave the host. Part of the collector's script; see docs/internals/architecture.md#redaction.
#
# shellcheck disable=SC2086  # lists of words are split on purpose
# shellcheck disable=SC2154  # variables come from other parts of the script

#:: c_scrub
# c_filter: run the filter of a command, with the arguments of c_run. Shells and sed are slow on very long words, so each gets about half the
# command's time-out in processor time. After that the command counts as killed.
c_filter() {
  # shellcheck disable=SC3045
  (ulimit -t $(($2 / 200 + 1)); eval "$4")
  # SIGKILL, SIGXCPU
  case $(($? % 128)) in 9 | 24) cat >/dev/null; printf '\n%s -\n' "$nonce" >&6 ;; esac
}

# c_scrub PROGRAM: remove secrets from standard input. The sed PROGRAM wraps each secret in $open and $close (sed_rules.py); for nested pairs,
# the outer one counts. Costs one process, plus one per secret.
c_scrub() {
  c_text=$(sed "y/$open$close/??/$nl$1" && echo x) || return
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
  [ "$c_value" = "$c_last" ] || c_pseudonym
  c_last=$c_value
  c_shown=$c_before${c_value:+$c_name}$c_after
}

# c_pseudonym: set c_name to the pseudonym of $c_value, which only passes through pipes. Needs a key, a hash tool and a built-in printf, and
# stops hashing after 200 secrets per text.
c_pseudonym() {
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
