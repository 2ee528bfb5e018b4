import { readFileSync } from "node:fs";
import { describe, expect, it } from "vitest";
import { plugins } from "./filters/apply-plugin.ts";
import { renderTemplateFile } from "./index.ts";
import { methodTables } from "./python/members.ts";
import { lookups } from "./runtime/lookups.ts";

const page = readFileSync(new URL("../../../docs/reference/jinja.md", import.meta.url), "utf8");

describe("docs/reference/jinja.md", () => {
  it.each([
    ["Filters", plugins.filter],
    ["Tests", plugins.test],
    ["Lookups", lookups],
    ["Methods of strings", methodTables.str!],
    ["Methods of lists", methodTables.list!],
    ["Methods of dictionaries", methodTables.dict!],
  ])("lists exactly the supported names under %s", (heading, table) => {
    const [list = ""] = page.split(`\n## ${heading}\n\n`)[1]!.split("\n\n");
    expect(list.replaceAll("`", "").split(/,\s/)).toEqual(Object.keys(table).sort());
  });

  it("shows the output of its example", () => {
    const [, source = "", output] = /```jinja\n(.*?)```\s+```text\n(.*?)```/s.exec(page)!;
    expect(
      renderTemplateFile("example.j2", { variables: () => undefined, readFile: () => Buffer.from(source) }),
    ).toBe(output);
  });
});
