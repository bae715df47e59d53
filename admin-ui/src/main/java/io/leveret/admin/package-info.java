/** The admin: the HTTP API, the management UI and the history of changes. */
@NullMarked
package io.leveret.admin;

import org.jspecify.annotations.NullMarked;
