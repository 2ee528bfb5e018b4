/** @module Sends the first query of a survey, which reads everything that is not a file. */
import { raw, script } from "../../host/shell/script.ts";
import { HostError } from "../../host/ssh/index.ts";
import {
  type AccountDatabase,
  buildAccountsScript,
  parseAccounts,
} from "../../resources/framework/accounts/account-database.ts";
import type { Sections } from "../../resources/framework/query-output-sections.ts";
import { sshdSettingsLibrary } from "../../resources/index.ts";
import type { Survey, SurveyScope } from "../survey.ts";
import { buildSuperusersScript } from "./databases.ts";
import { buildFirewallScript } from "./firewall.ts";
import packagesLibrary from "./packages.sh";
import { parsePackages } from "./packages.ts";
import type { QueryRunner } from "./run-query.ts";
import { buildPruneTests } from "./scope.ts";
import systemLibrary from "./system.sh";

export interface SystemFacts extends Pick<Survey, "packageManager" | "packages"> {
  readonly accounts: AccountDatabase;
  /** The whole response, with the sections that `c3x_print_system` prints. */
  readonly sections: Sections;
}

export const notRootError = (host: string): HostError =>
  new HostError(
    "become_refused",
    host,
    `Only root can survey ${host}`,
    "Set become = true, or log in as root.",
  );

/** @throws HostError if the request fails, the effective user is not root, or the package manager is not supported */
export const readSystem = (run: QueryRunner, host: string, scope: SurveyScope): Promise<SystemFacts> =>
  run(
    "read the packages, accounts, units and firewall",
    [
      raw(packagesLibrary),
      raw(sshdSettingsLibrary),
      raw(systemLibrary),
      buildAccountsScript([], []),
      script`if [ "$(id -u)" = 0 ]; then
c3x_print_system
c3x_section setid; c3x_print_setid_files ${buildPruneTests(scope)}
${buildSuperusersScript()}
c3x_section firewall; (${buildFirewallScript()})
fi`,
    ],
    (sections) => {
      const packageManager = sections.get("manager");
      if (packageManager === undefined) throw notRootError(host);
      if (packageManager !== "dpkg" && packageManager !== "rpm" && packageManager !== "apk")
        throw new HostError(
          "invalid_response",
          host,
          `${host} has no dpkg, rpm or apk database`,
          "Use -limit to leave out this host.",
        );
      return {
        packageManager,
        packages: parsePackages(sections, packageManager),
        accounts: parseAccounts(sections),
        sections,
      };
    },
  );
