/**
 * @module Removes the edits that a restore has brought back after their removal (rule C24). Their steps have left the state,
 * and the rest of the file may have changed since, so the host keeps each instance for an ordinary second removal.
 */
import { getHostIdentity, getSshBlock } from "../../host/login/index.ts";
import { selectLines } from "../../host/shell/restore/restore-store.ts";
import type { StepKind } from "../../resources/framework/kind.ts";
import { isSkipped } from "../../revision/skipped-instances.ts";
import { getFields, setPath } from "../../values/nested-values.ts";
import { at } from "../../values/path.ts";
import { fromPlain, type PlainObject } from "../../values/plain-data.ts";
import { schemaType } from "../../values/schema/schema.ts";
import { isNull, nullValue, type Value } from "../../values/value.ts";
import type { ApplyRequest, ApplyResponse } from "../provider.ts";
import { findSession, InstanceFailure, type ProviderContext } from "../provider-context.ts";
import { decodePrivate, encodePrivate } from "../stored/private-data.ts";
import { plainObject } from "../terraform-value-conversion.ts";
import { getStoreName, listStores, ownsFiles, savesFiles } from "./restorable-step.ts";
import type { RestoringHandler } from "./restore-records.ts";
import { getRestoreName, listGroup, queryReturned } from "./restoring-handlers.ts";

interface RemovedEdit {
  readonly type: string;
  /** The stored instance, without its login. */
  readonly object: PlainObject;
  /** The private data, in Base64. */
  readonly data: string;
  /** The ID of the edit that an update has put in its place. */
  readonly successor: string | undefined;
}

/** Returns the record of an edit that a request removes, or replaces with the edit that has the ID `successor`. */
export function encodeRemovedEdit(
  { type, schema }: StepKind,
  { prior, plannedPrivate }: Pick<ApplyRequest, "prior" | "plannedPrivate">,
  successor?: string,
): string {
  // An update replaces the old text even if the step had only adopted it.
  const object = { ...plainObject(prior), ssh: null, ...(successor && { on_remove: "delete" }) };
  const data = Buffer.from(encodePrivate(schema, decodePrivate(schema, plannedPrivate))).toString("base64");
  return Buffer.from(JSON.stringify({ type, object, data, successor } satisfies RemovedEdit)).toString(
    "base64",
  );
}

/** Returns the edits in the output of {@link queryReturned} that no step manages. */
export function listReturnedEdits(context: ProviderContext, { session }: RestoringHandler, output: string) {
  const { instances } = context.plannedChanges.on(getHostIdentity(session));
  const hasId = (object: Value, id: unknown) =>
    !isNull(object) && !isSkipped(object) && getFields(object)!.get("id")!.data === id;
  return selectLines(output, "edit")
    .filter(Boolean)
    .flatMap((line) => {
      const { type, object, data, successor }: RemovedEdit = JSON.parse(
        Buffer.from(line, "base64").toString(),
      );
      const kind = context.kinds.get(type);
      if (kind?.role !== "step" || ownsFiles(kind)) return [];
      const prior = fromPlain(object, schemaType(kind.schema));
      // A successor that has survived the refresh finds the old text itself, and keeps its position.
      const isManaged = instances.some(
        (one) =>
          one.kind.type === type &&
          (hasId(one.planned, object.id) || (one.stage === "planned" && hasId(one.prior, successor))),
      );
      return isManaged || !savesFiles(kind, prior)
        ? []
        : { kind, prior, id: String(object.id), plannedPrivate: Buffer.from(data, "base64") };
    });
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
  const session = stores.length > 0 && findSession(context, login);
  if (!session) return;
  // The host of a deleted or skipped handler may be gone, so only the markers that this run has seen count.
  if (!isNull(planned) && !isSkipped(planned)) await context.machines.getId(session);
  if (context.machines.getRestoreMarkers(session).length === 0) return;
  for (const handler of stores.flatMap((one) =>
    listGroup(context, context.restores.getHandler(session, one)),
  )) {
    const { store, progress } = handler;
    await context.locks.withLock(`${getHostIdentity(session)} restore ${store}`, async () => {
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
