package io.leveret.system.endurance;

import static org.assertj.core.api.Assertions.assertThat;

import io.leveret.testing.StompClient;
import java.io.IOException;
import java.net.Socket;
import java.util.List;
import java.util.function.Consumer;

/** A STOMP session with receipts and individual acks. Not thread-safe. */
final class StompSession implements Session {
    private final StompClient client;
    private final String name;

    StompSession(Socket socket, String name) throws IOException {
        this.name = name;
        client = new StompClient(socket);
        socket.setSoTimeout(0);
    }

    private void logIn() throws IOException {
        client.send(
                "CONNECT",
                "",
                "accept-version:1.2",
                "login:guest",
                "passcode:guest",
                "host:" + Flow.VHOST,
                "connection_name:" + name);
        expect("CONNECTED");
    }

    @Override
    public void startPublishing() throws IOException {
        logIn();
    }

    @Override
    public void publish(List<Message> batch, Consumer<Message> onConfirmed) throws IOException {
        for (Message message : batch) {
            byte[] body = message.encode();
            client.send(
                    "SEND",
                    body,
                    "destination:/topic/" + message.flow().topic(),
                    "persistent:true",
                    "content-length:" + body.length,
                    "amqp-message-id:" + message.id(),
                    Flow.GROUP_HEADER + ":" + message.group(),
                    "receipt:" + message.id());
        }
        for (Message message : batch) {
            assertThat(expect("RECEIPT").header("receipt-id")).isEqualTo(message.id());
            onConfirmed.accept(message);
        }
    }

    @Override
    public void startConsuming(String topic) throws IOException {
        logIn();
        client.send(
                "SUBSCRIBE",
                "",
                "destination:/amq/queue/" + topic,
                "id:1",
                "ack:client-individual",
                "prefetch-count:" + PREFETCH);
    }

    @Override
    public void receive(Handler handler) throws IOException {
        StompClient.Frame frame = expect("MESSAGE");
        Verdict verdict = handler.onDelivery(Message.decode(frame.body()), "");
        client.send(
                verdict == Verdict.ACK ? "ACK" : "NACK",
                "",
                "id:" + frame.header("ack"),
                "requeue:" + (verdict == Verdict.REQUEUE));
    }

    private StompClient.Frame expect(String command) throws IOException {
        StompClient.Frame frame = client.next();
        if (!frame.command().equals(command)) {
            throw new IOException("expected " + command + ", but got " + frame);
        }
        return frame;
    }

    @Override
    public void disconnect() throws IOException {
        client.send("DISCONNECT", "", "receipt:end");
        while (client.next().command().equals("MESSAGE")) {
            // The broker requeues prefetched messages.
        }
    }

    @Override
    public void close() throws IOException {
        client.close();
    }
}
