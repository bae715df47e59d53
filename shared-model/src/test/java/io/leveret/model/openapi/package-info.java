/** Generates the OpenAPI document and the reference of HTTP operations from the declarations and their Javadoc. */
@NullMarked
package io.leveret.model.openapi;

import org.jspecify.annotations.NullMarked;
