/** @module Compares the provider's interfaces with those of the latest release (docs/compatibility.md). */
import { readFileSync } from "node:fs";
import { expect, test } from "vitest";
import { describeInterfaces, type Interfaces } from "../compatibility/describe-interfaces.ts";
import { interfacesFile } from "../compatibility/frozen-releases.ts";

const frozen: Interfaces = JSON.parse(readFileSync(interfacesFile, "utf8"));
const current = describeInterfaces();

function subtract(lines: readonly string[], others: readonly string[]): readonly string[] {
  const omitted = new Set(others);
  return lines.filter((line) => !omitted.has(line));
}

test("every attribute keeps its name, type and default", () => {
  expect(subtract([...frozen.stored, ...frozen.other], [...current.stored, ...current.other])).toEqual([]);
});

test("an addition to the state raises its version", () => {
  const added = subtract(current.stored, frozen.stored);
  expect(
    current.stateVersion,
    `Raise stateVersion in src/resources/index.ts, because the state now has ${added.join(", ")}`,
  ).toBeGreaterThanOrEqual(frozen.stateVersion + (added.length > 0 ? 1 : 0));
});
