import { expect, test } from "vitest";
import manifest from "../../package.json" with { type: "json" };
import lock from "../../package-lock.json" with { type: "json" };

test("package.json denies the install script of every dependency", () => {
  const names = Object.entries(lock.packages)
    .filter(([, entry]) => "hasInstallScript" in entry)
    .map(([path]) => path.replace(/.*node_modules\//, ""));
  expect(manifest.allowScripts).toEqual(Object.fromEntries(names.map((name) => [name, false])));
});

test("scripts that need the build run it themselves", () => {
  // npm skips pre and post scripts for users who have set ignore-scripts.
  for (const name of Object.keys(manifest.scripts)) expect(name).not.toMatch(/^(?:pre|post)(?!pare$)/);
  for (const name of ["demo", "test:lab"] as const)
    expect(manifest.scripts[name]).toMatch(/^node scripts\/build\.mjs && /);
});
