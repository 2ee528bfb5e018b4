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
  "no hosts": {
    text: '«circuit "web"» {\n}\n',
    summary: 'Circuit "web" has no hosts',
    severity: "warning",
    detail: "hosts =",
  },
  "a circuit without a name": {
    text: "«circuit» {\n  hosts = {}\n}\n",
    summary: "Missing circuit name",
    detail: 'circuit "name" { … }',
  },
  "a circuit with two names": {
    text: 'circuit "a" «"b"» {\n  hosts = {}\n}\n',
    summary: "Too many labels on circuit block",
    detail: 'circuit "a" { … }',
  },
  "a double underscore in a circuit's name": {
    text: 'circuit «"we__b"» {\n  hosts = {}\n}\n',
    summary: 'Invalid circuit name "we__b"',
    detail: 'Use a single underscore: "we_b".',
  },
  "an underscore at the end of a circuit's name": {
    text: 'circuit «"web_"» {\n  hosts = {}\n}\n',
    summary: 'Invalid circuit name "web_"',
    detail: "cannot end with an underscore",
  },
  "a step's name that is no identifier": {
    text: inCircuit('  step «"1st"» {\n  }'),
    summary: 'Invalid step name "1st"',
    detail: "must start with a letter",
  },
  "two circuits of one name": {
    text: 'circuit "a" {\n  hosts = {}\n}\ncircuit «"a"» {\n  hosts = {}\n}\n',
    summary: 'Duplicate circuit "a"',
    detail: "main.circuit.hcl:1",
  },
  "two steps of one name": {
    text: inCircuit(`  ${validStep("a")}\n  ${validStep("a").replace('"a"', '«"a"»')}`),
    summary: 'Duplicate step "a"',
    detail: "main.circuit.hcl:3",
  },
  "two handlers of one name": {
    text: inCircuit(
      `  ${validStep("a", "notify = [handler.reload]")}\n  ${reload}\n  ${reload.replace('"reload"', '«"reload"»')}`,
    ),
    summary: 'Duplicate handler "reload"',
    detail: "main.circuit.hcl:9",
  },
  "an unknown block at the top": {
    text: '«circiut» "web" {\n}\n',
    summary: 'Unknown block "circiut"',
    detail: 'Did you mean "circuit"?',
  },
  "an argument at the top": {
    text: "«workers» = 4\n",
    summary: 'Unexpected top-level argument "workers"',
    detail: "locals",
  },
  "a data source that Conn3x does not have": {
    text: 'data «"conn3x_fact"» "a" {\n}\n',
    summary: 'Unknown data source type "conn3x_fact"',
    detail: "conn3x_facts",
  },
  "a check that asserts nothing": {
    text: '«check "a"» {\n}\n',
    summary: 'Missing assert block in check "a"',
    detail: "Add assert {",
  },
  "an unknown argument of a circuit": {
    text: inCircuit("  «depend_on» = []"),
    summary: 'Unknown argument "depend_on"',
    detail: 'Did you mean "depends_on"?',
  },
  "an unknown block of a circuit": {
    text: inCircuit('  «stpe» "a" {\n  }'),
    summary: 'Unknown block "stpe"',
    detail: 'Did you mean "step"?',
  },
  "hosts as a block": {
    text: 'circuit "web" {\n  hosts = {}\n  «hosts» {\n  }\n}\n',
    summary: '"hosts" must be an argument',
    detail: "hosts = ….",
  },
  "hosts from a variable that is a list": {
    text: 'circuit "web" {\n  hosts = «var.l»\n}\nvariable "l" {\n  type = list(string)\n}\n',
    summary: '"hosts" must be a map, not a list',
    detail: "must be a map keyed by host name",
  },
  "hosts from a variable that is a set": {
    text: 'circuit "web" {\n  hosts = «var.l»\n}\nvariable "l" {\n  type = set(string)\n}\n',
    summary: '"hosts" must be a map, not a set',
    detail: "must be a map keyed by host name",
  },
  "hosts from a variable with a list as its default": {
    text: 'circuit "web" {\n  hosts = «var.l»\n}\nvariable "l" {\n  default = ["10.0.0.1"]\n}\n',
    summary: '"hosts" must be a map, not a list',
    detail: "must be a map keyed by host name",
  },
  "hosts that are a set": {
    text: 'circuit "web" {\n  hosts = «toset(["10.0.0.1"])»\n}\n',
    summary: '"hosts" must be a map, not a set',
    detail: "must be a map keyed by host name",
  },
  "hosts that are null": {
    text: 'circuit "web" {\n  hosts = «null»\n}\n',
    summary: '"hosts" must be a map',
    detail: "maps host names to addresses",
  },
  "a host that is null": {
    text: 'circuit "web" {\n  hosts = { a = «null» }\n}\n',
    summary: "Invalid host",
    detail: "This host is null, but it must be an address",
  },
  "a host whose address is null": {
    text: 'circuit "web" {\n  hosts = { a = { address = «null» } }\n}\n',
    summary: "Invalid host address",
    detail: "The address of this host is null,",
  },
  "a host that is empty": {
    text: 'circuit "web" {\n  hosts = { a = «""» }\n}\n',
    summary: "Empty host address",
    detail: "Set a DNS name or an IP address",
  },
  "a host whose address is empty": {
    text: 'circuit "web" {\n  hosts = { a = { address = «""» } }\n}\n',
    summary: "Empty host address",
    detail: "Set a DNS name or an IP address",
  },
  "a step as an argument": {
    text: inCircuit("  «step» = {}"),
    summary: '"step" must be a block',
    detail: "step { … }",
  },
  "waiting for a connection, which this version does not have": {
    text: inCircuit("  ssh {\n    «connect_wait» = 3\n  }"),
    summary: 'Unsupported feature "connect_wait"',
    detail: "in ssh",
  },
  "a step without a kind": {
    text: inCircuit('  «step "a"» {\n  }'),
    summary: "Missing kind block in step",
    detail: "file { … }",
  },
  "a step with two kinds": {
    text: step('    file {\n      path = "/a"\n    }\n    «widget» {\n      name = "b"\n    }'),
    summary: "Multiple kind blocks in step",
    detail: 'already has a "file" block',
  },
  "an unknown kind of step": {
    text: step('    «fiel» {\n      path = "/a"\n    }'),
    summary: 'Unknown step kind "fiel"',
    detail: 'Did you mean "file"?',
  },
  "a kind with a label": {
    text: step('    file «"x"» {\n      path = "/a"\n    }'),
    summary: 'Unexpected label on "file" block',
    detail: "The name belongs on the enclosing step or handler",
  },
  "a kind as an argument": {
    text: step('    widget {\n      name = "a"\n    }\n    «file» = { path = "/a" }'),
    summary: 'Unknown argument "file"',
    detail: "file { … }",
  },
  "count in a step": {
    text: step('    «count» = 2\n    file {\n      path = "/a"\n    }'),
    summary: 'Unknown argument "count"',
    detail: "use for_each",
  },
  "a setting of the kind beside it": {
    text: step('    «mode» = "0644"\n    file {\n      path = "/a"\n    }'),
    summary: 'Unknown argument "mode"',
    detail: "move it into the kind block",
  },
  "an unknown kind of handler": {
    text: inCircuit(
      `  ${validStep("a", "notify = [handler.h]")}\n  handler "h" {\n    «servce» {\n    }\n  }`,
    ),
    summary: 'Unknown handler kind "servce"',
    detail: 'Did you mean "service"?',
  },
  "depends_on in a handler": {
    text: inCircuit(
      `  ${validStep("a", "notify = [handler.reload]")}\n  ${reload.replace("service {", "«depends_on» = []\n    service {")}`,
    ),
    summary: 'Unknown argument "depends_on"',
    detail: "runs after all steps",
  },
  "triggers in a handler": {
    text: inCircuit(
      `  ${validStep("a", "notify = [handler.reload]")}\n  ${reload.replace("name =", "«triggers» = []\n      name =")}`,
    ),
    summary: 'Misplaced setting "triggers"',
    detail: "triggered by the steps that notify it",
  },
  "an unknown setting": {
    text: file('      path = "/a"\n      «contnet» = "x"'),
    summary: 'Unknown setting "contnet"',
    detail: 'Did you mean "content"?',
  },
  "a setting that is computed": {
    text: file('      path = "/a"\n      «sha256» = "x"'),
    summary: '"sha256" cannot be set',
    detail: "Remove the argument",
  },
  "a missing required setting": {
    text: step("    «file» {\n    }"),
    summary: 'Missing required setting "path" in "file"',
    detail: "Absolute path.",
  },
  "two settings that exclude each other": {
    text: file('      path = "/a"\n      content = "x"\n      «content_base64» = "eA=="'),
    summary: 'Conflicting settings "content_base64" and "content"',
    detail: "only one",
  },
  "a login inside the kind": {
    text: file('      path = "/a"\n      «ssh» {\n      }'),
    summary: 'Misplaced setting "ssh"',
    detail: "Move them out of the kind block",
  },
  "a setting missing in a block of the kind": {
    text: step('    widget {\n      name = "a"\n      «limits» {\n      }\n    }'),
    summary: 'Missing required setting "soft" in "limits"',
    detail: "Soft limit.",
  },
  "a second block of the kind": {
    text: step(
      '    widget {\n      name = "a"\n      limits {\n        soft = "1"\n      }\n      «limits» {\n        soft = "2"\n      }\n    }',
    ),
    summary: 'Duplicate "limits" block',
    detail: "Merge the blocks",
  },
  "a block of the kind as an argument": {
    text: step('    widget {\n      name = "a"\n      «limits» = {}\n    }'),
    summary: '"limits" must be a block',
    detail: "limits { … }",
  },
  "on_remove where nothing can be removed": {
    text: step('    «on_remove» = "keep"\n    widget {\n      name = "a"\n    }'),
    summary: '"on_remove" is not supported for "widget"',
    detail: "Remove the argument",
  },
  "on_remove in both places": {
    text: step('    on_remove = "keep"\n    file {\n      path = "/a"\n      «on_remove» = "keep"\n    }'),
    summary: 'Duplicate setting "on_remove"',
    detail: "Remove it from the kind block",
  },
  "a list for for_each": {
    text: step('    for_each = «["a"]»\n    file {\n      path = "/a"\n    }'),
    summary: '"for_each" cannot be a list',
    detail: "toset(…)",
  },
  "a list by its type for for_each": {
    text: `${step('    for_each = «var.names»\n    file {\n      path = "/a"\n    }')}variable "names" {\n  type = list(string)\n}\n`,
    summary: '"for_each" cannot be a list',
    detail: "toset(…)",
  },
  "a list through a local value for for_each": {
    text: `${step('    for_each = «local.names»\n    file {\n      path = "/a"\n    }')}locals {\n  names = [for n in ["a"] : n]\n}\n`,
    summary: '"for_each" cannot be a list',
    detail: "toset(…)",
  },
  "a list of hosts": {
    text: 'circuit "web" {\n  hosts = «["10.0.0.1"]»\n}\n',
    summary: '"hosts" must be a map, not a list',
    detail: "must be a map keyed by host name",
  },
  "hosts that are one address": {
    text: 'circuit "web" {\n  hosts = «"10.0.0.1"»\n}\n',
    summary: '"hosts" must be a map',
    detail: "maps host names to addresses",
  },
  "each in for_each": {
    text: step('    for_each = toset([«each.key»])\n    file {\n      path = "/a"\n    }'),
    summary: '"each" cannot be used in for_each',
    detail: 'Use "host" to refer to the current host',
  },
  "notify that is no list": {
    text: inCircuit(`  ${validStep("a", "notify = «handler.reload»")}\n  ${reload}`),
    summary: '"notify" must be a list',
    detail: "notify = [handler.reload]",
  },
  "notify of something else": {
    text: inCircuit(
      `  ${validStep("a", "notify = [handler.reload, «var.x»]")}\n  ${reload}\n}\nvariable "x" {`,
    ),
    summary: 'Invalid handler reference in "notify"',
    detail: "handler.reload",
  },
  "an unknown handler": {
    text: inCircuit(`  ${validStep("a", "notify = [«handler.relaod»]")}\n  ${reload}`),
    summary: 'Unknown handler "relaod"',
    detail: 'Did you mean "reload"?',
  },
  "an unknown handler as a string": {
    text: inCircuit(`  ${validStep("a", 'notify = [«"x"»]')}`),
    summary: 'Unknown handler "x"',
    detail: "None are available.",
  },
  "a handler notified twice": {
    text: inCircuit(`  ${validStep("a", 'notify = [handler.reload, «"reload"»]')}\n  ${reload}`),
    summary: 'Duplicate notification of handler "reload"',
    detail: "runs once",
    severity: "warning",
  },
  "a handler that nothing notifies": {
    text: inCircuit(`  ${validStep("a")}\n  ${reload.replace('"reload"', '«"reload"»')}`),
    summary: 'Unused handler "reload"',
    detail: "The handler never runs, because no step or module notifies it. Add notify = [handler.reload]",
    severity: "warning",
  },
  "a handler used as a value": {
    text: file('      path = "/${«handler.reload».name}"'),
    summary: '"handler" cannot be used as a value',
    detail: "has no attributes",
  },
  "a circuit used as a value": {
    text: file('      path = "/${«circuit.web».name}"'),
    summary: '"circuit" cannot be used as a value',
    detail: "one of its resources",
  },
  "an unknown step": {
    text: inCircuit(
      `  ${validStep("config")}\n  step "b" {\n    file {\n      path = step.«cnofig».path\n    }\n  }`,
    ),
    summary: 'Unknown step "cnofig"',
    detail: 'Did you mean "config"?',
  },
  "a later step": {
    text: inCircuit(
      `  step "b" {\n    file {\n      path = step.«config».path\n    }\n  }\n  ${validStep("config")}`,
    ),
    summary: 'Reference to later step "config"',
    detail: 'Step "b" may refer to earlier steps only',
  },
  "the step itself": {
    text: file("      path = step.«a».path"),
    summary: 'Step "a" refers to itself',
    detail: "earlier steps only",
  },
  "step alone": {
    text: file("      path = keys(«step»)[0]"),
    summary: 'Incomplete reference to "step"',
    detail: "step.config",
  },
  "an unknown attribute of the host": {
    text: file("      path = host.«adress»"),
    summary: 'Unknown attribute "adress" of host',
    detail: 'Did you mean "address"?',
  },
  "a for variable that hides each": {
    text: file('      path = join("", [for each in ["a"] : «host».name])'),
    summary: '"host" cannot be used here',
    detail: 'uses "each", but an enclosing for expression',
  },
  "a host's name with a slash": {
    text: 'circuit "web" {\n  hosts = { «"a/b"» = "10.0.0.1" }\n}\n',
    summary: 'Invalid host name "a/b"',
    detail: "letters, digits, dots, underscores and dashes",
  },
  "a host listed twice": {
    text: 'circuit "web" {\n  hosts = { a = "10.0.0.1", «a» = "10.0.0.2" }\n}\n',
    summary: 'Duplicate host "a"',
    detail: "only once",
  },
  "a host without an address": {
    text: 'circuit "web" {\n  hosts = { a = «{ port = 22 }» }\n}\n',
    summary: "Missing host address",
    detail: 'address = "10.0.1.5"',
  },
  "a host that is a number": {
    text: 'circuit "web" {\n  hosts = { a = «22» }\n}\n',
    summary: "Invalid host",
    detail: "must be an address",
  },
  "an unknown setting of a host": {
    text: 'circuit "web" {\n  hosts = { a = { address = "10.0.0.1", «prot» = 22 } }\n}\n',
    summary: 'Unknown setting "prot"',
    detail: 'Did you mean "port"?',
  },
  "a step's name in hosts": {
    text: 'circuit "web" {\n  hosts = { a = "${«step».x.id}" }\n}\n',
    summary: '"step" cannot be used in hosts',
    detail: "available only in steps and handlers",
  },
  "an unknown login setting": {
    text: inCircuit('  ssh {\n    «usr» = "a"\n  }'),
    summary: 'Unknown argument "usr"',
    detail: 'Did you mean "user"?',
  },
  "an unknown login setting in an object": {
    text: inCircuit('  ssh = { «usr» = "a" }'),
    summary: 'Unknown setting "usr"',
    detail: 'Did you mean "user"?',
  },
  "an address for all hosts": {
    text: inCircuit('  ssh {\n    «address» = "a"\n  }'),
    summary: 'Unknown argument "address"',
    detail: `in the circuit's "hosts" argument`,
  },
  "ssh as a block and an argument": {
    text: inCircuit('  ssh = { user = "a" }\n  «ssh» {\n  }'),
    summary: 'Duplicate setting "ssh"',
    detail: "not both",
  },
  "two ssh blocks": {
    text: inCircuit("  ssh {\n  }\n  «ssh» {\n  }"),
    summary: 'Duplicate "ssh" block',
    detail: "Only one block of this type is allowed in a circuit",
  },
  "depends_on that is no list": {
    text: inCircuit("  depends_on = «circuit.web»"),
    summary: '"depends_on" must be a list',
    detail: "depends_on = [ … ]",
  },
  "depends_on of a string": {
    text: inCircuit('  depends_on = [«"circuit.web"»]'),
    summary: 'Invalid reference in "depends_on"',
    detail: "unquoted",
  },
  "depends_on of an unknown circuit": {
    text: `${inCircuit("  depends_on = [«circuit.bse»]")}circuit "base" {\n  hosts = {}\n}\n`,
    summary: 'Unknown circuit "bse"',
    detail: 'Did you mean "base"?',
  },
  "depends_on of a handler": {
    text: inCircuit(
      `  ${validStep("a", "notify = [«handler.reload»]\ndepends_on = [handler.reload]")}\n  ${reload}`,
    ),
    summary: 'Dependency cycle between "a" and handler "reload"',
    detail: "second handler",
  },
  "depends_on of a later step": {
    text: inCircuit(`  ${validStep("a", "depends_on = [«step.b»]")}\n  ${validStep("b")}`),
    summary: 'Invalid dependency on "step.b"',
    detail: "Only later steps",
  },
  "a circuit that waits for itself": {
    text: inCircuit("  depends_on = [«circuit.web»]"),
    summary: "Dependency cycle between circuits",
    detail: 'Circuit "web" cannot depend on itself',
  },
  "circuits that wait for each other": {
    text: 'circuit "a" {\n  hosts = {}\n  depends_on = [circuit.b]\n}\ncircuit "b" {\n  hosts = {}\n  depends_on = [«circuit.a»]\n}\n',
    summary: "Dependency cycle between circuits",
    detail: "a → b → a",
  },
  "a reference to a later step by its compiled name": {
    text: inCircuit(
      `  step "a" {\n    file {\n      path = «conn3x_file.web__b»[host.name].path\n    }\n  }\n  ${validStep("b")}`,
    ),
    summary: "Dependency cycle",
    detail: "conn3x_file.web__a depends on conn3x_file.web__b depends on conn3x_file.web__a",
  },
  "local values in a circle": {
    text: "locals {\n  a = «local.b»\n  b = local.a\n}\n",
    summary: "Dependency cycle",
    detail: "local.a depends on local.b depends on local.a",
  },
  "a local value with the name of the compiler's": {
    text: `${inCircuit("")}locals {\n  «conn3x_web_hosts» = {}\n}\n`,
    summary: 'Duplicate local value "conn3x_web_hosts"',
    detail: "main.circuit.hcl:2",
  },
  "a resource with the name of a step's": {
    text: `${inCircuit(`  ${validStep("a")}`)}«resource "conn3x_file" "web__a"» {\n  path = "/x"\n}\n`,
    summary: 'Duplicate resource "conn3x_file.web__a"',
    detail: "main.circuit.hcl:3",
  },
  "an unknown type of resource": {
    text: 'resource «"conn3x_fiel"» "a" {\n}\n',
    summary: 'Unknown resource type "conn3x_fiel"',
    detail: 'Did you mean "conn3x_file"?',
  },
  "a variable that is not declared": {
    text: `${file("      path = «var.paht»")}variable "path" {\n}\n`,
    summary: 'Undeclared variable "paht"',
    detail: 'Did you mean "path"?',
  },
  "a local value that is not declared, in the login of all steps": {
    text: inCircuit(`  ssh {\n    user = «local.user»\n  }\n  ${validStep("a")}\n  ${validStep("b")}`),
    summary: 'Undeclared local value "user"',
    detail: "None are available.",
  },
  "a resource that is not declared": {
    text: file('      path = «conn3x_file.web__b»["web1"].path'),
    summary: 'Undeclared conn3x_file "web__b"',
    detail: 'Did you mean "web__a"?',
  },
  "an attribute that the kind of an earlier step does not have": {
    text: inCircuit(
      `  ${validStep("a")}\n  step "b" {\n    file {\n      path = step.a.«revison»\n    }\n  }`,
    ),
    summary: 'Unknown attribute "revison" of conn3x_file.web__a',
    detail: 'Did you mean "revision"?',
  },
  "an attribute that an earlier step with keys does not have": {
    text: inCircuit(
      `  ${validStep("a", '    for_each = toset(["x"])')}\n  step "b" {\n    file {\n      path = step.a["x"].«pth»\n    }\n  }`,
    ),
    summary: 'Unknown attribute "pth" of conn3x_file.web__a',
    detail: 'Did you mean "path"?',
  },
  "a compiled name without a host": {
    text: `${inCircuit(`  ${validStep("a")}`)}output "x" {\n  value = «conn3x_file.web__a.path»\n}\n`,
    summary: "Missing instance key for conn3x_file.web__a",
    detail: "conn3x_file.web__a[host.name].path",
  },
  "a key where there is one instance": {
    text: 'resource "conn3x_file" "x" {\n  path = "/x"\n}\noutput "x" {\n  value = conn3x_file.x[«"a"»].path\n}\n',
    summary: "Unexpected instance key for conn3x_file.x",
    detail: "Remove the brackets",
  },
  "an unknown argument of lifecycle": {
    text: step('    lifecycle {\n      «ignore_change» = []\n    }\n    file {\n      path = "/a"\n    }'),
    summary: 'Unknown argument "ignore_change"',
    detail: 'Did you mean "ignore_changes"?',
  },
  "an unknown block of a resource's lifecycle": {
    text: 'resource "conn3x_file" "x" {\n  path = "/x"\n  lifecycle {\n    «precondtion» {\n    }\n  }\n}\n',
    summary: 'Unknown block "precondtion"',
    detail: 'Did you mean "precondition"?',
  },
  "a misspelt required setting, which is not missing as well": {
    text: file('      «pth» = "/a"'),
    summary: 'Unknown setting "pth"',
    detail: 'Did you mean "path"?',
  },
  "a misspelt address, which is not missing as well": {
    text: 'circuit "web" {\n  hosts = { a = { «adress» = "10.0.0.1" } }\n}\n',
    summary: 'Unknown setting "adress"',
    detail: 'in a host. Did you mean "address"?',
  },
  "an output without a value": {
    text: '«output "x"» {\n}\n',
    summary: 'Missing required argument "value" in "output"',
    detail: "value = …",
  },
  "an unknown argument of a variable": {
    text: 'variable "x" {\n  «defualt» = 1\n}\n',
    summary: 'Unknown argument "defualt"',
    detail: 'Did you mean "default"?',
  },
};

testErrors("errors of circuits", cases);

describe("several errors at once", () => {
  const summaries = (...texts: readonly string[]) =>
    compileFiles(
      texts.map((text, at) => new SourceFile(`${at}.circuit.hcl`, text)),
      { directory: ".", kinds: testKinds },
    ).diagnostics.map(({ summary }) => summary);

  it("names that are not declared are missed whatever else is wrong", () => {
    const text = inCircuit(
      '  step "a" {\n    file {\n      path = var.x\n      mod  = "1"\n    }\n  }\n  step "b" {\n  }',
    );
    expect(summaries(text)).toEqual([
      'Undeclared variable "x"',
      'Unknown setting "mod"',
      "Missing kind block in step",
    ]);
  });

  it("but not where what was not understood may declare them", () => {
    const uses = inCircuit(
      `  ${validStep("a", "when = var.x && conn3x_file.web__b[host.name].path != null")}`,
    );
    expect(summaries(`varible "x" {\n}\n${uses}`)).toEqual(['Unknown block "varible"']);
    const text = `variable "x" {\n}\n${uses.replace(/\}\n$/, '  step "b" {\n    fil {\n    }\n  }\n}\n')}`;
    expect(summaries(text)).toEqual(['Unknown step kind "fil"']);
  });

  it("a file that cannot be understood does not hide what is wrong in the others", () => {
    const other = `circuit "two" {\n  hosts = { a = "b" }\n  depends_on = [circuit.three]\n  ${validStep("a", "when = var.y")}\n  nonsense = 1\n}\n`;
    expect(summaries('variable "y" {\n', other)).toEqual([
      expect.stringContaining("brace"),
      'Unknown argument "nonsense"',
    ]);
  });
});

describe("names that are no line", () => {
  it.each([
    ['circuit "a\\nb" {\n}\n', 'Invalid circuit name "a\\nb"'],
    ['circuit "a" {\n  hosts = { "x\\u001b[2J" = "h" }\n}\n', 'Invalid host name "x\\u001b[2J"'],
    ['circuit "a" {\n  hosts = { x = { address = "h", "po\\nrt" = 1 } }\n}\n', 'Unknown setting "po\\nrt"'],
    ['resource "conn3x_a\\nb" "x" {\n}\n', 'Unknown resource type "conn3x_a\\nb"'],
  ])("%j", (text, summary) => {
    const { diagnostics } = diagnose(text);
    expect(diagnostics.map((diagnostic) => diagnostic.summary)).toEqual([summary]);
    expect(JSON.stringify(diagnostics.map(({ detail }) => detail))).not.toMatch(/\\[nu]/);
  });
});

describe("errors of a file", () => {
  it("reports only the syntax errors of a broken file", () => {
    const { diagnostics } = compileText('circuit "web" {\n  hosts = [\n  step "a" {\n  }\n}\n');
    expect(diagnostics.length).toBeGreaterThan(0);
    expect(diagnostics.map((diagnostic) => diagnostic.summary)).not.toContain("Missing kind block in step");
  });

  it("reports all errors of a file, in its order", () => {
    const { diagnostics } = compileText(inCircuit('  step "a" {\n  }\n  step "b" {\n    fiel {\n    }\n  }'));
    expect(diagnostics.map((diagnostic) => diagnostic.summary)).toEqual([
      "Missing kind block in step",
      'Unknown step kind "fiel"',
    ]);
  });
});
