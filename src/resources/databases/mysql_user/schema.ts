/**
 * @module Settings of `conn3x_mysql_user`.
 */

import { bool, number, onRemoveKeepByDefault, string } from "../../framework/index.ts";
import { droppableState } from "../shared/drop-hooks.ts";
import { accountHost, mysqlLogin, mysqlNameValidator } from "../shared/mysql.ts";
import { passwordSettings } from "../shared/password.ts";
import { integerValidator, nameValidator, serverDefaultFlags } from "../shared/settings.ts";

export type AccountSettings = typeof accountSettings;

export const accountSettings = {
  name: string({
    required: true,
    identity: true,
    description:
      "The user name of the account. An empty name refers to an anonymous account, and is only allowed if `state` is `absent`.",
    check: (name) => (name === "" ? undefined : mysqlNameValidator(128)(name)),
  }),
  host: accountHost,
  ...passwordSettings("The password of the account."),
  plugin: string({
    ...serverDefaultFlags,
    description:
      "The authentication plugin, such as `caching_sha2_password`, `unix_socket` or `ed25519`. If omitted, a new account uses the server's default plugin.",
    check: nameValidator(64),
  }),
  locked: bool({
    ...serverDefaultFlags,
    description: "Whether the account is locked, which prevents it from logging in.",
  }),
  require_tls: bool({ ...serverDefaultFlags, description: "Whether the account must connect with TLS." }),
  connection_limit: number({
    ...serverDefaultFlags,
    description:
      "The maximum number of simultaneous connections for the account. Use 0 to apply the server's limit.",
    check: integerValidator(0),
  }),
  state: droppableState("the account with this `name` and `host` is dropped."),
  ...mysqlLogin,
  on_remove: {
    ...onRemoveKeepByDefault("the account is dropped"),
    description:
      "The effect of removing the step. By default, the account stays, and is locked if Conn3x created it and does not connect with it. Open sessions continue. With `keep`, the host is not changed. With `delete`, the account is dropped.",
  },
};
