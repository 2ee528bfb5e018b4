/** @module Checks whether a step starts or enables a firewall service whose stored rules block the login. */

import {
  buildSectionsScript,
  closesLogin,
  containsKey,
  type Diagnostic,
  findServicesByUnit,
  lockoutWarning,
  mayBlockPort,
  networkServices,
  type PlanContext,
  type Probe,
  parseConnection,
  parseSections,
  pathKey,
  persistentErrorAt,
  printStoredRules,
  script,
} from "../../framework/index.ts";
import type { ServiceFacts } from "./init-system.ts";
import type { DesiredServiceState } from "./operations.ts";

type StartSettings = Pick<DesiredServiceState, "name" | "running" | "enabled" | "rollback_timeout">;

/** The name of an empty section that distinguishes the response from those of other queries. */
export const storedRulesSection = "stored firewall rules";

const findStartingSetting = ({ running, enabled }: StartSettings, facts: ServiceFacts) =>
  (running === true && !facts.running && "running") || (enabled === true && !facts.enabled && "enabled");

/** Returns the query for the stored rules, or undefined unless the settings start or enable a firewall service. */
export function queryStoredRules(settings: StartSettings, facts: ServiceFacts): Probe | undefined {
  const files = findServicesByUnit(settings.name).flatMap(({ rulesets = [] }) => rulesets);
  if (files.length === 0 || facts.user || !findStartingSetting(settings, facts)) return undefined;
  const printRules = script`c3x_section ${storedRulesSection}
${printStoredRules(files)}`;
  return { type: "script", hidesResponse: true, script: buildSectionsScript(printRules) };
}

/** Parses the response to {@link queryStoredRules}. */
export function parseStoredRules(stdout: Buffer): NonNullable<ServiceFacts["storedRules"]> {
  const sections = parseSections(stdout);
  const paths = networkServices.flatMap(({ rulesets = [] }) => rulesets);
  return { files: paths.map((path) => [path, sections.lines(path)]), connection: parseConnection(sections) };
}

/**
 * Reports each file whose rules block the login. A doubt matters only if no rollback follows. If a step writes the file, its
 * guard checks the new rules instead.
 */
export function checkStoredRules(
  planned: StartSettings,
  facts: ServiceFacts,
  { login, plannedClaims }: PlanContext,
): readonly Diagnostic[] {
  const setting = findStartingSetting(planned, facts);
  if (!setting || login === undefined) return [];
  const isWritten = (path: string) =>
    plannedClaims?.("path").some(({ key, edit }) => edit !== undefined && containsKey(pathKey(path), key));
  const { files = [], connection } = facts.storedRules ?? {};
  const port = connection?.serverPort ?? login.port;
  const hasRollback = setting === "running" && planned.rollback_timeout !== 0;
  return files.flatMap(([path, rules]) => {
    if (isWritten(path) || !(hasRollback ? closesLogin(path, rules, connection) : mayBlockPort(rules, port)))
      return [];
    const problem = `The service loads the firewall rules in ${path}, which do not ${hasRollback ? "" : "clearly "}accept connections to port ${port}. Conn3x uses that port`;
    return hasRollback
      ? persistentErrorAt(
          setting,
          "guarded-file-rejected",
          "Invalid system configuration",
          `${problem}, so the start would be rolled back. Accept the port in that file, or set rollback_timeout = 0.`,
        )
      : lockoutWarning(
          setting,
          `${problem}, and cannot roll this change back. Check the rules before you apply.`,
        );
  });
}
