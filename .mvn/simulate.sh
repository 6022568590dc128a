# shellcheck shell=sh
# Sourced by ./check.

# Runs the simulator's sweep with the arguments in the word $2. Further options -Dname=value go to the JVM. It runs a copy
# of the build in the folder $1, so that Maven may build again meanwhile.
# shellcheck disable=SC2086  # The sweep's arguments are split into words on purpose.
weirlog_simulate() {
    copy=$1/simulator sweep_arguments=$2
    shift 2
    for argument; do
        shift
        case $argument in -D*) set -- "$@" "$argument" ;; esac
    done
    mkdir "$copy"
    (cd api/simulation && IFS=: && jars=$(cat target/class-path) && cp -R $jars target/test-classes "$copy")

    # A sweep takes a third less time with huge pages, smaller objects and less inlining.
    [ "$(uname)" != Linux ] || set -- -XX:+UseTransparentHugePages "$@"
    # The second compiler needs minutes to earn its cost, so fewer than 300 seeds run without it.
    case "$sweep_arguments " in *'--seed '* | *'--seeds '?' '* | *'--seeds '[1-9][0-9]' '* | *'--seeds '[12][0-9][0-9]' '*)
        set -- -XX:TieredStopAtLevel=1 -XX:ReservedCodeCacheSize=240m "$@"
        ;;
    esac
    "$JAVA_HOME/bin/java" -enableassertions --enable-native-access=ALL-UNNAMED --sun-misc-unsafe-memory-access=allow \
        --add-opens=java.base/jdk.internal.vm=ALL-UNNAMED -XX:+UseParallelGC -XX:+UseCompactObjectHeaders \
        -XX:MaxInlineLevel=4 -XX:FreqInlineSize=80 -XX:InlineSmallCode=1000 \
        "$@" -cp "$copy/test-classes:$copy/*" io.weirlog.simulation.Sweeps $sweep_arguments
}
