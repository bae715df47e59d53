package io.leveret.model.control;

import com.fasterxml.jackson.annotation.JsonIgnore;
import io.leveret.model.definition.QueueKind;
import io.leveret.model.view.QueueView;
import java.util.List;

/**
 * A group of queues in one vhost with the same flags, policies and state, whose replicas are on the same nodes and in
 * the same states. The loss of a node affects all of them in the same way.
 *
 * @param example the first queue of the group; it may lack statistics
 * @param names the names of all queues in the group, sorted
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
