/**
 * @module `conn3x_capabilities`: the capabilities of a program.
 *
 * Faults of its peers that it avoids: each run reports a change, because libcap prints another spelling than it was given
 * (ansible/ansible#18911, ansible-collections/community.general#4067); several cannot be set at once, and one that somebody added
 * goes unseen (ansible/ansible#47156); a link such as `/usr/bin/python3` is an error.
 */

import type { Diagnostic } from "../../../diagnostics/diagnostic.ts";
import { script } from "../../../host/shell/script.ts";
import type { PlainObject } from "../../../values/plain.ts";
import { goToHolder } from "../../framework/directories/enter.ts";
import type { StepKind } from "../../framework/kind.ts";
import { asRefusal, cannotRead, obstacle } from "../../framework/obstacles.ts";
import type { Operation } from "../../framework/operation.ts";
import { importPath, pathId, setting } from "../../framework/paths/settings.ts";
import { stringsOf } from "../../framework/plain-settings.ts";
import { missingProgram } from "../../framework/programs.ts";
import type { Found } from "../../framework/reading.ts";
import { sameSet } from "../../framework/string-sets.ts";
import { type CapabilityFacts, capabilityFacts } from "./facts.ts";
import { capabilitiesSchema } from "./schema.ts";
import { fullName, sortedFlags } from "./text.ts";

const namesOf = ({ capabilities }: PlainObject): readonly string[] => stringsOf(capabilities).map(fullName);
const flagsOf = (object: PlainObject): string => sortedFlags(setting(object, "flags") ?? "ep");

export const capabilitiesKind: StepKind<CapabilityFacts> = {
  role: "step",
  name: "capabilities",
  type: "conn3x_capabilities",
  example: `step "low_ports" {
  capabilities {
    path         = "/usr/local/bin/caddy"
    capabilities = ["cap_net_bind_service"]
  }
}`,
  schema: capabilitiesSchema,
  id: pathId,
  title: ({ path }) => `of ${path}`,
  imported: importPath,
  facts: capabilityFacts,
  isOurs: ({ sets }, { capabilities }) =>
    sets.size > 0 || (Array.isArray(capabilities) && capabilities.length === 0),
  observe: (facts, object) => ({ ...object, ...differences(facts, object) }),
  planCheck(object, found) {
    const problem = found.state === "present" && problemOf(object, found.facts);
    return problem ? [problem] : [];
  },
  asFound: ["capabilities", "flags"],
  exclusive: pathId.of,
  operate: operateCapabilities,
  remove: (prior, found) =>
    namesOf(prior).length === 0 ? [] : operateCapabilities({ ...prior, capabilities: [] }, found),
};

/** The settings that the file has otherwise. */
function differences({ sets }: CapabilityFacts, object: PlainObject): PlainObject {
  const flags = [...sets.values()].find((one) => one !== flagsOf(object));
  const names = [...sets.keys()];
  return { ...(!sameSet(names, namesOf(object)) && { capabilities: names }), ...(flags && { flags }) };
}

function problemOf(want: PlainObject, { isFile, hasTools }: CapabilityFacts): Diagnostic | undefined {
  if (!hasTools)
    return missingProgram(
      "path",
      "setcap",
      "the package libcap2-bin (Debian), libcap-progs (SUSE) or libcap",
    );
  if (isFile || namesOf(want).length === 0) return undefined;
  return obstacle(
    "path",
    "file-not-found",
    "No such file",
    `The host has no regular file ${want.path}. Make it in an earlier step.`,
  );
}

function operateCapabilities(want: PlainObject, found: Found<CapabilityFacts>): readonly Operation[] {
  const path = String(want.path);
  if (found.state !== "present") return [cannotRead(path, found)];
  const problem = problemOf(want, found.facts);
  if (problem !== undefined) return [asRefusal(problem)];
  if (Object.keys(differences(found.facts, want)).length === 0) return [];
  const names = namesOf(want);
  // Writing to a file takes its capabilities away, and the next apply would give them to whatever was written.
  const grant = script`# shellcheck disable=SC2046 # Each field of the output is an argument.
set -- $(c3x_stat "$c3x_f_uid_mode" "./$c3x_name")
# shellcheck disable=SC2015 # A failure of any of the conditions is an error.
[ -z "$c3x_shared" ] && c3x_is_trusted "$1" && [ $((0x$2 & 0x12)) -eq 0 ] ||
  c3x_refuse 'can be changed or replaced by others than root, who would get the capabilities for any program. Give it and its directories to root, or use AmbientCapabilities of its systemd unit.'
setcap ${`${names.join(",")}=${flagsOf(want)}`} "./$c3x_name"`;
  const change = script`${goToHolder(path, true)}
${names.length === 0 ? script`setcap -r "./$c3x_name"` : grant}`;
  return [{ do: "script", script: change, purpose: `set the capabilities of ${path}`, own: false }];
}
