#!/bin/sh
# Run the main job on the recorded fleet. The fleet has faults in it, so the playbook's own exit code must be 2: this ends
# with 0 for that, and with 1 for everything else.
set -u

if [ -d .cache/manual/html ]; then
    export MIDONET_MANUAL_URL="${MIDONET_MANUAL_URL:-file://$PWD/.cache/manual/html}"
fi

.venv/bin/ansible-playbook midonet.diagnostics.troubleshoot -i inventories/real.yml -b "$@"
code=$?
case $code in
2)
    echo "make demo: this is a recording of a cloud with two faults, so exit code 2 is expected."
    exit 0
    ;;
0)
    echo "make demo: the playbook found nothing wrong in a fleet that has faults (exit code 0 where 2 was expected)" >&2
    exit 1
    ;;
*)
    echo "make demo: the playbook itself failed (exit code $code where 2 was expected)" >&2
    exit 1
    ;;
esac
