package io.weirlog.simulation.runtime;

import com.google.common.base.Throwables;
import io.grpc.Context;
import java.lang.invoke.MethodHandle;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.MethodType;
import org.jspecify.annotations.Nullable;

/// A task that can wait without blocking the simulator's only thread. It is the JDK's continuation, on which virtual
/// threads are built. Virtual threads themselves would not do, because the JDK decides when they run.
final class Fiber {
    private static final MethodHandle CREATE;
    private static final MethodHandle RUN;
    private static final MethodHandle YIELD;

    static {
        try {
            var type = Class.forName("jdk.internal.vm.Continuation");
            var scopeType = Class.forName("jdk.internal.vm.ContinuationScope");
            var scope = scopeType.getConstructor(String.class).newInstance("simulation");
            var lookup = MethodHandles.lookup();
            CREATE = lookup.findConstructor(type, MethodType.methodType(void.class, scopeType, Runnable.class))
                    .bindTo(scope);
            RUN = lookup.findVirtual(type, "run", MethodType.methodType(void.class));
            YIELD = lookup.findStatic(type, "yield", MethodType.methodType(boolean.class, scopeType))
                    .bindTo(scope);
        } catch (ReflectiveOperationException e) {
            throw new LinkageError("the simulator needs --add-opens=java.base/jdk.internal.vm=ALL-UNNAMED", e);
        }
    }

    private final Object continuation;
    /// Stands for this fiber where code tells threads apart. It never starts.
    @Nullable
    Thread identity;

    Fiber(Runnable task) {
        try {
            continuation = CREATE.invoke(task);
        } catch (Throwable e) {
            throw unchecked(e);
        }
    }

    /// Runs the task until it ends or suspends itself.
    void resume() {
        try {
            RUN.invoke(continuation);
        } catch (Throwable e) {
            throw unchecked(e);
        }
    }

    /// Suspends the running fiber. gRPC's context belongs to the thread, so it is put aside meanwhile.
    static void suspend() {
        var context = Context.ROOT.attach();
        try {
            YIELD.invoke();
        } catch (Throwable e) {
            throw unchecked(e);
        } finally {
            Context.ROOT.detach(context);
        }
    }

    private static RuntimeException unchecked(Throwable thrown) {
        Throwables.throwIfUnchecked(thrown);
        return new IllegalStateException(thrown);
    }
}
