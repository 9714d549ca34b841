#!/bin/bash
# Usage: trial.sh JARS TIMING... See README.md.
set -e
here=$(realpath "$(dirname "$0")")
jars=$(realpath "$1")
dir=$(mktemp -d)
pids=()
trap 'kill -9 "${pids[@]}"; rm -r "$dir"' EXIT
cd "$dir"
for port in {28411..28416}; do
    redis-server --port "$port" --bind 127.0.0.1 --cluster-enabled yes --cluster-config-file "$port.conf" \
        --dbfilename "$port.rdb" --save '' --repl-diskless-sync-delay 0 >"$port.log" &
    pids+=($!)
done
sleep 1
redis-cli --cluster create 127.0.0.1:{28411..28416} --cluster-replicas 1 --cluster-yes >/dev/null
sleep 3
redis-cli -p 28411 set b 1
java -XX:TieredStopAtLevel=1 -Xss512k -cp "$jars/*" "$here/Silent.java" 28412 "${pids[0]}" "${@:2}"
grep 'election won' ./*.log
