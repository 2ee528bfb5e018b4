/** @module Finds the handlers that will keep their new files because a migration precedes them (rule C24). */
import { kinds } from "../../resources/index.ts";
import { getRootName } from "../../revision/edits-and-drift.ts";
import { isUpToDate } from "../../revision/forecast.ts";
import { describeKeptFiles } from "../../revision/plan-decision.ts";
import { getFields } from "../../values/nested-values.ts";
import { stepPath } from "../../values/step-name.ts";
import { appliesObject } from "../forecast/instance-transition.ts";
import { isNetworkObject, setsDatabasePassword } from "../guards/kind-safeguards.ts";
import { affectsHandler, isMigration } from "../migrations/migration-scope.ts";
import { getRestoreName, getStoreName, listRestoringHandlers, savesFiles } from "../restore/index.ts";
import type { Change } from "./change.ts";

/** Yields the handlers with the note to add to their decisions. */
export function* reviewMigrations<C extends Change>(changes: readonly C[]) {
  const applied = changes.filter((one) => appliesObject(one) && !isUpToDate(one.decision));
  const migrations = applied.filter((one) => isMigration(one.type, one.after) || changesPassword(one));
  if (migrations.length === 0) return;
  // One instance stands for a resource on the other hosts, so that the search does not grow with their number.
  const samples = new Map(migrations.map((one) => [one.resource, one]));
  const migrationsByHost = Map.groupBy(migrations, ({ subject }) => subject.host);
  const byHost = Map.groupBy(applied, ({ subject }) => subject.host);
  for (const handler of applied) {
    const { host } = handler.subject;
    const name = getRestoreName(handler.after);
    if (name === undefined || getFields(handler.after)!.get("restore_on_failure")!.data === true) continue;
    const steps = byHost.get(host)!.filter((step) => savesFilesFor(step, name));
    if (steps.length === 0 || steps.some(({ after }) => isNetworkObject(after))) continue;
    const candidates = [...(migrationsByHost.get(host) ?? []), ...samples.values()];
    const migration = findMigration(candidates, handler, getStoreName(name));
    if (migration !== undefined) yield [handler, describeKeptFiles(migration)] as const;
  }
}

const savesFilesFor = ({ type, after }: Change, handler: string): boolean =>
  listRestoringHandlers(after)?.includes(handler) === true && savesFiles(kinds.get(type)!, after);

const changesPassword = ({ type, decision }: Change): boolean =>
  setsDatabasePassword(type) && decision.edits.some(({ path }) => getRootName(path) === "password");

/** Names the first migration that precedes a handler and affects it. */
function findMigration(migrations: readonly Change[], handler: Change, store: string): string | undefined {
  for (const migration of migrations) {
    const { subject, after, resource } = migration;
    const isLater = migration.predecessors?.includes(handler.resource) === true;
    if (isLater || resource === handler.resource) continue;
    if (changesPassword(migration)) return `the password of ${stepPath(subject)}, if the new ones contain it`;
    if (affectsHandler(after, store, subject.host === handler.subject.host)) return stepPath(subject);
  }
  return undefined;
}
