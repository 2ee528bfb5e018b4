/**
 * @module Settings of `conn3x_mysql_grant`.
 */
import { onRemove, string } from "../../framework/index.ts";
import { accountHost, mysqlLogin, mysqlNameValidator } from "../shared/mysql.ts";
import { privilegeSettings } from "../shared/privileges.ts";

export type GrantSettings = typeof grantSettings;

export const grantSettings = {
  user: string({
    required: true,
    identity: true,
    description: "The user name of the account that receives the privileges.",
    check: mysqlNameValidator(128),
  }),
  host: accountHost,
  database: string({
    required: true,
    identity: true,
    description:
      "The name of the database, or `*` for the whole server. An `_` matches only itself. However, if `table` is omitted and the name contains `%` or a backslash, it is a pattern as in `GRANT`, where `_` and `%` are wildcards unless they are escaped.",
    check: mysqlNameValidator(64),
  }),
  table: string({
    optional: true,
    identity: true,
    default: "*",
    description: "The name of the table. Defaults to `*`, which grants the privileges on the whole database.",
    check: mysqlNameValidator(64),
  }),
  ...privilegeSettings,
  privileges: { ...privilegeSettings.privileges, inheritsHostValue: true } as const,
  ...mysqlLogin,
  on_remove: {
    ...onRemove,
    description:
      "The effect of removing the step: `delete` or `keep`. By default, the privileges are revoked, even if they were adopted. A destroy keeps adopted privileges.",
  },
};
