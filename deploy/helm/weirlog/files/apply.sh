#!/bin/sh
# Applies the declaration, and repeats that while the cluster cannot answer. The job's deadline ends the wait.
set -u
exec 2>&1
# The next revision stops this job, which must not apply its older declaration afterwards.
trap "exit 1" TERM

# Succeeds if the lines of all brokers contain the text $1, which means $2.
all_brokers() {
    weirlog broker list | {
        count=0
        while read -r line; do
            case $line in [0-9]*"$1"*) count=$((count + 1)) ;; esac
        done
        echo "$count of $BROKERS brokers $2"
        [ "$count" -ge "$BROKERS" ]
    }
}

# A topic's replicas are chosen among the brokers that have registered.
until all_brokers '' 'have registered'; do sleep 5; done
while :; do
    weirlog apply "$@"
    case $? in
    0) exit ;;
    2)
        # New partitions may be refused only because a broker restarts, as in the same upgrade.
        if all_brokers 'in service' 'are in service'; then
            echo "REFUSED: correct the value declare, or the secrets that it names"
            exit 2
        fi
        ;;
    esac
    sleep 5
done
