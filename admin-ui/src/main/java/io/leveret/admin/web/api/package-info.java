/** Shared by the controllers of the HTTP API: access, request bodies, lists and errors. */
@NullMarked
package io.leveret.admin.web.api;

import org.jspecify.annotations.NullMarked;
