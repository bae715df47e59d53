package io.leveret.system.ui;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import org.eclipse.paho.mqttv5.client.IMqttToken;
import org.eclipse.paho.mqttv5.client.MqttCallback;
import org.eclipse.paho.mqttv5.client.MqttClient;
import org.eclipse.paho.mqttv5.client.MqttConnectionOptions;
import org.eclipse.paho.mqttv5.client.MqttDisconnectResponse;
import org.eclipse.paho.mqttv5.client.persist.MemoryPersistence;
import org.eclipse.paho.mqttv5.common.MqttException;
import org.eclipse.paho.mqttv5.common.MqttMessage;
import org.eclipse.paho.mqttv5.common.packet.MqttProperties;

/** Paho for Java with MQTT 5. Thread-safe. */
final class PahoV5Client implements LibraryClient, MqttCallback {
    private final Options options;
    private final MqttClient client;
    private final List<String> events = new CopyOnWriteArrayList<>();

    PahoV5Client(Options options) throws MqttException {
        this.options = options;
        MqttConnectionOptions connect = new MqttConnectionOptions();
        connect.setAutomaticReconnect(true);
        connect.setCleanStart(!options.isPersistent());
        connect.setSessionExpiryInterval(options.isPersistent() ? 3_600L : 0L);
        connect.setWill(options.willTopic(), new MqttMessage(WILL_PAYLOAD.getBytes(UTF_8)));
        client = new MqttClient("tcp://127.0.0.1:" + options.port(), options.id(), new MemoryPersistence());
        client.setCallback(this);
        client.connect(connect);
    }

    @Override
    public void connectComplete(boolean isReconnect, String uri) {
        // A blocking call would stall the callback thread.
        CompletableFuture.runAsync(() -> {
            try {
                if (!isReconnect || !options.isPersistent()) {
                    client.subscribe(options.filter(), 2);
                }
                events.add(READY);
            } catch (MqttException e) {
                events.add(e.toString());
            }
        });
    }

    @Override
    public void messageArrived(String topic, MqttMessage message) {
        events.add(LibraryClient.messageEvent(
                topic, new String(message.getPayload(), UTF_8), message.getQos(), message.isRetained()));
    }

    @Override
    public void disconnected(MqttDisconnectResponse response) {
        events.add(response.toString());
    }

    @Override
    public void mqttErrorOccurred(MqttException error) {
        events.add(error.toString());
    }

    @Override
    public void deliveryComplete(IMqttToken token) {}

    @Override
    public void authPacketArrived(int code, MqttProperties properties) {}

    @Override
    public void publish(String topic, String payload, int qos, boolean isRetained) throws MqttException {
        client.getTopic(topic).publish(payload.getBytes(UTF_8), qos, isRetained);
    }

    @Override
    public List<String> events() {
        return List.copyOf(events);
    }

    @Override
    public void close() throws MqttException {
        client.disconnectForcibly(0, 1, false);
        client.close(true);
    }
}
