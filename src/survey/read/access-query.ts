/** @module Reads the accounts, sudo rules, sshd settings and database superusers of a host, without its packages and files. */
import { raw, script } from "../../host/shell/script.ts";
import { buildAccountsScript, parseAccounts } from "../../resources/framework/accounts/account-database.ts";
import { sshdSettingsLibrary } from "../../resources/index.ts";
import accessLibrary from "./access.sh";
import { buildSuperusersScript } from "./databases.ts";
import type { QueryRunner } from "./run-query.ts";
import systemLibrary from "./system.sh";
import { notRootError, type SystemFacts } from "./system-query.ts";

/**
 * The accounts, and the whole response. A file's section is named after its path, and these are the other sections:
 *
 * - `present`: the files that configure another source of access
 * - `sshd`, `sshd-files`, `sshd-command`: the effective settings for root, each configuration file, and each command line
 * - `sudo NAME`: the output of `sudo -l` for an account
 */
export type AccessFacts = Pick<SystemFacts, "accounts" | "sections">;

/**
 * @param readsPrivileges whether to run sudo for each account, and to query the databases
 * @throws HostError if the request fails, or the effective user is not root
 */
export const readAccessFacts = (
  run: QueryRunner,
  host: string,
  readsPrivileges: boolean,
): Promise<AccessFacts> =>
  run(
    "read the accounts and their privileges",
    [
      ...[sshdSettingsLibrary, systemLibrary, accessLibrary].map((library) => raw(library)),
      buildAccountsScript([], []),
      script`if [ "$(id -u)" = 0 ]; then
c3x_print_access
${readsPrivileges ? script`c3x_print_sudo_rules; ${buildSuperusersScript()}` : raw("")}
fi`,
    ],
    (sections) => {
      if (!sections.has("root")) throw notRootError(host);
      return { accounts: parseAccounts(sections), sections };
    },
  );
