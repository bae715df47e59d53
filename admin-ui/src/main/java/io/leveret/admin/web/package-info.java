/** Configures the web server. The packages below it hold what all features share. */
@NullMarked
package io.leveret.admin.web;

import org.jspecify.annotations.NullMarked;
