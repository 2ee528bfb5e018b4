/**
 * @module Reads accounts from `mysql.user`.
 */

import { definiteValue, knownSettings, type Planned, type Stored } from "../../framework/index.ts";
import { defineSqlQuery } from "../shared/client.ts";
import {
  getAccountHost,
  groupRowsByTag,
  mysql,
  parseColumns,
  quoteLiteral,
  selectByDialect,
} from "../shared/mysql.ts";
import { loginSettingNames } from "../shared/settings.ts";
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
}

const globalPriv = "(SELECT Priv FROM mysql.global_priv p WHERE p.User = u.User AND p.Host = u.Host)";

const columns = [
  "plugin",
  "HEX(authentication_string)",
  selectByDialect({
    mysql: "account_locked = 'Y'",
    mariadb: `JSON_CONTAINS(${globalPriv}, 'true', '$.account_locked')`,
  }),
  "ssl_type <> ''",
  "max_user_connections",
  "HEX(CURRENT_USER()) = HEX(CONCAT(User, '@', Host))",
  // A MariaDB account can have several authentication methods.
  selectByDialect({ mysql: "0", mariadb: `LOCATE('unix_socket', ${globalPriv}) > 0` }),
  "max_connections",
];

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
  each: (subject: MysqlUserQueryKey) =>
    `SELECT ${columns.join(", ")} FROM mysql.user u WHERE User = ${quoteLiteral(subject.name)} AND Host = ${quoteLiteral(getAccountHost(subject))};`,
  parse([row], server, subject): UserFacts {
    if (row === undefined) return server;
    const [plugin = "", hash = "", locked, tls, limit, isCurrent, hasSocket, hourlyLimit] = parseColumns(row);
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
