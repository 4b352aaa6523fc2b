#!/bin/sh
# Lock each requirements/NAME.in into NAME.txt, with all dependencies and their hashes, for every platform and supported Python. Needs uv.
#
# usage: lock.sh [--upgrade | --upgrade-package NAME]     without one, locked versions stay where they can
set -eu
cd "$(dirname "$0")/../requirements"

options="$*" include=

# lock NAME OLDEST_PYTHON OPTION…
lock() {
    name=$1 python=$2
    shift 2
    # shellcheck disable=SC2086
    locked=$(uv pip compile "$name.in" --output-file "$name.txt" --python-version "$python" \
        --universal --generate-hashes --no-annotate --no-header $options "$@")
    printf '# Generated from %s.in by tools/lock.sh.\n%b%s\n' "$name" "$include" "$locked" | sed '2,${/^#/d;/^$/d;}' >"$name.txt"
}

lock base 3.11
lock bench 3.11
include='-r base.txt\n'
options="$options --constraint base.txt $(sed -n 's/^\([a-z0-9-]*\)==.*/--no-emit-package \1/p' base.txt)"
for each in run core-2.16 core-2.18 core-2.19 connections; do lock $each 3.11; done
for each in core-2.20 core-2.21; do lock $each 3.12; done
lock core-2.22 3.13
lock molecule 3.11 --constraint run.txt
# These four share an environment.
lock docs 3.11 --constraint run.txt
lock lint 3.11 --constraint run.txt --constraint docs.txt
lock test 3.11 --constraint docs.txt --constraint lint.txt
lock mutants 3.11 --constraint docs.txt --constraint lint.txt --constraint test.txt
