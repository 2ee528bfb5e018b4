import { expect, test } from "vitest";
import { classifyCommand, isDestroyCommand, mayForceReplacement } from "./engine-command.ts";

test.each([
  ["plan -refresh=false", {}, "no"],
  ["-chdir=apply plan", {}, "no"],
  ["apply plan", {}, "yes"],
  ["-chdir=plan apply -auto-approve", {}, "yes"],
  ["apply -refresh=false", {}, "possible"],
  ["apply", { TF_CLI_ARGS_apply: "-lock=false -refresh=false" }, "possible"],
  ["test", {}, "possible"],
  ["", {}, "possible"],
])("classifies %j with the environment %j as %s", (command, environment, phase) => {
  expect(classifyCommand(command.split(" "), environment)).toBe(phase);
});

test.for([
  ["destroy -auto-approve", {}, true],
  ["-chdir=site plan -destroy", {}, true],
  ["apply --destroy=true", {}, true],
  ["plan", { TF_CLI_ARGS_plan: "-destroy" }, true],
  ["apply", { TF_CLI_ARGS_plan: "-destroy" }, false],
  ["plan -destroy=false -out=no-destroy", {}, false],
] as const)("%s with the environment %j is a destroy: %s", ([command, environment, expected]) => {
  expect(isDestroyCommand(command.split(" "), environment)).toBe(expected);
});

test.for([
  ["apply -auto-approve", {}, false],
  ["plan -out=no-replace", {}, false],
  ["plan -replace=a.b", {}, true],
  ["apply --replace a.b", {}, true],
  ["plan", { TF_CLI_ARGS_plan: "'-replace=a.b[0]'" }, true],
  ["", {}, true],
] as const)("%j with the environment %j may force a replacement: %s", ([command, environment, expected]) => {
  expect(mayForceReplacement(command.split(" "), environment)).toBe(expected);
});
