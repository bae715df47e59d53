package io.leveret.admin.security;

import io.leveret.admin.sso.SsoSettings;
import org.jspecify.annotations.Nullable;

/**
 * The enabled login methods: passwords for the HTTP API ({@code hasBasicAuth}), passwords for the UI, and single
 * sign-on (null if disabled). Bearer tokens are always passed on to the nodes, so they need no setting.
 */
public record LoginSettings(
        boolean hasBasicAuth,
        boolean hasPasswordForm,
        @Nullable SsoSettings sso) {}
