/** @module Passes the instances on each host to the model's search for conflicts. */
import type { Diagnostic } from "../../diagnostics/diagnostic.ts";
import { getDeclaredRoute, getSshBlock } from "../../host/login/index.ts";
import { ConflictFinder } from "../../model/conflicts.ts";
import type { StepClaim } from "../../model/host-model.ts";
import { getKeyPath } from "../../model/key.ts";
import type { DeclaredRoute } from "../../values/host-identifiers.ts";
import { removeExtraSlashes } from "../../values/host-path.ts";
import { getFields, getPath } from "../../values/nested-values.ts";
import { at } from "../../values/path.ts";
import { isNull, unknownValue, type Value } from "../../values/value.ts";
import { valueKey } from "../../values/value-lookup-key.ts";
import { cacheConflictSearch } from "../caching/cached-conflict-search.ts";
import { type DeclaredInstance, type ModelStep, mayChangeHost } from "../claims/model-step.ts";
import { conflictError } from "./conflict-error.ts";
import { claimDeliveredFiles } from "./delivered-files.ts";
import { isKeptEdit } from "./is-kept-edit.ts";
import { PlannedLinks } from "./planned-links.ts";

const getHost = ({ after }: DeclaredInstance) => getDeclaredRoute(getSshBlock(after));

/** Returns errors for the instances that cannot both be up to date, such as two steps with different content for one file. */
export function findConflicts(instances: readonly DeclaredInstance[]): readonly Diagnostic[] {
  if (!instances.some(mayChangeHost)) return [];
  const search = cacheConflictSearch((here) => createHostSearch()(here));
  return [...Map.groupBy(instances, getHost)].flatMap(([host, here]) =>
    host !== undefined && here.some(mayChangeHost) ? search(here) : [],
  );
}

/**
 * Returns a function that records one instance, and returns its conflicts with those of earlier calls. An instance
 * that is passed again is ignored, unless its condition has become true.
 */
export function createConflictCheck(): (instance: DeclaredInstance) => readonly Diagnostic[] {
  const hosts = new Map<
    DeclaredRoute,
    { seen: Set<string>; waiting: DeclaredInstance[]; search?: ReturnType<typeof createHostSearch> }
  >();
  const compact = createObjectCompactor();
  return ({ before: _, ...instance }) => {
    const key = getHost(instance);
    const identity = `${instance.resource} ${instance.subject.address} ${getFields(instance.after)?.get("when")?.data === true}`;
    if (key === undefined || hosts.get(key)?.seen.has(identity)) return [];
    const host = hosts.getOrInsertComputed(key, () => ({ seen: new Set(), waiting: [] }));
    host.seen.add(identity);
    host.waiting.push({ ...instance, after: compact(instance.after) });
    // Unchanged instances cannot conflict with each other, so their claims are not built until one on the host changes.
    if (mayChangeHost(instance)) host.search ??= createHostSearch();
    return host.search?.(host.waiting.splice(0)) ?? [];
  };
}

function createHostSearch(): (instances: readonly DeclaredInstance[]) => readonly Diagnostic[] {
  const links = new PlannedLinks();
  const finder = new ConflictFinder<ModelStep>({ isOverridden: isKeptEdit, getContent });
  return (instances) => finder.add(links.resolve(instances).map(claimDeliveredFiles)).map(conflictError);
}

/**
 * Returns the content that the plan has read, or an empty one if no changing step is of a kind with `editedFile`. A
 * validation leaves the comparison to the plan.
 */
function getContent(edits: readonly StepClaim<ModelStep>[]): Buffer | undefined {
  if (edits.some(({ step }) => step.instance.decision === undefined)) return undefined;
  const [file] = edits.flatMap(({ step, claim }) =>
    Object.entries(step.instance.currentFiles ?? {}).flatMap(([path, current]) =>
      removeExtraSlashes(path) === getKeyPath(claim.configuredKey ?? claim.key) ? current : [],
    ),
  );
  // A saved plan omits the content. Edits that hold together in it can still collide in an empty file.
  if (file === undefined && edits.some(({ step, claim }) => step.isChanging && claim.undo)) return undefined;
  return file?.content ?? Buffer.alloc(0);
}

/**
 * The maximum length of a string that is kept for conflict detection. Longer values, such as file contents, are
 * compared by hash instead.
 */
const maxStoredStringLength = 16 * 1024;

/**
 * Creates a function that shrinks planned values, because conflict detection keeps thousands of them in memory. It
 * deduplicates `ssh` blocks and nulls, and drops long strings.
 */
function createObjectCompactor(): (object: Value) => Value {
  const logins = new Map<string, Value>();
  const nulls = new Map<string, Value>();
  return (object) => {
    const fields = getFields(object);
    if (fields === undefined) return object;
    const kept = [...fields].map(([name, value]): readonly [string, Value] => {
      if (isNull(value)) return [name, nulls.getOrInsert(name, value)];
      const isLong = typeof value.data === "string" && value.data.length > maxStoredStringLength;
      return [name, isLong ? unknownValue(value.type) : value];
    });
    const ssh = getPath(object, at("ssh"));
    if (ssh !== undefined) kept.push(["ssh", logins.getOrInsert(valueKey(ssh), ssh)]);
    return { type: object.type, data: new Map(kept) };
  };
}
