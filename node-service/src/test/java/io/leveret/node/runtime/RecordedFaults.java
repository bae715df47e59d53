package io.leveret.node.runtime;

import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;

/** Records the faults that a part reports, so that the test which started the part can fail. */
public final class RecordedFaults implements FaultHandler {
    private final Queue<AssertionError> faults = new ConcurrentLinkedQueue<>();

    @Override
    public void onFatalError(String what, Throwable cause) {
        faults.add(new AssertionError(what, cause));
    }

    /**
     * Fails if there were faults.
     *
     * @throws AssertionError the first fault, with its cause; the others are suppressed exceptions of it
     */
    public void assertNone() {
        AssertionError first = faults.poll();
        if (first != null) {
            faults.forEach(first::addSuppressed);
            throw first;
        }
    }
}
