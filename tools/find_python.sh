#!/bin/sh
# Print the Python interpreter to use, or explain why there is none.
#
# usage: find_python.sh [INTERPRETER | VERSION…]
#
# With an interpreter (a path or a command), that one is checked and printed. With versions (3.12 3.11), the first one that
# exists is printed. Without arguments: 3.12 first, because it drives the widest range of ansible-core (2.16 to 2.21).
# A Python that is newer than all tested ones comes last, and is tried with a note.
# An interpreter counts only when it really runs (a pyenv shim may exist for a version that is not selected) and can make a
# virtual environment (Debian ships ensurepip apart, in python3-venv).
set -u

usable() {
    "$1" -c 'import ensurepip, venv' >/dev/null 2>&1
}

version() {
    "$1" -c 'import sys; print("%d.%d" % sys.version_info[:2])' 2>/dev/null
}

tested="3.12 3.13 3.14 3.11"

is_new_enough() {
    [ "${1%%.*}" = 3 ] && [ "${1#*.}" -ge 11 ]
}

choose() {
    case " $tested " in
    *" $(version "$1") "*) ;;
    *) echo "Python $(version "$1") has not been tested with this collection; trying it" >&2 ;;
    esac
    command -v "$1"
    exit 0
}

if [ $# -eq 1 ] && [ -n "$1" ] && ! printf '%s' "$1" | grep -Eq '^3\.[0-9]+$'; then
    if ! command -v "$1" >/dev/null 2>&1; then
        echo "PYTHON=$1: there is no such interpreter" >&2
        exit 1
    fi
    found=$(version "$1")
    [ -n "$found" ] || { echo "PYTHON=$1 does not run" >&2 && exit 1; }
    is_new_enough "$found" || { echo "PYTHON=$1 is Python $found; 3.11 or newer is needed" >&2 && exit 1; }
    if ! usable "$1"; then
        echo "PYTHON=$1 cannot make virtual environments (on Debian and Ubuntu: apt-get install python3-venv)" >&2
        exit 1
    fi
    choose "$1"
fi

wanted_versions=$(echo "$*" | sed 's/ / or /g')
# shellcheck disable=SC2046,SC2086  # each version is an argument
[ -n "$wanted_versions" ] || set -- $tested $(seq -f 3.%g 15 30)
half_usable=
for wanted in "$@"; do
    is_new_enough "$wanted" || { echo "Python $wanted cannot be used; 3.11 or newer is needed" >&2 && exit 1; }
    for candidate in "python$wanted" python3 "${PYENV_ROOT:-$HOME/.pyenv}"/versions/"$wanted".*/bin/python3; do
        command -v "$candidate" >/dev/null 2>&1 || continue
        [ "$(version "$candidate")" = "$wanted" ] || continue
        if usable "$candidate"; then
            choose "$candidate"
        fi
        half_usable=$candidate
    done
done
if [ -n "$half_usable" ]; then
    echo "$half_usable cannot make virtual environments (on Debian and Ubuntu: apt-get install python3-venv)" >&2
else
    echo "no Python ${wanted_versions:-3.11 or newer} was found; install one, or name it: make PYTHON=/path/to/python3" >&2
fi
exit 1
