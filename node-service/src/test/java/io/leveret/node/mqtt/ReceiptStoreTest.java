package io.leveret.node.mqtt;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.leveret.node.broker.mqtt.SessionState;
import io.leveret.node.mqtt.ReceiptStore.Receipt;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class ReceiptStoreTest {
    private static final Receipt COMPLETE = new Receipt(7, 0, Set.of());

    private final MemoryState state = new MemoryState();
    private final ReceiptStore store = new ReceiptStore(state);
    private final List<Boolean> results = new ArrayList<>();

    private static final class MemoryState implements SessionState {
        final Map<String, byte[]> entries = new HashMap<>();
        CompletableFuture<Void> batch = CompletableFuture.completedFuture(null);

        @Override
        public boolean isDurable() {
            return true;
        }

        @Override
        public Map<String, byte[]> takeRestored(String prefix) {
            return entries;
        }

        @Override
        public CompletionStage<Void> update(String key, byte @Nullable [] value) {
            entries.compute(key, (ignored, previous) -> value);
            return batch;
        }
    }

    @Test
    void keepsStoredFormat() {
        PublishProgress progress = new PublishProgress("t", "m".getBytes(UTF_8), false, 1, null);
        progress.addDestination("first");
        progress.addDestination("123456789");
        progress.onConfirmedBy("first");
        store.update(0xab01, progress.save(), results::add);
        store.update(0xabff, COMPLETE, results::add);

        assertThat(HexFormat.of().formatHex(state.entries.get("iab")))
                .isEqualTo("01" + "0176d7de96" + "9e3779b9" + "0001e3069283" + "ff00000007" + "00000000" + "0000");
    }

    @Test
    void receiptWhoseReleaseMayBeLostCountsOnlyForMarkedResend() {
        byte[] payload = "m".getBytes(UTF_8);
        store.update(1, new PublishProgress("t", payload, false, 0, null).completeReceipt(), results::add);
        Receipt stored = new ReceiptStore(state).find(1);
        long promoted = 1L << 32;

        assertThat(new PublishProgress("t", payload, false, 0, stored)).matches(PublishProgress::isDuplicate);
        assertThat(new PublishProgress("t", payload, true, promoted, stored)).matches(PublishProgress::isDuplicate);
        assertThat(new PublishProgress("t", payload, false, promoted, stored).isDuplicate())
                .isFalse();
    }

    @Test
    void restoresAllIdsAndLeavesNothingAfterTheirRelease() {
        for (int id = 1; id <= ConnectOptions.MAX_PACKET_ID; id++) {
            store.update(id, receiptOf(id), results::add);
        }
        ReceiptStore restored = new ReceiptStore(state);
        for (int id = ConnectOptions.MAX_PACKET_ID; id > 0; id--) {
            assertThat(restored.find(id)).isEqualTo(receiptOf(id));
            restored.update(id, null, results::add);
            assertThat(restored.find(id)).isNull();
        }
        assertThat(state.entries).isEmpty();
        assertThat(results).doesNotContain(false);
    }

    private static Receipt receiptOf(int id) {
        return new Receipt(-id, id, id % 100 == 0 ? Set.of(id, -1) : Set.of());
    }

    @Test
    void reportsInCallOrderAlsoWithoutChange() {
        List<String> events = new ArrayList<>();
        state.batch = new CompletableFuture<>();
        store.update(1, COMPLETE, isDurable -> events.add("set"));
        store.update(1, null, isDurable -> events.add("removed"));
        store.update(1, null, isDurable -> events.add("absent"));
        assertThat(events).isEmpty();

        state.batch.complete(null);

        assertThat(events).containsExactly("set", "removed", "absent");
    }

    @Test
    void limitsOwedDestinationsAcrossConnections() {
        Set<Integer> owed = IntStream.range(0, ReceiptStore.MAX_OWED).boxed().collect(Collectors.toSet());
        store.update(1, new Receipt(7, 0, owed), results::add);
        ReceiptStore restored = new ReceiptStore(state);
        restored.update(2, new Receipt(7, 0, Set.of(1)), results::add);
        assertThat(restored.find(2)).isNull();
        restored.update(1, COMPLETE, results::add);
        restored.update(2, new Receipt(7, 0, Set.of(1)), results::add);
        assertThat(results).containsExactly(true, false, true, true);
    }

    @Test
    void refusesUnknownVersion() {
        state.entries.put("i0", new byte[] {2});
        assertThatThrownBy(() -> new ReceiptStore(state)).hasMessageContaining("QoS 2 receipts");
    }
}
