package io.leveret.node.server.cleanup;

/**
 * The reason why node cleanup keeps a member that is down.
 *
 * @param text the cause and the next step, phrased to follow "because"
 */
record KeepReason(Kind kind, String text) {
    enum Kind {
        LISTED(false),
        JOINED_LATER(false),
        LOOKUP_FAILED(true),
        RESPONDING(false),
        GRACE_PERIOD(false),
        ONLY_LOG_WARNING(true),
        FLAG_DISABLED(true),
        MESSAGES_AT_RISK(true),
        PROPOSAL_FAILED(true);

        private final boolean needsOperator;

        Kind(boolean needsOperator) {
            this.needsOperator = needsOperator;
        }

        /** Whether the member may count towards the majority until an operator acts. */
        boolean needsOperator() {
            return needsOperator;
        }
    }
}
