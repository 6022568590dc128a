package io.weirlog.cli.change;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.weirlog.cli.change.LiveCluster.Broker;
import io.weirlog.cli.change.LiveCluster.Partition;
import io.weirlog.cli.change.LiveCluster.Voter;
import io.weirlog.metadata.image.FeatureRange;
import io.weirlog.server.BuildInfo;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ChangeRulesTest {
    /// Brokers 0 to 3 have two directories each, and the partition `t-0`.
    private static LiveCluster cluster(String voters, String replicas, int minInSync, String down) {
        Predicate<Integer> up = id -> !ids(down).contains(id);
        return new LiveCluster(
                "shop",
                4,
                true,
                ids("0123").stream()
                        .map(id -> new Broker(id, up.test(id), ids(replicas).contains(id) ? 1 : 0, 2, 4))
                        .toList(),
                ids(voters).stream()
                        .map(id -> new Voter(id, "n" + id + ":7173", up.test(id)))
                        .toList(),
                List.of(new Partition(
                        "t-0", ids(replicas), ids(replicas).stream().filter(up).toList(), minInSync)));
    }

    private static List<Integer> ids(String digits) {
        return digits.chars().mapToObj(digit -> digit - '0').toList();
    }

    private static Change restart(String order) {
        return new Change(Set.of(), Set.of(), Optional.empty(), List.of(ids(order)), 4, Optional.empty(), Map.of());
    }

    private static void assertVerdict(String pattern, Change change, LiveCluster cluster) {
        var text = ChangeRules.check(change, cluster).stream()
                .map(one -> one.kind() + " " + one.message())
                .collect(Collectors.joining("\n"));
        assertTrue(text.matches(pattern), text);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            # voters, replicas, minimum, down, order
            012 | 012 | 2 | '' | 43210 | ''
            012 | 012 | 2 | 2  | 3210  | ''
            012 | 012 | 2 | 3  | 0123  | ''
            012 | 012 | 2 | 0  | 3210  | TRANSIENT node 2 cannot stop while node 0 is .* quorum, t-0: .*
            012 | 012 | 1 | 1  | 210   | TRANSIENT node 2 cannot stop while node 1 is .* quorum: .*
            789 | 012 | 1 | 0  | 210   | ''
            789 | 012 | 1 | 01 | 210   | TRANSIENT node 2 cannot stop while nodes 0, 1 are .* halt t-0: .*
            789 | 012 | 2 | 21 | 210   | ''
            789 | 012 | 2 | 7  | 987   | TRANSIENT node 9 cannot stop .*
            0   | 0   | 1 | '' | 210   | WARNING .*: the controller quorum, t-0
            789 | 01  | 2 | '' | 10    | WARNING .*: t-0
            789 | 01  | 2 | 0  | 10    | TRANSIENT node 1 .*\\nWARNING .*
            """)
    void restarts(String voters, String replicas, int minInSync, String down, String order, String verdict) {
        assertVerdict(verdict, restart(order), cluster(voters, replicas, minInSync, down));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            # brokers, voters, directories, level, cluster, address of voter 0
            012   | ''   | 2 | 4 | shop | n0:7173 | ''
            01234 | 0129 | 3 | 5 | shop | n0:7173 | ''
            02    | 029  | 2 | 4 | shop | n0:7173 | PERMANENT broker 1 keeps 1 .*
            01    | ''   | 2 | 4 | shop | n0:7173 | PERMANENT node 2 is a voter.*
            ''    | 02   | 2 | 4 | shop | n0:7173 | PERMANENT node 9 is a voter.*
            012   | ''   | 1 | 4 | shop | n0:7173 | (PERMANENT broker . uses 2 data.*\\n?){3}
            ''    | ''   | 2 | 3 | shop | n0:7173 | PERMANENT .* feature level 4.*
            ''    | ''   | 2 | 4 | bank | n0:7173 | PERMANENT .* set cluster.id back
            ''    | ''   | 2 | 4 | shop | n0:7000 | PERMANENT controller.quorum .* 0@n0:7173.*
            """)
    void sizes(String brokers, String voters, int directories, int level, String id, String address, String verdict) {
        var change = new Change(
                Set.copyOf(ids(brokers)),
                Set.copyOf(ids(voters)),
                Optional.of(directories),
                List.of(),
                level,
                Optional.of(id),
                Map.of(0, address));
        assertVerdict(verdict, change, cluster("029", "01", 1, ""));
    }

    @Test
    void aNodeThatBeganWithoutAListMayGetItsName() {
        var alone =
                new LiveCluster("shop", 4, true, List.of(), List.of(new Voter(0, "localhost:7173", true)), List.of());
        for (var id : List.of(0, 1)) {
            var list = Map.of(id, "n0:7173");
            var change = new Change(Set.of(), Set.of(), Optional.empty(), List.of(), 4, Optional.empty(), list);
            assertVerdict(id == 0 ? "" : "PERMANENT controller.quorum names no current voter.*", change, alone);
        }
    }

    @ParameterizedTest
    @CsvSource({"5, ''", "6, 'PERMANENT only consecutive releases .*: 0, 1, 2. .*'"})
    void aRollingUpgradeSkipsNoRelease(int level, String verdict) {
        var change = new Change(
                Set.of(), Set.of(), Optional.empty(), List.of(ids("3210")), level, Optional.empty(), Map.of());
        assertVerdict(verdict, change, cluster("012", "012", 2, "3"));
    }

    @Test
    void incompleteFactsAreReported() {
        var whole = cluster("012", "012", 2, "");
        assertVerdict(
                "TRANSIENT no controller is active.*",
                restart("0"),
                new LiveCluster("shop", 4, false, whole.brokers(), whole.voters(), whole.partitions()));
        assertVerdict(
                "WARNING some replicas.*",
                restart("0"),
                new LiveCluster("shop", 4, true, whole.brokers(), whole.voters(), List.of()));
    }

    @Test
    void theVersionTellsTheFeatureLevel() {
        assertEquals(FeatureRange.SUPPORTED.max(), ChangeOptions.featureLevelOf(BuildInfo.VERSION));
    }
}
