package io.leveret.system.ui;

import java.util.List;

/** An application on a real MQTT library, which subscribes with QoS 2 and leaves reconnecting to that library. */
interface LibraryClient extends AutoCloseable {
    /** The event for a subscription that has been made or resumed. */
    String READY = "ready";

    String WILL_PAYLOAD = "offline";

    record Options(int port, String id, boolean isPersistent, String filter) {
        String willTopic() {
            return "out/" + id + "/will";
        }
    }

    static String messageEvent(String topic, String payload, int qos, boolean isRetained) {
        return topic + " " + payload + " " + qos + (isRetained ? " 1" : " 0");
    }

    /** Does not wait for the acknowledgement. */
    void publish(String topic, String payload, int qos, boolean isRetained) throws Exception;

    List<String> events();
}
