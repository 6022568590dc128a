#!/bin/sh
# Before a broker stops: waits until the cluster can do without it, then moves its leaderships away. Whatever comes of
# that, the stop goes on: the node itself does what is left when it gets SIGTERM.
set -u

# A pod in maintenance has no node. The shell drops the zero bytes between the arguments.
case $(cat /proc/1/cmdline) in *kuberneteshold*) exit 0 ;; esac
# Kubernetes discards the output of a hook, so the argument names the pod's log.
[ ! -w "${1:-}" ] || exec >>"$1" 2>&1

id=$((FIRST_NODE_ID + ${POD_NAME##*-}))
now() { # in seconds, by a clock that never steps
    read -r up _ </proc/uptime
    echo "${up%%.*}"
}

deadline=$(($(now) + DRAIN_WAIT_SECONDS))
safe=
while [ -z "$safe" ] && [ "$(now)" -lt "$deadline" ]; do
    answer=$(weirlog broker describe "$id" -o json 2>&1)
    case $answer in
    *'"can_stop":true'*) safe=yes ;;
    *) sleep 3 ;;
    esac
done
[ -n "$safe" ] || [ "$DRAIN_WAIT_SECONDS" = 0 ] ||
    echo "drain: the stop is still not safe after ${DRAIN_WAIT_SECONDS}s, and goes on: ${answer:-}"
answer=$(weirlog broker drain "$id" --timeout "${DRAIN_TIMEOUT_SECONDS}s" 2>&1) || echo "drain: failed: $answer"
