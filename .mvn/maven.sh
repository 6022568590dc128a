# shellcheck shell=sh
# Sourced by ./check and ./weirlog.

weirlog_maven() { # runs Maven with the options that make a build fastest
    # A JVM refuses two collectors, so this one cannot stand in jvm.config beside the user's own options.
    MAVEN_OPTS=${MAVEN_OPTS:--XX:+UseParallelGC -Xms1g} mvn -B -T2 "$@"
}
