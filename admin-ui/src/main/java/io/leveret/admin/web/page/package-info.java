/** Shared code for the management UI's pages: access control, layout, tables, confirmations and error pages. */
@NullMarked
package io.leveret.admin.web.page;

import org.jspecify.annotations.NullMarked;
