/**
 * @module Defines `conn3x_apparmor_profile`, which manages an AppArmor policy file and the mode of its profiles.
 *
 * It avoids these problems of managing profiles with files and commands:
 * - An invalid policy replaces a valid one, and the program runs unconfined after the next boot.
 * - `aa-complain` edits the file, which then differs from its template or package.
 * - A profile stays loaded after it was renamed or its file was removed.
 *
 * Reported in roddhjav/apparmor.d#677, konstruktoid/ansible-collection-hardening#77.
 */

import {
  type ApplyRequest,
  claimIfMissing,
  claimPath,
  claimWholeFile,
  type Desired,
  defineStep,
  didYouMean,
  driftedValues,
  enterParentDirectory,
  errorAt,
  getFileText,
  ignored,
  lines,
  markPersistentIfMisspelled,
  missingProgramError,
  nameImport,
  type Operation,
  type PartialValues,
  type Problems,
  pathKey,
  quickScript,
  type ReadRequest,
  redactPrivateText,
  removeText,
  reportReadFailure,
  type Stored,
  script,
  slowScript,
  systemFile,
  writeText,
} from "../../framework/index.ts";
import { type ApparmorFacts, apparmorFacts, linkDirectories, policyDirectory, securityfs } from "./facts.ts";
import { parseDeclaredProfiles } from "./profiles.ts";
import { type ApparmorProfileSettings, profileSettings } from "./schema.ts";

type ProfileNameSetting = { readonly name: string };

const policyPath = ({ name }: ProfileNameSetting): string => `${policyDirectory}/${name}`;

export const apparmorProfileKind = defineStep({
  name: "apparmor_profile",
  description:
    "Manages an AppArmor policy file and the mode of its profiles, both in the running kernel and at boot. A program that is already running unconfined is confined only after it restarts.",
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
  settings: profileSettings,
  occupies: {
    id: { from: ["name"], format: ({ settings }) => settings.name },
    paths: [`${policyDirectory}/{name}`],
    lock: ({ settings }) => policyPath(settings),
    claims: ({ settings }) => [
      ...Object.values(linkDirectories).map((name) =>
        claimIfMissing(pathKey(`${policyDirectory}/${name}/${settings.name}`), undefined, "name"),
      ),
      ...(settings.content === null
        ? claimPath(policyPath(settings), {
            role: "needs",
            type: "file",
            followsLinks: true,
            setting: "name",
          })
        : claimWholeFile(policyPath(settings), "apparmor_profile", { setting: "name" })),
    ],
  },
  read: {
    query: apparmorFacts,
    exists: ({ facts }) => facts.file.content !== undefined,
    values: readValues,
    differences: {
      replaced: ({ found }) =>
        found.replaced === true
          ? [
              {
                text: "The profile in the kernel differs from the policy file.",
                remedy: "It will be reloaded.",
              },
            ]
          : [],
    },
    onFailure: reportReadFailure("AppArmor profile"),
  },
  preconditions: ({ known, facts, isIgnored }) => known && checkProfile(known, facts, isIgnored("mode")),
  plan: { modify: ({ diff }) => diff.setNew("replaced", null) },
  publicSettings: { names: ["content"], place: "/etc/apparmor.d" },
  apply: configureProfile,
  delete: ({ prior, facts }) => removeProfile(prior, facts),
  removal: {
    weakens: ({ prior }) =>
      prior.mode === "enforce" && prior.content !== null
        ? ["An AppArmor profile no longer confines its program."]
        : [],
  },
  import: nameImport,
});

function readValues({
  settings,
  facts,
  isIgnored,
}: ReadRequest<ApparmorProfileSettings, ApparmorFacts>): PartialValues<ApparmorProfileSettings> {
  const content =
    settings.content === null
      ? undefined
      : (redactPrivateText(facts.file, settings.content) ?? getFileText(facts.file));
  // The kernel may report a mode that the `mode` setting does not accept, such as `kill`. Pass it through, so that it
  // shows up as drift.
  const live = (settings.live ? liveModes(facts) : []).map((mode) => ({
    mode: mode as ApparmorFacts["linked"],
  }));
  const drifted = driftedValues(profileSettings, settings, { mode: facts.linked, content }, ...live);
  // The parser does not cache a policy that it forces into complain mode, so only enforced profiles can be compared.
  const isComparable =
    settings.live &&
    facts.linked === "enforce" &&
    drifted.mode === undefined &&
    !isIgnored("mode") &&
    !isIgnored("content");
  return { ...drifted, replaced: (isComparable && facts.isReplaced) || null };
}

/**
 * Returns the current mode of each profile in the policy file. If the policy itself requests `kill` or `unconfined` and
 * the profile runs in that mode, it is reported as `enforce` to avoid false drift.
 */
const liveModes = ({ file, loaded }: ApparmorFacts): readonly string[] =>
  parseDeclaredProfiles(getFileText(file)).map(({ name, mode }) => {
    const live = loaded?.get(name) ?? "disabled";
    return live === mode && live !== "complain" ? "enforce" : live;
  });

function checkProfile(
  desired: Desired<ApparmorProfileSettings>,
  facts: ApparmorFacts,
  ignoresMode: boolean,
): Problems {
  if (!facts.hasParser) return [missingProgramError("name", "apparmor_parser", "apparmor")];
  if (desired.content === null && facts.file.content === undefined) {
    const hint = didYouMean(desired.name, facts.names);
    const detail = `${policyPath(desired)} does not exist on the host.${hint} Set "content" to create it.`;
    return [
      markPersistentIfMisspelled(
        hint !== "",
        errorAt("name", "unknown-apparmor-profile", "AppArmor profile not found", detail),
      ),
    ];
  }
  if (facts.loaded === undefined && desired.live && desired.mode !== "disabled")
    return [
      errorAt(
        "name",
        "apparmor-disabled",
        "AppArmor is not enabled",
        "The running kernel cannot load AppArmor profiles. To write the files without loading them, set live = false.",
      ),
    ];
  const complains = parseDeclaredProfiles(desired.content ?? getFileText(facts.file)).some(
    ({ mode }) => mode === "complain",
  );
  if (!complains || ignoresMode || desired.mode !== "enforce") return undefined;
  return [
    errorAt(
      "mode",
      "apparmor-profile-not-enforceable",
      "Profile cannot be enforced",
      'The mode is "enforce", but the policy sets the "complain" flag. Remove the flag from the policy, or set mode = "complain".',
    ),
  ];
}

function configureProfile({
  desired,
  facts,
  prior,
  isIgnored,
}: ApplyRequest<ApparmorProfileSettings, ApparmorFacts>): readonly Operation[] {
  const mode = desired.mode === ignored || isIgnored("mode") ? facts.linked : desired.mode;
  const content = desired.content ?? undefined;
  const file = {
    ...systemFile(policyPath(desired)),
    validate: "apparmor_parser --skip-kernel-load --skip-cache <%s",
  };
  const stored = [
    ...(content === undefined ? [] : writeText(facts.file, content, file)),
    ...(facts.linked === mode ? [] : [linkMode(desired, mode)]),
  ];
  if (!desired.live || (isIgnored("mode") && stored.length === 0)) return stored;
  if (mode === "disabled") return [...stored, ...unload(facts)];
  // Skip the reload only when adopting a profile that already matches. An update always reloads, because the kernel
  // does not report which version it has loaded, and an interrupted run may have written the file without loading it.
  if (
    prior === undefined &&
    stored.length === 0 &&
    !facts.isReplaced &&
    liveModes(facts).every((live) => live === mode)
  )
    return [];
  return [...stored, load(desired), ...(content === undefined ? [] : unload(facts, content))];
}

/**
 * Returns the operation that loads a policy file into the kernel. `apparmor_parser` picks the mode based on the
 * symbolic links in /etc/apparmor.d/disable and /etc/apparmor.d/force-complain.
 */
const load = (profile: ProfileNameSetting): Operation =>
  slowScript(
    `load ${policyPath(profile)}`,
    script`apparmor_parser --replace --skip-read-cache --write-cache ${policyPath(profile)}`,
  );

/**
 * Returns the operations that unload a policy file's profiles from the kernel. Profiles that are also declared in
 * `newPolicy` stay loaded.
 */
function unload({ file, loaded }: ApparmorFacts, newPolicy = ""): readonly Operation[] {
  const staying = new Set(parseDeclaredProfiles(newPolicy).map(({ name }) => name));
  return parseDeclaredProfiles(getFileText(file))
    .filter(({ name }) => loaded?.has(name) && !staying.has(name))
    .map(({ name }) =>
      quickScript(`unload the profile ${name}`, script`printf %s ${name} >${securityfs}/.remove`),
    );
}

function linkMode(profile: ProfileNameSetting, mode: string): Operation {
  const links = Object.entries(linkDirectories).map(([linked, name]) => {
    const directory = `${policyDirectory}/${name}`;
    const link = `${directory}/${profile.name}`;
    return linked === mode
      ? script`${enterParentDirectory(link, false, true)}
ln -sfn ${policyPath(profile)} ${link} || exit`
      : script`rm -f ${link} || exit`;
  });
  return quickScript(`set the mode of ${policyPath(profile)}`, lines(links));
}

/**
 * Returns the operations that remove a profile. If the step does not manage the content, the file is kept and its mode
 * is reset to enforce.
 */
function removeProfile(prior: Stored<ApparmorProfileSettings>, facts: ApparmorFacts): readonly Operation[] {
  const unlink = facts.linked === "enforce" ? [] : [linkMode(prior, "enforce")];
  const isLive = prior.live && facts.loaded !== undefined && facts.file.content !== undefined;
  if (prior.content === null) return isLive ? [...unlink, load(prior)] : unlink;
  return [
    ...(isLive ? unload(facts) : []),
    ...unlink,
    ...removeText(facts.file, { path: policyPath(prior), follow: false }),
  ];
}
