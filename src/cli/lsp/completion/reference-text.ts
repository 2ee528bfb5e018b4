/** @module Reads the descriptions of the language's blocks, arguments and named values from the reference pages. */
import language from "../../../../docs/reference/language.md?raw" with { type: "text" };
import tests from "../../../../docs/reference/tests.md?raw" with { type: "text" };
import { once } from "../../../values/memoize.ts";

/** Maps each name in the first column of a table to its description. The key is `HEADING/NAME`. */
const indexTables = once(() => {
  const descriptions = new Map<string, string>();
  let heading = "";
  for (const line of `${language}${tests}`.replace(/^```[\s\S]*?^```$/gm, "").split("\n")) {
    if (/^##? /.test(line)) heading = line.replace(/^#+ |`/g, "");
    const [, names = "", description = ""] = /^\| (.+?) \| (.+?) \|/.exec(line) ?? [];
    for (const [, name] of names.matchAll(/`([\w.]+?)(?:\.[A-Z]+[\w.]*| "NAME")?`/g))
      if (!descriptions.has(`${heading}/${name}`)) descriptions.set(`${heading}/${name}`, description);
  }
  return descriptions;
});

/** Returns the description of a name from the first of the given sections that has one. */
export const findReferenceText = (headings: readonly string[], name: string): string | undefined =>
  headings.map((heading) => indexTables().get(`${heading}/${name}`)).find(Boolean);
