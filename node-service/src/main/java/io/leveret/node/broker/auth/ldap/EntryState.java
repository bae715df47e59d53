package io.leveret.node.broker.auth.ldap;

import com.unboundid.ldap.sdk.Entry;
import java.util.concurrent.TimeUnit;

/** What a read of a user's entry says about the account. */
enum EntryState {
    ENABLED,
    /** Active Directory marks the account as disabled or expired. */
    DISABLED,
    MISSING,
    UNKNOWN;

    static final String ACCOUNT_CONTROL = "userAccountControl";
    static final String ACCOUNT_EXPIRES = "accountExpires";

    private static final long ACCOUNT_DISABLED_FLAG = 0x2;
    /** Active Directory counts time in ticks of 100 ns since 1601. */
    private static final long TICKS_PER_MILLI = 10_000;

    private static final long MILLIS_FROM_1601_TO_1970 = TimeUnit.DAYS.toMillis(134_774);

    static EntryState of(Entry entry, long nowMillis) {
        Long flags = entry.getAttributeValueAsLong(ACCOUNT_CONTROL);
        Long expiry = entry.getAttributeValueAsLong(ACCOUNT_EXPIRES);
        boolean isDisabled = flags != null && (flags & ACCOUNT_DISABLED_FLAG) != 0;
        // Both 0 and Long.MAX_VALUE mean never.
        boolean isExpired =
                expiry != null && expiry > 0 && expiry / TICKS_PER_MILLI - MILLIS_FROM_1601_TO_1970 <= nowMillis;
        return isDisabled || isExpired ? DISABLED : ENABLED;
    }
}
