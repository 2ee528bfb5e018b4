/**
 * @module Hides the later edits of a file from the step that delivers it, so that they do not count as drift. A property
 * that a later step sets is always hidden. An edit of the content is hidden only while the file is exactly as the edits
 * left it. Any other change makes the step deliver it again.
 */

import { isDeepStrictEqual } from "node:util";
import type { ReadOnlySession } from "../../host/ssh/index.ts";
import { pathKey, propertyKey } from "../../model/key.ts";
import { isOverridden } from "../../model/overrides.ts";
import type { ReadResult } from "../../resources/framework/fact-query.ts";
import { withDefaults } from "../../resources/framework/hook-requests.ts";
import type { Kind, StepKind } from "../../resources/framework/kind.ts";
import {
  type EditStatus,
  type FileHashes,
  findOutdatedFiles,
  type LaterEdit,
  parseLaterEdits,
  secretEditMarker,
} from "../../resources/framework/later-edits.ts";
import { getOwnPath } from "../../resources/framework/paths/path-traits.ts";
import { buildApplyOperations } from "../../resources/framework/step-lifecycle.ts";
import { wasSkipped } from "../../revision/skipped-instances.ts";
import { getNameBelow } from "../../values/host-path.ts";
import { once } from "../../values/memoize.ts";
import { getFields } from "../../values/nested-values.ts";
import { type Plain, type PlainObject, toPlain } from "../../values/plain-data.ts";
import type { Value } from "../../values/value.ts";
import { findPeer } from "../objects/object-peers.ts";
import type { ProviderContext } from "../provider-context.ts";
import type { FactReader } from "../read/fact-reader.ts";
import type { EditedFileRecords } from "../stored/edited-file-records.ts";
import { decodePrivate } from "../stored/private-data.ts";
import { toEditStep } from "./edit-step.ts";
import { getDeliveries } from "./get-deliveries.ts";
import { loadDeliveredContent, predictEditedHash } from "./predict-edits.ts";

/** Returns the `later_edits` of a resource, or null if the resource is null or has no such setting. */
export function getLaterEdits(object: Value): Plain {
  const list = getFields(object)?.get("later_edits");
  return list === undefined ? null : toPlain(list);
}

/** Checks whether later steps edit the files of any of these versions of a resource. */
export const hasLaterEdits = (...objects: readonly Value[]): boolean =>
  objects.some((object) => getLaterEdits(object) !== null);

/** Returns the hashes of a file and its name within a delivering step, or undefined if the step cannot have that file. */
export function findFile(
  kind: StepKind,
  object: PlainObject,
  found: ReadResult<unknown>,
  path: string,
): (FileHashes & { readonly name: string }) | undefined {
  const root = getOwnPath(object);
  const name = root && getNameBelow(root, path);
  if (name === undefined || found.state !== "present") return undefined;
  const hashes = kind.delivery!.getHashes({ settings: withDefaults(kind, object), facts: found.facts, name });
  return { name, ...hashes };
}

/** The stored and the planned edits of one delivering step. */
interface EditHistory {
  readonly before: Plain;
  readonly after: Plain;
  readonly records: EditedFileRecords | undefined;
}

/**
 * Returns the edits that the files of a step have received, and those that are planned. The former come from another
 * instance of the same object if the step is new, or if that instance has already been applied in this run.
 *
 * A new step inherits only if the engine passes every instance to the provider. OpenTofu and Terraform plan in any
 * order and apply in a new process, so the plan would use records that the apply does not have.
 */
export function getEditHistory(
  context: ProviderContext,
  kind: Kind,
  prior: Value,
  planned: Value,
  privateData: Uint8Array,
): EditHistory {
  const getId = (object: Value) => getFields(object)?.get("id")?.data;
  const isNew = getId(prior) !== getId(planned) || wasSkipped(getFields(prior));
  const peer = findPeer(context, kind, planned);
  const isPeerLatest = peer !== undefined && (peer.isApplied || (isNew && context.engine === "embedded"));
  const latest = isPeerLatest ? peer : { state: prior, private: privateData };
  return {
    before: getLaterEdits(latest.state),
    after: getLaterEdits(planned),
    records: decodePrivate(kind.schema, latest.private).editedFiles,
  };
}

/** Checks whether the files of a step already have exactly the planned edits. Without records, it reads the host. */
export async function hasCompleteEdits(
  context: ProviderContext,
  session: ReadOnlySession,
  { before, after, records }: EditHistory,
): Promise<boolean> {
  if (isDeepStrictEqual(before, after))
    return [...(records?.values() ?? [])].every(({ edited }) => edited !== undefined);
  return records === undefined && areInPlace(context, session, parseLaterEdits(after), "plan_check");
}

/** Checks whether none of the edits needs an operation on the host. */
export async function areInPlace(
  { facts }: ProviderContext,
  session: ReadOnlySession,
  edits: readonly LaterEdit[],
  purpose: "plan_check" | "act" | "verify",
): Promise<boolean> {
  const operations = await Promise.all(
    edits
      .flatMap((edit) => toEditStep(edit) ?? [])
      .map(async ({ kind, object }) =>
        buildApplyOperations(kind, { object, found: await facts.read(session, kind, object, purpose) }),
      ),
  );
  return operations.flat().length === 0;
}

/** Returns facts that hide the overridden properties, and the edits of each file that is exactly as they left it. */
export function concealInFacts<F>(
  kind: StepKind,
  settings: PlainObject,
  found: ReadResult<F>,
  { before, after, records }: EditHistory,
): ReadResult<F> {
  const paths = new Set([before, after].flatMap(parseLaterEdits).map(({ path }) => path));
  if (found.state !== "present" || paths.size === 0) return found;
  const outdated = findOutdatedFiles(before, after);
  const files = new Map<string, { sha256: string; status: EditStatus | undefined }>();
  for (const path of paths) {
    const file = findFile(kind, settings, found, path);
    const record = records?.get(path);
    if (file?.actual === undefined) continue;
    const isEdited = file.actual === record?.edited && file.actual !== file.delivered;
    let status: EditStatus | undefined;
    if (isEdited) status = outdated.includes(path) ? "outdated" : "current";
    files.set(file.name, { status, sha256: status === "current" ? record!.delivered : file.actual });
  }
  const root = getOwnPath(settings);
  const listLater = once(() => parseLaterEdits(after).flatMap((edit) => toEditStep(edit)?.claims ?? []));
  const facts = kind.delivery!.conceal({
    facts: found.facts,
    files,
    isOverridden: (name, property) =>
      isOverridden(propertyKey(pathKey(`${root}/${name}`), property), listLater()),
  });
  // The cast is safe because the hook returns facts of the same kind.
  return { ...found, facts: facts as F };
}

/** Adds a record for each file that has none, but is exactly as the delivery and the planned edits would leave it. */
async function withPredictedRecords(
  kind: StepKind,
  settings: PlainObject,
  found: ReadResult<unknown>,
  { after, records }: EditHistory,
): Promise<EditedFileRecords> {
  const all = new Map(records);
  if (found.state !== "present") return all;
  for (const [path, edits] of Map.groupBy(parseLaterEdits(after), (edit) => edit.path)) {
    const { delivered, actual: edited } = findFile(kind, settings, found, path) ?? {};
    if (all.has(path) || edited === undefined || delivered === undefined || delivered === edited) continue;
    const content = await loadDeliveredContent(kind, settings, found, { path, sha256: delivered });
    if (content && predictEditedHash(content, edits) === edited) all.set(path, { delivered, edited });
  }
  return all;
}

/** The hash that the state records for a changed file that may contain the secret of another step. */
const withheldHash = "0".repeat(64);

/**
 * Returns the facts of a refresh without the content and the hash of a file into which another step writes a secret.
 * The rest of the file is known, so the secret could be guessed from an unsalted hash.
 */
export function withholdSecretEdits<F>(
  kind: StepKind,
  settings: PlainObject,
  found: ReadResult<F>,
): ReadResult<F> {
  const { later_edits: edits } = settings;
  if (found.state !== "present" || !Array.isArray(edits) || !edits.includes(secretEditMarker)) return found;
  const file = findFile(kind, settings, found, getOwnPath(settings)!);
  if (file?.actual === undefined || file.actual === file.delivered) return found;
  const files = new Map([[file.name, { sha256: withheldHash }]]);
  // The cast is safe because the hook returns facts of the same kind.
  return {
    ...found,
    facts: kind.delivery!.conceal({ facts: found.facts, files, isOverridden: () => false }) as F,
  };
}

/**
 * Returns a context in which the facts of one delivering step do not show the later edits. The context is returned
 * unchanged if the step has no later edits.
 *
 * @param planned the planned or configured resource. For a deletion, it is the same as `prior`.
 */
export function concealLaterEdits(
  context: ProviderContext,
  kind: Kind,
  prior: Value,
  planned: Value,
  privateData: Uint8Array,
): ProviderContext {
  if (kind.role !== "step" || kind.delivery === undefined || !hasLaterEdits(prior, planned)) return context;
  const history = getEditHistory(context, kind, prior, planned, privateData);
  // A kind may query only the files that `later_edits` names, and the files of removed edits are needed too.
  const all = [history.before, history.after].flatMap((list) => (Array.isArray(list) ? list : []));
  const read: FactReader["read"] = async (session, queried, object, purpose) => {
    if (queried.type !== kind.type) return context.facts.read(session, queried, object, purpose);
    const found = await context.facts.read(session, queried, { ...object, later_edits: all }, purpose);
    const records = await withPredictedRecords(kind, object, found, history);
    return concealInFacts(kind, object, found, { ...history, records });
  };
  return { ...context, facts: { read } };
}

/**
 * Completes the records of files whose edits were left to their own steps. Once those steps have made their edits, the
 * file on the host is recorded as the result. Also registers the changed files, which the run will deliver again.
 */
export async function refreshRecords(
  context: ProviderContext,
  {
    session,
    kind,
    object,
  }: { readonly session: ReadOnlySession; readonly kind: StepKind; readonly object: PlainObject },
  found: ReadResult<unknown>,
  records: EditedFileRecords,
): Promise<EditedFileRecords> {
  const completed = new Map(records);
  for (const [path, record] of records) {
    const actual = findFile(kind, object, found, path)?.actual;
    if (record.edited !== undefined) {
      if (actual !== record.edited) getDeliveries(context, session).pending.add(path);
      continue;
    }
    const edits = parseLaterEdits(object.later_edits).filter((edit) => edit.path === path);
    if (await areInPlace(context, session, edits, "verify"))
      completed.set(path, { ...record, edited: actual });
  }
  return completed;
}
