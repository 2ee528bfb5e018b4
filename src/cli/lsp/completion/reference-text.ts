/** @module Reads the descriptions of the language's blocks, arguments and named values from the reference pages. */
import hosts from "../../../../docs/guides/inventory.md?raw" with { type: "text" };
import maintenance from "../../../../docs/guides/patching.md?raw" with { type: "text" };
import tests from "../../../../docs/guides/testing.md?raw" with { type: "text" };
import language from "../../../../docs/reference/language.md?raw" with { type: "text" };
import fleet from "../../../../docs/reference/workers.md?raw" with { type: "text" };
import { once } from "../../../values/memoize.ts";

const pages = [language, fleet, hosts, maintenance, tests];

/**
 * Maps each name in the first column of a table to its description. The key is `HEADING/NAME`, for both the page's
 * title and the section's heading. A heading such as "The `step` block" is shortened to the block's name.
 */
const indexTables = once(() => {
  const descriptions = new Map<string, string>();
  let title = "";
  let section = "";
  for (const line of pages
    .join("")
    .replace(/^```[\s\S]*?^```$/gm, "")
    .split("\n")) {
    if (/^##? /.test(line)) section = /^#+ The `(\w+)`/.exec(line)?.[1] ?? line.replace(/^#+ |`/g, "");
    if (line.startsWith("# ")) title = section;
    const [, names = "", description = ""] = /^\| (.+?) \| (.+?) \|/.exec(line) ?? [];
    for (const [, name] of names.matchAll(/`([\w.]+?)(?:\.[A-Z]+[\w.]*| "NAME")?`/g))
      for (const key of [`${title}/${name}`, `${section}/${name}`])
        descriptions.getOrInsert(key, description);
  }
  return descriptions;
});

/** Returns the description of a name from the first of the given sections that has one. */
export const findReferenceText = (headings: readonly string[], name: string): string | undefined =>
  headings.map((heading) => indexTables().get(`${heading}/${name}`)).find(Boolean);
