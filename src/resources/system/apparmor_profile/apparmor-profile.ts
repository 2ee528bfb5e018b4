/**
 * @module `conn3x_apparmor_profile`: a policy file of AppArmor, and the mode of its profiles.
 *
 * Faults of doing this with files and commands that it avoids:
 * - A policy that does not parse replaces one that does, and the program runs unconfined after the next boot.
 * - `aa-complain` edits the file, which then differs from its template or its package.
 * - A profile stays loaded after it was renamed or its file removed.
 *
 * Reported in roddhjav/apparmor.d#677, konstruktoid/ansible-collection-hardening#77.
 */

import type { Diagnostic } from "../../../diagnostics/diagnostic.ts";
import { didYouMean } from "../../../diagnostics/nearest.ts";
import { lines, script } from "../../../host/shell/script.ts";
import type { PlainObject } from "../../../values/plain.ts";
import type { StepKind } from "../../framework/kind.ts";
import { importName, nameId } from "../../framework/name-id.ts";
import { lastingIfMisspelled, obstacle } from "../../framework/obstacles.ts";
import type { Operation } from "../../framework/operation.ts";
import { setting } from "../../framework/paths/settings.ts";
import { missingProgram } from "../../framework/programs.ts";
import { systemFile } from "../../framework/system/config-files.ts";
import { converging, quickScript, slowScript } from "../../framework/system/converge.ts";
import { isTheirs, observeViews, wantedOf } from "../../framework/system/observe.ts";
import { textOf, withheldText } from "../../framework/text/text-file.ts";
import { removeText, writeText } from "../../framework/text/write.ts";
import { type ApparmorFacts, apparmorFacts, linkDirectories, policyDirectory, securityfs } from "./facts.ts";
import { declaredProfiles } from "./profiles.ts";
import { apparmorProfileSchema } from "./schema.ts";

const pathOf = ({ name }: PlainObject): string => `${policyDirectory}/${String(name)}`;

export const apparmorProfileKind: StepKind<ApparmorFacts> = {
  role: "step",
  name: "apparmor_profile",
  type: "conn3x_apparmor_profile",
  example: `step "confine" {
  apparmor_profile {
    name    = "usr.local.bin.report"
    content = <<-EOT
      include <tunables/global>
      profile report /usr/local/bin/report {
        include <abstractions/base>
        /var/log/web/** r,
      }
    EOT
  }
}`,
  id: nameId,
  imported: importName,
  facts: apparmorFacts,
  isOurs: ({ file }) => file.content !== undefined,
  observe: (facts, object) =>
    observeViews(
      apparmorProfileSchema,
      object,
      {
        mode: facts.linked,
        content:
          object.content === null
            ? undefined
            : (withheldText(facts.file, object.content) ?? textOf(facts.file)),
      },
      ...(object.live === false ? [] : liveModes(facts)).map((mode) => ({ mode })),
    ),
  exclusive: pathOf,
  ...converging({
    noun: "AppArmor profile",
    schema: apparmorProfileSchema,
    obstacle: findObstacle,
    operate,
    remove,
  }),
};

/** Of each profile of the file. One that is loaded as `kill` or `unconfined` because it says so is in force. */
const liveModes = ({ file, loaded }: ApparmorFacts): readonly string[] =>
  declaredProfiles(textOf(file)).map(({ name, mode }) => {
    const live = loaded?.get(name) ?? "disabled";
    return live === mode && live !== "complain" ? "enforce" : live;
  });

function findObstacle(want: PlainObject, facts: ApparmorFacts): Diagnostic | undefined {
  if (!facts.hasParser) return missingProgram("name", "apparmor_parser", "apparmor");
  if (want.content === null && facts.file.content === undefined) {
    const hint = didYouMean(String(want.name), facts.names);
    const detail = `The host has no ${pathOf(want)}.${hint} Set content to create it.`;
    return lastingIfMisspelled(
      hint !== "",
      obstacle("name", "unknown-apparmor-profile", "No such AppArmor profile", detail),
    );
  }
  if (facts.loaded === undefined && want.live !== false && want.mode !== "disabled")
    return obstacle(
      "name",
      "apparmor-disabled",
      "AppArmor is not enabled",
      "The running kernel cannot load profiles. To write the files only, set live = false.",
    );
  const complains = declaredProfiles(setting(want, "content") ?? textOf(facts.file)).some(
    ({ mode }) => mode === "complain",
  );
  if (!complains || isTheirs(want, "mode") || (want.mode ?? "enforce") !== "enforce") return undefined;
  return obstacle(
    "mode",
    "apparmor-profile-not-enforceable",
    "Profile cannot be enforced",
    'Its policy has the flag complain. Remove that, or set mode = "complain".',
  );
}

function operate(want: PlainObject, facts: ApparmorFacts, prior?: PlainObject): readonly Operation[] {
  const mode = setting(wantedOf({ mode: facts.linked }, want), "mode") ?? "enforce";
  const content = setting(want, "content");
  const file = {
    ...systemFile(pathOf(want)),
    validate: "apparmor_parser --skip-kernel-load --skip-cache <%s",
  };
  const stored = [
    ...(content === undefined ? [] : writeText(facts.file, content, file)),
    ...(facts.linked === mode ? [] : [linkMode(want, mode)]),
  ];
  if (want.live === false || (isTheirs(want, "mode") && stored.length === 0)) return stored;
  if (mode === "disabled") return [...stored, ...unload(facts)];
  // Every update loads: the kernel does not say which text it has, and an interrupted run may have written the file only.
  if (prior === undefined && stored.length === 0 && liveModes(facts).every((live) => live === mode))
    return [];
  return [...stored, load(want), ...(content === undefined ? [] : unload(facts, content))];
}

/** The parser follows the links of the mode by itself. */
const load = (object: PlainObject): Operation =>
  slowScript(
    `load ${pathOf(object)}`,
    script`apparmor_parser --replace --skip-read-cache --write-cache ${pathOf(object)}`,
  );

/** Unloads the profiles of the file as it was found, but for those that the policy `kept` declares. */
function unload({ file, loaded }: ApparmorFacts, kept = ""): readonly Operation[] {
  const staying = new Set(declaredProfiles(kept).map(({ name }) => name));
  return declaredProfiles(textOf(file))
    .filter(({ name }) => loaded?.has(name) && !staying.has(name))
    .map(({ name }) =>
      quickScript(`unload the profile ${name}`, script`printf %s ${name} >${securityfs}/.remove`),
    );
}

function linkMode(object: PlainObject, mode: string): Operation {
  const links = Object.entries(linkDirectories).map(([linked, name]) => {
    const directory = `${policyDirectory}/${name}`;
    const link = `${directory}/${String(object.name)}`;
    return linked === mode
      ? script`mkdir -p ${directory} && ln -sfn ${pathOf(object)} ${link} || exit`
      : script`rm -f ${link} || exit`;
  });
  return quickScript(`set the mode of ${pathOf(object)}`, lines(links));
}

/** The file of a package stays, and is enforced again. */
function remove(prior: PlainObject, facts: ApparmorFacts): readonly Operation[] {
  const unlink = facts.linked === "enforce" ? [] : [linkMode(prior, "enforce")];
  const isLive = prior.live !== false && facts.loaded !== undefined && facts.file.content !== undefined;
  if (prior.content === null) return isLive ? [...unlink, load(prior)] : unlink;
  return [
    ...(isLive ? unload(facts) : []),
    ...unlink,
    ...removeText(facts.file, { path: pathOf(prior), follow: false }),
  ];
}
