package io.weirlog.coordinator.pattern;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.re2j.Pattern;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.FutureTask;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/// The limits of patterns, against RE2/J itself. The long run is `-Dweirlog.patterns.seeds=1000000`.
@Timeout(value = 120, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class TopicPatternTest {
    private static final int SEEDS = Integer.getInteger("weirlog.patterns.seeds", 10_000);

    private static void assertRefused(String pattern, String reason) {
        var problem = TopicPattern.problem(pattern).orElse("accepted");
        assertTrue(problem.contains(reason), problem);
    }

    private static String alternatives(int count, IntFunction<String> each) {
        return IntStream.range(0, count).mapToObj(each).collect(Collectors.joining("|"));
    }

    @Test
    void acceptsOrdinaryPatterns() {
        for (var pattern : List.of(
                "reply-[0-9a-f]{8}-[0-9a-f]{4}-[0-9a-f]{4}-[0-9a-f]{4}-[0-9a-f]{12}",
                "(?i)(\\w|-|\\.){1,1000}",
                alternatives(50, i -> "(shop.public.table_" + i + ")"),
                alternatives(1_000, i -> "shop\\.public\\.table_" + i + ".*"))) {
            assertEquals(Optional.empty(), TopicPattern.problem(pattern));
        }
    }

    @Test
    void acceptsTheRepetitionsThatCanFillATopicName() {
        assertEquals(Optional.empty(), TopicPattern.problem("([a-z]*\\.?){1,249}"));
        assertEquals(Optional.empty(), TopicPattern.problem("(orders|payments|){1,249}"));
    }

    @Test
    void foldsAllOtherCharacters() {
        assertEquals(Optional.empty(), TopicPattern.problem("(?i)orders-\u6ce8[a-z\u4e00-\u9fa5]*"));
        assertEquals(Optional.empty(), TopicPattern.problem("(?i)[b-\u1c7f\u1c89-\\x{1FFFF}]"));
    }

    @Test
    void refusesALargeProgramWithoutCompilingIt() {
        for (var pattern : List.of(
                "(".repeat(20) + "a" + "{1000})".repeat(20),
                "a{1000}(?i){1000}\\Q\\E{1000}",
                "((a{1000}[](]){1000}[[:alpha:](]\\Q(\\E\\(){1000}",
                "[!-[:alpha:]((a{1000}){1000}){1000}]",
                "[" + "\\pL".repeat(1_000) + "]",
                "[".repeat(40_000),
                alternatives(1_000, _ -> "(a)"))) {
            assertRefused(pattern, "at most 4194304 bytes");
        }
    }

    @Test
    void refusesCaseFoldingThatWouldNeverEnd() {
        for (var pattern : List.of(
                "(?i)\u1c80", "(?si:\\x{01c88})", "(?i)[b-\\x{FFFF}]", "(?i)[\n-\\\u4e00]", "(?i)[\\x{1C7F}-\u1c89]")) {
            assertRefused(pattern, "U+1C80");
        }
        assertTrue(TopicPattern.compile("(?i)a?.").matches("\u1c80"));
    }

    /// A thread has a stack of at least 1 MiB by default.
    @Test
    void theDeepestAcceptedPatternsFitIntoTheStack() throws Exception {
        List<IntFunction<String>> shapes = List.of(
                count -> "a?".repeat(count),
                count -> "(?:()()()){" + count + "}",
                count -> "(?:a{0}(?:|b)(?:c*$)*){" + count + "}",
                count -> "(?:a?a?a?a?a?a?a?a?a?){" + count + "}",
                count -> "(?:".repeat(count) + "a" + "b)*".repeat(count),
                count -> "(?:a{0,1000}){0," + count + "}",
                count -> "a.".repeat(count) + "b|" + "a.".repeat(count) + "c",
                count -> "(?:" + "^".repeat(count) + "|a" + "$".repeat(count) + ")*",
                count -> alternatives(count, i -> i % 10 + "x"));
        for (var shape : shapes) {
            var search = new FutureTask<>(() -> {
                int count = 0;
                for (int step = 1 << 12; step > 0; step /= 2) {
                    count += TopicPattern.problem(shape.apply(count + step)).isEmpty() ? step : 0;
                }
                assertRefused(shape.apply(count + 1), "at most");
                return TopicPattern.compile(shape.apply(count)).matches("a");
            });
            Thread.ofPlatform().stackSize(768 << 10).start(search);
            search.get();
        }
    }

    @Test
    void theEstimateCoversTheProgram() {
        var pieces =
                "a ab . (?: (?: ) ) | * + ? {9} {0,9} {9,} {0} {09} [ [^ ] - [:word:] \\ \\Q \\E \\d \\x{28} (?i) ^"
                        .split(" ", -1);
        int valid = 0;
        for (int seed = 0; seed < SEEDS; seed++) {
            var pattern = new Random(seed)
                    .ints(1 + seed % 10, 0, pieces.length)
                    .mapToObj(i -> pieces[i])
                    .collect(Collectors.joining("", "(?:", "){20}"));
            if (TopicPattern.problem(pattern).isEmpty()) {
                valid++;
                assertTrue(
                        new PatternCost(pattern).bytes()
                                >= 128L * Pattern.compile(pattern).programSize(),
                        pattern);
            }
        }
        assertTrue(valid > SEEDS / 10);
    }
}
