/** The page for vhost and user limits. */
@NullMarked
package io.leveret.admin.limit;

import org.jspecify.annotations.NullMarked;
