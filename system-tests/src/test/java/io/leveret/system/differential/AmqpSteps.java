package io.leveret.system.differential;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** Random AMQP methods. Each queue is consumed on a channel of its own, because deliveries of two queues have no order. */
final class AmqpSteps {
    private static final int PUBLISHING = 4;
    private static final int DECLARING = 5;
    private static final int DURABLE = 2;

    private final Values values;
    private int published;

    AmqpSteps(Values values) {
        this.values = values;
    }

    /** Declares something to work with. */
    List<Step> topology() {
        List<Step> steps = new ArrayList<>();
        for (String exchange : List.of("x", "y")) {
            steps.add(call(
                    DECLARING,
                    Method.EXCHANGE_DECLARE,
                    0,
                    exchange,
                    values.exchangeType(),
                    values.bits(0, 70, 10, 4),
                    values.exchangeArguments()));
        }
        for (String queue : Values.QUEUES) {
            steps.add(
                    call(DECLARING, Method.DECLARE, 0, queue, values.bits(0, 75, 8, 10), values.queueArguments(queue)));
            for (int count = 0; count < 2; count++) {
                steps.add(call(
                        DECLARING,
                        Method.BIND,
                        0,
                        queue,
                        values.exchange(),
                        values.key(),
                        0,
                        values.bindingArguments()));
            }
        }
        // Only before any basic.get, which RabbitMQ's global prefetch would count.
        steps.add(call(values.oneOf(1, 2, 3), Method.QOS, 0, values.oneOf(0, 1, 2), 1));
        steps.add(call(PUBLISHING, values.chance(85) ? Method.CONFIRM : Method.TX, 0));
        return steps;
    }

    Step publish() {
        List<Object> fields = List.of(0, values.chance(45) ? "" : values.exchange(), values.key(), values.bits(40));
        Map<String, Object> properties = values.properties();
        String body = values.body(++published);
        return new Step(
                "PUBLISH " + fields + " " + properties + " " + body.length() + " bytes",
                session -> session.publish(PUBLISHING, fields, properties, body));
    }

    Step receive() {
        String queue = values.queue();
        int channel = Math.max(0, Values.QUEUES.indexOf(queue)) + 1;
        String tag = values.oneOf("c", "d");

        return values.oneOf(
                call(channel, Method.GET, 0, queue, values.bits(25)),
                call(channel, Method.GET, 0, queue, 0),
                call(channel, Method.CONSUME, 0, queue, tag, values.bits(5, 20, 10, 5), values.consumerArguments()),
                values.oneOf(
                        call(channel, Method.CANCEL, tag, values.bits(10)),
                        call(channel, Method.QOS, values.chance(2) ? 1 : 0, values.oneOf(0, 1, 1, 2, 65_535), 0)));
    }

    Step settle() {
        int channel = values.oneOf(1, 2, 3);
        boolean isOldest = values.chance(50);
        Method method = values.oneOf(Method.ACK, Method.NACK, Method.NACK, Method.REJECT);
        int bits = method == Method.NACK ? values.bits(30, 35) : values.bits(30);
        return values.chance(12)
                ? call(channel, method, values.oneOf(0, 0, 999, -1), bits)
                : new Step(
                        channel + ": " + method + (isOldest ? " oldest " : " newest ") + bits,
                        session -> session.call(channel, method, List.of(session.takeTag(channel, isOldest), bits)));
    }

    Step channel() {
        int channel = values.oneOf(1, 2, 3, PUBLISHING, PUBLISHING);
        return values.oneOf(
                call(channel, Method.CHANNEL_CLOSE, 200, "", 0, 0),
                call(channel, Method.RECOVER, values.bits(90)),
                call(channel, values.oneOf(Method.TX, Method.CONFIRM), 0),
                call(channel, values.oneOf(Method.COMMIT, Method.COMMIT, Method.ROLLBACK)),
                values.oneOf(
                        call(channel, Method.FLOW, values.bits(80)),
                        call(0, Method.CLOSE, 200, "", 0, 0),
                        call(PUBLISHING, Method.COMMIT)));
    }

    Step declare() {
        String queue = values.queue();
        return values.oneOf(
                call(DECLARING, Method.DECLARE, 0, queue, values.bits(10, 75, 8, 10, 5), values.queueArguments(queue)),
                call(
                        DECLARING,
                        Method.EXCHANGE_DECLARE,
                        0,
                        values.exchange(),
                        values.exchangeType(),
                        values.bits(10, 70, 10, 5, 5),
                        values.exchangeArguments()),
                call(
                        DECLARING,
                        Method.BIND,
                        0,
                        values.queue(),
                        values.exchange(),
                        values.key(),
                        values.bits(5),
                        values.bindingArguments()),
                call(
                        DECLARING,
                        Method.EXCHANGE_BIND,
                        0,
                        values.exchange(),
                        values.exchange(),
                        values.key(),
                        values.bits(5),
                        values.bindingArguments()),
                values.oneOf(
                        call(DECLARING, Method.UNBIND, 0, values.queue(), values.exchange(), values.key(), Map.of()),
                        call(
                                DECLARING,
                                Method.EXCHANGE_UNBIND,
                                0,
                                values.exchange(),
                                values.exchange(),
                                values.key(),
                                0,
                                Map.of()),
                        call(DECLARING, Method.PURGE, 0, values.queue(), values.bits(5)),
                        call(DECLARING, Method.DELETE, 0, values.queue(), values.bits(35, 35, 5)),
                        call(DECLARING, Method.EXCHANGE_DELETE, 0, values.exchange(), values.bits(50, 5))));
    }

    /** Declares a queue with odd arguments, perhaps again with others, and deletes it. */
    Step oddQueue() {
        List<Step> steps = new ArrayList<>();
        String name = values.newName();
        int bits = values.chance(80) ? DURABLE : values.bits(0, 60, 30, 40);
        do {
            steps.add(call(DECLARING, Method.DECLARE, 0, name, bits, lasting(values.oddQueueArguments())));
        } while (values.chance(25));
        return Step.isolated(steps, "queues/~/" + name);
    }

    /** A queue that expires after some milliseconds would end in the middle of a step. */
    static Map<String, Object> lasting(Map<String, Object> arguments) {
        arguments.computeIfPresent(
                "x-expires",
                (name, value) -> value instanceof Wire.Typed typed
                                && typed.type() != 'd'
                                && typed.bits() > 0
                                && typed.bits() < 65_536
                        ? Wire.Typed.of(65_536)
                        : value);
        return arguments;
    }

    private static Step call(int channel, Method method, Object... fields) {
        return new Step(
                channel + ": " + method + " " + List.of(fields),
                session -> session.call(channel, method, List.of(fields)));
    }
}
