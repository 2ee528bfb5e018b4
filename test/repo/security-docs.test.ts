/** Checks that each claim in docs/security.md cites an existing test. */
import { existsSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";

const root = join(import.meta.dirname, "../..");
const page = readFileSync(join(root, "docs/security.md"), "utf8");

/** The list items of the page, each joined into one line. Every item is a claim. */
const claims = page
  .split(/\n(?=- |\n)/)
  .filter((part) => part.startsWith("- "))
  .map((part) => part.replace(/\s+/g, " "));

test.each(claims)("%s", (claim) => {
  const named = [...claim.matchAll(/`([\w./-]+\.test\.ts)`(?: "([^"]+)")?/g)];
  expect(named.length).toBeGreaterThan(0);
  for (const [, file = "", title] of named) {
    expect(existsSync(join(root, file)), file).toBe(true);
    if (title !== undefined) expect(readFileSync(join(root, file), "utf8")).toContain(title);
  }
});

test("finds the claims on the page", () => {
  expect(claims.length).toBeGreaterThan(15);
});

test("npm runs no lifecycle scripts", () => {
  expect(readFileSync(join(root, ".npmrc"), "utf8")).toMatch(/^ignore-scripts=true$/m);
  const { scripts } = JSON.parse(readFileSync(join(root, "package.json"), "utf8")) as {
    readonly scripts: Readonly<Record<string, string>>;
  };
  // With ignore-scripts, npm also skips pre and post scripts, so a script that needs the build must run it explicitly.
  for (const name of Object.keys(scripts)) expect(name).not.toMatch(/^(?:pre|post)(?!pare$)/);
  for (const name of ["demo", "test:lab"]) expect(scripts[name]).toMatch(/^node scripts\/build\.mjs && /);
});
