/**
 * @module Defines the strings that identify a host. Each has its own type, because two kinds of identifier for one host
 * are often equal in a test and different in a real configuration.
 */

declare const kind: unique symbol;

/** The name of a host in a circuit, such as `web1`. Any plain string can be a name, but no other identifier can. */
export type HostName = string & { readonly [kind]?: "name" };

/**
 * The address and jump path with which a session connects, such as `192.0.2.5:22 through 192.0.2.1:22`. The provider
 * keeps its records about a host under this key.
 */
export type Route = string & { readonly [kind]: "route" };

/**
 * The route as far as a resource's `ssh` block states it, without the provider's defaults and `ssh_config`. It relates
 * the instances of a plan or state to each other in code that has no sessions.
 */
export type DeclaredRoute = string & { readonly [kind]: "declared route" };

/** The identity that a machine reports about itself. It is the same on all routes to the machine. */
export type MachineKey = string & { readonly [kind]: "machine" };

/** A declared route together with the `host_id` and `host_key` that the `ssh` block expects at its end. */
export type DeclaredMachine = string & { readonly [kind]: "declared machine" };
