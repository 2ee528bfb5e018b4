/**
 * @module The `conn3x_permissions` step, which manages the mode, owner and group of an existing file or directory.
 *
 * It avoids these problems of similar tools:
 * - Several operators in one clause of a symbolic mode are an error (ansible/ansible#14634).
 * - `X` and `g=u` use the original mode instead of the result of the preceding clauses (#80128).
 * - `2755` is parsed as a decimal number (#18952).
 */

import {
  buildPathsScript,
  claimMetadata,
  claimPath,
  type DanglingLink,
  type Diagnostic,
  defineStep,
  dependingOn,
  errorAt,
  exactPrincipals,
  type FactQuery,
  observeMetadata,
  type PartialValues,
  type PathFacts,
  type PathQueryKey,
  type Planned,
  parsePaths,
  pathId,
  pathImport,
  pathLock,
  type ReadRequest,
  type ReadResult,
  reportReadFailure,
  requireOwnerAndGroup,
  withRealNames,
} from "../../framework/index.ts";
import { capabilitiesFollowUp, listLostPrivileges, type PermissionFacts } from "./lost-privileges.ts";
import { computeDesiredMode, setPermissions } from "./operations.ts";
import { type PermissionsSettings, permissionsSettings } from "./schema.ts";

/**
 * The query that reads a path's owner, group and mode. It skips the checksum that the `file` step computes, because the
 * file could be a large log or database.
 */
const permissionsQuery: FactQuery<PermissionFacts, PathQueryKey, Planned<PermissionsSettings>> = {
  subject: ({ path }) => [path, true],
  buildScript: (paths) => buildPathsScript(paths, false),
  parse: (stdout, paths) => parsePaths(stdout, paths, false).map(toPermissionFacts),
};

export const permissionsKind = defineStep({
  name: "permissions",
  description:
    "Manages only the mode, owner and group of an existing file or directory. Removing the step does not change the host. Symbolic links are followed, but an untrusted user's link only to a place that the user can replace anyway. The setuid and setgid bits are preserved when the owner changes. So are file capabilities, unless untrusted users can replace the file. If untrusted users can modify the file, Conn3x refuses to add these bits or to carry them over to a new owner or group. The import ID is the path.",
  example: `step "private_crontab" {
  permissions {
    path           = "/etc/crontab"
    owner          = "root"
    mode           = "go-rwx"
    ignore_missing = true
  }
}`,
  settings: permissionsSettings,
  validate: ({ isSet }) =>
    isSet("mode") || isSet("owner") || isSet("group")
      ? []
      : [
          errorAt(
            "mode",
            "missing-argument",
            "Missing owner, group or mode",
            'Set at least one of "mode", "owner" and "group".',
          ),
        ],
  occupies: {
    id: pathId,
    lock: pathLock,
    reach: "paths",
    claims: ({ settings }) => [
      ...claimMetadata(settings.path, settings).map((claim) => ({ ...claim, followsLinks: true })),
      ...(settings.ignore_missing
        ? []
        : [
            ...claimPath(settings.path, { role: "needs", followsLinks: true }),
            ...requireOwnerAndGroup(settings),
          ]),
    ],
  },
  read: {
    query: permissionsQuery,
    followUp: capabilitiesFollowUp,
    exists: ({ facts, settings }) => facts.target !== undefined || settings.ignore_missing === true,
    values: readValues,
    exactNames: ({ facts: { target }, settings }) => (target ? exactPrincipals(target, settings) : {}),
    onFailure: reportReadFailure("path"),
  },
  preconditions: ({ planned, facts }) =>
    facts.target || planned.ignore_missing ? [] : [missingPathError(planned.path)],
  plan: {
    // Do not require the owner and group to exist if `ignore_missing` is set, because the package that creates them may
    // not be installed.
    sideEffects: ({ planned, facts }) => ({ text: listLostPrivileges(planned, facts) }),
  },
  apply({ desired, facts: { target } }) {
    if (target === undefined) return [];
    return setPermissions(desired, target);
  },
  import: pathImport,
  display: { title: ({ settings }) => `of ${settings.path}` },
});

function toPermissionFacts(found: ReadResult<PathFacts | DanglingLink>): ReadResult<PermissionFacts> {
  if (found.state === "unreadable") return found;
  const facts = found.state === "present" && found.facts.kind !== "dangling" ? { target: found.facts } : {};
  return withRealNames({ state: "present", facts }, found.realNames);
}

/**
 * Returns the observed mode, owner and group. An import reports all three, and a refresh only reports the configured
 * ones.
 */
function readValues({
  settings,
  facts: { target },
  isImport,
}: ReadRequest<PermissionsSettings, PermissionFacts>): PartialValues<PermissionsSettings> {
  if (target === undefined) return {};
  const found = observeMetadata(target, { ...settings, mode: null });
  if (isImport) return found;
  return {
    ...(computeDesiredMode(settings, target) !== target.mode && { mode: found.mode }),
    ...(settings.owner !== null && { owner: found.owner }),
    ...(settings.group !== null && { group: found.group }),
  };
}

const missingPathError = (path: string): Diagnostic =>
  dependingOn(
    ["existence"],
    errorAt(
      "path",
      "file-not-found",
      "File not found",
      `The path ${path} does not exist on the host. Create it in an earlier step, or set ignore_missing = true.`,
    ),
  );
