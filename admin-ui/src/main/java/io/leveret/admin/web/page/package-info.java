/** Shared by the pages of the management UI: access, layout, tables, confirmations and error pages. */
@NullMarked
package io.leveret.admin.web.page;

import org.jspecify.annotations.NullMarked;
