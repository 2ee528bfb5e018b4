/** @module Converts between a deleted handler and its record on the host, from which a later apply runs it (rule C22). */

import { parseMarkerRun } from "../../host/shell/final-run-records.ts";
import type { ReadOnlySession } from "../../host/ssh/index.ts";
import { isRevision } from "../../revision/revision.ts";
import { fromJson, jsonText, toJson } from "../../values/json/json.ts";
import { asObject, objectAt, textAt } from "../../values/json/json-tree.ts";
import { setPath } from "../../values/nested-values.ts";
import { at } from "../../values/path.ts";
import { schemaType } from "../../values/schema/schema.ts";
import { nullValue, type Value } from "../../values/value.ts";
import { getOwnerRevision } from "../ownership/host-owners.ts";
import type { ApplyRequest } from "../provider.ts";
import type { ProviderContext } from "../provider-context.ts";
import { findChangeRecords } from "../read/unsaved-changes.ts";
import { decodePrivateField } from "../stored/private-data.ts";
import { plainObject } from "../terraform-value-conversion.ts";

/** The part of a handler's deletion that its final run needs. */
export type DeletedHandler = Pick<ApplyRequest, "type" | "prior" | "sensitivePaths">;

/** Returns the IDs of the earlier runs whose deleted handlers await a stored step. It does not contact the host. */
export const listAwaitingRuns = (
  context: ProviderContext,
  session: ReadOnlySession,
  step: Value,
): readonly string[] =>
  findChangeRecords(context, session, [String(getOwnerRevision(step))])
    .flatMap((name) => parseMarkerRun(name) ?? [])
    .filter((run) => run !== context.walk.id);

/** Returns the record of a handler, without its login and the settings that a final run does not use. */
export function encodeDeletedHandler({ kinds }: ProviderContext, { type, prior }: DeletedHandler): string {
  const stored = asObject(toJson(prior, schemaType(kinds.get(type)!.schema)));
  const object = { ...stored, ssh: null, verify: [] };
  return Buffer.from(jsonText({ type, object })).toString("base64");
}

/**
 * Returns the handler in a record, or undefined if the record is invalid. The host may have forged it, so the handler loses
 * its checks unless all of them run on the host.
 *
 * @param ssh the login of the step that has led to the record
 */
export function decodeDeletedHandler(
  { kinds }: ProviderContext,
  line: string,
  ssh: Value,
): DeletedHandler | undefined {
  const record = decodePrivateField(Buffer.from(line, "base64")) ?? {};
  const kind = kinds.get(textAt(record, "type") ?? "");
  if (kind?.role !== "action" || kind.finalRun === undefined) return undefined;
  const result = fromJson(objectAt(record, "object"), schemaType(kind.schema));
  if (!("value" in result) || !isRevision(textAt(record.object, "revision") ?? "")) return undefined;
  const handler = setPath(result.value, at("ssh"), () => ssh);
  const checks = kind.listChecks?.(plainObject(handler), "check") ?? [];
  const runsOnHost = checks.every((one) => one.do === "script" || one.do === "command");
  const prior = runsOnHost ? handler : setPath(handler, at("check"), ({ type }) => nullValue(type));
  // The record does not show which settings are sensitive.
  return { type: kind.type, prior, sensitivePaths: [at("check")] };
}
