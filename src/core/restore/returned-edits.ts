/**
 * @module Removes the edits that a restore has brought back after their removal (rule C24). Their steps have left the state,
 * and the rest of the file may have changed since, so the host keeps each instance for an ordinary second removal.
 */
import { getRoute, getSshBlock } from "../../host/login/index.ts";
import { selectLines } from "../../host/shell/restore/restore-store.ts";
import type { StepKind } from "../../resources/framework/kind.ts";
import { isSkipped } from "../../revision/skipped-instances.ts";
import { fromJson, jsonText, toJson } from "../../values/json/json.ts";
import { asObject, objectAt, textAt } from "../../values/json/json-tree.ts";
import { getFields, setPath } from "../../values/nested-values.ts";
import { at } from "../../values/path.ts";
import { schemaType } from "../../values/schema/schema.ts";
import { isNull, nullValue, type Value } from "../../values/value.ts";
import { getEffectiveUser } from "../hosts/effective-user.ts";
import {
  getRestoreName,
  getStoreName,
  listStores,
  ownsFiles,
  savesFiles,
} from "../objects/restorable-step.ts";
import type { ApplyRequest, ApplyResponse } from "../provider.ts";
import { findSession, InstanceFailure, type ProviderContext } from "../provider-context.ts";
import {
  decodePrivate,
  decodePrivateField,
  encodePrivateField,
  privateToJson,
} from "../stored/private-data.ts";
import type { RestoringHandler } from "./restore-records.ts";
import { listGroup, queryReturned } from "./restoring-handlers.ts";

/**
 * Returns the record of an edit that a request removes, or replaces with the edit that has the ID `successor`. It has the
 * instance as the state stores it, without its login.
 */
export function encodeRemovedEdit(
  { type, schema }: StepKind,
  { prior, plannedPrivate }: Pick<ApplyRequest, "prior" | "plannedPrivate">,
  successor?: string,
): string {
  const stored = asObject(toJson(prior, schemaType(schema)));
  // An update replaces the old text even if the step had only adopted it.
  const object = successor ? { ...stored, ssh: null, on_remove: "delete" } : { ...stored, ssh: null };
  const data = privateToJson(schema, decodePrivate(schema, plannedPrivate));
  return Buffer.from(jsonText({ type, object, data, successor: successor ?? null })).toString("base64");
}

/** Returns undefined unless a record describes an edit that a handler can restore. The host may have forged it. */
function decodeRemovedEdit({ kinds }: ProviderContext, line: string) {
  const record = decodePrivateField(Buffer.from(line, "base64")) ?? {};
  const kind = kinds.get(textAt(record, "type") ?? "");
  if (kind?.role !== "step" || ownsFiles(kind)) return undefined;
  const result = fromJson(objectAt(record, "object"), schemaType(kind.schema));
  const id = textAt(record.object, "id");
  if (!("value" in result) || id === undefined || !savesFiles(kind, result.value)) return undefined;
  const plannedPrivate = encodePrivateField(objectAt(record, "data"));
  return { kind, prior: result.value, id, plannedPrivate, successor: textAt(record, "successor") };
}

/** Returns the edits in the output of {@link queryReturned} that no step manages. */
export function listReturnedEdits(context: ProviderContext, { session }: RestoringHandler, output: string) {
  const { instances } = context.plannedChanges.on(getRoute(session));
  const hasId = (object: Value, id: unknown) =>
    !isNull(object) && !isSkipped(object) && getFields(object)!.get("id")!.data === id;
  const edits = selectLines(output, "edit").flatMap((line) => decodeRemovedEdit(context, line) ?? []);
  const isDeclaredAgain = ({ kind, id, successor }: (typeof edits)[number]): boolean =>
    instances.some((one) => {
      if (one.kind.type !== kind.type) return false;
      if (hasId(one.planned, id)) return true;
      // A successor that has survived the refresh finds the old text itself, and keeps its position.
      return one.stage === "planned" && hasId(one.prior, successor);
    });
  return edits.filter((edit) => !isDeclaredAgain(edit));
}

/**
 * Removes the returned edits of the services that a step or handler belongs to, once in each run. It must precede the first
 * read of a notifying step, which may edit the same file.
 *
 * @param remove removes a step, and saves its file for the handler
 * @throws InstanceFailure or HostError if an edit cannot be removed
 */
export async function removeReturnedEdits(
  context: ProviderContext,
  { prior, planned, lastRun = prior, login = getSshBlock(isNull(planned) ? prior : planned) }: ApplyRequest,
  remove: (context: ProviderContext, kind: StepKind, request: ApplyRequest) => Promise<ApplyResponse>,
): Promise<void> {
  const names = [planned, lastRun].flatMap((one) => getRestoreName(one) ?? []);
  const stores = [...listStores(planned), ...names.map(getStoreName)];
  if (stores.length === 0) return;
  const session = findSession(context, login);
  if (session === undefined) return;
  // The host of a deleted or skipped handler may be gone, so only the markers that this run has seen count.
  if (!isNull(planned) && !isSkipped(planned)) await context.machines.getId(session);
  if (context.machines.getRestoreMarkers(session).length === 0) return;
  const handlers = stores.flatMap((one) => listGroup(context, context.restores.getHandler(session, one)));
  for (const handler of handlers) {
    // A user can write to its own store, so nobody else may act on its records.
    if (getEffectiveUser(handler.session.login) !== getEffectiveUser(session.login)) continue;
    const { store, progress } = handler;
    await context.locks.withLock(`${getRoute(session)} restore ${store}`, async () => {
      if (progress.hasRemovedEdits || progress.outcome) return;
      const output = (await queryReturned(context, handler)) ?? "";
      for (const { kind, prior, plannedPrivate } of listReturnedEdits(context, handler, output)) {
        // The login never comes from the host.
        const none = nullValue(prior.type);
        const request = {
          type: kind.type,
          prior: setPath(prior, at("ssh"), login!),
          planned: none,
          config: none,
          plannedPrivate,
          checked: true,
        };
        const failure = (await remove(context, kind, request)).diagnostics.find(
          ({ severity }) => severity === "error",
        );
        if (failure) throw new InstanceFailure(failure);
      }
      progress.hasRemovedEdits = true;
    });
  }
}
