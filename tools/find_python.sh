#!/bin/sh
# Print the Python interpreter to use, or explain why there is none.
#
# usage: find_python.sh [INTERPRETER]
#
# With an interpreter (a path or a command), that one is checked and printed. Without one, the version in .python-version is looked for,
# and then a newer one. An interpreter counts only when it really runs (a pyenv shim may exist for a version that is not selected) and can
# make a virtual environment (Debian ships ensurepip apart, in python3-venv).
set -u

needed=$(cat "$(dirname "$0")/../.python-version")

is_new_enough() {
    "$1" -c "import sys; sys.exit(sys.version_info < (${needed%.*}, ${needed#*.}))" >/dev/null 2>&1
}

choose() {
    if ! "$1" -c 'import ensurepip, venv' >/dev/null 2>&1; then
        echo "$1 cannot make virtual environments (on Debian and Ubuntu: apt-get install python3-venv)" >&2
        exit 1
    fi
    command -v "$1"
    exit 0
}

if [ -n "${1:-}" ]; then
    is_new_enough "$1" && choose "$1"
    echo "PYTHON=$1 does not run, or is older than Python $needed" >&2
    exit 1
fi

for candidate in "python$needed" python3 "${PYENV_ROOT:-$HOME/.pyenv}"/versions/"$needed".*/bin/python3; do
    is_new_enough "$candidate" && choose "$candidate"
done
echo "no Python $needed or newer was found; install one, or name it: make PYTHON=/path/to/python3" >&2
exit 1
