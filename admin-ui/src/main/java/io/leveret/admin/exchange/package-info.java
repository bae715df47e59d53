/** The HTTP API and pages for exchanges. */
@NullMarked
package io.leveret.admin.exchange;

import org.jspecify.annotations.NullMarked;
