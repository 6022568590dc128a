# shellcheck shell=sh
# Sourced by each benchmark: builds Weirlog and the benchmarks, unless WEIRLOG_BENCH_BUILT is set.
root=$(dirname "$(dirname "$(readlink -f "$0")")")
. "$root/.mvn/find-jdk.sh"
. "$root/.mvn/maven.sh"
weirlog_find_java javac
built=${WEIRLOG_BENCH_BUILT:-}
# A node refuses a variable of this prefix that is no setting.
unset WEIRLOG_BENCH_BUILT
[ -n "$built" ] || (cd "$root" && weirlog_maven -q -DskipTests package -pl bench -am) >&2
