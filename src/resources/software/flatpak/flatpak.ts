/**
 * @module `conn3x_flatpak`: an application or runtime of Flatpak.
 *
 * Faults of its peers that it avoids (test/e2e/software/flatpak.test.ts): an id counts as installed because it is a part of
 * another one; a runtime or a name with a branch is "changed" on every run; another remote is ignored; no way to pin a version.
 *
 * Reported in ansible-collections/community.general#6288, #8909.
 */

import type { Diagnostic } from "../../../diagnostics/diagnostic.ts";
import { didYouMean } from "../../../diagnostics/nearest.ts";
import { lines, type Script, script } from "../../../host/shell/script.ts";
import { walk } from "../../../host/shell/walk/go.ts";
import type { PlainObject } from "../../../values/plain.ts";
import type { StepKind } from "../../framework/kind.ts";
import { importName, nameId } from "../../framework/name-id.ts";
import { guarded, obstacle } from "../../framework/obstacles.ts";
import type { Operation } from "../../framework/operation.ts";
import { setting } from "../../framework/paths/settings.ts";
import { requireTrustedContent } from "../../framework/paths/trusted.ts";
import { missingProgram } from "../../framework/programs.ts";
import { onlyRoot } from "../package/with-lock.ts";
import { observeState, timeoutOf } from "../shared/settings.ts";
import { type FlatpakFacts, flatpakFacts } from "./facts.ts";
import { flatpakSchema } from "./schema.ts";

export const flatpakKind: StepKind<FlatpakFacts> = {
  role: "step",
  name: "flatpak",
  type: "conn3x_flatpak",
  example: `step "kiosk" {
  flatpak {
    name       = "com.example.Kiosk"
    remote     = "example"
    remote_url = "https://example.com/apps.flatpakrepo"
  }
}`,
  schema: flatpakSchema,
  id: nameId,
  imported: importName,
  check: ({ remote, remote_url: url }) =>
    remote === null && typeof url === "string"
      ? [obstacle("remote", "missing-argument", "Missing remote", "remote_url needs a name for the remote.")]
      : [],
  facts: flatpakFacts,
  isThere: ({ installed }) => installed.length > 0,
  keepsUnlessAsked: true,
  observe: ({ installed: [found] }, object) => ({
    ...object,
    state: observeState(object, found !== undefined),
    ...(found && object.remote !== null && { remote: found.remote }),
    ...(found && object.commit !== null && { commit: found.commit }),
  }),
  asFound: ["state"],
  exclusive: () => "flatpak",
  ...guarded<FlatpakFacts>({
    noun: "application",
    obstacles,
    operate: operateFlatpak,
    remove: (prior, facts) =>
      prior.state === "absent" ? [] : operateFlatpak({ ...prior, state: "absent" }, facts),
  }),
};

function obstacles(
  { state, remote, remote_url: url }: PlainObject,
  { hasFlatpak, remotes }: FlatpakFacts,
): readonly Diagnostic[] {
  if (state !== null && state !== "present") return [];
  if (!hasFlatpak) return [missingProgram("name", "flatpak")];
  if (typeof remote !== "string" || url !== null || remotes.includes(remote)) return [];
  return [
    obstacle(
      "remote",
      "unknown-flatpak-remote",
      "No such remote",
      `The host has no remote "${remote}".${didYouMean(remote, remotes)} Set remote_url to add it.`,
    ),
  ];
}

/** The arguments of each call of flatpak(1) that is needed. */
function commands(want: PlainObject, { installed, remotes }: FlatpakFacts): readonly (readonly string[])[] {
  const quietly = ["--system", "--noninteractive", "-y"];
  if (want.state === "absent") return installed.map(({ ref }) => ["uninstall", ...quietly, ref]);
  const [remote, url, commit] = [
    setting(want, "remote"),
    setting(want, "remote_url"),
    setting(want, "commit"),
  ];
  const [found] = installed;
  // With a slash the name is exact: without one, flatpak installs whatever is similar.
  const ref = found?.ref ?? String(want.name).replace(/^[^/]*$/, "$&//");
  const installs = found === undefined || (remote !== undefined && remote !== found.remote);
  return [
    ...(remote && url && !remotes.includes(remote)
      ? [["remote-add", "--system", "--if-not-exists", "--from", remote, url]]
      : []),
    ...(installs
      ? [["install", ...quietly, ...(found ? ["--reinstall"] : []), ...(remote ? [remote] : []), ref]]
      : []),
    ...(commit && (installs || commit !== found.commit)
      ? [["update", ...quietly, `--commit=${commit}`, ref]]
      : []),
  ];
}

/** The file names the repository, and the key that everything installed from it is verified with. */
const requireTrustedRemote = (url: string): Script =>
  lines(
    url.startsWith("/")
      ? [
          walk,
          requireTrustedContent(
            url,
            "can be changed by other users, who could so choose what is installed: keep it where only root can write",
          ),
        ]
      : [],
  );

function operateFlatpak(want: PlainObject, facts: FlatpakFacts): readonly Operation[] {
  return commands(want, facts).map((words) => ({
    do: "script",
    script: script`${onlyRoot}
${words[0] === "remote-add" ? requireTrustedRemote(String(want.remote_url)) : script``}
umask 022
flatpak ${words}`,
    purpose: `run flatpak ${words[0]} for ${String(want.name)}`,
    own: true,
    timeout: timeoutOf(want),
    work: "flatpak",
  }));
}
