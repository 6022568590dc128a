package io.weirlog.replication.link;

import io.weirlog.common.Backoff;
import io.weirlog.common.BrokerId;
import io.weirlog.common.TopicPartition;
import io.weirlog.replication.core.FollowerMessage;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The stream to one broker that leads partitions which this broker follows.
///
/// ```
/// state      event                                   next
/// idle       a partition comes                       connected: a stream that cannot be had ends at once
/// connected  the stream ends, or is silent too long  waiting
///            the last partition goes                 idle
/// waiting    tick, and the pause is over             connected
///            the last partition goes                 idle
/// ```
///
/// The reconnect backoff doubles with each consecutive failure, up to a bound. Jitter keeps the followers of a
/// restarted broker from all reconnecting at once. The backoff resets only after a stream has worked for as long as
/// that bound, because a stream that always breaks at the same message still delivers earlier ones.
///
/// All state changes run one at a time in the outbox.
public final class LeaderLink {
    private static final Logger LOG = LoggerFactory.getLogger(LeaderLink.class);
    /// This much credit is returned at once; less goes with other messages or at a tick. It is half of the
    /// least window for backlogs, so that the leader does not run out of credit.
    private static final long CREDIT_BYTES_MIN = 512 << 10;

    /// The least credit that is added to other messages. It costs the leader as much work as an acknowledgement.
    private static final long CREDIT_BESIDE_BYTES_MIN = 256 << 10;

    /// Half of the least window for backlogs.
    private static final long STALLED_BYTES_MIN = 512 << 10;

    private static final long STALLED_MILLIS_MIN = 500;

    /// A leader sends something at least once a second.
    private static final long SILENT_MILLIS_MIN = 1_250;

    private final BrokerId leader;
    private final ReplicaTransport transport;
    private final Timing timing;
    private final Outbox<Step> outbox;
    private final Supplier<RandomGenerator> random;
    private final LongSupplier windowBytesMax;
    /// Only the outbox changes this map, but the transport's threads also read it.
    private final Map<TopicPartition, User> users = new ConcurrentHashMap<>();

    private volatile @Nullable Connection connection;
    private int failures;
    private long nextAttemptMillis;
    /// When the stream last worked, if it was given up for its silence and no successor has worked since. A successor
    /// may deliver a few small messages before it stalls at the same batch.
    private OptionalLong stalledMillis = OptionalLong.empty();

    private volatile StreamSilence silence = StreamSilence.NONE;

    /// A partition that follows over the link. Calls come one at a time and must not block.
    public interface User {
        void connected();

        void disconnected();

        /// @param done must be run once the message is processed; it releases the memory and returns the credit
        void received(FromLeader message, Runnable done);
    }

    /// @param silenceMillisMax a stream that is silent for longer is given up
    /// @param backoff before each new attempt
    public record Timing(long silenceMillisMax, Backoff backoff) {
        public static final Timing DEFAULT = new Timing(3_000, new Backoff(50, 1_000));
    }

    private sealed interface Step {
        record Task(Runnable run) implements Step {}

        record Say(ToLeader message) implements Step {}

        /// Enough credit has accumulated to return it to the leader.
        record GiveBack() implements Step {}
    }

    /// One stream to the leader's broker.
    private final class Connection implements ReplicaTransport.Listener {
        private @Nullable Outbound<ToLeader> outbound;
        private volatile boolean heard;
        /// The credit not yet returned. It is valid only on the stream on which the bytes arrived.
        private final AtomicLong owedBytes = new AtomicLong();

        /// The total bytes of batches received, and the bytes that their partitions have processed.
        private final AtomicLong receivedBytes = new AtomicLong();

        private final AtomicLong doneBytes = new AtomicLong();
        private long seenDoneBytes;
        private long seenHeldBytes;
        private long seenMillis;

        @Override
        public void received(FromLeader message) {
            heard = true;
            receivedBytes.addAndGet(message.bytes());
            var user = users.get(message.partition());
            if (user == null) {
                done(message);
            } else {
                user.received(message, () -> done(message));
            }
        }

        private void done(FromLeader message) {
            message.release().run();
            doneBytes.addAndGet(message.bytes());
            if (message.bytes() > 0 && owedBytes.addAndGet(message.bytes()) >= CREDIT_BYTES_MIN) {
                outbox.put(this, new Step.GiveBack(), (former, latter) -> latter);
            }
        }

        @Override
        public void heartbeat() {
            heard = true;
        }

        @Override
        public void arriving() {
            heard = true;
        }

        @Override
        public void ended(String why) {
            outbox.put(new Step.Task(() -> lost(this, why)));
        }
    }

    private volatile long heardMillis;
    private long connectedMillis;

    LeaderLink(
            BrokerId leader,
            ReplicaTransport transport,
            Timing timing,
            Executor executor,
            Supplier<RandomGenerator> random,
            LongSupplier windowBytesMax) {
        this.leader = leader;
        this.transport = transport;
        this.timing = timing;
        this.random = random;
        this.windowBytesMax = windowBytesMax;
        this.outbox = new Outbox<>(executor, this::run);
    }

    // Called on any thread.

    boolean isUsed() {
        return !users.isEmpty();
    }

    /// Returns the silence as of the last tick.
    StreamSilence silence() {
        return silence;
    }

    /// Lets a partition follow over this link from now on. The partition is notified when a stream is available.
    public void attach(TopicPartition partition, User user, long nowMillis) {
        outbox.put(new Step.Task(() -> {
            users.put(partition, user);
            if (connection != null) {
                user.connected();
            } else if (users.size() == 1 || nowMillis >= nextAttemptMillis) {
                connect(nowMillis);
            }
        }));
    }

    /// Detaches the user asynchronously. Messages may still reach it meanwhile, and it must filter them by session.
    public void detach(TopicPartition partition, User user) {
        outbox.put(new Step.Task(() -> {
            if (users.remove(partition, user) && users.isEmpty()) {
                stalledMillis = OptionalLong.empty();
                drop("no partition uses it any more");
            }
        }));
    }

    public void say(TopicPartition partition, FollowerMessage message) {
        var step = new Step.Say(new ToLeader.Say(partition, message));
        if (message instanceof FollowerMessage.Ack ack) {
            outbox.put(List.of(partition, ack.session()), step, (former, latter) -> latter);
        } else {
            outbox.put(step);
        }
    }

    /// @param nowMillis monotonic
    void tick(long nowMillis) {
        var open = connection;
        boolean wasHeardLately = nowMillis - heardMillis < Math.min(SILENT_MILLIS_MIN, timing.silenceMillisMax());
        if (open != null && !open.heard && wasHeardLately && silence.equals(StreamSilence.NONE)) {
            // Between two heartbeats the tick would change nothing, so it wakes no thread.
            return;
        }
        outbox.put(LeaderLink.class, new Step.Task(() -> onTick(nowMillis)), (former, latter) -> latter);
    }

    /// Replaces a stream whose credit is held by partitions that wait for a hung disk. The new stream has all its
    /// credit, and those partitions ask for nothing on it until their disk answers.
    void renewIfStalled(long nowMillis) {
        outbox.put(Connection.class, new Step.Task(() -> onRenew(nowMillis)), (former, latter) -> latter);
    }

    void close() {
        outbox.put(new Step.Task(() -> {
            users.clear();
            drop("this broker stops");
        }));
    }

    // The following methods run in the outbox.

    private void run(List<Step> steps) {
        var batch = new ArrayList<ToLeader>();
        for (var step : steps) {
            switch (step) {
                case Step.Task(var task) -> {
                    flush(batch);
                    guarded(task);
                }
                case Step.Say(var message) -> batch.add(message);
                case Step.GiveBack() -> giveBack(batch, 1);
            }
        }
        if (!batch.isEmpty()) {
            giveBack(batch, CREDIT_BESIDE_BYTES_MIN);
        }
        flush(batch);
    }

    /// @param bytesMin the least credit to return; a smaller amount is kept for later
    private void giveBack(List<ToLeader> batch, long bytesMin) {
        var open = connection;
        if (open != null && open.owedBytes.get() >= bytesMin) {
            batch.add(new ToLeader.Credit(open.owedBytes.getAndSet(0), windowBytesMax.getAsLong()));
        }
    }

    /// Runs a task so that a failure in one partition's callback does not end the link for all.
    private void guarded(Runnable task) {
        try {
            task.run();
        } catch (RuntimeException | OutOfMemoryError e) {
            LOG.error("the link to broker {} failed at a task", leader, e);
        }
    }

    private void flush(List<ToLeader> batch) {
        var open = connection;
        if (!batch.isEmpty() && open != null && open.outbound != null) {
            send(open, open.outbound, List.copyOf(batch));
        }
        batch.clear();
    }

    /// Sends the messages. After a failure it is unknown which ones arrived, so all partitions restart on a new stream.
    private void send(Connection open, Outbound<ToLeader> outbound, List<ToLeader> messages) {
        try {
            outbound.send(messages);
        } catch (RuntimeException | OutOfMemoryError e) {
            LOG.error("nothing can be sent to leader broker {}", leader, e);
            outbound.close("this broker could not send: see its log");
            lost(open, "nothing could be sent");
        }
    }

    private void connect(long nowMillis) {
        var opened = new Connection();
        connection = opened;
        connectedMillis = nowMillis;
        heardMillis = nowMillis;
        opened.outbound = transport.connect(leader, opened);
        users.values().forEach(User::connected);
    }

    private void lost(Connection ended, String why) {
        if (!ended.equals(connection)) {
            return; // This stream was already abandoned.
        }
        LOG.info("the stream to leader broker {} ended: {}", leader, why);
        connection = null;
        failures++;
        nextAttemptMillis = heardMillis + timing.backoff().jitteredMillis(failures - 1, random.get());
        users.values().forEach(User::disconnected);
    }

    private void drop(String why) {
        var open = connection;
        if (open != null) {
            connection = null;
            if (open.outbound != null) {
                open.outbound.close(why);
            }
            users.values().forEach(User::disconnected);
        }
    }

    private void onRenew(long nowMillis) {
        var open = connection;
        if (open == null) {
            return;
        }
        long doneBytes = open.doneBytes.get();
        long heldBytes = open.receivedBytes.get() - doneBytes;
        // Live records of other disks may trickle on while all backlogs wait.
        boolean moves = heldBytes != open.seenHeldBytes || doneBytes - open.seenDoneBytes >= CREDIT_BESIDE_BYTES_MIN;
        if (moves || heldBytes < STALLED_BYTES_MIN) {
            open.seenHeldBytes = heldBytes;
            open.seenDoneBytes = doneBytes;
            open.seenMillis = nowMillis;
        } else if (nowMillis - open.seenMillis >= STALLED_MILLIS_MIN) {
            LOG.info("the stream to leader broker {} is renewed: its credit waits for a disk", leader);
            drop("its credit waits for a disk that does not answer");
            connect(nowMillis);
        }
    }

    private void onTick(long nowMillis) {
        var open = connection;
        boolean isSilent = open != null && !open.heard && nowMillis - heardMillis >= SILENT_MILLIS_MIN;
        // A silence that this broker causes itself says nothing about the link.
        boolean isOwnFault = isSilent && transport.isReaderBlocked();
        if (isOwnFault) {
            stalledMillis = OptionalLong.empty();
        }
        silence = isSilent && !isOwnFault
                ? new StreamSilence(nowMillis - stalledMillis.orElse(heardMillis), stalledMillis.isPresent())
                : StreamSilence.NONE;
        if (open == null) {
            heardMillis = nowMillis;
            if (!users.isEmpty() && nowMillis >= nextAttemptMillis) {
                connect(nowMillis);
            }
        } else if (open.heard) {
            var credit = new ArrayList<ToLeader>(1);
            giveBack(credit, 1);
            flush(credit);
            open.heard = false;
            if (nowMillis - connectedMillis >= timing.backoff().millisMax()) {
                failures = 0;
                stalledMillis = OptionalLong.empty();
            }
            heardMillis = nowMillis;
        } else if (nowMillis - heardMillis > timing.silenceMillisMax()) {
            if (open.outbound != null) {
                open.outbound.close("the leader was silent for " + (nowMillis - heardMillis) + " ms");
            }
            if (!isOwnFault) {
                stalledMillis = OptionalLong.of(stalledMillis.orElse(heardMillis));
            }
            lost(open, "it was silent for " + (nowMillis - heardMillis) + " ms");
        }
    }
}
