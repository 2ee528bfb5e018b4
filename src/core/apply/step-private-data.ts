import type { ReadResult } from "../../resources/framework/fact-query.ts";
import { formatId } from "../../resources/framework/instance-id.ts";
import { buildApplyOperations, createsContainer } from "../../resources/framework/step-lifecycle.ts";
import { findExternallyManagedSettings, parseDriftPolicy } from "../../revision/drift-policy.ts";
import { getFields } from "../../revision/proposed-new-state.ts";
import type { PlainObject } from "../../values/plain-data.ts";
import { isNull, type Value } from "../../values/value.ts";
import { recordCreatedDirectories } from "../claims/created-directories.ts";
import { inheritProvenance, updateProvenance } from "../claims/provenance.ts";
import type { ApplyRequest, SaveConfirmation } from "../provider.ts";
import { type AnyStepImplementation, belongsToInstance } from "../read/step-facts.ts";
import { decodePlanned, encodePlanned } from "../stored/planned-private-data.ts";
import { decodePrivate, lastApplied, noPrivateData, type PrivateData } from "../stored/private-data.ts";
import { plainObject } from "../terraform-value-conversion.ts";
import { getSshBlock } from "./apply-response.ts";
import { continuesOwnObject, isCreate, type StepApplyContext } from "./converge.ts";
import type { InitialHostState } from "./initial-host-state.ts";

/**
 * Returns the private state to store for a resource. It adds the host's machine ID and, for a create, whether the
 * managed object already existed.
 */
export function buildPrivateData(work: StepApplyContext, before: InitialHostState | undefined): PrivateData {
  const { kind, request, desired } = work;
  const planned = privateDataAfterApply(kind, request);
  if (before === undefined) return planned;
  const { machine, recreate = false } = before;
  const found = work.context.deliveries.findOriginal(work) ?? before.found;
  const kept = recreate ? noPrivateData : planned;
  const loginFiles = work.context.configured.now.loginFiles.findEntry(
    getSshBlock(request.planned),
    kept.loginFiles,
  );
  const data = { ...kept, machine: { ...kept.machine, ...machine }, loginFiles };
  // An update that leaves its object to another step moves on to an object with its own origin. If it was interrupted,
  // however, it may have created that object itself.
  const leavesObject = request.shared?.isWhole === true && planned.unsettled !== true;
  if (!recreate && !isCreate(request) && !leavesObject) {
    const prior = plainObject(lastApplied(request.prior, decodePrivate(kind.schema, request.plannedPrivate)));
    const updated = updateProvenance(work, [prior, desired], found, data);
    return startsNewObject(work, prior, found)
      ? inheritProvenance(work, desired, found, {
          ...updated,
          holderMade: updated.holderMade === true || createsContainer(kind, found) === true,
          existedBefore: countsAsExisting(kind, found, desired),
        })
      : updated;
  }
  const { begun = false } = decodePlanned(request.plannedPrivate);
  const isCreatedByConn3x = continuesOwnObject(kind, request);
  const holderMade = (begun && planned.holderMade === true) || createsContainer(kind, found) === true;
  const existedBefore = (recreate || !isCreatedByConn3x) && countsAsExisting(kind, found, desired);
  const own = { ...data, holderMade, existedBefore };
  return recreate ? own : inheritProvenance(work, desired, found, own);
}

/**
 * Checks whether the recorded origin does not describe the object of an update. That is the case if the step had
 * `state = "absent"`, if its entry in a file has disappeared since the refresh, or if it moves to an existing entry.
 *
 * @param prior the settings of the last apply
 */
function startsNewObject(
  { kind, desired }: StepApplyContext,
  prior: PlainObject,
  found: ReadResult<unknown>,
): boolean {
  if (desired.on_remove === undefined || desired.state === "absent") return false;
  if (prior.state === "absent") return true;
  // Other kinds may read different facts with the new settings, so an adopted object could appear to be missing.
  if (kind.occupies.editedFile === undefined) return false;
  if (!countsAsExisting(kind, found, desired)) return !countsAsExisting(kind, found, prior);
  // If the only work is to remove the previous entry, the desired entry is a different one.
  return (
    formatId(kind, prior) !== formatId(kind, desired) &&
    buildApplyOperations(kind, { object: desired, found }).length === 0 &&
    buildApplyOperations(kind, { object: desired, found, prior }).length > 0
  );
}

/** Adds the directories that the step's operations have created to its private data. */
export function withDirectories(
  work: StepApplyContext,
  object: Value,
  before: InitialHostState | undefined,
  data: PrivateData,
): PrivateData {
  const { kind, request, desired } = work;
  if (before === undefined) return data;
  const { found } = before;
  const isFresh =
    isCreate(request) &&
    !decodePlanned(request.plannedPrivate).begun &&
    !countsAsExisting(kind, found, desired);
  return recordCreatedDirectories(
    work,
    { object, facts: found.state === "present" ? found.facts : undefined, isFresh },
    data,
  );
}

/**
 * Passes updated crash recovery data to the `onBegin` callback before the host is changed. This is only needed if the
 * planned data is out of date, for example because an earlier step has since created the object.
 *
 * @returns the result of the callback, if it was called
 */
export function reportBegin(work: StepApplyContext, before: InitialHostState): SaveConfirmation | undefined {
  const { kind, request } = work;
  const { schema } = kind;
  const { onBegin, plannedPrivate, prior } = request;
  if (onBegin === undefined || !("on_remove" in schema.attributes)) return undefined;
  const {
    existedBefore,
    holderMade = false,
    machine,
    parents,
    directories: recorded,
  } = buildPrivateData(work, before);
  if (isNull(prior)) {
    // Since the plan, an earlier step may have created the managed object or the file that contains it. The sections
    // and mappings that the step creates are never part of the plan.
    const planned = decodePrivate(schema, plannedPrivate);
    const directories = new Map([...(before.directories ?? []), ...(planned.directories ?? [])]);
    const current = { ...planned, existedBefore, holderMade, directories, ...(parents && { parents }) };
    const isOutdated =
      planned.existedBefore !== existedBefore || (planned.holderMade ?? false) !== holderMade;
    if (!isOutdated && !parents && !before.directories?.size) return undefined;
    return onBegin(encodePlanned(schema, current, decodePlanned(plannedPrivate)));
  }
  // If the update changes the resource ID, for example through a new port in a firewall rule, the prior state does not
  // identify the new object. Record the new ID for crash recovery.
  const { id } = work.desired;
  if (typeof id !== "string" || id === plainObject(prior).id) return undefined;
  const origin = {
    existedBefore,
    holderMade,
    ...(machine && { machine }),
    ...(recorded && { directories: recorded }),
  };
  return onBegin(encodePlanned(schema, { ...noPrivateData, ...origin }, { creating: id }));
}

/**
 * Returns the private state to store after an apply. Drift under `mode = "warn"` is not reverted, so it must stay
 * recorded. Otherwise the next plan would mistake it for a configuration change.
 */
function privateDataAfterApply(kind: AnyStepImplementation, request: ApplyRequest): PrivateData {
  const {
    unsettled: _unsettled,
    imported: _imported,
    readAt: _readAt,
    unread: _unread,
    ...data
  } = decodePrivate(kind.schema, request.plannedPrivate);
  const planned = getFields(request.planned)!;
  const prior = getFields(request.prior);
  if (prior === undefined || parseDriftPolicy(planned).mode !== "warn")
    return { ...data, applied: new Map() };
  const left = findExternallyManagedSettings(kind.schema, planned, prior);
  return { ...data, applied: new Map([...data.applied].filter(([name]) => left.has(name))) };
}

/**
 * Checks whether the managed object exists on the host. An unreadable object is assumed to exist, so that Conn3x does
 * not record it as its own creation and delete it later.
 * @param wasCreated whether Conn3x is known to have created the object
 */
export const countsAsExisting = (
  kind: AnyStepImplementation,
  found: ReadResult<unknown>,
  desired: PlainObject,
  wasCreated = false,
): boolean =>
  found.state === "present"
    ? belongsToInstance(kind, found.facts, desired, wasCreated)
    : found.state === "unreadable";
