/** @module Warns before a step starts a firewall service whose stored rules may block the login. */

import {
  buildSectionsScript,
  containsKey,
  type Diagnostic,
  lockoutWarning,
  mayBlockPort,
  type PlanContext,
  type Probe,
  parseSections,
  pathKey,
  script,
  storedRulesFiles,
} from "../../framework/index.ts";
import type { ServiceFacts } from "./init-system.ts";
import type { DesiredServiceState } from "./operations.ts";

type StartSettings = Pick<DesiredServiceState, "name" | "running" | "enabled">;

/** The name of an empty section that distinguishes the response from those of other queries. */
export const storedRulesSection = "stored firewall rules";

const findStartingSetting = ({ running, enabled }: StartSettings, facts: ServiceFacts) =>
  (running === true && !facts.running && "running") || (enabled === true && !facts.enabled && "enabled");

/** Returns the query for the stored rules, or undefined unless the settings start or enable a firewall service. */
export function queryStoredRules(settings: StartSettings, facts: ServiceFacts): Probe | undefined {
  const service = settings.name.replace(/\.service$/, "");
  const files = [...storedRulesFiles].flatMap(([path, services]) => (services.includes(service) ? path : []));
  if (files.length === 0 || facts.user || !findStartingSetting(settings, facts)) return undefined;
  const printRules = script`c3x_section ${storedRulesSection}
for c3x_path in ${files}; do c3x_section "$c3x_path"; grep -Ev '^[[:space:]]*#' "$c3x_path" 2>/dev/null || :; done`;
  return { type: "script", hidesResponse: true, script: buildSectionsScript(printRules) };
}

/** Parses the response to {@link queryStoredRules}. */
export function parseStoredRules(stdout: Buffer): NonNullable<ServiceFacts["storedRules"]> {
  const sections = parseSections(stdout);
  return new Map([...storedRulesFiles.keys()].map((path) => [path, sections.lines(path)]));
}

/** Returns a warning for each file whose rules may block the login. If a step writes the file, its guard checks the new rules instead. */
export function warnOfStoredRules(
  planned: StartSettings,
  facts: ServiceFacts,
  { login, plannedClaims }: PlanContext,
): readonly Diagnostic[] {
  const setting = findStartingSetting(planned, facts);
  if (!setting || login === undefined) return [];
  const isWritten = (path: string) =>
    plannedClaims?.("path").some(({ key, edit }) => edit !== undefined && containsKey(pathKey(path), key));
  return [...(facts.storedRules ?? [])]
    .filter(([path, rules]) => mayBlockPort(rules, login.port) && !isWritten(path))
    .map(([path]) =>
      lockoutWarning(
        setting,
        `The service loads the firewall rules in ${path}, which do not clearly accept connections to port ${login.port}. Conn3x uses that port, and cannot roll this change back. Check the rules before you apply.`,
      ),
    );
}
