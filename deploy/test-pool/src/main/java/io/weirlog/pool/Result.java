package io.weirlog.pool;

import java.util.List;

/// The result of one run of a class. `passed` and `failed` count cases, of which a method may have many.
///
/// @param methodsRun the methods that ran and were not skipped
/// @param methods all test methods of the class, of any tier
/// @param notes a line for each failed or skipped test
record Result(Outcome outcome, int passed, int failed, int methodsRun, int methods, List<String> notes) {
    static final String SKIPPED = "skipped ";

    enum Outcome {
        PASSED,
        /// Every failure was a wait that ran out of time.
        TIMED_OUT,
        FAILED
    }

    static Result failure(TestClass test, String reason) {
        return new Result(Outcome.FAILED, 0, 1, 0, 0, List.of("FAILED " + test.simpleName() + ": " + reason));
    }

    static Result parse(String line) {
        var fields = List.of(line.strip().split("\t", -1));
        var counts = fields.subList(1, 5).stream().mapToInt(Integer::parseInt).toArray();
        return new Result(
                Outcome.valueOf(fields.getFirst()),
                counts[0],
                counts[1],
                counts[2],
                counts[3],
                fields.subList(5, fields.size()));
    }

    String line() {
        return outcome + "\t" + passed + "\t" + failed + "\t" + methodsRun + "\t" + methods + "\t"
                + String.join("\t", notes);
    }

    boolean hasPassed() {
        return outcome == Outcome.PASSED;
    }

    int skipped() {
        return (int) notes.stream().filter(note -> note.startsWith(SKIPPED)).count();
    }
}
