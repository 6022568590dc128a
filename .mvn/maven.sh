# shellcheck shell=sh
# Sourced by ./mvnw and by every other script that runs Maven.

weirlog_maven_version=3.10.3
weirlog_maven_sha512=7d3df2acfb4fd2a6e0e2bd19509e336484cc7c205e6c26bdba4cf5656a6513ee64d97e8de0350eb484b8e905c9b4b0058b9a14086293fed788599b593a3c16ff

# Downloads the pinned Maven into the folder $1/apache-maven-VERSION, which appears only when it is complete.
weirlog_fetch_maven() (
    name=apache-maven-$weirlog_maven_version
    url=https://archive.apache.org/dist/maven/maven-3/$weirlog_maven_version/binaries
    [ -z "${MVNW_REPOURL:-}" ] || url=${MVNW_REPOURL%/}/org/apache/maven/apache-maven/$weirlog_maven_version
    url=$url/$name-bin.tar.gz
    fail() {
        echo "mvnw: $*. Install Maven 3.10 or newer, or set MVNW_REPOURL to a Maven repository." >&2
        exit 1
    }

    mkdir -p "$1" && part=$(mktemp -d "$1/part.XXXXXX") || exit 1
    trap 'rm -rf "$part"' EXIT
    trap 'exit 130' INT TERM HUP
    echo "mvnw: downloading Maven $weirlog_maven_version ..." >&2
    curl --fail --silent --show-error --location --connect-timeout 30 --max-time 900 --output "$part/archive" "$url" ||
        fail "curl could not download $url"
    # Older versions of macOS have only shasum.
    sum=$({ sha512sum 2>/dev/null || shasum -a 512; } <"$part/archive")
    [ "${sum%% *}" = "$weirlog_maven_sha512" ] || fail "$url has the wrong SHA-512 ${sum%% *}"
    tar -xzf "$part/archive" -C "$part" || exit 1
    # Another call may have finished first.
    mv "$part/$name" "$1" 2>/dev/null || [ -d "$1/$name" ]
)

# Sets weirlog_mvn to the installed Maven, or to the pinned one if that is missing or older than 3.10.
weirlog_find_maven() {
    if weirlog_mvn=$(command -v mvn); then
        case $(mvn --version 2>/dev/null) in
        *'Maven 3.'[0-9].*) ;;
        *) return 0 ;;
        esac
    fi
    set -- "${MAVEN_USER_HOME:-$HOME/.m2}/wrapper/weirlog"
    weirlog_mvn=$1/apache-maven-$weirlog_maven_version/bin/mvn
    [ -x "$weirlog_mvn" ] || weirlog_fetch_maven "$1"
}

weirlog_maven() { # runs Maven with the options that make a build fastest
    weirlog_find_maven || return
    # A JVM refuses two collectors, so this one cannot stand in jvm.config beside the user's own options. That file limits
    # inlining, so that the JVM has optimized javac by the end of proto, for which all other modules wait.
    MAVEN_OPTS=${MAVEN_OPTS:--XX:+UseParallelGC -Xms1g -XX:MetaspaceSize=256m -XX:+UseTransparentHugePages} \
        "$weirlog_mvn" -B -T1C "$@"
}
