import { describe, expect, it } from "vitest";
import { getSourceType, isOverride, selectSourceNames } from "./configuration-files.ts";

describe("configuration file names", () => {
  it.each([
    ["main.circuit.hcl", "circuit"],
    ["deep/er/main.circuit.hcl", "circuit"],
    ["main.tf", "tofu"],
    ["main.tofu", "tofu"],
    ["main.tf.json", "tofu"],
    ["main.tofu.json", "tofu"],
    ["main.circuit.hcl.json", "circuit"],
    ["package.json", undefined],
    ["main.hcl", undefined],
    ["main.tfvars", undefined],
    [".main.tf", undefined],
    [".#main.tf", undefined],
    ["#main.tf#", undefined],
    ["main.tf~", undefined],
    ["deep/.main.tf", undefined],
  ])("classifies %s as %s", (name, form) => {
    expect(getSourceType(name)).toBe(form);
  });

  it("sorts the names and prefers .tofu to .tf for both HCL and JSON files", () => {
    expect(
      selectSourceNames([
        "z.tf",
        "a.tf",
        "a.tofu",
        "b.tf.json",
        "b.tofu.json",
        "c.tf",
        "c.tofu.json",
        "README.md",
      ]),
    ).toEqual(["a.tofu", "b.tofu.json", "c.tf", "c.tofu.json", "z.tf"]);
  });

  it.each([
    ["override.tf", true],
    ["a_override.tf", true],
    ["a_override.tofu.json", true],
    ["modules/web/override.tf", true],
    ["a_override.tf/main.tf", false],
    ["overrides.tf", false],
    ["my-override.tf", false],
  ])("detects whether %s is an override file (%s)", (name, expected) => {
    expect(isOverride(name)).toBe(expected);
  });
});
