/**
 * @module `conn3x_snap`: a snap.
 *
 * Faults of its peers that it avoids (test/e2e/software/snap.test.ts): the channel of an installed snap is never changed (community.general#1606);
 * `stable` and `latest/stable`, or `80` and `"80"`, count as different on every run; an installation right after snapd's own
 * fails with "too early for operation".
 */

import { isDeepStrictEqual } from "node:util";
import type { Diagnostic } from "../../../diagnostics/diagnostic.ts";
import { raw, script } from "../../../host/shell/script.ts";
import type { PlainObject } from "../../../values/plain.ts";
import type { StepKind } from "../../framework/kind.ts";
import { importName, nameId } from "../../framework/name-id.ts";
import { guarded } from "../../framework/obstacles.ts";
import type { Operation } from "../../framework/operation.ts";
import { setting } from "../../framework/paths/settings.ts";
import { entriesOf } from "../../framework/plain-settings.ts";
import { missingProgram } from "../../framework/programs.ts";
import { onlyRoot, tryWithLock } from "../package/with-lock.ts";
import { observeState, timeoutOf } from "../shared/settings.ts";
import { type InstalledSnap, type SnapFacts, type SnapSubject, snapFacts } from "./facts.ts";
import { fullChannel, snapSchema } from "./schema.ts";

export const snapKind: StepKind<SnapFacts, SnapSubject> = {
  role: "step",
  name: "snap",
  type: "conn3x_snap",
  example: `step "lxd" {
  snap {
    name    = "lxd"
    channel = "5.21/stable"
    options = { "ui.enable" = true }
  }
}`,
  schema: snapSchema,
  id: nameId,
  imported: importName,
  facts: snapFacts,
  isThere: ({ installed }) => installed !== undefined,
  keepsUnlessAsked: true,
  observe: observeSnap,
  asFound: ["state", "options"],
  exclusive: () => "snap",
  ...guarded<SnapFacts>({
    noun: "snap",
    obstacles,
    operate: operateSnap,
    remove: (prior, facts) =>
      prior.state === "absent" ? [] : operateSnap({ ...prior, state: "absent" }, facts),
  }),
};

const tracks = ({ tracking }: InstalledSnap, channel: string): boolean =>
  tracking.endsWith("/…")
    ? fullChannel(channel).startsWith(tracking.slice(0, -1))
    : fullChannel(channel) === tracking;

/** The value of a dotted key, spelled as `wanted` if it means the same; undefined if it is not set. */
function optionOf({ configuration }: InstalledSnap, key: string, wanted: string): string | undefined {
  const value = key
    .split(".")
    .reduce<unknown>((inner, name) => new Map(Object.entries(inner ?? {})).get(name), configuration);
  if (isDeepStrictEqual(value ?? null, asSnapReads(wanted))) return wanted;
  return typeof value === "string" ? value : JSON.stringify(value);
}

function asSnapReads(text: string): unknown {
  try {
    return JSON.parse(text);
  } catch {
    return text;
  }
}

function observeSnap({ installed }: SnapFacts, object: PlainObject): PlainObject {
  const state = observeState(object, installed !== undefined);
  if (installed === undefined) return { ...object, state };
  const channel = setting(object, "channel");
  const options = entriesOf(object.options).map(([key, wanted]) => [key, optionOf(installed, key, wanted)]);
  return {
    ...object,
    state,
    ...(channel !== undefined && !tracks(installed, channel) && { channel: installed.tracking }),
    ...(object.hold !== null && { hold: installed.isHeld }),
    ...(object.options !== null && {
      options: Object.fromEntries(options.filter(([, value]) => value !== undefined)),
    }),
  };
}

function obstacles({ state }: PlainObject, { hasSnap }: SnapFacts): readonly Diagnostic[] {
  return hasSnap || (state !== null && state !== "present") ? [] : [missingProgram("name", "snapd")];
}

/** The arguments of each call of snap(8) that is needed. */
function snapCommands(
  want: PlainObject,
  installed: InstalledSnap | undefined,
  prior?: PlainObject,
): readonly (readonly string[])[] {
  const name = String(want.name);
  if (want.state === "absent") return installed ? [["remove", name]] : [];
  const channel = setting(want, "channel");
  const flags = [
    ...(channel ? [`--channel=${fullChannel(channel)}`] : []),
    ...(want.classic === true ? ["--classic"] : []),
  ];
  const options = new Map(entriesOf(want.options));
  const set = [...options].filter(([key, value]) => !installed || optionOf(installed, key, value) !== value);
  const unset = entriesOf(prior?.options).flatMap(([key]) => (options.has(key) ? [] : [key]));
  const changesHold = typeof want.hold === "boolean" && want.hold !== (installed?.isHeld ?? false);
  // The list does not show which branch is tracked.
  const isOtherBranch = installed?.tracking.endsWith("…") && channel !== prior?.channel;
  return [
    ...(installed
      ? []
      : [
          ["wait", "system", "seed.loaded"],
          ["install", ...flags, name],
        ]),
    ...(installed && channel && (isOtherBranch || !tracks(installed, channel))
      ? [["refresh", ...flags, name]]
      : []),
    ...(changesHold ? [["refresh", want.hold ? "--hold" : "--unhold", name]] : []),
    ...(installed && unset.length > 0 ? [["unset", name, ...unset]] : []),
    ...(set.length > 0 ? [["set", name, ...set.map(([key, value]) => `${key}=${value}`)]] : []),
  ];
}

/** snapd refuses a change while it refreshes the same snap by itself. */
const patiently = tryWithLock({ lockTimeout: 300 }, { locked: raw("*'change in progress'*") });

function operateSnap(want: PlainObject, facts: SnapFacts, prior?: PlainObject): readonly Operation[] {
  return snapCommands(want, facts.installed, prior).map((words) => ({
    do: "script",
    script: script`${onlyRoot}
${patiently}
export LC_ALL=C.UTF-8
c3x_try snap ${words}`,
    purpose: `run snap ${words[0]} for ${String(want.name)}`,
    own: true,
    timeout: timeoutOf(want),
    work: "snap",
  }));
}
