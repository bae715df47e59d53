/** What an operator sets up and does: TLS, backups, members, and starts that must fail. */
package io.leveret.system.operations;
