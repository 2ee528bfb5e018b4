/** @module Reads the example files for modules in `docs/guides/plain-resources.md`. */
import { readFileSync } from "node:fs";
import { join } from "node:path";

/** Returns the code block that the guide labels with a file name. */
export function readModuleGuideFile(name: string): string {
  const page = readFileSync(join(import.meta.dirname, "../../../docs/guides/plain-resources.md"), "utf8");
  return page.split("\n## Call a ready-made module\n")[1]!.split(`\`\`\`hcl ${name}\n`)[1]!.split("```")[0]!;
}
