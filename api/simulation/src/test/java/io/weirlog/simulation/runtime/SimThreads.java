package io.weirlog.simulation.runtime;

import static io.weirlog.simulation.runtime.SimProcess.current;

import com.google.common.util.concurrent.Uninterruptibles;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.MethodDescriptor;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.ClientCalls;
import io.weirlog.scheduler.TaskFailures;
import java.util.Iterator;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.Semaphore;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Function;
import java.util.stream.Gatherer;
import java.util.stream.Gatherers;
import org.jspecify.annotations.Nullable;

/// Replaces the creation of threads, and the calls that block one.
public final class SimThreads {
    private static final long SIGNAL_POLL_NANOS = 10_000_000;

    private SimThreads() {}

    @Replaces(Executors.class)
    public static ScheduledExecutorService newSingleThreadScheduledExecutor(ThreadFactory factory) {
        return new SimExecutor(current(), 1);
    }

    @Replaces(Executors.class)
    public static ExecutorService newFixedThreadPool(int threads, ThreadFactory factory) {
        return new SimExecutor(current(), threads);
    }

    @Replaces(Thread.Builder.OfVirtual.class)
    public static Thread start(Thread.Builder.OfVirtual builder, Runnable task) {
        current().spawn(task);
        return builder.unstarted(task);
    }

    @Replaces(Thread.class)
    public static Thread startVirtualThread(Runnable task) {
        return start(Thread.ofVirtual(), task);
    }

    @Replaces(CompletableFuture.class)
    public static <T> T join(CompletableFuture<T> future) {
        current().awaitNanos(future::isDone, Long.MAX_VALUE);
        return future.join();
    }

    @Replaces(Future.class)
    public static <T> T get(Future<T> future) throws InterruptedException, ExecutionException {
        current().awaitNanos(future::isDone, Long.MAX_VALUE);
        return future.get();
    }

    @Replaces(Future.class)
    public static <T> T get(Future<T> future, long time, TimeUnit unit)
            throws InterruptedException, ExecutionException, TimeoutException {
        current().awaitNanos(future::isDone, unit.toNanos(time));
        return future.get(0, unit);
    }

    @Replaces(CompletableFuture.class)
    public static <T> T get(CompletableFuture<T> future) throws InterruptedException, ExecutionException {
        return get((Future<T>) future);
    }

    @Replaces(CompletableFuture.class)
    public static <T> T get(CompletableFuture<T> future, long time, TimeUnit unit)
            throws InterruptedException, ExecutionException, TimeoutException {
        return get((Future<T>) future, time, unit);
    }

    /// Maps one item at a time, which is one of the orders that real threads could take.
    @Replaces(Gatherers.class)
    public static <T, R> Gatherer<T, ?, R> mapConcurrent(int threads, Function<T, R> mapper) {
        return Gatherer.ofSequential((_, item, next) -> next.push(mapper.apply(item)));
    }

    @Replaces(CountDownLatch.class)
    public static boolean await(CountDownLatch latch, long time, TimeUnit unit) {
        return current().awaitNanos(() -> latch.getCount() == 0, unit.toNanos(time));
    }

    @Replaces(Semaphore.class)
    public static boolean tryAcquire(Semaphore permits, long time, TimeUnit unit) {
        return current().awaitNanos(() -> permits.availablePermits() > 0, unit.toNanos(time)) && permits.tryAcquire();
    }

    @Replaces(Semaphore.class)
    public static void acquire(Semaphore permits) {
        while (!permits.tryAcquire()) {
            current().awaitNanos(() -> permits.availablePermits() > 0, Long.MAX_VALUE);
        }
    }

    @Replaces(Semaphore.class)
    public static void acquireUninterruptibly(Semaphore permits) {
        acquire(permits);
    }

    @Replaces(Uninterruptibles.class)
    public static boolean tryAcquireUninterruptibly(Semaphore permits, long time, TimeUnit unit) {
        return tryAcquire(permits, time, unit);
    }

    @Replaces(BlockingQueue.class)
    public static <T> @Nullable T poll(BlockingQueue<T> queue, long time, TimeUnit unit) {
        current().awaitNanos(() -> !queue.isEmpty(), unit.toNanos(time));
        return queue.poll();
    }

    @Replaces(LockSupport.class)
    public static void parkNanos(long nanos) {
        current().awaitNanos(() -> false, nanos);
    }

    /// Wakes up spuriously, as a condition may. The lock stays held, but all simulated threads count as its owner.
    @Replaces(Condition.class)
    public static long awaitNanos(Condition condition, long nanos) {
        var startNanos = SimClocks.nanoTime();
        parkNanos(Math.min(nanos, SIGNAL_POLL_NANOS));
        return nanos - (SimClocks.nanoTime() - startNanos);
    }

    /// The method that calls it may have lost its monitor ([Monitors]).
    @Replaces(Object.class)
    public static void notifyAll(Object monitor) {
        if (Thread.holdsLock(monitor)) {
            monitor.notifyAll();
        }
    }

    /// Wakes up spuriously, as a monitor may.
    @Replaces(Object.class)
    public static void wait(Object monitor, long millis) {
        parkNanos(Math.min(TimeUnit.MILLISECONDS.toNanos(millis), SIGNAL_POLL_NANOS));
    }

    @Replaces(ClientCalls.class)
    public static <Q, R> R blockingUnaryCall(
            Channel channel, MethodDescriptor<Q, R> method, CallOptions options, Q request) {
        var response = ClientCalls.futureUnaryCall(channel.newCall(method, options), request);
        current().awaitNanos(response::isDone, Long.MAX_VALUE);
        if (response.state() == Future.State.FAILED) {
            throw (StatusRuntimeException) response.exceptionNow();
        }
        return response.resultNow();
    }

    @Replaces(ClientCalls.class)
    public static <Q, R> Iterator<R> blockingServerStreamingCall(
            Channel channel, MethodDescriptor<Q, R> method, CallOptions options, Q request) {
        return blockingServerStreamingCall(channel.newCall(method, options), request);
    }

    @Replaces(ClientCalls.class)
    public static <Q, R> Iterator<R> blockingServerStreamingCall(ClientCall<Q, R> call, Q request) {
        var responses = new SimResponses<R>();
        ClientCalls.asyncServerStreamingCall(call, request, responses);
        return responses;
    }

    /// A periodic task that fails ends the run, although a real node would continue.
    @Replaces(TaskFailures.class)
    @SuppressWarnings("DoNotCallSuggester") // Only rewritten classes call it.
    public static void report(String name, Throwable failure) throws Throwable {
        throw failure;
    }
}
