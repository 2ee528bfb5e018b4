/**
 * @module Provides the connection settings, validators and ID hooks that the PostgreSQL and MySQL resource types share.
 */

import {
  type Attribute,
  credentialFlag,
  credentialsKey,
  type Diagnostic,
  type IdHooks,
  type ModifyRequest,
  number,
  persistentErrorAt,
  type SettingDeclarations,
  type SettingName,
  type Stored,
  string,
} from "../../framework/index.ts";

/**
 * The schema flags for an optional database setting. If the user omits the setting, the server's current value is kept.
 */
export const serverDefaultFlags = { optional: true, computed: true, observed: true } as const;

/**
 * Returns a validator for the name of a database object.
 *
 * @param bytes the maximum length that the server stores without truncation
 */
export const nameValidator =
  (bytes: number) =>
  (name: string): string | undefined =>
    name === "" || /\p{Cc}/u.test(name) || Buffer.byteLength(name) > bytes
      ? `must be a name of 1 to ${bytes} bytes, without control characters`
      : undefined;

export const integerValidator =
  (min: number, max = 2 ** 31 - 1) =>
  (count: number): string | undefined =>
    Number.isInteger(count) && count >= min && count <= max
      ? undefined
      : `must be a whole number from ${min} to ${max}`;

/**
 * Declares the settings for connecting to a database server. None of them forces replacement, because reaching the same
 * server through another address or socket must not drop and recreate a database.
 */
export const loginSettings = (description: { readonly host: string; readonly user: string }) => ({
  login_host: string({
    // The client script checks a socket before every connection. See `requireServerSocket`.
    hostPath: false,
    optional: true,
    description: description.host,
    check: nameValidator(255),
  }),
  login_port: number({
    optional: true,
    description: "The port of the database server. If omitted, the client's default port is used.",
    check: integerValidator(1, 65535),
  }),
  login_user: string({
    optional: true,
    hostEffect: false,
    description: description.user,
    check: nameValidator(255),
  }),
  login_password: string({
    optional: true,
    hostEffect: false,
    sensitive: true,
    writeOnly: "login_password_set",
    credential: { refresh: true, delete: true },
    description:
      "The password of `login_user`. It is never stored in the state, and can be an ephemeral value. Changing it does not update the step.",
  }),
  login_password_set: credentialFlag("login_password"),
  credentials: credentialsKey,
});

export const lockoutError = persistentErrorAt(
  "login_user",
  "database-lockout",
  "Step would lock itself out",
  "This step modifies the account that Conn3x uses to connect to the database. Conn3x would not be able to log in after the change. Set login_user to a different account.",
);

/**
 * Returns the error for a setting that would keep Conn3x from managing the server with its own account.
 *
 * @param change a verb phrase for the change, which is followed by "the account that Conn3x uses"
 */
export const lockoutErrorAt = (setting: string, change: string): Diagnostic =>
  persistentErrorAt(
    setting,
    lockoutError.code,
    lockoutError.summary,
    `This step would ${change} the account that Conn3x uses to connect to the database, so Conn3x might not be able to undo the change. Set login_user to a different administrator.`,
  );

/** The schema of the database connection settings, such as `login_host` and `login_user`. */
export type DatabaseConnectionSchema = ReturnType<typeof loginSettings>;

/** The settings that a client uses to connect to a database server. */
export type DatabaseConnectionSettings = Pick<
  Stored<DatabaseConnectionSchema>,
  (typeof loginSettingNames)[number]
>;

const serverSettingNames = ["login_host", "login_port"] as const;

export const loginSettingNames = [...serverSettingNames, "login_user", "login_password"] as const;

/** Identifies the database server that a query result came from. */
export interface DatabaseServerIdentity {
  /**
   * A string that uniquely identifies the running database server. It is only compared within one run, because it can
   * change when the server restarts.
   */
  readonly serverId: string;
}

/**
 * Returns the hooks that build the resource ID of a database, user or grant. The ID includes the server's address if
 * `login_host` or `login_port` is set.
 *
 * @param format returns the display name, such as the database name
 * @param canonicalName returns the name normalised for comparison, for example in lower case. Defaults to `format`.
 */
export const createServerIdHooks = <
  S extends DatabaseConnectionSchema,
  F extends DatabaseServerIdentity = DatabaseServerIdentity,
>(
  from: readonly SettingName<S>[],
  format: (settings: Stored<S>) => string,
  canonicalName: (settings: Stored<S>, facts: F) => string = format,
): IdHooks<S, F> => ({
  from: [...from, ...serverSettingNames],
  format({ settings }) {
    const { login_host: host, login_port: port } = settings as DatabaseConnectionSettings;
    return `${format(settings)}${host || port ? ` at ${host ?? "localhost"}${port ? `:${port}` : ""}` : ""}`;
  },
  canonical: ({ settings, facts }) => `${canonicalName(settings, facts)} on server ${facts.serverId}`,
});

/**
 * Returns a plan hook that resets computed settings to "known after apply" when the step moves to another database
 * server, or when `state` changes from `absent` to `present`. Otherwise a new role would inherit the old role's
 * attributes, such as superuser status.
 */
export const planServerDefaults =
  <S extends SettingDeclarations & DatabaseConnectionSchema & { readonly state: Attribute<string> }>(
    declarations: S,
  ) =>
  ({ diff }: ModifyRequest<S>): void => {
    const [before, after]: readonly unknown[] = [diff.lastApplied("state"), diff.get("state")];
    const isRecreated = before === "absent" && after !== "absent" && !diff.isIgnored("state");
    if (!isRecreated && !serverSettingNames.some((name) => diff.hasChange(name))) return;
    for (const [name, { optional, computed }] of Object.entries(declarations))
      if (optional && computed && diff.config(name) === null) diff.setNewComputed(name);
  };
