/** Formats and filters text for both the HTTP API and the management UI: numbers, JSON, HTML and URLs. */
@NullMarked
package io.leveret.admin.web.text;

import org.jspecify.annotations.NullMarked;
