package io.weirlog.deploy.chaos.load;

import io.weirlog.deploy.Tool;
import java.util.Locale;

/// The libraries in other languages, each with its program for [LibraryProcess].
enum Library {
    PYTHON(Tool.PYTHON_GRPC, "/usr/bin/python3", "api/python/tests/chaos.py"),
    NODE(Tool.NODE_LIBRARY, "node", "api/node/test/chaos.js");

    final Tool tool;
    final String interpreter;
    final String program;

    Library(Tool tool, String interpreter, String program) {
        this.tool = tool;
        this.interpreter = interpreter;
        this.program = program;
    }

    String label() {
        return name().toLowerCase(Locale.ROOT);
    }
}
