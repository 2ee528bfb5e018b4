/**
 * @module `conn3x_timezone`: the host's time zone.
 *
 * Faults that it avoids:
 * - `UTC` and `Etc/UTC` are a change on every run.
 * - `timedatectl` leaves `/etc/timezone` behind, and fails without D-Bus.
 * - Copying over `/etc/localtime` follows the link, and damages the zone that it led to.
 *
 * Reported in ansible/ansible#34390, #38032, saltstack/salt#39532.
 */

import { posix } from "node:path";
import type { Diagnostic } from "../../../diagnostics/diagnostic.ts";
import { nearest } from "../../../diagnostics/nearest.ts";
import type { PlainObject } from "../../../values/plain.ts";
import { string } from "../../../values/schema/schema.ts";
import { matching } from "../../framework/checks.ts";
import type { StepKind } from "../../framework/kind.ts";
import { lastingIfMisspelled, obstacle } from "../../framework/obstacles.ts";
import type { Operation } from "../../framework/operation.ts";
import { makeLink } from "../../framework/paths/make-link.ts";
import { hostResource } from "../../framework/settings.ts";
import { systemFile } from "../../framework/system/config-files.ts";
import { converging } from "../../framework/system/converge.ts";
import { observeViews } from "../../framework/system/observe.ts";
import { putContent } from "../../framework/text/write.ts";
import { type TimezoneFacts, timezoneFacts, zoneDirectory } from "./facts.ts";

const schema = hostResource(
  "The host's time zone. Running programs such as cron keep the old one until a handler restarts them. Removing the step leaves the zone.",
  {
    name: string({
      required: true,
      observed: true,
      describe: "A name of the tz database: `Europe/Berlin`, `UTC`.",
      check: matching(
        /^[A-Z][\w+-]*(?:\/[\w+-]+)*$/,
        'the name of a zone such as "UTC" or "America/New_York"',
      ),
    }),
  },
);

export const timezoneKind: StepKind<TimezoneFacts> = {
  role: "step",
  name: "timezone",
  type: "conn3x_timezone",
  example: `step "zone" {
  timezone {
    name = "Europe/Berlin"
  }
}`,
  id: { from: [], of: () => "timezone" },
  title: () => "",
  imported: () => ({}),
  facts: timezoneFacts,
  observe: ({ zone, recorded }, object) => observeViews(schema, object, { name: zone }, { name: recorded }),
  exclusive: () => "/etc/localtime",
  ...converging({ noun: "time zone", schema, obstacle: findObstacle, operate }),
};

function findObstacle({ name }: PlainObject, { zone, choices }: TimezoneFacts): Diagnostic | undefined {
  // A host without any zones is on UTC.
  if (typeof name !== "string" || choices === undefined || (name === "UTC" && zone === name))
    return undefined;
  const sameCity = choices.find((one) => posix.basename(one) === posix.basename(name));
  const near = nearest(name, choices) ?? sameCity;
  const listing =
    choices.length === 0 ? "Install tzdata in an earlier step." : "`timedatectl list-timezones` lists them.";
  const advice = near === undefined ? listing : `Did you mean "${near}"?`;
  return lastingIfMisspelled(
    near !== undefined,
    obstacle("name", "unknown-time-zone", "No such time zone", `The host has no zone ${name}. ${advice}`),
  );
}

function operate({ name }: PlainObject, { zone, recorded }: TimezoneFacts): readonly Operation[] {
  if (typeof name !== "string") return [];
  const link = { path: "/etc/localtime", target: `${zoneDirectory}/${name}`, kind: "symbolic" };
  return [
    ...(zone === name ? [] : [makeLink(link, "file")]),
    ...((recorded ?? name) === name
      ? []
      : [putContent(Buffer.from(`${name}\n`), systemFile("/etc/timezone"))]),
  ];
}
