/**
 * @module Computes the diffs of a file that a plan changes more than once (G3). The provider compares each edit with the
 * current file, which misses their combined effects, such as a mapping that is removed with the last of its keys.
 */

import { isCheckoutUntrusted } from "../../platform/files/file-access-boundary.ts";
import { toObjectRequest } from "../../resources/framework/hook-requests.ts";
import type { StepKind } from "../../resources/framework/kind.ts";
import type { Operation } from "../../resources/framework/operation.ts";
import { buildApplyOperations, buildDeleteOperations } from "../../resources/framework/step-lifecycle.ts";
import { getFileAfter } from "../../resources/framework/text/file-diffs.ts";
import { diffStepFiles } from "../../resources/framework/text/file-edit.ts";
import type { TextFile } from "../../resources/framework/text/text-file.ts";
import { kinds } from "../../resources/index.ts";
import { type FileDiff, hideFileDiff } from "../../revision/file-diff.ts";
import type { Decision } from "../../revision/plan-decision.ts";
import { wasSkipped } from "../../revision/skipped-instances.ts";
import { removeExtraSlashes } from "../../values/host-path.ts";
import { getFields } from "../../values/nested-values.ts";
import type { PlainObject } from "../../values/plain-data.ts";
import { attributeEntries } from "../../values/schema/schema.ts";
import { isNull, type Value } from "../../values/value.ts";
import { getSettingsForCreate } from "../adoption/ignored-settings.ts";
import { withExplicitSettingsOnly } from "../apply/resource-hook-inputs.ts";
import { isKeptOnRemoval, removesObject } from "../objects/object-removal.ts";
import { getStoredOwnership } from "../ownership/get-ownership.ts";
import type { Change } from "../review/change.ts";
import type { Verdict } from "../review/verdict.ts";
import { decodePrivate, lastApplied } from "../stored/private-data.ts";
import { plainObject } from "../terraform-value-conversion.ts";
import { findDeclaredRoute } from "./instance-transition.ts";

/** Checks whether an update leaves its previous object to another step. */
const leavesPrior = ({ retainedBy, retention }: Verdict): boolean =>
  retainedBy !== undefined && retention === undefined;

/** The half of a change that edits a file: either the removal of the old part or the write of the new one. */
interface Edit<C> {
  readonly change: C;
  readonly isRemoval: boolean;
  readonly kind: StepKind;
  readonly object: PlainObject;
  /** A key that identifies the file by its resolved path and its host. */
  readonly file: string;
  readonly current: TextFile;
  readonly getOperations: (known: PlainObject, facts: TextFile) => readonly Operation[];
}

/**
 * Applies the edits of each file to a copy of its content, in the order of the apply. This needs the private data,
 * which external engines do not reveal.
 *
 * @param changes the deletions, followed by the other changes in dependency order, with shared objects marked as kept
 * @returns the diffs of the changes that share their file with another edit, or leave their previous part to another step
 */
export function diffEditsInSequence<C extends Change & Verdict>(
  changes: readonly C[],
): ReadonlyMap<C, readonly FileDiff[]> {
  if (isCheckoutUntrusted()) return new Map();
  const edits = listEdits(changes.filter(({ currentFiles, priorPrivate }) => currentFiles && priorPrivate));
  const byFile = Map.groupBy(edits, ({ file }) => file);
  const diffs = new Map<C, FileDiff[]>();
  for (const { change, file } of edits)
    if (leavesPrior(change) || byFile.get(file)!.length > 1) diffs.set(change, []);
  const edited = new Map<string, TextFile>();
  const privateFiles = new Set<string>();
  for (const { change, isRemoval, kind, object, file, current, getOperations } of edits) {
    if (!diffs.has(change)) continue;
    const facts = edited.get(file) ?? current;
    const own = diffStepFiles(kind, {
      facts,
      object,
      getOperations: (known) => {
        const operations = getOperations(known, facts);
        edited.set(
          file,
          getFileAfter(kind.occupies.editedFile!(toObjectRequest(kind, object)), facts, operations),
        );
        return operations;
      },
    });
    for (const diff of own) {
      // Only the diff that creates a file reflects the mode that the file gets.
      if (diff.hidden === "private") privateFiles.add(file);
      const visible = privateFiles.has(file) ? hideFileDiff(diff, "private") : diff;
      diffs.get(change)!.push(isRemoval ? { ...visible, isRemoval } : visible);
    }
  }
  return diffs;
}

/** Lists the edits in the order of the apply (rule X7). */
function listEdits<C extends Change & Verdict>(changes: readonly C[]): readonly Edit<C>[] {
  const replaced = changes
    .filter(({ decision }) => decision.action === "replace" || decision.removesFirst)
    .toReversed();
  return [
    ...changes.filter(({ decision }) => decision.action === "delete").flatMap(toRemoval),
    ...replaced.filter(({ decision }) => !decision.createFirst).flatMap(toRemoval),
    ...changes.flatMap((change) => {
      if (change.decision.action !== "update" || removesObject(change) !== "yes") return toWrite(change);
      return change.decision.removesFirst ? [] : toRemoval(change);
    }),
    ...replaced.filter(({ decision }) => decision.createFirst).flatMap(toRemoval),
  ];
}

/** Checks whether the old part of a file stays. The provider plans a forced replacement as a create, without `keeps`. */
function keepsOldPart({ type, decision, before, priorPrivate }: Change): boolean {
  if (decision.keeps !== undefined || decision.revokes === "grants") return true;
  const isForced = decision.action === "replace" && decision.requiresReplace.length === 0;
  return isForced && !isOrphanedEdit(decision) && isKeptOnRemoval(type, before, priorPrivate!);
}

function toRemoval<C extends Change & Verdict>(change: C): readonly Edit<C>[] {
  if (keepsOldPart(change)) return [];
  return locateEdit(change, change.before).map((edit) => {
    const { kind } = edit;
    const data = decodePrivate(kind.schema, change.priorPrivate!);
    return {
      ...edit,
      isRemoval: true,
      object: {
        ...withExplicitSettingsOnly(kind, plainObject(lastApplied(change.before, data)), data),
        // The removal of a secret line depends on whether the refresh has found it unchanged.
        ...Object.fromEntries(
          attributeEntries(kind.schema).flatMap(([, { writeOnly: flag }]) =>
            typeof flag === "string" ? [[flag, edit.object[flag] ?? null]] : [],
          ),
        ),
      },
      getOperations: (known, facts) =>
        buildDeleteOperations(kind, {
          prior: known,
          found: { state: "present", facts },
          ownership: getStoredOwnership(data),
        }),
    };
  });
}

function toWrite<C extends Change & Verdict>(change: C): readonly Edit<C>[] {
  const { decision, before, after } = change;
  const hasPrior = decision.action === "update" && !wasSkipped(getFields(before)) && !leavesPrior(change);
  const isNew = decision.action === "create" || wasSkipped(getFields(before));
  return locateEdit(change, after).map((edit) => ({
    ...edit,
    isRemoval: false,
    object: change.addSecrets?.(edit.object) ?? edit.object,
    getOperations(known, facts) {
      const found = { state: "present", facts } as const;
      const desired = isNew ? getSettingsForCreate(edit.kind, after, known, found) : known;
      return buildApplyOperations(edit.kind, {
        object: desired,
        found,
        prior: hasPrior ? plainObject(before) : undefined,
      });
    },
  }));
}

/** Finds the file that a stored or planned object edits. The list is empty if the plan has not read that file. */
function locateEdit<C extends Change & Verdict>(change: C, value: Value) {
  const kind = kinds.get(change.type);
  if (kind?.role !== "step" || kind.occupies.editedFile === undefined || kind.plan?.editedFiles === undefined)
    return [];
  if (isNull(value) || wasSkipped(getFields(value))) return [];
  const object = plainObject(value);
  const path = kind.occupies.editedFile!(toObjectRequest(kind, object));
  const current = change.currentFiles![path];
  const host = findDeclaredRoute(change.type, value);
  if (current === undefined || host === undefined) return [];
  const file = `${removeExtraSlashes(change.realNames?.[path] ?? path)} ${host}`;
  return [{ change, kind, object, file, current }];
}

/** Checks whether the engine replaces an edit because the step that delivered its file deletes that file. */
export const isOrphanedEdit = ({ reasons }: Decision): boolean =>
  reasons.some(({ kind }) => kind === "no_longer_delivered");
