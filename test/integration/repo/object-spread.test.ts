import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { build, transform } from "esbuild";
import { expect, test } from "vitest";
import { bundleOptions } from "../../../scripts/bundle.mjs";
import { insertEmptySpreads } from "../../../scripts/object-spread.mjs";

const marker = "EMPTY_SPREAD_MARKER";

/** Checks whether an insertion lands outside code. esbuild replaces the marker only where it is an identifier. */
async function changesText(source: string): Promise<boolean> {
  const changed = insertEmptySpreads(source, marker);
  if (changed === source) return false;
  const options = { loader: "ts", define: { [marker]: "null" }, minifyWhitespace: true } as const;
  return (await transform(changed, options)).code.includes(marker);
}

test.each([
  ["x = { ...a, b };", "x = { ...E, ...a, b };"],
  ["x = {\n  ...(c && { ...f(), d }),\n};", "x = { ...E,\n  ...(c && { ...E, ...f(), d }),\n};"],
  ["const { ...rest } = { b, ...a };", "const { ...rest } = { b, ...a };"],
  ['x = "step { ... }";', 'x = "step { ... }";'],
])("inserts an empty spread only before a leading spread: %j", (source, expected) => {
  expect(insertEmptySpreads(source, "E")).toBe(expected);
});

test("changes no string in the product's source", async () => {
  expect(await changesText('x = "{ ...a, b }";')).toBe(true);
  const paths = ["src", "provider"].flatMap((folder) => {
    const root = join(import.meta.dirname, "../../..", folder);
    return readdirSync(root, { recursive: true, encoding: "utf8" })
      .filter((name) => /(?<!\.test|\.d)\.ts$/.test(name))
      .map((name) => join(root, name));
  });
  const changed = await Promise.all(paths.map((path) => changesText(readFileSync(path, "utf8"))));
  expect(paths.filter((_, i) => changed[i])).toEqual([]);
});

test.each(["core/apply/apply-step.ts", "engine/plan/plan-instance.ts", "resources/framework/define-step.ts"])(
  "the build inserts the empty spreads into %s",
  async (file) => {
    const options = { ...bundleOptions(""), entryPoints: [`src/${file}`], bundle: false, external: [] };
    const { outputFiles } = await build({ ...options, write: false });
    expect(outputFiles?.[0]?.text).toContain("...Object.none");
  },
);
