/** The HTTP API for bindings. */
@NullMarked
package io.leveret.admin.binding;

import org.jspecify.annotations.NullMarked;
