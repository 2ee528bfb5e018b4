/** @module Describes the settings that many reference pages have in common on a single page. */
import { code } from "./markdown.ts";

/** A setting or attribute, with its complete description in Markdown. */
export interface ReferenceEntry {
  readonly name: string;
  readonly text: string;
}

export interface SharedEntries {
  /** Checks whether the shared page describes an entry, so that the entry's own page only has to link to it. */
  readonly has: (entry: ReferenceEntry) => boolean;
  /** The headings and paragraphs of the shared page, in alphabetical order. */
  readonly sections: readonly string[];
}

/**
 * Finds the entries that have the same name and text on at least `minimumPages` pages. If several texts of one name are
 * shared, its section names the pages to which each one applies, and ends with the most common one.
 *
 * @param pages the title of each page in Markdown, with the page's entries
 */
export function findSharedEntries(
  pages: readonly (readonly [title: string, entries: readonly ReferenceEntry[]])[],
  minimumPages: number,
): SharedEntries {
  const toKey = ({ name, text }: ReferenceEntry): string => `${name} ${text}`;
  const uses = new Map<string, ReferenceEntry & { readonly titles: string[] }>();
  for (const [title, entries] of pages)
    for (const entry of entries) {
      const use = uses.getOrInsertComputed(toKey(entry), () => ({ ...entry, titles: [] }));
      use.titles.push(title);
    }
  const has = (entry: ReferenceEntry): boolean =>
    (uses.get(toKey(entry))?.titles.length ?? 0) >= minimumPages;
  const shared = [...uses.values()].filter(has).sort((a, b) => a.titles.length - b.titles.length);
  const sections = [...new Set(shared.map(({ name }) => name))].sort().flatMap((name) => {
    const variants = shared.filter((use) => use.name === name);
    const usual = variants.pop()!;
    return [
      `### ${code(name)}`,
      ...variants.map(({ text, titles }) => `For ${titles.join(", ")}:\n${text}`),
      variants.length === 0 ? usual.text : `Otherwise:\n${usual.text}`,
    ];
  });
  return { has, sections };
}

/** Renders a label with links to sections of the page at `path`. Returns an empty string if there are no names. */
export const formatSharedLinks = (label: string, names: readonly string[], path: string): string =>
  names.length === 0
    ? ""
    : `${label}: ${names.map((name) => `[${code(name)}](${path}#${name})`).join(", ")}.`;
