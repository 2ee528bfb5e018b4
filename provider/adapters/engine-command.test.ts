import { expect, test } from "vitest";
import { classifyCommand } from "./engine-command.ts";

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
