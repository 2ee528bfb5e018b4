/** @module Defines `conn3x_stat`, which reads the metadata of a path. */

import {
  bool,
  checkAbsolutePath,
  defineRead,
  defineRecordsQuery,
  formatMode,
  lines,
  number,
  type PartialValues,
  type Planned,
  parseFailureCause,
  type ReadResult,
  ResponseError,
  raw,
  readResult,
  readSettings,
  type Sections,
  safetyCheckFunctions,
  script,
  string,
  unreadable,
  walkFunctions,
} from "../../framework/index.ts";
import statFunction from "./stat.sh";

const text = (description: string) => string({ ...readResult, description });
const count = (description: string) => number({ ...readResult, description });
const flag = (description: string) => bool({ ...readResult, description });

const statSettings = {
  path: string({
    hostPath: false,
    required: true,
    description: "The absolute path on the host.",
    check: checkAbsolutePath,
  }),
  follow: bool({
    optional: true,
    description:
      "Whether to describe the target of a symbolic link instead of the link. A link without a target then counts as missing. Defaults to `false`.",
  }),
  checksum: bool({
    optional: true,
    description:
      "Whether to compute `sha256`. An untrusted user's link is then followed only to a place that the user can replace anyway. A user who can write to the file can delay its hashing with a huge sparse file. Defaults to `false`.",
  }),
  ...readSettings,
  exists: flag("Whether the path exists. If it does not, the other results except `real_path` are null."),
  type: text("One of `file`, `directory`, `link`, `fifo`, `socket`, `block_device` and `character_device`."),
  mode: text("The permissions as four octal digits."),
  owner: text("The name of the owner, or the numeric user ID if it has no name."),
  group: text("The name of the group, or the numeric group ID if it has no name."),
  uid: count("The numeric ID of the owner."),
  gid: count("The numeric ID of the group."),
  size: count("The size in bytes."),
  mtime: count("The time of the last modification, in whole seconds since 1970."),
  readable: flag("Whether the effective user can read the path."),
  writable: flag("Whether the effective user can write to the path."),
  executable: flag("Whether the effective user can execute the file or enter the directory."),
  link_target: text("The target that is stored in a symbolic link. It is null for other types."),
  real_path: string({
    ...readResult,
    reveals: ["path"],
    description: "The path with all symbolic links resolved. It is null if its directory does not exist.",
  }),
  sha256: text("The SHA-256 hash of a readable regular file, in hexadecimal. It is null without `checksum`."),
};

type StatSettings = typeof statSettings;

export const statKind = defineRead({
  name: "stat",
  description: "Reads whether a path exists, and its type, permissions and owner.",
  example: `step "key" {
  stat {
    path = "/etc/app/key"
  }
}

step "generate_key" {
  when = !step.key.exists
  command {
    run = "app generate-key /etc/app/key"
  }
}`,
  settings: statSettings,
  id: { from: ["path"], format: ({ settings }) => `stat ${settings.path}` },
  query: defineRecordsQuery({
    subject: ({ path, follow, checksum }: Planned<StatSettings>) =>
      [String(path), follow === true ? "y" : "n", checksum === true ? "y" : "n"] as const,
    functions: lines([walkFunctions, safetyCheckFunctions, raw(statFunction)]),
    print: (words) => script`c3x_stat_path ${words}`,
    parse: parseStat,
  }),
  results: (facts) => facts,
  watchedPaths: ({ path, real_path }) => [path, real_path],
  inputs: ({ path, exists }) => ({ paths: exists ? [path!] : [] }),
});

/** The file types by the upper four bits of `st_mode`. See inode(7). */
const fileTypes: ReadonlyMap<string, string> = new Map([
  ["1", "fifo"],
  ["2", "character_device"],
  ["4", "directory"],
  ["6", "block_device"],
  ["8", "file"],
  ["a", "link"],
  ["c", "socket"],
]);

function parseStat(record: Sections): ReadResult<PartialValues<StatSettings>> {
  if (record.has("denied"))
    return unreadable("is in a directory that the user cannot access", "search-denied");
  if (record.has("refused"))
    return unreadable(
      `has no checksum, because the path ${record.get("refused")}`,
      parseFailureCause(record.get("cause")),
    );
  const getLine = (name: string) => record.get(name)?.replace(/\n$/, "") || null;
  const real_path = getLine("real");
  if (!record.has("stat")) return { state: "present", facts: { exists: false, real_path } };
  const [, type = "", mode = "", uid = "", gid = "", size, mtime, owner, group] =
    /^([\da-f])([\da-f]{3}):(\d{1,10}):(\d{1,10}):(\d{1,19}):(-?\d{1,19}):([^:\n]+):([^:\n]+)$/.exec(
      getLine("stat") ?? "",
    ) ?? [];
  const sha256 = /^[\da-f]{64}/.exec(getLine("sha256") ?? "")?.[0] ?? null;
  if (!fileTypes.has(type) || (record.has("sha256") && sha256 === null))
    throw new ResponseError("could not be read: the host returned invalid file metadata");
  const facts = {
    exists: true,
    type: fileTypes.get(type),
    mode: formatMode(Number.parseInt(mode, 16)),
    owner: owner === "UNKNOWN" ? uid : owner,
    group: group === "UNKNOWN" ? gid : group,
    uid: Number(uid),
    gid: Number(gid),
    size: Number(size),
    mtime: Number(mtime),
    readable: record.has("readable"),
    writable: record.has("writable"),
    executable: record.has("executable"),
    link_target: getLine("target"),
    real_path,
    sha256,
  };
  return { state: "present", facts };
}
