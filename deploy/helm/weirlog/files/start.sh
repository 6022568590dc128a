#!/bin/sh
# Gives the pod its place in the cluster, by its number, and becomes the node.
set -eu

# The check of a change passes arguments, and is never held. Kubernetes restarts the container when a hold ends.
hold=${0%/*}-release/hold-$POD_NAME
[ $# -gt 0 ] || [ ! -e "$hold" ] || exec weirlog kubernetes hold --port "$HOLD_PORT" "$hold"

number=${POD_NAME##*-}
WEIRLOG_NODE_ID=$((FIRST_NODE_ID + number))
if [ "$KIND" = controller ]; then
    WEIRLOG_ROLES=controller
elif [ "$number" -lt "$CONTROLLERS" ]; then
    WEIRLOG_ROLES=broker,controller
else
    WEIRLOG_ROLES=broker
fi
WEIRLOG_CLIENT_ADVERTISED_HOST=$POD_NAME.$POD_DOMAIN
WEIRLOG_INTERNAL_ADVERTISED_HOST=$POD_NAME.$POD_DOMAIN
# Where the zone was looked up; a variable that is empty counts as not set.
[ ! -r /rack/zone ] || IFS= read -r ZONE </rack/zone || true
WEIRLOG_BROKER_RACK=${ZONE:-}
export WEIRLOG_NODE_ID WEIRLOG_ROLES WEIRLOG_CLIENT_ADVERTISED_HOST WEIRLOG_INTERNAL_ADVERTISED_HOST WEIRLOG_BROKER_RACK
if [ -n "${KAFKA_HOST:-}" ]; then
    # Where Kafka's clients outside reach this broker, and no other.
    case $KAFKA_HOST in
    *{broker}*) KAFKA_HOST=${KAFKA_HOST%%"{broker}"*}$number${KAFKA_HOST#*"{broker}"} ;;
    esac
    export WEIRLOG_KAFKA_EXTERNAL_ADVERTISED_HOST="$KAFKA_HOST"
    [ -z "${KAFKA_NODE_PORT:-}" ] ||
        export WEIRLOG_KAFKA_EXTERNAL_ADVERTISED_PORT=$((KAFKA_NODE_PORT + number))
fi
if [ -n "${NODE_TLS_CA:-}" ]; then
    # With tls.mode=allow only the node gets the files: other nodes may have no TLS, so commands in the pod use none.
    export WEIRLOG_TLS_CA="$NODE_TLS_CA" WEIRLOG_TLS_CERTIFICATE=/etc/weirlog-tls/tls.crt WEIRLOG_TLS_KEY=/etc/weirlog-tls/tls.key
fi
# Commands in the pod have their own heap and collector, which the node's options would contradict.
[ -z "${NODE_JAVA_OPTS:-}" ] || export WEIRLOG_JAVA_OPTS="${WEIRLOG_JAVA_OPTS:-$NODE_JAVA_OPTS}"
exec weirlog server --config "${CONFIG_FILE:-/etc/weirlog/weirlog.yaml}" "$@"
