/** Tests the diagnostics for the meta-arguments of steps, handlers and circuits. */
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
  "rejects when inside the kind block": {
    text: inCircuit('  step "a" {\n    file {\n      path = "/a"\n      «when» = true\n    }\n  }'),
    summary: 'Misplaced setting "when"',
    detail: 'The "when" argument belongs directly in the step',
  },
  "rejects a computed expose in a handler": {
    text: handler("    expose = «1 == 1»"),
    summary: '"expose" must be a literal value',
    detail: "true or false",
  },
  "rejects expose in a handler with run_on": {
    text: handler('    run_on = "web1"\n    expose = «true»'),
    summary: 'Conflicting settings "expose" and "run_on"',
    detail: "Remove one",
  },
  "rejects an empty verify block": {
    text: handler("    «verify» {\n    }"),
    summary: 'Missing check in "verify"',
    detail: "wait_for",
  },
  "rejects a handler of an unknown module": {
    text: step("    notify = [«module.proxy.handler.reload»]"),
    summary: 'Unknown module "proxy"',
    detail: "has no module",
  },
  "rejects run_once in a handler": {
    text: handler("    «run_once» = true"),
    summary: 'Unknown argument "run_once"',
    detail: "on each host",
  },
  "rejects lifecycle in a handler": {
    text: handler("    «lifecycle» {\n    }"),
    summary: 'Misplaced setting "lifecycle"',
    detail: "supported only in steps",
  },
  "rejects a run_once value that is not a literal": {
    text: `${step("    run_once = «var.x»")}variable "x" {\n}\n`,
    summary: '"run_once" must be a literal value',
    detail: "true or false",
  },
  "rejects an unknown host in run_on": {
    text: step('    run_on = «"wbe1"»'),
    summary: 'Unknown host "wbe1"',
    detail: 'Did you mean "web1"?',
  },
  "rejects a run_on object without an address": {
    text: step("    run_on = «{ port = 22 }»"),
    summary: "Missing host address",
    detail: "Set a DNS name or an IP address",
  },
  "rejects vars in run_on": {
    text: step('    run_on = { address = "10.0.0.9", vars = «{}» }'),
    summary: '"vars" is not supported in run_on',
    detail: "still refer to the original host",
  },
  "rejects groups in run_on": {
    text: step('    run_on = { address = "10.0.0.9", groups = «["lb"]» }'),
    summary: '"groups" is not supported in run_on',
    detail: "still refer to the original host",
  },
  "rejects a string as ignore_errors": {
    text: step('    ignore_errors = «"x"»'),
    summary: 'Invalid value for "ignore_errors"',
    detail: "The value must be true or false, but it is a string.",
  },
  "rejects zero retry attempts": {
    text: step("    retries {\n      attempts = «0»\n    }"),
    summary: "Invalid number of attempts",
    detail: "at least 1",
  },
  "rejects a number of attempts that is not numeric": {
    text: step('    retries {\n      attempts = «"many"»\n    }'),
    summary: "Invalid number of attempts",
    detail: "a whole number",
  },
  "rejects a retry interval with an unknown unit": {
    text: step('    retries {\n      interval = «"3 days"»\n    }'),
    summary: "Invalid duration",
    detail: '"500ms"',
  },
  "rejects a batch size of zero": {
    text: inCircuit("  rollout {\n    batch = [1, «0»]\n  }"),
    summary: "Invalid rollout setting",
    detail: "a whole number of hosts (at least 1) or a percentage",
  },
  "rejects an empty list of batch sizes": {
    text: inCircuit("  rollout {\n    batch = «[]»\n  }"),
    summary: "Invalid rollout setting",
    detail: "a whole number of hosts (at least 1) or a percentage",
  },
  "rejects a max_failures above 100 percent": {
    text: inCircuit('  rollout {\n    max_failures = «"101%"»\n  }'),
    summary: "Invalid rollout setting",
    detail: "a whole number of hosts (at least 0) or a percentage",
  },
  "rejects a null address in run_on": {
    text: step("    run_on = { address = «null» }"),
    summary: "Invalid host address",
    detail: "The address of this host is null,",
  },
  "reports an unknown handler only once if it is listed twice": {
    text: inCircuit(`  ${validStep("a", "notify = [«handler.nope», handler.nope]")}`),
    summary: 'Unknown handler "nope"',
    detail: "no handler with this name",
  },
  "warns about a handler that is listed twice in notify": {
    text: inCircuit(`  ${validStep("a", "notify = [handler.reload, «handler.reload»]")}\n  ${reload}`),
    summary: 'Duplicate notification of handler "reload"',
    detail: "Remove the duplicate entry",
    severity: "warning",
  },
  "escapes a newline in the name of an unknown handler": {
    text: inCircuit(`  ${validStep("a", 'notify = [«"a\\nb"»]')}`),
    summary: 'Unknown handler "a\\nb"',
    detail: "no handler with this name",
  },
  "rejects a dependency on an undeclared resource of another provider": {
    text: step("    depends_on = [«aws_instance.missing»]"),
    summary: 'Undeclared aws_instance "missing"',
    detail: "with this name is declared in this directory.",
  },
  "rejects a resource that depends on a circuit": {
    text: `${inCircuit("")}resource "conn3x_file" "x" {\n  path = "/x"\n  depends_on = [«circuit.web»]\n}\n`,
    summary: '"circuit" cannot be used outside a circuit',
    detail: "conn3x_file.web__config",
  },
  "rejects a resource that depends on an undeclared resource": {
    text: 'resource "conn3x_file" "x" {\n  path = "/x"\n  depends_on = [«aws_instance.nope»]\n}\n',
    summary: 'Undeclared aws_instance "nope"',
    detail: "with this name is declared in this directory.",
  },
  "rejects a dependency on an undeclared data source": {
    text: `${step("    depends_on = [«data.aws_ami.wbe»]")}data "aws_ami" "web" {\n}\n`,
    summary: 'Undeclared data.aws_ami "wbe"',
    detail: 'Did you mean "web"?',
  },
  "rejects a reference to an undeclared resource of another provider": {
    text: `${step("    when = «aws_instance.wbe».ready")}resource "aws_instance" "web" {\n}\n`,
    summary: 'Undeclared aws_instance "wbe"',
    detail: 'Did you mean "web"?',
  },
  "rejects a reference to an undeclared data source": {
    text: step("    when = «data.aws_ami.x».ready"),
    summary: 'Undeclared data.aws_ami "x"',
    detail: "with this name is declared in this directory.",
  },
  "lists the valid choices for an unknown ssh argument": {
    text: inCircuit("  ssh {\n    «nonsense» = 1\n  }"),
    summary: 'Unknown argument "nonsense"',
    detail: "connect_timeout, exec_command, host_id, host_key,",
  },
  "rejects null as for_each": {
    text: step("    for_each = «null»"),
    summary: '"for_each" cannot be null',
    detail: "a map or a set of strings",
  },
  "rejects a string as for_each": {
    text: step('    for_each = «"a"»'),
    summary: '"for_each" cannot be a string',
    detail: "a map or a set of strings",
  },
  "rejects a number as for_each": {
    text: step("    for_each = «5»"),
    summary: '"for_each" cannot be a number',
    detail: "a map or a set of strings",
  },
  "rejects a null key in for_each": {
    text: step('    for_each = toset(["a", «null»])'),
    summary: 'Invalid "for_each" key',
    detail: "This key is null.",
  },
  "rejects a step that depends on a host": {
    text: step("    depends_on = [«host.a»]"),
    summary: 'Invalid dependency on "host"',
    detail: "circuit.base, aws_instance.web",
  },
  "rejects a circuit that depends on a host": {
    text: inCircuit("  depends_on = [«host.web1»]"),
    summary: 'Invalid dependency on "host"',
    detail: "circuit.base, aws_instance.web",
  },
  "rejects a step that depends on its own compiled resource": {
    text: step("    depends_on = [«conn3x_file.web__a»]"),
    summary: "web / a refers to itself",
    detail: "cannot depend on its own value",
  },
  "rejects a step that depends on an undeclared resource": {
    text: step("    depends_on = [«conn3x_file.web__b»]"),
    summary: 'Undeclared conn3x_file "web__b"',
    detail: 'Did you mean "web__a"?',
  },
  "rejects a circuit that depends on its own step": {
    text: `circuit "web" {\n  hosts = { web1 = "10.0.0.1" }\n  depends_on = [«conn3x_file.web__a»]\n  ${validStep("a", "when = host.facts.os != null")}\n}\n`,
    summary: "Dependency cycle",
    detail: "web / a",
  },
  "rejects a step that depends on an undeclared module": {
    text: step("    depends_on = [«module.network»]"),
    summary: 'Undeclared module "network"',
    detail: "None are available.",
  },
  "omits generated local values from the choices for an undeclared one": {
    text: `${step("    when = «local.nothing»")}locals {\n  other = 1\n}\n`,
    summary: 'Undeclared local value "nothing"',
    detail: "Valid choices are: other.",
  },
  "rejects drift inside the kind block": {
    text: inCircuit('  step "a" {\n    file {\n      path = "/a"\n      «drift» {\n      }\n    }\n  }'),
    summary: 'Misplaced setting "drift"',
    detail: 'The "drift" block belongs directly in the step',
  },
  "rejects an unknown argument in drift": {
    text: step("    drift {\n      «ignores» = []\n    }"),
    summary: 'Unknown setting "ignores"',
    detail: 'Did you mean "ignore"?',
  },
  "rejects drift for a kind that reads nothing from the host": {
    text: inCircuit('  step "a" {\n    command {\n      run = "true"\n    }\n    «drift» {\n    }\n  }'),
    summary: '"drift" is not supported for "command"',
    detail: "Remove the block",
  },
  "rejects an unknown setting in drift.ignore": {
    text: step('    drift {\n      ignore = [«"mod"»]\n    }'),
    summary: 'Setting "mod" cannot be ignored',
    detail: 'Did you mean "mode"?',
  },
  "rejects an identifying setting in drift.ignore": {
    text: step('    drift {\n      ignore = ["mode", «"path"»]\n    }'),
    summary: 'Setting "path" cannot be ignored',
    detail: "identifies the object, so it cannot be ignored. Valid choices are: mode.",
  },
  "rejects a computed attribute in drift.ignore": {
    text: step('    drift {\n      ignore = [«"sha256"»]\n    }'),
    summary: 'Setting "sha256" cannot be ignored',
    detail: "is a read-only attribute",
  },
  "rejects a setting in drift.ignore that is not read from the host": {
    text: step('    drift {\n      ignore = [«"content"»]\n    }'),
    summary: 'Setting "content" cannot be ignored',
    detail: "is not read from the host",
  },
  "rejects a second drift block": {
    text: step("    drift {\n    }\n    «drift» {\n    }"),
    summary: 'Duplicate "drift" block',
    detail: "Merge the blocks",
  },
  "rejects host.facts in the login of a circuit": {
    text: inCircuit(`  ssh {\n    user = «host.facts».os\n  }\n  ${validStep("a")}`),
    summary: '"host.facts" cannot be used to log in',
    detail: "after Conn3x logs in to the host",
  },
  "rejects an unknown fact": {
    text: step("    when = host.facts.«oss» == 1"),
    summary: 'Unknown attribute "oss" of host.facts',
    detail: 'Did you mean "os"?',
  },
  "rejects facts as the kind of a step": {
    text: inCircuit('  step "a" {\n    «facts» {\n    }\n  }'),
    summary: 'Unknown step kind "facts"',
    detail: "host.facts",
  },
  "rejects an unknown attribute of an earlier run_once step": {
    text: inCircuit(
      `  ${validStep("a", "    run_once = true")}\n  step "b" {\n    file {\n      path = step.a.«pth»\n    }\n  }`,
    ),
    summary: 'Unknown attribute "pth" of conn3x_file.web__a',
    detail: 'Did you mean "path"?',
  },
  "rejects an unknown value for order": {
    text: inCircuit('  order = «"hosts"»'),
    summary: 'Invalid value for "order"',
    detail: 'must be the literal string "step" or "host".',
  },
  "rejects an unknown argument in rollout": {
    text: inCircuit("  rollout {\n    «batches» = 1\n  }"),
    summary: 'Unknown argument "batches"',
    detail: 'Did you mean "batch"?',
  },
  "rejects an unknown argument in retries": {
    text: step("    retries {\n      «attempt» = 3\n    }"),
    summary: 'Unknown argument "attempt"',
    detail: 'Did you mean "attempts"?',
  },
  "rejects a moved block without a destination": {
    text: inCircuit(`  ${validStep("a")}\n  «moved» {\n    from = step.b\n  }`),
    summary: 'Missing required argument "to" in "moved"',
    detail: "to = step.NAME",
  },
  "rejects a move to an unknown step": {
    text: inCircuit(`  ${validStep("config")}\n  moved {\n    from = step.b\n    to = «step.cnofig»\n  }`),
    summary: 'Unknown step "cnofig"',
    detail: 'Did you mean "config"?',
  },
  "rejects a move from a step that is still declared": {
    text: inCircuit(
      `  ${validStep("a")}\n  ${validStep("b")}\n  moved {\n    from = «step.a»\n    to = step.b\n  }`,
    ),
    summary: 'Step "a" is still declared',
    detail: "Remove either the moved block",
  },
  "rejects a move from a step to a handler": {
    text: inCircuit(
      `  ${validStep("a", "notify = [handler.reload]")}\n  ${reload}\n  moved {\n    from = step.b\n    to = «handler.reload»\n  }`,
    ),
    summary: "Cannot move a step to a handler",
    detail: "two steps, handlers, modules, hosts or circuits",
  },
  "rejects a move to another circuit": {
    text: inCircuit(`  ${validStep("a")}\n  moved {\n    from = circuit.old\n    to = «circuit.other»\n  }`),
    summary: 'Cannot move to another circuit "other"',
    detail: "to = circuit.web",
  },
  "rejects a move from a circuit that is still declared": {
    text: `${inCircuit(`  ${validStep("a")}\n  moved {\n    from = «circuit.old»\n    to = circuit.web\n  }`)}circuit "old" {\n  hosts = {}\n}\n`,
    summary: 'Circuit "old" is still declared',
    detail: "Remove either the moved block",
  },
  "rejects a move from a host to a circuit": {
    text: inCircuit(`  ${validStep("a")}\n  moved {\n    from = host.web1\n    to = «circuit.web»\n  }`),
    summary: "Cannot move a host to a circuit",
    detail: "two steps, handlers, modules, hosts or circuits",
  },
  "rejects a resource address in a circuit's moved block": {
    text: inCircuit(`  ${validStep("a")}\n  moved {\n    from = «conn3x_file.web__b»\n    to = step.a\n  }`),
    summary: 'Invalid "from" address',
    detail: "outside the circuit",
  },
  "rejects an unknown setting in the provider block": {
    text: 'provider "conn3x" {\n  ssh {\n    «usre» = "x"\n  }\n}\n',
    summary: 'Unknown setting "usre"',
    detail: 'Did you mean "user"?',
  },
  "rejects an unknown block in the provider block": {
    text: 'provider "conn3x" {\n  «shh» {\n  }\n}\n',
    summary: 'Unknown block "shh"',
    detail: 'Did you mean "ssh"?',
  },
  "rejects a quoted address in a moved block": {
    text: 'moved {\n  from = «"a.b"»\n  to = a.c\n}\n',
    summary: 'Invalid "from" address',
    detail: "unquoted",
  },
  "rejects an import block without an id": {
    text: "«import» {\n  to = conn3x_file.x\n}\n",
    summary: 'Missing required argument "id" in "import"',
    detail: "id = …",
  },
  "rejects a destroy value that is not a literal": {
    text: 'removed {\n  from = conn3x_file.x\n  lifecycle {\n    destroy = «var.x»\n  }\n}\nvariable "x" {\n}\n',
    summary: '"destroy" must be a literal value',
    detail: "true or false",
  },
};

testErrors("meta-argument errors", cases);
