/**
 * @module `conn3x_absent`: a path at which nothing may be.
 *
 * Faults of `file` with `state: absent` and of `rm -rf` that it avoids: a whole tree goes where a file was meant; an empty
 * variable at the end of the path deletes the directory above; a link that leads nowhere counts as gone, and so does what the
 * user may not see; a user's link on the way makes root delete elsewhere.
 */
import type { Diagnostic } from "../../../diagnostics/diagnostic.ts";
import { lines, raw } from "../../../host/shell/script.ts";
import { plainPath } from "../../../values/host-path.ts";
import type { PlainObject } from "../../../values/plain.ts";
import { goToHolder } from "../../framework/directories/enter.ts";
import { removeWithContents } from "../../framework/directories/remove-tree.ts";
import type { StepKind } from "../../framework/kind.ts";
import { guarded, lastingObstacle, obstacle } from "../../framework/obstacles.ts";
import type { Operation } from "../../framework/operation.ts";
import { removeFileAt } from "../../framework/paths/remove-file.ts";
import { pathId } from "../../framework/paths/settings.ts";
import { describeEntry, type LinkFacts, linkFacts } from "../link/facts.ts";
import { absentSchema } from "./schema.ts";

/** What is at the path; null for nothing. */
type Entry = LinkFacts | null;

export const absentKind: StepKind<Entry, readonly [string, string]> = {
  role: "step",
  name: "absent",
  type: "conn3x_absent",
  example: `step "default_site" {
  absent {
    path = "/etc/nginx/sites-enabled/default"
  }
}`,
  schema: absentSchema,
  id: pathId,
  check,
  facts: {
    ...linkFacts,
    parse: (...answer) =>
      linkFacts
        .parse(...answer)
        .map((found) => (found.state === "absent" ? { ...found, state: "present", facts: null } : found)),
  },
  observe: (entry, object) => ({ ...object, exists: entry !== null }),
  isThere: () => false,
  plan(diff) {
    if (!diff.isTheirs("path") || diff.hasChange("path")) diff.setNew("exists", false);
  },
  asFound: ["path", "exists"],
  besides: (entry, object) =>
    isToGo(object, entry) ? { text: [`removes ${describeEntry(entry)}`], removes: [] } : undefined,
  dataLoss: {
    location: "the directory",
    onApply: (want, entry) =>
      Boolean(want.recurse) && (entry === undefined || (isToGo(want, entry) && entry.kind === "directory")),
  },
  exclusive: pathId.of,
  ...guarded<Entry>({
    noun: "path",
    obstacles: (want, entry) =>
      isToGo(want, entry) && entry.kind === "directory" && !want.recurse ? [notEmpty] : [],
    operate: (want, entry) => (isToGo(want, entry) ? [removal(String(want.path), entry)] : []),
    remove: () => [],
  }),
};

/** `exists` stays true in a plan where drift is only warned of. */
const isToGo = ({ exists }: PlainObject, entry: Entry): entry is LinkFacts =>
  entry !== null && exists !== true;

const notEmpty = lastingObstacle(
  "path",
  "directory-not-empty",
  "Directory is not empty",
  "The path is a directory with something in it. To delete it with all that, set recurse = true.",
);

function check({ path, recurse }: PlainObject): readonly Diagnostic[] {
  if (typeof path !== "string" || !path.startsWith("/")) return [];
  if (/\/(?:\/|$)/.test(path)) {
    const detail = "It ends with a slash or has two in a row, as it does when a variable in it is empty.";
    return [obstacle("path", "empty-path-component", "Path has an empty part", detail)];
  }
  return recurse === true && plainPath(path).lastIndexOf("/") === 0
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

function removal(path: string, { kind }: LinkFacts): Operation {
  const operation = { do: "script", purpose: `remove ${path}`, own: false } as const;
  if (kind === "directory") return { ...operation, script: removeWithContents(path), own: true };
  if (kind === "empty")
    return { ...operation, script: lines([goToHolder(path, false), raw('rmdir -- "./$c3x_name"')]) };
  return { ...operation, script: removeFileAt(path, { follow: false }) };
}
