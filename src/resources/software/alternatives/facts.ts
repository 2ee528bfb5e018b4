/**
 * @module Groups of alternatives, from the administrative files that dpkg's and Red Hat's tools keep in the same form: what the
 * two print differs, and would take a process for each name.
 */

import {
  buildRecordsScript,
  definiteValue,
  type FactQuery,
  type Planned,
  parseRecords,
  raw,
  script,
  splitNonEmptyLines,
} from "../../framework/index.ts";
import { type Group, parseGroup } from "./group.ts";
import type { AlternativesSettings } from "./schema.ts";
import showGroupLibrary from "./show-group.sh";

export interface AlternativesFacts {
  readonly hasTool: boolean;
  readonly group: Group | undefined;
  /** Where the name leads; undefined if one of its two links is missing or leads elsewhere. */
  readonly selected: string | undefined;
  /** Whether the path that was asked about is a candidate. */
  readonly isRegistered: boolean;
  /** All names of the host, if it lacks this one. */
  readonly names: readonly string[];
}

export type AlternativesSubject = readonly [name: string, path: string];

export const alternativesFacts: FactQuery<
  AlternativesFacts,
  AlternativesSubject,
  Planned<AlternativesSettings>
> = {
  subject: ({ name, path }) => [name, definiteValue(path) ?? ""],
  buildScript: (subjects) =>
    buildRecordsScript(
      [
        ...subjects.map(
          ([name]) => script`if c3x_group ${name}; then set -- "$@" ${`/etc/alternatives/${name}`}; fi`,
        ),
        script`c3x_programs update-alternatives
[ $# -eq 0 ] || c3x_section targets "$(readlink -- "$@" 2>/dev/null || for f do readlink "$f"; done)"`,
      ],
      script`${raw(showGroupLibrary)}
set --`,
    ),
  parse(stdout, subjects) {
    const records = parseRecords(stdout, subjects.length + 1);
    const host = records.at(-1)!;
    const targets = [...splitNonEmptyLines(host.get("targets"))];
    return subjects.map(([, path], i) => {
      const record = records[i]!;
      const group = record.get("group") ? parseGroup(record.lines("group")) : undefined;
      const facts = {
        hasTool: host.hasProgram("update-alternatives"),
        group,
        selected: record.has("linked") ? targets.shift() : undefined,
        isRegistered: group?.candidates.has(path) ?? false,
        names: record.all("name"),
      };
      return { state: "present", facts };
    });
  },
};
