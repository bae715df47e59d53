/** Authentication, and authorisation based on user tags. */
@NullMarked
package io.leveret.admin.security;

import org.jspecify.annotations.NullMarked;
