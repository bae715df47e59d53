/** The HTTP API and pages for virtual hosts, and the HTTP API for their limits. */
@NullMarked
package io.leveret.admin.vhost;

import org.jspecify.annotations.NullMarked;
