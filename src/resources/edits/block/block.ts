/**
 * @module The `conn3x_block` step, which manages the lines between two marker lines in a file.
 *
 * It avoids these problems of Ansible's `blockinfile`:
 * - Two tasks that use the default marker overwrite each other.
 * - A marker is confused with a longer one that starts with it (ansible-modules-extras#1968).
 * - The block is added again on every run if its marker spans several lines or lacks `{mark}` (ansible#38417, #22668).
 * - The block is joined to a last line that has no line ending (ansible#72055).
 * - Unrelated lines are lost after one of the markers has been deleted.
 */

import {
  at,
  type Config,
  checkPresence,
  type Diagnostic,
  defineStep,
  describeLostConfiguration,
  errorDiagnostic,
  filePartHooks,
  splitImportId,
} from "../../framework/index.ts";
import { blockPart, formatMarkers, splitContentLines, warnIfInMatchBlock } from "./edit.ts";
import { type BlockSettings, blockSettings } from "./schema.ts";

const file = filePartHooks(blockPart);

export const blockKind = defineStep({
  name: "block",
  description:
    "Manages a block of lines between two marker lines in a text file. The rest of the file is preserved byte for byte. In `sshd_config` and its drop-ins, an option is refused if it would land in another `Match` block, unless it is indented or a pattern selects that block. The import ID is `PATH:NAME`.",
  example: `step "history" {
  block {
    path    = "/etc/bash.bashrc"
    name    = "history"
    content = <<-EOT
      HISTSIZE=10000
      HISTTIMEFORMAT='%F %T '
    EOT
  }
}`,
  settings: blockSettings,
  validate: ({ config }) => [...checkPresence(config, ["content"]), ...checkContent(config)],
  ...file,
  occupies: {
    ...file.occupies,
    id: { from: ["path", "name"], format: ({ settings }) => `${settings.path}:${settings.name}` },
  },
  read: {
    ...file.read,
    warnings: ({ settings, facts: { content } }) =>
      content === undefined || settings.state === "absent" ? [] : warnIfInMatchBlock(settings, content),
  },
  plan: {
    ...file.plan,
    modify({ diff }) {
      if (diff.hasEffectiveChange("marker")) diff.forceReplace("marker");
    },
  },
  removal: { weakens: ({ prior }) => describeLostConfiguration(prior.path, prior.content) },
  import: {
    format: "PATH:NAME",
    parse({ id }) {
      const [path, name] = splitImportId(id);
      return { path, name };
    },
  },
  display: { title: ({ settings }) => `${settings.name} in ${settings.path}` },
});

function checkContent({ content, name, marker }: Config<BlockSettings>): readonly Diagnostic[] {
  if (typeof content !== "string" || typeof name !== "string" || typeof marker !== "string") return [];
  const markers = formatMarkers({ name, marker }).map((line) => line.trim());
  if (!splitContentLines(content).some((line) => markers.includes(line.trim()))) return [];
  const detail =
    'The setting "content" includes a marker line of this block. Conn3x adds the markers automatically, so remove that line from "content".';
  return [
    errorDiagnostic("block-contains-marker", "Block contains its own marker", detail, {
      attribute: at("content"),
    }),
  ];
}
