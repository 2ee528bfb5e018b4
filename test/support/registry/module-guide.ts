/** @module Reads the example files of `docs/guides/terraform-modules.md`. */
import { readFileSync } from "node:fs";
import { join } from "node:path";

/** Returns the code block that the guide labels with a file name. */
export function readModuleGuideFile(name: string): string {
  const page = readFileSync(join(import.meta.dirname, "../../../docs/guides/terraform-modules.md"), "utf8");
  return page.split(`\`\`\`hcl ${name}\n`)[1]!.split("```")[0]!;
}
