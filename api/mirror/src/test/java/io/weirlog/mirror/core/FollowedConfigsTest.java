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
        assertEquals(OFF, given(Map.of()).ofNewCopy(DECLINED));
        assertEquals(Map.of(), given(Map.of()).ofNewCopy(topic(OFF, Set.of())));
        assertEquals(ON, given(ON).ofNewCopy(DECLINED));
    }

    @Test
    void aCopyThatIsArchivedStaysSo() {
        assertEquals(Map.of(), given(Map.of()).changes(DECLINED, topic(ON, Set.of())));
    }

    private static FollowedConfigs given(Map<String, String> configs) {
        return new FollowedConfigs(configs, true, FeatureRange.SUPPORTED.max());
    }

    private static TopicView topic(Map<String, String> configs, Set<String> overridden) {
        return new TopicView("orders", ByteString.EMPTY, configs, overridden, List.of());
    }
}
