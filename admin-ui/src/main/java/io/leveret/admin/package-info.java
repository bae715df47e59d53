/** The admin process, which serves the HTTP API and the management UI, and records the change history. */
@NullMarked
package io.leveret.admin;

import org.jspecify.annotations.NullMarked;
