package io.leveret.node.control.spi;

import io.leveret.model.view.ListenerView;
import java.util.List;
import java.util.concurrent.CompletionStage;

/** The listeners of this node. */
public interface ListenerControl {
    List<ListenerView> openListeners();

    /** Whether client ports are closed: by an operator, a drain or a pause, or because they cannot be bound. */
    boolean isSuspended();

    /** Stops or resumes accepting clients. Existing connections stay open. Completes like {@link #whenUpdated}. */
    CompletionStage<?> setSuspended(boolean isSuspended);

    /** Completes once the client ports are closed or open as required. Fails if a port is in use. */
    CompletionStage<?> whenUpdated();
}
