/** Logins through external backends, with real servers on loopback. */
package io.leveret.system.auth;
