/**
 * @module Defines `conn3x_timezone`, which sets the host's time zone.
 *
 * It avoids these bugs of similar tools:
 * - The equivalent names `UTC` and `Etc/UTC` cause a change on every run.
 * - `timedatectl` does not update `/etc/timezone`, and fails without D-Bus.
 * - Copying a file over `/etc/localtime` follows the link and corrupts the zone file that it points to.
 *
 * Reported in ansible/ansible#34390, #38032, saltstack/salt#39532.
 */

import { posix } from "node:path";
import {
  claimEdit,
  claimLink,
  defineStep,
  definiteValue,
  driftedValues,
  errorAt,
  findClosestName,
  ignored,
  makeLink,
  markPersistentIfMisspelled,
  matching,
  type Operation,
  type Problems,
  putContent,
  reachConfiguration,
  reportReadFailure,
  string,
  suggestName,
  systemFile,
} from "../../framework/index.ts";
import { type TimezoneFacts, timezoneFacts, zoneDirectory } from "./facts.ts";

const timezoneSettings = {
  name: string({
    required: true,
    observed: true,
    description: "The name of the time zone in the tz database, such as `Europe/Berlin` or `UTC`.",
    check: matching(
      /^[A-Z][\w+-]*(?:\/[\w+-]+)*$/,
      'the name of a time zone such as "UTC" or "America/New_York"',
    ),
  }),
};

export const timezoneKind = defineStep({
  name: "timezone",
  description:
    "Sets the host's time zone. Running programs such as cron use the previous time zone until they are restarted, for example by a handler. Removing the step does not change the time zone.",
  example: `step "zone" {
  timezone {
    name = "Europe/Berlin"
  }
}`,
  settings: timezoneSettings,
  occupies: {
    id: { from: [], format: () => "timezone" },
    lock: () => "/etc/localtime",
    reach: reachConfiguration,
    claims: ({ settings: { name } }) =>
      typeof name === "string"
        ? [
            ...claimLink("/etc/localtime", `${zoneDirectory}/${name}`, "name"),
            // The step keeps this file up to date, but does not create it.
            claimEdit("/etc/timezone", "zone:", {
              edit: (content) => (String(content).trim() === name ? content : Buffer.from(`${name}\n`)),
              setting: "name",
            }),
          ]
        : [],
  },
  read: {
    query: timezoneFacts,
    values: ({ settings, facts }) =>
      driftedValues(timezoneSettings, settings, { name: facts.zone }, { name: facts.recorded }),
    onFailure: reportReadFailure("time zone"),
  },
  preconditions: ({ known, facts }) => checkZoneExists(definiteValue(known?.name), facts),
  apply: ({ desired, facts }) => (desired.name === ignored ? [] : setZone(desired.name, facts)),
  import: { parse: () => ({}) },
  display: { title: () => "" },
});

function checkZoneExists(name: string | undefined, { zone, choices }: TimezoneFacts): Problems {
  // A host without any zone files uses UTC.
  if (name === undefined || choices === undefined || (name === "UTC" && zone === name)) return undefined;
  const sameCity = choices.find((one) => posix.basename(one) === posix.basename(name));
  const near = findClosestName(name, choices) ?? sameCity;
  const listing =
    choices.length === 0
      ? "Install tzdata in an earlier step."
      : "Run `timedatectl list-timezones` on the host to list the available time zones.";
  const advice = near === undefined ? listing : suggestName(near);
  const error = errorAt(
    "name",
    "unknown-time-zone",
    "Unknown time zone",
    `The time zone ${name} does not exist on the host. ${advice}`,
  );
  return [markPersistentIfMisspelled(near !== undefined, error)];
}

function setZone(name: string, { zone, recorded }: TimezoneFacts): readonly Operation[] {
  const link = { path: "/etc/localtime", target: `${zoneDirectory}/${name}` };
  return [
    ...(zone === name ? [] : [makeLink(link, "file")]),
    ...((recorded ?? name) === name
      ? []
      : [putContent(Buffer.from(`${name}\n`), systemFile("/etc/timezone"))]),
  ];
}
