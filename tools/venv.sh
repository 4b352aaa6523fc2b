#!/bin/sh
# Bring a virtual environment to what requirement files pin; make it first when it is missing, broken or of another Python.
#
# usage: venv.sh DIRECTORY INTERPRETER REQUIREMENTS_FILE…
set -eu

directory=$1 interpreter=$2
shift 2

version() {
    "$1" -c 'import sys; print(sys.version_info[:3])' 2>/dev/null || echo none
}

if [ "$(version "$directory/bin/python")" != "$(version "$interpreter")" ]; then
    echo "making $directory with $("$interpreter" --version)"
    rm -rf "$directory"
    "$interpreter" -m venv "$directory"
fi

echo "installing $* into $directory"
for file in "$@"; do
    shift
    set -- "$@" --requirement "$file"
done
# Compiling is much of an installation's time, and the other environments import only a small part of what they have.
[ "$directory" = .venv ] || set -- "$@" --no-compile
# The lists are complete. Without --no-deps, older releases of pip take urllib3[socks] for a package that is not pinned.
"$directory/bin/python" -m pip install --quiet --disable-pip-version-check --no-input --require-hashes --no-deps "$@"
