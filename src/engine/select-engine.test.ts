/** Tests the selection of an engine by option and by environment variable. */
import { describe, expect, test } from "vitest";
import { embeddedEngine } from "./embedded/embedded-engine.ts";
import { selectEngine } from "./select-engine.ts";

describe("selectEngine", () => {
  test("selects the embedded engine by default and by name", () => {
    expect(selectEngine(undefined, {})).toBe(embeddedEngine);
    expect(selectEngine(undefined, { CONN3X_ENGINE: "embedded" })).toBe(embeddedEngine);
    expect(selectEngine(undefined, { CONN3X_ENGINE: "" })).toBe(embeddedEngine);
  });

  test("selects the program that the environment variable names", () => {
    const engine = selectEngine(undefined, { CONN3X_ENGINE: "tofu" });
    expect(engine.name).toBe("tofu");
    expect(engine.capabilities.startsPrograms).toBe(true);
  });

  test("prefers the option to the environment variable", () => {
    expect(selectEngine("embedded", { CONN3X_ENGINE: "tofu" })).toBe(embeddedEngine);
    expect(selectEngine("terraform", { CONN3X_ENGINE: "tofu" }).name).toBe("terraform");
  });

  test("repeats the option for follow-up commands only if it named a program", () => {
    expect(selectEngine("tofu", {}).selectingOptions).toEqual(["-engine=tofu"]);
    expect(selectEngine(undefined, { CONN3X_ENGINE: "tofu" }).selectingOptions).toEqual([]);
    expect(selectEngine("embedded", {}).selectingOptions).toEqual([]);
  });
});
