package io.weirlog.metadata;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.weirlog.fixture.Await;
import io.weirlog.metadata.command.MetadataEvent;
import io.weirlog.metadata.core.MetadataState;
import java.util.List;

/// A listener that follows the events and checks that they lead to the images it is shown.
public class Recorder implements MetadataListener {
    public MetadataImage image = MetadataImage.EMPTY;
    public int snapshots;
    private MetadataState followed = MetadataState.EMPTY;

    @Override
    public void onSnapshot(MetadataImage snapshot) {
        synchronized (this) {
            image = snapshot;
            followed = snapshot.state();
            snapshots++;
        }
    }

    @Override
    public void onEvents(MetadataImage next, List<MetadataEvent> events) {
        assertFalse(events.isEmpty());
        synchronized (this) {
            for (var event : events) {
                followed = followed.evolve(event);
            }
            image = next;
        }
    }

    /// Waits until the topic is known here.
    public void await(String topic) {
        Await.await("topic " + topic, () -> knows(topic));
        synchronized (this) {
            assertEquals(describe(image.state()), describe(followed), "the events do not lead to the image");
        }
    }

    private synchronized boolean knows(String topic) {
        return image.topic(topic).isPresent();
    }

    private static String describe(MetadataState state) {
        return state.brokers().values() + " " + List.copyOf(state.topics().byNames());
    }
}
