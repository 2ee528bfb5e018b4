/**
 * @module The public interface of the JSON formats: plans, states and outputs as OpenTofu prints them, with Conn3x's additions.
 * Source: https://opentofu.org/docs/internals/json-format/
 */

export { getUiReason, reasonData, uiActionNames } from "./action-names.ts";
export { type AppliedChangeResult, ApplyEventRecorder, type ChangeApplyStatus } from "./apply-results.ts";
export { type ChangeEffect, changesHost, classifyEffect } from "./change-effect.ts";
export { exactJson, objectJson, plainJson } from "./exact-json.ts";
export { explainReasons, getDriftCause } from "./explain-reasons.ts";
export { isBookkeeping, leavesAccess } from "./is-bookkeeping.ts";
export { sortInstances } from "./modules-json.ts";
export { changeData, planJson } from "./plan-json.ts";
export { outputChangesJson } from "./plan-outputs-json.ts";
export { readSnapshot, type SnapshotFile } from "./read-snapshot.ts";
export {
  type ConfigurationDeclarations,
  collectDeclarations,
  getProviderLogin,
} from "./resource-declarations.ts";
export { runData } from "./run-metadata-json.ts";
export type { Json, JsonObject, ResourceChange, Snapshot, WrittenSetting } from "./snapshot.ts";
export { compactJson, outputsJson, stateJson } from "./state-json.ts";
