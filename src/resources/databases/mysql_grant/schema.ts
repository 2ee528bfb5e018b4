/**
 * @module Settings of `conn3x_mysql_grant`.
 */
import { onRemove, string } from "../../framework/index.ts";
import { accountHost, badMysqlName, mysqlLogin } from "../shared/mysql.ts";
import { privilegeSettings } from "../shared/privileges.ts";

export type GrantSettings = typeof grantSettings;

export const grantSettings = {
  user: string({
    required: true,
    identity: true,
    description: "User name of the account.",
    check: badMysqlName(128),
  }),
  host: accountHost,
  database: string({
    required: true,
    identity: true,
    description:
      "The database, or `*` for the whole server. Without `table` it is a pattern, as in GRANT: `_` and `%` are wildcards unless a backslash precedes them.",
    check: badMysqlName(64),
  }),
  table: string({
    optional: true,
    identity: true,
    default: "*",
    description: "One table. Default `*`: all of the database.",
    check: badMysqlName(64),
  }),
  ...privilegeSettings,
  privileges: { ...privilegeSettings.privileges, inheritsHostValue: true } as const,
  ...mysqlLogin,
  on_remove: onRemove,
};
