package io.leveret.model.api;

import static io.leveret.model.api.Operation.delete;
import static io.leveret.model.api.Operation.get;

import io.leveret.model.view.RetainedList;

/** Operations on retained MQTT messages. */
public final class MqttOperations {
    public static final Operation<RetainedList> LIST_RETAINED = get("retained-messages/{vhost}", RetainedList.class)
            .forward(Tag.MANAGEMENT, "Lists retained MQTT messages")
            .accepts(Query.RETAINED);
    public static final Operation<Void> DELETE_RETAINED = delete("retained-messages/{vhost}/{topic}")
            .forward(Tag.MANAGEMENT, "Deletes the retained message of a topic, without notifying subscribers")
            .audited(Audit.action("delete", "retained message").named("{topic}"));

    private MqttOperations() {}
}
