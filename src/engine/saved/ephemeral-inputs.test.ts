import { expect, test } from "vitest";
import { compileFiles } from "../../compiler/testing/compile-files.ts";
import { SourceFile } from "../../diagnostics/source.ts";
import { kinds } from "../../resources/index.ts";
import { getInputsForDisplay, getInputsToSave, mergeEphemeralInputs } from "./ephemeral-inputs.ts";

const text = `
variable "plain" {}
variable "secret" {
  ephemeral = true
}
variable "other" {
  default   = "usual"
  ephemeral = true
}
`;
const declared = compileFiles([new SourceFile("main.tf", text)], { kinds, directory: "." });
const input = (name: string, value: string) => ({ name, text: value, source: "-var" });

const planned = getInputsToSave([input("plain", "a"), input("secret", "b"), input("secret", "c")], declared);

test("stores only the name of an ephemeral variable", () => {
  expect(planned).toEqual({ variables: [input("plain", "a")], ephemeral: ["secret"] });
});

test("requires the same ephemeral variables at apply time and ignores other inputs", () => {
  const given = [input("plain", "other"), input("secret", "d")];
  expect(mergeEphemeralInputs(planned, given, declared)).toEqual({
    inputs: [input("plain", "a"), input("secret", "d")],
    problems: [],
  });
  const summaries = (inputs: Parameters<typeof mergeEphemeralInputs>[1]) =>
    mergeEphemeralInputs(planned, inputs, declared).problems.map(({ summary }) => summary);
  expect(summaries([])).toEqual(['No value for variable "secret"']);
  expect(summaries([input("secret", "d"), input("other", "x")])).toEqual([
    'Variable "other" differs from the saved plan',
  ]);
});

test("treats an ephemeral variable as unknown when displaying the plan", () => {
  expect(getInputsForDisplay(planned).map(({ name, form }) => [name, form])).toEqual([
    ["plain", undefined],
    ["secret", "broken"],
  ]);
});

test("refuses to apply a plan that was created without decrypting a variable", () => {
  const saved = getInputsToSave([{ name: "plain", text: "", form: "broken", source: "a.yaml" }], declared);
  expect(mergeEphemeralInputs(saved, [], declared).problems).toMatchObject([
    { detail: expect.stringContaining("did not decrypt a.yaml") },
  ]);
});
