/**
 * @module `conn3x_block`: lines between two markers.
 *
 * Faults of Ansible's `blockinfile` that it avoids: two tasks that overwrite each other under the default marker; a marker
 * that is the beginning of another (ansible-modules-extras#1968); a block added in every run because its marker has several
 * lines or no `{mark}` (ansible#38417, #22668); a block glued to a last line without an end (ansible#72055); other people's
 * lines lost after one marker was deleted.
 */
import { type Diagnostic, errorDiagnostic } from "../../../diagnostics/diagnostic.ts";
import { at } from "../../../values/path.ts";
import type { PlainObject } from "../../../values/plain.ts";
import type { StepKind } from "../../framework/kind.ts";
import type { PathSubject } from "../../framework/paths/subject.ts";
import { checkPresence, filePart, splitImportId } from "../../framework/text/file-part.ts";
import type { TextFile } from "../../framework/text/text-file.ts";
import { blockPart, contentLines, markersOf } from "./edit.ts";
import { blockSchema } from "./schema.ts";

export const blockKind: StepKind<TextFile, PathSubject> = {
  role: "step",
  name: "block",
  type: "conn3x_block",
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
  schema: blockSchema,
  id: { from: ["path", "name"], of: ({ path, name }) => `${path}:${name}` },
  title: ({ path, name }) => `${name} in ${path}`,
  importForm: "PATH:NAME",
  imported(identity) {
    const [path, name] = splitImportId(identity);
    return { path, name };
  },
  check: (config) => [...checkPresence(config, ["content"]), ...checkContent(config)],
  plan(diff) {
    if (diff.meansOther("marker")) diff.forceReplace("marker");
  },
  ...filePart(blockPart),
};

function checkContent(config: PlainObject): readonly Diagnostic[] {
  if (typeof config.content !== "string") return [];
  const markers = markersOf(config).map((marker) => marker.trim());
  if (!contentLines(config.content).some((line) => markers.includes(line.trim()))) return [];
  const detail = "The markers are written around content. Leave them out of it.";
  return [
    errorDiagnostic("block-contains-marker", "Block contains its own marker", detail, {
      attribute: at("content"),
    }),
  ];
}
