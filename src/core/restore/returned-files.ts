/**
 * @module Deletes the files that a restore has brought back after their removal (rule C24). Their steps have left the state,
 * so the pending handler owns the deletion until a step manages the path again.
 */
import { type DiagnosticCallback, warningDiagnostic } from "../../diagnostics/diagnostic.ts";
import { getRoute } from "../../host/login/index.ts";
import { repeatRemovals, selectLines } from "../../host/shell/restore/restore-store.ts";
import { pathKey } from "../../model/key.ts";
import { getOwnPath, getPathTraits } from "../../resources/framework/paths/path-traits.ts";
import { isSkipped } from "../../revision/skipped-instances.ts";
import { isWithin } from "../../values/host-path.ts";
import { isNull } from "../../values/value.ts";
import { listClaims } from "../claims/list-claims.ts";
import { getOwnerRevision } from "../ownership/host-owners.ts";
import type { ProviderContext } from "../provider-context.ts";
import { plainObject } from "../terraform-value-conversion.ts";
import type { RestoringHandler } from "./restore-records.ts";
import { describeStores, queryReturned, recordSaving, sendStoreRequest } from "./restoring-handlers.ts";
import { listReturnedEdits } from "./returned-edits.ts";

/** Returns the paths that no step claims, or undefined if the host had no removal when this run identified it. */
async function findReturnedFiles(context: ProviderContext, handler: RestoringHandler) {
  const { session } = handler;
  const output = await queryReturned(context, handler);
  if (output === undefined) return undefined;
  const host = getRoute(session);
  const record = context.plannedChanges.on(host);
  const { model } = record.buildOwners(context.names.of(host));
  const isClaimed = (path: string) =>
    model
      .at(pathKey(path))
      .some(({ step, claim }) => claim.role !== "forbids" && ["declared", "written"].includes(step.status));
  const filling = record.instances.flatMap(({ kind, prior, planned }) => {
    const fills = kind.role === "step" && getPathTraits(kind.schema).fills;
    if (!fills || isNull(planned) || isSkipped(planned)) return [];
    const root = getOwnPath(plainObject(planned));
    if (!root) return [];
    const names = listClaims(kind, planned)
      .find(({ entries }) => entries)
      ?.entries?.list();
    return {
      root: context.names.resolve(host, root),
      names,
      isChanged: getOwnerRevision(planned) !== getOwnerRevision(prior),
    };
  });
  // The model omits the entries of a tree, and an archive does not list its files at all.
  const listed = new Set(filling.flatMap(({ root, names = [] }) => names.map((name) => `${root}/${name}`)));
  const isFilled = (path: string) =>
    filling.some(({ root, names, isChanged }) => !names && isChanged && isWithin(path, root));
  const list = (word: string) =>
    selectLines(output, word).filter((path) => !isClaimed(path) && !listed.has(path));
  return {
    deleted: list("returned").filter((path) => !isFilled(path)),
    edits: listReturnedEdits(context, handler, output),
    directories: list("directory"),
    kept: [
      ...list("changed").map((path) => `${path}, because it has changed since the restore`),
      ...list("returned").flatMap((path) => (isFilled(path) ? `${path}, because a step may deliver it` : [])),
    ],
  };
}

/**
 * Returns the plan's lines about the returned files and edits of a handler (rule P4).
 *
 * @throws HostError if the host cannot be queried
 */
export async function describeReturnedFiles(
  context: ProviderContext,
  handler: RestoringHandler,
): Promise<readonly string[]> {
  const { deleted = [], edits = [], kept = [] } = (await findReturnedFiles(context, handler)) ?? {};
  return [
    ...deleted.map((path) => `deletes ${path}, which was restored after its removal`),
    ...edits.map(({ kind, id }) => `removes the ${kind.name} ${id}, which was restored after its removal`),
    ...kept.map((text) => `keeps ${text}`),
  ];
}

/**
 * Saves and deletes the returned files of some handlers, once in each run. It must precede the changes of their steps,
 * because a service may reject a configuration with both the old and the new name of a file.
 *
 * @throws InstanceFailure or HostError if a file cannot be deleted
 */
export async function deleteReturnedFiles(
  context: ProviderContext,
  handlers: readonly RestoringHandler[],
  note: DiagnosticCallback,
): Promise<void> {
  for (const handler of handlers) {
    const { session, store, progress } = handler;
    const host = getRoute(session);
    await context.locks.withLock(`${host} restore ${store}`, async () => {
      if (progress.hasRepeatedRemovals) return;
      await context.machines.getId(session);
      const { deleted = [], directories = [], kept = [] } = (await findReturnedFiles(context, handler)) ?? {};
      if (deleted.length > 0) {
        const removals = repeatRemovals(describeStores(context, [handler]), deleted, directories);
        // The counter keeps a handler from being skipped for a start that has loaded these files.
        await context.writes.count(host, 1, () =>
          sendStoreRequest(session, "delete the restored files again", removals),
        );
        recordSaving(context, handler);
      }
      progress.hasRepeatedRemovals = true;
      for (const text of kept) note(keptWarning(handler, text));
    });
  }
}

const keptWarning = ({ session }: RestoringHandler, text: string) =>
  warningDiagnostic(
    "object-not-deleted",
    `Object was not deleted: ${text.slice(0, text.lastIndexOf(", because"))}`,
    `${session.login.host}: Conn3x keeps ${text}. Its step was removed, and a failed apply had restored it. Delete it manually if you do not need it.`,
  );
