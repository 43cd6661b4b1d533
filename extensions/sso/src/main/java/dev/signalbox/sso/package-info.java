/**
 * Single sign-on: the cluster as an OpenID Connect client, and the Sso API. A login in progress has
 * no state on a server, so each step may reach another one. Must not know the transports.
 */
@org.jspecify.annotations.NullMarked
package dev.signalbox.sso;
