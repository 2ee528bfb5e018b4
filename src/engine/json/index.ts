/**
 * @module The public interface of the JSON formats: plans, states and outputs as OpenTofu prints them, with Conn3x's additions.
 * Source: https://opentofu.org/docs/internals/json-format/
 */
export { actionWord, reasonData, shortReason } from "./action-words.ts";
export { type Declarations, declarationsOf, providerLogin } from "./declarations.ts";
export { changesHost, type Effect, effectOf } from "./effect.ts";
export { exactJson, objectText, plainText } from "./exact-json.ts";
export { inOrder } from "./modules-json.ts";
export { changeJson, planJson } from "./plan-json.ts";
export { outputChanges } from "./plan-outputs-json.ts";
export { readSnapshot, type SnapshotFile } from "./read-snapshot.ts";
export { runData } from "./run-data.ts";
export type { Json, JsonObject, ResourceChange, Snapshot, WrittenSetting } from "./snapshot.ts";
export { compactJson, outputsJson, stateJson } from "./state-json.ts";
