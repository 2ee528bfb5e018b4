/** @module Defines `conn3x_read_file`, which reads the content of a file. */

import { isUtf8 } from "node:buffer";
import {
  bool,
  buildRecordsScript,
  checkAbsolutePath,
  defineRead,
  defineTextQuery,
  isPrivateFile,
  maskResult,
  omissionPrefix,
  omittedResultPattern,
  type Planned,
  parseRecords,
  publicResult,
  readResult,
  readSettings,
  script,
  sensitiveResult,
  string,
  type TextFile,
  unreadable,
} from "../../framework/index.ts";
import { isPublicContent } from "./public-content.ts";

export const readFileSettings = {
  path: string({
    required: true,
    hostPath: { role: "read", guarded: true },
    description: "The absolute path on the host.",
    check: checkAbsolutePath,
  }),
  sensitive: bool({
    optional: true,
    description:
      "Whether the content is secret. It is then available only as `sensitive_content` and `sensitive_content_base64`, and is hidden in all output together with the values derived from it. It is still stored in the state. It defaults to `false`, but is required for a file that is not world-readable, unless the file has only public keys and certificates.",
  }),
  ...readSettings,
  exists: bool({
    ...readResult,
    description: "Whether the file exists. If it does not, the content is null.",
  }),
  real_path: string({
    ...readResult,
    reveals: ["path"],
    description: "The path with all symbolic links resolved. It is null if its directory does not exist.",
  }),
  content: string({
    ...publicResult("content", omittedResultPattern),
    description: "The content as a string, or null if it is not valid UTF-8.",
  }),
  content_base64: string({
    ...publicResult("content_base64", omittedResultPattern),
    description: "The content, encoded as Base64.",
  }),
  sensitive_content: string({
    ...sensitiveResult("content"),
    description: "The content, if `sensitive` is set.",
  }),
  sensitive_content_base64: string({
    ...sensitiveResult("content_base64"),
    description: "The content as Base64, if `sensitive` is set.",
  }),
};

/** Returns the reason why a file must not be read, worded to follow its path, or undefined if it can be read. */
export const explainPrivateFile = (
  { file, content }: TextFile,
  sensitive: boolean | null,
): string | undefined =>
  file && isPrivateFile(file) && sensitive === null && !(content && isPublicContent(content))
    ? 'is not readable by all users of the host. If its content is secret, set "sensitive = true" and use "sensitive_content". Otherwise, set "sensitive = false"'
    : undefined;

/** Returns the content attributes of a file. A secret is not masked in place, because the Base64 form would reveal it. */
export function toContentResults(bytes: Buffer, sensitive: boolean | null) {
  const text = bytes.toString("utf8");
  const [content, content_base64] = [isUtf8(bytes) ? text : null, bytes.toString("base64")];
  if (sensitive) return { sensitive_content: content, sensitive_content_base64: content_base64 };
  const notice = `${omissionPrefix}it contains a secret)`;
  return maskResult(text) === text
    ? { content, content_base64 }
    : { content: notice, content_base64: notice };
}

export const readFileKind = defineRead({
  name: "read_file",
  description:
    "Reads a regular file of up to 4 MiB and 250,000 lines. Symbolic links are followed, but an untrusted user's link only to a place that the user can replace anyway. In a world-writable directory such as `/tmp`, the file must be owned by a trusted user.",
  example: `step "release" {
  read_file {
    path = "/etc/debian_version"
  }
}

step "motd" {
  file {
    path    = "/etc/motd"
    content = "Debian \${step.release.content}"
  }
}`,
  settings: readFileSettings,
  id: { from: ["path"], format: ({ settings }) => `read_file ${settings.path}` },
  query: defineTextQuery({
    subject: ({ path, sensitive }: Planned<typeof readFileSettings>) =>
      [String(path), typeof sensitive === "boolean" ? sensitive : null] as const,
    files: ([path]) => [[path, true]],
    isNamedByFile: true,
    extraQuery: {
      buildScript: (paths) =>
        buildRecordsScript(
          paths.map(([path]) => script`c3x_section real; readlink -f -- ${path} 2>/dev/null`),
        ),
      parse: (stdout, paths) => parseRecords(stdout, paths.length).map((record) => record.lines("real")[0]),
    },
    combine([found], realPath, [path, sensitive]) {
      const refusal = !found!.file?.squatted && explainPrivateFile(found!, sensitive);
      if (refusal) return unreadable(`was not read, because ${path} ${refusal}`, "sensitivity-unset");
      return !found!.file?.squatted
        ? { state: "present", facts: { bytes: found!.content, realPath: realPath ?? null } }
        : unreadable(`was not read, because another user may have created ${path} in advance`, "unsafe-path");
    },
  }),
  results({ bytes, realPath }, { sensitive }) {
    const file = { exists: bytes !== undefined, real_path: realPath };
    return { ...file, ...(bytes && toContentResults(bytes, sensitive)) };
  },
  watchedPaths: ({ path, real_path }) => [path, real_path],
  inputs: ({ path, exists }) => ({ paths: exists ? [path!] : [] }),
});
