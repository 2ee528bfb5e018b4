/**
 * @module Records information that the provider protocol cannot carry: why each change was planned, which reads failed,
 * and which objects were left on their hosts.
 * Provider calls do not include a resource address, so entries are keyed by attribute values, and identical instances
 * share an entry. A unique token in the private data would avoid this, but `show -json` omits private data and the plan
 * file format is not stable.
 */

import type { Key } from "../../../core/index.ts";
import {
  type Change,
  type DriftDescriptionsByAttribute,
  enforcedSettings,
  ownObject,
  type Provider,
  type ReadResponse,
  type RealNames,
} from "../../../core/index.ts";
import type { Diagnostic } from "../../../diagnostics/diagnostic.ts";
import { getDeclaredRoute, getSshBlock } from "../../../host/login/index.ts";
import type { RunEvidence } from "../../../revision/handlers/run-evidence.ts";
import type { Decision, KeepOnHostReason } from "../../../revision/plan-decision.ts";
import type { DeclaredRoute, MachineKey } from "../../../values/host-identifiers.ts";
import { unmarkDeep } from "../../../values/marks.ts";
import { isWhollyKnown } from "../../../values/nested-values.ts";
import { isNull, type Value } from "../../../values/value.ts";
import { valueKey } from "../../../values/value-lookup-key.ts";
import {
  affectsFileDiffs,
  type DiffedChange,
  hideSensitiveFileDiffs,
} from "../../plan/sensitive-file-diffs.ts";
import type { Plan, PlannedChange } from "../../plan.ts";
import {
  deserializeDecision,
  type SerializedPlannedAction,
  serializeDecision,
} from "../../saved/serialize-planned-action.ts";
import { ApprovedChanges } from "./approved-changes.ts";

/**
 * A side channel between Conn3x and its in-process provider. It records the results of provider calls, and carries
 * instructions for the apply, such as which objects to leave on their hosts.
 */
export interface ProviderSideChannel extends Pick<Provider, "readFreeze"> {
  /** Returns `Provider.storedGroups`, or undefined if no instance was planned in this process. */
  getStoredGroups(): Provider["storedGroups"];
  /**
   * Wraps a provider so that its calls are recorded here and it obeys instructions such as {@link keep}.
   */
  watch(provider: Provider): Provider;
  /**
   * Returns the action and reasons that the provider chose when it planned a change.
   * @param prior the prior object, or null for a creation or a forced replacement
   * @param planned the planned object, which for a replacement is the new object
   * @returns the decision, or undefined if the change was not recorded
   */
  decision(type: string, prior: Value, planned: Value): Decision | undefined;
  /** Returns `Decision.machine` for the address of an object. Unchanged instances have no recorded decision. */
  findMachine(object: Value): MachineKey | undefined;
  /** Checks whether the provider failed to read a stored or planned object from its host. */
  wasUnread(type: string, object: Value): boolean;
  /** Retries the failed read of an instance. Returns undefined if no read of that instance failed in this process. */
  retryRead(change: PlannedChange): Promise<ReadResponse> | undefined;
  /** Calls `Provider.listDeliveredFiles`. Returns undefined if no instance was planned in this process. */
  readonly listDeliveredFiles: NonNullable<Provider["listDeliveredFiles"]>;
  /** Checks whether OpenTofu or Terraform tried to refresh a resource instance, even if the read failed. */
  wasRead(type: string, stored: Value): boolean;
  /**
   * Checks whether a diagnostic from the refresh is about the whole host, such as a failed connection, rather than one
   * resource.
   */
  isHostDiagnostic(diagnostic: Diagnostic): boolean;
  /** Checks whether a destroyed resource was only removed from the state, leaving the real object on the host. */
  wasKept(type: string, prior: Value): boolean;
  /** Records that an object must stay on its host even if the engine requests its deletion. */
  keep(type: string, prior: Value, because: KeepOnHostReason): void;
  /** Records the parts of an object that its update or deletion must keep for other instances. */
  keepParts(type: string, prior: Value, shared: readonly Key[]): void;
  /** Returns the reason that was passed to {@link keep} for an object, or undefined if the object is not to be kept. */
  keepReason(type: string, prior: Value): KeepOnHostReason | undefined;
  /** The changes that are being applied. */
  readonly approved: ApprovedChanges;
  /** Makes later plans evaluate the guards of new commands, as `-adopt` requires. */
  checkGuards(): void;
  /**
   * Returns the other names that the refresh found for an object on its host, or undefined if this process did not
   * refresh the object.
   */
  realNames(type: string, prior: Value): RealNames | undefined;
  /** Returns the other names of all objects that this process has refreshed or planned. */
  listRealNames(): readonly (RealNames | undefined)[];
  /** Returns the errors that the plan expects from removing a stored object. See `PlanResponse.removalErrors`. */
  removalErrors(type: string, prior: Value): readonly Diagnostic[] | undefined;
  /**
   * Returns the details of the drift that the refresh found for a resource, as an object to spread into its
   * `PlannedChange`.
   */
  differences(type: string, refreshed: Value): Pick<PlannedChange, "differences">;
  /**
   * Sets the SSH settings to use when a resource is deleted, overriding the possibly outdated settings in the state.
   */
  setDeletionLogin(type: string, prior: Value, login: Value): void;
  /**
   * Returns the settings and names used to detect whether two resources manage the same object. Returns undefined if
   * the resource was not planned.
   */
  desiredObject(type: string, planned: Value): DesiredObjectSettings | undefined;
  /** Checks whether any planned configuration contains values that are unknown until the apply. */
  hasUnknown(): boolean;
  /** Returns the recorded data that must be stored in a saved plan file, as JSON-serialisable values. */
  serialise(coverage?: Plan["coverage"]): SavedSideChannelData;
}

/**
 * The desired settings of a planned object and its names on the host. They are used to detect two resources that manage
 * the same object.
 */
export type DesiredObjectSettings = Pick<
  Change,
  "wanted" | "realNames" | "currentFiles" | "deferredErrors" | "addSecrets"
>;

/**
 * The results of plan-time provider calls that are stored in a saved plan file, so that they are available at apply
 * time.
 */
export interface SavedSideChannelData {
  readonly decisions: readonly {
    readonly prior: string;
    readonly planned: string;
    readonly decision: SerializedPlannedAction;
  }[];
  readonly unread: readonly string[];
  readonly read: readonly string[];
  readonly keeps: readonly (readonly [object: string, because: KeepOnHostReason])[];
  readonly runEvidence?: readonly (readonly [address: string, evidence: RunEvidence])[];
  readonly keptParts?: readonly (readonly [object: string, shared: readonly Key[]])[];
  readonly differences?: readonly (readonly [object: string, differences: DriftDescriptionsByAttribute])[];
}

interface RecordedPlanDecision {
  readonly planned: string;
  readonly decision: Decision;
}

const objectKey = (type: string, object: Value): string => `${type} ${valueKey(object)}`;

const diagnosticKey = ({ severity, summary, detail }: Diagnostic): string =>
  JSON.stringify([severity, summary, detail.trim()]);

/**
 * Creates the side channel that records the results of provider calls.
 * @param saved previously recorded data to start from, such as the data in a saved plan
 */
export function createProviderLog(
  saved: SavedSideChannelData = { decisions: [], unread: [], read: [], keeps: [] },
): ProviderSideChannel {
  const entries = new Map<string, RecordedPlanDecision[]>();
  const unread = new Set(saved.unread);
  const read = new Set(saved.read);
  const failedReads = new Map<string, () => Promise<ReadResponse>>();
  const kept = new Set<string>();
  const toKeep = new Map(saved.keeps);
  const keptParts = new Map(saved.keptParts);
  const approved = new ApprovedChanges(new Map(saved.runEvidence));
  const logins = new Map<string, Value>();
  const machines = new Map<DeclaredRoute | undefined, MachineKey>();
  const hostDiagnostics = new Set<string>();
  const wants = new Map<string, DesiredObjectSettings>();
  const realNames = new Map<string, RealNames>();
  const removalErrors = new Map<string, readonly Diagnostic[]>();
  const differences = new Map(saved.differences);
  let hasUnknown = false;
  let checksRunConditions = false;
  let planner: Provider | undefined;
  const diffed: DiffedChange[] = [];
  const listRealNames = () => [...realNames.values(), ...[...wants.values()].map((one) => one.realNames)];
  /** Serializes the decisions without the diffs that could quote write-only content, which must never be saved. */
  const serializeEntries = (coverage: Plan["coverage"]) => {
    const hidden = new Map(
      hideSensitiveFileDiffs(diffed, coverage, listRealNames()).map(({ decision }, i) => [
        diffed[i]!.decision,
        decision,
      ]),
    );
    return [...entries].flatMap(([prior, found]) =>
      found.map(({ planned, decision }) => ({
        prior,
        planned,
        decision: serializeDecision(hidden.get(decision) ?? decision),
      })),
    );
  };
  const recordMachine = (object: Value, { machine }: Decision): void => {
    if (machine !== undefined) machines.set(getDeclaredRoute(getSshBlock(object)), machine);
  };
  const addEntry = (prior: string, entry: RecordedPlanDecision): void => {
    entries.getOrInsert(prior, []).push(entry);
  };
  for (const { prior, planned, decision } of saved.decisions)
    addEntry(prior, { planned, decision: deserializeDecision(decision) });
  return {
    approved,
    checkGuards() {
      checksRunConditions = true;
    },
    listDeliveredFiles: async (type, planned) => planner?.listDeliveredFiles?.(type, planned),
    getStoredGroups: () => planner?.storedGroups,
    readFreeze: async (login, isFresh) => planner?.readFreeze?.(login, isFresh),
    watch: (provider) => ({
      ...provider,
      async readResource(request) {
        const response = await provider.readResource(request);
        const key = objectKey(request.type, request.current);
        read.add(key);
        for (const diagnostic of response.diagnostics)
          if (diagnostic.attribute === undefined && diagnostic.code !== "host-read-failed")
            hostDiagnostics.add(diagnosticKey(diagnostic));
        if (response.realNames !== undefined)
          realNames.set(objectKey(request.type, response.state), response.realNames);
        if (response.differences !== undefined)
          differences.set(objectKey(request.type, response.state), response.differences);
        if (response.unread) {
          unread.add(key);
          failedReads.set(key, () => provider.readResource(request));
        } else unread.delete(key);
        return response;
      },
      async planResource(request) {
        planner = provider;
        const response = await provider.planResource(
          checksRunConditions ? { ...request, checksRunConditions } : request,
        );
        const prior = objectKey(request.type, request.prior);
        if (response.removalErrors !== undefined) removalErrors.set(prior, response.removalErrors);
        const schema = provider.schema.resources.get(request.type);
        if (schema !== undefined && !isNull(request.config)) {
          recordMachine(request.config, response.decision);
          hasUnknown ||= !isWhollyKnown(request.config);
          const real = response.realNames ?? realNames.get(prior);
          wants.set(objectKey(request.type, response.planned), {
            wanted: enforcedSettings(schema, request.config),
            ...(real === undefined ? {} : { realNames: real }),
            ...(response.currentFiles && { currentFiles: response.currentFiles }),
            ...(response.addSecrets && { addSecrets: response.addSecrets }),
            ...(response.deferredErrors && { deferredErrors: response.deferredErrors }),
          });
        }
        const change = {
          type: request.type,
          before: request.prior,
          after: response.planned,
          decision: response.decision,
        };
        if (affectsFileDiffs(change)) diffed.push(change);
        if (response.decision.action === "none" && !response.decision.isSuspended) return response;
        addEntry(prior, {
          planned: valueKey(response.planned),
          decision: response.decision,
        });
        if (response.unseen) unread.add(objectKey(request.type, response.planned));
        return response;
      },
      async applyResource(request) {
        const key = objectKey(request.type, request.prior);
        // The provider hands over an object that another instance declares.
        const isHandedOver = toKeep.get(key) === "shared" && keptParts.has(key);
        if (isNull(request.planned) && toKeep.has(key) && !isHandedOver) {
          kept.add(key);
          return { state: request.planned, private: new Uint8Array(), diagnostics: [], kept: true };
        }
        const login = isNull(request.planned) ? logins.get(key) : undefined;
        const response = await approved.apply(provider, {
          ...request,
          ...(login && { login }),
          kept: toKeep.has(key) ? [ownObject, ...(keptParts.get(key) ?? [])] : keptParts.get(key),
        });
        if (response.kept === true) kept.add(key);
        return response;
      },
    }),
    decision(type, prior, planned) {
      const found = entries.get(objectKey(type, prior)) ?? [];
      const key = valueKey(planned);
      const exact = found.findLast((entry) => entry.planned === key);
      // OpenTofu plans a replacement twice and shows the second result, which may differ from the recorded value. If
      // there is no exact match, use the most recent `replace` entry.
      return (exact ?? found.findLast(({ decision }) => decision.action === "replace"))?.decision;
    },
    findMachine: (object) => machines.get(getDeclaredRoute(getSshBlock(object))),
    wasUnread: (type, stored) => unread.has(objectKey(type, stored)),
    retryRead: ({ type, before }) => failedReads.get(objectKey(type, unmarkDeep(before).value))?.(),
    wasRead: (type, stored) => read.has(objectKey(type, stored)),
    isHostDiagnostic: (diagnostic) => hostDiagnostics.has(diagnosticKey(diagnostic)),
    wasKept: (type, prior) => kept.has(objectKey(type, prior)),
    keep: (type, prior, because) => void toKeep.set(objectKey(type, prior), because),
    keepParts: (type, prior, shared) => void keptParts.set(objectKey(type, prior), shared),
    keepReason: (type, prior) => toKeep.get(objectKey(type, prior)),
    removalErrors: (type, prior) => removalErrors.get(objectKey(type, prior)),
    realNames: (type, prior) => realNames.get(objectKey(type, prior)),
    listRealNames,
    differences(type, refreshed) {
      const found =
        differences.size === 0 ? undefined : differences.get(objectKey(type, unmarkDeep(refreshed).value));
      return found === undefined ? {} : { differences: found };
    },
    setDeletionLogin: (type, prior, login) => void logins.set(objectKey(type, prior), login),
    desiredObject: (type, planned) => wants.get(objectKey(type, planned)),
    hasUnknown: () => hasUnknown,
    serialise: (coverage) => ({
      decisions: serializeEntries(coverage),
      unread: [...unread],
      read: [...read],
      keeps: [...toKeep],
      runEvidence: [...approved.evidence],
      ...(keptParts.size > 0 && { keptParts: [...keptParts] }),
      ...(differences.size > 0 && { differences: [...differences] }),
    }),
  };
}
