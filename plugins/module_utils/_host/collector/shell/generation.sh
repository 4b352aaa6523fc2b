# shellcheck shell=sh
# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
#
# Commands that differ between MidoNet generations.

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
