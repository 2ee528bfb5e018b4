/** @module Finds the handlers that will keep their new files because a migration precedes them (rule C24). */
import { type Diagnostic, warningDiagnostic } from "../../diagnostics/diagnostic.ts";
import { getDeclaredRoute, getSshBlock } from "../../host/login/index.ts";
import { kinds } from "../../resources/index.ts";
import { getRootName } from "../../revision/edits-and-drift.ts";
import { isUpToDate } from "../../revision/forecast.ts";
import { describeKeptFiles } from "../../revision/plan-decision.ts";
import { getFields } from "../../values/nested-values.ts";
import { stepPath } from "../../values/step-name.ts";
import { appliesObject } from "../forecast/instance-transition.ts";
import { getMigrationScope, isNetworkObject, setsDatabasePassword } from "../guards/kind-safeguards.ts";
import { affectsHandler, isMigration } from "../migrations/migration-scope.ts";
import { getRestoreName, getStoreName, listRestoringHandlers, savesFiles } from "../restore/index.ts";
import type { Change } from "./change.ts";

/** Yields the handlers with the note to add to their decisions. */
export function* reviewMigrations<C extends Change>(changes: readonly C[]) {
  const applied = changes.filter(isApplied);
  const migrations = applied.filter(mayMigrate);
  if (migrations.length === 0) return;
  // One instance stands for a resource on the other hosts, so that the search does not grow with their number.
  const samples = [...new Map(migrations.map((one) => [one.resource, one])).values()];
  const byHost = Map.groupBy(applied, ({ subject }) => subject.host);
  for (const handler of applied) {
    const migration = findMigration(handler, byHost.get(handler.subject.host)!, samples);
    if (migration !== undefined)
      yield [handler, describeNote(migration, stepPath(migration.subject))] as const;
  }
}

/** Returns a function to call for each change that OpenTofu or Terraform plans. They plan a handler after its steps. */
export function createMigrationCheck(): (change: Change) => readonly Diagnostic[] {
  const byHost = new Map<unknown, Change[]>();
  const shared: Change[] = [];
  return (change) => {
    if (!isApplied(change)) return [];
    const onHost = byHost.getOrInsert(getDeclaredRoute(getSshBlock(change.after)), []);
    const migration = findMigration(change, onHost, shared);
    onHost.push(change);
    if (changesPassword(change) || (mayMigrate(change) && getMigrationScope(change.after).allHosts))
      shared.push(change);
    if (migration === undefined) return [];
    const { name, role } = kinds.get(migration.type)!;
    const note = describeNote(migration, `an earlier ${name} ${role === "step" ? "step" : "handler"}`);
    const detail = `This handler ${note}. To restore them nevertheless, set restore_on_failure = true.`;
    return [warningDiagnostic("files-not-restored", "Handler will not restore its files", detail)];
  };
}

const isApplied = (change: Change): boolean => appliesObject(change) && !isUpToDate(change.decision);

const mayMigrate = (change: Change): boolean =>
  isMigration(change.type, change.after) || changesPassword(change);

const describeNote = (migration: Change, name: string): string =>
  describeKeptFiles(
    changesPassword(migration) ? `the password of ${name}, if the new ones contain it` : name,
  );

const savesFilesFor = ({ type, after }: Change, handler: string): boolean =>
  listRestoringHandlers(after)?.includes(handler) === true && savesFiles(kinds.get(type)!, after);

const changesPassword = ({ type, decision }: Change): boolean =>
  setsDatabasePassword(type) && decision.edits.some(({ path }) => getRootName(path) === "password");

/**
 * Returns the first migration that precedes a handler and keeps it from restoring its files.
 *
 * @param onHost the changes on the handler's host
 * @param elsewhere the migrations on any host
 */
function findMigration(
  handler: Change,
  onHost: readonly Change[],
  elsewhere: readonly Change[],
): Change | undefined {
  const name = getRestoreName(handler.after);
  if (name === undefined || getFields(handler.after)!.get("restore_on_failure")!.data === true)
    return undefined;
  const steps = onHost.filter((step) => savesFilesFor(step, name));
  if (steps.length === 0 || steps.some(({ after }) => isNetworkObject(after))) return undefined;
  const keepsFiles = (migration: Change, isOnSameHost: boolean): boolean => {
    const isLater = migration.predecessors?.includes(handler.resource) === true;
    if (isLater || migration.resource === handler.resource) return false;
    return changesPassword(migration) || affectsHandler(migration.after, getStoreName(name), isOnSameHost);
  };
  return (
    onHost.find((one) => mayMigrate(one) && keepsFiles(one, true)) ??
    elsewhere.find((one) => keepsFiles(one, false))
  );
}
