/** @module Saves a round trip of the login by signing with a private key before the host has accepted the key. */
import type { Client, ParsedKey } from "ssh2";

/** The internal members of the `ssh2` protocol object, which its type declarations omit. */
interface Ssh2Protocol {
  readonly _handlers: { USERAUTH_PK_OK(protocol: Ssh2Protocol): void };
  /** Sends a signed request if `sign` is given, and otherwise queries whether the host accepts the key. */
  authPK(user: string, key: ParsedKey, algorithm?: unknown, sign?: unknown): void;
}

/**
 * Makes `ssh2` skip the optional query that precedes a signed request (RFC 4252, 7). The keys of an agent are still
 * queried first, because a signature may need the user's confirmation.
 * @param client a client on which `connect` has been called
 */
export function signWithoutQuery(client: Client): void {
  const protocol = (client as unknown as { _protocol?: Ssh2Protocol })._protocol;
  if (protocol === undefined) return;
  const send = protocol.authPK.bind(protocol);
  protocol.authPK = (user, key, algorithm, sign) => {
    if (sign === undefined && key.isPrivateKey()) protocol._handlers.USERAUTH_PK_OK(protocol);
    else send(user, key, algorithm, sign);
  };
}
