package io.weirlog.server.network;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.netty.channel.IoHandler;
import io.netty.channel.IoHandlerContext;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.nio.NioIoHandler;
import java.lang.reflect.Proxy;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
class CallTurnsTest {
    private final Queue<Runnable> blocking = new ArrayDeque<>();
    private final Queue<Runnable> network = new ArrayDeque<>();
    private final CallTurns turns = new CallTurns(blocking::add, Optional.of(network::add));
    private final List<String> done = new ArrayList<>();

    private Runnable task(String name) {
        return () -> done.add(name + (turns.isOnNetwork() ? " here" : " away"));
    }

    private void runAll() {
        while (!network.isEmpty() || !blocking.isEmpty()) {
            assertEquals(1, network.size() + blocking.size(), "turns at once");
            (network.isEmpty() ? blocking : network).remove().run();
        }
    }

    @Test
    void tasksKeepTheirOrderWhenTheTurnMoves() {
        turns.executeQuick(task("a"));
        runAll();
        turns.allowNetwork(true);
        turns.executeQuick(task("b"));
        turns.execute(task("c"));
        turns.executeQuick(task("d"));
        runAll();
        turns.executeQuick(task("e"));
        turns.executeQuick(() -> turns.allowNetwork(false));
        turns.executeQuick(task("f"));
        runAll();
        assertEquals(List.of("a away", "b here", "c away", "d away", "e here", "f away"), done);
    }

    @Test
    void aFailedTaskDoesNotStopTheOthers() {
        turns.allowNetwork(true);
        turns.executeQuick(() -> {
            throw new IllegalStateException("planted");
        });
        turns.executeQuick(() -> {
            throw new InternalError("planted");
        });
        turns.executeQuick(task("a"));
        runAll();
        assertEquals(List.of("a here"), done);
    }

    @Test
    void aStoppedNetworkThreadLeavesItsTasksToOthers() {
        var stopped = new CallTurns(Runnable::run, Optional.of(_ -> {
            throw new RejectedExecutionException();
        }));
        stopped.allowNetwork(true);
        var onNetwork = new CompletableFuture<Boolean>();
        stopped.executeQuick(() -> onNetwork.complete(stopped.isOnNetwork()));
        assertFalse(onNetwork.getNow(true));
    }

    @Test
    void theLoopLooksAtItsSocketsBetweenTheTurnsOfABusyCall() throws Exception {
        var looks = new AtomicInteger();
        var threads = new MultiThreadIoEventLoopGroup(1, loop -> {
            var handler = NioIoHandler.newFactory().newHandler(loop);
            return (IoHandler) Proxy.newProxyInstance(
                    getClass().getClassLoader(), new Class<?>[] {IoHandler.class}, (_, method, arguments) -> {
                        looks.addAndGet(arguments != null && arguments[0] instanceof IoHandlerContext ? 1 : 0);
                        return method.invoke(handler, arguments);
                    });
        });
        try {
            var busy = new CallTurns(blocking::add, Optional.of(new NetworkThread(threads.next())::executeAfterOthers));
            busy.allowNetwork(true);
            var ended = new CompletableFuture<Integer>();
            busy.executeQuick(() -> repeat(busy, 100, () -> ended.complete(looks.get())));
            assertTrue(ended.get() >= 100, ended.get() + " looks");
        } finally {
            threads.shutdownGracefully(0, 5, TimeUnit.SECONDS).await();
        }
    }

    private static void repeat(CallTurns busy, int times, Runnable last) {
        busy.executeQuick(times == 0 ? last : () -> repeat(busy, times - 1, last));
    }
}
