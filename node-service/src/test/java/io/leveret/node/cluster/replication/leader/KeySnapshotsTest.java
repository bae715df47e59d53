package io.leveret.node.cluster.replication.leader;

import static org.assertj.core.api.Assertions.assertThat;

import io.leveret.node.broker.message.MessageId;
import io.leveret.node.runtime.MemoryQuota;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class KeySnapshotsTest {
    private final List<Long> released = new ArrayList<>();
    /** Enough for two values. */
    private final MemoryQuota quota = new MemoryQuota(500);

    private final KeySnapshots snapshots = new KeySnapshots(quota, (key, id) -> released.add(id.index()));

    private static MessageId id(long index) {
        return new MessageId(1, index);
    }

    @Test
    void keepsOnlyTheValuesThatASnapshotIncludes() {
        KeySnapshots.Id first = snapshots.open(id(1));
        assertThat(snapshots.keep("k", id(1), id(2), 1)).isTrue();
        assertThat(snapshots.keep("k", id(2), id(3), 1)).isFalse();
        KeySnapshots.Id second = snapshots.open(id(3));
        assertThat(snapshots.keep("k", id(3), id(4), 1)).isTrue();
        KeySnapshots.Id afterDeletion = snapshots.open(id(4));

        assertThat(snapshots.find("k", first)).isEqualTo(id(1));
        assertThat(snapshots.find("k", second)).isEqualTo(id(3));
        assertThat(snapshots.find("k", afterDeletion)).isNull();

        snapshots.close(second);
        snapshots.tick();
        assertThat(released).containsExactly(3L);
        snapshots.closeAll();
        assertThat(released).containsExactly(3L, 1L);
        assertThat(snapshots.contains("k")).isFalse();
        assertThat(snapshots.bodyBytes()).isZero();
        assertThat(quota.usedBytes()).isZero();
    }

    @Test
    void endsASnapshotThatIsNotRead() {
        KeySnapshots.Id idle = snapshots.open(id(1));
        KeySnapshots.Id busy = snapshots.open(id(1));
        for (int i = 0; i < KeySnapshots.LEASE_TICKS; i++) {
            snapshots.tick();
            assertThat(snapshots.renew(busy)).isTrue();
        }
        assertThat(snapshots.renew(idle)).isFalse();
    }

    @Test
    void endsTheOldestSnapshotsWhenTheQuotaIsUsedUp() {
        KeySnapshots.Id old = snapshots.open(id(2));
        snapshots.keep("a", id(1), id(3), 1);
        snapshots.keep("b", id(2), id(4), 1);
        KeySnapshots.Id recent = snapshots.open(id(4));

        assertThat(snapshots.keep("a", id(3), id(5), 1)).isTrue();

        assertThat(snapshots.renew(old)).isFalse();
        assertThat(snapshots.find("a", recent)).isEqualTo(id(3));
        assertThat(released).containsExactlyInAnyOrder(1L, 2L);
    }

    @Test
    void endsASnapshotWhoseValueCannotBeKept() {
        KeySnapshots.Id snapshot = snapshots.open(id(1));

        assertThat(snapshots.keep("k", id(1), id(2), Integer.MAX_VALUE)).isFalse();

        assertThat(snapshots.renew(snapshot)).isFalse();
    }

    @Test
    void limitsTheNumberOfSnapshots() {
        KeySnapshots.Id first = snapshots.open(id(1));
        for (int i = 0; i < KeySnapshots.MAX_SNAPSHOTS; i++) {
            snapshots.open(id(1));
        }
        assertThat(snapshots.renew(first)).isFalse();
    }
}
