package io.weirlog.mirror.core;

import io.weirlog.mirror.site.TopicView;

/// One attempt to compare a partition and then to copy it. Any failure ends the attempt.
///
/// @param id differs for each attempt
/// @param source has the leaders that were the newest after the former attempt had ended, as has `target`
public record Lane(long id, int partition, TopicView source, TopicView target) {
    public String topic() {
        return source.name();
    }

    @Override
    public String toString() {
        return topic() + "/" + partition;
    }
}
