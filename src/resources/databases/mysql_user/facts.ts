/**
 * @module Reads accounts from `mysql.user`.
 */

import { definiteValue, knownSettings, type Planned, type Stored } from "../../framework/index.ts";
import { defineSqlQuery } from "../shared/client.ts";
import { getAccountHost, groupRowsByTag, mysql, quoteLiteral, selectByDialect } from "../shared/mysql.ts";
import { loginSettingNames } from "../shared/settings.ts";
import { markedCondition } from "./removal-mark.ts";
import type { AccountSettings } from "./schema.ts";

export interface UserFacts {
  readonly isMariadb: boolean;
  /** The active authentication plugins. */
  readonly plugins: readonly string[];
  /** Whether the server rejects pre-hashed passwords, because a password validation plugin needs the plain text. */
  readonly rejectsHashes: boolean;
  /** Whether Conn3x is connected to the MySQL server over TLS. */
  readonly usesTls: boolean;
  /** The account's current settings, or undefined if the account does not exist. */
  readonly user?: {
    readonly plugin: string;
    readonly locked: boolean;
    readonly require_tls: boolean;
    readonly connection_limit: number;
  };
  /** The account's MAX_CONNECTIONS_PER_HOUR, which can hold the mark of a removal. */
  readonly hourlyLimit?: number;
  /** The account's password hash, from the column `authentication_string`. */
  readonly hash?: string;
  /**
   * How Conn3x authenticated to the MySQL server. It is only set if the step manages the very account that Conn3x
   * connects with, and is used to prevent a lockout.
   */
  readonly ownLogin?: "password" | "socket";
  /**
   * The hosts of the accounts with the same name that a removal has locked, and that are the definer of nothing. It is
   * only read if the account does not exist.
   */
  readonly formerHosts?: readonly string[];
}

const globalPriv = "(SELECT Priv FROM mysql.global_priv p WHERE p.User = u.User AND p.Host = u.Host)";

const isLocked = selectByDialect({
  mysql: "account_locked = 'Y'",
  mariadb: `JSON_CONTAINS(${globalPriv}, 'true', '$.account_locked')`,
});

const columns = [
  "plugin",
  "HEX(authentication_string)",
  isLocked,
  "ssl_type <> ''",
  "max_user_connections",
  "HEX(CURRENT_USER()) = HEX(CONCAT(User, '@', Host))",
  // A MariaDB account can have several authentication methods.
  selectByDialect({ mysql: "0", mariadb: `LOCATE('unix_socket', ${globalPriv}) > 0` }),
  "max_connections",
];

/** `information_schema` omits the objects on which the login has no privilege. */
const seesAllDefiners = `EXISTS (SELECT 1 FROM mysql.user me WHERE HEX(CURRENT_USER()) = HEX(CONCAT(me.User, '@', me.Host))
AND me.Select_priv = 'Y' AND me.Trigger_priv = 'Y' AND me.Event_priv = 'Y')`;

const isDefiner = ["VIEWS", "TRIGGERS", "ROUTINES", "EVENTS"]
  .map(
    (table) =>
      `EXISTS (SELECT 1 FROM information_schema.${table} WHERE HEX(DEFINER) = HEX(CONCAT(u.User, '@', u.Host)))`,
  )
  .join(" OR ");

/** The definers are in the select list, so that the server scans its objects only if it has a marked account. */
function buildQuery(subject: MysqlUserQueryKey): string {
  const name = quoteLiteral(subject.name);
  const isOwn = `User = ${name} AND Host = ${quoteLiteral(getAccountHost(subject))}`;
  return `SELECT 'account', ${columns.join(", ")} FROM mysql.user u WHERE ${isOwn};
SELECT 'former', Host, ${seesAllDefiners} AND NOT (${isDefiner}) FROM mysql.user u
WHERE User = ${name} AND ${markedCondition} AND ${isLocked} AND NOT EXISTS (SELECT 1 FROM mysql.user WHERE ${isOwn});`;
}

/**
 * Checks whether the client connects through a Unix socket. This includes connections to `localhost` without a port.
 */
export const connectsToSocket = ({
  login_host: host,
  login_port: port,
}: Pick<Planned<AccountSettings>, "login_host" | "login_port">): boolean =>
  definiteValue(host)?.startsWith("/") || ((host ?? "localhost") === "localhost" && port === null);

const querySettings = ["name", "host", ...loginSettingNames] as const;

export type MysqlUserQueryKey = Pick<Stored<AccountSettings>, (typeof querySettings)[number]>;

export const userFacts = defineSqlQuery(mysql, {
  subject: (settings: Planned<AccountSettings>) => knownSettings(settings, querySettings),
  common: `SELECT 'dialect', ${selectByDialect({ mysql: "'mysql'", mariadb: "'mariadb'" })};
SELECT 'plugin', PLUGIN_NAME FROM information_schema.PLUGINS WHERE PLUGIN_TYPE = 'AUTHENTICATION' AND PLUGIN_STATUS = 'ACTIVE';
SELECT 'validation', PLUGIN_NAME FROM information_schema.PLUGINS WHERE PLUGIN_TYPE = 'PASSWORD VALIDATION' AND PLUGIN_STATUS = 'ACTIVE' AND ${selectByDialect({ mysql: "0", mariadb: "@@strict_password_validation" })};
SHOW SESSION STATUS LIKE 'Ssl_cipher';`,
  parseCommon(rows) {
    const tagged = groupRowsByTag(rows);
    return {
      isMariadb: tagged("dialect").flat().includes("mariadb"),
      plugins: tagged("plugin").flat(),
      rejectsHashes: tagged("validation").length > 0,
      usesTls: tagged("Ssl_cipher").flat().some(Boolean),
    };
  },
  each: buildQuery,
  parse(rows, server, subject): UserFacts {
    const tagged = groupRowsByTag(rows);
    const [row] = tagged("account");
    const formerHosts = tagged("former").flatMap(([host = "", isUnused]) => (isUnused === "1" ? [host] : []));
    if (row === undefined) return { ...server, formerHosts };
    const [plugin = "", hash = "", locked, tls, limit, isCurrent, hasSocket, hourlyLimit] = row;
    const isBySocket = hasSocket === "1" && connectsToSocket(subject);
    return {
      ...server,
      user: { plugin, locked: locked === "1", require_tls: tls === "1", connection_limit: Number(limit) },
      hourlyLimit: Number(hourlyLimit),
      hash: Buffer.from(hash, "hex").toString("latin1"),
      ...(isCurrent === "1" && { ownLogin: isBySocket ? "socket" : "password" }),
    };
  },
});
