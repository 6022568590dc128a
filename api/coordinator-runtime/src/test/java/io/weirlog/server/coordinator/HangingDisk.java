package io.weirlog.server.coordinator;

import static io.weirlog.fixture.Await.awaitQuietly;

import io.weirlog.log.storage.FileStorage;
import io.weirlog.replication.directory.ForwardingStorage;
import java.io.IOException;
import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.LinkedBlockingQueue;

/// Real files, whose writes to segments hang while a test wants it.
public final class HangingDisk extends ForwardingStorage {
    /// The threads whose writes have hung.
    public final BlockingQueue<Thread> stalled = new LinkedBlockingQueue<>();

    private volatile CountDownLatch answers = new CountDownLatch(0);

    public HangingDisk() {
        super(new FileStorage());
    }

    public void hang() {
        answers = new CountDownLatch(1);
    }

    public void recover() {
        answers.countDown();
    }

    @Override
    public WritableFile openForWrite(Path path) throws IOException {
        var file = super.openForWrite(path);
        if (!path.toString().endsWith(".log")) {
            return file;
        }
        return (WritableFile) Proxy.newProxyInstance(
                getClass().getClassLoader(), new Class<?>[] {WritableFile.class}, (_, method, arguments) -> {
                    if (method.getName().startsWith("write") && answers.getCount() > 0) {
                        stalled.add(Thread.currentThread());
                        awaitQuietly(answers);
                    }
                    return method.invoke(file, arguments);
                });
    }
}
