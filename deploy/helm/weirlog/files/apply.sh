#!/bin/sh
# Applies the declaration, and repeats that while the cluster cannot answer. The job's deadline ends the wait.
set -u
exec 2>&1
# The next revision stops this job, which must not apply its older declaration afterwards.
trap "exit 1" TERM

# A topic's replicas are chosen among the brokers that have registered.
have_all_registered() {
    weirlog broker list | {
        count=0
        while read -r line; do
            case $line in [0-9]*) count=$((count + 1)) ;; esac
        done
        echo "$count of $BROKERS brokers have registered"
        [ "$count" -ge "$BROKERS" ]
    }
}

until have_all_registered; do sleep 5; done
while :; do
    weirlog apply "$@"
    case $? in
    0) exit ;;
    2) echo "REFUSED: correct the value declare, or the secrets that it names" && exit 2 ;;
    esac
    sleep 5
done
