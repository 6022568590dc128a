package io.weirlog.client;

import io.grpc.Channel;
import java.time.Duration;
import java.util.Arrays;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;

/// A client of one cluster: the connections that its producers, consumers and admin share. Thread-safe.
///
/// The client connects lazily, so an unreachable broker causes an error only at the first request.
public final class WeirlogClient implements AutoCloseable {
    private static final Duration HANDLERS_TIMEOUT = Duration.ofSeconds(30);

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
        queues = new Queues(calls);
    }

    /// Creates a client with default settings. It takes addresses as [Builder#bootstrap(String...)] does, and one
    /// reachable broker is enough.
    public static WeirlogClient connect(String... addresses) {
        return builder().bootstrap(addresses).build();
    }

    public static Builder builder() {
        return new Builder();
    }

    public Admin admin() {
        return admin;
    }

    /// Returns the API for node settings, some of which can change at run time.
    public Settings settings() {
        return new Settings(calls, Optional.empty());
    }

    /// Returns the API for administering the controllers, which store the metadata.
    public Controllers controllers() {
        return controllers;
    }

    /// Returns the API for cordons and for moving replicas between a broker's disks.
    public Disks disks() {
        return disks;
    }

    /// Returns the API for moving partitions to other brokers.
    public Reassignments reassignments() {
        return reassignments;
    }

    /// Returns the API of the schema registry.
    public Schemas schemas() {
        return new Schemas(calls);
    }

    /// Returns the API for the remaining calls of the gRPC contract, such as those for backups and rebalances.
    public Calls calls() {
        return new Calls(calls);
    }

    /// Returns the API for the deleted topics and records that can still be restored.
    public Trash trash() {
        return new Trash(calls);
    }

    /// Returns the API for administering consumer groups.
    public Groups groups() {
        return groups;
    }

    /// Returns the API for administering the transactions of all producers.
    public Transactions transactions() {
        return transactions;
    }

    /// Returns the API for work queues and their jobs.
    public Queues queues() {
        return queues;
    }

    /// Starts a worker that does one job at a time.
    public Worker worker(String queue, JobHandler handler) {
        return worker(WorkerOptions.builder(queue).build(), handler);
    }

    /// Starts a worker that calls `handler` for the jobs of a queue, on threads of its own, until it is closed.
    public Worker worker(WorkerOptions options, JobHandler handler) {
        connections.checkOpen();
        var worker = new Worker(options, Checks.given("handler", handler), connections, queues);
        workers.add(worker);
        worker.start(workers::remove);
        return worker;
    }

    /// A producer with the default options.
    public Producer producer() {
        return producer(ProducerOptions.defaults());
    }

    public Producer producer(ProducerOptions options) {
        connections.checkOpen();
        var producer = new StreamProducer(options, metadata, connections, producers::remove);
        producers.add(producer);
        return producer;
    }

    /// Creates a transactional producer with the default options.
    ///
    /// @param transactionalId identifies the producer across processes and restarts
    public TransactionalProducer transactions(String transactionalId) {
        return transactions(TransactionOptions.builder(transactionalId).build());
    }

    /// Creates a producer that atomically writes records and group offsets. Its first transaction fences any earlier
    /// producer with the same transactional id.
    public TransactionalProducer transactions(TransactionOptions options) {
        connections.checkOpen();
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
        connections.checkOpen();
        var consumer = new StreamConsumer(options, new ConsumeSession(options, connections), admin, consumers::remove);
        consumers.add(consumer);
        return consumer;
    }

    /// Copies batches of another log into a partition, at their own offsets. The topic must have `importing=true`.
    ///
    /// @param position where the partition's log ends
    public PartitionImport importTo(PartitionRef partition, long position) {
        return new PartitionImport(partition, position, calls, metadata);
    }

    /// Returns a channel for the generated stubs, with this client's TLS and login. It repeats no call, but gives later
    /// calls to another broker after a failure.
    public Channel channel() {
        return new StubChannel(connections, Optional.empty());
    }

    /// Works like [#channel()], but prefers the broker at this advertised address while that can be reached.
    public Channel channel(String address) {
        return new StubChannel(connections, Address.tryParse(address));
    }

    /// Creates a group consumer, which joins its group at the first poll.
    public GroupConsumer groupConsumer(GroupOptions options) {
        connections.checkOpen();
        var consumer =
                new StreamGroupConsumer(options, new GroupSession(options, connections), admin, consumers::remove);
        consumers.add(consumer);
        return consumer;
    }

    /// Starts a group consumer that passes its records to `handler` on a dedicated thread until it is closed.
    public GroupProcessor process(GroupOptions options, RecordsHandler handler) {
        connections.checkOpen();
        Checks.given("handler", handler);
        var consumer =
                new StreamGroupConsumer(options, new GroupSession(options, connections), admin, consumers::remove);
        var processor = new GroupProcessor(options.groupId(), consumer, handler, processors::remove);
        processors.add(processor);
        processor.start();
        return processor;
    }

    /// Returns the current counters. [WeirlogMeters] publishes them to Micrometer.
    public ClientMetrics metrics() {
        return connections.counters().snapshot();
    }

    String clientId() {
        return connections.config().clientId();
    }

    /// Closes the workers, processors, producers and consumers, as their own `close()` does, and the connections.
    ///
    /// @throws WeirlogException after closing everything, if [Producer#close] has thrown
    @Override
    public void close() {
        if (Thread.currentThread().isInterrupted()) {
            // A slow handler must not use up the producers' time.
            closeHandlers(Deadline.after(Closing.GRACE));
            close(Closing.GRACE);
            return;
        }
        closeHandlers(Deadline.after(HANDLERS_TIMEOUT));
        List.copyOf(transactionalProducers).forEach(TransactionalProducer::close);
        closeRest(Producer::close, () -> List.copyOf(consumers).forEach(Consumer::close));
    }

    /// Like [#close()], with one deadline for all parts. After it, pending records fail and handlers are interrupted.
    /// A worker then waits up to 5 s more to settle its jobs.
    public void close(Duration timeout) {
        var deadline = Deadline.after(Checks.notNegative("timeout", timeout));
        closeHandlers(deadline);
        List.copyOf(transactionalProducers).forEach(producer -> producer.close(deadline.remaining()));
        closeRest(producer -> producer.close(deadline.remaining()), () -> closeConsumers(deadline));
    }

    /// Closes the producers, the consumers and the connections, and only then throws the producers' failures.
    private void closeRest(java.util.function.Consumer<Producer> close, Runnable closeConsumers) {
        WeirlogException failure = null;
        for (var producer : List.copyOf(producers)) {
            try {
                close.accept(producer);
            } catch (WeirlogException e) {
                if (failure == null) {
                    failure = e;
                } else {
                    failure.addSuppressed(e);
                }
            }
        }
        closeConsumers.run();
        connections.close();
        if (failure != null) {
            throw failure;
        }
    }

    private void closeConsumers(Deadline deadline) {
        for (var consumer : List.copyOf(consumers)) {
            if (consumer instanceof StreamGroupConsumer member) {
                member.close(deadline.remaining());
            } else {
                consumer.close();
            }
        }
    }

    /// Runs first, because running handlers may still need the producers.
    private void closeHandlers(Deadline deadline) {
        workers.forEach(Worker::stop);
        processors.forEach(GroupProcessor::stop);
        List.copyOf(workers).forEach(worker -> worker.close(deadline.remaining()));
        List.copyOf(processors).forEach(processor -> processor.close(deadline.remaining()));
    }

    /// Collects a client's settings.
    public static final class Builder {
        private static final int MESSAGE_BYTES_MIN = 64 * 1024;

        private final Set<Address> bootstrap = new LinkedHashSet<>();
        private boolean bootstrapOnly;
        private boolean sameCluster;
        private boolean rehearsal;
        private Tracing tracing = Tracing.OFF;
        private String clientId = "weirlog-java";
        private Duration requestTimeout = Duration.ofSeconds(30);
        private Duration metadataMaxAge = Duration.ofMinutes(1);
        private int maxMessageBytes = 64 * 1024 * 1024;
        private Optional<TlsOptions> tls = Optional.empty();
        private Optional<ClientLogin> login = Optional.empty();

        private Builder() {}

        /// Adds bootstrap brokers, each as `host:port`, or as `host` for port 7171. A string may list several,
        /// separated by commas. With addresses of both sites of a pair, the client follows their primary.
        ///
        /// @throws IllegalArgumentException if an address is malformed
        public Builder bootstrap(String... addresses) {
            return bootstrap(Arrays.asList(addresses));
        }

        /// Works like [#bootstrap(String...)].
        ///
        /// @throws IllegalArgumentException if an address is malformed
        public Builder bootstrap(Collection<String> addresses) {
            addresses.forEach(list -> bootstrap.addAll(Address.parseList(list)));
            // A list such as `a:7171,7172` works through its first address, and released programs may have one.
            if (!bootstrap.isEmpty() && bootstrap.stream().allMatch(Address::isPortAlone)) {
                throw Address.malformed(bootstrap.iterator().next().host());
            }
            return this;
        }

        /// Makes the client connect only to the bootstrap addresses, whose brokers then forward its requests. Use it
        /// where the advertised addresses are unreachable or lead elsewhere, as outside Kubernetes.
        public Builder bootstrapOnly(boolean only) {
            this.bootstrapOnly = only;
            return this;
        }

        /// Makes calls fail with `CLUSTER_MISMATCH` if a bootstrap address leads to another cluster than the first one,
        /// even to a restored one. By default the client logs a warning and follows. With this option it also
        /// stays in its site after a switch.
        public Builder sameCluster(boolean same) {
            this.sameCluster = same;
            return this;
        }

        /// Makes the client use only a standby that is in a rehearsal, whose end discards all that was written.
        public Builder rehearsal(boolean rehearses) {
            this.rehearsal = rehearses;
            return this;
        }

        /// Creates spans, and adds their headers to records: see [OpenTelemetryTracing]. The default is no tracing.
        public Builder tracing(Tracing tracing) {
            this.tracing = Objects.requireNonNull(tracing);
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

        /// Sets how often producers and consumers check their topics for new partitions. The default is 1 minute.
        public Builder metadataMaxAge(Duration age) {
            this.metadataMaxAge = Checks.positive("metadataMaxAge", age);
            return this;
        }

        /// Sets the size limit for messages from a broker, which must exceed the largest batch. The default is 64 MiB.
        public Builder maxMessageBytes(int bytes) {
            this.maxMessageBytes = (int) Checks.atLeast("maxMessageBytes", bytes, MESSAGE_BYTES_MIN);
            return this;
        }

        /// Uses TLS for all connections. The default is plaintext.
        public Builder tls(TlsOptions options) {
            this.tls = Optional.of(options);
            return this;
        }

        /// Logs in as this user with SCRAM, which never sends the password to a broker.
        ///
        /// @throws IllegalArgumentException if the user name or the password is empty
        public Builder login(String user, char[] password) {
            this.login = Optional.of(ClientLogin.password(user, password));
            return this;
        }

        /// Sends a bearer token with each call. The token comes from `weirlog token create` or from the OpenID provider
        /// that the cluster trusts. Without TLS, it is readable on the network.
        ///
        /// @throws IllegalArgumentException if the token is malformed
        public Builder token(String token) {
            this.login = Optional.of(ClientLogin.token(token));
            return this;
        }

        /// Sends a bearer token that can change while the client runs, such as an OpenID token that is renewed hourly.
        ///
        /// @param source returns the current token; it is called on any thread and must not block. If it
        ///     throws, the call is retried until its deadline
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
                    bootstrapOnly,
                    sameCluster,
                    rehearsal,
                    clientId,
                    requestTimeout,
                    metadataMaxAge,
                    maxMessageBytes,
                    tls.map(SecureChannels::new),
                    login,
                    tracing));
        }
    }
}
