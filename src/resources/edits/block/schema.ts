/**
 * @module Settings of `conn3x_block`.
 */

import {
  absolutePath,
  anchorSettings,
  checkEntryName,
  createSettings,
  editWriteSettings,
  onRemove,
  partPresence,
  secretForm,
  secretIntact,
  string,
} from "../../framework/index.ts";
import { defaultMarker, isSameContent } from "./edit.ts";

export type BlockSettings = typeof blockSettings;

export const blockSettings = {
  path: absolutePath({ isFile: true, amends: "content" }),
  name: string({
    required: true,
    identity: true,
    description: "The name of the block, which distinguishes it from other blocks in the same file.",
    check: checkEntryName,
  }),
  content: string({
    optional: true,
    observed: true,
    oneOf: "content",
    equivalent: isSameContent,
    description:
      "The lines between the markers. They are written with the file's existing line endings. This setting or `secret_content` is required unless `state` is `absent`.",
  }),
  secret_content: string(secretForm("content")),
  marker: string({
    optional: true,
    default: defaultMarker,
    description: `The template for the marker lines, which should be a comment in the file's syntax. \`{mark}\` is replaced with \`BEGIN\` or \`END\`, and \`{name}\` with the name of the block. Changing it forces replacement. Defaults to \`${defaultMarker}\`. To adopt a block that Ansible wrote, use \`# {mark} {name}\` with the name \`ANSIBLE MANAGED BLOCK\`.`,
    check: (marker) =>
      marker.includes("{mark}") && marker.includes("{name}") && !/[\r\n]/.test(marker)
        ? undefined
        : "must be a single line that contains both {mark} and {name}, which are needed to locate the block",
  }),
  ...anchorSettings("block"),
  state: partPresence(),
  ...createSettings,
  ...editWriteSettings,
  secret_intact: secretIntact("secret_content"),
  on_remove: onRemove,
};
