/** @module Checks the files that must repeat the version of `package.json`. */
import { readFileSync } from "node:fs";
import { expect, test } from "vitest";
import example from "../../examples/plugin/profile-variable/package.json" with { type: "json" };
import manifest from "../../package.json" with { type: "json" };
import template from "../../templates/typescript/package.json" with { type: "json" };

const read = (path: string): string => readFileSync(new URL(`../../${path}`, import.meta.url), "utf8");

/** The first release that has the same major and minor version. */
const minorRelease = manifest.version.replace(/^(\d+\.\d+)\..*/, "$1.0");

test("the changelog starts with this version", () => {
  expect(/^## (\S+)/m.exec(read("CHANGELOG.md"))?.[1]).toBe(manifest.version);
});

test("npm can install this version next to the template and the example of a plug-in", () => {
  expect(template.peerDependencies.conn3x).toBe(`^${minorRelease}`);
  expect(example.peerDependencies.conn3x).toBe(`^${minorRelease}`);
});

test("the manual's constraint for the provider accepts this version", () => {
  expect(read("docs/reference/engines.md")).toContain(`version = "~> ${minorRelease}"`);
});
