/** @module Sends the second query of a survey, which lists the files in its scope and their stock versions. */
import { raw, type Script, script } from "../../host/shell/script.ts";
import type { Sections } from "../../resources/framework/query-output-sections.ts";
import { withAncestors } from "../../values/host-path.ts";
import type { SurveyScope } from "../survey.ts";
import packagesLibrary from "./packages.sh";
import { type PathEntry, parsePathEntries } from "./path-entry.ts";
import type { QueryRunner } from "./run-query.ts";
import { buildPruneTests, listHomeRoots, listSystemRoots } from "./scope.ts";
import type { SystemFacts } from "./system-query.ts";

/** A package's record of a path. */
export interface PackagedPath {
  readonly package: string;
  readonly path: string;
  /** The digest of the stock content in hexadecimal. Directories and links have none. */
  readonly digest: string | undefined;
  readonly isConfiguration: boolean;
}

export interface FileListing {
  readonly entries: ReadonlyMap<string, PathEntry>;
  /** The directories that other users cannot enter, including those above the listed paths. */
  readonly closedDirectories: ReadonlySet<string>;
  /** The digest of each regular file, in the algorithm of the package manager. */
  readonly digests: ReadonlyMap<string, string>;
  readonly targets: ReadonlyMap<string, string>;
  /** The records of the listed paths, of all configuration files, and of the files in `/usr/share` that have been copied. */
  readonly packaged: ReadonlyMap<string, readonly PackagedPath[]>;
}

export const digestAlgorithms = { dpkg: "md5", rpm: "sha256", apk: "sha1" } as const;

/** A user can make hashing endless, with sparse files or a FIFO that replaces a file. A file without a digest is still listed. */
const userHashSeconds = 30;

/** @throws HostError if the request fails */
export function listFiles(run: QueryRunner, system: SystemFacts, scope: SurveyScope): Promise<FileListing> {
  const homes = [...system.accounts.users.values()].map(({ home }) => home);
  const setid = parsePathEntries(system.sections.get("setid"));
  const listSetid = (isOfRoot: boolean) =>
    setid.flatMap(({ path, uid }) => ((uid === 0) === isOfRoot ? path : []));
  const systemRoots = [...listSystemRoots(scope), ...listSetid(true)];
  const userRoots = [...listHomeRoots(homes), ...listSetid(false)];
  const parents = new Set([...systemRoots, ...userRoots].flatMap((path) => withAncestors(path).slice(0, -1)));
  const print = (paths: Iterable<string>) =>
    script`printf '%s\0' ${[...paths].filter((path) => !path.includes("\0"))}`;
  const findInInput = (action: Script) =>
    script`xargs -0 sh -c ${script`exec find "$@" \( ${buildPruneTests(scope)} \) -prune -o ${action}`.text} sh`;
  const find = (action: Script) =>
    script`{ c3x_print_system_roots; c3x_print_user_roots; } | ${findInInput(action)}`;
  const program = `${digestAlgorithms[system.packageManager]}sum`;
  // BusyBox does not escape a newline in a name, which could then forge the digest of another file.
  const hash = script`-type f -size -500000 ! -path ${"*\n*"} -exec ${program} {} +`;
  const readLinks = script`-type l -exec sh -c ${'for link do printf "%s\\0%s\\0" "$link" "$(readlink "$link")"; done'} sh {} +`;
  return run(
    "list the files",
    [
      raw(packagesLibrary),
      script`c3x_manager=${system.packageManager}
c3x_print_system_roots() { ${print(systemRoots)}; }
c3x_print_user_roots() { ${print(userRoots)}; }
c3x_section parents; ${print(parents)} | xargs -0 stat -L -c '//%f %u %g %s %i %Z %n'
c3x_section entries; ${find(script`-exec stat -c '//%f %u %g %s %i %Z %n' {} +`)}
c3x_section targets
if find / -maxdepth 0 -printf ''; then ${find(script`-type l -printf '%p\0%l\0'`)}; else ${find(readLinks)}; fi
c3x_digests=$(c3x_print_system_roots | ${findInInput(hash)}
c3x_print_user_roots | timeout ${userHashSeconds} ${findInInput(hash)})
c3x_section digests "$c3x_digests"
c3x_section packaged
{ printf '%s\n' "$c3x_digests"; cat /var/lib/ucf/hashfile; ${find(script`-print`)} | sed 's/^/-  /'; } | c3x_select_packaged_files`,
    ],
    (sections) => ({
      entries: new Map(
        [...setid, ...parsePathEntries(sections.get("entries"))].map((entry) => [entry.path, entry]),
      ),
      closedDirectories: new Set(
        ["parents", "entries"]
          .flatMap((name) => parsePathEntries(sections.get(name)))
          .flatMap(({ path, type, mode }) => (type === "directory" && (mode & 0o001) === 0 ? path : [])),
      ),
      digests: parseDigests(sections.lines("digests")),
      targets: parseTargets(sections),
      packaged: Map.groupBy(
        withDiversions(
          [...sections.lines("packaged").flatMap(parsePackagedPath), ...listUcfFiles(system.sections)],
          system.sections,
        ),
        ({ path }) => path,
      ),
    }),
  );
}

/** Parses the output of md5sum(1) and similar programs, which start a line with a backslash if they have escaped its name. */
const parseDigests = (lines: readonly string[]): ReadonlyMap<string, string> =>
  new Map(
    lines.flatMap((line) => {
      const [, isEscaped, digest = "", path] = /^(\\?)([\da-f]+) {2}(.*)/s.exec(line) ?? [];
      return path === undefined ? [] : [[isEscaped ? path.replaceAll("\\\\", "\\") : path, digest]];
    }),
  );

function parseTargets(sections: Sections): ReadonlyMap<string, string> {
  const fields = (sections.get("targets") ?? "").split("\0");
  return new Map(fields.flatMap((target, index) => (index % 2 === 1 ? [[fields[index - 1]!, target]] : [])));
}

function parsePackagedPath(line: string): readonly PackagedPath[] {
  const [, name = "", flag, digest = "", path] = /^(\S+) (c:)?(\S+) (\/.*)/s.exec(line) ?? [];
  if (path === undefined) return [];
  // apk stores a SHA-1 digest in Base64, after the prefix Q1.
  const hex = digest.startsWith("Q1") ? Buffer.from(digest.slice(2), "base64").toString("hex") : digest;
  return [
    { package: name, path, digest: digest === "-" ? undefined : hex, isConfiguration: flag !== undefined },
  ];
}

/** Returns the configuration files that packages have installed with ucf(1). */
function listUcfFiles(sections: Sections): readonly PackagedPath[] {
  const owners = new Map(
    sections.lines("/var/lib/ucf/registry").map((line) => line.split(/\s+/, 2).reverse() as [string, string]),
  );
  return [...parseDigests(sections.lines("/var/lib/ucf/hashfile"))].map(([path, digest]) => ({
    package: owners.get(path) ?? "ucf",
    path,
    digest,
    isConfiguration: true,
  }));
}

/** Repeats the record of each file that a package has diverted at its new path (dpkg-divert(1)). */
function withDiversions(records: readonly PackagedPath[], sections: Sections): readonly PackagedPath[] {
  const lines = sections.lines("/var/lib/dpkg/diversions");
  const destinations = new Map(
    lines.flatMap((from, index) =>
      index % 3 === 0
        ? ([
            [from, lines[index + 1]],
            [`/usr${from}`, `/usr${lines[index + 1]}`],
          ] as const)
        : [],
    ),
  );
  return records.flatMap((record) => {
    const path = destinations.get(record.path);
    return path === undefined ? record : [record, { ...record, path, isConfiguration: false }];
  });
}
