# shellcheck shell=sh
# Sourced by each benchmark: builds Weirlog and the benchmarks, unless WEIRLOG_BENCH_BUILT is set.
root=$(dirname "$(dirname "$(readlink -f "$0")")")
. "$root/.mvn/find-jdk.sh"
. "$root/.mvn/maven.sh"
weirlog_find_java javac
[ -n "${WEIRLOG_BENCH_BUILT:-}" ] || (cd "$root" && weirlog_maven -q -DskipTests package -pl bench -am) >&2
