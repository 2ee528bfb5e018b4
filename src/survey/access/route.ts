/** @module Defines the result of `conn3x access` for one host. Its strings come from the host, and are not escaped. */

/** A privilege that leads to root, or a credential of an account. It is plain JSON, and contains no password hash. */
export interface AccessRoute {
  /** The name of the account on the host, or in the database server for a superuser. */
  readonly account: string;
  readonly type: "uid" | "group" | "sudo" | "key" | "password" | "superuser";
  /** The UID, the group, the rule, the fingerprint, `set` or `empty`, or the server. */
  readonly detail: string;
  readonly comment?: string | undefined;
  /** The options that precede a key. */
  readonly options?: string | undefined;
  /** The file of a sudo rule, or of a key outside `~/.ssh/authorized_keys`. */
  readonly file?: string | undefined;
  /** The date on which the account expires. */
  readonly expires?: string | undefined;
  /** The step that manages the route, if there is one. */
  readonly step: string | undefined;
}

export interface HostAccess {
  readonly routes: readonly AccessRoute[];
  /** The descriptions of the sources that may have further routes, such as `AuthorizedKeysCommand /usr/bin/keys`. */
  readonly unlisted: readonly string[];
}
