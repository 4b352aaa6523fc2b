#!/bin/sh
# Build the collection and let Galaxy's importer look at the tarball; its warnings count as errors.
set -eu

root=$PWD
work=$root/.cache/importer
rm -rf "$work"
tools/export.sh "$work/source"
"$root/.venv/bin/ansible-galaxy" collection build "$work/source" --output-path "$work" >/dev/null
cd "$work"
export PATH="$root/.venv/bin:$PATH" GALAXY_IMPORTER_CONFIG="$root/tools/galaxy_importer.cfg"
unset ANSIBLE_COLLECTIONS_PATH
code=0
python -m galaxy_importer.main midonet-diagnostics-*.tar.gz >log 2>&1 || code=$?
cat log
[ $code -eq 0 ] || exit $code
if grep -Eq '^(ERROR|WARNING)' log; then
    echo "galaxy-importer: the lines above that begin with ERROR or WARNING must go" >&2
    exit 1
fi
