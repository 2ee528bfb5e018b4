/**
 * @module Records each migration in the directories of the handlers that it affects, before it starts (rule C24). The
 * record therefore outlasts a kill and a reboot. It is deleted with the directory when the handler succeeds.
 */
import { randomBytes } from "node:crypto";
import { getRoute } from "../../host/login/index.ts";
import { deleteMigrationRecord, writeMigrationRecord } from "../../host/shell/restore/migration-records.ts";
import type { Script } from "../../host/shell/script.ts";
import type { ReadOnlySession } from "../../host/ssh/index.ts";
import { networkOnlySuffix } from "../../resources/framework/network-services.ts";
import { getRootName } from "../../revision/edits-and-drift.ts";
import { getFields } from "../../values/nested-values.ts";
import { collectStrings } from "../../values/secrets/secret-registry.ts";
import { stepPath } from "../../values/step-name.ts";
import { isNull, isUnknown, type Value } from "../../values/value.ts";
import type { HostChange } from "../change/host-change.ts";
import { settle } from "../concurrency.ts";
import { getPassword, setsDatabasePassword } from "../guards/kind-safeguards.ts";
import { isConnectionFailure } from "../hosts/host-diagnostics.ts";
import { getRestoreName, listStores, savesFiles } from "../objects/restorable-step.ts";
import type { HostWriter } from "../operations/host-writer.ts";
import { type ProviderContext, toDiagnostic } from "../provider-context.ts";
import type { Migration, RestoringHandler } from "../restore/restore-records.ts";
import { affectsHandler, isMigration } from "./migration-scope.ts";

type GetWriter = (session: ReadOnlySession) => HostWriter;

/**
 * Records the migration that a change is about to run. If the change saves files instead, it adds the earlier migrations
 * that their handler has missed, because an external engine does not show a new handler before its turn.
 *
 * A record for the change's own session goes with its first request. Only other hosts and users need their own.
 */
export async function recordMigrations(change: HostChange, getWriter: GetWriter): Promise<void> {
  const { context, session, request, action, progress } = change;
  const { restores } = context;
  const object = action === "apply" ? request.planned : request.prior;
  const sending: Promise<unknown>[] = [];
  const send = (target: ReadOnlySession, record: Script): void => {
    const writer = getWriter(target);
    if (target === session && writer.runBeforeNextChange) writer.runBeforeNextChange(record);
    else sending.push(settle(writer.mutate(record, { purpose: "record a migration" })));
  };
  const record = (migration: Migration, handler: RestoringHandler): void => {
    if (handler.progress.outcome || migration.recordedFor.has(handler) || !migration.affects(handler)) return;
    migration.recordedFor.add(handler);
    handler.progress.hasMigrationRecord = true;
    send(handler.session, writeMigrationRecord(handler.store, migration.id));
  };

  if (savesFiles(context.kinds.get(request.type)!, object))
    for (const store of listStores(object)) {
      const handler = restores.getHandler(session, store);
      handler.stepConfigs.push(request.config);
      for (const migration of restores.migrations) record(migration, handler);
    }
  const migration = progress.migration ?? describeMigration(change);
  if (migration !== undefined) {
    progress.migration = migration;
    restores.migrations.add(migration);
    for (const { store } of context.machines.getRestoreMarkers(session)) restores.getHandler(session, store);
    for (const handlers of restores.hosts.values())
      for (const handler of handlers.values())
        if (migration.affects(handler) && mayHaveFiles(context, handler)) record(migration, handler);
  }
  await Promise.all(sending);
}

/** Returns the migration that a change runs, if any. A new password affects the handlers whose steps contain it. */
function describeMigration({
  context,
  session,
  request,
  action,
  progress,
}: HostChange): Migration | undefined {
  if (action !== "apply") return undefined;
  const { type, planned, config, instance } = request;
  const create = (affects: Migration["affects"]): Migration => {
    const { name, role } = context.kinds.get(type)!;
    return {
      id: randomBytes(8).toString("hex"),
      name: instance ? stepPath(instance) : `a ${name} ${role === "step" ? "step" : "handler"}`,
      recordedFor: new Set(),
      affects,
    };
  };
  if (isMigration(type, planned)) {
    const host = getRoute(session);
    return create((handler) => {
      const isItself = handler.declared?.planned === planned;
      return !isItself && affectsHandler(planned, handler.store, getRoute(handler.session) === host);
    });
  }
  if (!setsDatabasePassword(type)) return undefined;
  const password = getPassword(config);
  const isNew = progress.changing?.changes.some(({ path }) => getRootName(path) === "password");
  if (password === undefined || !isNew) return undefined;
  return create(({ stepConfigs }) => stepConfigs.some((one) => containsPassword(one, password)));
}

/** Checks whether the settings of a step contain a password, either as it is or as a part of a URL. */
const containsPassword = (config: Value, password: string): boolean =>
  collectStrings(config).some(
    (text) => text.includes(password) || text.includes(encodeURIComponent(password)),
  );

/** Checks whether a handler has old versions, or may get some in this run. No other handler would delete a record. */
function mayHaveFiles(context: ProviderContext, handler: RestoringHandler): boolean {
  const { session, store, progress, declared } = handler;
  if (progress.saving || progress.hasInheritedFiles) return true;
  if (context.machines.getRestoreMarkers(session).some((marker) => marker.store === store)) return true;
  if (declared === undefined) return false;
  const name = getRestoreName(declared.planned) ?? getRestoreName(declared.prior);
  if (name?.endsWith(networkOnlySuffix)) return false;
  // An external engine does not show a step before its turn.
  if (context.engine !== "embedded") return handler.isReplaced === true;
  const { instances } = context.plannedChanges.on(getRoute(session));
  return instances.some(({ kind, prior, planned }) => {
    const object = isNull(planned) ? prior : planned;
    if (!savesFiles(kind, object) || !listStores(object).includes(store)) return false;
    return isNull(planned) || isUnknown(getFields(planned)!.get("revision")!);
  });
}

/** Checks whether a change that has failed may have done some of its work, because it was killed or has said so. */
export function mayHaveMigrated({ context, progress }: HostChange, error: unknown): boolean {
  const failure = toDiagnostic(error);
  if (progress.mayHaveWorked || context.stopping.aborted || isConnectionFailure(failure)) return true;
  return failure.code === "command-timeout" || failure.code === "failed-after-change";
}

/** Deletes the records of a migration that has failed or has reported no change. A record that stays only keeps new files. */
export async function withdrawMigration(
  { context, progress }: HostChange,
  getWriter: GetWriter,
): Promise<void> {
  const { migration } = progress;
  if (migration === undefined) return;
  progress.migration = undefined;
  context.restores.migrations.delete(migration);
  const deletions = [...migration.recordedFor].map(({ session, store }) =>
    getWriter(session).mutate(deleteMigrationRecord(store, migration.id), {
      purpose: "delete the record of a migration",
    }),
  );
  await Promise.allSettled(deletions);
}
