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
  isPlainObject,
  type Occupant,
  onRemove,
  owner,
  type SettingReader,
  string,
  unsafeWrite,
  validate,
} from "../../framework/index.ts";

/** The settings of which a file needs exactly one. */
export const contentSettings = ["content", "content_base64", "source", "secret_content"] as const;

type ContentSetting = (typeof contentSettings)[number];

/** Returns the content that the step enforces, or undefined if the content is externally managed or its setting is unknown. */
function enforcedContent(known: SettingReader<ContentSetting | "drift">): Occupant["whole"] {
  const [drift, content, base64] = [known("drift"), known("content"), known("content_base64")];
  const { mode, ignore } = isPlainObject(drift) ? drift : { mode: null, ignore: null };
  const mayBeIgnored =
    drift === undefined ||
    mode === "disabled" ||
    mode === "warn" ||
    (Array.isArray(ignore) && contentSettings.some((name) => ignore.includes(name)));
  if (mayBeIgnored || content === undefined || base64 === undefined || known("source") === undefined)
    return undefined;
  if (typeof content === "string") return { text: Buffer.from(content, "utf8") };
  return typeof base64 === "string" ? { text: Buffer.from(base64, "base64") } : {};
}

export type FileSettings = typeof fileSettings;

export const fileSettings = {
  path: absolutePath<ContentSetting | "drift" | "follow">((known) => {
    const whole = enforcedContent(known);
    return { what: "file", followsLinks: known("follow") === true, ...(whole && { whole }) };
  }),
  content: string({
    optional: true,
    anyCharacter: true,
    observed: true,
    oneOf: "body",
    // Only the resulting `sha256` counts as a change. The same holds for the next two settings.
    hostEffect: false,
    description:
      "Content as text. Exactly one of `content`, `content_base64`, `source` and `secret_content` is needed.",
  }),
  content_base64: string({
    optional: true,
    observed: true,
    oneOf: "body",
    hostEffect: false,
    description: "Content as base64 (RFC 4648), for bytes that are not text.",
    check: (text) =>
      isBase64(text) ? undefined : "must be base64 with padding (RFC 4648), without white space",
  }),
  source: string({
    optional: true,
    localFile: true,
    oneOf: "body",
    hostEffect: false,
    description:
      "Path of a file on the controller, the machine that Conn3x runs on, with the content. Relative paths start where Conn3x is run. Only the hash is stored.",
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
      "Content as text that is written to the host and stored nowhere else: it is in no plan or state, and `sha256` is null. May be ephemeral. With other engines it needs OpenTofu 1.11, Terraform 1.11 or newer. Changes are detected by a salted slow hash (scrypt).",
  }),
  mode: fileMode("0644"),
  owner,
  group,
  follow: follow(
    "its target is then read, written and removed, and the link stays. False: a link is replaced by the file.",
  ),
  validate,
  backup,
  unsafe_write: unsafeWrite,
  sha256: string({
    computed: true,
    observed: true,
    follows: ["content", "content_base64", "source"],
    description: "SHA-256 of the content in lower-case hexadecimal.",
  }),
  secret_intact: bool({
    computed: true,
    observed: true,
    follows: ["secret_content"],
    description:
      "Whether the file still has the `secret_content` that was written: false when somebody changed it. Null without `secret_content`.",
  }),
  on_remove: onRemove,
};

const isBase64 = (text: string): boolean => text.length % 4 === 0 && /^[A-Za-z0-9+/]*={0,2}$/.test(text);
