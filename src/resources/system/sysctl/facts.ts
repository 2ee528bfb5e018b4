/**
 * @module Reads the current values of kernel parameters from `/proc/sys`, and the values that the next boot will set.
 */

import { posix } from "node:path";
import {
  defineSystemQuery,
  findClosestName,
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
  /** The parameter's value in the step's file under `/etc/sysctl.d`, or undefined if the file does not set it. */
  readonly stored: string | undefined;
  /** Whether the parameter exists in the running kernel. */
  readonly exists: boolean;
  /** The value in the running kernel, or undefined if the parameter is missing or write-only. */
  readonly live: string | undefined;
  /**
   * Whether the value read from the kernel may be outdated because earlier steps have since set other parameters. For
   * example, setting `net.ipv4.ip_forward` resets several others.
   */
  readonly isStale?: boolean;
  /** A similar parameter name to suggest if the configured parameter does not exist. */
  readonly similar: string | undefined;
  /** The assignment that overrides this parameter at boot, if a file that is loaded later also sets it. */
  readonly override: { readonly path: string; readonly value: string } | undefined;
}

export type SysctlQueryKey = readonly [name: string, file: string];

/**
 * The sysctl configuration directories. A file in a later directory overrides a file of the same name in an earlier
 * one.
 */
const directories = ["/usr/lib/sysctl.d", "/usr/local/lib/sysctl.d", "/run/sysctl.d", "/etc/sysctl.d"];

export const sysctlFacts = defineSystemQuery<SysctlFacts, SysctlQueryKey, Planned<SysctlSettings>>({
  subject: (settings) => [dottedName(settings.name), configPath(settings)],
  files: ([, file]) => [file],
  // Use grep instead of the shell's `read`, which reads one byte at a time. Numeric files in /proc/sys return EOF after
  // the first read(2), so the value would be truncated.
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

/**
 * Returns a key that sorts configuration files in the order in which sysctl(8) reads them: by name, with
 * `/etc/sysctl.conf` last.
 */
const sortKey = (path: string): string => (path === "/etc/sysctl.conf" ? "~" : posix.basename(path));

const bootFiles = memoizeParser((sections: Sections) => {
  const paths = sections.names.filter((name) => name.startsWith("/"));
  return [...new Map(paths.map((path) => [sortKey(path), path]))]
    .toSorted(([a], [b]) => (a < b ? -1 : 1))
    .map(([, path]) => ({ path, values: parseAssignments(sections.get(path)!) }));
});

const liveValues = memoizeParser((sections: Sections) => {
  const byPath = Map.groupBy(splitNonEmptyLines(sections.get("live")), (row) =>
    row.slice(0, row.indexOf(":")),
  );
  return new Map(
    [...byPath].map(([path, rows]) => [
      path,
      normalizeValue(rows.map((row) => row.slice(path.length + 1)).join(" ")),
    ]),
  );
});

/**
 * Suggests a correction for a misspelled kernel parameter, such as `vm.swappiness` for `vm.swapiness`.
 * @param siblings the contents of the deepest existing directory in `path`
 */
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
