/**
 * @module Kernel parameters as `/proc/sys` has them, and as the next boot sets them.
 */

import { posix } from "node:path";
import {
  defineSystemQuery,
  findClosestName,
  groupBy,
  memoizeParser,
  type Planned,
  type Sections,
  script,
  splitNonEmptyLines,
  type TextFile,
} from "../../framework/index.ts";
import { configPath, type SysctlSettings } from "./schema.ts";
import { dottedName, normalizeValue, parseAssignments, procPath } from "./syntax.ts";

export interface SysctlFacts {
  readonly file: TextFile;
  /** The value in that file. */
  readonly stored: string | undefined;
  /** Whether the kernel has the parameter. */
  readonly exists: boolean;
  /** Undefined also for a parameter that can only be written. */
  readonly live: string | undefined;
  /** Whether other parameters are set after `live` was read: `net.ipv4.ip_forward`, for one, resets several. */
  readonly isStale?: boolean;
  /** For a parameter that does not exist: the name with its first wrong part corrected. */
  readonly similar: string | undefined;
  /** The last assignment in files that are read after this one. */
  readonly override: { readonly path: string; readonly value: string } | undefined;
}

export type SysctlSubject = readonly [name: string, file: string];

/** By rising precedence among files of one name. */
const directories = ["/usr/lib/sysctl.d", "/usr/local/lib/sysctl.d", "/run/sysctl.d", "/etc/sysctl.d"];

export const sysctlFacts = defineSystemQuery<SysctlFacts, SysctlSubject, Planned<SysctlSettings>>({
  subject: (settings) => [dottedName(settings.name), configPath(settings)],
  files: ([, file]) => [file],
  // Not the shell's `read`: it reads single bytes, and a numeric parameter ends after the first read.
  buildScript: (subjects) => script`for d in ${directories}; do c3x_show "$d"/*.conf; done
c3x_show /etc/sysctl.conf
set -- ${subjects.map(([name]) => procPath(name))}
for p do
  [ ! -f "$p" ] || continue
  c3x_section "missing $p"
  while p=\${p%/*}; ! [ -d "$p/" ]; do :; done
  printf '%s\n' "$p"/*
done
c3x_section live
grep -s '' /dev/null "$@"`,
  isTidy: true,
  facts([file], sections, [name, path]) {
    const siblings = sections.get(`missing ${procPath(name)}`);
    const files = bootFiles(sections);
    const last = files.findLast((one) => one.values.has(name) && sortKey(one.path) > sortKey(path));
    return {
      file: file!,
      stored: files.find((one) => one.path === path)?.values.get(name),
      exists: siblings === undefined,
      live: liveValues(sections).get(procPath(name)),
      similar: suggestParameterName(procPath(name), splitNonEmptyLines(siblings)),
      override: last && { path: last.path, value: last.values.get(name)! },
    };
  },
});

/** Files are read in the order of their names, and by sysctl(8) `/etc/sysctl.conf` after all of them. */
const sortKey = (path: string): string => (path === "/etc/sysctl.conf" ? "~" : posix.basename(path));

const bootFiles = memoizeParser((sections: Sections) => {
  const paths = sections.names.filter((name) => name.startsWith("/"));
  return [...new Map(paths.map((path) => [sortKey(path), path]))]
    .toSorted(([a], [b]) => (a < b ? -1 : 1))
    .map(([, path]) => ({ path, values: parseAssignments(sections.get(path)!) }));
});

const liveValues = memoizeParser((sections: Sections) => {
  const byPath = groupBy(splitNonEmptyLines(sections.get("live")), (row) => row.slice(0, row.indexOf(":")));
  return new Map(
    [...byPath].map(([path, rows]) => [
      path,
      normalizeValue(rows.map((row) => row.slice(path.length + 1)).join(" ")),
    ]),
  );
});

/** @param siblings the entries of the deepest directory of the path that exists */
function suggestParameterName(path: string, siblings: readonly string[]): string | undefined {
  if (siblings.length === 0) return undefined;
  const parts = path.split("/");
  const wrong = siblings[0]!.split("/").length - 1;
  const near = findClosestName(
    parts[wrong]!,
    siblings.map((one) => posix.basename(one)),
  );
  return near && dottedName(parts.with(wrong, near).join("/").slice("/proc/sys/".length));
}
