package io.weirlog.mirror.core;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.google.protobuf.ByteString;
import io.weirlog.metadata.image.FeatureRange;
import io.weirlog.mirror.site.TopicView;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;

class FollowedConfigsTest {
    private static final String ARCHIVED = "remote.storage.enable";
    private static final Map<String, String> ON = Map.of(ARCHIVED, "true");
    private static final Map<String, String> OFF = Map.of(ARCHIVED, "false");
    private static final TopicView DECLINED = topic(OFF, Set.of(ARCHIVED));

    @Test
    void aNewCopyDeclinesTheArchiveOnlyIfItsSourceHas() {
        assertEquals(OFF, given(Map.of()).ofNewCopy(DECLINED, false));
        assertEquals(Map.of(), given(Map.of()).ofNewCopy(topic(OFF, Set.of()), false));
        assertEquals(ON, given(ON).ofNewCopy(DECLINED, false));
    }

    @Test
    void anArchiveEndsOnlyIfTheSourceDeclinesItAndThenTheDisksGetAllRecords() {
        var copy = topic(ON, Set.of());
        assertEquals(Map.of(), given(Map.of()).changes(topic(OFF, Set.of()), copy));
        assertEquals(
                Map.of(
                        ARCHIVED,
                        "false",
                        "remote.log.delete.on.disable",
                        "true",
                        "local.retention.ms",
                        "-2",
                        "local.retention.bytes",
                        "-2"),
                given(Map.of("local.retention.ms", "1")).changes(DECLINED, copy));
    }

    @Test
    void anArchivedCopyLeavesTheArchiveToFollowItsSourceIntoCompaction() {
        var source = topic(Map.of(ARCHIVED, "false", "cleanup.policy", "compact"), Set.of());
        var changes = given(Map.of()).changes(source, topic(ON, Set.of()));
        assertEquals("false", changes.get(ARCHIVED));
        assertEquals("compact", changes.get("cleanup.policy"));
    }

    @Test
    void aGivenRetentionLowersTheLocalOneOfTheSource() {
        var source = topic(Map.of(ARCHIVED, "true", "local.retention.ms", "9000"), Set.of("local.retention.ms"));
        assertEquals(
                Map.of("retention.ms", "5000", "local.retention.ms", "-2"),
                given(Map.of("retention.ms", "5000")).ofNewCopy(source, false));
    }

    private static FollowedConfigs given(Map<String, String> configs) {
        return new FollowedConfigs(configs, true, FeatureRange.SUPPORTED.max());
    }

    private static TopicView topic(Map<String, String> configs, Set<String> overridden) {
        return new TopicView("orders", ByteString.EMPTY, configs, overridden, List.of());
    }
}
