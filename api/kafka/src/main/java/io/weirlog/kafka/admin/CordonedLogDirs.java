package io.weirlog.kafka.admin;

import io.weirlog.common.BrokerId;
import io.weirlog.common.SafeText;
import io.weirlog.log.storage.SmallFiles;
import io.weirlog.metadata.image.BrokerImage;
import io.weirlog.metadata.image.Cordon;
import io.weirlog.server.listener.ServedBroker;
import io.weirlog.server.partition.TopicLookup;
import io.weirlog.v1.AlterCordonRequest;
import io.weirlog.v1.CordonAction;
import java.nio.file.Path;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.AlterConfigOp.OpType;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.message.DescribeConfigsResponseData.DescribeConfigsResourceResult;
import org.apache.kafka.common.message.IncrementalAlterConfigsRequestData.AlterableConfig;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.DescribeConfigsResponse.ConfigSource;
import org.apache.kafka.common.requests.DescribeConfigsResponse.ConfigType;

/// This broker's cordons as Kafka's config `cordoned.log.dirs` (KIP-1066). `*` stands for the broker's own cordon.
record CordonedLogDirs(ServedBroker broker, TopicLookup topics) {
    static final String NAME = "cordoned.log.dirs";

    private static final String ALL = "*";

    private Cordon cordon() {
        return topics.image().broker(topics.self()).map(BrokerImage::cordon).orElse(Cordon.NONE);
    }

    boolean contains(Path folder) {
        return cordon().broker() || directories().anyMatch(folder::equals);
    }

    private Stream<Path> directories() {
        var ids = cordon().directories();
        return broker.entries().partitions().disks().configured().stream()
                .filter(directory -> directory.id().filter(ids::contains).isPresent())
                .map(directory -> directory.path());
    }

    /// The directories are spelled as in `log.dirs`.
    DescribeConfigsResourceResult describe() {
        var value = cordon().broker()
                ? ALL
                : directories()
                        .map(folder -> SmallFiles.directoryOf(folder).toString())
                        .collect(Collectors.joining(","));
        var source = value.isEmpty() ? ConfigSource.DEFAULT_CONFIG : ConfigSource.DYNAMIC_BROKER_CONFIG;
        return new DescribeConfigsResourceResult()
                .setName(NAME)
                .setValue(value)
                .setConfigSource(source.id())
                .setConfigType(ConfigType.LIST.id())
                .setDocumentation("The data directories that get no new replicas, or * for the whole broker.")
                .setSynonyms(List.of(KafkaTopicConfigs.synonym(NAME, value, source)));
    }

    /// Translates the change of this config, if there is one among `changes`.
    ///
    /// @param node empty for the defaults of all brokers
    Optional<AlterCordonRequest> request(Optional<BrokerId> node, Collection<AlterableConfig> changes) {
        var own = changes.stream().filter(change -> change.name().equals(NAME)).toList();
        if (own.isEmpty()) {
            return Optional.empty();
        }
        if (own.size() > 1 || !node.equals(Optional.of(topics.self()))) {
            throw refusal("a request changes it once, and only for the broker that receives it");
        }
        topics.newest().join();
        var wanted = after(own.getFirst());
        var request = AlterCordonRequest.newBuilder().setBrokerId(topics.self().value());
        if (!wanted.contains(ALL)) {
            return Optional.of(request.setAction(CordonAction.CORDON_ACTION_REPLACE)
                    .addAllDirectories(wanted)
                    .build());
        }
        if (wanted.size() > 1) {
            throw refusal("* cannot be combined with directories");
        }
        return Optional.of(request.setAction(CordonAction.CORDON_ACTION_CORDON).build());
    }

    private Set<String> after(AlterableConfig change) {
        var wanted = ids(describe().value());
        switch (OpType.forId(change.configOperation())) {
            case SET -> wanted = ids(change.value());
            case DELETE -> wanted.clear();
            case APPEND -> wanted.addAll(ids(change.value()));
            case SUBTRACT -> wanted.removeAll(ids(change.value()));
            case null -> throw refusal("the operation is unknown: " + change.configOperation());
        }
        return wanted;
    }

    private Set<String> ids(String list) {
        return Stream.of(list.split(",", -1))
                .map(String::strip)
                .filter(name -> !name.isEmpty())
                .map(name -> name.equals(ALL) ? ALL : id(name))
                .collect(Collectors.toCollection(TreeSet::new));
    }

    private String id(String name) {
        return broker.entries()
                .partitions()
                .disks()
                .find(name)
                .flatMap(directory -> directory.id())
                .orElseThrow(() ->
                        refusal("each entry must be a readable directory of log.dirs, not " + SafeText.quoted(name)))
                .toString();
    }

    private static ApiException refusal(String why) {
        return Errors.INVALID_REQUEST.exception(NAME + ": " + why);
    }
}
