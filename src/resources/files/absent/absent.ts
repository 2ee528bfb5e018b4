/**
 * @module `conn3x_absent`: a path at which nothing may be.
 *
 * Faults of `file` with `state: absent` and of `rm -rf` that it avoids: a whole tree goes where a file was meant; an empty
 * variable at the end of the path deletes the directory above; a link that leads nowhere counts as gone, and so does what the
 * user may not see; a user's link on the way makes root delete elsewhere.
 */

import {
  absolutePath,
  bool,
  type Config,
  defineStep,
  definite,
  type FactQuery,
  goToHolder,
  lastingObstacle,
  lines,
  type Operation,
  obstacle,
  type Problems,
  pathId,
  pathLock,
  plainPath,
  raw,
  removeFileAt,
  removeWithContents,
  reportReadFailure,
  type ValidateRequest,
} from "../../framework/index.ts";
import { describeEntry, type LinkFacts, type LinkSubject, linkFacts } from "../link/facts.ts";

type AbsentSettings = typeof absentSettings;

const absentSettings = {
  path: {
    ...absolutePath(() => ({ what: "absent", followsLinks: false })),
    inheritsHostValue: true,
  } as const,
  recurse: bool({
    optional: true,
    hostEffect: false,
    description:
      "Whether a directory is deleted with everything in it, unless something is mounted there. Default false: one that is not empty is an error.",
  }),
  exists: bool({
    computed: true,
    observed: true,
    inheritsHostValue: true,
    follows: ["path"],
    description: "Whether something is at the path: false after an apply.",
  }),
};

/** The entry at the path, or null if there is none. */
type Entry = LinkFacts | null;

/** A missing entry is the desired state, so the query never reports the object as absent. */
const entryFacts: FactQuery<Entry, LinkSubject, { readonly path: string }> = {
  subject: ({ path }) => [path, ""],
  ask: linkFacts.ask,
  parse: (...answer) =>
    linkFacts
      .parse(...answer)
      .map((found) => (found.state === "absent" ? { ...found, state: "present", facts: null } : found)),
};

export const absentKind = defineStep({
  name: "absent",
  description:
    "A path at which nothing may be, such as a package's default site. A file, link or empty directory there is deleted, also when it comes back; of a link never its target. The path is no pattern. Removing the step brings nothing back. What a step has made goes with that step, and needs none of these.",
  example: `step "default_site" {
  absent {
    path = "/etc/nginx/sites-enabled/default"
  }
}`,
  settings: absentSettings,
  validate: checkPath,
  occupies: { id: pathId, lock: pathLock },
  read: {
    query: entryFacts,
    isPresent: () => false,
    values: ({ facts }) => ({ exists: facts !== null }),
    differences: {
      exists: ({ found }) =>
        found.exists ? [{ text: "The path exists.", remedy: "It will be removed." }] : [],
    },
    onFailure: reportReadFailure("path"),
  },
  preconditions: ({ planned, facts }) =>
    willBeDeleted(planned, facts) && facts.kind === "directory" && !planned.recurse ? [notEmpty] : [],
  plan: {
    modify({ diff }) {
      if (!diff.isIgnored("path") || diff.hasChange("path")) diff.setNew("exists", false);
    },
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

/** Under `drift.mode = "warn"`, `exists` stays true in the plan and the entry is kept. */
const willBeDeleted = (
  { exists }: Pick<Config<AbsentSettings>, "exists">,
  entry: Entry,
): entry is LinkFacts => entry !== null && exists !== true;

const notEmpty = lastingObstacle(
  "path",
  "directory-not-empty",
  "Directory is not empty",
  "The path is a directory with something in it. To delete it with all that, set recurse = true.",
);

function checkPath({ config }: ValidateRequest<AbsentSettings>): Problems {
  const path = definite(config.path);
  if (!path?.startsWith("/")) return [];
  if (/\/(?:\/|$)/.test(path)) {
    const detail = "It ends with a slash or has two in a row, as it does when a variable in it is empty.";
    return [obstacle("path", "empty-path-component", "Path has an empty part", detail)];
  }
  return config.recurse === true && plainPath(path).lastIndexOf("/") === 0
    ? [
        obstacle(
          "recurse",
          "path-too-close-to-root",
          "Path is too close to the root",
          "A directory directly below / is only deleted when it is empty.",
        ),
      ]
    : [];
}

function deleteEntry(path: string, { kind }: LinkFacts): Operation {
  const operation = { do: "script", purpose: `remove ${path}`, own: false } as const;
  if (kind === "directory") return { ...operation, script: removeWithContents(path), own: true };
  if (kind === "empty")
    return { ...operation, script: lines([goToHolder(path, false), raw('rmdir -- "./$c3x_name"')]) };
  return { ...operation, script: removeFileAt(path, { follow: false }) };
}
