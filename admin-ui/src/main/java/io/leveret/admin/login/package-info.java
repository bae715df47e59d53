/** The login page, and the endpoints for single sign-on. */
@NullMarked
package io.leveret.admin.login;

import org.jspecify.annotations.NullMarked;
