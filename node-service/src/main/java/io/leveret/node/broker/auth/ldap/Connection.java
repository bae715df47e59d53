package io.leveret.node.broker.auth.ldap;

import com.unboundid.ldap.sdk.Attribute;
import com.unboundid.ldap.sdk.DereferencePolicy;
import com.unboundid.ldap.sdk.Filter;
import com.unboundid.ldap.sdk.LDAPConnection;
import com.unboundid.ldap.sdk.LDAPException;
import com.unboundid.ldap.sdk.LDAPSearchException;
import com.unboundid.ldap.sdk.ResultCode;
import com.unboundid.ldap.sdk.SearchRequest;
import com.unboundid.ldap.sdk.SearchResult;
import com.unboundid.ldap.sdk.SearchResultEntry;
import com.unboundid.ldap.sdk.SearchScope;
import com.unboundid.ldap.sdk.SimpleBindRequest;
import io.leveret.model.Causes;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** A connection to one LDAP server. All methods block, and may throw {@link ServerFailedException}. Not thread-safe. */
final class Connection implements Directory {
    private static final Logger LOG = LoggerFactory.getLogger(Connection.class);

    /** Result codes that indicate an outage. Other codes are excluded, because a client's input can cause them. */
    private static final Set<ResultCode> OUTAGE_CODES = Set.of(
            ResultCode.BUSY,
            ResultCode.UNAVAILABLE,
            ResultCode.OTHER,
            ResultCode.CONFIDENTIALITY_REQUIRED,
            ResultCode.STRONG_AUTH_REQUIRED);

    /** Result codes of an aborted search, which leaves open whether the entry exists. */
    private static final Set<ResultCode> ABORTED_SEARCH_CODES =
            Set.of(ResultCode.TIME_LIMIT_EXCEEDED, ResultCode.ADMIN_LIMIT_EXCEEDED, ResultCode.OPERATIONS_ERROR);

    private final LDAPConnection ldap;
    private final Socket rawSocket;
    private final Duration timeout;
    private Identity identity = Identity.ANONYMOUS;

    Connection(LDAPConnection ldap, Socket rawSocket, Duration timeout) {
        this.ldap = ldap;
        this.rawSocket = rawSocket;
        this.timeout = timeout;
    }

    InetAddress address() {
        return rawSocket.getInetAddress();
    }

    Identity identity() {
        return identity;
    }

    /** @throws RejectedException if the server refuses the bind; a refused anonymous bind is ignored */
    void bind(Identity target) throws RejectedException {
        // A failed bind leaves the connection anonymous.
        identity = Identity.ANONYMOUS;
        try {
            ldap.bind(new SimpleBindRequest(target.name(), target.passwordBytes()));
            identity = target;
        } catch (LDAPException e) {
            RejectedException rejection = toRejection(e);
            if (target.isUser()) {
                throw new RejectedException("the bind as " + target + " failed: " + rejection.reason());
            } else if (target.isService()) {
                throw rejection;
            }
        }
    }

    @Override
    public SearchMatches search(String base, Depth depth, String attribute, List<String> values)
            throws RejectedException {
        List<Filter> filters = values.stream()
                .map(value -> Filter.createEqualityFilter(attribute, value))
                .toList();
        SearchResult result = search(
                base,
                depth,
                filters.size() == 1 ? filters.get(0) : Filter.createORFilter(filters),
                SearchRequest.NO_ATTRIBUTES);
        return new SearchMatches(
                result.getSearchEntries().stream().map(SearchResultEntry::getDN).toList(),
                result.getResultCode().equals(ResultCode.SUCCESS));
    }

    @Override
    public Map<String, List<String>> read(String dn, Depth depth, String attribute) throws RejectedException {
        SearchResult result = search(dn, depth, Filter.createPresenceFilter("objectClass"), attribute);
        Map<String, List<String>> values = new LinkedHashMap<>();
        for (SearchResultEntry entry : result.getSearchEntries()) {
            for (Attribute found : entry.getAttributes()) {
                values.put(found.getName(), List.of(found.getValues()));
            }
            if (!values.isEmpty()) {
                return values;
            }
        }
        if (!result.getResultCode().equals(ResultCode.SUCCESS)) {
            throw new RejectedException(result.getResultCode().getName());
        } else if (result.getSearchEntries().isEmpty()) {
            throw new RejectedException("the server hides the entry");
        }
        return values;
    }

    /** Reads a user's entry. An error from the server is unknown, not an outage, because a bind name need not be a DN. */
    EntryState readEntryState(String dn, long nowMillis) {
        try {
            SearchResult result = ldap.search(
                    dn,
                    SearchScope.BASE,
                    Filter.createPresenceFilter("objectClass"),
                    EntryState.ACCOUNT_CONTROL,
                    EntryState.ACCOUNT_EXPIRES);
            return result.getEntryCount() > 0
                    ? EntryState.of(result.getSearchEntries().get(0), nowMillis)
                    : EntryState.UNKNOWN;
        } catch (LDAPSearchException e) {
            if (ResultCode.isClientSideResultCode(e.getResultCode())) {
                throw toServerFailure(e);
            }
            return e.getResultCode().equals(ResultCode.NO_SUCH_OBJECT) ? EntryState.MISSING : EntryState.UNKNOWN;
        }
    }

    private SearchResult search(String base, Depth depth, Filter filter, String attribute) throws RejectedException {
        SearchScope scope = switch (depth) {
            case BASE -> SearchScope.BASE;
            case ONE_LEVEL -> SearchScope.ONE;
            case SUBTREE -> SearchScope.SUB;
        };
        try {
            return ldap.search(new SearchRequest(
                    base, scope, DereferencePolicy.ALWAYS, NestedGroups.MAX_GROUPS, 0, false, filter, attribute));
        } catch (LDAPSearchException e) {
            if (e.getResultCode().equals(ResultCode.SIZE_LIMIT_EXCEEDED)) {
                return e.getSearchResult();
            } else if (ABORTED_SEARCH_CODES.contains(e.getResultCode())) {
                throw new ServerFailedException("a search failed: " + formatResult(e), false);
            }
            throw toRejection(e);
        }
    }

    private RejectedException toRejection(LDAPException e) {
        if (ResultCode.isClientSideResultCode(e.getResultCode()) || OUTAGE_CODES.contains(e.getResultCode())) {
            throw toServerFailure(e);
        }
        return new RejectedException(formatResult(e), e.getResultCode().equals(ResultCode.INVALID_CREDENTIALS));
    }

    /** Converts an error. Avoids the LDAP library's message, which includes the request and the library version. */
    ServerFailedException toServerFailure(Exception error) {
        IOException ioCause = null;
        for (Throwable cause = error; cause != null; cause = cause.getCause()) {
            if (cause instanceof SocketTimeoutException
                    || (cause instanceof LDAPException e && e.getResultCode().equals(ResultCode.TIMEOUT))) {
                return new ServerFailedException(Causes.timedOut("the request", timeout), true);
            } else if (cause instanceof IOException inner && !(inner.getCause() instanceof LDAPException)) {
                ioCause = ioCause == null ? inner : ioCause;
            }
        }
        return new ServerFailedException(describe(error, ioCause), false);
    }

    private static String describe(Exception error, @Nullable IOException cause) {
        return cause == null && error instanceof LDAPException e
                ? formatResult(e)
                : Causes.describe(cause == null ? error : cause);
    }

    /** Formats an LDAP error with its diagnostic message, the only sign of a locked Active Directory account. */
    private static String formatResult(LDAPException e) {
        String detail = ResultCode.isClientSideResultCode(e.getResultCode()) ? null : e.getDiagnosticMessage();
        return e.getResultCode().getName()
                + (detail == null || detail.isBlank()
                        ? ""
                        : " (" + detail.replaceAll("\\p{Cntrl}", " ").strip() + ")");
    }

    /** Closes the raw socket first, because closing TLS would block on an unresponsive server. */
    void close() {
        try {
            rawSocket.close();
        } catch (IOException e) {
            LOG.debug("cannot close an LDAP connection", e);
        }
        ldap.close();
    }
}
