#!/usr/bin/env bash
# The entry point of the image. `node` and `admin` run one process, `rabbitmq-server` runs both, and all else runs as it is.
set -eu
case ${1:-} in
  node | admin) exec /opt/leveret/bin/serve "$1" ;;
  '' | -*) exec rabbitmq-server "$@" ;;
  *) exec "$@" ;;
esac
