#!/bin/sh
# Runs three nodes of RabbitMQ until it is ended, with the names and ports of benchmarks/cluster.sh. PREFIX is a conda
# environment with rabbitmq-server. SIGUSR1 starts the last node again. The errors in the nodes' logs are printed at the end.
set -eu
port=${1:?usage: benchmarks/rabbitmq.sh PORT PREFIX}
prefix=${2:?usage: benchmarks/rabbitmq.sh PORT PREFIX}
data=$(mktemp -d)
export PATH="$prefix/bin:$PATH" HOME="$data" ERL_EPMD_PORT=$((port + 11000)) ERL_EPMD_ADDRESS=127.0.0.1
epmd &
epmd=$!
trap 'kill -9 $(grep -h . "$data"/*.pid) $epmd || true; wait; grep -hF "[error]" "$data"/*/*.log || true; rm -rf "$data"' EXIT
trap exit INT TERM

(umask 377 && od -An -N16 -tx1 /dev/urandom | tr -d ' \n' >"$data/.erlang.cookie")
plugins=rabbitmq_management
[ "${STOMP:-}" != true ] || plugins=$plugins,rabbitmq_stomp
[ "${MQTT:-}" != true ] || plugins=$plugins,rabbitmq_mqtt
[ "${CONSISTENT_HASH:-}" != true ] || plugins=$plugins,rabbitmq_consistent_hash_exchange
echo "[$plugins]." >"$data/plugins"
start_node() {
  each=$1
  cat >"$data/$each.conf" <<CONF
listeners.tcp.default = 127.0.0.1:$each
management.tcp.ip = 127.0.0.1
management.tcp.port = $((each + 10000))
cluster_formation.peer_discovery_backend = classic_config
cluster_formation.classic_config.nodes.1 = rabbit$port@localhost
cluster_formation.classic_config.nodes.2 = rabbit$((port + 1))@localhost
cluster_formation.classic_config.nodes.3 = rabbit$((port + 2))@localhost
CONF
  [ "${STOMP:-}" != true ] || echo "stomp.listeners.tcp.1 = 127.0.0.1:$((each + 15000))" >>"$data/$each.conf"
  [ "${MQTT:-}" != true ] || echo "mqtt.listeners.tcp.1 = 127.0.0.1:$((each + 16000))" >>"$data/$each.conf"
  RABBITMQ_NODENAME=rabbit$each@localhost RABBITMQ_DIST_PORT=$((each + 20000)) RABBITMQ_CONFIG_FILE=$data/$each.conf \
    RABBITMQ_MNESIA_BASE=$data/$each RABBITMQ_LOG_BASE=$data/$each RABBITMQ_PID_FILE=$data/$each.pid \
    RABBITMQ_ENABLED_PLUGINS_FILE=$data/plugins RABBITMQ_SERVER_ADDITIONAL_ERL_ARGS='-kernel inet_dist_use_interface {127,0,0,1}' \
    "$prefix/lib/rabbitmq/sbin/rabbitmq-server" &
}
trap 'start_node $((port + 2))' USR1
for each in $port $((port + 1)) $((port + 2)); do start_node "$each"; done
until wait; do :; done
