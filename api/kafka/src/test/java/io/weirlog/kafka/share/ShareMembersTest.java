package io.weirlog.kafka.share;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.weirlog.common.TopicId;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.common.errors.FencedMemberEpochException;
import org.apache.kafka.common.errors.GroupMaxSizeReachedException;
import org.apache.kafka.common.errors.UnknownMemberIdException;
import org.junit.jupiter.api.Test;

class ShareMembersTest {
    private static final TopicId TOPIC = new TopicId(new UUID(1, 1));
    private static final int SESSION_MILLIS = 5_000;

    private long nowMillis;
    private final ShareMembers members = new ShareMembers(() -> 10_000, () -> nowMillis);

    private int put(String user, String id, int partitions) {
        var profile = new ShareMembers.Profile(user, "", "", Optional.empty(), List.of("t"));
        return members.put("g", id, profile, Map.of(TOPIC, partitions), SESSION_MILLIS)
                .epoch();
    }

    @Test
    void onlyANewAssignmentRaisesTheEpochAndOneAnswerMayBeLost() {
        assertEquals(
                List.of(1, 1, 2, 3),
                Stream.of(1, 1, 2, 3).map(count -> put("ann", "m", count)).toList());
        assertEquals(3, members.heard("g", "m", 2).epoch());
        assertThrows(FencedMemberEpochException.class, () -> members.heard("g", "m", 1));
        assertThrows(FencedMemberEpochException.class, () -> members.heard("g", "m", 4));
    }

    @Test
    void aUserWhoseShareIsFullFailsAloneUntilItsSilentMembersExpire() {
        assertThrows(
                GroupMaxSizeReachedException.class, () -> IntStream.range(0, 20).forEach(i -> put("ann", "m" + i, 1)));
        put("bob", "other", 1);
        nowMillis += SESSION_MILLIS;
        members.heard("g", "m0", 1);
        nowMillis += SESSION_MILLIS;

        assertThrows(UnknownMemberIdException.class, () -> members.heard("g", "m1", 1));
        put("ann", "new", 1);
        assertEquals(
                List.of("m0", "new"),
                members.of("g").stream().map(ShareMembers.Member::id).toList());
    }

    @Test
    void theGroupsEpochCountsChangesAndIsForgottenWithTheLastMember() {
        put("ann", "one", 1);
        put("ann", "other", 1);
        put("ann", "one", 2);
        members.heard("g", "one", 2);
        members.leave("g", "other");
        assertEquals(4, members.epoch("g"));
        nowMillis += SESSION_MILLIS + 1;
        assertEquals(1, members.epoch("g"));
    }
}
