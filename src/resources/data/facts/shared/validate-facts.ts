/**
 * @module Validates the syntax of facts. A step on another host can use facts in commands, patterns and firewall rules,
 * so a compromised host must not be able to report `*` as its name or `0.0.0.0/1` as its address.
 */
import { isIP } from "node:net";

/**
 * Checks whether a string is safe to use as a name or version. Wildcards, slashes, spaces and quotes are not allowed.
 */
export const isName = (text: string): boolean => /^\w[\w.+~@!-]*$/.test(text);

/** Checks whether a string is a plain IP address, without a prefix length (`/24`) or an IPv6 zone (`%eth0`). */
export const isAddress = (text: string): boolean => isIP(text) !== 0 && !text.includes("%");

/**
 * Returns a name reported by a host if it contains only safe characters. Otherwise, returns an empty string, which
 * means "unknown".
 */
export const nameOrEmpty = (text = ""): string => (isName(text) ? text : "");

/** Returns the input if it is a valid IP address, or an empty string if it is not. */
export const addressOrEmpty = (text: string): string => (isAddress(text) ? text : "");
