#!/bin/sh
# Runs Maven on a JDK 25 or newer. If no suitable Maven is installed, it downloads the one that .mvn/maven.sh pins.
#
# MVNW_REPOURL     a Maven repository to download from, instead of Apache's archive
# MAVEN_USER_HOME  the folder that keeps the download; by default ~/.m2
set -eu
root=$(dirname "$0")
. "$root/.mvn/find-jdk.sh"
. "$root/.mvn/maven.sh"
weirlog_find_java javac
weirlog_find_maven
exec "$weirlog_mvn" "$@"
