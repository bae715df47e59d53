package io.leveret.admin.security;

import io.leveret.admin.sso.SsoSettings;
import org.jspecify.annotations.Nullable;

/**
 * The ways to log in to the admin. Bearer tokens need no setting here.
 *
 * @param hasBasicAuth whether the HTTP API takes passwords
 * @param hasPasswordForm whether the management UI does
 * @param sso null if single sign-on is off
 */
public record LoginSettings(
        boolean hasBasicAuth,
        boolean hasPasswordForm,
        @Nullable SsoSettings sso) {}
