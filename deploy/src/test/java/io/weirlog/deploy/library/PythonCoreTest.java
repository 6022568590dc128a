package io.weirlog.deploy.library;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.weirlog.deploy.Needs;
import io.weirlog.deploy.Repository;
import io.weirlog.deploy.Run;
import io.weirlog.deploy.Tool;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// The Python library's tests that need no broker. One of them compares its stubs with the contract.
@Tag("side-by-side")
@Needs({Tool.PYTHON_GRPC, Tool.PYTHON_PROTOC})
class PythonCoreTest {
    @Test
    void passes() throws InterruptedException {
        var command =
                "PYTHONPATH=src:tests /usr/bin/python3 -m unittest test_core test_reading test_stubs test_work_ledger"
                        + " test_sites.HistoriesTest";
        try (var run = Run.shell(command, Repository.ROOT.resolve("api/python"))) {
            assertEquals("OK", run.success().getLast(), run::output);
        }
    }
}
