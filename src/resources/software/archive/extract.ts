/**
 * @module Builds the script that extracts an untrusted archive from `./archive` to `./tree` inside a private directory.
 *
 * Implementations and versions of tar and unzip handle malicious file names differently, so the listing is checked
 * before extraction.
 */

import {
  compileFnmatch,
  type Desired,
  definiteValue,
  knownStrings,
  lines,
  type Planned,
  raw,
  type Script,
  script,
} from "../../framework/index.ts";
import refuseExternalLinksScript from "./refuse-external-links.sh";
import type { ArchiveSettings } from "./schema.ts";
import unpackScript from "./unpack.sh";

type ExtractionSettings = Pick<
  Desired<ArchiveSettings>,
  "path" | "url" | "host_source" | "strip" | "include" | "exclude"
>;

const stripLeadingDirectories = (levels: number): Script => script`level=0
while [ $level -lt ${levels} ]; do
  level=$((level + 1))
  set --
  for f in tree/* tree/.[!.]* tree/..?*; do
    if [ -d "$f" ] && ! [ -L "$f" ]; then set -- "$@" "$f"; fi
  done
  # shellcheck disable=SC2012 # The names only appear in a message.
  [ $# -eq 1 ] || c3x_fail "strip = ${levels} requires exactly one directory at level $level of the archive, but that level contains:" "$(ls -Ap tree | head -n 10)"
  mv "$1" inner && rm -rf tree && mv inner tree || exit
done`;

function keepIncludedPaths(patterns: readonly string[]): Script {
  const others = patterns.flatMap((pattern) => [
    "!",
    "-path",
    `tree/${pattern}`,
    "!",
    "-path",
    `tree/${pattern}/*`,
  ]);
  return script`for pattern in ${patterns}; do
  # shellcheck disable=SC2012 # The names only appear in a message.
  [ -n "$(find tree -path "tree/$pattern")" ] || c3x_fail "the include pattern $pattern matches no files. The archive contains:" "$(ls -Ap tree | head -n 10)"
done
find tree ! -type d ${others} -exec rm -f {} + || exit
find tree -mindepth 1 -depth -type d ${others} -exec rmdir {} + 2>/dev/null`;
}

/**
 * Returns a description of the archive for error messages. The URL is never included, because it may contain a token.
 */
function describeArchive({ path, url, host_source: hostSource }: ExtractionSettings): string {
  if (hostSource !== null) return `the archive ${hostSource}`;
  return `the ${url === null ? "uploaded" : "downloaded"} archive for ${path}`;
}

/** A script that exits with an error if a symbolic link in `./tree` may point outside that directory. */
export const refuseExternalLinks: Script = raw(refuseExternalLinksScript);

/**
 * Returns a script that extracts the archive to `./tree` and applies `strip`, `include` and `exclude`. The script exits
 * on failure. The caller must include the shell helpers from `programCheckFunctions` first.
 */
export function extract(desired: ExtractionSettings): Script {
  const include = desired.include ?? [];
  return lines([
    script`c3x_archive=${describeArchive(desired)}`,
    raw(unpackScript),
    stripLeadingDirectories(desired.strip ?? 0),
    ...(include.length === 0 ? [] : [keepIncludedPaths(include)]),
    ...(desired.exclude ?? []).map(
      (pattern) => script`find tree -path ${`tree/${pattern}`} -prune -exec rm -rf {} + || exit`,
    ),
    raw(
      `[ -n "$(ls -A tree)" ] || c3x_fail 'no files are left to extract. Check strip, include and exclude.'`,
    ),
  ]);
}

/** Applies `strip`, `include` and `exclude` to the entries of an archive as {@link extract} does, and omits directories. */
export function selectExtractedFiles(
  settings: Pick<Planned<ArchiveSettings>, "strip" | "include" | "exclude">,
  entries: readonly string[],
): readonly string[] {
  const compile = (patterns: readonly string[]) =>
    patterns.flatMap((pattern) => [compileFnmatch(pattern), compileFnmatch(`${pattern}/*`)]);
  const [include, exclude] = [
    compile(knownStrings(settings.include)),
    compile(knownStrings(settings.exclude)),
  ];
  return entries
    .filter((entry) => !entry.endsWith("/"))
    .map((entry) => entry.split("/").filter((part) => part !== "" && part !== "."))
    .map((parts) => parts.slice(definiteValue(settings.strip) ?? 0).join("/"))
    .filter((name) => name !== "" && !exclude.some((matches) => matches(name)))
    .filter((name) => include.length === 0 || include.some((matches) => matches(name)));
}
