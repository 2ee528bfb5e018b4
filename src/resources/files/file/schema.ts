/**
 * @module Settings of `conn3x_file`.
 */

import {
  absolutePath,
  backup,
  bool,
  fileMode,
  follow,
  group,
  laterEdits,
  oneOf,
  onRemove,
  owner,
  string,
  unsafeWrite,
  validate,
  wholeFileRole,
} from "../../framework/index.ts";

/** The settings that provide the content of a file. Exactly one of them is required. */
export const contentSettings = ["content", "content_base64", "source", "secret_content"] as const;

export type FileSettings = typeof fileSettings;

export const fileSettings = {
  path: absolutePath({ isFile: true, delivers: contentSettings }, wholeFileRole),
  content: string({
    optional: true,
    anyCharacter: true,
    observed: true,
    oneOf: "body",
    // Changes are detected through `sha256`, so editing this setting only changes the host if the resulting bytes
    // differ. The same applies to `content_base64` and `source`.
    hostEffect: false,
    description:
      'The content of the file as a string. Exactly one of `content`, `content_base64`, `source` and `secret_content` is required. To allow outside edits, set `drift { ignore = ["content"] }`. In a `resource` block, `ignore_changes = [content]` also keeps an edit, but runs the handlers, because the provider receives the edit as a new configuration.',
  }),
  content_base64: string({
    optional: true,
    observed: true,
    oneOf: "body",
    hostEffect: false,
    description: "The content of the file, encoded as Base64 (RFC 4648). Use this setting for binary data.",
    check: (text) =>
      isBase64(text) ? undefined : "must be base64 with padding (RFC 4648), without whitespace",
  }),
  source: string({
    optional: true,
    localFile: true,
    oneOf: "body",
    hostEffect: false,
    description:
      "The path of a file to copy from the controller. A literal relative path starts in its module's directory, and a computed one in the root module's. Only the hash of the content is stored in the state.",
    check: (path) => (path === "" ? "must be the path of a file" : undefined),
  }),
  secret_content: string({
    optional: true,
    anyCharacter: true,
    sensitive: true,
    writeOnly: "secret_intact",
    twin: "sha256",
    oneOf: "body",
    description:
      "The content of the file as a write-only string. The value can be ephemeral. The state stores only a salted scrypt hash of it, and `sha256` is null. Unless `mode` is set, a new file gets `0600` instead of `0644`.",
  }),
  secret_encoding: oneOf(["text", "base64"], {
    optional: true,
    description:
      "The encoding of `secret_content`. With `base64`, Conn3x writes the decoded bytes, so the file can contain binary data. Line breaks in the encoded value are ignored. Defaults to `text`.",
  }),
  mode: fileMode("0644"),
  default_mode: string({
    optional: true,
    addedByUpgrade: true,
    hostEffect: false,
    description:
      "The permissions of the file as long as it has no secret. A module sets this instead of `mode`, which would publish a sensitive value of its caller. With a secret, the file becomes private if `private_group` is set, and the plan fails otherwise.",
    check: fileMode("0644").check!,
  }),
  owner,
  group,
  private_group: string({
    optional: true,
    addedByUpgrade: true,
    hostEffect: false,
    description:
      "The group of a file with `default_mode` if it has a secret. Other users then lose their permissions. A file that is already world-readable becomes private with the next change of its content.",
    check: group.check!,
  }),
  follow: follow(
    "Conn3x reads, writes and removes the target of the link, and keeps the link itself. Otherwise, the file replaces the link.",
  ),
  validate,
  backup,
  unsafe_write: unsafeWrite,
  sha256: string({
    computed: true,
    observed: true,
    follows: ["content", "content_base64", "source"],
    concealed: true,
    description:
      "The SHA-256 hash of the content, in lowercase hexadecimal. It is null if a file without `source` has grown to 100 MB or more on the host, because such a file is not hashed.",
  }),
  secret_intact: bool({
    computed: true,
    observed: true,
    follows: ["secret_content"],
    description:
      "Whether the file still contains the `secret_content` that Conn3x wrote. It is null if `secret_content` is not set.",
  }),
  later_edits: laterEdits,
  on_remove: onRemove,
};

/** Checks whether a text is base64 with padding and without whitespace (RFC 4648). */
export const isBase64 = (text: string): boolean =>
  text.length % 4 === 0 && /^[A-Za-z0-9+/]*={0,2}$/.test(text);
