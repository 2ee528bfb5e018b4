/**
 * @module Unit files in `/etc/systemd/system`, and the state of their units from one `systemctl show`.
 */
import { defineTextQuery, type FactQuery, script, type TextFile, tidy } from "../../framework/index.ts";
import type { ServiceFacts } from "../service/init-system.ts";
import { systemd } from "../service/systemd.ts";

export const unitDirectory = "/etc/systemd/system";

export interface UnitFacts {
  /** In the order of the subject's. */
  readonly files: readonly TextFile[];
  /** Undefined where systemd does not run. */
  readonly unit: ServiceFacts | undefined;
}

/** The unit, and names of files relative to {@link unitDirectory}. */
export type UnitSubject = readonly [unit: string, ...files: string[]];

export const isTemplate = (unit: string): boolean => /@\.\w+$/.test(unit);

/** systemd only loads instances of a template. */
export const loadableName = (unit: string): string => unit.replace(/@(?=\.\w+$)/, "@instance");

const loadableNames = (subjects: readonly UnitSubject[]) => subjects.map(([unit]) => loadableName(unit));

export const unitFacts = <O>(subject: (settings: O) => UnitSubject): FactQuery<UnitFacts, UnitSubject, O> =>
  defineTextQuery<UnitFacts, UnitSubject, ServiceFacts | undefined, O>({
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
