package io.weirlog.bench.load;

import static io.weirlog.bench.load.LibraryServers.BEANSTALKD;
import static io.weirlog.bench.load.LibraryServers.CONFLUENT;
import static io.weirlog.bench.load.LibraryServers.KAFKA;
import static io.weirlog.bench.load.LibraryServers.KAFKA_JS;
import static io.weirlog.bench.load.LibraryServers.PLATFORMATIC;
import static io.weirlog.bench.load.LibraryServers.REDIS;
import static io.weirlog.bench.load.LibraryServers.RELEASE;
import static io.weirlog.bench.load.LibraryServers.RELEASE_STUBS;
import static io.weirlog.bench.load.LibraryServers.STUBS;
import static io.weirlog.bench.load.LibraryServers.WEIRLOG;

import java.util.List;
import java.util.stream.Stream;

/// The jobs of [Libraries].
enum LibraryJob {
    WORK("one worker", Action.WORK, 1),
    WORK_16("sixteen handlers", Action.WORK, 16),
    ORDERED("sixteen handlers in an ordered queue", Action.WORK, 16),
    PRIORITIES("one worker, two priorities", Action.WORK, 1),
    PUT("one put", Action.PUT, 0),
    WRITE_ID("one Write with a request_id", Action.WRITE_ID, 0),
    PUT_ID("one Put with a request_id", Action.PUT_ID, 0),
    HANDOVER("from put to the handler", Action.DELIVER, 0),
    DELAYED("a delayed job's lateness", Action.DELIVER, 1),
    SEND("send and wait", Action.SEND, 0),
    WRITE("writes without keys", Action.WRITE, 0),
    KEYED("keyed writes, 6 partitions", Action.WRITE, 10_000),
    WIDE("keyed writes, 200 partitions", Action.WRITE, 10_000),
    READ("reads in a group", Action.READ, 0),
    COMMAND("topic list", Action.COMMAND, 0),
    PRODUCE("produce of a file", Action.FILE, 0),
    CONSUME("consume into a file", Action.FILE, 0),
    TOPICS("creating topics in one call of Kafka's protocol", Action.TOPICS, 0),
    RESTART("the longest wait in a restart of three nodes with TLS", Action.RESTART, 0);

    /// Programs know the first actions by their names in lower case.
    enum Action {
        WORK(200),
        PUT(50),
        WRITE_ID(50),
        PUT_ID(50),
        DELIVER(40),
        SEND(50),
        WRITE(10_000),
        /// A reader's clock starts at its first record, when it has fetched some megabytes already.
        READ(400_000),
        COMMAND(2),
        FILE(200_000),
        TOPICS(30),
        RESTART(1);

        private final int countMin;

        Action(int countMin) {
            this.countMin = countMin;
        }

        int countMin() {
            return countMin;
        }

        /// Returns the number of records or calls that the programs make before their clock starts.
        int lead() {
            return this == WRITE ? 2_000 : 1;
        }

        /// Whether a turn's count follows the contender's rate. The others pause, or have a fixed cost for each turn.
        boolean followsRate() {
            return switch (this) {
                case WORK, PUT, WRITE_ID, PUT_ID, SEND, WRITE, READ -> true;
                case DELIVER, COMMAND, FILE, TOPICS, RESTART -> false;
            };
        }
    }

    enum Language {
        JAVA("Java"),
        PYTHON("Python"),
        NODE("Node"),
        TOOLS("Tools");

        private final String title;

        Language(String title) {
            this.title = title;
        }
    }

    private final String title;
    private final Action action;
    private final int parameter;

    LibraryJob(String title, Action action, int parameter) {
        this.title = title;
        this.action = action;
        this.parameter = parameter;
    }

    Action action() {
        return action;
    }

    /// Returns the number of handlers, the seconds of delay, or the number of keys.
    int parameter() {
        return parameter;
    }

    int partitions() {
        return this == WIDE ? 200 : isQueue() ? 1 : 6;
    }

    boolean isQueue() {
        return action == Action.WORK || action == Action.PUT || action == Action.PUT_ID || action == Action.DELIVER;
    }

    String row(Language language, int scale, String figure) {
        return language.title + ": " + title + (scale == 1 ? "" : ", " + scale + " times the size") + ", " + figure;
    }

    /// Returns nothing if the job is not for this language. [#RESTART] has no turns, and so no contenders.
    List<String> contenders(Language language) {
        var isForLanguage = switch (action) {
            case WORK, PUT, DELIVER -> language != Language.TOOLS;
            case WRITE_ID, PUT_ID -> language == Language.JAVA;
            case SEND, WRITE, READ -> language == Language.PYTHON || language == Language.NODE;
            case COMMAND, FILE, TOPICS -> language == Language.TOOLS;
            case RESTART -> false;
        };
        var stubs = this == READ && language == Language.PYTHON ? List.of(STUBS, RELEASE_STUBS) : List.<String>of();
        return Stream.of(List.of(WEIRLOG, RELEASE), stubs, peers(language))
                .filter(_ -> isForLanguage)
                .flatMap(List::stream)
                .toList();
    }

    List<String> peers(Language language) {
        return switch (action) {
            case WORK -> List.of(parameter == 1 ? BEANSTALKD : REDIS);
            case PUT, DELIVER -> List.of(BEANSTALKD);
            case SEND, WRITE, READ ->
                language == Language.PYTHON ? List.of(CONFLUENT) : List.of(KAFKA_JS, PLATFORMATIC);
            case TOPICS -> List.of(KAFKA);
            case WRITE_ID, PUT_ID, COMMAND, FILE, RESTART -> List.of();
        };
    }
}
