/**
 * What is wrong with blocks that declare something, and with how they are named.
 */
import { type ErrorCase, testErrors } from "./testing/error-cases.ts";
import { inCircuit, validStep } from "./testing/marked-source.ts";

const variable = (body: string, name = '"x"') => `variable ${name} {\n  ${body}\n}\n`;
const step = (body: string) =>
  inCircuit(`  step "a" {\n    file {\n      path = "/a"\n    }\n    ${body}\n  }`);
const unexpectedLabel = (type: string): Pick<ErrorCase, "summary" | "detail"> => ({
  summary: `Unexpected label on "${type}" block`,
  detail: `Blocks of this type have no labels. Use ${type} { … }.`,
});

const cases: Readonly<Record<string, ErrorCase>> = {
  "a variable with a name that modules need": {
    text: variable("type = string", '«"source"»'),
    summary: 'Reserved variable name "source"',
    detail: "a special meaning in module blocks",
  },
  "a default that refers to something": {
    text: `locals {\n  a = 1\n}\n${variable("default = { b = «local».a }")}`,
    summary: "References are not allowed in a default value",
    detail: "locals { … }",
  },
  "a default that calls a function": {
    text: variable('default = «upper»("a")'),
    summary: "Function calls are not allowed in a default value",
    detail: "locals { … }",
  },
  "a condition about something else": {
    text: `locals {\n  a = 1\n}\n${variable('validation {\n    condition     = «local.a == 1»\n    error_message = "x"\n  }')}`,
    summary: "Invalid variable validation condition",
    detail: "must refer to var.x",
  },
  "a condition with a name": {
    text: variable('validation «"n"» {\n    condition     = var.x == 1\n    error_message = "x"\n  }'),
    ...unexpectedLabel("validation"),
  },
  "a precondition without a condition": {
    text: step('lifecycle {\n      «precondition» {\n        error_message = "x"\n      }\n    }'),
    summary: 'Missing required argument "condition" in "precondition"',
    detail: "Add condition = …",
  },
  "a precondition that is the same whatever there is": {
    text: step(
      'lifecycle {\n      precondition {\n        condition     = «1 < 2»\n        error_message = "x"\n      }\n    }',
    ),
    summary: "Invalid constant condition",
    detail: "must refer to at least one object",
  },
  "an assertion that is the same whatever there is": {
    text: 'check "a" {\n  assert {\n    condition     = «upper("a") == "A"»\n    error_message = "x"\n  }\n}\n',
    summary: "Invalid constant condition",
    detail: "must refer to at least one object",
  },
  "lifecycle with a name": { text: step('lifecycle «"n"» {}'), ...unexpectedLabel("lifecycle") },
  "drift with a name": { text: step('drift «"n"» {}'), ...unexpectedLabel("drift") },
  "retries with a name": { text: step('retries «"n"» {}'), ...unexpectedLabel("retries") },
  "ssh of a step with a name": { text: step('ssh «"n"» {}'), ...unexpectedLabel("ssh") },
  "rollout with a name": {
    text: inCircuit(`  ${validStep("a")}\n  rollout «"n"» {}`),
    ...unexpectedLabel("rollout"),
  },
  "terraform with a name": { text: 'terraform «"n"» {}\n', ...unexpectedLabel("terraform") },
  "a provider without a name": {
    text: "«provider» {}\n",
    summary: "Invalid provider block labels",
    detail: 'must have the form provider "name" { … }.',
  },
  "another provider's resource without a name": {
    text: '«resource "a_b"» {}\n',
    summary: "Invalid resource block labels",
    detail: 'must have the form resource "type" "name" { … }.',
  },
  "a kind that is written as an argument": {
    text: inCircuit('  step "a" {\n    «file» = { path = "/a" }\n  }'),
    summary: 'Unknown argument "file"',
    detail: "file { … }",
  },
  "hosts that are written as a block": {
    text: `circuit "web" {\n  «hosts» {}\n  ${validStep("a")}\n}\n`,
    summary: '"hosts" must be an argument',
    detail: "hosts = …",
  },
  "a module's source that is a number": {
    text: 'module "a" {\n  source = «5»\n}\n',
    summary: "Invalid module source",
    detail:
      'The source is a number. It must be a string with the location of the module, for example source = "./modules/web".',
  },
  "a module's source that is empty": {
    text: 'module "a" {\n  source = «""»\n}\n',
    summary: "Invalid module source",
    detail: "The source is empty.",
  },
  "a negative number of failures": {
    text: inCircuit(`  ${validStep("a")}\n  rollout {\n    max_failures = «-1»\n  }`),
    summary: "Invalid rollout setting",
    detail: "a whole number of hosts (at least 0) or a percentage",
  },
  "an output that is not understood hides nothing": {
    text: 'output "a" {\n  value = «local.nope»\n}\n',
    summary: 'Undeclared local value "nope"',
    detail: "with this name is declared in this directory.",
  },
};

testErrors("declarations", cases);
