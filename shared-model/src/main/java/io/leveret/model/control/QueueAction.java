package io.leveret.model.control;

/**
 * The body of {@code POST /queues/…/actions}.
 *
 * @param action one of {@link #SYNC} or {@link #CANCEL_SYNC}
 */
public record QueueAction(String action) {
    public static final String SYNC = "sync";
    public static final String CANCEL_SYNC = "cancel_sync";
}
