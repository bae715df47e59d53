/** Reads the forms of the management UI, and keeps their input after an error. */
@NullMarked
package io.leveret.admin.web.form;

import org.jspecify.annotations.NullMarked;
