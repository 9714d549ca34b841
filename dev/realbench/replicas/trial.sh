#!/bin/bash
# Usage: trial.sh SERVER KILL|STOP PORT READER...
# Starts three shards with one replica each, and sends the signal to the first replica 3 s after the readers start.
set -eu
server=$1 signal=$2 port=$3
shift 3
dir=$(mktemp -d)
nodes=() readers=()
trap 'kill -KILL "${nodes[@]}" 2>/dev/null; rm -r "$dir"' EXIT
for i in 0 1 2 3 4 5; do
	"$server" --port $((port + i)) --dir "$dir" --cluster-enabled yes --cluster-config-file "$i.conf" \
		--dbfilename "$i.rdb" --save "" --repl-diskless-sync-delay 0 >/dev/null &
	nodes+=($!)
done
sleep 2
redis-cli --cluster create 127.0.0.1:{"$port",$((port + 1)),$((port + 2))} --cluster-yes >/dev/null
for i in 0 1 2; do
	redis-cli --cluster add-node 127.0.0.1:{$((port + 3 + i)),"$port"} --cluster-slave \
		--cluster-master-id "$(redis-cli -p $((port + i)) cluster myid)" >/dev/null
	sleep 3
done
redis-cli -p "$port" set '{wayne}' value >/dev/null
sleep 10 # CLUSTER SLOTS lists a replica once its offset is known.
for reader; do
	"$reader" "127.0.0.1:$port" 2>/dev/null &
	readers+=($!)
done
sleep 3
kill "-$signal" "${nodes[3]}"
wait "${readers[@]}"
