/** @module Converts between planned instances and the changes that shards exchange. */
import type { AppliedInstance, Provider } from "../../core/index.ts";
import { DiagnosticCollector } from "../../engine/evaluate/diagnostic-collector.ts";
import type { LoadedConfiguration } from "../../engine/evaluate/load-configuration.ts";
import type { InstanceIdentity } from "../../engine/evaluate/resources/instance-identity.ts";
import type { PlannedInstance } from "../../engine/plan/planned-instance.ts";
import { loadStoredInstance, type RefreshedInstance } from "../../engine/plan/stored/refresh.ts";
import type { PlannedChange } from "../../engine/plan.ts";
import type { StateInstance } from "../../engine/state/state.ts";
import { getResourceAddress } from "../../engine/step-address.ts";
import { getStringAt } from "../../values/nested-values.ts";
import { at } from "../../values/path.ts";
import { isNull } from "../../values/value.ts";
import type { SharedChange } from "./shard-plan.ts";

const noBytes = new Uint8Array();

/**
 * Converts a change from another process to an instance that can be scheduled and compared, but not applied. Its values
 * keep their marks, and it has no configuration or bindings.
 */
export function toForeignInstance(
  change: SharedChange,
  { resources, types }: LoadedConfiguration,
): PlannedInstance {
  const { address, circuit, member, role, host, ownKey, isShared, key, deposed, before, after, prior } =
    change;
  const resource = getResourceAddress(change);
  const loaded = resources.get(resource);
  const type = loaded?.type ?? types.get(change.type)!;
  const subject: InstanceIdentity = {
    address,
    circuit,
    member,
    role,
    host,
    ...(ownKey !== undefined && { ownKey }),
    ...(isShared && { isShared }),
  };
  const common = { subject, resource, key, type, marks: [] };
  const existing: RefreshedInstance | undefined = isNull(before)
    ? undefined
    : {
        ...common,
        stored: { ...emptyStoredInstance, key, ...prior },
        before,
        object: before,
        private: change.claims?.priorPrivate ?? noBytes,
        login: undefined,
        movedFrom: undefined,
        unread: change.unread === true,
        changed: false,
      };
  return {
    ...common,
    ...(deposed !== undefined && { deposed }),
    loaded,
    existing,
    decision: change.decision,
    config: after,
    planned: after,
    priorPrivate: noBytes,
    unsettled: false,
    ...change.claims,
    plannedPrivate: noBytes,
    self: {},
    accesses: [],
  };
}

const emptyStoredInstance: Omit<StateInstance, "key"> = {
  tainted: false,
  schemaVersion: 0,
  attributes: "{}",
  sensitivePaths: "[]",
  private: noBytes,
  dependencies: [],
  createBeforeDestroy: false,
};

/** Decodes a stored instance without reading its host. Returns undefined if it is invalid or has an unknown type. */
export function decodeStored(
  { loaded, provider }: { readonly loaded: LoadedConfiguration; readonly provider: Provider },
  resource: string,
  typeName: string,
  stored: StateInstance,
): RefreshedInstance | undefined {
  const type = loaded.types.get(typeName);
  const logins = {
    forInstance: () => undefined,
    forHost: () => undefined,
    forRemovedInstance: () => undefined,
    findDriftMode: () => undefined,
  };
  const options = { loaded, provider, logins, resources: new Map(), reads: () => false, events: () => {} };
  return (
    type &&
    loadStoredInstance(options, resource, type, stored, (_, value) => value, new DiagnosticCollector())
  );
}

export const toAppliedInstance = ({ type, object, private: data }: RefreshedInstance): AppliedInstance => ({
  type: type.name,
  state: object,
  private: data,
});

const addressPath = [...at("ssh"), ...at("address")];

/** Returns the known SSH addresses of a change, which differ from its host's address if it sets `run_on`. */
export const listMachines = ({ before, after }: Pick<PlannedChange, "before" | "after">): readonly string[] =>
  [before, after].flatMap((object) => getStringAt(object, addressPath)?.toLowerCase() ?? []);

/** Returns the SSH addresses of an instance. See {@link listMachines}. */
export const listInstanceMachines = ({ existing, planned }: PlannedInstance): readonly string[] =>
  listMachines({ before: existing?.object ?? planned, after: planned });
