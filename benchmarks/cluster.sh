#!/bin/sh
# Runs three nodes and an admin until it is ended, with AMQP on PORT to PORT+2 and HTTP on PORT+10000, so that run.py can
# measure several builds or JVMs in one run. bin/prepare-node has made FOLDER, and bin/prepare-admin FOLDER/admin.
# With STOMP=true, the nodes have STOMP from PORT+15000 on, and with MQTT=true, MQTT from PORT+16000 on.
# NODES sets another number of nodes, and BIN the scripts of another checkout. SIGUSR1 starts the last node again.
set -eu
port=${1:?usage: benchmarks/cluster.sh PORT FOLDER}
folder=${2:?usage: benchmarks/cluster.sh PORT FOLDER}
bin=${BIN:-$(dirname "$0")/../bin}
last=$((port + ${NODES:-3} - 1))
data=$(mktemp -d)
started=
trap 'kill -9 $started || true; wait; rm -rf "$data"' EXIT
trap exit INT TERM

members=
for each in $(seq "$port" $last); do
  members=$members,rabbit$each@localhost=127.0.0.1:$((each + 11000)):$((each + 12000)):$((each + 13000)):$((each + 14000))
done
LEVERET_SECRET=$(od -An -N16 -tx1 /dev/urandom | tr -d ' ')
export LEVERET_SECRET LEVERET_INITIAL_MEMBERS="${members#,}" LEVERET_BIND=127.0.0.1 LEVERET_METRICS_PORT=none

start_node() {
  each=$1
  LEVERET_NODE_NAME=rabbit$each@localhost LEVERET_AMQP_PORT=$each LEVERET_DATA=$data/$each \
    LEVERET_STOMP=${STOMP:-false} LEVERET_STOMP_PORT=$((each + 15000)) \
    LEVERET_MQTT=${MQTT:-false} LEVERET_MQTT_PORT=$((each + 16000)) \
    LEVERET_JAR=$folder/node-service.jar "$bin/run-node" &
  started="$started $!"
}
trap 'start_node $last' USR1
for each in $(seq "$port" $last); do start_node "$each"; done
LEVERET_ADMIN_BIND=127.0.0.1 LEVERET_ADMIN_PORT=$((port + 10000)) LEVERET_DATA=$data/admin \
  LEVERET_JAR=$folder/admin/admin-ui.jar "$bin/run-admin" &
started="$started $!"
until wait; do :; done
