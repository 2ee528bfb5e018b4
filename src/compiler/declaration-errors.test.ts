/** Tests the diagnostics for invalid declarations and block labels. */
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
  "rejects on_remove in a circuit with hosts": {
    text: step("").replace("  step", '  on_remove = «"keep"»\n  step'),
    summary: 'Invalid use of "on_remove"',
    detail: "Set it in the steps",
  },
  "rejects a variable name that is reserved in module blocks": {
    text: variable("type = string", '«"source"»'),
    summary: 'Reserved variable name "source"',
    detail: "a special meaning in module blocks",
  },
  "rejects a reference in a default value": {
    text: `locals {\n  a = 1\n}\n${variable("default = { b = «local».a }")}`,
    summary: "References are not allowed in a default value",
    detail: "locals { … }",
  },
  "rejects a function call in a default value": {
    text: variable('default = «upper»("a")'),
    summary: "Function calls are not allowed in a default value",
    detail: "locals { … }",
  },
  "rejects a validation that does not refer to its variable": {
    text: `locals {\n  a = 1\n}\n${variable('validation {\n    condition     = «local.a == 1»\n    error_message = "x"\n  }')}`,
    summary: "Invalid variable validation condition",
    detail: "must refer to var.x",
  },
  "rejects a label on a validation block": {
    text: variable('validation «"n"» {\n    condition     = var.x == 1\n    error_message = "x"\n  }'),
    ...unexpectedLabel("validation"),
  },
  "rejects a precondition without a condition": {
    text: step('lifecycle {\n      «precondition» {\n        error_message = "x"\n      }\n    }'),
    summary: 'Missing required argument "condition" in "precondition"',
    detail: "Add condition = …",
  },
  "rejects a constant precondition": {
    text: step(
      'lifecycle {\n      precondition {\n        condition     = «1 < 2»\n        error_message = "x"\n      }\n    }',
    ),
    summary: "Invalid constant condition",
    detail: "must refer to at least one object",
  },
  "rejects a constant assertion": {
    text: 'check "a" {\n  assert {\n    condition     = «upper("a") == "A"»\n    error_message = "x"\n  }\n}\n',
    summary: "Invalid constant condition",
    detail: "must refer to at least one object",
  },
  "rejects a label on a lifecycle block": {
    text: step('lifecycle «"n"» {}'),
    ...unexpectedLabel("lifecycle"),
  },
  "rejects a label on a drift block": { text: step('drift «"n"» {}'), ...unexpectedLabel("drift") },
  "rejects a label on a retries block": { text: step('retries «"n"» {}'), ...unexpectedLabel("retries") },
  "rejects a label on a step's ssh block": { text: step('ssh «"n"» {}'), ...unexpectedLabel("ssh") },
  "rejects a label on a rollout block": {
    text: inCircuit(`  ${validStep("a")}\n  rollout «"n"» {}`),
    ...unexpectedLabel("rollout"),
  },
  "rejects a label on a terraform block": { text: 'terraform «"n"» {}\n', ...unexpectedLabel("terraform") },
  "rejects a provider without a name": {
    text: "«provider» {}\n",
    summary: "Invalid provider block labels",
    detail: 'must have the form provider "name" { … }.',
  },
  "rejects another provider's resource without a name": {
    text: '«resource "a_b"» {}\n',
    summary: "Invalid resource block labels",
    detail: 'must have the form resource "type" "name" { … }.',
  },
  "rejects a kind that is written as an argument": {
    text: inCircuit('  step "a" {\n    «file» = { path = "/a" }\n  }'),
    summary: 'Unknown argument "file"',
    detail: "file { … }",
  },
  "rejects hosts that are written as a block": {
    text: `circuit "web" {\n  «hosts» {}\n  ${validStep("a")}\n}\n`,
    summary: '"hosts" must be an argument',
    detail: "hosts = …",
  },
  "rejects a number as a module source": {
    text: 'module "a" {\n  source = «5»\n}\n',
    summary: "Invalid module source",
    detail:
      'The source is a number. It must be a string with the location of the module, for example source = "./modules/web".',
  },
  "rejects an empty module source": {
    text: 'module "a" {\n  source = «""»\n}\n',
    summary: "Invalid module source",
    detail: "The source is empty.",
  },
  "rejects a negative max_failures": {
    text: inCircuit(`  ${validStep("a")}\n  rollout {\n    max_failures = «-1»\n  }`),
    summary: "Invalid rollout setting",
    detail: "a whole number of hosts (at least 0) or a percentage",
  },
  "reports an undeclared local value in an output": {
    text: 'output "a" {\n  value = «local.nope»\n}\n',
    summary: 'Undeclared local value "nope"',
    detail: "with this name is declared in this directory.",
  },
};

testErrors("declaration errors", cases);
