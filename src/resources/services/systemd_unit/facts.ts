/**
 * @module Reads unit files from `/etc/systemd/system`. The state of all units is queried with a single `systemctl show`
 * call.
 */
import { defineTextQuery, type FactQuery, script, type TextFile, tidy } from "../../framework/index.ts";
import type { ServiceFacts } from "../service/init-system.ts";
import { systemd } from "../service/systemd.ts";

export const unitDirectory = "/etc/systemd/system";

export interface UnitFacts {
  /** The unit files, in the order in which they were requested. */
  readonly files: readonly TextFile[];
  /** The state of the unit, or undefined if the host does not run systemd. */
  readonly unit: ServiceFacts | undefined;
}

/** The name of a unit, followed by the paths of the files to read, relative to {@link unitDirectory}. */
export type UnitQueryKey = readonly [unit: string, ...files: string[]];

export const isTemplate = (unit: string): boolean => /@\.\w+$/.test(unit);

/**
 * Converts a template name such as `worker@.service` to `worker@instance.service`, because systemd cannot load a bare
 * template. Other names are returned unchanged.
 */
export const loadableName = (unit: string): string => unit.replace(/@(?=\.\w+$)/, "@instance");

const loadableNames = (subjects: readonly UnitQueryKey[]) => subjects.map(([unit]) => loadableName(unit));

export const unitFacts = <O>(subject: (settings: O) => UnitQueryKey): FactQuery<UnitFacts, UnitQueryKey, O> =>
  defineTextQuery<UnitFacts, UnitQueryKey, ServiceFacts | undefined, O>({
    subject,
    files: ([, ...names]) => names.map((name) => [`${unitDirectory}/${name}`, true]),
    extraQuery: {
      buildScript: (subjects) =>
        tidy(script`if [ -d /run/systemd/system ]; then ${systemd.query(loadableNames(subjects))}; fi`),
      parse: (stdout, subjects) =>
        stdout.length === 0
          ? subjects.map(() => undefined)
          : systemd.parse(stdout.toString("utf8"), loadableNames(subjects)),
    },
    // The file of a masked unit is a link to /dev/null.
    advice: ([unit]) => `If the unit is masked, run \`systemctl unmask ${unit}\``,
    combine: (files, unit) => ({ state: "present", facts: { files, unit } }),
  });
