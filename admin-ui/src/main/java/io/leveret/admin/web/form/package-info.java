/** Parses the management UI's forms, and preserves their input after an error. */
@NullMarked
package io.leveret.admin.web.form;

import org.jspecify.annotations.NullMarked;
