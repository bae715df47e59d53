/** The charts of the management UI. */
@NullMarked
package io.leveret.admin.web.chart;

import org.jspecify.annotations.NullMarked;
