/**
 * @module Settings of `conn3x_download`.
 */
import { string } from "../../../values/schema/schema.ts";
import { absolutePath, fileMode, group, owner } from "../../framework/paths/settings.ts";
import { backup, validate } from "../../framework/paths/writing.ts";
import { hostResource, onRemove } from "../../framework/settings.ts";
import { stepTriggers } from "../../framework/triggers.ts";
import { checkUrl, fetchSettings } from "./fetch.ts";

export const downloadSchema = hostResource(
  "A file that the host downloads, with curl or wget. It is verified before it replaces the old one. A plan never contacts the server: the file is downloaded again when it has changed on the host, or when the checksum changes; without a checksum, when `url` or `triggers` do.",
  {
    path: absolutePath(() => ({ what: "file", followsLinks: false, whole: {} })),
    url: string({
      required: true,
      hostEffect: false,
      describe: "Where the host gets it: `https://`, `http://` or `ftp://`. Redirects are followed.",
      check: checkUrl,
    }),
    ...fetchSettings,
    triggers: { ...stepTriggers, hostEffect: false },
    mode: fileMode("0644"),
    owner,
    group,
    validate,
    backup,
    sha256: string({
      computed: true,
      observed: true,
      follows: ["url", "checksum"],
      describe: "SHA-256 of the content in lower-case hexadecimal.",
    }),
    on_remove: onRemove,
  },
);
