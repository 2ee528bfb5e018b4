/** @module Finds the host paths in a container's `options`. See docker-create(1) and podman-create(1). */

import { findPathsInOptions, resolveMountSource } from "../../framework/index.ts";

/** Matches the options that refer to a file or directory on the host, and captures the path. */
const pathOptionPatterns = [
  /^--(?:(?:env|label|hosts|pod-id)-file|(?:cid|pid|conmon-pid|auth)file|init-path|signature-policy)=(.+)/s,
  /^--(?:(?:hooks|cert|cdi-spec|network-config)-dir|root|runroot|tmpdir|volumepath|conmon)=(.+)/s,
  // A device can also be a CDI name, such as `nvidia.com/gpu=all`.
  /^--device=(?![\w.-]+\/[\w.-]+=)([^:]+)/,
  /^--decryption-key=(?!provider:)([^:]+)/,
  /^--(?:runtime|module)=(.*\/.*)/s,
  /^--(?:pid|ipc|uts|userns|cgroupns)=ns:(.+)/s,
  /^--security-opt=seccomp[=:](.+)/s,
  /^--log-opt=(?:path|[\w-]+-(?:cert|key|capath))=(.+)/s,
];

/** The values that the options above accept in place of a path. */
const keywordPattern = /^--(?:hosts-file=(?:image|none)|security-opt=seccomp[=:](?:unconfined|builtin))$/;

/**
 * Parses the host paths from the value of `--mount`. The value is a line of CSV, so a quoted field can contain commas
 * and doubled quotes.
 */
function parseMountPaths(mount: string): readonly string[] {
  const fields = [...mount.matchAll(/"((?:[^"]|"")*)"|[^,]+/g)].map(
    ([field, quoted]) => quoted?.replaceAll('""', '"') ?? field,
  );
  const read = (key: string) =>
    fields.flatMap((field) => new RegExp(`^(?:${key})=(.*)`, "is").exec(field)?.[1] ?? []);
  const sources = read("source|src");
  // Podman uses the destination as the source of a bind mount that has none.
  if (read("type").some((type) => /^(?:bind|glob)$/i.test(type)))
    return sources.length > 0 ? sources : read("destination|dest|dst|target");
  return [
    ...[
      ...sources,
      ...read("volume-opt=device").map((device) =>
        resolveMountSource(device, read("volume-opt=type")[0] ?? ""),
      ),
    ].filter((path) => path.startsWith("/")),
    ...findPathsInOptions(read("volume-opt=o").flatMap((options) => options.split(","))),
  ];
}

/** Returns the host paths in one element of `options`. They may be relative or contain wildcards. */
export function listOptionPaths(option: string): readonly string[] {
  if (option.startsWith("--mount=")) return parseMountPaths(option.slice("--mount=".length));
  if (keywordPattern.test(option)) return [];
  return pathOptionPatterns.flatMap((pattern) => pattern.exec(option)?.[1] ?? []);
}

/** Returns the path of the programs that an option makes the engine run on the host, or of the files that name them. */
export const listProgramPaths = (option: string): readonly string[] =>
  /^--(?:runtime|conmon|module|hooks-dir|cdi-spec-dir)=/.test(option) ? listOptionPaths(option) : [];
