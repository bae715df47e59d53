package io.leveret.admin.security;

import io.leveret.admin.sso.SsoSettings;
import org.jspecify.annotations.Nullable;

/**
 * The login methods that are enabled. Bearer tokens need no setting in the admin.
 *
 * @param hasBasicAuth whether the HTTP API accepts passwords
 * @param hasPasswordForm whether the management UI accepts passwords
 * @param sso null if single sign-on is disabled
 */
public record LoginSettings(
        boolean hasBasicAuth,
        boolean hasPasswordForm,
        @Nullable SsoSettings sso) {}
