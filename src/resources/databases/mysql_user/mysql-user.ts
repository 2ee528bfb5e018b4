/**
 * @module `conn3x_mysql_user`: an account of MySQL or MariaDB.
 *
 * Faults of its peers that it avoids: "changed" on every run with a plugin whose hash they cannot compute; a password for
 * MariaDB's root takes away its login by the socket, and one for the account in use locks the next run out; an account without
 * a password is created open to all; a password is silently ignored for an account that authenticates by the socket.
 *
 * Reported in ansible-collections/ansible.mysql#241, saltstack/salt#35353.
 */
import type { Diagnostic } from "../../../diagnostics/diagnostic.ts";
import type { Changing } from "../../../revision/decide.ts";
import type { Plain, PlainObject } from "../../../values/plain.ts";
import type { StepKind } from "../../framework/kind.ts";
import { observedSettings, unmetSettings } from "../../framework/observed-settings.ts";
import { guarded, lastingObstacle, obstacle, unknownNames, warningAt } from "../../framework/obstacles.ts";
import type { Operation } from "../../framework/operation.ts";
import { stringsOf } from "../../framework/plain-settings.ts";
import { execute } from "../shared/client.ts";
import { droppable } from "../shared/droppable.ts";
import { account, hostOfAccount, identifier, literal, mysql, parseAccount } from "../shared/mysql.ts";
import { isPasswordUnchanged } from "../shared/password.ts";
import { forgetOnOtherServer, idOnServer, lockOut } from "../shared/settings.ts";
import { connectsToSocket, type UserFacts, userFacts } from "./facts.ts";
import { hashPassword, nativePlugin } from "./password-hash.ts";
import { mysqlUserSchema as schema } from "./schema.ts";

const presentUser: StepKind<UserFacts, PlainObject | null> = {
  role: "step",
  name: "mysql_user",
  type: "conn3x_mysql_user",
  example: `step "wiki_user" {
  mysql_user {
    name             = "www-data"
    plugin           = "unix_socket"
    connection_limit = 50
  }
}`,
  schema,
  id: idOnServer(["name", "host"], (object) => `${object.name}@${hostOfAccount(object)}`),
  importForm: "NAME or NAME@HOST",
  imported: (identity) => parseAccount(identity.slice(1)),
  check: ({ name, state }) =>
    name === "" && (state ?? "present") === "present"
      ? [
          obstacle(
            "name",
            "anonymous-database-account",
            "Anonymous account",
            'An empty name matches every user. Give a name, or set state = "absent".',
          ),
        ]
      : [],
  facts: userFacts,
  isOurs: ({ user }) => user !== undefined,
  observe: ({ user = {} }, object) => observedSettings(schema, object, user),
  fingerprint: ({ hash = "" }) => hash,
  plan: forgetOnOtherServer(schema),
  keepsUnlessAsked: true,
  ...guarded<UserFacts>({
    noun: "account",
    obstacles,
    planCheck: warnings,
    operate,
    remove: (prior, { user }) =>
      execute(mysql, prior, "drop the account", user ? [`DROP USER ${account(prior.name, prior)};`] : []),
  }),
};

export const mysqlUserKind = droppable(presentUser, {
  text: "drops the account",
  obstacles: (_, { ownLogin }) => (ownLogin ? [lockOut] : []),
});

/** The plugin that the account is to have; undefined for MySQL's default, which depends on version and configuration. */
const pluginOf = (want: PlainObject, { user, isMariadb }: UserFacts): string | undefined =>
  stringsOf([want.plugin!, user?.plugin ?? null, isMariadb ? nativePlugin : null])[0];

const takesPassword = (plugin: string | undefined): boolean =>
  plugin === undefined || /_password$|^ed25519$|^parsec$/.test(plugin);

const isNewPlugin = (want: PlainObject, facts: UserFacts): boolean =>
  facts.user === undefined || pluginOf(want, facts) !== facts.user.plugin;

function obstacles(want: PlainObject, facts: UserFacts): readonly Diagnostic[] {
  const unknown = unknownNames(
    "plugin",
    "active plugin",
    isNewPlugin(want, facts) ? stringsOf([want.plugin!]) : [],
    facts.plugins,
  );
  if (unknown.length > 0) return unknown;
  if (typeof want.password === "string" && !takesPassword(pluginOf(want, facts))) {
    const detail = "The account's plugin takes no password. Set plugin to one that does, or remove password.";
    return [lastingObstacle("password", "password-ignored", "Password would be ignored", detail)];
  }
  if (opensToAll(want, facts)) {
    const detail =
      "Anybody could log in as it. Set password, a plugin that takes none (unix_socket, auth_socket), or locked = true.";
    return [
      lastingObstacle("password", "account-without-password", "Account would have no password", detail),
    ];
  }
  return locksOut(want, facts) ? [lockOut] : [];
}

function opensToAll(want: PlainObject, facts: UserFacts): boolean {
  if (want.password !== null || !takesPassword(pluginOf(want, facts))) return false;
  if (isNewPlugin(want, facts)) return (want.locked ?? facts.user?.locked) !== true;
  return facts.hash === "" && facts.user?.locked === true && want.locked === false;
}

/** A socket plugin accepts only the host's user with the account's name, which is the client's default, or root with `become`. */
const mayLogInBySocket = (want: PlainObject): boolean =>
  connectsToSocket(want) && (want.login_user ?? "root") === "root";

function locksOut(want: PlainObject, facts: UserFacts): boolean {
  const { password } = want;
  if (facts.ownLogin === undefined) return false;
  if (want.locked === true) return true;
  if (want.require_tls === true && facts.user?.require_tls === false && !facts.usesTls) return true;
  if (isNewPlugin(want, facts)) {
    const plugin = pluginOf(want, facts);
    if (plugin?.endsWith("_socket")) return facts.ownLogin !== "socket" && !mayLogInBySocket(want);
    return takesPassword(plugin) && password !== want.login_password;
  }
  return (
    facts.ownLogin === "password" &&
    typeof password === "string" &&
    password !== want.login_password &&
    hashPassword(pluginOf(want, facts), password) !== facts.hash
  );
}

/** Returns the hash to send instead of the password; undefined if the server has to hash the password. */
const hashToSend = (plugin: string | undefined, password: string, facts: UserFacts): string | undefined =>
  facts.isMariadb && !facts.rejectsHashes ? hashPassword(plugin, password) : undefined;

/** MySQL rewrites passwords in its logs. MariaDB logs statements as it receives them. */
const mayLogPassword = (want: PlainObject, facts: UserFacts): boolean =>
  facts.isMariadb &&
  typeof want.password === "string" &&
  hashToSend(pluginOf(want, facts), want.password, facts) === undefined;

function warnings(want: PlainObject, facts: UserFacts): readonly Diagnostic[] {
  if (!mayLogPassword(want, facts)) return [];
  const cause = facts.rejectsHashes
    ? "The server rejects hashes because of strict_password_validation"
    : "Conn3x cannot compute the hash for this plugin";
  const detail = `${cause}, so a new password is sent in clear text. The general and slow query logs are turned off for the session if the login has the privilege, but the binary log and audit plugins may record the password. To avoid this, use the plugin ed25519 or ${nativePlugin} with strict_password_validation = OFF.`;
  return [
    warningAt("password", "password-may-be-logged", "Password may appear in the server's logs", detail),
  ];
}

/**
 * Turns the query logs off if the login has the SUPER privilege; other logins must still be able to set passwords. The compound
 * statement only tests the privilege, because the server restores `sql_log_off` at its end.
 */
const disableQueryLogs = `DELIMITER //
BEGIN NOT ATOMIC DECLARE EXIT HANDLER FOR SQLEXCEPTION BEGIN END; SET SESSION sql_log_off = 1; SET @permitted = 1; END//
DELIMITER ;
EXECUTE IMMEDIATE IF(@permitted, 'SET SESSION sql_log_off = 1, slow_query_log = 0', 'DO 0');`;

const newUser: PlainObject = { locked: false, require_tls: false, connection_limit: 0 };

function operate(
  want: PlainObject,
  facts: UserFacts,
  prior?: PlainObject,
  changing?: Changing,
): readonly Operation[] {
  const { user } = facts;
  const { password } = want;
  const [name, plugin] = [account(want.name, want), pluginOf(want, facts)];
  const differing = unmetSettings(schema, want, user ?? newUser);
  const clauses = [
    isNewPlugin(want, facts) && identified(plugin, password, facts),
    differing.includes("require_tls") && `REQUIRE ${want.require_tls ? "SSL" : "NONE"}`,
    differing.includes("connection_limit") && `WITH MAX_USER_CONNECTIONS ${want.connection_limit}`,
    differing.includes("locked") && `ACCOUNT ${want.locked ? "LOCK" : "UNLOCK"}`,
  ].filter(Boolean);
  const statements =
    clauses.length === 0 ? [] : [`${user ? "ALTER" : "CREATE"} USER ${name} ${clauses.join(" ")};`];
  if (typeof password === "string" && !isNewPlugin(want, facts)) {
    const hash = hashPassword(plugin, password);
    const isSet = hash !== undefined ? hash === facts.hash : isPasswordUnchanged(prior, changing);
    // Unlike ALTER USER, this keeps the account's other ways to authenticate. It comes before any unlocking.
    if (!isSet) statements.unshift(`SET PASSWORD FOR ${name} = ${secret(plugin, password, facts)};`);
  }
  if (statements.length > 0 && mayLogPassword(want, facts)) statements.unshift(disableQueryLogs);
  return execute(mysql, want, `${user ? "alter" : "create"} the account`, statements);
}

function secret(plugin: string | undefined, password: string, facts: UserFacts): string {
  if (!facts.isMariadb) return literal(password);
  const hash = hashToSend(plugin, password, facts);
  return hash === undefined ? `PASSWORD(${literal(password)})` : literal(hash);
}

function identified(plugin: string | undefined, password: Plain | undefined, facts: UserFacts): string {
  const method = plugin === undefined ? "" : ` WITH ${identifier(plugin)}`;
  if (typeof password !== "string") return method && `IDENTIFIED${method}`;
  return `IDENTIFIED${method} ${facts.isMariadb ? "AS" : "BY"} ${secret(plugin, password, facts)}`;
}
