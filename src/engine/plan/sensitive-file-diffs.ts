/**
 * @module Hides the file diffs of a plan that could reveal a sensitive value. The provider cannot do this completely,
 * because it plans one instance at a time and OpenTofu does not tell it which values are sensitive.
 */

import {
  isFileContent,
  listWrittenFiles,
  providerSchema,
  type RealNames,
  secretContentFlag,
} from "../../core/index.ts";
import {
  type FileDiff,
  hideFileDiff,
  hideWriteOnlyDiff,
  isContentAttribute,
} from "../../revision/file-diff.ts";
import { isEntries } from "../../values/compact-entries.ts";
import { removeExtraSlashes } from "../../values/host-path.ts";
import { containsAnyMark, withMark } from "../../values/marks.ts";
import { getFields, isElements, rebuild } from "../../values/nested-values.ts";
import { nullValue, type Value } from "../../values/value.ts";
import { omitsSteps, type PlannedChange, type SelectedStepAndHostCounts } from "../plan.ts";

/** The parts of a planned change that determine whether its diffs are shown. */
export type DiffedChange = Pick<PlannedChange, "type" | "before" | "after" | "decision"> &
  Partial<Pick<PlannedChange, "host" | "importing">>;

/**
 * Hides the diffs of each step that has a sensitive setting. If another step writes a sensitive value to the same file,
 * diffs that quote existing lines are hidden too. For example, adding a JSON member adds a comma to the previous line.
 *
 * @param coverage the selection of a partial run. An unselected step is not evaluated, so it might write a secret to any file.
 * @param realNames the resolved paths that the hosts have reported, so that a file is recognised behind a symbolic link
 * @param foreign the changes of other shards on the same machines, which may write secrets to the same files
 */
export function hideSensitiveFileDiffs<C extends DiffedChange>(
  planned: readonly C[],
  coverage: SelectedStepAndHostCounts | undefined,
  realNames: readonly (RealNames | undefined)[],
  foreign: readonly DiffedChange[] = [],
): readonly C[] {
  if (!planned.some((change) => change.decision.fileDiffs || quotesExistingContent(change))) return planned;
  const listNames = createPathResolver(realNames);
  const changes = withholdExistingContent(planned, foreign, listNames);
  const withSecrets = [...changes, ...foreign].filter((change) => listSecrets(change).length > 0);
  const filesWithSecrets = new Set(withSecrets.flatMap(listPaths).flatMap(listNames));
  const writeOnlyFiles = new Set(
    withSecrets.filter(hasWriteOnlySecret).flatMap(listPaths).flatMap(listNames),
  );
  const linesByHost = new Map(
    [...Map.groupBy(withSecrets, ({ host }) => host ?? "")].map(([host, here]) => [
      host,
      here.flatMap(listSecrets).flatMap(listLines),
    ]),
  );
  return changes.map((change) => {
    const { fileDiffs } = change.decision;
    if (fileDiffs === undefined) return change;
    const secrets = listSecrets(change);
    // A file can have other names, so the lines themselves are searched as well.
    const secretLines = linesByHost.get(change.host ?? "") ?? [];
    const hide = (diff: FileDiff): FileDiff => {
      const quoted = diff.hunks.flatMap(({ removed }) => removed).join("\n");
      const names = listNames(removeExtraSlashes(diff.path ?? ""));
      const mayQuoteSecret =
        diff.removedLines > 0 &&
        (omitsSteps(coverage) ||
          names.some((name) => filesWithSecrets.has(name)) ||
          secretLines.some((line) => quoted.includes(line)));
      if (secrets.length === 0 && !mayQuoteSecret) return diff;
      const mayQuoteWriteOnly = diff.removedLines > 0 && names.some((name) => writeOnlyFiles.has(name));
      const isWriteOnly = hasWriteOnlySecret(change) || mayQuoteWriteOnly;
      const { path, ...hidden } = isWriteOnly ? hideWriteOnlyDiff(diff) : hideFileDiff(diff, "sensitive");
      const isPathSecret = secrets.some(({ data }) => typeof data === "string" && path?.includes(data));
      return path === undefined || isPathSecret ? hidden : { path, ...hidden };
    };
    return { ...change, decision: { ...change.decision, fileDiffs: fileDiffs.map(hide) } };
  });
}

/** Returns a path, followed by the paths that it resolves to on any host. */
type PathResolver = (path: string) => readonly string[];

function createPathResolver(realNames: readonly (RealNames | undefined)[]): PathResolver {
  const targets = new Map<string, Set<string>>();
  for (const [name, target] of realNames.flatMap((names) => Object.entries(names ?? {}))) {
    const path = removeExtraSlashes(name);
    targets.getOrInsertComputed(path, () => new Set()).add(removeExtraSlashes(target));
  }
  return (path) => [path, ...(targets.get(path) ?? [])];
}

/** Checks whether a change includes content that the plan has read from the host, apart from its diffs. */
export const quotesExistingContent = ({ decision }: Pick<DiffedChange, "decision">): boolean =>
  decision.existing !== undefined || decision.contents !== undefined;

/** Removes the existing content from each change to a file with a write-only value, or with a secret of a removed step. */
function withholdExistingContent<C extends DiffedChange>(
  changes: readonly C[],
  foreign: readonly DiffedChange[],
  listNames: PathResolver,
): readonly C[] {
  const listFiles = (change: DiffedChange) => listPaths(change).flatMap(listNames);
  if (!changes.some(quotesExistingContent)) return changes;
  // An import represents the content of any private file as write-only, although no step has written a secret to it.
  const writesSecret = (change: DiffedChange): boolean =>
    change.after.data === null
      ? listSecrets(change).length > 0
      : hasWriteOnlyContent(change.after) ||
        (change.importing === undefined && hasWriteOnlyContent(change.before));
  const files = new Set([...changes, ...foreign].filter(writesSecret).flatMap(listFiles));
  if (files.size === 0) return changes;
  return changes.map((change) => {
    if (!quotesExistingContent(change) || !listFiles(change).some((path) => files.has(path))) return change;
    const { existing, contents: _, ...decision } = change.decision;
    const withheld =
      existing &&
      rebuild(existing, (value, step) =>
        "attribute" in step && isFileContent(step.attribute) && value.data !== null
          ? withMark(nullValue(value.type), "sensitive")
          : value,
      );
    return { ...change, decision: { ...decision, ...(withheld && { existing: withheld }) } };
  });
}

/** Checks whether a planned or stored object has write-only content. */
const hasWriteOnlyContent = (object: Value): boolean =>
  (getFields(object)?.get(secretContentFlag)?.data ?? null) !== null;

/** Checks whether a step writes a write-only value, or has written one. */
export const hasWriteOnlySecret = ({ before, after }: DiffedChange): boolean =>
  hasWriteOnlyContent(before) || hasWriteOnlyContent(after);

/** Returns the sensitive values of a step. The flag `secret_intact` stands for write-only content. */
export function listSecrets({ type, before, after }: DiffedChange): readonly Value[] {
  const schema = providerSchema.resources.get(type);
  const secrets: Value[] = [];
  for (const object of [before, after])
    getFields(object)?.forEach((value, name) => {
      if (value.data === null) return;
      if (name === secretContentFlag || (isContentAttribute(schema, name) && containsAnyMark(value)))
        secrets.push(value);
    });
  return secrets;
}

/** Returns the files that a change may write. */
export const listPaths = ({ type, before, after }: DiffedChange): readonly string[] =>
  [before, after].flatMap((object) => listWrittenFiles(providerSchema.resources.get(type), object));

/** Shorter strings occur in unrelated lines too often. */
const minSecretLength = 4;

/** Returns the lines of all strings in a value. */
function listLines({ data }: Value): readonly string[] {
  if (typeof data === "string") return data.split(/\r?\n/).filter((line) => line.length >= minSecretLength);
  if (isEntries(data)) return [...data.values()].flatMap(listLines);
  return isElements(data) ? data.flatMap(listLines) : [];
}

/** Checks whether a change has a diff, or a secret that another change's diff could quote. */
export const affectsFileDiffs = (change: DiffedChange): boolean =>
  change.decision.fileDiffs !== undefined || quotesExistingContent(change) || listSecrets(change).length > 0;
