#!/bin/sh
# Lock each requirements/NAME.in into NAME.txt, with all dependencies and their hashes, for every platform. Needs uv.
#
# usage: lock.sh [--upgrade | --upgrade-package NAME]     without one, locked versions stay where they can
set -eu
cd "$(dirname "$0")/../requirements"

options="$*" include=

# lock NAME OPTION…
lock() {
    name=$1
    shift
    # shellcheck disable=SC2086
    locked=$(uv pip compile "$name.in" --output-file "$name.txt" --python-version "$(cat ../.python-version)" \
        --universal --generate-hashes --no-annotate --no-header $options "$@")
    printf '# Generated from %s.in by tools/lock.sh.\n%b%s\n' "$name" "$include" "$locked" | sed '2,${/^#/d;/^$/d;}' >"$name.txt"
}

lock base
lock bench
include='-r base.txt\n'
options="$options --constraint base.txt $(sed -n 's/^\([a-z0-9-]*\)==.*/--no-emit-package \1/p' base.txt)"
lock run
lock molecule --constraint run.txt
# These four share an environment.
lock docs --constraint run.txt
lock lint --constraint run.txt --constraint docs.txt
lock test --constraint docs.txt --constraint lint.txt
lock mutants --constraint docs.txt --constraint lint.txt --constraint test.txt
