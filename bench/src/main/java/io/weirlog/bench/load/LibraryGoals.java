package io.weirlog.bench.load;

import static io.weirlog.bench.load.LibraryServers.RELEASE;
import static io.weirlog.bench.load.LibraryServers.RELEASE_STUBS;
import static io.weirlog.bench.load.LibraryServers.STUBS;
import static io.weirlog.bench.load.LibraryServers.WEIRLOG;

import io.weirlog.bench.GoalTable;
import io.weirlog.bench.GoalTable.Sides;
import io.weirlog.bench.load.LibraryJob.Language;
import java.util.List;

/// The figures of [Libraries], and their goals.
final class LibraryGoals {
    static final String RATE = "per second";
    static final String MILLIS = "ms";
    static final String SYNCS = "syncs for each, on each node";

    private static final Sides LIBRARY = new Sides(WEIRLOG, RELEASE);
    /// A node also syncs its metadata and its own checks now and then.
    private static final double ONE_SYNC = 1.1;

    private LibraryGoals() {}

    static GoalTable of(List<LibraryJob> jobs, List<Integer> scales) {
        var goals = new GoalTable();
        for (var job : jobs) {
            for (var language : Language.values()) {
                for (int scale : scales) {
                    var peers = job.peers(language);
                    for (var peer : peers.isEmpty() ? List.of(RELEASE) : peers) {
                        add(goals, job, language, scale, LIBRARY.beside(peer));
                    }
                }
            }
        }
        return goals;
    }

    private static void add(GoalTable goals, LibraryJob job, Language language, int scale, Sides sides) {
        var rate = job.row(language, scale, RATE);
        var millis = job.row(language, scale, MILLIS);
        var isPython = language == Language.PYTHON;
        switch (job) {
            case WORK, WORK_16, ORDERED -> goals.atLeast(2, rate, sides);
            case PUT -> goals.atMost(5, millis, sides).atMost(ONE_SYNC, job.row(language, scale, SYNCS), LIBRARY);
            case WRITE_ID, PUT_ID -> goals.atMost(0.5, millis, sides).show(job.row(language, scale, SYNCS), LIBRARY);
            case COMMAND, RESTART -> goals.atMost(0.5, millis, sides);
            case HANDOVER -> goals.atMost(4, millis, sides);
            case DELAYED -> goals.atMost(20, millis, LIBRARY);
            case SEND -> goals.atMost(1.2, millis, sides);
            case KEYED -> goals.atLeast(isPython ? 0.6 : 1.5, rate, sides);
            case WIDE -> goals.atLeast(isPython ? 1.0 : 1.5, rate, sides);
            case READ -> goals.show(rate, sides).atLeast(0.5, rate, new Sides(STUBS, RELEASE_STUBS).beside(WEIRLOG));
            case PRIORITIES, WRITE, PRODUCE, CONSUME, TOPICS -> goals.show(rate, sides);
        }
    }
}
