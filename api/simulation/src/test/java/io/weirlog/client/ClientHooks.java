package io.weirlog.client;

import static io.weirlog.simulation.runtime.SimProcess.current;

import com.google.common.util.concurrent.ListenableFuture;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.stub.MetadataUtils;
import io.weirlog.simulation.VirtualRun;
import io.weirlog.simulation.runtime.Replaces;
import io.weirlog.simulation.runtime.SimExecutor;
import io.weirlog.simulation.runtime.SimProcess;
import io.weirlog.simulation.runtime.SimThreads;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/// Replaces the connections and the threads of the Java library, and the threads of tests in virtual time.
public final class ClientHooks {
    private ClientHooks() {}

    /// The connection has no TLS and no login, and does not check which cluster it reaches.
    @Replaces(Connections.class)
    public static ManagedChannel build(Connections connections, Address address, int site, Runnable onSlowFrame) {
        var headers = new Metadata();
        headers.put(
                Metadata.Key.of("weirlog-client-id", Metadata.ASCII_STRING_MARSHALLER),
                connections.config().clientId());
        return VirtualRun.running()
                .connect(
                        address.host(),
                        address.port(),
                        List.of(new EndedCallGuard(), MetadataUtils.newAttachHeadersInterceptor(headers)));
    }

    /// Logs at once. A task for each message would make a run that tells its story differ from the sweep's.
    @Replaces(DeferredLog.class)
    public static void defer(DeferredLog log, boolean enabled, Runnable message) {
        message.run();
    }

    @Replaces(Collections.class)
    public static void shuffle(List<?> items) {
        Collections.shuffle(items, current().random());
    }

    @Replaces(Thread.class)
    public static Thread currentThread() {
        return SimProcess.find().map(SimProcess::thread).orElseGet(Thread::currentThread);
    }

    @Replaces(Thread.class)
    public static void start(Thread thread) {
        VirtualRun.running().start(thread);
    }

    @Replaces(Thread.class)
    public static boolean isAlive(Thread thread) {
        return VirtualRun.running().isAlive(thread);
    }

    @Replaces(Thread.class)
    public static void join(Thread thread, long millis) {
        var run = VirtualRun.running();
        run.awaitNanos(() -> !run.isAlive(thread), TimeUnit.MILLISECONDS.toNanos(millis));
    }

    @Replaces(LockSupport.class)
    public static void parkNanos(Object blocker, long nanos) {
        VirtualRun.running().park(nanos);
    }

    @Replaces(LockSupport.class)
    public static void unpark(Thread thread) {
        VirtualRun.running().unpark(thread);
    }

    @Replaces(ThreadPoolExecutor.class)
    public static void execute(ThreadPoolExecutor pool, Runnable task) {
        VirtualRun.running().inPlaceOf(pool).execute(task);
    }

    @Replaces(CompletableFuture.class)
    public static <T> CompletableFuture<T> whenCompleteAsync(
            CompletableFuture<T> future, BiConsumer<? super T, ? super Throwable> action, Executor executor) {
        return future.whenCompleteAsync(
                action,
                executor instanceof ThreadPoolExecutor ? VirtualRun.running().inPlaceOf(executor) : executor);
    }

    @Replaces(ListenableFuture.class)
    public static <T> T get(ListenableFuture<T> future) throws InterruptedException, ExecutionException {
        return SimThreads.get(future);
    }

    @Replaces(Executors.class)
    public static ExecutorService newVirtualThreadPerTaskExecutor() {
        return new SimExecutor(current(), Integer.MAX_VALUE);
    }

    @Replaces(Executors.class)
    public static ExecutorService newFixedThreadPool(int threads) {
        return new SimExecutor(current(), threads);
    }

    @Replaces(LinkedBlockingQueue.class)
    public static <T> @Nullable T poll(LinkedBlockingQueue<T> queue, long time, TimeUnit unit) {
        return SimThreads.poll((BlockingQueue<T>) queue, time, unit);
    }

    @Replaces(BlockingQueue.class)
    public static <T> T take(BlockingQueue<T> queue) {
        current().awaitNanos(() -> !queue.isEmpty(), Long.MAX_VALUE);
        return queue.remove();
    }

    @Replaces(LinkedBlockingQueue.class)
    public static <T> T take(LinkedBlockingQueue<T> queue) {
        return take((BlockingQueue<T>) queue);
    }

    @Replaces(CountDownLatch.class)
    public static void await(CountDownLatch latch) {
        current().awaitNanos(() -> latch.getCount() == 0, Long.MAX_VALUE);
    }

    @Replaces(Condition.class)
    public static void awaitUninterruptibly(Condition condition) {
        var _ = SimThreads.awaitNanos(condition, Long.MAX_VALUE);
    }
}
