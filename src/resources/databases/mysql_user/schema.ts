/**
 * @module Settings of `conn3x_mysql_user`.
 */

import { bool, number, onRemoveUnused, string } from "../../framework/index.ts";
import { droppableState } from "../shared/dropping.ts";
import { accountHost, badMysqlName, mysqlLogin } from "../shared/mysql.ts";
import { passwordSettings } from "../shared/password.ts";
import { badCount, badName, keptUnlessSet } from "../shared/settings.ts";

export type AccountSettings = typeof accountSettings;

export const accountSettings = {
  name: string({
    required: true,
    identity: true,
    description: "Its user name. Empty for an anonymous account, which can only be `absent`.",
    check: (name) => (name === "" ? undefined : badMysqlName(128)(name)),
  }),
  host: accountHost,
  ...passwordSettings(
    "Its password. MariaDB receives only its hash if the plugin is `mysql_native_password` or `ed25519` and no validation plugin requires the password; otherwise the plan warns that the server may log it.",
  ),
  plugin: string({
    ...keptUnlessSet,
    description:
      "How it authenticates: `caching_sha2_password`, `unix_socket`, `ed25519`, …. Default for a new one: the server's.",
    check: badName(64),
  }),
  locked: bool({ ...keptUnlessSet, description: "Whether it is refused at login." }),
  require_tls: bool({ ...keptUnlessSet, description: "Whether it must connect with TLS." }),
  connection_limit: number({
    ...keptUnlessSet,
    description: "Most connections at a time; 0 for the server's limit.",
    check: badCount(0),
  }),
  state: droppableState("the account of this `name` and `host` is dropped."),
  ...mysqlLogin,
  on_remove: onRemoveUnused("the account is dropped"),
};
