package io.weirlog.client;

import java.time.Duration;
import java.util.Arrays;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;

/// A client of one cluster: the connections that its producers, consumers and admin share. Thread-safe.
///
/// Nothing is connected until it is needed, so a broker that cannot be reached shows with the first request.
public final class WeirlogClient implements AutoCloseable {
    private final Connections connections;
    private final UnaryCalls calls;
    private final MetadataCache metadata;
    private final Admin admin;
    private final Controllers controllers;
    private final Reassignments reassignments;
    private final Groups groups;
    private final Disks disks;
    private final Transactions transactions;
    private final Queues queues;
    private final Set<Worker> workers = ConcurrentHashMap.newKeySet();
    private final Set<Producer> producers = ConcurrentHashMap.newKeySet();
    private final Set<TransactionalProducer> transactionalProducers = ConcurrentHashMap.newKeySet();
    private final Set<Consumer> consumers = ConcurrentHashMap.newKeySet();
    private final Set<GroupProcessor> processors = ConcurrentHashMap.newKeySet();

    private WeirlogClient(ClientConfig config) {
        connections = new Connections(config);
        calls = new UnaryCalls(connections);
        metadata = new MetadataCache(calls);
        admin = new Admin(calls, metadata);
        controllers = new Controllers(calls);
        reassignments = new Reassignments(calls, metadata);
        groups = new Groups(calls);
        disks = new Disks(calls, metadata);
        transactions = new Transactions(calls);
        queues = new Queues(calls, admin);
    }

    /// A client with default settings for the cluster of these brokers, each `host:port`; one that runs is enough.
    public static WeirlogClient connect(String... addresses) {
        return builder().bootstrap(addresses).build();
    }

    public static Builder builder() {
        return new Builder();
    }

    public Admin admin() {
        return admin;
    }

    /// The keys of nodes, some of which can change at run time.
    public Settings settings() {
        return new Settings(calls, Optional.empty());
    }

    /// The recovery from metadata that went back.
    public Recoveries recoveries() {
        return new Recoveries(calls);
    }

    /// The nodes that keep the metadata.
    public Controllers controllers() {
        return controllers;
    }

    /// Cordons, and moves of replicas between the disks of a broker.
    public Disks disks() {
        return disks;
    }

    /// Moves of partitions to other brokers.
    public Reassignments reassignments() {
        return reassignments;
    }

    /// Rebalancing of the whole cluster.
    public Rebalances rebalances() {
        return new Rebalances(calls);
    }

    /// Restores from the archive.
    public Backups backups() {
        return new Backups(calls);
    }

    /// Consumer groups, for those who look after them.
    public Groups groups() {
        return groups;
    }

    /// Transactions of all producers, for those who look after them.
    public Transactions transactions() {
        return transactions;
    }

    /// Work queues and their jobs.
    public Queues queues() {
        return queues;
    }

    /// Starts a worker that does one job at a time.
    public Worker worker(String queue, JobHandler handler) {
        return worker(WorkerOptions.builder(queue).build(), handler);
    }

    /// Starts a worker that calls `handler` for the jobs of a queue, on threads of its own, until it is closed.
    public Worker worker(WorkerOptions options, JobHandler handler) {
        var worker = new Worker(options, handler, connections, queues);
        workers.add(worker);
        worker.start(workers::remove);
        return worker;
    }

    /// A producer with the default options.
    public Producer producer() {
        return producer(ProducerOptions.defaults());
    }

    public Producer producer(ProducerOptions options) {
        var producer = new StreamProducer(options, metadata, connections, producers::remove);
        producers.add(producer);
        return producer;
    }

    /// A producer of transactions with the default options.
    ///
    /// @param transactionalId names the producer, whichever process runs it
    public TransactionalProducer transactions(String transactionalId) {
        return transactions(TransactionOptions.builder(transactionalId).build());
    }

    /// A producer that writes records to any topics, and offsets of groups, all or nothing. With its first
    /// transaction it takes over from whoever had its id.
    public TransactionalProducer transactions(TransactionOptions options) {
        var records = new StreamProducer(
                options.records().inTransactions(options.transactionalId(), options.timeout()),
                metadata,
                connections,
                closed -> {});
        var producer = new TransactionalProducer(options, calls, records, transactionalProducers::remove);
        transactionalProducers.add(producer);
        return producer;
    }

    public Consumer consumer(ConsumerOptions options) {
        var consumer = new RoutedConsumer(options, admin, connections, consumers::remove);
        consumers.add(consumer);
        return consumer;
    }

    /// Copies batches of another log into a partition, at their own offsets. The topic must have `importing=true`.
    ///
    /// @param position where the partition's log ends
    public PartitionImport importTo(PartitionRef partition, long position) {
        return new PartitionImport(partition, position, calls, metadata);
    }

    /// A member of a group, which joins with its first poll.
    public GroupConsumer groupConsumer(GroupOptions options) {
        var consumer = new StreamGroupConsumer(options, admin, calls, consumers::remove);
        consumers.add(consumer);
        return consumer;
    }

    /// A member of a group that calls `handler` with its records, on a thread of its own, until it is closed.
    public GroupProcessor process(GroupOptions options, RecordsHandler handler) {
        var consumer = new StreamGroupConsumer(options, admin, calls, consumers::remove);
        var processor = new GroupProcessor(options.groupId(), consumer, handler, processors::remove);
        processors.add(processor);
        processor.start();
        return processor;
    }

    /// Closes the workers, producers and consumers of this client, as their own `close()` does, and the connections.
    @Override
    public void close() {
        // Running jobs may still need the producers.
        workers.forEach(Worker::stop);
        List.copyOf(workers).forEach(Worker::close);
        List.copyOf(transactionalProducers).forEach(TransactionalProducer::close);
        List.copyOf(producers).forEach(Producer::close);
        List.copyOf(processors).forEach(GroupProcessor::close);
        List.copyOf(consumers).forEach(Consumer::close);
        connections.close();
    }

    /// Collects a client's settings.
    public static final class Builder {
        private static final int MESSAGE_BYTES_MIN = 64 * 1024;

        private final Set<Address> bootstrap = new LinkedHashSet<>();
        private String clientId = "weirlog-java";
        private Duration requestTimeout = Duration.ofSeconds(30);
        private Duration metadataMaxAge = Duration.ofMinutes(1);
        private int maxMessageBytes = 64 * 1024 * 1024;
        private Optional<TlsOptions> tls = Optional.empty();
        private Optional<ClientLogin> login = Optional.empty();

        private Builder() {}

        /// Brokers to ask first, each `host:port`.
        ///
        /// @throws IllegalArgumentException if one is no address
        public Builder bootstrap(String... addresses) {
            return bootstrap(Arrays.asList(addresses));
        }

        /// Brokers to ask first, each `host:port`.
        ///
        /// @throws IllegalArgumentException if one is no address
        public Builder bootstrap(Collection<String> addresses) {
            addresses.forEach(address -> bootstrap.add(Address.parse(address)));
            return this;
        }

        /// A name for the broker's logs and quotas.
        public Builder clientId(String clientId) {
            this.clientId = clientId;
            return this;
        }

        /// How long one request may take, and how long a consumer goes on trying to reach a broker; default 30 s.
        public Builder requestTimeout(Duration timeout) {
            this.requestTimeout = Checks.positive("requestTimeout", timeout);
            return this;
        }

        /// After how long producers and consumers look whether their topics have more partitions; default 1 minute.
        public Builder metadataMaxAge(Duration age) {
            this.metadataMaxAge = Checks.positive("metadataMaxAge", age);
            return this;
        }

        /// The largest message taken from a broker; default 64 MiB. It must be larger than the largest batch.
        public Builder maxMessageBytes(int bytes) {
            this.maxMessageBytes = (int) Checks.atLeast("maxMessageBytes", bytes, MESSAGE_BYTES_MIN);
            return this;
        }

        /// Speaks TLS, and nothing else; by default nothing is secured.
        public Builder tls(TlsOptions options) {
            this.tls = Optional.of(options);
            return this;
        }

        /// Logs in as that user. The password stays here: brokers are only shown that it is known.
        ///
        /// @throws IllegalArgumentException if either is empty
        public Builder login(String user, char[] password) {
            this.login = Optional.of(ClientLogin.password(user, password));
            return this;
        }

        /// Shows a token with each call: one that `weirlog token create` has printed, or one of the OpenID provider
        /// that the cluster trusts. Without TLS it can be read on the network.
        ///
        /// @throws IllegalArgumentException if it cannot be a token
        public Builder token(String token) {
            this.login = Optional.of(ClientLogin.token(token));
            return this;
        }

        /// The same for tokens that are renewed while the client runs, as an OpenID provider's are every hour or so.
        ///
        /// @param source gives the one to show now, on any thread, without waiting
        public Builder token(Supplier<String> source) {
            this.login = Optional.of(ClientLogin.token(source));
            return this;
        }

        /// @throws IllegalArgumentException if no broker was named, or a file for TLS cannot be used
        public WeirlogClient build() {
            if (bootstrap.isEmpty()) {
                throw new IllegalArgumentException("name at least one broker, such as 127.0.0.1:7171");
            }
            return new WeirlogClient(new ClientConfig(
                    List.copyOf(bootstrap),
                    clientId,
                    requestTimeout,
                    metadataMaxAge,
                    maxMessageBytes,
                    tls.map(SecureChannels::new),
                    login));
        }
    }
}
