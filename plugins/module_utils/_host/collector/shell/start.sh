# shellcheck shell=sh
# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
#
# The end of the script, which starts the run: go_terminal if the output goes through a terminal, otherwise go_raw.
#
# shellcheck disable=SC2317  # a script gets only one of the sections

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
