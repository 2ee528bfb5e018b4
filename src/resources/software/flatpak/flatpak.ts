/**
 * @module Defines `conn3x_flatpak`, which manages a Flatpak application or runtime.
 *
 * It avoids these bugs of similar tools (ansible-collections/community.general#6288, #8909; see
 * test/e2e/software/flatpak.test.ts):
 * - An ID counts as installed because it is a substring of another ID.
 * - A runtime, or a name with a branch, is reported as changed on every run.
 * - A change of remote is ignored.
 * - A version cannot be pinned.
 */

import {
  type Desired,
  defineStep,
  didYouMean,
  errorAt,
  missingProgramError,
  nameImport,
  type Operation,
  type PartialValues,
  type PreconditionRequest,
  type Problems,
  type ReadRequest,
  reachPackages,
  reportReadFailure,
  script,
} from "../../framework/index.ts";
import { requireRootScript } from "../package/shared/retry-while-locked.ts";
import { getTimeout } from "../shared/settings.ts";
import { type FlatpakFacts, flatpakFacts } from "./facts.ts";
import { type FlatpakSettings, flatpakSettings } from "./schema.ts";

export const flatpakKind = defineStep({
  name: "flatpak",
  description: "Manages a Flatpak application or runtime in the system-wide installation.",
  example: `step "kiosk" {
  flatpak {
    name       = "com.example.Kiosk"
    remote     = "example"
    remote_url = "https://downloads.example.org/apps.flatpakrepo"
  }
}`,
  settings: flatpakSettings,
  validate: ({ config: { remote, remote_url: url } }) =>
    remote === null && typeof url === "string"
      ? [
          errorAt(
            "remote",
            "missing-argument",
            "Missing remote name",
            "The setting remote_url adds a Flatpak remote, which needs a name. Set remote to that name.",
          ),
        ]
      : [],
  occupies: {
    id: { from: ["name"], format: ({ settings }) => settings.name },
    lock: () => "flatpak",
    reach: ({ settings, facts }) => reachPackages("flatpak", facts && [settings.name]),
  },
  read: {
    query: flatpakFacts,
    exists: ({ facts }) => facts.installed.length > 0 || "empty",
    values: readValues,
    onFailure: reportReadFailure("application"),
  },
  preconditions: checkProgramAndRemote,
  publicSettings: { names: ["remote_url"], place: "the arguments of flatpak" },
  apply: ({ desired, facts }) => buildOperations(desired, facts),
  delete: ({ prior, facts }) =>
    prior.state === "absent" ? [] : buildOperations({ ...prior, state: "absent" }, facts),
  import: nameImport,
});

function readValues({
  settings,
  facts,
}: ReadRequest<FlatpakSettings, FlatpakFacts>): PartialValues<FlatpakSettings> {
  const [found] = facts.installed;
  if (found === undefined) return { state: "absent" };
  return {
    state: "present",
    remote: settings.remote === null ? null : found.remote,
    commit: settings.commit === null ? null : found.commit,
  };
}

function checkProgramAndRemote({
  planned: { state, remote, remote_url: url },
  facts: { hasFlatpak, remotes },
}: PreconditionRequest<FlatpakSettings, FlatpakFacts>): Problems {
  if (state !== "present") return [];
  if (!hasFlatpak) return [missingProgramError("name", "flatpak")];
  if (typeof remote !== "string" || url !== null || remotes.includes(remote)) return [];
  return [
    errorAt(
      "remote",
      "unknown-flatpak-remote",
      "Unknown Flatpak remote",
      `The host has no Flatpak remote named "${remote}".${didYouMean(remote, remotes)} To add the remote, set remote_url.`,
    ),
  ];
}

/**
 * Returns the flatpak(1) commands that bring the application into the desired state, as one argument list per command.
 */
function listCommands(
  desired: Desired<FlatpakSettings>,
  { installed, remotes }: FlatpakFacts,
): readonly (readonly string[])[] {
  const commonFlags = ["--system", "--noninteractive", "-y"];
  if (desired.state === "absent") return installed.map(({ ref }) => ["uninstall", ...commonFlags, ref]);
  const { remote, remote_url: url, commit } = desired;
  const [found] = installed;
  // Append `//` to a bare ID to force an exact match. Otherwise flatpak could install an application with a similar
  // name.
  const ref = found?.ref ?? desired.name.replace(/^[^/]*$/, "$&//");
  const installs = found === undefined || (remote !== null && remote !== found.remote);
  return [
    ...(remote && url && !remotes.includes(remote)
      ? [["remote-add", "--system", "--if-not-exists", "--from", remote, url]]
      : []),
    ...(installs
      ? [["install", ...commonFlags, ...(found ? ["--reinstall"] : []), ...(remote ? [remote] : []), ref]]
      : []),
    ...(commit && (installs || commit !== found.commit)
      ? [["update", ...commonFlags, `--commit=${commit}`, ref]]
      : []),
  ];
}

function buildOperations(desired: Desired<FlatpakSettings>, facts: FlatpakFacts): readonly Operation[] {
  return listCommands(desired, facts).map((words) => ({
    do: "script",
    script: script`${requireRootScript}
umask 022
flatpak ${words}`,
    purpose: `run flatpak ${words[0]} for ${desired.name}`,
    subject: `flatpak ${words[0]} for ${desired.name}`,
    dedicatedChannel: true,
    timeout: getTimeout(desired),
    work: "flatpak",
  }));
}
