package io.leveret.admin.security;

import io.leveret.admin.cluster.Caller;
import io.leveret.model.control.MissingNodes;
import jakarta.servlet.http.HttpServletResponse;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.springframework.security.core.Authentication;
import org.springframework.security.core.context.SecurityContextHolder;
import org.springframework.stereotype.Component;
import org.springframework.web.context.request.RequestContextHolder;
import org.springframework.web.context.request.ServletRequestAttributes;

/** Implements {@link Caller} with the security context of the current request. */
@Component
class RequestCaller implements Caller {
    @Override
    public String name() {
        return userAttribute(SignedInUser::name);
    }

    @Override
    public String identity() {
        // Flash attributes are loaded before a node has validated an external login, so use the cookie's identity.
        return principal() instanceof ExternalLogin login ? login.identity() : userAttribute(SignedInUser::identity);
    }

    @Override
    public String credential() {
        return userAttribute(SignedInUser::credential);
    }

    private static String userAttribute(Function<SignedInUser, String> getter) {
        return principal() instanceof SignedInUser user ? getter.apply(user) : "";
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

    /** Adds the nodes to the header of the current response, which the page layout also reads. */
    @Override
    public void onMissingNodes(List<String> nodes) {
        HttpServletResponse response =
                RequestContextHolder.getRequestAttributes() instanceof ServletRequestAttributes attributes
                        ? attributes.getResponse()
                        : null;
        if (response != null) {
            List<String> all = new ArrayList<>(nodes);
            all.addAll(MissingNodes.parse(response.getHeader(MissingNodes.HEADER)));
            response.setHeader(MissingNodes.HEADER, MissingNodes.format(all));
        }
    }
}
