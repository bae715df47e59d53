/** The HTTP API for vhost-scoped and global runtime parameters. */
@NullMarked
package io.leveret.admin.parameter;

import org.jspecify.annotations.NullMarked;
