/** @module Reads the installed snaps and their options with `snap list` and `snap get`. See snap(8). */

import {
  buildRecordsScript,
  type FactQuery,
  type Planned,
  parseRecords,
  ResponseError,
  script,
  splitNonEmptyLines,
} from "../../framework/index.ts";
import type { SnapSettings } from "./schema.ts";

export interface InstalledSnap {
  /**
   * The tracked channel, or `-` for a snap that was installed from a file. `snap list` abbreviates a branch, as in
   * `latest/stable/…`.
   */
  readonly tracking: string;
  readonly isHeld: boolean;
  /** The snap's configuration as parsed JSON. It is empty if the step does not set `options`. */
  readonly configuration: unknown;
}

export interface SnapFacts {
  readonly hasSnap: boolean;
  readonly installed: InstalledSnap | undefined;
}

export type SnapQueryKey = readonly [name: string, withOptions: boolean];

/**
 * A script that lists the installed snaps. It fails early if the snapd socket is missing, because `snap list` would
 * otherwise hang for two minutes.
 */
const listSnaps = script`list=
if c3x_has snap; then
  [ -e /run/snapd.socket ] || c3x_fail 'snapd is not running. Start snapd.socket first'
  list=$(LC_ALL=C.UTF-8 snap list --color=never --unicode=never) || exit
  c3x_section list "$list"
fi`;

const queryOptions = (name: string) => script`case $list in *${`\n${name} `}*)
  options=$(LC_ALL=C.UTF-8 snap get -d ${name} 2>&1) || case $options in *'has no configuration'*) options={} ;; *) c3x_fail "$options" ;; esac
  c3x_section options "$options"
esac`;

export const snapFacts: FactQuery<SnapFacts, SnapQueryKey, Planned<SnapSettings>> = {
  subject: (settings) => [settings.name, settings.options !== null],
  hidesResponse: true,
  buildScript: (subjects) =>
    buildRecordsScript([
      listSnaps,
      ...subjects.map(([name, withOptions]) => (withOptions ? queryOptions(name) : script``)),
    ]),
  parse(stdout, subjects) {
    const [host, ...records] = parseRecords(stdout, subjects.length + 1);
    // The columns are name, version, revision, tracking, publisher and notes.
    const rows = new Map(
      splitNonEmptyLines(host!.get("list")).map((line) => [line.split(" ", 1)[0], line.trim().split(/ +/)]),
    );
    return subjects.map(([name], i) => {
      const row = rows.get(name);
      const installed = row && {
        tracking: row.at(-3) ?? "-",
        isHeld: row.at(-1)!.split(",").includes("held"),
        configuration: parseConfiguration(records[i]!.get("options") ?? "{}"),
      };
      return { state: "present", facts: { hasSnap: host!.has("list"), installed } };
    });
  },
};

/** Parses the JSON object in the output of `snap get`, which may also contain a line about warnings. */
function parseConfiguration(text: string): unknown {
  try {
    return JSON.parse(text.slice(text.indexOf("{"), text.lastIndexOf("}") + 1));
  } catch (cause) {
    throw new ResponseError("has options that could not be read because snap get did not return valid JSON", {
      cause,
    });
  }
}
