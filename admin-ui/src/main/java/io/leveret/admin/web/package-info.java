/** Configures the web server. The subpackages contain code shared by all features. */
@NullMarked
package io.leveret.admin.web;

import org.jspecify.annotations.NullMarked;
