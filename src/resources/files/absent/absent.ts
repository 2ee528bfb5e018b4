/**
 * @module The `conn3x_absent` step, which ensures that a path does not exist.
 *
 * It avoids these problems of Ansible's `file` with `state: absent` and of `rm -rf`:
 * - A whole directory tree is deleted when only a file was intended.
 * - An empty variable at the end of the path causes the parent directory to be deleted.
 * - A dangling link, or a path that the user cannot access, is treated as absent.
 * - Another user's symbolic link in the path redirects root to delete something else.
 */

import {
  absolutePath,
  bool,
  type Config,
  checkRemoval,
  claimPath,
  defineStep,
  definiteValue,
  dependingOn,
  enterParentDirectory,
  errorAt,
  type FactQuery,
  isPlanRead,
  lines,
  type Operation,
  type Problems,
  pathId,
  pathLock,
  persistentErrorAt,
  raw,
  removeExtraSlashes,
  removeFileAt,
  removeWithContents,
  reportReadFailure,
  type SafetyForecast,
  takeSafetyForecast,
  type ValidateRequest,
  warnAboutUnsafeEntry,
  withSafetyForecast,
} from "../../framework/index.ts";
import { describeEntry, type LinkFacts, type LinkQueryKey, linkQuery } from "../link/facts.ts";

type AbsentSettings = typeof absentSettings;

const absentSettings = {
  path: {
    // A removal is not checked.
    ...absolutePath({}, { role: "managed", guarded: true, select: () => [] }),
    inheritsHostValue: true,
  } as const,
  recurse: bool({
    optional: true,
    hostEffect: false,
    description:
      "Whether to delete a directory together with its contents. The deletion fails if a file system is mounted in the directory. Defaults to `false`, which makes a non-empty directory an error.",
  }),
  exists: bool({
    computed: true,
    observed: true,
    inheritsHostValue: true,
    follows: ["path"],
    description: "Whether the path exists. It is false after an apply.",
  }),
};

/** The file system entry at the path, or null if the path does not exist. */
type ExistingFileOrNull = (LinkFacts & SafetyForecast) | null;

/**
 * The query that checks whether a file, directory or link exists at the path. A missing path is returned as null
 * instead of as a deleted resource, because it is the desired state of this step.
 */
const entryQuery: FactQuery<ExistingFileOrNull, LinkQueryKey, { readonly path: string }> = {
  subject: ({ path }) => [path, ""],
  buildScript: linkQuery.buildScript,
  parse: (...args) =>
    linkQuery
      .parse(...args)
      .map((found) => (found.state === "absent" ? { ...found, state: "present", facts: null } : found)),
};

export const absentKind = defineStep({
  name: "absent",
  description:
    "Ensures that a path does not exist, for example the default site that a package installs. A file, link or empty directory at the path is deleted, and is deleted again if it reappears. The target of a link is never deleted. Wildcards are not expanded. Removing the step does not restore the deleted object. To delete an object that another step created, remove that step instead.",
  example: `step "default_site" {
  absent {
    path = "/etc/nginx/sites-enabled/default"
  }
}`,
  settings: absentSettings,
  validate: checkPath,
  occupies: {
    id: pathId,
    lock: pathLock,
    reach: "paths",
    claims: ({ settings }) => claimPath(settings.path, { role: "forbids" }),
  },
  read: {
    query: entryQuery,
    followUp: {
      buildProbe: ({ facts, settings: { path, recurse }, purpose }) =>
        facts?.kind === "directory" && recurse === true && isPlanRead(purpose)
          ? { type: "slow", script: withSafetyForecast(raw(":"), checkRemoval(path)) }
          : undefined,
      parse: ({ response, facts }) => facts && { ...facts, ...takeSafetyForecast(response.stdout)[1] },
    },
    exists: () => "empty",
    values: ({ facts }) => ({ exists: facts !== null }),
    differences: {
      exists: ({ found }) =>
        found.exists ? [{ text: "The path exists.", remedy: "It will be removed." }] : [],
    },
    onFailure: reportReadFailure("path"),
  },
  preconditions: ({ planned, facts }) =>
    willBeDeleted(planned, facts) && facts.kind === "directory" && !planned.recurse
      ? [notEmptyError(planned.path)]
      : [],
  plan: {
    modify({ diff }) {
      if (!diff.isIgnored("path") || diff.hasChange("path")) diff.setNew("exists", false);
    },
    check: ({ planned, facts }) => (willBeDeleted(planned, facts) ? warnAboutUnsafeEntry(facts) : []),
    sideEffects: ({ planned, facts }) =>
      willBeDeleted(planned, facts) ? { text: [`removes ${describeEntry(facts)}`] } : undefined,
  },
  apply: ({ desired, facts }) => (willBeDeleted(desired, facts) ? [deleteEntry(desired.path, facts)] : []),
  removal: {
    dataLoss: {
      location: "the directory",
      onApply: ({ config, facts }) =>
        Boolean(config.recurse) &&
        (facts === undefined || (willBeDeleted(config, facts) && facts.kind === "directory")),
    },
  },
});

/**
 * Checks whether the apply will delete the path. If drift is configured to only produce a warning, the planned value of
 * `exists` stays true and nothing is deleted.
 */
const willBeDeleted = (
  { exists }: Pick<Config<AbsentSettings>, "exists">,
  entry: ExistingFileOrNull,
): entry is NonNullable<ExistingFileOrNull> => entry !== null && exists !== true;

const notEmptyError = (path: string) =>
  dependingOn(
    ["inputs"],
    persistentErrorAt(
      "path",
      "directory-not-empty",
      "Directory is not empty",
      `On the host, ${path} is a directory that is not empty. To delete the directory and its contents, set recurse = true.`,
    ),
  );

function checkPath({ config }: ValidateRequest<AbsentSettings>): Problems {
  const path = definiteValue(config.path);
  if (!path?.startsWith("/")) return [];
  if (/\/(?:\/|$)/.test(path)) {
    const detail =
      "The path ends with a slash or contains two consecutive slashes, which can happen if an interpolated variable is empty. Check the variables in the path, or remove the extra slash.";
    return [errorAt("path", "empty-path-component", "Empty path component", detail)];
  }
  return config.recurse === true && removeExtraSlashes(path).lastIndexOf("/") === 0
    ? [
        errorAt(
          "recurse",
          "path-too-close-to-root",
          "Cannot recursively delete a top-level directory",
          'A directory directly below / can only be deleted if it is empty. Remove "recurse", or choose a deeper path.',
        ),
      ]
    : [];
}

function deleteEntry(path: string, { kind }: LinkFacts): Operation {
  const operation = { do: "script", purpose: `remove ${path}`, dedicatedChannel: false } as const;
  if (kind === "directory") return { ...operation, script: removeWithContents(path), dedicatedChannel: true };
  if (kind === "empty")
    return {
      ...operation,
      script: lines([enterParentDirectory(path, false), raw('rmdir -- "./$c3x_name"')]),
    };
  return { ...operation, script: removeFileAt(path, { follow: false, isExplicit: true }) };
}
