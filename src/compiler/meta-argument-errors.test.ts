/**
 * What is wrong with the settings that a step, handler or circuit has beside what it does.
 */
import { type ErrorCase, testErrors } from "./testing/error-cases.ts";
import { inCircuit, validStep } from "./testing/marked-source.ts";

const reload = 'handler "reload" {\n    service {\n      name = "nginx"\n      action = "reload"\n    }\n  }';
const step = (content: string) =>
  inCircuit(`  step "a" {\n    file {\n      path = "/a"\n    }\n${content}\n  }`);
const handler = (content: string) =>
  inCircuit(
    `  ${validStep("a", "notify = [handler.reload]")}\n  ${reload.replace("service {", `${content}\n    service {`)}`,
  );

const cases: Readonly<Record<string, ErrorCase>> = {
  "when in the kind's block": {
    text: inCircuit('  step "a" {\n    file {\n      path = "/a"\n      «when» = true\n    }\n  }'),
    summary: 'Misplaced setting "when"',
    detail: "Move it out of the kind block",
  },
  "when in a handler": {
    text: handler("    «when» = true"),
    summary: 'Unknown argument "when"',
    detail: "Set the condition on the notifying steps",
  },
  "run_once in a handler": {
    text: handler("    «run_once» = true"),
    summary: 'Unknown argument "run_once"',
    detail: "on each host",
  },
  "lifecycle in a handler": {
    text: handler("    «lifecycle» {\n    }"),
    summary: 'Misplaced setting "lifecycle"',
    detail: "supported only in steps",
  },
  "run_once that is not written out": {
    text: `${step("    run_once = «var.x»")}variable "x" {\n}\n`,
    summary: '"run_once" must be a literal value',
    detail: "true or false",
  },
  "run_on of a host that does not exist": {
    text: step('    run_on = «"wbe1"»'),
    summary: 'Unknown host "wbe1"',
    detail: 'Did you mean "web1"?',
  },
  "run_on without an address": {
    text: step("    run_on = «{ port = 22 }»"),
    summary: "Missing host address",
    detail: "Set a DNS name or an IP address",
  },
  "run_on with vars": {
    text: step('    run_on = { address = "10.0.0.9", vars = «{}» }'),
    summary: '"vars" is not supported in run_on',
    detail: "still refer to the original host",
  },
  "run_on with groups": {
    text: step('    run_on = { address = "10.0.0.9", groups = «["lb"]» }'),
    summary: '"groups" is not supported in run_on',
    detail: "still refer to the original host",
  },
  "ignore_errors in quotes": {
    text: step('    ignore_errors = «"x"»'),
    summary: 'Invalid value for "ignore_errors"',
    detail: "The value must be true or false, but it is a string.",
  },
  "no attempts": {
    text: step("    retries {\n      attempts = «0»\n    }"),
    summary: "Invalid number of attempts",
    detail: "at least 1",
  },
  "attempts in words": {
    text: step('    retries {\n      attempts = «"many"»\n    }'),
    summary: "Invalid number of attempts",
    detail: "a whole number",
  },
  "an interval without a unit that there is": {
    text: step('    retries {\n      interval = «"3 days"»\n    }'),
    summary: "Invalid duration",
    detail: '"500ms"',
  },
  "a batch of no hosts": {
    text: inCircuit("  rollout {\n    batch = [1, «0»]\n  }"),
    summary: "Invalid rollout setting",
    detail: "a whole number of hosts (at least 1) or a percentage",
  },
  "no batches": {
    text: inCircuit("  rollout {\n    batch = «[]»\n  }"),
    summary: "Invalid rollout setting",
    detail: "a whole number of hosts (at least 1) or a percentage",
  },
  "more failures than all": {
    text: inCircuit('  rollout {\n    max_failures = «"101%"»\n  }'),
    summary: "Invalid rollout setting",
    detail: "a whole number of hosts (at least 0) or a percentage",
  },
  "run_on with an address that is null": {
    text: step("    run_on = { address = «null» }"),
    summary: "Invalid host address",
    detail: "The address of this host is null,",
  },
  "a handler that is not there, named twice": {
    text: inCircuit(`  ${validStep("a", "notify = [«handler.nope», handler.nope]")}`),
    summary: 'Unknown handler "nope"',
    detail: "no handler with this name",
  },
  "a handler named twice": {
    text: inCircuit(`  ${validStep("a", "notify = [handler.reload, «handler.reload»]")}\n  ${reload}`),
    summary: 'Duplicate notification of handler "reload"',
    detail: "Remove the duplicate entry",
    severity: "warning",
  },
  "a handler with a name that is no line": {
    text: inCircuit(`  ${validStep("a", 'notify = [«"a\\nb"»]')}`),
    summary: 'Unknown handler "a\\nb"',
    detail: "no handler with this name",
  },
  "depends_on of a resource of another provider that is not there": {
    text: step("    depends_on = [«aws_instance.missing»]"),
    summary: 'Undeclared aws_instance "missing"',
    detail: "with this name is declared in this directory.",
  },
  "depends_on of a circuit outside of circuits": {
    text: `${inCircuit("")}resource "conn3x_file" "x" {\n  path = "/x"\n  depends_on = [«circuit.web»]\n}\n`,
    summary: '"circuit" cannot be used outside a circuit',
    detail: "conn3x_file.web__config",
  },
  "depends_on of a resource that is not there, in a resource": {
    text: 'resource "conn3x_file" "x" {\n  path = "/x"\n  depends_on = [«aws_instance.nope»]\n}\n',
    summary: 'Undeclared aws_instance "nope"',
    detail: "with this name is declared in this directory.",
  },
  "depends_on of a data source that is not there": {
    text: `${step("    depends_on = [«data.aws_ami.wbe»]")}data "aws_ami" "web" {\n}\n`,
    summary: 'Undeclared data.aws_ami "wbe"',
    detail: 'Did you mean "web"?',
  },
  "a resource of another provider that is not there": {
    text: `${step("    when = «aws_instance.wbe».ready")}resource "aws_instance" "web" {\n}\n`,
    summary: 'Undeclared aws_instance "wbe"',
    detail: 'Did you mean "web"?',
  },
  "a data source that is not there": {
    text: step("    when = «data.aws_ami.x».ready"),
    summary: 'Undeclared data.aws_ami "x"',
    detail: "with this name is declared in this directory.",
  },
  "an unknown argument of ssh, with what there is": {
    text: inCircuit("  ssh {\n    «nonsense» = 1\n  }"),
    summary: 'Unknown argument "nonsense"',
    detail: "connect_timeout, host_key,",
  },
  "for_each that is null": {
    text: step("    for_each = «null»"),
    summary: '"for_each" cannot be null',
    detail: "a map or a set of strings",
  },
  "for_each that is a string": {
    text: step('    for_each = «"a"»'),
    summary: '"for_each" cannot be a string',
    detail: "a map or a set of strings",
  },
  "for_each that is a number": {
    text: step("    for_each = «5»"),
    summary: '"for_each" cannot be a number',
    detail: "a map or a set of strings",
  },
  "for_each with a key that is null": {
    text: step('    for_each = toset(["a", «null»])'),
    summary: 'Invalid "for_each" key',
    detail: "This key is null.",
  },
  "a step that waits for a host": {
    text: step("    depends_on = [«host.a»]"),
    summary: 'Invalid dependency on "host"',
    detail: "circuit.base, aws_instance.web",
  },
  "a circuit that waits for a host": {
    text: inCircuit("  depends_on = [«host.web1»]"),
    summary: 'Invalid dependency on "host"',
    detail: "circuit.base, aws_instance.web",
  },
  "a step that waits for the resource it becomes": {
    text: step("    depends_on = [«conn3x_file.web__a»]"),
    summary: "conn3x_file.web__a refers to itself",
    detail: "cannot depend on its own value",
  },
  "a step that waits for a resource that does not exist": {
    text: step("    depends_on = [«conn3x_file.web__b»]"),
    summary: 'Undeclared conn3x_file "web__b"',
    detail: 'Did you mean "web__a"?',
  },
  "a circuit that waits for its own step": {
    text: `circuit "web" {\n  hosts = { web1 = "10.0.0.1" }\n  depends_on = [«conn3x_file.web__a»]\n  ${validStep("a", "when = host.facts.os != null")}\n}\n`,
    summary: "Dependency cycle",
    detail: "conn3x_file.web__a",
  },
  "a step that waits for a module that does not exist": {
    text: step("    depends_on = [«module.network»]"),
    summary: 'Undeclared module "network"',
    detail: "None are available.",
  },
  "a local value that does not exist": {
    text: `${step("    when = «local.nothing»")}locals {\n  other = 1\n}\n`,
    summary: 'Undeclared local value "nothing"',
    detail: "Valid choices are: other.",
  },
  "drift in the kind's block": {
    text: inCircuit('  step "a" {\n    file {\n      path = "/a"\n      «drift» {\n      }\n    }\n  }'),
    summary: 'Misplaced setting "drift"',
    detail: "Move them out of the kind block",
  },
  "an unknown argument of drift": {
    text: step("    drift {\n      «ignores» = []\n    }"),
    summary: 'Unknown setting "ignores"',
    detail: 'Did you mean "ignore"?',
  },
  "drift of a kind that reads nothing": {
    text: inCircuit('  step "a" {\n    command {\n      run = "true"\n    }\n    «drift» {\n    }\n  }'),
    summary: '"drift" is not supported for "command"',
    detail: "Remove the block",
  },
  "an unknown setting in ignore": {
    text: step('    drift {\n      ignore = [«"mod"»]\n    }'),
    summary: 'Setting "mod" cannot be ignored',
    detail: 'Did you mean "mode"?',
  },
  "an identity in ignore": {
    text: step('    drift {\n      ignore = ["mode", «"path"»]\n    }'),
    summary: 'Setting "path" cannot be ignored',
    detail: "identifies the object, so it cannot be ignored. Valid choices are: mode.",
  },
  "a computed setting in ignore": {
    text: step('    drift {\n      ignore = [«"sha256"»]\n    }'),
    summary: 'Setting "sha256" cannot be ignored',
    detail: "is a read-only attribute",
  },
  "a setting that is not read in ignore": {
    text: step('    drift {\n      ignore = [«"content"»]\n    }'),
    summary: 'Setting "content" cannot be ignored',
    detail: "is not read from the host",
  },
  "two drift blocks": {
    text: step("    drift {\n    }\n    «drift» {\n    }"),
    summary: 'Duplicate "drift" block',
    detail: "Merge the blocks",
  },
  "facts in the login of a circuit": {
    text: inCircuit(`  ssh {\n    user = «host.facts».os\n  }\n  ${validStep("a")}`),
    summary: '"host.facts" cannot be used to log in',
    detail: "after the login",
  },
  "a fact that there is not": {
    text: step("    when = host.facts.«oss» == 1"),
    summary: 'Unknown attribute "oss" of host.facts',
    detail: 'Did you mean "os"?',
  },
  "facts as a step": {
    text: inCircuit('  step "a" {\n    «facts» {\n    }\n  }'),
    summary: 'Unknown step kind "facts"',
    detail: "host.facts",
  },
  "an attribute that an earlier step does not have, which runs once": {
    text: inCircuit(
      `  ${validStep("a", "    run_once = true")}\n  step "b" {\n    file {\n      path = step.a.«pth»\n    }\n  }`,
    ),
    summary: 'Unknown attribute "pth" of conn3x_file.web__a',
    detail: 'Did you mean "path"?',
  },
  "an order that there is not": {
    text: inCircuit('  order = «"hosts"»'),
    summary: 'Invalid value for "order"',
    detail: 'must be the literal string "step" or "host".',
  },
  "an unknown argument of rollout": {
    text: inCircuit("  rollout {\n    «batches» = 1\n  }"),
    summary: 'Unknown argument "batches"',
    detail: 'Did you mean "batch"?',
  },
  "an unknown argument of retries": {
    text: step("    retries {\n      «attempt» = 3\n    }"),
    summary: 'Unknown argument "attempt"',
    detail: 'Did you mean "attempts"?',
  },
  "moved without where to": {
    text: inCircuit(`  ${validStep("a")}\n  «moved» {\n    from = step.b\n  }`),
    summary: 'Missing required argument "to" in "moved"',
    detail: "to = step.NAME",
  },
  "moved to a step that there is not": {
    text: inCircuit(`  ${validStep("config")}\n  moved {\n    from = step.b\n    to = «step.cnofig»\n  }`),
    summary: 'Unknown step "cnofig"',
    detail: 'Did you mean "config"?',
  },
  "moved from a step that is still there": {
    text: inCircuit(
      `  ${validStep("a")}\n  ${validStep("b")}\n  moved {\n    from = «step.a»\n    to = step.b\n  }`,
    ),
    summary: 'Step "a" is still declared',
    detail: "Remove either the moved block",
  },
  "moved from a step to a handler": {
    text: inCircuit(
      `  ${validStep("a", "notify = [handler.reload]")}\n  ${reload}\n  moved {\n    from = step.b\n    to = «handler.reload»\n  }`,
    ),
    summary: "Cannot move a step to a handler",
    detail: "two steps, handlers, modules, hosts or circuits",
  },
  "moved to another circuit": {
    text: inCircuit(`  ${validStep("a")}\n  moved {\n    from = circuit.old\n    to = «circuit.other»\n  }`),
    summary: 'Cannot move to another circuit "other"',
    detail: "to = circuit.web",
  },
  "moved from a circuit that is still there": {
    text: `${inCircuit(`  ${validStep("a")}\n  moved {\n    from = «circuit.old»\n    to = circuit.web\n  }`)}circuit "old" {\n  hosts = {}\n}\n`,
    summary: 'Circuit "old" is still declared',
    detail: "Remove either the moved block",
  },
  "moved from a host to a circuit": {
    text: inCircuit(`  ${validStep("a")}\n  moved {\n    from = host.web1\n    to = «circuit.web»\n  }`),
    summary: "Cannot move a host to a circuit",
    detail: "two steps, handlers, modules, hosts or circuits",
  },
  "moved from another address": {
    text: inCircuit(`  ${validStep("a")}\n  moved {\n    from = «conn3x_file.web__b»\n    to = step.a\n  }`),
    summary: 'Invalid "from" address',
    detail: "outside the circuit",
  },
  "an unknown setting of the provider": {
    text: 'provider "conn3x" {\n  ssh {\n    «usre» = "x"\n  }\n}\n',
    summary: 'Unknown setting "usre"',
    detail: 'Did you mean "user"?',
  },
  "an unknown block of the provider": {
    text: 'provider "conn3x" {\n  «shh» {\n  }\n}\n',
    summary: 'Unknown block "shh"',
    detail: 'Did you mean "ssh"?',
  },
  "an address that is none": {
    text: 'moved {\n  from = «"a.b"»\n  to = a.c\n}\n',
    summary: 'Invalid "from" address',
    detail: "unquoted",
  },
  "an import without an id": {
    text: "«import» {\n  to = conn3x_file.x\n}\n",
    summary: 'Missing required argument "id" in "import"',
    detail: "id = …",
  },
  "destroy that is not written out": {
    text: 'removed {\n  from = conn3x_file.x\n  lifecycle {\n    destroy = «var.x»\n  }\n}\nvariable "x" {\n}\n',
    summary: '"destroy" must be a literal value',
    detail: "true or false",
  },
};

testErrors("errors of members", cases);
