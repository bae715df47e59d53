package io.leveret.admin.security;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * The tag that a path of the HTTP API, or a page, requires. Without this annotation it requires the tag management. The
 * HTTP API also requires access to the vhost that the path names.
 */
@Retention(RetentionPolicy.RUNTIME)
@Target({ElementType.METHOD, ElementType.TYPE})
public @interface RequiresTag {
    Tag value();
}
