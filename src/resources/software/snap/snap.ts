/**
 * @module Defines `conn3x_snap`, which manages a snap.
 *
 * It avoids these bugs of similar tools (see test/e2e/software/snap.test.ts):
 * - The channel of an installed snap is never changed (community.general#1606).
 * - `stable` and `latest/stable`, or `80` and `"80"`, are reported as different on every run.
 * - Installing a snap right after snapd itself fails with "too early for operation".
 */

import { isDeepStrictEqual } from "node:util";
import type { Claim } from "../../framework/index.ts";
import {
  claimParts,
  type Desired,
  defineStep,
  knownEntries,
  listPartNames,
  missingProgramError,
  nameImport,
  type Operation,
  type PartialValues,
  type ReadRequest,
  raw,
  reachPackages,
  reportReadFailure,
  type Stored,
  script,
} from "../../framework/index.ts";
import { requireRootScript, tryWithLock } from "../package/shared/retry-while-locked.ts";
import { getTimeout } from "../shared/settings.ts";
import { type InstalledSnap, type SnapFacts, snapFacts } from "./facts.ts";
import { expandChannel, type SnapSettings, snapSettings } from "./schema.ts";

export const snapKind = defineStep({
  name: "snap",
  inImage: "refuse",
  description: "Manages a snap from the Snap Store, including its channel and configuration options.",
  example: `step "lxd" {
  snap {
    name    = "lxd"
    channel = "5.21/stable"
    options = { "ui.enable" = true }
  }
}`,
  settings: snapSettings,
  occupies: {
    id: { from: ["name"], format: ({ settings }) => settings.name },
    lock: () => "snap",
    reach: ({ settings, facts }) => reachPackages("snap", facts && [settings.name]),
    claims: ({ settings: { name, options } }) => [
      claimParts([`snap:${name}`], "name"),
      ...knownEntries(options).map(
        ([option, value]): Claim => ({
          key: [`snap:${name}`, `option:${option}`],
          role: "sets",
          value,
          setting: "options",
        }),
      ),
    ],
  },
  read: {
    query: snapFacts,
    exists: ({ facts }) => facts.installed !== undefined || "empty",
    values: readValues,
    onFailure: reportReadFailure("snap"),
  },
  preconditions: ({ planned, facts }) =>
    facts.hasSnap || planned.state !== "present" ? [] : [missingProgramError("name", "snapd")],
  apply: ({ desired, facts, prior, ownership }) =>
    buildOperations(desired, facts, prior && withoutOptions(prior, listPartNames(ownership.kept, "option"))),
  delete: ({ prior, facts }) =>
    prior.state === "absent" ? [] : buildOperations({ ...prior, state: "absent" }, facts),
  import: nameImport,
});

const isTrackingChannel = ({ tracking }: InstalledSnap, channel: string): boolean =>
  tracking.endsWith("/…")
    ? expandChannel(channel).startsWith(tracking.slice(0, -1))
    : expandChannel(channel) === tracking;

/**
 * Returns the value of a snap option, given its dotted key, or undefined if it is not set. If the value equals the
 * configured one, the configured string is returned to avoid a diff in formatting.
 */
function readOption({ configuration }: InstalledSnap, key: string, wanted: string): string | undefined {
  const value = key
    .split(".")
    .reduce<unknown>((inner, name) => new Map(Object.entries(inner ?? {})).get(name), configuration);
  if (isDeepStrictEqual(value ?? null, parseOptionValue(wanted))) return wanted;
  return typeof value === "string" ? value : JSON.stringify(value);
}

/** Drops options from the prior state, so that an update does not unset them. */
const withoutOptions = (prior: Stored<SnapSettings>, names: readonly string[]): Stored<SnapSettings> => ({
  ...prior,
  options: Object.fromEntries(knownEntries(prior.options).filter(([name]) => !names.includes(name))),
});

function parseOptionValue(text: string): unknown {
  try {
    return JSON.parse(text);
  } catch {
    return text;
  }
}

function readValues({
  settings: { channel, hold, options },
  facts: { installed },
}: ReadRequest<SnapSettings, SnapFacts>): PartialValues<SnapSettings> {
  if (installed === undefined) return { state: "absent" };
  const hostOptions = knownEntries(options).flatMap(([key, wanted]) => {
    const value = readOption(installed, key, wanted);
    return value === undefined ? [] : [[key, value] as const];
  });
  return {
    state: "present",
    channel: channel === null || isTrackingChannel(installed, channel) ? channel : installed.tracking,
    hold: hold === null ? null : installed.isHeld,
    options: options && Object.fromEntries(hostOptions),
  };
}

/** Returns the snap(8) commands that bring the snap into the desired state, as one argument list per command. */
function listCommands(
  desired: Desired<SnapSettings>,
  installed: InstalledSnap | undefined,
  prior?: Stored<SnapSettings>,
): readonly (readonly string[])[] {
  const { name, channel } = desired;
  if (desired.state === "absent") return installed ? [["remove", name]] : [];
  const flags = [
    ...(channel ? [`--channel=${expandChannel(channel)}`] : []),
    ...(desired.classic ? ["--classic"] : []),
  ];
  const options = new Map(knownEntries(desired.options));
  const set = [...options].filter(
    ([key, value]) => !installed || readOption(installed, key, value) !== value,
  );
  const unset = knownEntries(prior?.options).flatMap(([key]) => (options.has(key) ? [] : [key]));
  const changesHold = desired.hold !== null && desired.hold !== (installed?.isHeld ?? false);
  // `snap list` hides the branch part of a channel (`latest/stable/…`), so compare the channel with the prior state
  // instead.
  const isOtherBranch = installed?.tracking.endsWith("…") && channel !== prior?.channel;
  return [
    ...(installed
      ? []
      : [
          ["wait", "system", "seed.loaded"],
          ["install", ...flags, name],
        ]),
    ...(installed && channel && (isOtherBranch || !isTrackingChannel(installed, channel))
      ? [["refresh", ...flags, name]]
      : []),
    ...(changesHold ? [["refresh", desired.hold ? "--hold" : "--unhold", name]] : []),
    ...(installed && unset.length > 0 ? [["unset", name, ...unset]] : []),
    ...(set.length > 0 ? [["set", name, ...set.map(([key, value]) => `${key}=${value}`)]] : []),
  ];
}

/**
 * Defines the shell function `c3x_try`, which retries a command while snapd is busy with an automatic refresh of the
 * same snap.
 */
const retryFunctions = tryWithLock({ lockTimeout: 300 }, { locked: raw("*'change in progress'*") });

function buildOperations(
  desired: Desired<SnapSettings>,
  facts: SnapFacts,
  prior?: Stored<SnapSettings>,
): readonly Operation[] {
  return listCommands(desired, facts.installed, prior).map((words) => ({
    do: "script",
    script: script`${requireRootScript}
${retryFunctions}
export LC_ALL=C.UTF-8
c3x_try snap ${words}`,
    purpose: `run snap ${words[0]} for ${desired.name}`,
    subject: `snap ${words[0]} for ${desired.name}`,
    dedicatedChannel: true,
    timeout: getTimeout(desired),
    work: "snap",
  }));
}
