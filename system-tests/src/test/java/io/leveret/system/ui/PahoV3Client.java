package io.leveret.system.ui;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import org.eclipse.paho.client.mqttv3.IMqttDeliveryToken;
import org.eclipse.paho.client.mqttv3.MqttCallbackExtended;
import org.eclipse.paho.client.mqttv3.MqttClient;
import org.eclipse.paho.client.mqttv3.MqttConnectOptions;
import org.eclipse.paho.client.mqttv3.MqttException;
import org.eclipse.paho.client.mqttv3.MqttMessage;
import org.eclipse.paho.client.mqttv3.persist.MemoryPersistence;

/** Paho for Java with MQTT 3.1.1. Thread-safe. */
final class PahoV3Client implements LibraryClient, MqttCallbackExtended {
    private final Options options;
    private final MqttClient client;
    private final List<String> events = new CopyOnWriteArrayList<>();

    PahoV3Client(Options options) throws MqttException {
        this.options = options;
        MqttConnectOptions connect = new MqttConnectOptions();
        connect.setAutomaticReconnect(true);
        connect.setCleanSession(!options.isPersistent());
        connect.setWill(options.willTopic(), WILL_PAYLOAD.getBytes(UTF_8), 1, false);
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
    public void connectionLost(Throwable cause) {
        events.add(cause.toString());
    }

    @Override
    public void deliveryComplete(IMqttDeliveryToken token) {}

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
