import { describe, expect, it } from "vitest";
import { SourceFile } from "../diagnostics/source.ts";
import { compileFiles } from "./testing/compile-files.ts";
import { type ErrorCase, testErrors } from "./testing/error-cases.ts";
import { testKinds } from "./testing/kinds.ts";
import { compileText, diagnose, inCircuit, validStep } from "./testing/marked-source.ts";

const reload = 'handler "reload" {\n    service {\n      name = "nginx"\n      action = "reload"\n    }\n  }';
const step = (content: string) => inCircuit(`  step "a" {\n${content}\n  }`);
const file = (content: string) => step(`    file {\n${content}\n    }`);

const cases: Readonly<Record<string, ErrorCase>> = {
  "warns about a circuit without hosts": {
    text: '«circuit "web"» {\n}\n',
    summary: 'Circuit "web" has no hosts',
    severity: "warning",
    detail: "hosts =",
  },
  "rejects a circuit without a name": {
    text: "«circuit» {\n  hosts = {}\n}\n",
    summary: "Missing circuit name",
    detail: 'circuit "name" { … }',
  },
  "rejects a circuit with two labels": {
    text: 'circuit "a" «"b"» {\n  hosts = {}\n}\n',
    summary: "Too many labels on circuit block",
    detail: 'circuit "a" { … }',
  },
  "rejects a double underscore in a circuit name": {
    text: 'circuit «"we__b"» {\n  hosts = {}\n}\n',
    summary: 'Invalid circuit name "we__b"',
    detail: 'Use a single underscore: "we_b".',
  },
  "rejects a circuit name that ends with an underscore": {
    text: 'circuit «"web_"» {\n  hosts = {}\n}\n',
    summary: 'Invalid circuit name "web_"',
    detail: "cannot end with an underscore",
  },
  "rejects a step name that is not an identifier": {
    text: inCircuit('  step «"1st"» {\n  }'),
    summary: 'Invalid step name "1st"',
    detail: "must start with a letter",
  },
  "rejects two circuits with the same name": {
    text: 'circuit "a" {\n  hosts = {}\n}\ncircuit «"a"» {\n  hosts = {}\n}\n',
    summary: 'Duplicate circuit "a"',
    detail: "main.circuit.hcl:1",
  },
  "rejects two steps with the same name": {
    text: inCircuit(`  ${validStep("a")}\n  ${validStep("a").replace('"a"', '«"a"»')}`),
    summary: 'Duplicate step "a"',
    detail: "main.circuit.hcl:3",
  },
  "rejects two handlers with the same name": {
    text: inCircuit(
      `  ${validStep("a", "notify = [handler.reload]")}\n  ${reload}\n  ${reload.replace('"reload"', '«"reload"»')}`,
    ),
    summary: 'Duplicate handler "reload"',
    detail: "main.circuit.hcl:9",
  },
  "rejects an unknown top-level block": {
    text: '«circiut» "web" {\n}\n',
    summary: 'Unknown block "circiut"',
    detail: 'Did you mean "circuit"?',
  },
  "rejects a top-level argument": {
    text: "«workers» = 4\n",
    summary: 'Unexpected top-level argument "workers"',
    detail: "locals",
  },
  "rejects an unknown Conn3x data source": {
    text: 'data «"conn3x_fact"» "a" {\n}\n',
    summary: 'Unknown data source type "conn3x_fact"',
    detail: "conn3x_facts",
  },
  "rejects a check block without assertions": {
    text: '«check "a"» {\n}\n',
    summary: 'Missing assert block in check "a"',
    detail: "Add assert {",
  },
  "rejects an unknown argument in a circuit": {
    text: inCircuit("  «depend_on» = []"),
    summary: 'Unknown argument "depend_on"',
    detail: 'Did you mean "depends_on"?',
  },
  "rejects an unknown block in a circuit": {
    text: inCircuit('  «stpe» "a" {\n  }'),
    summary: 'Unknown block "stpe"',
    detail: 'Did you mean "step"?',
  },
  "rejects a hosts block": {
    text: 'circuit "web" {\n  hosts = {}\n  «hosts» {\n  }\n}\n',
    summary: '"hosts" must be an argument',
    detail: "hosts = ….",
  },
  "rejects a list variable as hosts": {
    text: 'circuit "web" {\n  hosts = «var.l»\n}\nvariable "l" {\n  type = list(string)\n}\n',
    summary: '"hosts" must be a map, not a list',
    detail: "must be a map keyed by host name",
  },
  "rejects a set variable as hosts": {
    text: 'circuit "web" {\n  hosts = «var.l»\n}\nvariable "l" {\n  type = set(string)\n}\n',
    summary: '"hosts" must be a map, not a set',
    detail: "must be a map keyed by host name",
  },
  "rejects a variable with a list default as hosts": {
    text: 'circuit "web" {\n  hosts = «var.l»\n}\nvariable "l" {\n  default = ["10.0.0.1"]\n}\n',
    summary: '"hosts" must be a map, not a list',
    detail: "must be a map keyed by host name",
  },
  "rejects a set as hosts": {
    text: 'circuit "web" {\n  hosts = «toset(["10.0.0.1"])»\n}\n',
    summary: '"hosts" must be a map, not a set',
    detail: "must be a map keyed by host name",
  },
  "rejects null as hosts": {
    text: 'circuit "web" {\n  hosts = «null»\n}\n',
    summary: '"hosts" must be a map',
    detail: "maps host names to addresses",
  },
  "rejects a host that is null": {
    text: 'circuit "web" {\n  hosts = { a = «null» }\n}\n',
    summary: "Invalid host",
    detail: "This host is null, but it must be an address",
  },
  "rejects a host whose address is null": {
    text: 'circuit "web" {\n  hosts = { a = { address = «null» } }\n}\n',
    summary: "Invalid host address",
    detail: "The address of this host is null,",
  },
  "rejects a host that is an empty string": {
    text: 'circuit "web" {\n  hosts = { a = «""» }\n}\n',
    summary: "Empty host address",
    detail: "Set a DNS name or an IP address",
  },
  "rejects a host whose address is empty": {
    text: 'circuit "web" {\n  hosts = { a = { address = «""» } }\n}\n',
    summary: "Empty host address",
    detail: "Set a DNS name or an IP address",
  },
  "rejects a step that is written as an argument": {
    text: inCircuit("  «step» = {}"),
    summary: '"step" must be a block',
    detail: "step { … }",
  },
  "reports connect_wait as unsupported in this version": {
    text: inCircuit("  ssh {\n    «connect_wait» = 3\n  }"),
    summary: 'Unsupported feature "connect_wait"',
    detail: "in ssh",
  },
  "rejects a step without a kind block": {
    text: inCircuit('  «step "a"» {\n  }'),
    summary: "Missing kind block in step",
    detail: "file { … }",
  },
  "rejects a step with two kind blocks": {
    text: step('    file {\n      path = "/a"\n    }\n    «widget» {\n      name = "b"\n    }'),
    summary: "Multiple kind blocks in step",
    detail: 'already has a "file" block',
  },
  "rejects an unknown step kind": {
    text: step('    «fiel» {\n      path = "/a"\n    }'),
    summary: 'Unknown step kind "fiel"',
    detail: 'Did you mean "file"?',
  },
  "rejects a label on a kind block": {
    text: step('    file «"x"» {\n      path = "/a"\n    }'),
    summary: 'Unexpected label on "file" block',
    detail: "The name belongs on the enclosing step or handler",
  },
  "rejects a kind that is written as an argument": {
    text: step('    widget {\n      name = "a"\n    }\n    «file» = { path = "/a" }'),
    summary: 'Unknown argument "file"',
    detail: "file { … }",
  },
  "rejects count in a step": {
    text: step('    «count» = 2\n    file {\n      path = "/a"\n    }'),
    summary: 'Unknown argument "count"',
    detail: "use for_each",
  },
  "rejects a kind's setting outside the kind block": {
    text: step('    «mode» = "0644"\n    file {\n      path = "/a"\n    }'),
    summary: 'Unknown argument "mode"',
    detail: 'Move it into the "file" block.',
  },
  "rejects a step's argument inside the kind block": {
    text: file('      path = "/a"\n      «notify» = [handler.reload]'),
    summary: 'Misplaced setting "notify"',
    detail: 'It belongs to the step. Move it out of the "file" block.',
  },
  "rejects a step's block inside a template block": {
    text: step('    template {\n      path = "/a"\n      source = "a"\n      «retries» {}\n    }'),
    summary: 'Misplaced setting "retries"',
    detail: 'Move it out of the "template" block.',
  },
  "rejects an unknown handler kind": {
    text: inCircuit(
      `  ${validStep("a", "notify = [handler.h]")}\n  handler "h" {\n    «servce» {\n    }\n  }`,
    ),
    summary: 'Unknown handler kind "servce"',
    detail: 'Did you mean "service"?',
  },
  "rejects depends_on in a handler": {
    text: inCircuit(
      `  ${validStep("a", "notify = [handler.reload]")}\n  ${reload.replace("service {", "«depends_on» = []\n    service {")}`,
    ),
    summary: 'Unknown argument "depends_on"',
    detail: "runs after all steps",
  },
  "rejects triggers in a handler": {
    text: inCircuit(
      `  ${validStep("a", "notify = [handler.reload]")}\n  ${reload.replace("name =", "«triggers» = []\n      name =")}`,
    ),
    summary: 'Misplaced setting "triggers"',
    detail: "triggered by the steps that notify it",
  },
  "rejects an unknown setting": {
    text: file('      path = "/a"\n      «contnet» = "x"'),
    summary: 'Unknown setting "contnet"',
    detail: 'Did you mean "content"?',
  },
  "rejects a value for a computed attribute": {
    text: file('      path = "/a"\n      «sha256» = "x"'),
    summary: '"sha256" cannot be set',
    detail: "Remove the argument",
  },
  "reports a missing required setting": {
    text: step("    «file» {\n    }"),
    summary: 'Missing required setting "path" in "file"',
    detail: "Absolute path.",
  },
  "rejects two mutually exclusive settings": {
    text: file('      path = "/a"\n      content = "x"\n      «content_base64» = "eA=="'),
    summary: 'Conflicting settings "content_base64" and "content"',
    detail: "only one",
  },
  "rejects an ssh block inside the kind block": {
    text: file('      path = "/a"\n      «ssh» {\n      }'),
    summary: 'Misplaced setting "ssh"',
    detail: 'The "ssh" block belongs directly in the step or handler',
  },
  "reports a missing required setting in a kind's nested block": {
    text: step('    widget {\n      name = "a"\n      «limits» {\n      }\n    }'),
    summary: 'Missing required setting "soft" in "limits"',
    detail: "Soft limit.",
  },
  "rejects a duplicate nested block in a kind": {
    text: step(
      '    widget {\n      name = "a"\n      limits {\n        soft = "1"\n      }\n      «limits» {\n        soft = "2"\n      }\n    }',
    ),
    summary: 'Duplicate "limits" block',
    detail: "Merge the blocks",
  },
  "rejects a kind's nested block that is written as an argument": {
    text: step('    widget {\n      name = "a"\n      «limits» = {}\n    }'),
    summary: '"limits" must be a block',
    detail: "limits { … }",
  },
  "rejects on_remove for a kind that has nothing to remove": {
    text: step('    «on_remove» = "keep"\n    widget {\n      name = "a"\n    }'),
    summary: '"on_remove" is not supported for "widget"',
    detail: "Remove the argument",
  },
  "rejects on_remove in both the step and the kind block": {
    text: step('    on_remove = "keep"\n    file {\n      path = "/a"\n      «on_remove» = "keep"\n    }'),
    summary: 'Duplicate setting "on_remove"',
    detail: "Remove the duplicate from the nested block",
  },
  "rejects a list as for_each": {
    text: step('    for_each = «["a"]»\n    file {\n      path = "/a"\n    }'),
    summary: '"for_each" cannot be a list',
    detail: "toset(…)",
  },
  "rejects a list variable as for_each": {
    text: `${step('    for_each = «var.names»\n    file {\n      path = "/a"\n    }')}variable "names" {\n  type = list(string)\n}\n`,
    summary: '"for_each" cannot be a list',
    detail: "toset(…)",
  },
  "rejects a local value that is a list as for_each": {
    text: `${step('    for_each = «local.names»\n    file {\n      path = "/a"\n    }')}locals {\n  names = [for n in ["a"] : n]\n}\n`,
    summary: '"for_each" cannot be a list',
    detail: "toset(…)",
  },
  "rejects a list as hosts": {
    text: 'circuit "web" {\n  hosts = «["10.0.0.1"]»\n}\n',
    summary: '"hosts" must be a map, not a list',
    detail: "must be a map keyed by host name",
  },
  "rejects a single address as hosts": {
    text: 'circuit "web" {\n  hosts = «"10.0.0.1"»\n}\n',
    summary: '"hosts" must be a map',
    detail: "maps host names to addresses",
  },
  "rejects a reference to each inside for_each": {
    text: step('    for_each = toset([«each.key»])\n    file {\n      path = "/a"\n    }'),
    summary: '"each" cannot be used in for_each',
    detail: 'Use "host" to refer to the current host',
  },
  "rejects a notify value that is not a list": {
    text: inCircuit(`  ${validStep("a", "notify = «handler.reload»")}\n  ${reload}`),
    summary: '"notify" must be a list',
    detail: "notify = [handler.reload]",
  },
  "rejects a notify element that is not a handler": {
    text: inCircuit(
      `  ${validStep("a", "notify = [handler.reload, «var.x»]")}\n  ${reload}\n}\nvariable "x" {`,
    ),
    summary: 'Invalid handler reference in "notify"',
    detail: "handler.reload",
  },
  "rejects a reference to an unknown handler": {
    text: inCircuit(`  ${validStep("a", "notify = [«handler.relaod»]")}\n  ${reload}`),
    summary: 'Unknown handler "relaod"',
    detail: 'Did you mean "reload"?',
  },
  "rejects an unknown handler that is named by a string": {
    text: inCircuit(`  ${validStep("a", 'notify = [«"x"»]')}`),
    summary: 'Unknown handler "x"',
    detail: "None are available.",
  },
  "warns about a handler that a step notifies twice": {
    text: inCircuit(`  ${validStep("a", 'notify = [handler.reload, «"reload"»]')}\n  ${reload}`),
    summary: 'Duplicate notification of handler "reload"',
    detail: "runs once",
    severity: "warning",
  },
  "warns about a handler that is never notified": {
    text: inCircuit(`  ${validStep("a")}\n  ${reload.replace('"reload"', '«"reload"»')}`),
    summary: 'Unused handler "reload"',
    detail:
      "No step or module notifies the handler, so only -replace can run it. Add notify = [handler.reload]",
    severity: "warning",
  },
  "rejects a handler that is used as a value": {
    text: file('      path = "/${«handler.reload».name}"'),
    summary: '"handler" cannot be used as a value',
    detail: "has no attributes",
  },
  "rejects a circuit that is used as a value": {
    text: file('      path = "/${«circuit.web».name}"'),
    summary: '"circuit" cannot be used as a value',
    detail: "circuit.NAME.steps.STEP[HOST]",
  },
  "rejects a reference to an unknown step": {
    text: inCircuit(
      `  ${validStep("config")}\n  step "b" {\n    file {\n      path = step.«cnofig».path\n    }\n  }`,
    ),
    summary: 'Unknown step "cnofig"',
    detail: 'Did you mean "config"?',
  },
  "rejects a reference to a later step": {
    text: inCircuit(
      `  step "b" {\n    file {\n      path = step.«config».path\n    }\n  }\n  ${validStep("config")}`,
    ),
    summary: 'Reference to later step "config"',
    detail: 'Step "b" may refer to earlier steps only',
  },
  "rejects a step that refers to itself": {
    text: file("      path = step.«a».path"),
    summary: 'Step "a" refers to itself',
    detail: "earlier steps only",
  },
  "rejects a step reference without a name": {
    text: file("      path = keys(«step»)[0]"),
    summary: 'Incomplete reference to "step"',
    detail: "step.config",
  },
  "rejects an unknown attribute of host": {
    text: file("      path = host.«adress»"),
    summary: 'Unknown attribute "adress" of host',
    detail: 'Did you mean "address"?',
  },
  "rejects host inside a for expression that shadows each": {
    text: file('      path = join("", [for each in ["a"] : «host».name])'),
    summary: '"host" cannot be used here',
    detail: 'uses "each", but an enclosing for expression',
  },
  "rejects a slash in a host name": {
    text: 'circuit "web" {\n  hosts = { «"a/b"» = "10.0.0.1" }\n}\n',
    summary: 'Invalid host name "a/b"',
    detail: "letters, digits, dots, underscores and dashes",
  },
  "rejects a duplicate host": {
    text: 'circuit "web" {\n  hosts = { a = "10.0.0.1", «a» = "10.0.0.2" }\n}\n',
    summary: 'Duplicate host "a"',
    detail: "only once",
  },
  "rejects a host without an address": {
    text: 'circuit "web" {\n  hosts = { a = «{ port = 22 }» }\n}\n',
    summary: "Missing host address",
    detail: 'address = "192.0.2.5"',
  },
  "rejects a host that is a number": {
    text: 'circuit "web" {\n  hosts = { a = «22» }\n}\n',
    summary: "Invalid host",
    detail: "must be an address",
  },
  "rejects an unknown setting in a host": {
    text: 'circuit "web" {\n  hosts = { a = { address = "10.0.0.1", «prot» = 22 } }\n}\n',
    summary: 'Unknown setting "prot"',
    detail: 'Did you mean "port"?',
  },
  "rejects a step reference in hosts": {
    text: 'circuit "web" {\n  hosts = { a = "${«step».x.id}" }\n}\n',
    summary: '"step" cannot be used in hosts',
    detail: "available only in steps and handlers",
  },
  "rejects an unknown login setting": {
    text: inCircuit('  ssh {\n    «usr» = "a"\n  }'),
    summary: 'Unknown argument "usr"',
    detail: 'Did you mean "user"?',
  },
  "rejects an unknown login setting in an object": {
    text: inCircuit('  ssh = { «usr» = "a" }'),
    summary: 'Unknown setting "usr"',
    detail: 'Did you mean "user"?',
  },
  "rejects an address in the circuit's ssh block": {
    text: inCircuit('  ssh {\n    «address» = "a"\n  }'),
    summary: 'Unknown argument "address"',
    detail: `in the circuit's "hosts" argument`,
  },
  "rejects ssh as both a block and an argument": {
    text: inCircuit('  ssh = { user = "a" }\n  «ssh» {\n  }'),
    summary: 'Duplicate setting "ssh"',
    detail: "not both",
  },
  "rejects a second ssh block": {
    text: inCircuit("  ssh {\n  }\n  «ssh» {\n  }"),
    summary: 'Duplicate "ssh" block',
    detail: "Only one block of this type is allowed in a circuit",
  },
  "rejects a depends_on value that is not a list": {
    text: inCircuit("  depends_on = «circuit.web»"),
    summary: '"depends_on" must be a list',
    detail: "depends_on = [ … ]",
  },
  "rejects a string in depends_on": {
    text: inCircuit('  depends_on = [«"circuit.web"»]'),
    summary: 'Invalid reference in "depends_on"',
    detail: "unquoted",
  },
  "rejects a dependency on an unknown circuit": {
    text: `${inCircuit("  depends_on = [«circuit.bse»]")}circuit "base" {\n  hosts = {}\n}\n`,
    summary: 'Unknown circuit "bse"',
    detail: 'Did you mean "base"?',
  },
  "rejects a step that both notifies and depends on a handler": {
    text: inCircuit(
      `  ${validStep("a", "notify = [«handler.reload»]\ndepends_on = [handler.reload]")}\n  ${reload}`,
    ),
    summary: 'Dependency cycle between "a" and handler "reload"',
    detail: "second handler",
  },
  "rejects a dependency on a later step": {
    text: inCircuit(`  ${validStep("a", "depends_on = [«step.b»]")}\n  ${validStep("b")}`),
    summary: 'Invalid dependency on "step.b"',
    detail: "only by steps and modules that come after it",
  },
  "rejects a circuit that depends on itself": {
    text: inCircuit("  depends_on = [«circuit.web»]"),
    summary: "Dependency cycle between circuits",
    detail: 'Circuit "web" cannot depend on itself',
  },
  "rejects circuits that depend on each other": {
    text: 'circuit "a" {\n  hosts = {}\n  depends_on = [circuit.b]\n}\ncircuit "b" {\n  hosts = {}\n  depends_on = [«circuit.a»]\n}\n',
    summary: "Dependency cycle between circuits",
    detail: "a → b → a",
  },
  "reports a cycle for a reference to a later step's compiled name": {
    text: inCircuit(
      `  step "a" {\n    file {\n      path = «conn3x_file.web__b»[host.name].path\n    }\n  }\n  ${validStep("b")}`,
    ),
    summary: "Dependency cycle",
    detail:
      "web / a depends on web / b depends on web / a. Each step implicitly depends on the previous step.",
  },
  "reports a cycle between circuits through a local value without mentioning the step order": {
    text: `circuit "a" {\n  hosts = { web1 = "10.0.0.1" }\n  depends_on = [circuit.b]\n  ${validStep("one")}\n}\nlocals {\n  x = conn3x_file.a__one["web1"].path\n}\ncircuit "b" {\n  hosts = { web1 = "10.0.0.1" }\n  step "two" {\n    file {\n      path = «local.x»\n    }\n  }\n}\n`,
    summary: "Dependency cycle",
    detail:
      "a / one depends on b / two depends on local.x depends on a / one. Remove one of these dependencies",
  },
  "rejects a cycle of local values": {
    text: "locals {\n  a = «local.b»\n  b = local.a\n}\n",
    summary: "Dependency cycle",
    detail: "local.a depends on local.b depends on local.a",
  },
  "rejects a local value with the same name as a generated one": {
    text: `${inCircuit("")}locals {\n  «conn3x_web_hosts» = {}\n}\n`,
    summary: 'Duplicate local value "conn3x_web_hosts"',
    detail: "main.circuit.hcl:2",
  },
  "rejects a resource with the same address as a compiled step": {
    text: `${inCircuit(`  ${validStep("a")}`)}«resource "conn3x_file" "web__a"» {\n  path = "/x"\n}\n`,
    summary: 'Duplicate resource "conn3x_file.web__a"',
    detail: "main.circuit.hcl:3",
  },
  "rejects an unknown resource type": {
    text: 'resource «"conn3x_fiel"» "a" {\n}\n',
    summary: 'Unknown resource type "conn3x_fiel"',
    detail: 'Did you mean "conn3x_file"?',
  },
  "rejects an undeclared variable": {
    text: `${file("      path = «var.paht»")}variable "path" {\n}\n`,
    summary: 'Undeclared variable "paht"',
    detail: 'Did you mean "path"?',
  },
  "reports an undeclared local value in the circuit's login only once": {
    text: inCircuit(`  ssh {\n    user = «local.user»\n  }\n  ${validStep("a")}\n  ${validStep("b")}`),
    summary: 'Undeclared local value "user"',
    detail: "None are available.",
  },
  "rejects an undeclared resource": {
    text: file('      path = «conn3x_file.web__b»["web1"].path'),
    summary: 'Undeclared conn3x_file "web__b"',
    detail: 'Did you mean "web__a"?',
  },
  "rejects an unknown attribute of an earlier step": {
    text: inCircuit(
      `  ${validStep("a")}\n  step "b" {\n    file {\n      path = step.a.«revison»\n    }\n  }`,
    ),
    summary: 'Unknown attribute "revison" of conn3x_file.web__a',
    detail: 'Did you mean "revision"?',
  },
  "rejects an unknown attribute of an earlier step with for_each": {
    text: inCircuit(
      `  ${validStep("a", '    for_each = toset(["x"])')}\n  step "b" {\n    file {\n      path = step.a["x"].«pth»\n    }\n  }`,
    ),
    summary: 'Unknown attribute "pth" of conn3x_file.web__a',
    detail: 'Did you mean "path"?',
  },
  "rejects a reference to a compiled resource without a host key": {
    text: `${inCircuit(`  ${validStep("a")}`)}output "x" {\n  value = «conn3x_file.web__a.path»\n}\n`,
    summary: "Missing instance key for conn3x_file.web__a",
    detail: 'circuit.web.steps.a["HOST"].path',
  },
  "rejects an instance key on a single-instance resource": {
    text: 'resource "conn3x_file" "x" {\n  path = "/x"\n}\noutput "x" {\n  value = conn3x_file.x[«"a"»].path\n}\n',
    summary: "Unexpected instance key for conn3x_file.x",
    detail: "Remove the brackets",
  },
  "rejects an unknown argument in lifecycle": {
    text: step('    lifecycle {\n      «ignore_change» = []\n    }\n    file {\n      path = "/a"\n    }'),
    summary: 'Unknown argument "ignore_change"',
    detail: 'Did you mean "ignore_changes"?',
  },
  "rejects an unknown block in a resource's lifecycle": {
    text: 'resource "conn3x_file" "x" {\n  path = "/x"\n  lifecycle {\n    «precondtion» {\n    }\n  }\n}\n',
    summary: 'Unknown block "precondtion"',
    detail: 'Did you mean "precondition"?',
  },
  "does not also report a misspelt required setting as missing": {
    text: file('      «pth» = "/a"'),
    summary: 'Unknown setting "pth"',
    detail: 'Did you mean "path"?',
  },
  "does not also report a misspelt address setting as missing": {
    text: 'circuit "web" {\n  hosts = { a = { «adress» = "10.0.0.1" } }\n}\n',
    summary: 'Unknown setting "adress"',
    detail: 'in a host. Did you mean "address"?',
  },
  "rejects an output without a value": {
    text: '«output "x"» {\n}\n',
    summary: 'Missing required argument "value" in "output"',
    detail: "value = …",
  },
  "rejects an unknown argument in a variable": {
    text: 'variable "x" {\n  «defualt» = 1\n}\n',
    summary: 'Unknown argument "defualt"',
    detail: 'Did you mean "default"?',
  },
};

testErrors("circuit errors", cases);

describe("several errors at once", () => {
  const summaries = (...texts: readonly string[]) =>
    compileFiles(
      texts.map((text, at) => new SourceFile(`${at}.circuit.hcl`, text)),
      { directory: ".", kinds: testKinds },
    ).diagnostics.map(({ summary }) => summary);

  it("reports undeclared names together with unrelated errors", () => {
    const text = inCircuit(
      '  step "a" {\n    file {\n      path = var.x\n      mod  = "1"\n    }\n  }\n  step "b" {\n  }',
    );
    expect(summaries(text)).toEqual([
      'Undeclared variable "x"',
      'Unknown setting "mod"',
      "Missing kind block in step",
    ]);
  });

  it("does not report names that an invalid block may declare", () => {
    const uses = inCircuit(
      `  ${validStep("a", "when = var.x && conn3x_file.web__b[host.name].path != null")}`,
    );
    expect(summaries(`varible "x" {\n}\n${uses}`)).toEqual(['Unknown block "varible"']);
    const text = `variable "x" {\n}\n${uses.replace(/\}\n$/, '  step "b" {\n    fil {\n    }\n  }\n}\n')}`;
    expect(summaries(text)).toEqual(['Unknown step kind "fil"']);
  });

  it("reports errors in other files when one file cannot be parsed", () => {
    const other = `circuit "two" {\n  hosts = { a = "b" }\n  depends_on = [circuit.three]\n  ${validStep("a", "when = var.y")}\n  nonsense = 1\n}\n`;
    expect(summaries('variable "y" {\n', other)).toEqual([
      expect.stringContaining("brace"),
      'Unknown argument "nonsense"',
    ]);
  });
});

describe("names with control characters", () => {
  it.each([
    ['circuit "a\\nb" {\n}\n', 'Invalid circuit name "a\\nb"'],
    ['circuit "a" {\n  hosts = { "x\\u001b[2J" = "h" }\n}\n', 'Invalid host name "x\\u001b[2J"'],
    ['circuit "a" {\n  hosts = { x = { address = "h", "po\\nrt" = 1 } }\n}\n', 'Unknown setting "po\\nrt"'],
    ['resource "conn3x_a\\nb" "x" {\n}\n', 'Unknown resource type "conn3x_a\\nb"'],
  ])("escapes the name in the error for %j", (text, summary) => {
    const { diagnostics } = diagnose(text);
    expect(diagnostics.map((diagnostic) => diagnostic.summary)).toEqual([summary]);
    expect(JSON.stringify(diagnostics.map(({ detail }) => detail))).not.toMatch(/\\[nu]/);
  });
});

describe("errors in one file", () => {
  it("reports only the syntax errors of a broken file", () => {
    const { diagnostics } = compileText('circuit "web" {\n  hosts = [\n  step "a" {\n  }\n}\n');
    expect(diagnostics.length).toBeGreaterThan(0);
    expect(diagnostics.map((diagnostic) => diagnostic.summary)).not.toContain("Missing kind block in step");
  });

  it("reports all errors in source order", () => {
    const { diagnostics } = compileText(inCircuit('  step "a" {\n  }\n  step "b" {\n    fiel {\n    }\n  }'));
    expect(diagnostics.map((diagnostic) => diagnostic.summary)).toEqual([
      "Missing kind block in step",
      'Unknown step kind "fiel"',
    ]);
  });
});
