package io.leveret.system.differential;

import static org.assertj.core.api.Assertions.assertThat;

import io.leveret.system.differential.Session.Broker;
import java.io.IOException;
import java.net.SocketTimeoutException;
import java.net.http.HttpTimeoutException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.function.Supplier;

/** Runs the sequence of a seed on both brokers, step by step, until their states may differ. */
final class Comparison {
    private static final int ISOLATED_STEPS = 10;
    private static final int STEPS = 80;
    private static final String MIRRORING = """
            {"pattern": "", "apply-to": "classic_queues", "definition": {"ha-mode": "all"}}""";

    private final Broker rabbit;
    private final Broker leveret;

    /**
     * Dead letters, confirms and deliveries come a moment after the step that caused them.
     *
     * @param looks how often the brokers are asked after a step, even if they agree
     * @param lag how long they may disagree
     */
    record Pace(int looks, Duration lag) {}

    /** What only RabbitMQ and what only Leveret showed after a step. */
    record Difference(String step, String rabbit, String leveret) {
        @Override
        public String toString() {
            return step + "\n  RabbitMQ: " + rabbit + "\n  Leveret: " + leveret;
        }
    }

    /** @param steps each with what RabbitMQ showed */
    record Result(List<String> steps, List<Difference> differences) {}

    Comparison(Broker rabbit, Broker leveret) {
        this.rabbit = rabbit;
        this.leveret = leveret;
    }

    private static List<Step> sequence(long seed) {
        Values values = new Values(new Random(seed));
        AmqpSteps amqp = new AmqpSteps(values);
        HttpSteps http = new HttpSteps(values);
        List<Supplier<Step>> usual = List.of(
                amqp::publish,
                amqp::publish,
                amqp::publish,
                amqp::publish,
                amqp::receive,
                amqp::receive,
                amqp::receive,
                amqp::settle,
                amqp::settle,
                amqp::channel,
                amqp::declare,
                http::any);
        List<Step> steps = new ArrayList<>();
        while (steps.size() < ISOLATED_STEPS) {
            steps.add(values.chance(50) ? amqp.oddQueue() : http.odd());
        }
        steps.addAll(amqp.topology());
        while (steps.size() < STEPS) {
            steps.add(values.among(usual).get());
        }
        return steps;
    }

    /** With an odd seed Leveret's queues are mirrored. */
    Result run(long seed, Pace pace) throws IOException, InterruptedException {
        Result result = new Result(new ArrayList<>(), new ArrayList<>());
        String vhost = "seed" + seed + "-" + pace.looks();
        try (Session theirs = new Session(rabbit, vhost);
                Session ours = new Session(leveret, vhost)) {
            if (seed % 2 == 1) {
                assertThat(ours.api("PUT", "operator-policies/~/ha", MIRRORING).status())
                        .isEqualTo(201);
            }
            for (Step step : sequence(seed)) {
                if (!isAnswered(step, theirs)) {
                    System.out.println("seed " + seed + " ends, because RabbitMQ does not answer: " + step.text());
                    break;
                }
                if (!agree(step, theirs, ours, pace, result) && !step.isIsolated()) {
                    break;
                }
            }
        }
        return result;
    }

    /** RabbitMQ hangs at some odd declarations. Silence of Leveret fails the test. */
    private static boolean isAnswered(Step step, Session theirs) throws IOException, InterruptedException {
        theirs.forget();
        try {
            step.action().run(theirs);
            return true;
        } catch (SocketTimeoutException | HttpTimeoutException silent) {
            return false;
        }
    }

    private static boolean agree(Step step, Session theirs, Session ours, Pace pace, Result result)
            throws IOException, InterruptedException {
        ours.forget();
        step.action().run(ours);
        List<String> queues = step.isIsolated() ? List.of() : Values.QUEUES;
        long end = System.nanoTime() + pace.lag().toNanos();
        Map<String, List<String>> expected;
        Map<String, List<String>> seen;
        int looks = 0;
        do {
            expected = theirs.look(queues);
            seen = ours.look(queues);
        } while (++looks < pace.looks() || (mayCatchUp(expected, seen) && System.nanoTime() < end));
        result.steps().add(step.text() + " -> " + expected);
        if (codes(expected).equals(codes(seen))) {
            return true;
        }
        result.differences().add(new Difference(step.text(), without(expected, seen), without(seen, expected)));
        return false;
    }

    private static boolean mayCatchUp(Map<String, List<String>> one, Map<String, List<String>> other) {
        boolean isAnsweredAlike = !one.containsKey(Session.ANSWER)
                || !other.containsKey(Session.ANSWER)
                || codes(one.get(Session.ANSWER)).equals(codes(other.get(Session.ANSWER)));
        return isAnsweredAlike && !codes(one).equals(codes(other));
    }

    /** Without reply texts: they show Erlang terms, and name whichever of several faults was found first. */
    private static String codes(Object seen) {
        return seen.toString().replaceAll("(?s)(CLOSE \\[\\d+), .*?(, \\d+, \\d+] )", "$1$2");
    }

    private static String without(Map<String, List<String>> seen, Map<String, List<String>> other) {
        return seen.entrySet().stream()
                .filter(each -> !each.getValue().equals(other.get(each.getKey())))
                .toList()
                .toString();
    }
}
