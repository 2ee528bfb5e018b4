/**
 * @module Settings of `conn3x_block`.
 */

import {
  absolutePath,
  anchorSettings,
  badName,
  createSettings,
  fileOfPart,
  onRemove,
  partPresence,
  string,
  writeSettings,
} from "../../framework/index.ts";
import { blockPart, sameContent, standardMarker } from "./edit.ts";

export type BlockSettings = typeof blockSettings;

export const blockSettings = {
  path: absolutePath(fileOfPart(blockPart)),
  name: string({
    required: true,
    identity: true,
    description: "Distinguishes the blocks of one file.",
    check: badName,
  }),
  content: string({
    optional: true,
    observed: true,
    equivalent: sameContent,
    description: "The lines; they get the line ends that the file has. Needed unless `state` is `absent`.",
  }),
  marker: string({
    optional: true,
    default: standardMarker,
    description: `The line before and after them, a comment in the file's syntax: \`{mark}\` stands for \`BEGIN\` and \`END\`, \`{name}\` for the name. Another marker is another block. Default \`${standardMarker}\`; \`# {mark} {name}\` with the name \`ANSIBLE MANAGED BLOCK\` takes over Ansible's.`,
    check: (marker) =>
      marker.includes("{mark}") && marker.includes("{name}") && !/[\r\n]/.test(marker)
        ? undefined
        : "must be one line with {mark} and {name} in it, or the block could not be found again",
  }),
  ...anchorSettings("block"),
  state: partPresence(),
  ...createSettings,
  ...writeSettings,
  on_remove: onRemove,
};
