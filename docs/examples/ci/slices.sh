#!/bin/sh
# usage: slices.sh /PATH/TO/INVENTORY LIMIT…    Runs one slice per limit, such as rack1 rack2 rack3, and exits with the status of merge.
inventory=$1
shift
shared=$(mktemp -d "$PWD/run.XXXXXX") || exit
key=$(od -An -N16 -tx1 /dev/urandom | tr -d ' ')

job() {
    directory=$(mktemp -d)
    mkdir "$directory/env"
    printf 'midonet_record_dir: %s\nmidonet_pseudonym_key: "%s"\n' "$shared" "$key" >"$directory/env/extravars"
    ansible-runner run "$directory" --inventory "$inventory" --playbook "midonet.diagnostics.$1" --cmdline "--become $2"
    code=$?
    rm -r "$directory"
    return $code
}

job gather "--limit api,zookeeper,cassandra" || exit
for limit in "$@"; do
    job gather "--limit $limit -e midonet_plan=$shared" &
done
wait
job merge "-e midonet_records=$shared"
