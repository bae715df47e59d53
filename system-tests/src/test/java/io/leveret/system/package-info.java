/** Tests with real node processes and real clients. */
package io.leveret.system;
