package io.leveret.admin.security;

import io.leveret.admin.cluster.Caller;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.springframework.security.core.Authentication;
import org.springframework.security.core.context.SecurityContextHolder;
import org.springframework.stereotype.Component;
import org.springframework.web.context.request.RequestContextHolder;
import org.springframework.web.context.request.ServletRequestAttributes;

/** The user of the request that this thread serves. */
@Component
class RequestCaller implements Caller {
    @Override
    public String name() {
        return ofUser(SignedInUser::name);
    }

    @Override
    public String identity() {
        // The result of a form is read before a node has checked the login.
        return principal() instanceof ExternalLogin login ? login.identity() : ofUser(SignedInUser::identity);
    }

    @Override
    public String credential() {
        return ofUser(SignedInUser::credential);
    }

    private static String ofUser(Function<SignedInUser, String> text) {
        return principal() instanceof SignedInUser user ? text.apply(user) : "";
    }

    private static @Nullable Object principal() {
        Authentication authentication = SecurityContextHolder.getContext().getAuthentication();
        return authentication == null ? null : authentication.getPrincipal();
    }

    @Override
    public String via() {
        return RequestContextHolder.getRequestAttributes() instanceof ServletRequestAttributes attributes
                        && RequestPaths.of(attributes.getRequest()).startsWith("/api/")
                ? "api"
                : "page";
    }
}
