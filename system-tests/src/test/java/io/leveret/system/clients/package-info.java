/** Client libraries, their own test suites, and applications of frameworks. */
package io.leveret.system.clients;
