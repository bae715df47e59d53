package io.leveret.node.control;

import static org.assertj.core.api.Assertions.assertThat;

import io.leveret.model.api.LocalOperations;
import io.leveret.model.api.MessageOperations;
import io.leveret.model.api.Operation;
import io.leveret.model.api.Operations;
import io.leveret.model.api.PeerOperations;
import io.leveret.model.api.ProcessOperations;
import io.leveret.node.server.ControlRoutes;
import java.util.Set;
import org.junit.jupiter.api.Test;

class OperationBindingTest {
    private final Set<Operation<?>> bound = ControlRoutes.operations();

    @Test
    void bindsEveryOperationThatNeedsANode() {
        assertThat(Operations.all())
                .containsAll(bound)
                .filteredOn(operation -> !operation.isExposed() || operation.isForwarded() || operation.audit() != null)
                .isSubsetOf(bound);
        assertThat(Operations.all()).extracting(Operation::toString).doesNotHaveDuplicates();
    }

    @Test
    void auditsEveryChange() {
        assertThat(bound)
                .filteredOn(operation -> !operation.isReadOnly() && operation.audit() == null)
                .containsExactlyInAnyOrder(
                        LocalOperations.ROTATE_LOG,
                        // These take one request per page of messages.
                        MessageOperations.BACKUP_RESTORE,
                        MessageOperations.BACKUP_WRITE,
                        LocalOperations.RESTORE_SET_ASIDE,
                        // Only nodes send these.
                        PeerOperations.PUSH_TIMELINE,
                        PeerOperations.PUSH_DISCARDS,
                        PeerOperations.SYNC_MIRRORS,
                        PeerOperations.CANCEL_MOVE,
                        PeerOperations.CLOSE_CONNECTION,
                        PeerOperations.SUSPEND_MIGRATION,
                        PeerOperations.RESUME_MIGRATION,
                        PeerOperations.SYNC_MIGRATION,
                        ProcessOperations.EXCHANGE_ADDRESSES,
                        // The broker is stopped before or after these. The timeline records their effects.
                        ProcessOperations.START,
                        ProcessOperations.STOP,
                        ProcessOperations.FORCE_BOOT,
                        ProcessOperations.RESET,
                        ProcessOperations.FORCE_RESET,
                        ProcessOperations.JOIN,
                        ProcessOperations.RENAME,
                        ProcessOperations.UPDATE_MEMBERS,
                        ProcessOperations.FORGET);
    }

    @Test
    void auditedStateIsReadableWithTheVariablesOfTheChange() {
        assertThat(bound)
                .filteredOn(operation -> operation.auditedState() != null)
                .isNotEmpty()
                .allSatisfy(operation -> {
                    assertThat(operation.auditedState()).isIn(bound).matches(Operation::isReadOnly);
                    assertThat(operation.template().variables())
                            .containsAll(operation.auditedState().template().variables());
                });
    }
}
