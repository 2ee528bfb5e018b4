/**
 * @module `conn3x_block`: lines between two markers.
 *
 * Faults of Ansible's `blockinfile` that it avoids: two tasks that overwrite each other under the default marker; a marker
 * that is the beginning of another (ansible-modules-extras#1968); a block added in every run because its marker has several
 * lines or no `{mark}` (ansible#38417, #22668); a block glued to a last line without an end (ansible#72055); other people's
 * lines lost after one marker was deleted.
 */

import {
  at,
  type Config,
  checkPresence,
  type Diagnostic,
  defineStep,
  errorDiagnostic,
  filePartHooks,
  splitImportId,
} from "../../framework/index.ts";
import { blockPart, contentLines, markersOf } from "./edit.ts";
import { type BlockSettings, blockSettings } from "./schema.ts";

const file = filePartHooks(blockPart);

export const blockKind = defineStep({
  name: "block",
  description:
    "Manages a block of lines between two marker lines in a text file. The rest of the file is preserved byte for byte. The import ID is `PATH:NAME`.",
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
  plan: {
    ...file.plan,
    modify({ diff }) {
      if (diff.hasEffectiveChange("marker")) diff.forceReplace("marker");
    },
  },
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
  const markers = markersOf({ name, marker }).map((line) => line.trim());
  if (!contentLines(content).some((line) => markers.includes(line.trim()))) return [];
  const detail =
    'The setting "content" includes a marker line of this block. Conn3x adds the markers automatically, so remove that line from "content".';
  return [
    errorDiagnostic("block-contains-marker", "Block contains its own marker", detail, {
      attribute: at("content"),
    }),
  ];
}
