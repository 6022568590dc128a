# Sourced by ./weirlog and by the launcher that is installed: options for the JVM. $1 is the command that it is to run.

# `queue work` gives its jobs the caller's locale, if there is one. The names begin with _, because nodes refuse unknown
# variables that begin with WEIRLOG_.
if [ -n "${LC_ALL:-}${LC_CTYPE:-}${LANG:-}" ]; then
    export _WEIRLOG_LC_ALL="${LC_ALL:-}" _WEIRLOG_LANGUAGE="${LANGUAGE:-}"
fi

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

# Adds a collector ($1) and a limit of the heap ($2) to the options, and a minimum. The JVM refuses two collectors, and
# sizes that contradict each other, so the user's choices replace these.
weirlog_memory_options() {
    weirlog_collector=$1 weirlog_heap_max=$2
    # The initial heap is otherwise a 64th of the memory. In a small container the cache's objects would not fit.
    weirlog_heap_min=-XX:MinHeapSize=32m
    for weirlog_option in $weirlog_user_options; do
        # The JVM removes quotes around an option.
        case ${weirlog_option#[\"\']} in
        -XX:+UseSerialGC* | -XX:?UseG1GC* | -XX:+UseParallelGC* | -XX:+UseZGC* | -XX:+UseShenandoahGC*) weirlog_collector= ;;
        # A file of options may choose both.
        @* | -XX:VMOptionsFile=* | -XX:Flags=*) weirlog_collector='' weirlog_heap_max= ;;
        -Xmx[123][0-9][mM]) weirlog_heap_min='' weirlog_heap_max= ;;
        -Xmx* | -XX:MaxHeapSize=* | -XX:MaxRAM*) weirlog_heap_max= ;;
        -Xms* | -XX:InitialHeapSize=* | -XX:MinHeapSize=*) weirlog_heap_min='' weirlog_heap_max= ;;
        -Xmn* | -XX:*NewSize=* | -XX:NewRatio=*) weirlog_heap_min= ;;
        esac
    done
    options="$options $weirlog_collector $weirlog_heap_max $weirlog_heap_min"
}

# A node fills its initial heap with garbage before it collects, so on a large machine it would take far more memory
# than it needs. A fixed size could contradict the user's choices, which may also be quoted or stand in a file.
weirlog_small_initial_heap() {
    case $weirlog_user_options in
    *-Xm[snx]* | *Heap*Size* | *NewSize=* | *NewRatio=* | *RAM* | *Use*GC* | *PreTouch*) ;;
    *@* | *VMOptionsFile=* | *-XX:Flags=*) ;;
    *) options="$options -XX:InitialHeapSize=48m" ;;
    esac
}

# Succeeds if the JVM $1 can start with the cache $2 and the class path $3. The JVM ignores a cache that it cannot use,
# but ends if the initial heap has no room for the cache's objects. So a heap that the user has sized is tried first,
# without the other options: those may start agents or write files.
weirlog_cache_fits() {
    [ -r "$2" ] || return 1
    [ -z "$weirlog_heap_min" ] || return 0
    set -- "$1" "-XX:AOTCache=$2" -cp "$3"
    for weirlog_option in ${JAVA_TOOL_OPTIONS:-} ${JDK_JAVA_OPTIONS:-} $options ${WEIRLOG_JAVA_OPTS:-}; do
        case $weirlog_option in
        -Xm[snx]* | -XX:*HeapSize=* | -XX:*NewSize=* | -XX:NewRatio=* | -XX:*RAM* | -XX:?Use*GC) set -- "$@" "$weirlog_option" ;;
        esac
    done
    # shellcheck disable=SC2086
    JAVA_TOOL_OPTIONS='' JDK_JAVA_OPTIONS='' "$@" $common_options -version >/dev/null 2>&1
}

# Succeeds if the Java in the folder $runtime is newer than 25. It uses only the shell, because the image has no grep.
weirlog_is_after_java_25() {
    [ -r "${runtime:-}/release" ] || return 1
    while IFS='=".-' read -r weirlog_key _ weirlog_feature _; do
        if [ "$weirlog_key" = JAVA_VERSION ] && [ "$weirlog_feature" -gt 25 ]; then return 0; fi
    done <"$runtime/release"
    return 1
}

# shellcheck disable=SC2034  # Used by those who source this.
weirlog_jvm_options() { # sets common_options, the same for all commands, options and weirlog_cache_suffix
    common_options='--enable-native-access=ALL-UNNAMED --sun-misc-unsafe-memory-access=allow'
    weirlog_user_options="${JAVA_TOOL_OPTIONS:-} ${JDK_JAVA_OPTIONS:-} ${WEIRLOG_JAVA_OPTS:-} ${_JAVA_OPTIONS:-}"
    # Controllers replace final fields of Ratis: see docs/internals/ratis.md.
    ! weirlog_is_after_java_25 || common_options="$common_options --enable-final-field-mutation=ALL-UNNAMED"
    # Options may stand before the command, and `topic consume` means `consume`.
    while [ $# -gt 1 ]; do
        case $1 in
        topic | --verbose | -*=*) shift ;;
        -*) shift 2 ;;
        *) break ;;
        esac
    done
    # With less inlining the JVM's compiler ends much sooner, and the code is about as fast: on two processors it takes
    # a third of them for minutes.
    weirlog_lasting='-XX:MaxInlineLevel=4 -XX:FreqInlineSize=80 -XX:InlineSmallCode=1000'
    # Netty would take a stack trace for one buffer in 128.
    weirlog_lasting="$weirlog_lasting -Dio.netty.leakDetection.level=disabled"
    case ${1:-} in
    # The JVM sizes the heap by the machine or container. On a small one it would choose the serial collector, whose old
    # generation is smaller than the state that a node admits.
    server | dev | quickstart) options=$weirlog_lasting && weirlog_memory_options -XX:+UseG1GC '' && weirlog_small_initial_heap ;;
    produce | consume | migrate | bench) options='' && weirlog_memory_options -XX:+UseSerialGC -Xmx512m ;;
    # A mirror runs for months. Without heap it must end, so that its supervisor starts it again.
    mirror) options="$weirlog_lasting -XX:+ExitOnOutOfMemoryError" && weirlog_memory_options -XX:+UseSerialGC -Xmx512m ;;
    *) options=-XX:TieredStopAtLevel=1 && weirlog_memory_options -XX:+UseSerialGC -Xmx128m ;;
    esac
    # A JVM loads all classes of its cache for fast starts, so short commands have a small one of their own.
    case ${1:-} in
    server | dev | quickstart | mirror | migrate | bench | canary) weirlog_cache_suffix= ;;
    *) weirlog_cache_suffix=-commands ;;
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
