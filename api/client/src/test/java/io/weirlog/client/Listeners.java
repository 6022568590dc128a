package io.weirlog.client;

import io.weirlog.v1.AppendResult;
import io.weirlog.v1.Problem;
import io.weirlog.v1.ProduceInitialized;

/// Listeners that ignore all events.
final class Listeners {
    static final ProduceStream.Listener NOBODY = new ProduceStream.Listener() {
        @Override
        public void opened(ProduceStream stream, ProduceInitialized initialized) {}

        @Override
        public void answered(ProduceStream stream, AppendResult result) {}

        @Override
        public void draining(ProduceStream stream) {}

        @Override
        public void ended(ProduceStream stream, Problem problem) {}
    };

    static final SendCallback IGNORED = new SendCallback() {
        @Override
        public void onAcknowledged(Acknowledgement acknowledgement) {}

        @Override
        public void onFailed(WeirlogException failure) {}
    };

    private Listeners() {}
}
