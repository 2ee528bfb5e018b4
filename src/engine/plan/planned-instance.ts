/** @module Defines the plan for one instance and converts it to the change that is shown to the user. */

import type { DeferredError, PlanResponse, RealNames } from "../../core/index.ts";
import type { Diagnostic } from "../../diagnostics/diagnostic.ts";
import { decideHandlerRun } from "../../revision/handlers/decide-handler-run.ts";
import type { ActionChange } from "../../revision/handlers/maintenance-change.ts";
import type { Decision } from "../../revision/plan-decision.ts";
import { type InstanceKey, instanceAddress, splitResourceAddress } from "../../values/address.ts";
import { markPaths, type ValuePathWithMarks, withMarks } from "../../values/marks.ts";
import { getPath } from "../../values/nested-values.ts";
import { formatPath, isWithinPath, type Path } from "../../values/path.ts";
import { withDerivedMarks } from "../../values/schema/sensitive-paths.ts";
import { isNull, nullValue, type Value } from "../../values/value.ts";
import type { LoadedResource, ResourceTypeInfo } from "../evaluate/load-configuration.ts";
import type { InstanceBindings } from "../evaluate/names/instance-bindings.ts";
import type { InstanceIdentity } from "../evaluate/resources/instance-identity.ts";
import type { RecordedResourceReference } from "../evaluate/resources/resource-values.ts";
import type { PlannedChange } from "../plan.ts";
import type { CheckResult } from "../state/check-results.ts";
import type { MovedInstance } from "./stored/moved-blocks.ts";
import type { RefreshedInstance } from "./stored/refresh.ts";

/** The planned action for one instance, with all the data needed to apply it. */
export interface PlannedInstance {
  readonly subject: InstanceIdentity;
  /** The address of the instance's resource. */
  readonly resource: string;
  readonly key: InstanceKey;
  /** The key of the deposed object to delete. It is absent for the instance's current object. */
  readonly deposed?: string;
  readonly type: ResourceTypeInfo;
  /** The configured resource, or undefined if it was removed from the configuration. */
  readonly loaded: LoadedResource | undefined;
  /** The existing object, or undefined if the object does not exist yet. */
  readonly existing: RefreshedInstance | undefined;
  /**
   * The provider's private data, which is passed back when the instance is planned again during apply. It comes from
   * the existing object or from an interrupted create.
   */
  readonly priorPrivate: Uint8Array;
  /** Whether an earlier apply was interrupted while updating this object, which may have left it partly changed. */
  readonly unsettled: boolean;
  /** True if an earlier apply began to create this object, and did not record the result. */
  readonly hasInterruptedCreate?: true;
  /** True if an earlier apply began to create this object, and the object exists. */
  readonly resumesCreate?: true;
  /** True for a handler that has not run since an earlier apply changed the object of a step that is now idle. */
  readonly hasPendingNotification?: true;
  /** The revisions that do not trigger a handler, because their notification has moved (C21) or comes too late (C16). */
  readonly movedRevisions?: ReadonlySet<unknown>;
  readonly self: InstanceBindings;
  /** The instance's evaluated configuration with sensitivity marks removed, or null for a deletion. */
  readonly config: Value;
  /** The planned attribute values with sensitivity marks removed, or null for a deletion. */
  readonly planned: Value;
  readonly plannedPrivate: Uint8Array;
  /** The paths in the planned object that the configuration or the schema marks as sensitive. */
  readonly marks: readonly ValuePathWithMarks[];
  readonly decision: Decision;
  /** The resources and instances that the instance's configuration refers to. */
  readonly accesses: readonly RecordedResourceReference[];
  /**
   * The object's canonical names on the host, if they differ from the configured name. For example, `/var/run/x`
   * resolves to `/run/x`.
   */
  readonly realNames?: RealNames;
  /** The names of the settings that an apply restores to their configured values if they drift on the host. */
  readonly wanted?: ReadonlySet<string>;
  /** See `PlanResponse.currentFiles`. */
  readonly currentFiles?: PlanResponse["currentFiles"];
  /** See `PlanResponse.addSecrets`. */
  readonly addSecrets?: PlanResponse["addSecrets"];
  /** See `PlanResponse.deferredErrors`. */
  readonly deferredErrors?: readonly DeferredError[];
  /** See `PlanResponse.removalErrors`. */
  readonly removalErrors?: readonly Diagnostic[];
  /** True if the object is to be created and its host was unreachable during planning. */
  readonly unseen?: boolean;
  /**
   * The result of checking the instance's preconditions and postconditions during planning. It is absent if no
   * conditions were evaluated.
   */
  readonly conditions?: CheckResult;
}

/** The plan for one instance of a data source. */
export interface PlannedDataSourceRead {
  readonly instance: PlannedInstance;
  /** The data that was read, with sensitive values marked. It is undefined if the read is deferred until apply. */
  readonly object: Value | undefined;
}

/**
 * Returns a unique name for an object. The address alone is not unique, because a deposed object shares it with its
 * replacement.
 */
export const objectName = ({
  subject: { address },
  deposed,
}: {
  readonly subject: Pick<InstanceIdentity, "address">;
  readonly deposed?: string | undefined;
}): string => (deposed === undefined ? address : `${address} (deposed object ${deposed})`);

/**
 * Marks the sensitive attributes of an object. Null and missing attributes stay unmarked, because they contain nothing
 * to hide.
 */
export function markedObject(
  type: ResourceTypeInfo,
  object: Value,
  marks: readonly ValuePathWithMarks[],
): Value {
  const set = withDerivedMarks(type.schema, marks).filter(({ path }) => {
    const value = getPath(object, path);
    return value !== undefined && !isNull(value);
  });
  return set.length === 0 ? object : markPaths(object, set);
}

/**
 * Converts a planned instance to the change that is shown in the plan.
 *
 * @param read the result of refreshing the instance
 */
export function toPlannedChange(
  instance: PlannedInstance,
  moved?: MovedInstance,
  read?: RefreshedInstance,
): PlannedChange {
  const { subject, type, existing, key, loaded, resource, decision } = instance;
  const { address, circuit, member, role, host, ownKey, sharesStepName, isShared } = subject;
  const before =
    existing === undefined ? nullValue(type.objectType) : markedObject(type, existing.object, existing.marks);
  const after =
    existing !== undefined &&
    instance.planned === existing.object &&
    hasSameMarkedPaths(instance.marks, existing.marks)
      ? before
      : markedObject(type, instance.planned, instance.marks);
  return {
    address,
    type: type.name,
    name: loaded?.resource.name ?? splitResourceAddress(resource).name,
    key,
    circuit,
    member,
    role,
    host,
    decision: markDecision(decision, type, instance.marks, existing?.marks ?? []),
    before,
    after,
    ...(ownKey !== undefined && { ownKey }),
    ...(sharesStepName && { sharesStepName }),
    ...(isShared && { isShared }),
    ...(instance.deposed !== undefined && { deposed: instance.deposed }),
    ...(loaded && { repetition: repetitionKind(loaded) }),
    ...(existing?.differences && { differences: existing.differences }),
    ...((existing?.unread || instance.unseen) && { unread: true }),
    ...((existing?.unreached || instance.unseen) && { unreached: true }),
    ...(existing?.importing !== undefined && { importing: existing.importing }),
    ...(moved && { movedFrom: instanceAddress(moved.from.resource, moved.from.key) }),
    ...(read && storedFields(read)),
  };
}

/** Returns the parts of a planned instance that determine whether it runs as a handler or a maintenance action. */
export const toActionChange = ({ type, decision, existing, planned }: PlannedInstance): ActionChange => ({
  type: type.name,
  decision,
  before: existing?.object ?? nullValue(planned.type),
  after: planned,
});

/** Checks whether an instance is a deleted or disabled handler that runs once more (rule C22). */
export const isFinalRun = (instance: PlannedInstance): boolean =>
  instance.subject.role === "handler" && decideHandlerRun(toActionChange(instance)).cause === "final_run";

const repetitionKind = ({ resource: { forEach, count } }: LoadedResource) =>
  forEach !== undefined ? "each" : count !== undefined ? "count" : "single";

const storedFields = ({ type, stored, before, object, marks }: RefreshedInstance) => ({
  // A sharded run stores its plans, and the JSON text in the state entry is larger than the rest of the change.
  prior: { schemaVersion: stored.schemaVersion, tainted: stored.tainted, dependencies: stored.dependencies },
  ...(before !== object && { stored: markedObject(type, before, marks) }),
});

/** Checks whether two lists of marks cover the same paths. */
const hasSameMarkedPaths = (a: readonly ValuePathWithMarks[], b: readonly ValuePathWithMarks[]): boolean =>
  a === b || (a.length === b.length && pathList(a) === pathList(b));

const pathList = (marks: readonly ValuePathWithMarks[]): string =>
  marks
    .map(({ path }) => formatPath(path))
    .sort()
    .join("\n");

/** Marks the sensitive values in the provider's diff (edits and drift), because the provider returns them unmarked. */
function markDecision(
  decision: Decision,
  { schema }: ResourceTypeInfo,
  planned: readonly ValuePathWithMarks[],
  stored: readonly ValuePathWithMarks[],
): Decision {
  if (decision.edits.length + decision.drift.length === 0) return decision;
  const marks = [...withDerivedMarks(schema, planned), ...withDerivedMarks(schema, stored)];
  if (marks.length === 0) return decision;
  const mask = (change: Decision["edits"][number]) => ({
    ...change,
    before: change.before && applyMarksAtPath(change.before, change.path, marks),
    after: change.after && applyMarksAtPath(change.after, change.path, marks),
  });
  return { ...decision, edits: decision.edits.map(mask), drift: decision.drift.map(mask) };
}

/**
 * Copies the sensitivity marks of an object to one of its nested values. `path` is the location of `value` in the
 * object.
 */
function applyMarksAtPath(value: Value, path: Path, marks: readonly ValuePathWithMarks[]): Value {
  const inside = marks
    .filter((mark) => mark.path.length > path.length && isWithinPath(mark.path, path))
    .map((mark) => ({ path: mark.path.slice(path.length), marks: mark.marks }));
  const above = marks.filter((mark) => isWithinPath(path, mark.path));
  return withMarks(
    markPaths(value, inside),
    above.flatMap((mark) => [...mark.marks]),
  );
}
