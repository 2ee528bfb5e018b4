/**
 * @module Settings of `conn3x_download`.
 */
import { string } from "../../../values/schema/schema.ts";
import { absolutePath, fileMode, group, owner } from "../../framework/paths/settings.ts";
import { backup, validate } from "../../framework/paths/writing.ts";
import { onRemove } from "../../framework/settings.ts";
import { stepTriggers } from "../../framework/triggers.ts";
import { checkUrl, fetchSettings } from "./fetch.ts";

export const downloadSettings = {
  path: absolutePath(() => ({ what: "file", followsLinks: false, whole: {} })),
  url: string({
    required: true,
    inheritsHostValue: true,
    hostEffect: false,
    describe: "Where the host gets it: `https://`, `http://` or `ftp://`. Redirects are followed.",
    check: checkUrl,
  }),
  ...fetchSettings,
  checksum: { ...fetchSettings.checksum, inheritsHostValue: true } as const,
  triggers: { ...stepTriggers, hostEffect: false } as const,
  mode: fileMode("0644"),
  owner,
  group,
  validate,
  backup,
  sha256: string({
    computed: true,
    observed: true,
    inheritsHostValue: true,
    follows: ["url", "checksum"],
    describe: "SHA-256 of the content in lower-case hexadecimal.",
  }),
  on_remove: onRemove,
};

export type DownloadSettings = typeof downloadSettings;
