package io.weirlog.kafka;

import io.weirlog.kafka.admin.AccessApis;
import io.weirlog.kafka.admin.Administration;
import io.weirlog.kafka.api.ClusterView;
import io.weirlog.kafka.api.PartitionLookup;
import io.weirlog.kafka.api.Reply;
import io.weirlog.kafka.api.ServedApi;
import io.weirlog.kafka.api.ServedApi.Course;
import io.weirlog.kafka.api.TopicNaming;
import io.weirlog.kafka.auth.MissingLoginLog;
import io.weirlog.kafka.group.FindCoordinatorHandler;
import io.weirlog.kafka.group.GroupApis;
import io.weirlog.kafka.network.FailedRequestLog;
import io.weirlog.kafka.network.SaslRequests;
import io.weirlog.kafka.records.FetchHandler;
import io.weirlog.kafka.records.OffsetQueries;
import io.weirlog.kafka.records.PartitionFetcher;
import io.weirlog.kafka.records.PendingFetch;
import io.weirlog.kafka.records.ProduceHandler;
import io.weirlog.kafka.transaction.InitProducerIdHandler;
import io.weirlog.kafka.transaction.TransactionApis;
import io.weirlog.server.config.AuthMode;
import io.weirlog.server.listener.ServedBroker;
import io.weirlog.server.partition.PreferredReplicas;
import io.weirlog.server.security.Authorizer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.apache.kafka.common.message.ApiVersionsRequestData;
import org.apache.kafka.common.message.ApiVersionsResponseData;
import org.apache.kafka.common.message.ApiVersionsResponseData.ApiVersion;
import org.apache.kafka.common.message.DescribeClusterRequestData;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FindCoordinatorRequestData;
import org.apache.kafka.common.message.InitProducerIdRequestData;
import org.apache.kafka.common.message.ListOffsetsRequestData;
import org.apache.kafka.common.message.MetadataRequestData;
import org.apache.kafka.common.message.OffsetForLeaderEpochRequestData;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;

/// The APIs that this port serves, and in which versions: the one table. What clients are told, what is answered, and
/// the table in `docs/kafka.md` come from here.
public final class ServedApis {
    private final Map<Short, ServedApi<?>> byKey = new TreeMap<>();
    private final Consumer<ApiVersionsResponseData> features;
    private final Authorizer guard;
    private final FailedRequestLog failures = new FailedRequestLog();

    ServedApis(List<ServedApi<?>> rows) {
        this(rows, _ -> {}, Authorizer.OPEN);
    }

    /// @param features adds what the cluster can do besides
    ServedApis(List<ServedApi<?>> rows, Consumer<ApiVersionsResponseData> features, Authorizer guard) {
        this.features = features;
        this.guard = guard;
        rows.forEach(row -> byKey.put(row.key().id, row));
        var own = ServedApi.of(
                ApiKeys.API_VERSIONS, 0, 4, ApiVersionsRequestData.class, (_, _) -> Reply.now(versions(Errors.NONE)));
        byKey.put(own.key().id, own);
    }

    /// @param guard says who may do what
    public static ServedApis of(ServedBroker broker, Authorizer guard) {
        var topics = broker.topics();
        var entries = broker.entries();
        var means = broker.means();
        var partitions = new PartitionLookup(topics, entries.partitions());
        var cluster = new ClusterView(broker.facts().clusterId(), topics, broker.listener());
        var coordinators = new FindCoordinatorHandler(topics, cluster, entries.groups(), entries.transactions());
        var produce = new ProduceHandler(
                partitions,
                cluster,
                entries.appends(),
                means.clock(),
                ProduceHandler.batchBytesMax(broker.config(), topics));
        var oneDisk = entries.partitions().dataDirectories().size() == 1;
        var fetch = new FetchHandler(
                new PartitionFetcher.Sources(partitions, cluster, entries.reads(), new PreferredReplicas(topics)),
                new PendingFetch.Means(entries.partitions(), means.executor(), means.timers(), oneDisk),
                broker.throttle(),
                broker.config().limits().maxFetchBytes());
        var offsets = new OffsetQueries(partitions, entries.reads());
        var transactions = new TransactionApis(broker, partitions);
        var producers = new InitProducerIdHandler(entries.producerIds(), transactions.requests());
        var rows = new ArrayList<>(Administration.rows(broker, cluster));
        rows.addAll(GroupApis.rows(broker, partitions, guard));
        rows.addAll(transactions.rows());
        rows.addAll(new SaslRequests(guard).rows());
        rows.addAll(AccessApis.rows(broker));
        rows.addAll(List.of(
                // librdkafka sends nothing compressed to a broker that does not name version 0 (KAFKA-18659).
                new ServedApi<>(ApiKeys.PRODUCE, 0, 3, 13, ProduceRequestData.class, produce::produce, Course.TOGETHER),
                new ServedApi<>(ApiKeys.FETCH, 4, 4, 18, FetchRequestData.class, fetch::fetch, fetch.course()),
                ServedApi.of(ApiKeys.LIST_OFFSETS, 1, 11, ListOffsetsRequestData.class, offsets::list),
                ServedApi.of(
                        ApiKeys.METADATA, 0, 13, MetadataRequestData.class, Administration.metadata(broker, cluster)),
                ServedApi.of(ApiKeys.FIND_COORDINATOR, 0, 6, FindCoordinatorRequestData.class, coordinators::find),
                ServedApi.of(ApiKeys.INIT_PRODUCER_ID, 0, 5, InitProducerIdRequestData.class, producers::init),
                ServedApi.of(
                        ApiKeys.OFFSET_FOR_LEADER_EPOCH,
                        2,
                        4,
                        OffsetForLeaderEpochRequestData.class,
                        offsets::endOfEpoch),
                ServedApi.of(ApiKeys.DESCRIBE_CLUSTER, 0, 2, DescribeClusterRequestData.class, cluster::describe)));
        var rights = new ApiRights(new TopicNaming(topics), Administration.createsTopics(broker.config()));
        Consumer<ApiVersionsResponseData> features = answer -> ClusterFeatures.announce(topics.image(), answer);
        return new ServedApis(
                observed(rights.before(rows, guard), broker, guard), features.andThen(transactions::announce), guard);
    }

    private static List<ServedApi<?>> observed(List<ServedApi<?>> rows, ServedBroker broker, Authorizer guard) {
        if (broker.config().network().auth().mode() != AuthMode.OBSERVE) {
            return rows;
        }
        var missing = new MissingLoginLog(guard);
        return rows.stream().<ServedApi<?>>map(row -> missing.before(row)).toList();
    }

    public Authorizer guard() {
        return guard;
    }

    /// Shared by all connections of the port.
    public FailedRequestLog failures() {
        return failures;
    }

    public Optional<ServedApi<?>> find(short key) {
        return Optional.ofNullable(byKey.get(key));
    }

    /// All rows, in the order of their keys.
    public List<ServedApi<?>> rows() {
        return List.copyOf(byKey.values());
    }

    /// The answer to a client that asks in a version that is too new: it asks again with what it finds here. This
    /// answer is always of version 0 (KIP-511).
    public ApiVersionsResponseData unsupportedVersion() {
        return versions(Errors.UNSUPPORTED_VERSION);
    }

    private ApiVersionsResponseData versions(Errors error) {
        var answer = new ApiVersionsResponseData().setErrorCode(error.code());
        features.accept(answer);
        for (var row : byKey.values()) {
            answer.apiKeys()
                    .add(new ApiVersion()
                            .setApiKey(row.key().id)
                            .setMinVersion((short) row.announcedFrom())
                            .setMaxVersion((short) row.to()));
        }
        return answer;
    }
}
