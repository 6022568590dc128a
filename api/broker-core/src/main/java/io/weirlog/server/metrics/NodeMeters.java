package io.weirlog.server.metrics;

import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.binder.jvm.ClassLoaderMetrics;
import io.micrometer.core.instrument.binder.jvm.JvmGcMetrics;
import io.micrometer.core.instrument.binder.jvm.JvmMemoryMetrics;
import io.micrometer.core.instrument.binder.jvm.JvmThreadMetrics;
import io.micrometer.core.instrument.binder.system.FileDescriptorMetrics;
import io.micrometer.core.instrument.binder.system.ProcessorMetrics;
import io.micrometer.core.instrument.binder.system.UptimeMetrics;
import io.micrometer.prometheusmetrics.PrometheusConfig;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import io.prometheus.metrics.model.snapshots.DuplicateLabelsException;
import io.weirlog.common.BrokerId;
import io.weirlog.scheduler.TaskFailures;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;

/// Holds a node's meter registry. It registers the JVM and process meters itself; other components add theirs through
/// [#registry].
public final class NodeMeters implements AutoCloseable {
    private static final int SCRAPE_ATTEMPTS_MAX = 3;

    private final PrometheusMeterRegistry registry = new PrometheusMeterRegistry(PrometheusConfig.DEFAULT);
    private final List<Runnable> refreshers = new CopyOnWriteArrayList<>();
    private final Set<String> tasks = ConcurrentHashMap.newKeySet();
    private final JvmGcMetrics collections = new JvmGcMetrics();

    /// @param node added as a tag to each meter, because several nodes may run in one process
    public NodeMeters(BrokerId node) {
        registry.config().commonTags("node", node.toString());
        new ClassLoaderMetrics().bindTo(registry);
        new JvmMemoryMetrics().bindTo(registry);
        new JvmThreadMetrics().bindTo(registry);
        new ProcessorMetrics().bindTo(registry);
        new FileDescriptorMetrics().bindTo(registry);
        new UptimeMetrics().bindTo(registry);
        collections.bindTo(registry);
        refreshers.add(this::registerTasks);
    }

    /// Registers a counter for each new task. Known tasks are skipped, because the registry warns of duplicates.
    private void registerTasks() {
        for (var task : TaskFailures.all()) {
            if (tasks.add(task.name())) {
                FunctionCounter.builder("weirlog.task.failures", task, TaskFailures::count)
                        .description("Runs of a periodic task that failed unexpectedly, in this process")
                        .tag("task", task.name())
                        .register(registry);
            }
        }
    }

    public MeterRegistry registry() {
        return registry;
    }

    /// Runs `refresh` before each scrape, for meters whose set of series changes.
    public void beforeScrape(Runnable refresh) {
        refreshers.add(refresh);
    }

    public String scrape() {
        refreshers.forEach(Runnable::run);
        for (int attempt = 1; ; attempt++) {
            try {
                return registry.scrape();
            } catch (DuplicateLabelsException e) {
                // A scrape can see both a meter and its replacement. Ratis replaces its gauges in each term.
                if (attempt == SCRAPE_ATTEMPTS_MAX) {
                    throw e;
                }
            }
        }
    }

    @Override
    public void close() {
        collections.close();
        registry.close();
    }
}
