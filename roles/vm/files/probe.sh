# shellcheck shell=sh
# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
#
# vm.probe: With midonet_probe only. Writes two pings or TCP SYNs a second into the tap of a VM, with the other VM as their sender, so that
# the VM replies along the path. Needs Python on the host.
#
# shellcheck disable=SC2154  # variables come from other parts of the script

find_python || exit 1
program="$(include send_frames.py)"
undo_later "/var/run/midonet-undo.$tool_run.probe" 60 : "$python -c '$program' $probe_packets 2>errors"
