/** @module Classifies steps by their part in a run with `-adopt` (rule C18). */
import { isLiveRead } from "../../resources/framework/kind.ts";
import { kinds } from "../../resources/index.ts";
import { parseDriftPolicy } from "../../revision/drift-policy.ts";
import { getFields } from "../../revision/proposed-new-state.ts";
import type { PlainObject } from "../../values/plain-data.ts";
import type { Value } from "../../values/value.ts";

/**
 * - `read`: the step never changes its host.
 * - `once`: the step runs once, and the host cannot show whether it has run.
 * - `guarded`: the step is a command whose `creates` or `unless` shows whether it has run.
 * - `evidence`: the step's object is so specific that a host which has it must have been configured.
 * - `object`: the step manages any other object. A bare host may have it too, such as a package or a directory.
 */
type AdoptionRole = "read" | "once" | "guarded" | "evidence" | "object";

const toTypes = (kinds: string): ReadonlySet<string> =>
  new Set(kinds.split(/\s+/).map((kind) => `conn3x_${kind}`));

const readingTypes = toTypes("assert custom_facts facts wait_for");

const evidenceTypes = toTypes(`archive block certificate container cron download fragments git http_request
  mysql_database postgresql_database python_environment release_directory repository systemd_unit timer tree`);

const fileContentSettings = ["content", "content_base64", "source", "secret_intact"];

/** The attributes of the steps with the role `once` that only a run can produce, and the values that are recorded. */
export const recordedResults: ReadonlyMap<string, PlainObject> = new Map<string, PlainObject>([
  ["conn3x_command", { stdout: null, stderr: null, exit_code: null, ran: true }],
  ["conn3x_reboot", { boot_id: null }],
]);

/** Returns the role of a step, given its planned object. */
export function getAdoptionRole(type: string, planned: Value): AdoptionRole {
  if (readingTypes.has(type) || isLiveRead(kinds.get(type))) return "read";
  const read = (name: string) => getFields(planned)?.get(name)?.data ?? null;
  if (recordedResults.has(type)) return (read("creates") ?? read("unless")) === null ? "once" : "guarded";
  const isSpecific =
    type === "conn3x_file" ? fileContentSettings.some((name) => read(name)) : evidenceTypes.has(type);
  // An object with ignored settings is up to date even if it only has the content that a package has installed.
  const isCompared = parseDriftPolicy(getFields(planned) ?? new Map()).ignore.size === 0;
  return isSpecific && isCompared && read("state") !== "absent" ? "evidence" : "object";
}
