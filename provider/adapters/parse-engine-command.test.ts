import { expect, test } from "vitest";
import { parseEngineCommand } from "./parse-engine-command.ts";

test.each([
  ["plan -refresh=false", {}, "no"],
  ["-chdir=apply plan", {}, "no"],
  ["apply plan", {}, "yes"],
  ["-chdir=plan apply -auto-approve", {}, "yes"],
  ["apply -refresh=false", {}, "possible"],
  ["apply", { TF_CLI_ARGS_apply: "-lock=false -refresh=false" }, "possible"],
  ["apply -refresh=true", { TF_CLI_ARGS: "-refresh=false" }, "yes"],
  ["apply -var flags=-refresh=false", {}, "yes"],
  ["apply saved", { TF_CLI_ARGS: "-refresh=0" }, "yes"],
  ["test", {}, "possible"],
  ["", {}, "possible"],
])("classifies %j with the environment %j as %s", (command, environment, phase) => {
  expect(parseEngineCommand(command.split(" "), environment).applyPhase).toBe(phase);
});

test.for([
  ["destroy -auto-approve", {}, true],
  ["-chdir=site plan -destroy", {}, true],
  ["apply --destroy=true", {}, true],
  ["plan", { TF_CLI_ARGS_plan: "-destroy" }, true],
  ["apply", { TF_CLI_ARGS_plan: "-destroy" }, false],
  ["plan -destroy=1", {}, true],
  ["plan", { TF_CLI_ARGS: "-var 'flags=-a -destroy -b'" }, false],
  ["plan -destroy=false", { TF_CLI_ARGS: "-destroy" }, false],
  ["plan -destroy=false -out=no-destroy", {}, false],
] as const)("%s with the environment %j is a destroy: %s", ([command, environment, expected]) => {
  expect(parseEngineCommand(command.split(" "), environment).isDestroy).toBe(expected);
});

test.for([
  ["apply -auto-approve", {}, false],
  ["plan -out=no-replace", {}, false],
  ["plan -replace=a.b", {}, true],
  ["apply --replace a.b", {}, true],
  ["plan", { TF_CLI_ARGS_plan: "'-replace=a.b[0]'" }, true],
  ["", {}, true],
] as const)("%j with the environment %j may force a replacement: %s", ([command, environment, expected]) => {
  expect(parseEngineCommand(command.split(" "), environment).mayForceReplacement).toBe(expected);
});

test.for([
  [["apply", "-var-file", "site.tfvars"], {}, undefined],
  [["apply", "-var", "motd=two words"], {}, undefined],
  [["apply", "--state", "terraform.tfstate", "-auto-approve"], {}, undefined],
  [["apply"], { TF_CLI_ARGS_apply: '-var-file "my site.tfvars"' }, undefined],
  [["plan", "-out", "saved"], {}, undefined],
  [["-chdir=site", "apply", "-lock-timeout", "5s", "-auto-approve", "my plan"], {}, "my plan"],
  [["apply"], { TF_CLI_ARGS_apply: "-no-color saved" }, "saved"],
  [["apply", "--", "-saved"], {}, "-saved"],
] as const)("%j with the environment %j applies the plan file %s", ([args, environment, expected]) => {
  expect(parseEngineCommand(args, environment).planFile).toBe(expected);
});

test.for([
  ["plan -refresh=false -parallelism 20", true],
  ["apply -replace a.b", true],
  ["plan -target a.b", false],
  ["apply -exclude-file=skipped", false],
  ["apply -parallelism=1", false],
  ["plan -destroy", false],
  ["apply -refresh-only", false],
  ["import a.b c", false],
] as const)("%s plans everything: %s", ([command, expected]) => {
  expect(parseEngineCommand(command.split(" "), {}).plansEverything).toBe(expected);
});
