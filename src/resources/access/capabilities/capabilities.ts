/**
 * @module The `conn3x_capabilities` kind, which manages the file capabilities of an executable.
 *
 * It avoids these bugs of similar tools:
 * - Every run reports a change, because libcap prints capabilities in a different format than it accepts
 *   (ansible/ansible#18911, ansible-collections/community.general#4067).
 * - Several capabilities cannot be set at once, and a manually added capability is not detected
 *   (ansible/ansible#47156).
 * - A symbolic link such as `/usr/bin/python3` causes an error.
 */

import {
  asRefusal,
  type Diagnostic,
  defineStep,
  definiteValue,
  dependingOn,
  enterParentDirectory,
  errorAt,
  isSameSet,
  knownStrings,
  missingProgramError,
  type Operation,
  type PartialValues,
  type Planned,
  pathId,
  pathImport,
  pathLock,
  readFailureRefusal,
  type Stored,
  script,
} from "../../framework/index.ts";
import { normaliseCapabilityName, sortFlags } from "./capability-text.ts";
import { claimCapabilities } from "./claims.ts";
import { type CapabilityFacts, capabilityFacts } from "./facts.ts";
import { type CapabilitiesSettings, capabilitiesSettings } from "./schema.ts";

const listDeclaredCapabilities = ({ capabilities }: Planned<CapabilitiesSettings>): readonly string[] =>
  knownStrings(capabilities).map(normaliseCapabilityName);

export const capabilitiesKind = defineStep({
  name: "capabilities",
  description:
    "Manages the file capabilities of an executable, as described in capabilities(7). The host needs `setcap`. Symbolic links are followed unless an untrusted user can change them. A file loses its capabilities when it is replaced, for example by a package upgrade, and the next plan reports this as drift.",
  example: `step "low_ports" {
  capabilities {
    path         = "/usr/local/bin/caddy"
    capabilities = ["cap_net_bind_service"]
  }
}`,
  settings: capabilitiesSettings,
  occupies: { id: pathId, lock: pathLock, reach: "paths", claims: claimCapabilities },
  read: {
    query: capabilityFacts,
    exists: ({ facts, settings }) =>
      facts.sets.size > 0 || definiteValue(settings.capabilities)?.length === 0,
    values: ({ facts, settings }) => findDifferences(settings, facts),
    onFailure: ({ settings, failure, phase }) =>
      phase === "plan" || (phase === "delete" && listDeclaredCapabilities(settings).length === 0)
        ? []
        : [readFailureRefusal(settings.path, failure)],
  },
  preconditions({ planned, facts }) {
    const problem = findProblem(planned, facts);
    return problem && [problem];
  },
  apply: ({ desired, facts }) => setCapabilities(desired, facts),
  delete({ prior, facts }) {
    if (listDeclaredCapabilities(prior).length === 0) return [];
    const cleared = { ...prior, capabilities: [] };
    const problem = findProblem(cleared, facts);
    return problem ? [asRefusal(problem)] : setCapabilities(cleared, facts);
  },
  import: pathImport,
  display: { title: ({ settings }) => `of ${settings.path}` },
});

/**
 * Compares the configured Linux capabilities with the file's actual capabilities, and returns the actual value of each
 * setting that has drifted.
 */
function findDifferences(
  settings: Stored<CapabilitiesSettings>,
  { sets }: CapabilityFacts,
): PartialValues<CapabilitiesSettings> {
  const flags = [...sets.values()].find((one) => one !== sortFlags(settings.flags));
  const names = [...sets.keys()];
  return {
    ...(!isSameSet(names, listDeclaredCapabilities(settings)) && { capabilities: names }),
    ...(flags && { flags }),
  };
}

function findProblem(
  settings: Planned<CapabilitiesSettings>,
  { isFile, hasTools }: CapabilityFacts,
): Diagnostic | undefined {
  if (!hasTools)
    return missingProgramError(
      "path",
      "setcap",
      "the package libcap2-bin (Debian), libcap-progs (SUSE) or libcap",
    );
  if (isFile || listDeclaredCapabilities(settings).length === 0) return undefined;
  return dependingOn(
    ["existence"],
    errorAt(
      "path",
      "file-not-found",
      "File not found",
      `The path ${settings.path} does not exist on the host, is not a regular file, or is in a directory that the effective user cannot access. Create the file in an earlier step, or set become = true in the ssh settings.`,
    ),
  );
}

function setCapabilities(
  settings: Stored<CapabilitiesSettings>,
  facts: CapabilityFacts,
): readonly Operation[] {
  if (Object.keys(findDifferences(settings, facts)).length === 0) return [];
  const { path } = settings;
  const names = listDeclaredCapabilities(settings);
  const sets = names.length === 0 ? "-r" : `${names.join(",")}=${sortFlags(settings.flags)}`;
  return [
    {
      do: "script",
      script: script`${enterParentDirectory(path, true)}
setcap ${sets} "./$c3x_name"`,
      purpose: `set the capabilities of ${path}`,
      dedicatedChannel: false,
    },
  ];
}
