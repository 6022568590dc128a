package io.weirlog.kafka;

import io.weirlog.metadata.MetadataImage;
import org.apache.kafka.common.message.ApiVersionsResponseData;
import org.apache.kafka.common.message.ApiVersionsResponseData.FinalizedFeatureKey;
import org.apache.kafka.common.message.ApiVersionsResponseData.SupportedFeatureKey;

/// The features of Kafka (KIP-584) that every cluster has. `TransactionApis` announces that of transactions.
final class ClusterFeatures {
    /// Tools derive the broker's version from this level. It stands for Kafka 4.4, whose protocol the port speaks.
    private static final short METADATA_VERSION = 33;

    private ClusterFeatures() {}

    static void announce(MetadataImage image, ApiVersionsResponseData answer) {
        answer.setFinalizedFeaturesEpoch(image.index());
        add(answer, "metadata.version", METADATA_VERSION);
        add(answer, "group.version", (short) 1);
        add(answer, "eligible.leader.replicas.version", (short) 1);
    }

    private static void add(ApiVersionsResponseData answer, String name, short level) {
        answer.supportedFeatures()
                .add(new SupportedFeatureKey()
                        .setName(name)
                        .setMinVersion(level)
                        .setMaxVersion(level));
        answer.finalizedFeatures()
                .add(new FinalizedFeatureKey()
                        .setName(name)
                        .setMinVersionLevel(level)
                        .setMaxVersionLevel(level));
    }
}
