package io.leveret.model.control;

import com.fasterxml.jackson.annotation.JsonIgnore;
import io.leveret.model.definition.QueueKind;
import io.leveret.model.view.QueueView;
import java.util.List;

/**
 * Queues of one vhost that are alike: they have the same flags, policies and state, and their copies are on the same
 * nodes in the same states. Whatever the loss of a node does to one of them, it does to all.
 *
 * @param example the first of them; it need not have figures
 * @param names the names of all, sorted
 */
public record QueueGroup(QueueView example, List<String> names) {
    @JsonIgnore
    public boolean isInternal() {
        return QueueKind.of(example.name()).isInternal();
    }

    public int size() {
        return names.size();
    }
}
