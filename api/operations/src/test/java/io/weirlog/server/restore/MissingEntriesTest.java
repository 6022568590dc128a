package io.weirlog.server.restore;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.weirlog.metadata.MetadataImage;
import io.weirlog.metadata.command.MetadataEvent;
import io.weirlog.metadata.core.MetadataState;
import io.weirlog.metadata.image.SettingImage;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import org.junit.jupiter.api.Test;

class MissingEntriesTest {
    private static SettingImage setting(String key, String value) {
        return new SettingImage(Optional.empty(), key, value, OptionalLong.empty());
    }

    @Test
    void aRestoreLeavesOutRetiredKeys() {
        var backup = MetadataState.EMPTY.evolve(new MetadataEvent.SettingsChanged(
                List.of(), List.of(setting("cluster.defaults", "compatible"), setting("num.partitions", "2"))));
        assertEquals(
                Map.of("num.partitions", "2"),
                new MissingEntries(MetadataImage.of(backup), MetadataImage.EMPTY, Optional.empty()).settings());
    }
}
