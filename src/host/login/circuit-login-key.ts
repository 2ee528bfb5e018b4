/**
 * @module Builds and parses the keys of `circuit_logins`. No part of a key contains a slash. A key has one of these
 * forms:
 *
 * - `CIRCUIT` applies to all hosts of a circuit.
 * - `CIRCUIT/HOST` applies to one host.
 * - `CIRCUIT/HOST/MEMBER` applies to a step or handler that has its own login, on one host.
 * - `CIRCUIT//MEMBER` applies to such a step or handler on any host.
 */

/**
 * The parts of a `circuit_logins` key. `P` is the type of the host, which is a string or an expression that yields one.
 */
export interface CircuitLoginKeyParts<P = string> {
  readonly circuit: string;
  /** The host that the entry applies to, or undefined if it applies to any host. */
  readonly host?: P | undefined;
  readonly member?: string | undefined;
}

/** Returns the segments that form the key of an entry when they are concatenated. */
export function entryNameSegments<P>({
  circuit,
  host,
  member,
}: CircuitLoginKeyParts<P>): readonly (string | P)[] {
  if (member === undefined) return host === undefined ? [circuit] : [`${circuit}/`, host];
  return host === undefined ? [`${circuit}//${member}`] : [`${circuit}/`, host, `/${member}`];
}

export const formatEntryName = (parts: CircuitLoginKeyParts): string => entryNameSegments(parts).join("");

/**
 * Returns the last segment of a `circuit_logins` key: `NAME` for a step, or `handler.NAME` for a handler. The prefix is
 * needed because both can have the same name.
 */
export const entryMember = (role: "step" | "handler", name: string): string =>
  role === "step" ? name : `handler.${name}`;

/**
 * Extracts the step or handler name from the last segment of a `circuit_logins` key, so `handler.reload` becomes
 * `reload`.
 */
export const getMemberName = (entryMember: string): string => entryMember.replace(/^handler\./, "");

/**
 * Splits the `login` key of a stored `ssh` block into its parts, which identify a step even after it is removed from
 * the configuration.
 */
export function parseEntryName(name: string): CircuitLoginKeyParts {
  const [circuit = "", host, member] = name.split("/");
  return { circuit, host, member };
}

/**
 * Returns the `circuit_logins` keys to look up, from most to least specific: `CIRCUIT/HOST/STEP`, `CIRCUIT//STEP`,
 * `CIRCUIT/HOST` and `CIRCUIT`.
 */
export function listFallbackNames({ circuit, host, member }: CircuitLoginKeyParts): readonly string[] {
  return [
    ...(member === undefined
      ? []
      : [formatEntryName({ circuit, host, member }), formatEntryName({ circuit, member })]),
    ...(host === undefined ? [] : [formatEntryName({ circuit, host })]),
    formatEntryName({ circuit }),
  ];
}
