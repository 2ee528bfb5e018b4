/**
 * @module Reads alternatives groups from their administrative files, which have the same format on Debian and Red Hat.
 * The command-line tools are not used, because their output differs and they need one process per group.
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
import { type AlternativesGroup, parseGroup } from "./group.ts";
import { type AlternativesSettings, listFollowerLinks } from "./schema.ts";
import showGroupLibrary from "./show-group.sh";

export interface AlternativesFacts {
  readonly hasTool: boolean;
  readonly group: AlternativesGroup | undefined;
  /**
   * The path of the currently selected program. It is undefined if the group's main link (such as /usr/bin/editor) or
   * its link in /etc/alternatives is missing or was changed by hand.
   */
  readonly selected: string | undefined;
  /** Whether the configured path is a registered alternative in the group. */
  readonly isRegistered: boolean;
  /** Whether nothing exists at the configured path. */
  readonly isMissing: boolean;
  /** The paths of the group's links at which a regular file or a directory exists. */
  readonly occupiedLinks: readonly string[];
  /** The other group that the configured link belongs to. It is only read while the configured group does not exist. */
  readonly linkOwner: (AlternativesGroup & { readonly name: string }) | undefined;
  /**
   * The names of all alternatives groups on the host, for "did you mean" suggestions. The list is empty if the
   * configured group exists.
   */
  readonly names: readonly string[];
}

export type AlternativesQueryKey = readonly [
  name: string,
  path: string,
  link: string,
  ...followers: string[],
];

export const alternativesFacts: FactQuery<
  AlternativesFacts,
  AlternativesQueryKey,
  Planned<AlternativesSettings>
> = {
  subject: ({ name, path, link, followers }) => [
    name,
    definiteValue(path) ?? "",
    definiteValue(link) ?? "",
    ...listFollowerLinks({ followers }),
  ],
  buildScript: (subjects) =>
    buildRecordsScript(
      [
        ...subjects.map(
          ([
            name,
            path,
            link,
            ...followers
          ]) => script`if c3x_group ${name}; then set -- "$@" ${`/etc/alternatives/${name}`}; fi
[ -e ${path} ] || c3x_section missing
c3x_occupied ${[link, ...followers]}
c3x_link_owner ${name} ${link}`,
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
        isMissing: path !== "" && record.has("missing"),
        occupiedLinks: record.all("occupied"),
        linkOwner: record.get("owner_group")
          ? { ...parseGroup(record.lines("owner_group")), name: record.get("owner") ?? "" }
          : undefined,
        names: record.all("name"),
      };
      return { state: "present", facts };
    });
  },
};
