/** Checks that the tables of the manual stay readable. Longer text belongs below its table. */
import { globSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";

const root = join(import.meta.dirname, "../..");
const maximumWords = 60;

/** Returns the cells of all tables on a page. An escaped bar is part of its cell. */
const listCells = (page: string): readonly string[] =>
  readFileSync(join(root, page), "utf8")
    .split("\n")
    .filter((line) => line.startsWith("|"))
    .flatMap((row) => row.split(/(?<!\\)\|/));

const isTooLong = (cell: string): boolean => cell.trim().split(/\s+/).length > maximumWords;

test(`no table cell in the manual has more than ${maximumWords} words`, () => {
  const pages = globSync(["*.md", "{docs,circuits,examples}/**/*.md"], {
    cwd: root,
    exclude: ["**/node_modules"],
  });
  const cells = pages.flatMap((page) => listCells(page).map((cell) => ({ page, cell })));
  expect(cells.length).toBeGreaterThan(1000);
  expect(cells.filter(({ cell }) => isTooLong(cell))).toEqual([]);
});
