import { readFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";

const root = join(import.meta.dirname, "../..");

test("npm runs no lifecycle scripts", () => {
  expect(readFileSync(join(root, ".npmrc"), "utf8")).toMatch(/^ignore-scripts=true$/m);
  const { scripts } = JSON.parse(readFileSync(join(root, "package.json"), "utf8")) as {
    readonly scripts: Readonly<Record<string, string>>;
  };
  // With ignore-scripts, npm also skips pre and post scripts, so a script that needs the build must run it explicitly.
  for (const name of Object.keys(scripts)) expect(name).not.toMatch(/^(?:pre|post)(?!pare$)/);
  for (const name of ["demo", "test:lab"]) expect(scripts[name]).toMatch(/^node scripts\/build\.mjs && /);
});
