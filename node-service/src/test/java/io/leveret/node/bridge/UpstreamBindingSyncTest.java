package io.leveret.node.bridge;

import static org.assertj.core.api.Assertions.assertThat;

import io.leveret.model.ExchangeName;
import io.leveret.model.VhostName;
import io.leveret.node.bridge.plan.BridgeException;
import io.leveret.node.bridge.plan.ExchangeSpec;
import io.leveret.node.bridge.plan.SourceSpec;
import io.leveret.node.bridge.plan.Topology;
import io.leveret.node.bridge.plan.UpstreamBinding;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

class UpstreamBindingSyncTest {
    private static final SourceSpec.FederatedExchange PLACE = new SourceSpec.FederatedExchange(
            "events", new ExchangeName(new VhostName("/"), "events"), "q", Map.of("x-expires", 1), true);

    private final Upstream upstream = new Upstream();
    private final Set<String> keys = new TreeSet<>(Set.of("a", "b"));

    /** Exchanges and queues of another broker, and which keys reach the queue. */
    private static final class Upstream implements Topology {
        final Set<String> exchanges = new TreeSet<>(Set.of("events"));
        final Map<String, Map<String, Object>> queues = new TreeMap<>();
        /** "source > destination", with the keys. */
        final Map<String, Set<String>> bindings = new TreeMap<>();

        int callsLeft = Integer.MAX_VALUE;

        private void call() throws BridgeException {
            if (--callsLeft < 0) {
                throw new BridgeException("the connection broke");
            }
        }

        /** The keys of "events" whose messages come to the queue. */
        Set<String> arriving() {
            Set<String> arriving = new TreeSet<>();
            for (String relay : exchanges) {
                if (bindings.containsKey(relay + " > q")) {
                    arriving.addAll(bindings.getOrDefault("events > " + relay, Set.of()));
                }
            }
            return arriving;
        }

        @Override
        public boolean hasQueue(String queue) throws BridgeException {
            call();
            return queues.containsKey(queue);
        }

        @Override
        public void declareIfMissing(SourceSpec.Queue queue) throws BridgeException {
            call();
            queues.putIfAbsent(queue.name(), queue.arguments());
        }

        @Override
        public String declareExclusiveQueue(Map<String, Object> arguments) {
            throw new AssertionError("a copy needs a queue that stays");
        }

        @Override
        public boolean hasExchange(String exchange) throws BridgeException {
            call();
            return exchanges.contains(exchange);
        }

        @Override
        public void declareExchange(ExchangeSpec wanted) throws BridgeException {
            String exchange = wanted.name();
            call();
            exchanges.add(exchange);
        }

        private void bind(String source, String destination, String key) throws BridgeException {
            call();
            assertThat(exchanges).contains(source);
            bindings.computeIfAbsent(source + " > " + destination, each -> new TreeSet<>())
                    .add(key);
        }

        @Override
        public void bindQueue(String queue, String exchange, UpstreamBinding binding) throws BridgeException {
            bind(exchange, queue, binding.key());
        }

        @Override
        public void bindExchange(String destination, String source, UpstreamBinding binding) throws BridgeException {
            bind(source, destination, binding.key());
        }

        @Override
        public void unbindExchange(String destination, String source, UpstreamBinding binding) throws BridgeException {
            call();
            assertThat(bindings.get(source + " > " + destination).remove(binding.key()))
                    .isTrue();
        }

        @Override
        public void deleteExchange(String exchange) throws BridgeException {
            call();
            exchanges.remove(exchange);
            bindings.keySet().removeIf(each -> List.of(each.split(" > ")).contains(exchange));
        }

        @Override
        public void deleteQueue(String queue) throws BridgeException {
            call();
            queues.remove(queue);
        }
    }

    private UpstreamBindingSync copy() {
        return new UpstreamBindingSync(upstream, PLACE, suffix -> {
            Set<UpstreamBinding> wanted = new HashSet<>();
            keys.forEach(each -> wanted.add(new UpstreamBinding(each, Map.of("suffix", suffix))));
            return wanted;
        });
    }

    @Test
    void theQueueGetsWhatTheExchangeHereIsBoundFor() throws BridgeException {
        UpstreamBindingSync copy = copy();
        copy.open();
        assertThat(upstream.queues).isEqualTo(Map.of("q", Map.of("x-expires", 1)));
        assertThat(upstream.arriving()).containsExactly("a", "b");
        keys.remove("a");
        keys.add("c");
        copy.refresh();
        assertThat(upstream.arriving()).containsExactly("b", "c");
    }

    /** The next run knows no bindings of the last one, which may have ended anywhere. */
    @Test
    void theNextRunLeavesOnlyItsOwnBindingsWhereverTheLastOneBroke() throws BridgeException {
        int broken = 0;
        for (int calls = 0; calls < 25; calls++) {
            copy().open();
            keys.add("old" + calls);
            upstream.callsLeft = calls;
            try {
                copy().open();
            } catch (BridgeException e) {
                broken++;
            }
            assertThat(upstream.arriving())
                    .as("while a run begins, nothing is missed; it broke after %d calls", calls)
                    .contains("a", "b");
            upstream.callsLeft = Integer.MAX_VALUE;
            keys.remove("old" + calls);
            copy().open();
            assertThat(upstream.arriving()).containsExactly("a", "b");
            assertThat(upstream.exchanges).as("one relay is left").hasSize(2);
        }
        assertThat(broken).isBetween(5, 24);
    }

    @Test
    void nothingIsLeftOfADeletedCopy() throws BridgeException {
        copy().open();
        copy().delete();
        assertThat(upstream.queues).isEmpty();
        assertThat(upstream.exchanges).containsExactly("events");
    }
}
