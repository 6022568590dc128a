#!/bin/sh
# Judges an upgrade or a rollback before any pod stops. The variables NEXT_* describe the next revision, and the
# release's ConfigMap describes the running one. The job therefore needs no rights in Kubernetes.
set -u
exec 2>&1

files=${0%/*}

# Prints a fact of the running revision, or the default.
live() {
    cat "$files-release/$1" 2>/dev/null || echo "${2:-}"
}

refuse() {
    if [ "$ACTION" = rollback ]; then
        echo "Helm leaves a refused rollback pending, which blocks upgrades. Remove its record:"
        echo "  kubectl -n $RELEASE_NAMESPACE delete secret -l owner=helm,name=$RELEASE,status=pending-rollback"
    fi
    echo "REFUSED: $*. The $ACTION has changed nothing. For a repair, --no-hooks skips this check."
    exit 1
}

choose_tls() {
    case $1 in
    prefer | on) ;;
    *) unset WEIRLOG_TLS_CA WEIRLOG_TLS_CERTIFICATE WEIRLOG_TLS_KEY ;;
    esac
}

(choose_tls "$NEXT_TLS" && sh "$files/start.sh" --print-config >/dev/null) ||
    refuse "nodes would not start with this configuration: correct the keys named above"

# Helm has made this comparison itself, but Argo CD only renders the chart. A revision without the fact may have had
# them on or off.
unchosen=
for default in ${DEFAULTED:-}; do
    case $(live "${default%=*}") in
    on | "${default#*=}") ;;
    *) unchosen="${unchosen:+$unchosen and }${default%=*}.enabled" ;;
    esac
done
[ -z "$unchosen" ] || [ -z "$(live weirlog.yaml)" ] ||
    refuse "the defaults could switch on $unchosen, which can lock clients out: set each to true, or to false if the release runs without it"

if [ "$ACTION" = rollback ]; then
    [ "$(live volumes "$NEXT_VOLUMES")" = "$NEXT_VOLUMES" ] ||
        refuse "that revision has other volumes, which Kubernetes cannot change: set the other values with helm upgrade"
    [ "${LIVE_ADMIN_TOKEN:-} ${LIVE_METRICS_TOKEN:-} ${LIVE_CANARY_TOKEN:-} ${LIVE_MIRROR_TOKEN:-}" = \
        "${NEXT_ADMIN_TOKEN:-} ${NEXT_METRICS_TOKEN:-} ${NEXT_CANARY_TOKEN:-} ${NEXT_MIRROR_TOKEN:-}" ] ||
        refuse "that revision would bring back a replaced token: set its values with helm upgrade"
    [ -z "$NEXT_HELD" ] || [ "$NEXT_HELD" = "$(live held)" ] ||
        refuse "that revision would hold $NEXT_HELD for maintenance again: choose another revision"
fi

brokers=${REPLICAS_BEFORE:-$(live brokers 0)}
shrinks() {
    [ "$NEXT_BROKERS" -lt "$brokers" ] || [ "$NEXT_CONTROLLERS" -lt "$(live controllers 0)" ]
}
[ "$(live pods)" != "$NEXT_PODS" ] || RESTART_OPTIONS=
if [ "$(live held)" != "$NEXT_HELD" ] && [ -z "$RESTART_OPTIONS" ] && ! shrinks; then
    # Maintenance must begin and end in a cluster that cannot answer.
    echo "The $ACTION stops no pod."
    exit 0
fi

choose_tls "$(live tls "$NEXT_TLS")"
# The certificate does not exist before the first sync of Argo CD.
[ -r "${WEIRLOG_TLS_KEY:-}" ] || choose_tls off
[ -z "${RUNNING_TOKEN:-}" ] || export WEIRLOG_TOKEN="$RUNNING_TOKEN"
export WEIRLOG_BOOTSTRAP_SERVER
WEIRLOG_BOOTSTRAP_SERVER=${WEIRLOG_BOOTSTRAP_SERVER%:*}:$(live port "$NEXT_PORT")

if [ -n "${APPLY_ARGUMENTS:-}" ]; then
    # The running cluster cannot judge topics that need the new brokers. The same upgrade may create the secrets.
    mode=--dry-run
    [ "$NEXT_BROKERS" -le "$brokers" ] || mode=--offline
    # shellcheck disable=SC2086  # The arguments are split into words on purpose.
    weirlog apply $mode --skip-secrets $APPLY_ARGUMENTS
    [ $? -ne 2 ] || refuse "the value declare cannot be applied: correct the keys named above"
fi

# shellcheck disable=SC2086  # The options are split into words on purpose.
verdict=$(weirlog cluster check-change $CHECK_OPTIONS $RESTART_OPTIONS 2>&1)
case $? in
0) echo "$verdict" ;;
3)
    ! shrinks || refuse "no broker answers, so the nodes that would go may still be needed: start the cluster first"
    echo "WARNING: no broker answers at $WEIRLOG_BOOTSTRAP_SERVER. The $ACTION may be the repair, so it continues."
    ;;
*) echo "$verdict" && refuse "the cluster is not ready for this change: follow the remedies above" ;;
esac
