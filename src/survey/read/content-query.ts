/** @module Sends the last query of a survey, which reads the contents of some files and their stock versions. */
import { hash } from "node:crypto";
import { raw, type Script, script } from "../../host/shell/script.ts";
import { walkFunctions } from "../../host/shell/walk/safe-walk.ts";
import { safetyCheckFunctions } from "../../host/shell/walk/safety-checks.ts";
import type { Sections } from "../../resources/framework/query-output-sections.ts";
import type { UnreadFile } from "../survey.ts";
import { digestAlgorithms, type FileListing, type PackagedPath } from "./files-query.ts";
import packagesLibrary from "./packages.sh";
import type { QueryRunner } from "./run-query.ts";
import type { SystemFacts } from "./system-query.ts";

const maxFileBytes = 1024 * 1024;
const maxTotalBytes = 64 * maxFileBytes;

export interface ContentRequest {
  /** Paths from the listing. */
  readonly files: readonly string[];
  /** The paths of the changed files whose stock content is needed. */
  readonly originals: readonly string[];
  /** Paths that are read through links, as sshd does. Only public keys may be taken from them. */
  readonly keyFiles: readonly string[];
  /** The paths for which the packages' installation scripts that mention them are needed. */
  readonly installScripts: readonly string[];
}

/** The contents by path. A file is missing if it is too large, or has changed since it was listed. */
export type Contents = Readonly<Record<keyof ContentRequest, ReadonlyMap<string, Buffer>>> & {
  /** The key files in which sshd may find more keys than the survey has read. */
  readonly unread: readonly UnreadFile[];
};

type KeyFileContents = Pick<Contents, "keyFiles" | "unread">;

// The owner of a directory could replace a listed file, or a directory above it, with a link to one that only root can
// read. The walk refuses such a directory, and the inode of the opened file reveals such a file.
// A key file can be a link to anything. /proc/kmsg is a regular file of size 0 that blocks its reader, as a FIFO does.
// Such a file is not empty like one on a disk: /proc/PID/cmdline can hold a key. On NFS, root may be denied a user's directory.
const readFunctions = script`c3x_print_if_same() {
  [ "$(stat -L -c '%i %u' /proc/self/fd/5)" != "$2" ] || { c3x_section "file $1"; head -c ${maxFileBytes} <&5; }
}
c3x_print_listed() (
  c3x_cd_parent "$1" n && [ -f "./$c3x_name" ] && [ ! -L "./$c3x_name" ] && c3x_with_open_file c3x_print_if_same "$@"
)
c3x_print_file() { if [ -f "$2" ] && [ -s "$2" ]; then c3x_section "$1"; timeout 5 head -c ${maxFileBytes} "$2"; fi; }
c3x_print_key_file() {
  if [ ! -f "$1" ]; then c3x_parent=$1; until [ -d "$c3x_parent/" ]; do c3x_parent=\${c3x_parent%/*}; done; [ -x "$c3x_parent/" ]
  elif [ ! -s "$1" ]; then [ "$(stat -f -c %b "$1")" != 0 ]
  else c3x_print_file "keys $1" "$1" && [ "$(stat -L -c %s "$1")" -le ${maxFileBytes} ]
  fi || c3x_section "unread $1" "$(stat -L -c '%i %Z' "$1")"
}`;

/** @throws HostError if the request fails */
export function readContents(
  run: QueryRunner,
  system: SystemFacts,
  listing: FileListing,
  request: ContentRequest,
): Promise<Contents> {
  let remaining = maxTotalBytes;
  const files = request.files
    .flatMap((path) => listing.entries.get(path) ?? [])
    .filter(({ type, size }) => type === "file" && size <= maxFileBytes)
    .sort((a, b) => a.size - b.size)
    .filter(({ size }) => {
      remaining -= size;
      return remaining >= 0;
    });
  const stock = request.originals.flatMap(
    (path) => listing.packaged.get(path)?.find((one) => one.isConfiguration) ?? [],
  );
  const computeDigest = (content: Buffer) => hash(digestAlgorithms[system.packageManager], content);
  return run(
    "read the files",
    [
      raw(packagesLibrary),
      walkFunctions,
      safetyCheckFunctions,
      readFunctions,
      ...files.map(({ path, inode, uid }) => script`c3x_print_listed ${path} ${`${inode} ${uid}`}`),
      ...buildKeyFileReads(request.keyFiles),
      ...request.installScripts.map(
        (path) =>
          script`c3x_section ${`scripts ${path}`}; grep -lF -e ${path} /var/lib/dpkg/info/*.postinst | xargs cat /dev/null`,
      ),
      ...(system.packageManager === "dpkg" ? buildOriginalReads(stock, system, listing) : []),
    ],
    (sections) => {
      const collect = (
        prefix: string,
        wanted: readonly { readonly path: string; readonly digest?: string | undefined }[],
      ) =>
        new Map(
          wanted.flatMap(({ path, digest }) => {
            const content = sections.bytes(`${prefix} ${path}`);
            return content && (digest === undefined || computeDigest(content) === digest)
              ? [[path, content]]
              : [];
          }),
        );
      const contents = collect(
        "file",
        files.map(({ path }) => ({ path, digest: listing.digests.get(path) })),
      );
      // If lines were only appended, the recorded digest identifies the stock content without the package.
      const beforeAppending = stock.flatMap(({ path, digest }) => {
        const prefix = listPrefixes(contents.get(path)).find((one) => computeDigest(one) === digest);
        return prefix ? [[path, prefix] as const] : [];
      });
      return {
        files: contents,
        originals: new Map([...beforeAppending, ...collect("original", stock)]),
        ...parseKeyFiles(sections, request.keyFiles),
        installScripts: collect(
          "scripts",
          request.installScripts.map((path) => ({ path })),
        ),
      };
    },
  );
}

/**
 * Like {@link readContents}, for key files alone.
 *
 * @throws HostError if the request fails
 */
export const readKeyFiles = (run: QueryRunner, paths: readonly string[]): Promise<KeyFileContents> =>
  run("read the authorized keys", [readFunctions, ...buildKeyFileReads(paths)], (sections) =>
    parseKeyFiles(sections, paths),
  );

const buildKeyFileReads = (paths: readonly string[]): readonly Script[] =>
  paths.flatMap((path) => (path.includes("\0") ? [] : script`c3x_print_key_file ${path}`));

const parseKeyFiles = (sections: Sections, paths: readonly string[]): KeyFileContents => ({
  keyFiles: new Map(paths.map((path) => [path, sections.bytes(`keys ${path}`) ?? Buffer.alloc(0)])),
  unread: paths.flatMap((path) => {
    const version = sections.get(`unread ${path}`);
    return version === undefined ? [] : { type: "unread", path, version };
  }),
});

/** Returns the content without its last line, without its last two lines, and so on for at most 20 lines. */
function listPrefixes(content: Buffer | undefined, count = 20): readonly Buffer[] {
  if (!content?.length || count === 0) return [];
  const prefix = content.subarray(0, content.subarray(0, -1).lastIndexOf("\n") + 1);
  return [prefix, ...listPrefixes(prefix, count - 1)];
}

/** ucf installs a copy of a packaged file, or a generated file that it may cache. Other files come from their package. */
function buildOriginalReads(
  stock: readonly PackagedPath[],
  { sections }: SystemFacts,
  { packaged }: FileListing,
) {
  const byUcf = new Set(sections.lines("/var/lib/ucf/hashfile").map((line) => line.slice(34)));
  const templates = [...packaged.values()].flat().filter(({ isConfiguration }) => !isConfiguration);
  return [...Map.groupBy(stock, ({ path, package: name }) => (byUcf.has(path) ? undefined : name))].flatMap(
    ([name, files]) =>
      name === undefined
        ? files.map(({ path, digest }) => {
            const source =
              templates.find((one) => one.digest === digest)?.path ??
              `/var/lib/ucf/cache/${path.replaceAll("/", ":")}`;
            return script`c3x_print_file ${`original ${path}`} ${source}`;
          })
        : /^[a-z\d][a-z\d+.-]+$/.test(name)
          ? [script`c3x_print_originals ${name} ${files.map(({ path }) => path)}`]
          : [],
  );
}
