/** Infrastructure shared by all CLI commands: their declaration, option parsing, help and output formats. */
@NullMarked
package io.leveret.ctl.command;

import org.jspecify.annotations.NullMarked;
