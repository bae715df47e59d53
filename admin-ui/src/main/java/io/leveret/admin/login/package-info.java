/** The login page, and the two pages of single sign-on. */
@NullMarked
package io.leveret.admin.login;

import org.jspecify.annotations.NullMarked;
