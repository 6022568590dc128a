package io.weirlog.deploy.cluster;

import io.weirlog.deploy.cluster.StoredLog.Age;
import io.weirlog.deploy.cluster.StoredLog.Field;
import java.util.ArrayList;
import java.util.List;

/// Where a bit flips in a partition.
record BitFlip(Victims victims, Age age, Field field) {
    enum Victims {
        LEADER,
        FOLLOWER,
        /// Each replica has another batch damaged, so none is a whole good copy.
        ALL
    }

    /// Returns each field in each age of segment, for each of the victims.
    static List<BitFlip> at(Victims... victims) {
        var flips = new ArrayList<BitFlip>();
        for (var victim : victims) {
            for (var age : Age.values()) {
                for (var field : Field.values()) {
                    flips.add(new BitFlip(victim, age, field));
                }
            }
        }
        return flips;
    }
}
