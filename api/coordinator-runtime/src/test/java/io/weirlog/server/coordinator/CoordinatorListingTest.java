package io.weirlog.server.coordinator;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.weirlog.server.security.VisiblePages;
import io.weirlog.v1.GroupState;
import io.weirlog.v1.GroupSummary;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/// Pages that several brokers make together, each of which lists its own groups page by page.
class CoordinatorListingTest {
    private static final List<GroupState> STATES =
            List.of(GroupState.GROUP_STATE_STABLE, GroupState.GROUP_STATE_EMPTY, GroupState.GROUP_STATE_RECONCILING);

    private final Random random = new Random(7);
    private final TreeMap<String, GroupState> all = new TreeMap<>();
    private final List<List<GroupSummary>> brokers = new ArrayList<>();

    private void make(int brokerCount, int groups) {
        all.clear();
        brokers.clear();
        for (int i = 0; i < brokerCount; i++) {
            brokers.add(new ArrayList<>());
        }
        for (int i = 0; i < groups; i++) {
            var state = STATES.get(random.nextInt(STATES.size()));
            var group = GroupSummary.newBuilder()
                    .setGroupId("g" + random.nextInt(1_000_000))
                    .setState(state)
                    .build();
            if (all.put(group.getGroupId(), state) == null) {
                brokers.get(random.nextInt(brokerCount)).add(group);
            } else {
                all.remove(group.getGroupId());
                brokers.forEach(own -> own.removeIf(one -> one.getGroupId().equals(group.getGroupId())));
            }
        }
    }

    private static VisiblePages.Page<GroupSummary> merge(
            String after, int size, boolean onlyStable, List<VisiblePages.Page<GroupSummary>> parts) {
        var query = new CoordinatorListing.Query<GroupSummary>(
                after, size, group -> !onlyStable || group.getState() == GroupState.GROUP_STATE_STABLE);
        return CoordinatorListing.merge(query, GroupSummary::getGroupId, parts);
    }

    private VisiblePages.Page<GroupSummary> ask(String after, int size, boolean onlyStable) {
        var parts = new ArrayList<VisiblePages.Page<GroupSummary>>();
        for (var own : brokers) {
            var later = own.stream()
                    .filter(group -> group.getGroupId().compareTo(after) > 0)
                    .toList();
            parts.add(merge(after, size, onlyStable, List.of(new VisiblePages.Page<>(later, "", List.of()))));
        }
        return merge(after, size, onlyStable, parts);
    }

    @Test
    void pagesTogetherHaveEveryGroupOnceWhateverIsFiltered() {
        for (int round = 0; round < 300; round++) {
            make(1 + random.nextInt(4), random.nextInt(60));
            var size = 1 + random.nextInt(10);
            var onlyStable = random.nextBoolean();
            var listed = new ArrayList<String>();
            var after = "";
            for (int pages = 0; pages == 0 || !after.isEmpty(); pages++) {
                var page = ask(after, size, onlyStable);
                assertTrue(page.items().size() <= size);
                page.items().forEach(group -> listed.add(group.getGroupId()));
                after = page.next();
                assertTrue(pages <= all.size(), "pages without end");
            }
            var expected = all.entrySet().stream()
                    .filter(group -> !onlyStable || group.getValue() == GroupState.GROUP_STATE_STABLE)
                    .map(Map.Entry::getKey)
                    .toList();
            assertEquals(expected, listed, "round " + round);
        }
    }

    @Test
    void aPageOfGroupsThatAreNotAskedForIsEmptyAndHasASuccessor() {
        var group = GroupSummary.newBuilder()
                .setGroupId("a")
                .setState(GroupState.GROUP_STATE_EMPTY)
                .build();
        var page = merge("", 0, true, List.of(new VisiblePages.Page<>(List.of(group), "a", List.of())));
        assertEquals(List.of(), page.items());
        assertEquals("a", page.next());
    }
}
