# Sourced by ./weirlog and by the launcher that is installed: options for the JVM. $1 is the command that it is to run.

# Arguments, file names and texts are UTF-8, whatever the session says or leaves out, as cron and containers do.
for found in /usr/lib/locale/C.utf8 /usr/lib/locale/C.UTF-8; do
    [ ! -d "$found" ] || export LC_ALL=C.UTF-8 LANGUAGE=
done

# An interactive shell gives each command a process group of its own. A script's commands share the script's group, and
# those of `ssh -t` or `docker run -t` lead their session.
weirlog_is_typed() {
    [ -t 0 ] || return 1
    if [ ! -r /proc/$$/stat ]; then
        # macOS has no /proc. The state that ps prints has an `s` for the leader of a session.
        # shellcheck disable=SC2046
        set -- $(ps -o pgid= -o stat= -p $$ 2>/dev/null)
        [ "${1:-}" = $$ ] && [ "${2#*s}" = "$2" ]
        return
    fi
    read -r weirlog_stat </proc/$$/stat || return 1
    # shellcheck disable=SC2086  # The fields after the name: state, parent, group, session.
    set -- ${weirlog_stat##*) }
    [ "$3" = $$ ] && [ "$4" != $$ ]
}

# shellcheck disable=SC2034  # Used by those who source this.
weirlog_jvm_options() { # sets common_options, the same for all commands, and options
    common_options='--enable-native-access=ALL-UNNAMED --sun-misc-unsafe-memory-access=allow'
    # Options may stand before the command, and `topic consume` means `consume`.
    while [ $# -gt 1 ]; do
        case $1 in
        topic | --verbose | -*=*) shift ;;
        -*) shift 2 ;;
        *) break ;;
        esac
    done
    case ${1:-} in
    # The JVM chooses heap and collector by what the machine or container has. With less inlining its compiler ends
    # much sooner, and the code is about as fast: on two processors it takes a third of them for minutes.
    server | dev | quickstart)
        options='-XX:MaxInlineLevel=4 -XX:FreqInlineSize=80 -XX:InlineSmallCode=1000'
        # Netty would take a stack trace for one buffer in 128.
        options="$options -Dio.netty.leakDetection.level=disabled"
        ;;
    produce | consume) options='-XX:+UseSerialGC -Xmx512m' ;;
    *) options='-XX:+UseSerialGC -Xmx128m -XX:TieredStopAtLevel=1' ;;
    esac
    # Without a locale, as in cron or a container, the JVM would read arguments as ASCII and change all other characters.
    case ${LC_ALL:-${LC_CTYPE:-${LANG:-C}}} in
    # Java on macOS always reads UTF-8, and the shell there may warn of this locale.
    C | POSIX) [ -d /System/Library ] || export LC_ALL=C.UTF-8 ;;
    esac
    [ ! -t 2 ] || options="$options -Dweirlog.terminal=true"
    ! weirlog_is_typed || options="$options -Dweirlog.terminal.input=true"
    if [ -t 1 ]; then
        # Inside the substitution, descriptor 1 is a pipe.
        { weirlog_columns=$(stty size <&3 2>/dev/null); } 3<&1 || weirlog_columns=
        options="$options -Dweirlog.terminal.output=true -Dweirlog.terminal.columns=${weirlog_columns#* }"
    fi
}
