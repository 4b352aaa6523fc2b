# shellcheck shell=sh
# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
#
# connectivity.create: arms a timer that removes the test's virtual topology, then creates it.
#
# shellcheck disable=SC2086  # lists of words are split on purpose
# shellcheck disable=SC2154  # variables come from other parts of the script

find_python || exit
directory=/var/run/midonet-undo.$test_run.topology
# The timer repeats an undo that fails. After a refusal (77), that could lock the account.
undo="! grep -qs ^creating output || HOME='$HOME' $python -E -S objects.py remove $test_run || [ \$? = 77 ]"
undo_later "$directory" "$test_lifetime" "$undo" || exit
cd "$directory" && printf %s "$(include objects.py)" >objects.py || exit
"$python" -E -S objects.py create "$test_run" "$test_lifetime" "$test_external_port" $test_hosts >output
code=$?
cat output
grep -q ^creating output || sh undo
exit "$code"
