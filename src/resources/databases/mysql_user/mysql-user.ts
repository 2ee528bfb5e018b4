/**
 * @module The `conn3x_mysql_user` step, which manages a MySQL or MariaDB account.
 *
 * It avoids these bugs of similar tools:
 * - Every run reports a change if the tool cannot compute the hash for the account's authentication plugin.
 * - Setting a password for MariaDB's root account disables its socket authentication.
 * - Changing the password of the account that the tool connects with locks out the next run.
 * - An account is created without a password, so any client can log in to it.
 * - A password is silently ignored for an account that uses socket authentication.
 *
 * See ansible-collections/ansible.mysql#241, saltstack/salt#35353.
 */

import {
  type ApplyRequest,
  type Diagnostic,
  defineStep,
  definiteValue,
  errorAt,
  findUnmetSettings,
  independentBatch,
  knownStrings,
  type Operation,
  observedValues,
  type Planned,
  persistentErrorAt,
  reportUnknownNames,
  type Stored,
  warningAt,
} from "../../framework/index.ts";
import { restoredLoginText } from "../shared/account-removal.ts";
import { claimDropped, claimOnServer } from "../shared/claims.ts";
import { executeSql } from "../shared/client.ts";
import { isDropped, observeDropped, refuseOnProblems, reportUnlessDropped } from "../shared/drop-hooks.ts";
import {
  getAccountHost,
  mysql,
  parseAccount,
  quoteAccount,
  quoteIdentifier,
  quoteLiteral,
} from "../shared/mysql.ts";
import { isPasswordUnchanged } from "../shared/password.ts";
import { createServerIdHooks, lockoutError, planServerDefaults } from "../shared/settings.ts";
import { connectsToSocket, type MysqlUserQueryKey, type UserFacts, userFacts } from "./facts.ts";
import { hashPassword, nativePlugin } from "./password-hash.ts";
import { accountRemoval, lockAccount } from "./removal.ts";
import { buildMarkOption, isMarked } from "./removal-mark.ts";
import { type AccountSettings, accountSettings } from "./schema.ts";

type PlannedMysqlAccount = Planned<AccountSettings>;

export const mysqlUserKind = defineStep({
  name: "mysql_user",
  inImage: "refuse",
  description:
    "Manages a MySQL or MariaDB account. Settings that you omit keep their current values on the server. Use `mysql_grant` to manage privileges. A new account requires a `password`, a `plugin` that does not use a password, or `locked = true`. The import ID is `NAME[@HOST]`.",
  example: `step "wiki_user" {
  mysql_user {
    name             = "www-data"
    plugin           = "unix_socket"
    connection_limit = 50
  }
}`,
  settings: accountSettings,
  validate: ({ config: { name, state } }) =>
    name === "" && state === "present"
      ? [
          errorAt(
            "name",
            "anonymous-database-account",
            "Anonymous account is not allowed",
            'An account with an empty name matches every user. Set "name" to a user name, or set state = "absent" to drop the anonymous account.',
          ),
        ]
      : [],
  occupies: {
    id: createServerIdHooks<AccountSettings>(
      ["name", "host"],
      (settings) => `${settings.name}@${getAccountHost(settings)}`,
    ),
    // Creating an account can drop another one with its name.
    lock: ({ settings }) => `mysql_user ${settings.name}`,
    claims: ({ settings, realNames }) =>
      claimOnServer(
        settings,
        realNames,
        settings.state === "absent"
          ? [claimDropped(`account:${settings.name}@${getAccountHost({ host: String(settings.host) })}`)]
          : [],
      ),
  },
  read: {
    query: userFacts,
    exists: ({ settings, facts, isImport }) =>
      isDropped(settings) || (isMarked(facts) && !isImport ? "remains" : facts.user !== undefined),
    values: ({ settings, facts: { user } }) =>
      isDropped(settings)
        ? observeDropped(user !== undefined)
        : observedValues(accountSettings, settings, user ?? {}),
    secret: ({ facts }) => ({ fingerprint: facts.hash ?? "" }),
    onFailure: reportUnlessDropped("account"),
  },
  preconditions: ({ planned, facts }) =>
    isDropped(planned) ? checkDrop(facts) : checkAccount(withRestoredLogin(planned, facts), facts),
  plan: {
    modify: planServerDefaults(accountSettings),
    check: ({ planned, facts, meetsPreconditions }) =>
      meetsPreconditions && !isDropped(planned) ? warnAboutPasswordLogging(planned, facts) : [],
    sideEffects({ planned, facts }) {
      if (isDropped(planned)) return facts.user && { text: ["drops the account"] };
      if (facts.formerHosts?.length)
        return {
          text: facts.formerHosts.map((host) => `deletes the locked account with this name at ${host}`),
        };
      return isMarked(facts) && planned.locked !== true ? { text: [restoredLoginText] } : undefined;
    },
  },
  apply: (request) =>
    isDropped(request.desired) ? dropAccount(request.desired, request.facts) : createOrAlter(request),
  delete({ prior, facts, ownership }) {
    if (isDropped(prior)) return [];
    return prior.on_remove === "delete"
      ? refuseOnProblems(checkDrop(facts), dropAccount(prior, facts))
      : lockAccount({ prior, facts, ownership });
  },
  removal: accountRemoval,
  import: { format: "NAME or NAME@HOST", parse: ({ id }) => parseAccount(id.slice(1)) },
  execution: { batch: independentBatch("MySQL users", ({ name }: Stored<AccountSettings>) => name) },
});

/** Unlocks an account that a removal has locked, unless the step sets `locked`. */
const withRestoredLogin = <S extends Pick<PlannedMysqlAccount, "locked">>(
  settings: S,
  facts: UserFacts,
): S => (isMarked(facts) ? { ...settings, locked: definiteValue(settings.locked) ?? false } : settings);

const checkDrop = ({ user, ownLogin }: UserFacts): readonly Diagnostic[] =>
  user && ownLogin ? [lockoutError] : [];

const dropAccount = (settings: MysqlUserQueryKey, { user }: UserFacts): readonly Operation[] =>
  executeSql(
    mysql,
    settings,
    "drop the account",
    user ? [`DROP USER ${quoteAccount(settings.name, settings)};`] : [],
  );

/**
 * Returns the authentication plugin that the account will use. Returns undefined for MySQL's default plugin, which
 * depends on the server's version and configuration.
 */
const getDesiredPlugin = (
  settings: PlannedMysqlAccount,
  { user, isMariadb }: UserFacts,
): string | undefined =>
  knownStrings([settings.plugin, user?.plugin ?? null, isMariadb ? nativePlugin : null])[0];

const usesPassword = (plugin: string | undefined): boolean =>
  plugin === undefined || /_password$|^ed25519$|^parsec$/.test(plugin);

const isNewPlugin = (settings: PlannedMysqlAccount, facts: UserFacts): boolean =>
  facts.user === undefined || getDesiredPlugin(settings, facts) !== facts.user.plugin;

function checkAccount(settings: PlannedMysqlAccount, facts: UserFacts): readonly Diagnostic[] {
  const unknown = reportUnknownNames(
    "plugin",
    "active plugin",
    isNewPlugin(settings, facts) ? knownStrings([settings.plugin]) : [],
    facts.plugins,
  );
  if (unknown.length > 0) return unknown;
  if (typeof settings.password === "string" && !usesPassword(getDesiredPlugin(settings, facts))) {
    const detail =
      'The authentication plugin of this account does not use a password. Set "plugin" to a password-based plugin, or remove "password".';
    return [persistentErrorAt("password", "password-ignored", "Password would be ignored", detail)];
  }
  if (allowsPasswordlessLogin(settings, facts)) {
    const detail =
      'Any client could log in to this account without a password. Set "password", use a plugin that does not need one (unix_socket or auth_socket), or set locked = true.';
    return [
      persistentErrorAt("password", "account-without-password", "Account would have no password", detail),
    ];
  }
  return causesLockout(settings, facts) ? [lockoutError] : [];
}

function allowsPasswordlessLogin(settings: PlannedMysqlAccount, facts: UserFacts): boolean {
  if (settings.password !== null || !usesPassword(getDesiredPlugin(settings, facts))) return false;
  if (isNewPlugin(settings, facts)) return (settings.locked ?? facts.user?.locked) !== true;
  return facts.hash === "" && facts.user?.locked === true && settings.locked === false;
}

/**
 * Checks whether Conn3x could log in to MySQL with socket authentication, which requires the MySQL user name to match
 * the OS user. This is assumed if `login_user` is unset or `root`.
 */
const mayLogInBySocket = (settings: PlannedMysqlAccount): boolean =>
  connectsToSocket(settings) && (settings.login_user ?? "root") === "root";

function causesLockout(settings: PlannedMysqlAccount, facts: UserFacts): boolean {
  const { password } = settings;
  if (facts.ownLogin === undefined) return false;
  if (settings.locked === true) return true;
  if (settings.require_tls === true && facts.user?.require_tls === false && !facts.usesTls) return true;
  if (isNewPlugin(settings, facts)) {
    const plugin = getDesiredPlugin(settings, facts);
    if (plugin?.endsWith("_socket")) return facts.ownLogin !== "socket" && !mayLogInBySocket(settings);
    return usesPassword(plugin) && password !== settings.login_password;
  }
  return (
    facts.ownLogin === "password" &&
    typeof password === "string" &&
    password !== settings.login_password &&
    hashPassword(getDesiredPlugin(settings, facts), password) !== facts.hash
  );
}

/** Returns the hash to send instead of the password, or undefined if the server has to hash the password itself. */
const getHashToSend = (plugin: string | undefined, password: string, facts: UserFacts): string | undefined =>
  facts.isMariadb && !facts.rejectsHashes ? hashPassword(plugin, password) : undefined;

/**
 * Checks whether the password could appear in the server's logs. MySQL redacts passwords, but MariaDB logs statements
 * verbatim.
 */
const mayLogPassword = (settings: PlannedMysqlAccount, facts: UserFacts): boolean =>
  facts.isMariadb &&
  typeof settings.password === "string" &&
  getHashToSend(getDesiredPlugin(settings, facts), settings.password, facts) === undefined;

function warnAboutPasswordLogging(settings: PlannedMysqlAccount, facts: UserFacts): readonly Diagnostic[] {
  if (!mayLogPassword(settings, facts)) return [];
  const cause = facts.rejectsHashes
    ? "The server rejects password hashes because strict_password_validation is enabled"
    : "Conn3x cannot compute the password hash for this authentication plugin";
  const detail = `${cause}, so a new password is sent in clear text. Conn3x turns off the general and slow query logs for its session if it has permission to do so, but the binary log and audit plugins may still record the password. To avoid this, use the plugin ed25519 or ${nativePlugin} with strict_password_validation = OFF.`;
  return [
    warningAt("password", "password-may-be-logged", "Password may appear in the server's logs", detail),
  ];
}

/**
 * SQL that turns off query logging for the session, so that passwords are not logged. It does nothing if the connected
 * account lacks the SUPER privilege. The BEGIN…END block only tests for that privilege, because the server resets
 * `sql_log_off` when the block ends.
 */
const disableQueryLogs = `DELIMITER //
BEGIN NOT ATOMIC DECLARE EXIT HANDLER FOR SQLEXCEPTION BEGIN END; SET SESSION sql_log_off = 1; SET @permitted = 1; END//
DELIMITER ;
EXECUTE IMMEDIATE IF(@permitted, 'SET SESSION sql_log_off = 1, slow_query_log = 0', 'DO 0');`;

const newAccountDefaults = { locked: false, require_tls: false, connection_limit: 0 };

function createOrAlter({
  desired: configured,
  facts,
  prior,
  changing,
}: ApplyRequest<AccountSettings, UserFacts>): readonly Operation[] {
  const desired = withRestoredLogin(configured, facts);
  const { user } = facts;
  const { password } = desired;
  const [name, plugin] = [quoteAccount(desired.name, desired), getDesiredPlugin(desired, facts)];
  const differing = findUnmetSettings(accountSettings, desired, user ?? newAccountDefaults);
  const limits = [
    ...(differing.includes("connection_limit") ? [`MAX_USER_CONNECTIONS ${desired.connection_limit}`] : []),
    ...(isMarked(facts) ? [buildMarkOption(facts, false)] : []),
  ];
  const clauses = [
    isNewPlugin(desired, facts) && buildIdentifiedClause(plugin, password, facts),
    differing.includes("require_tls") && `REQUIRE ${desired.require_tls ? "SSL" : "NONE"}`,
    limits.length > 0 && `WITH ${limits.join(" ")}`,
    differing.includes("locked") && `ACCOUNT ${desired.locked ? "LOCK" : "UNLOCK"}`,
  ].filter(Boolean);
  const statements =
    clauses.length === 0 ? [] : [`${user ? "ALTER" : "CREATE"} USER ${name} ${clauses.join(" ")};`];
  if (typeof password === "string" && !isNewPlugin(desired, facts)) {
    const hash = hashPassword(plugin, password);
    const isSet = hash !== undefined ? hash === facts.hash : isPasswordUnchanged(prior, changing);
    // Unlike ALTER USER, SET PASSWORD keeps the account's other authentication methods. It must run before the account
    // is unlocked.
    if (!isSet)
      statements.unshift(`SET PASSWORD FOR ${name} = ${buildPasswordExpression(plugin, password, facts)};`);
  }
  // A locked account would still match the logins from its host, and refuse them.
  for (const host of facts.formerHosts ?? [])
    statements.push(`DROP USER ${quoteAccount(desired.name, { host })};`);
  if (statements.length > 0 && mayLogPassword(desired, facts)) statements.unshift(disableQueryLogs);
  return executeSql(mysql, desired, `${user ? "alter" : "create"} the account`, statements);
}

function buildPasswordExpression(plugin: string | undefined, password: string, facts: UserFacts): string {
  if (!facts.isMariadb) return quoteLiteral(password);
  const hash = getHashToSend(plugin, password, facts);
  return hash === undefined ? `PASSWORD(${quoteLiteral(password)})` : quoteLiteral(hash);
}

function buildIdentifiedClause(
  plugin: string | undefined,
  password: string | null,
  facts: UserFacts,
): string {
  const method = plugin === undefined ? "" : ` WITH ${quoteIdentifier(plugin)}`;
  if (typeof password !== "string") return method && `IDENTIFIED${method}`;
  return `IDENTIFIED${method} ${facts.isMariadb ? "AS" : "BY"} ${buildPasswordExpression(plugin, password, facts)}`;
}
