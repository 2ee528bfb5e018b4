import { getSshBlock } from "../../host/login/index.ts";
import {
  inheritedDirectoryKey,
  isDirectoryKey,
  listOwnDirectories,
  ownObject,
} from "../../model/created-keys.ts";
import type { Key } from "../../model/key.ts";
import { subtractKeys, uniqueKeys } from "../../model/key.ts";
import { getDriftMode } from "../../revision/drift-policy.ts";
import { isNull, type Value } from "../../values/value.ts";
import { listIgnoredContent } from "../guards/kind-safeguards.ts";
import { takeReportedDirectories } from "../ownership/created-directories.ts";
import { listCreatedKeys } from "../ownership/list-created-keys.ts";
import { findRecordedOrigins, recordOrigins } from "../ownership/origin-records.ts";
import { deleteOnceSaved, recordInstance } from "../ownership/step-scope.ts";
import type { SaveConfirmation } from "../provider.ts";
import { encodePlanned, updatePrivate } from "../stored/planned-private-data.ts";
import { noPrivateData, type PrivateData } from "../stored/private-data.ts";
import { plainObject } from "../terraform-value-conversion.ts";
import type { DecodedStep } from "./decoded-step.ts";
import { isStarted, type StartedStep } from "./started-step.ts";

/**
 * Returns the private state to store for a resource. It adds the host's machine ID and the keys that Conn3x created.
 */
export function buildPrivateData(work: DecodedStep): PrivateData {
  const planned = privateDataAfterApply(work);
  if (!isStarted(work)) return planned;
  const { request, machine, recreate } = work;
  const kept = recreate ? noPrivateData : planned;
  const loginFiles = work.context.configured.now.loginFiles.findEntry(
    getSshBlock(request.planned),
    kept.loginFiles,
  );
  return {
    ...kept,
    machine: { ...kept.machine, ...machine },
    loginFiles,
    created: listCreatedKeys(work),
  };
}

/** Adds the directories that a step's operations have created to its private data, and records the result for other steps. */
export function recordResult(
  work: DecodedStep,
  state: Value,
  planned: PrivateData,
  stage: "adopted" | "applied",
): PrivateData {
  const keys = uniqueKeys([...planned.created, ...takeReportedDirectories(work)]);
  const data = {
    ...planned,
    created: subtractKeys(keys, listOwnDirectories(keys).map(inheritedDirectoryKey)),
  };
  deleteOnceSaved(work, findRecordedOrigins(work, work.listClaims).ids);
  recordInstance(work, { prior: work.request.prior, planned: state, data, stage });
  return data;
}

/**
 * Returns the keys that an update is about to create, such as a member. They are stored with the prior object until the
 * update has succeeded, so that an apply of the previous configuration deletes them.
 */
export const listAddedKeys = ({ data }: DecodedStep, created: readonly Key[]): readonly Key[] =>
  subtractKeys(created, [ownObject, ...created.filter(isDirectoryKey), ...data.created]);

/** Returns the private data of the prior object for an update that may not have finished. */
export const toUnsettledPrivate = (
  { kind: { schema }, request, data }: DecodedStep,
  added: readonly Key[],
): Uint8Array =>
  updatePrivate(schema, request.plannedPrivate, {
    unsettled: true,
    created: [...data.created, ...added],
  });

/**
 * Passes updated crash recovery data to the `onBegin` callback before the host is changed. This is only needed if the
 * planned data is out of date, for example because an earlier step has since created the object. An external engine
 * has no journal, so the step's change record then includes the created keys.
 *
 * @returns the result of the callback, if it was called
 */
export function reportBegin(work: StartedStep): SaveConfirmation | undefined {
  const { kind, request } = work;
  const { schema } = kind;
  const { onBegin, plannedPrivate, prior } = request;
  if (!("on_remove" in schema.attributes)) return undefined;
  if (work.context.engine !== "embedded")
    work.changeRecord.recordOrigins = () =>
      recordOrigins(work, [...listCreatedKeys(work), ...(work.directories ?? [])]);
  if (onBegin === undefined) return undefined;
  const { created, machine } = buildPrivateData(work);
  const current = uniqueKeys([...created, ...(work.directories ?? [])]);
  if (isNull(prior)) {
    const planned = work.data.created;
    if (current.length === planned.length && subtractKeys(current, planned).length === 0) return undefined;
    return onBegin(updatePrivate(schema, plannedPrivate, { created: current }), "planned");
  }
  const added = work.isCreate || work.recreate ? [] : listAddedKeys(work, created);
  const saving = added.length === 0 ? undefined : onBegin(toUnsettledPrivate(work, added), "prior");
  // If the update changes the resource ID, for example through a new port in a firewall rule, the prior state does not
  // identify the new object. Neither does a skipped instance. Record the new ID for crash recovery.
  const { id } = work.desired;
  const isRecorded = work.isCreate ? current.length === 0 : id === plainObject(prior).id;
  if (typeof id !== "string" || isRecorded) return saving;
  const data = { ...noPrivateData, created: current, ...(machine && { machine }) };
  return onBegin(encodePlanned(schema, data, { creating: id }), "planned");
}

/**
 * Returns the private state to store after an apply. Drift under `mode = "warn"` is not reverted, so it must stay
 * recorded. Otherwise the next plan would mistake it for a configuration change. Ignored content stays recorded too,
 * so that a removal can compare it with the content that Conn3x wrote.
 */
function privateDataAfterApply({ kind, request, ignored, data: planned }: DecodedStep): PrivateData {
  const { unsettled: _unsettled, imported: _imported, readAt: _readAt, unread: _unread, ...data } = planned;
  const isTolerated =
    getDriftMode(request.planned) === "warn" || listIgnoredContent(kind, request.planned).length > 0;
  return {
    ...data,
    applied: new Map([...data.applied].filter(([name]) => isTolerated && ignored.has(name))),
    hiddenDrift: undefined,
  };
}
