# shellcheck shell=sh
# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
#
# A client for MidoNet's REST API.
#
# shellcheck disable=SC2016  # quoted code is expanded when it runs
# shellcheck disable=SC2034  # some variables are read by other parts of the script, or only fill a position
# shellcheck disable=SC2086  # lists of words are split on purpose
# shellcheck disable=SC2154  # variables come from other parts of the script

#:: probe_api
# probe_api PORT: send an anonymous request to the local API, whose default port is PORT. Returns 1 if it connects but gets no reply.
probe_api() {
  patience_s=6
  c_at=$(api_at "$1")
  c_response=$(printf 'GET /midonet-api/ HTTP/1.0\r\nHost: localhost\r\nAccept: */*\r\n\r\n' | say $c_at)
  printf '%s\n' "$c_response"
  [ -n "$c_response" ] || case $(connect $c_at) in *' open') return 1 ;; esac
}

#:: try_token
# try_token PORT: unless rest_login has credentials, make the local API check a token that does not exist. Prints nothing if it cannot
# connect, and else "### token" and any response.
try_token() {
  [ ! -r "$HOME/.midonetrc" ] || return 0
  patience_s=10
  c_at=$(api_at "$1")
  case $(connect $c_at) in *' open') ;; *) return 0 ;; esac
  printf 'GET /midonet-api/system_state HTTP/1.0\r\nHost: localhost\r\nAccept: */*\r\nX-Auth-Token: midonet-diagnostics\r\n\r\n' |
    { section token; say $c_at; } || true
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
      not_installed curl
      return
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
    } | patience_s=$c_patience say "${c_host%:*}" "${c_host##*:}" || [ $? -ne 127 ] || return 127
    printf '\n=== end\n'
  done
}

#:: c_responses
# c_responses "PATH…": print each response from standard input under "### PATH": status line, content type, and body without link URLs,
# passwords and tokens. Names that look like links are kept by escaping one character.
# The pipeline holds several copies of a response, so it is cut off at 1/32 of the available memory, and at 256 MB.
c_responses() {
  c_memory
  {
    (c_cap $((c_free > 0 && c_free < 8000000 ? c_free * 32 : 256000000)))
    [ -z "$(c_cap 1)" ] || echo 'a response is too large for the free memory of this host' >&2
  } | tr -d '\r' | awk -v RS='}' -v paths="$1" "$(include programs/rest_responses.awk)" | sed '
    s#\("name" *: *"https\{0,1\}:\)/#\1\\/#g
    s#\\"http#\\u0022http#g
    s#"https\{0,1\}://[^"\\]*"#""#g
    s#\("password" *: *"\)[^"\\]*\(\\.[^"\\]*\)*"#\1***REDACTED***"#g
    s#\(/tokens/\|find token: \)[^",} \\]*#\1***REDACTED***#g'
}

#:: rest_login
# rest_login: log in with .midonetrc, which is never printed. Prints "### login", the status line and any reason for refusal. Returns 1 if
# refused, 127 without an HTTP client. The slow lane logs in once; later commands reuse the token or give up.
rest_login() {
  c_file=$HOME/.midonetrc
  if [ ! -r "$c_file" ]; then
    echo "$c_file cannot be read (it holds the API URL and credentials)" >&2
    return 1
  fi
  rest_url=$(midonetrc_setting api_url)
  rest_url=${rest_url%/}
  case $rest_url in
    *[!A-Za-z0-9:/._~@%\[\]-]* | '')
      echo "$c_file has no valid api_url under [cli]" >&2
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
  c_text=$(printf '%s:%s' "$(midonetrc_setting username)" "$(midonetrc_setting password)" | base64 | tr -d '\n')
  c_text=$(rest_seconds=5 c_rest POST /login "Authorization: Basic $c_text" \
    "X-Auth-Project: $(midonetrc_setting project_id | tr -d '\\"')" 'Accept: */*') || [ $? -ne 127 ] || return 127
  rest_token=$(printf '%s\n' "$c_text" | sed -n 's/.*"key"[[:blank:]]*:[[:blank:]]*"\([^"\\]*\)".*/\1/p')
  if [ -n "$rest_token" ]; then
    c_text=$(printf '%s\n' "${c_text%%"$nl"*}" | tr -d '\r')
    printf '%s+token %s %s\n' "$nonce" "${rest_token%%"$nl"*}" "$c_text" >&2
    section login
    printf '%s\n' "$c_text"
    return
  fi
  printf '%s\n' "$c_text" | c_responses login
  return 1
}

#:: midonetrc_setting
# midonetrc_setting NAME: print a value from .midonetrc.
midonetrc_setting() {
  awk -v wanted="$1" "$(include programs/midonetrc.awk)" "$HOME/.midonetrc"
}

#:: rest_get
# rest_get PATH TYPE…: print an API response in the format of c_responses. TYPE is the part between "application/vnd.org.midonet." and
# "+json", newest first. Types are tried one at a time because 5.x rejects a list (406). The last resort is any type, which returns old
# formats up to 2015.06.
rest_get() {
  c_name=$1
  shift
  for rest_type in "$@" '*/*'; do
    case $rest_type in '*/*') ;; *) rest_type=application/vnd.org.midonet.$rest_type+json ;; esac
    c_text=$(c_rest GET "$c_name" "X-Auth-Token: $rest_token" "Accept: $rest_type" | c_responses "$c_name")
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
  printf '%s\n' "${c_all#*"$nl"}" | awk "$(include programs/batches.awk)" | while read -r c_1; do
    # The shell reads a byte at a time: on a busy host, it would miss the deadline just skipping the rest of a long list.
    c_in_time || { cat >/dev/null; break; }
    read -r c_2; read -r c_3; read -r c_4
    together 'c_batch "$c_1"' 'c_batch "$c_2"' 'c_batch "$c_3"' 'c_batch "$c_4"'
  done
}

# c_in_time: whether rest_each may go on. Only rest_in_time sets a limit.
c_in_time() {
  c_now
  [ -z "$rest_until" ] || [ "$t" -lt "$rest_until" ]
}

# c_batch "PATH…": request these paths over one connection, with the type that rest_get found.
c_batch() {
  [ -z "$1" ] || c_rest GET "$1" "X-Auth-Token: $rest_token" "Accept: $rest_type" | c_responses "$1"
}

#:: rest_in_time
# rest_in_time PATH TYPE…: rest_each until the command's deadline is near. The margin is wide, because a batch that has begun is finished.
rest_in_time() {
  rest_until=$((c_limit - 900))
  if c_in_time; then rest_each "$@"; else cat >/dev/null; fi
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
  awk -v RS='}' -v fields="$*" "$(include programs/rest_ids.awk)"
}

#:: rest_subnets
# rest_subnets: print "BRIDGE/dhcp/10.0.0.0_24" for each subnet in the /bridges/ID/dhcp responses on standard input.
rest_subnets() {
  awk "$(include programs/rest_subnets.awk)"
}
