/**
 * @module Validates the syntax of facts. A step on another host can use facts in commands, patterns and firewall rules,
 * so a compromised host must not be able to report `*` as its name or `0.0.0.0/1` as its address.
 */
import { isIP } from "node:net";

/** Returns whether a string is a name or a version, without characters that are special in a shell, a pattern or a path. */
export const isName = (text: string): boolean => /^\w[\w.+~@!-]*$/.test(text);

/** Returns whether a string is one IP address, without a prefix length or a zone. */
export const isAddress = (text: string): boolean => isIP(text) !== 0 && !text.includes("%");

/** Returns the string if it is a name, and otherwise the empty string, which stands for an unknown fact. */
export const nameOrEmpty = (text = ""): string => (isName(text) ? text : "");

/** Returns the string if it is an IP address, and otherwise the empty string. */
export const addressOrEmpty = (text: string): string => (isAddress(text) ? text : "");
