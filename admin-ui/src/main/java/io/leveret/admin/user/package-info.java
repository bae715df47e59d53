/** The HTTP API and pages for users, their permissions and their limits. */
@NullMarked
package io.leveret.admin.user;

import org.jspecify.annotations.NullMarked;
