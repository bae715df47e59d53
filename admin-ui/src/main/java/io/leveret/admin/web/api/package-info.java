/** Shared code for the HTTP API controllers: access control, request bodies, lists and errors. */
@NullMarked
package io.leveret.admin.web.api;

import org.jspecify.annotations.NullMarked;
