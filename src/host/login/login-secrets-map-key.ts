/**
 * @module Builds and parses the keys of the provider's `circuit_logins` map, which holds SSH secrets. A key has one of
 * these forms, where CIRCUIT is the name of a `circuit` block and no part contains a slash:
 *
 * - `CIRCUIT` applies to all hosts in the block.
 * - `CIRCUIT/HOST` applies to one host.
 * - `CIRCUIT/HOST/STEP` applies to a step or handler with its own SSH settings, on one host.
 * - `CIRCUIT//STEP` applies to such a step or handler on any host.
 */

/**
 * The parts of a key in the provider's `circuit_logins` map of SSH secrets. The host has type `P`, which is either a
 * string or an expression that evaluates to a string.
 */
export interface LoginSecretsMapKeyParts<P = string> {
  readonly circuit: string;
  /** The host that the SSH secrets apply to, or undefined if they apply to any host. */
  readonly host?: P | undefined;
  readonly member?: string | undefined;
}

/** Returns the pieces to concatenate into a `circuit_logins` map key, such as `["web/", host, "/config"]`. */
export function entryNameSegments<P>({
  circuit,
  host,
  member,
}: LoginSecretsMapKeyParts<P>): readonly (string | P)[] {
  if (member === undefined) return host === undefined ? [circuit] : [`${circuit}/`, host];
  return host === undefined ? [`${circuit}//${member}`] : [`${circuit}/`, host, `/${member}`];
}

export const formatEntryName = (parts: LoginSecretsMapKeyParts): string => entryNameSegments(parts).join("");

/**
 * Returns the last segment of a `circuit_logins` key: `NAME` for a step, or `handler.NAME` for a handler. The prefix is
 * needed because a step and a handler can have the same name. A maintenance action has the form `BLOCK.ACTION`.
 */
export const entryMember = (role: "step" | "handler", name: string): string =>
  role === "step" ? name.replace("/", ".") : `handler.${name}`;

/**
 * Extracts the step or handler name from the last segment of a `circuit_logins` key, so `handler.reload` becomes
 * `reload`.
 */
export const getMemberName = (entryMember: string): string => entryMember.replace(/^handler\./, "");

/**
 * Splits a key of the form `CIRCUIT/HOST/STEP` into its parts. The key is stored in the state as `ssh.login`, so it
 * identifies a step even after the step is removed from the configuration.
 */
export function parseEntryName(name: string): LoginSecretsMapKeyParts {
  const [circuit = "", host, member] = name.split("/");
  return { circuit, host, member };
}

/**
 * Returns the keys to try when looking up SSH secrets in the `circuit_logins` map, most specific first:
 * `CIRCUIT/HOST/STEP`, `CIRCUIT//STEP`, `CIRCUIT/HOST` and `CIRCUIT`.
 */
export function listFallbackNames({ circuit, host, member }: LoginSecretsMapKeyParts): readonly string[] {
  return [
    ...(member === undefined
      ? []
      : [formatEntryName({ circuit, host, member }), formatEntryName({ circuit, member })]),
    ...(host === undefined ? [] : [formatEntryName({ circuit, host })]),
    formatEntryName({ circuit }),
  ];
}
