/** @module Renders the metadata from which a registry builds its navigation. */
import { firstSentence } from "../resource-type-page.ts";

/** Renders the YAML front matter of a page, with the first sentence of `description`. */
export function renderFrontMatter(title: string, description: string, subcategory?: string): string {
  const summary = firstSentence(description.replaceAll("\n", " ")).replace(/[`[]|\]\([^)]*\)/g, "");
  const lines = Object.entries({ page_title: title, subcategory, description: summary })
    .filter(([, value]) => value !== undefined)
    // A JSON string is also a YAML string.
    .map(([name, value]) => `${name}: ${JSON.stringify(value)}`);
  return ["---", ...lines, "---"].join("\n");
}
