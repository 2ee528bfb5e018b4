/**
 * Tests the value checks of `conn3x validate`. It checks every known value and reports each problem once, at its source
 * location.
 */
import { describe, expect, it } from "vitest";
import { compileFiles } from "../../../src/compiler/testing/compile-files.ts";
import { createProvider } from "../../../src/core/create-provider.ts";
import type { Diagnostic } from "../../../src/diagnostics/diagnostic.ts";
import { SourceFile } from "../../../src/diagnostics/source.ts";
import type { VariableInput } from "../../../src/engine/evaluate/variables/input-value.ts";
import { validateConfiguration } from "../../../src/engine/inspect/validate.ts";
import { createSessionPool } from "../../../src/host/ssh/session-pool.ts";
import { kinds } from "../../../src/resources/index.ts";

interface ValidationResult {
  readonly text: readonly Diagnostic[];
  readonly values: readonly Diagnostic[];
}

function validate(text: string, inputs: Readonly<Record<string, string>> = {}): ValidationResult {
  const configuration = compileFiles([new SourceFile("main.circuit.hcl", text)], { directory: ".", kinds });
  const variables = Object.entries(inputs).map(
    ([name, value]): VariableInput => ({ name, text: value, form: "expression", source: "-var-file" }),
  );
  const provider = createProvider({ sessions: createSessionPool() });
  return {
    text: configuration.diagnostics,
    values: validateConfiguration({ configuration, provider, variables }),
  };
}

/** Formats each diagnostic as `SUMMARY | DETAIL | HOST | UNDERLINED SOURCE`, omitting missing parts. */
const formatDiagnostics = (found: readonly Diagnostic[]): readonly string[] =>
  found.map(({ summary, detail, host, range }) =>
    [summary, detail, host, range?.file.text.slice(range.start, range.end)]
      .filter((part) => part !== undefined)
      .join(" | "),
  );

const step = 'step "a" {\n    file {\n      path    = "/a"\n      content = "x"\n    }\n  }';
const circuit = (hosts: string, more = "") => `circuit "web" {\n  hosts = ${hosts}\n${more}\n  ${step}\n}\n`;

const unknownPort =
  'Unknown setting "prt" | This setting is not supported in a host. Did you mean "port"? | web1 | ';

it.each([
  ['ssh = { address = "a", hostkey = "k" }', /^Unknown setting "hostkey".*"host_key".* hostkey$/],
  ['ssh = merge(local.ssh, { hostkey = "k" })', /^Unknown setting "hostkey".*"host_key"/],
  ["ssh = merge(local.ssh, { bastion = [merge(local.ssh, { prt = 1 })] })", /^Unknown setting "prt"/],
  ["ssh = merge(local.ssh, { port = 0 })", /65535.* 0$/],
  ["ssh = merge(local.ssh, { password = var.e.address })", /"password" is stored in the state/],
  ["ssh = merge(local.ssh, { bastion = [var.e] })", /"bastion" is stored in the state/],
  ["ssh = var.e", /"ssh" is stored in the state/],
  ['ssh { address = "a" }', /^"ssh" must be an argument/],
])("rejects %s in a resource", (login, error) => {
  const shared = 'locals {\nssh = { address = "a" }\n}\nvariable "e" {\nephemeral = true\n}\n';
  const resource = `resource "conn3x_directory" "a" {\npath = "/a"\n${login}\n}\n`;
  const { text, values } = validate(shared + resource, { e: '{ address = "a" }' });
  expect(formatDiagnostics([...text, ...values])).toEqual([expect.stringMatching(error)]);
});

describe("a misspelt host setting", () => {
  it.each([
    [
      "is reported in a variable's default",
      'variable "fleet" {\n  default = { web1 = { address = "a", prt = 1 } }\n}\n',
      "var.fleet",
      "var.fleet",
    ],
    [
      "is reported at its position in a local value",
      'locals {\n  fleet = { web1 = { address = "a", prt = 1 } }\n}\n',
      "local.fleet",
      "prt",
    ],
    [
      "is reported in an argument of merge()",
      'locals {\n  a = { web1 = { address = "a", prt = 1 } }\n}\n',
      'merge({ web2 = "b" }, local.a)',
      "prt",
    ],
    [
      "is reported in the result of a for expression",
      'locals {\n  a = { web1 = "a" }\n}\n',
      "{ for k, v in local.a : k => merge({ address = v }, { prt = 1 }) }",
      undefined,
    ],
    [
      "is reported if a variable's type declares it",
      'variable "fleet" {\n  type    = map(object({ address = string, prt = optional(number) }))\n  default = { web1 = { address = "a", prt = 1 } }\n}\n',
      "var.fleet",
      "var.fleet",
    ],
  ])("%s", (_, before, hosts, place) => {
    const { text, values } = validate(before + circuit(hosts));
    expect(text).toEqual([]);
    expect(formatDiagnostics(values)).toEqual([unknownPort + (place ?? hosts)]);
  });

  it("is reported in an input value even if the variable's type discards it", () => {
    const text = `variable "fleet" {\n  type = map(object({ address = string, port = optional(number) }))\n}\n${circuit("var.fleet")}`;
    const found = validate(text, {
      fleet:
        '{ web1 = { address = "a", prt = 1 }, web2 = { address = "b", user = "x" }, web3 = { address = "c", rack = 7 } }',
    });
    expect(formatDiagnostics(found.values)).toEqual([
      'Unknown setting "prt" | Hosts have no setting with this name. The value is discarded because the host is defined in a variable whose type does not declare this attribute. Did you mean "port"? | web1 | var.fleet',
      'Host setting "user" dropped by type conversion | The host is defined in a variable whose type does not declare this attribute, so the value is discarded. Add user = optional(…) to the variable\'s type. | web2 | var.fleet',
    ]);
  });

  it("is not reported for unknown values", () => {
    const text = `variable "fleet" {\n}\nresource "aws_instance" "m" {\n}\n`;
    expect(validate(text + circuit("var.fleet")).values).toEqual([]);
    expect(
      validate(text + circuit("{ web1 = aws_instance.m.tags, web2 = { address = aws_instance.m.ip } }"))
        .values,
    ).toEqual([]);
  });
});

describe("invalid host values", () => {
  const ofShells = "must not contain quotes, brackets or other shell metacharacters.";

  it("are reported with the host's name at the setting that defines them", () => {
    const hosts =
      '{ a = { address = "x", port = 0 }, b = { address = "y", become = "maybe" }, c = { address = "u@z", connect_timeout = -3 }, d = "h:22", e = "a$(id)", f = { address = "x", user = "a;id" } }';
    const { text, values } = validate(circuit(hosts, "  ssh {\n    keepalive = -1\n  }"));
    expect(text).toEqual([]);
    expect(formatDiagnostics(values)).toEqual([
      "Invalid value | port must be a whole number from 1 to 65535, not 0. | a | 0",
      'Incorrect value type for "become" | Inappropriate value for "become": a bool is required. | b | "maybe"',
      'Invalid value | address must not include a user name. Use the user setting instead, and set address to "z". | c | "u@z"',
      "Invalid value | connect_timeout must be a non-negative number of seconds. | c | -3",
      'Invalid value | address must not include a port. Use the port setting instead: port = 22 and address = "h". | d | "h:22"',
      `Invalid value | address ${ofShells} | e | "a$(id)"`,
      `Invalid value | user ${ofShells} | f | "a;id"`,
      "Invalid value | ssh.keepalive must be a non-negative number of seconds.\n\nThe same problem occurs on 5 other hosts: b, c, d, e, f. | a | -1",
    ]);
  });

  it("are reported in the ssh block if a host inherits them from there", () => {
    const hosts = '{ a = { address = "x", port = 22 }, b = "y" }';
    expect(
      formatDiagnostics(validate(circuit(hosts, '  ssh {\n    user = "u"\n    port = 0\n  }')).values),
    ).toEqual(["Invalid value | ssh.port must be a whole number from 1 to 65535, not 0. | b | 0"]);
  });

  it("are reported in bastions", () => {
    const hosts =
      '{ for n in ["a"] : n => { address = "x", bastion = [merge({ address = "y", port = 0, usr = "z" }, {})] } }';
    expect(
      formatDiagnostics(validate(circuit(hosts)).values).map((line) => line.split(" | ").slice(0, 3)),
    ).toEqual([
      ["Invalid value", "bastion[0].port must be a whole number from 1 to 65535, not 0.", "a"],
      ['Unknown setting "usr"', 'This setting is not supported in a bastion. Did you mean "user"?', "a"],
    ]);
  });

  it("are reported separately for hosts with the same name in two circuits", () => {
    const one = circuit('{ a = { address = "x", port = 0 } }');
    const two = one.replace('"web"', '"two"');
    expect(validate(one + two).values).toHaveLength(2);
  });

  it("are not shown if they are sensitive", () => {
    const text = `variable "port" {\n  sensitive = true\n  default   = 99999\n}\n${circuit('{ a = { address = "x", port = var.port } }')}`;
    const found = formatDiagnostics(validate(text).values);
    expect(found).toEqual(["Invalid value | port must be a whole number from 1 to 65535. | a | var.port"]);
  });

  it.each([
    ['{ for n in ["a b"] : n => "x" }', 'Invalid host name "a b"'],
    ['merge({ "a\\nb" = "x" }, {})', 'Invalid host name "a\\nb"'],
    ['{ for n in ["a"] : n => 5 }', "Invalid host"],
    ['{ for n in ["a"] : n => null }', "Invalid host"],
    ['{ for n in ["a"] : n => merge({ port = 1 }, {}) }', "Missing host address"],
    ['{ for n in ["a"] : n => merge({ address = "" }, {}) }', "Empty host address"],
    ['{ for n in ["a"] : n => merge({ address = [] }, {}) }', "Invalid host address"],
    ['{ for n in ["a"] : n => merge({ address = null }, {}) }', "Missing host address"],
    ['{ for n in ["a"] : n => merge({ address = "x", bastion = [{}] }, {}) }', "Missing bastion address"],
    ['{ for n in ["a"] : n => merge({ address = "x", bastion = 5 }, {}) }', "Invalid bastion list"],
    [
      '{ for n in ["a"] : n => merge({ address = "x", proxy_command = "y", proxy_jump = "z" }, {}) }',
      'Conflicting settings "proxy_command" and "proxy_jump"',
    ],
  ])("%s: %s", (hosts, summary) => {
    const { text, values } = validate(circuit(hosts));
    expect([...text, ...values].map((problem) => problem.summary)).toEqual([summary]);
  });
});

describe("unknown values", () => {
  const others =
    'resource "terraform_data" "d" {\n}\ndata "aws_ami" "x" {\n}\nmodule "net" {\n  source = "example/net/aws"\n}\n';

  it("do not prevent known values from being checked", () => {
    const text = `${others}locals {\n  ip = data.aws_ami.x.id\n}\ncircuit "web" {
  hosts = { a = terraform_data.d.output, b = { address = local.ip, port = 0 }, c = module.net.ip }
  step "a" {
    file {
      path    = "relative"
      content = "\${data.aws_ami.x.id} \${module.net["a"].x} \${terraform_data.d.output[0]}"
      mode    = "9"
    }
  }
}\n`;
    const { text: ofText, values } = validate(text);
    expect(ofText).toEqual([]);
    expect(formatDiagnostics(values).map((line) => line.split("\n")[0])).toEqual([
      "Invalid value | port must be a whole number from 1 to 65535, not 0. | b | 0",
      'Invalid value | path must be an absolute path, but "relative" does not start with "/".',
      'Invalid value | mode must be octal permission bits such as "0644", not "9".',
    ]);
  });

  it("a step is checked once if the hosts are entirely unknown", () => {
    const text = `${others}${circuit("{ for k, v in terraform_data.d.output : k => v }").replace('"/a"', '"a"')}`;
    expect(formatDiagnostics(validate(text).values)).toEqual([
      'Invalid value | path must be an absolute path, but "a" does not start with "/". | "a"',
    ]);
  });

  it("a step is checked even if its circuit has no hosts", () => {
    expect(validate(circuit("{}").replace('"/a"', '"a"')).values).toHaveLength(1);
  });
});

describe("run_on from a variable that may be null", () => {
  const onOther = (value: string) =>
    `variable "other" {\n  default = ${value}\n}\n${circuit('{ a = { address = "x" }, b = "y" }').replace("file {", "file {\n      on_remove = null").replace('step "a" {', 'step "a" {\n    run_on = var.other')}`;

  it.each(["null", '"b"', '{ address = "z" }'])("accepts run_on = %s", (value) => {
    expect(formatDiagnostics(validate(onOther(value)).values)).toEqual([]);
  });

  it("rejects an unknown host name", () => {
    expect(validate(onOther('"c"')).values).toHaveLength(1);
  });
});

describe("a configuration with compile errors", () => {
  it("still has its unaffected values checked", () => {
    const text = `circuit "web" {
  hosts = { a = { address = "x", port = 0, usr = "y" } }
  step "a" {
    file {
      path    = "a"
      contnt  = "x"
      mode    = var.missing
    }
    notify = [handler.nope]
  }
  step "b" {
    fil {
      path = "b"
    }
  }
  step "c" {
    file {
      content = step.b.content
      mode    = "9"
    }
  }
}
circuit "none" {
  ${step.replace('"/a"', '"none"')}
}
`;
    const found = validate(text);
    expect(found.text.map(({ summary }) => summary)).toEqual([
      'Unknown setting "usr"',
      'Unknown setting "contnt"',
      'Undeclared variable "missing"',
      'Unknown handler "nope"',
      'Unknown step kind "fil"',
      'Missing required setting "path" in "file"',
      'Circuit "none" has no hosts',
    ]);
    expect(formatDiagnostics(found.values).map((line) => line.split(" | ")[1])).toEqual([
      "port must be a whole number from 1 to 65535, not 0.",
      'path must be an absolute path, but "a" does not start with "/".',
      'mode must be octal permission bits such as "0644", not "9".',
      'path must be an absolute path, but "none" does not start with "/".',
    ]);
  });

  it("is validated without looping if local values form a cycle", () => {
    const text = `locals {\n  a = local.b\n  b = local.a\n}\n${circuit('{ x = "y" }').replace('"x"\n', "local.a\n").replace('"/a"', '"a"')}`;
    const found = validate(text);
    expect(found.text.map(({ summary }) => summary)).toEqual(["Dependency cycle"]);
    expect(found.values).toHaveLength(1);
  });
});

describe("rollout, retries and ignore_errors settings", () => {
  const settings = (values: string) => `${values}
circuit "web" {
  hosts = { web1 = "a" }
  rollout {
    batch        = var.batch
    max_failures = var.failures
    pause        = var.pause
  }
  step "a" {
    directory {
      path = "/a"
    }
    ignore_errors = var.ignored
    retries {
      attempts = var.attempts
      interval = var.interval
    }
  }
}
`;
  const names = ["batch", "failures", "pause", "ignored", "attempts", "interval"];
  const variables = (defaults: readonly string[]) =>
    names.map((name, at) => `variable "${name}" {\n${defaults[at] ?? ""}\n}\n`).join("");

  it("are checked if they come from variables", () => {
    const wrong = ['"x"', "-1", '"3 days"', '"maybe"', "0", "[]"].map((value) => `  default = ${value}`);
    const { text, values } = validate(settings(variables(wrong)));
    expect(text).toEqual([]);
    const hosts = 'The value must be a number of hosts, or a percentage such as "25%".';
    expect(formatDiagnostics(values)).toEqual([
      `Invalid rollout setting | ${hosts} | var.batch`,
      `Invalid rollout setting | ${hosts} | var.failures`,
      'Invalid duration | The value must be a duration such as "500ms", "30s", "5m" or "1h". | var.pause',
      'Invalid number of attempts | The setting "attempts" must be a whole number of at least 1. | var.attempts',
      'Invalid duration | The value must be a duration such as "500ms", "30s", "5m" or "1h". | var.interval',
      'Invalid value for "ignore_errors" | The setting "ignore_errors" must be true or false, and its value must be known by the time the step runs. | var.ignored',
    ]);
  });

  it("are accepted if their values are unknown", () => {
    expect(validate(settings(variables([])))).toEqual({ text: [], values: [] });
  });
});

describe("invalid provider settings", () => {
  it("are reported at their source location", () => {
    const text = `provider "conn3x" {
  ssh {
    port = 99999
    bastion {
      address = "a"
    }
    bastion {
      address = "b"
      port    = 0
    }
  }
}
`;
    expect(formatDiagnostics(validate(text).values)).toEqual([
      "Invalid value | ssh.port must be a whole number from 1 to 65535, not 99999. | 99999",
      "Invalid value | ssh.bastion[1].port must be a whole number from 1 to 65535, not 0. | 0",
    ]);
  });
});

describe("steps that manage the same object", () => {
  const file = (name: string, content: string, more = "") =>
    `  step "${name}" {\n    file {\n      path    = "/a"\n      content = ${content}\n    }\n${more}  }\n`;
  const circuits = (first: string, second: string, hosts = '{ db1 = "10.0.0.1" }') =>
    `variable "v" {\n  type = string\n}\ncircuit "web" {\n  hosts = { web1 = "10.0.0.1" }\n${first}}\ncircuit "db" {\n  hosts = ${hosts}\n${second}}\n`;

  it("conflict if their settings differ, within a circuit or across circuits", () => {
    // The variable takes 3 lines, and a circuit with one step takes 10.
    const detail = (first: string, second: string, line: number) =>
      `${first} (main.circuit.hcl:6) and ${second} (main.circuit.hcl:${line}) require different values for "content" of /a. The host cannot satisfy both steps. Make their settings agree, or manage the object in only one step.`;
    const beside = circuits(file("a", '"x"') + file("b", '"y"'), "", "{}");
    expect(formatDiagnostics(validate(beside).values)).toEqual([
      expect.stringContaining(detail("web / a on web1", "web / b on web1", 12)),
    ]);
    const apart = circuits(file("a", '"x"'), file("b", '"y"'));
    expect(formatDiagnostics(validate(apart).values)).toEqual([
      expect.stringContaining(detail("web / a on web1", "db / b on db1", 15)),
    ]);
  });

  it.each([
    ["their settings agree", file("a", '"x"'), file("b", '"x"'), undefined],
    ["their hosts differ", file("a", '"x"'), file("b", '"y"'), '{ db1 = "10.0.0.2" }'],
    ["their hosts are unknown", file("a", '"x"'), file("b", '"y"'), "{ db1 = var.v }"],
    [
      "one of them may be skipped",
      file("a", '"x"'),
      file("b", '"y"', '    when = var.v == "x"\n'),
      undefined,
    ],
    ["a value is unknown", file("a", '"x"'), file("b", "var.v"), undefined],
  ])("do not conflict if %s", (_, first, second, hosts) => {
    expect(validate(circuits(first, second, hosts)).values).toEqual([]);
  });
});

describe("steps that manage the same path", () => {
  const circuit = (...steps: string[]) =>
    `circuit "web" {\n  hosts = { web1 = "10.0.0.1" }\n${steps.map((body, i) => `step "s${i}" {\n${body}\n}\n`).join("")}}\n`;
  const file = 'file {\n path = "/srv/x"\n content = ""\n}';
  const link = 'link {\n path = "/srv/x"\n target = "/srv/y"\n}';

  it.each([
    ["a file", "a directory", file, 'directory {\n path = "/srv/x"\n}'],
    ["a directory", "a file", 'directory {\n path = "/srv/x"\n}', 'line {\n path = "/srv/x"\n line = "x"\n}'],
    ["a file", "a link", file, link],
  ])("conflict if one requires %s and the other requires %s", (one, other, first, second) => {
    expect(formatDiagnostics(validate(circuit(first, second)).values)).toEqual([
      expect.stringMatching(
        new RegExp(
          `^Steps contradict each other \\| On 10.0.0.1, web / s0 on web1 \\(main.circuit.hcl:\\d+\\) requires /srv/x to be ${one}, but web / s1 on web1 \\(main.circuit.hcl:\\d+\\) requires it to be ${other}\\.`,
        ),
      ),
    ]);
  });

  it("do not conflict if a file follows an earlier link, or if both edit lines of one file", () => {
    const through = file.replace(/\}$/, " follow = true\n}");
    expect(validate(circuit(link, through)).values).toEqual([]);
    const line = (text: string) => `line {\n path = "/srv/x"\n line = "${text}"\n}`;
    expect(validate(circuit(line("x"), line("y"))).values).toEqual([]);
  });

  it("conflict if one writes the whole file after the other has changed a line in it", () => {
    const line = 'line {\n path = "/srv//x"\n line = "not in it"\n}';
    expect(validate(circuit(line, file)).values).toMatchObject([
      { detail: expect.stringContaining("writes the entire content of /srv/x") },
    ]);
    expect(validate(circuit(file, line)).values).toEqual([]);
  });
});

describe("long chains of local values", () => {
  const chain = (name: string, first: string) =>
    Array.from({ length: 12_000 }, (_, at) =>
      at === 0 ? `  ${name}0 = ${first}` : `  ${name}${at} = local.${name}${at - 1}`,
    ).join("\n");

  it("are evaluated in hosts, logins, steps and outputs", () => {
    const text = `locals {\n${chain("h", '{ web1 = "a" }')}\n${chain("k", 'toset(["x"])')}\n${chain("t", '"x"')}\n}
circuit "web" {
  hosts = local.h11999
  ssh {
    user     = local.t11999
    password = local.t11999
  }
  step "a" {
    for_each = local.k11999
    file {
      path    = "/a/\${each.key}"
      content = local.t11999
    }
  }
}
output "last" {
  value = local.t11999
  precondition {
    condition     = local.t11999 == "x"
    error_message = "It is lost."
  }
}
`;
    expect(validate(text)).toEqual({ text: [], values: [] });
  }, 120_000);

  it("are evaluated without exponential cost if each refers to the previous one twice", () => {
    const twice = Array.from({ length: 60 }, (_, at) =>
      at === 0
        ? "  h0 = { web1 = conn3x_directory.d.path }\n  s0 = conn3x_directory.d.path"
        : `  h${at} = true ? local.h${at - 1} : local.h${at - 1}\n  s${at} = local.s${at - 1} == local.s${at - 1} ? "a" : "b"`,
    ).join("\n");
    const text = `locals {\n${twice}\n}\nresource "conn3x_directory" "d" {\n  path = "/d"\n}\n${circuit("local.h59")}output "o" {\n  value = local.s59\n}\n`;
    expect(validate(text)).toEqual({ text: [], values: [] });
  }, 120_000);
});

describe("unreferenced blocks", () => {
  it("unused local values are checked", () => {
    const text = `locals {\n  a = upper(1, 2)\n  b = step.x.path\n}\n${circuit('{ web1 = "a" }')}`;
    const found = validate(text);
    expect(formatDiagnostics([...found.values, ...found.text])).toEqual([
      'Too many function arguments | Function "upper" expects only 1 argument(s). | 2',
      '"step" cannot be used outside a circuit | The "step" object is available only in the steps and handlers of a circuit. | step',
    ]);
  });

  it("import blocks are checked once their ID is known", () => {
    const block = (to: string) => `import {\n  to = ${to}\n  id = var.id\n}\n`;
    const declared = 'variable "id" {\n}\nresource "conn3x_directory" "d" {\n  path = "/d"\n}\n';
    const text = declared + block("conn3x_directory.d") + block("conn3x_directory.e");
    expect(validate(text).values).toEqual([]);
    expect(formatDiagnostics(validate(text, { id: '"ssh://a/d"' }).values)).toEqual([
      "Import target is not in the configuration | conn3x_directory.e is not in the configuration. Add the resource or step before you import it, because its settings define the desired state of the imported object. | import",
    ]);
  });
});

describe("variable validation", () => {
  it("allows references to local values", () => {
    const text = `variable "x" {
  default = "b"
  validation {
    condition     = var.x == local.right
    error_message = "It must be \${local.right}."
  }
}
locals {
  right = "a"
}
`;
    expect(formatDiagnostics(validate(text).values)).toEqual([
      'Validation failed for variable "x" | It must be a. | var.x == local.right',
    ]);
    expect(validate(text, { x: '"a"' }).values).toEqual([]);
  });

  it("reports a default of the wrong type at the default", () => {
    const text = 'variable "x" {\n  type    = number\n  default = "many"\n}\n';
    expect(formatDiagnostics(validate(text).values)).toEqual([
      'Invalid value for variable "x" | The value from its default is not valid: a number is required. | "many"',
    ]);
  });
});

describe("reports invalid bastion and jump host settings at their source location", () => {
  const reached = (ssh: string, hosts = '{ web1 = "a" }') => circuit(hosts, `  ssh {\n    ${ssh}\n  }`);
  const badPort = "must be a whole number from 1 to 65535, not 99999.";

  it.each([
    [
      "a bastion",
      reached(
        'bastion {\n      address = "g"\n    }\n    bastion {\n      address = "h"\n      port = 99999\n    }',
      ),
      `bastion[1].port ${badPort}`,
      "99999",
    ],
    [
      "a bastion's address",
      reached('bastion {\n      address = "g h"\n    }'),
      "bastion[0].address must not contain whitespace or control characters.",
      '"g h"',
    ],
    [
      "a bastion's user",
      reached('bastion {\n      address = "g"\n      user    = "$(id)"\n    }'),
      "bastion[0].user must not contain quotes, brackets or other shell metacharacters.",
      '"$(id)"',
    ],
    ["a user", reached('user = "-oProxyCommand=id"'), 'user must not start with "-".', '"-oProxyCommand=id"'],
    [
      "a jump host's user",
      reached('proxy_jump = "g,`id`@h"'),
      "proxy_jump has an invalid user name, which must not contain quotes, brackets or other shell metacharacters.",
      '"g,`id`@h"',
    ],
    [
      "a jump host's name",
      reached('proxy_jump = "g,h;id"'),
      "proxy_jump has an invalid host name, which must not contain quotes, brackets or other shell metacharacters.",
      '"g,h;id"',
    ],
    [
      "a jump host",
      reached('proxy_jump = "u@g,h i"'),
      'proxy_jump must be a comma-separated list of [user@]host[:port] entries, or "none", but it contains "h i".',
      '"u@g,h i"',
    ],
    [
      "a jump host's port",
      reached('proxy_jump = "g:99999"'),
      "proxy_jump must use ports from 1 to 65535, not 99999.",
      '"g:99999"',
    ],
    [
      "a bastion when another host overrides the route",
      reached(
        'bastion {\n      address = "g"\n      port = 99999\n    }',
        '{ web1 = { address = "a", proxy_jump = "x" }, web2 = "b" }',
      ),
      `bastion[0].port ${badPort}`,
      "99999",
    ],
    [
      "a jump host when another host overrides the route",
      reached(
        'proxy_jump = "g:0"',
        '{ web1 = { address = "a", bastion = [{ address = "x" }] }, web2 = "b" }',
      ),
      "proxy_jump must use ports from 1 to 65535, not 0.",
      '"g:0"',
    ],
  ])("%s", (_, text, detail, underlined) => {
    const { text: ofText, values } = validate(text);
    expect(ofText).toEqual([]);
    expect(values).toHaveLength(1);
    expect(formatDiagnostics(values)[0]).toContain(`Invalid value | ssh.${detail}`);
    expect(formatDiagnostics(values)[0]?.endsWith(` | ${underlined}`)).toBe(true);
  });

  it.each(["none", "u@g", "g:22,[fe80::1]:2222", "ssh://u@g:2/", "u@[::1], h"])(
    "accepts proxy_jump = %s",
    (way) => {
      expect(validate(reached(`proxy_jump = "${way}"`)).values).toEqual([]);
    },
  );
});

it("allows a reference to a run_once step in a circuit without hosts", () => {
  const text = circuit(
    "{}",
    '  step "once" {\n    run_once = true\n    command {\n      run = "x"\n    }\n  }\n  step "b" {\n    file {\n      path    = "/b"\n      content = step.once.stdout\n    }\n  }',
  );
  expect(validate(text)).toEqual({ text: [], values: [] });
});

it.each([
  ["an undeclared resource type", 'locals {\n  x = conn3x_fil.web__a["web1"].path\n}\n'],
  [
    "an entirely sensitive hosts value",
    `variable "h" {\n  default   = { a = "1" }\n  sensitive = true\n}\n${circuit("var.h")}`,
  ],
])("reports no follow-up error after a compile error: %s", (_, text) => {
  expect(validate(text).values).toEqual([]);
});

it("reports a run_on expression that fails to evaluate at its source location", () => {
  const text = circuit(
    '{ web1 = "a" }',
    '  step "b" {\n    run_on = host.vars.lb\n    command {\n      run = "x"\n    }\n  }',
  );
  expect(formatDiagnostics(validate(text).values)).toEqual([
    expect.stringMatching(/^Missing host variable "lb" \| .* Set it in the "vars" of the host, .* \| lb$/),
  ]);
});

it("does not mistake a kind's setting in a step for another kind", () => {
  const text = circuit('{ web1 = "a" }', 'step "b" {\nuser = "app"\ncommand {\nrun = "x"\n}\n}');
  expect(validate(text).text).toMatchObject([
    { detail: expect.stringContaining('into the "command" block') },
  ]);
});

it.each([
  ['package {\nname = ["a", "b"]\n}', 'Use "names" for this value.'],
  ['package {\nnames = "a"\n}', 'Use "name" for this value.'],
  ['user {\nname = "a"\ngroup = ["a", "b"]\n}', 'Use "groups" for this value.'],
  ['command {\nrun = ["ls", "-l"]\n}', 'Use "argv" for this value.'],
  ['service {\nname = ["a", "b"]\nrunning = true\n}', "use for_each"],
  ['file {\npath = "/b"\ncontent = host.vars["prot"]\n}', 'no variable "prot". Did you mean "port"?'],
])("gives a next step for %j", (kind, advice) => {
  const text = circuit('{ web1 = { address = "a", vars = { port = 1 } } }', `step "b" {\n${kind}\n}`);
  expect(formatDiagnostics(validate(text).values)).toEqual([expect.stringContaining(advice)]);
});

describe("run_on from a variable", () => {
  const text = `variable "where" {
}
circuit "web" {
  hosts = { web1 = "a", web2 = { address = "b" } }
  step "a" {
    directory {
      path = "/a"
    }
    run_on = var.where
    retries {
      attempts = host.vars == null ? 2 : 3
    }
  }
}
`;
  it("must be a host name, an object with an address, or null", () => {
    expect(validate(text).values).toEqual([]);
    for (const right of ['"web2"', '{ address = "c" }', "null"])
      expect(validate(text, { where: right }).values).toEqual([]);
    expect(formatDiagnostics(validate(text, { where: '"web3"' }).values)).toEqual([
      'Unknown host "web3" | Circuit "web" has no host with this name. Did you mean "web1"? To run on a host outside the circuit, use an object such as { address = "192.0.2.9" }. | var.where',
    ]);
  });
});

it("checks the lifecycle block even if there are compile errors", () => {
  const text = circuit(
    '{ web1 = "a" }',
    '  step "b" {\n    directory {\n      path = "/b"\n    }\n    lifecycle {\n      prevent_destroy      = 3\n      replace_triggered_by = [host.name, step.nope]\n    }\n  }',
  );
  expect(formatDiagnostics(validate(text).values)).toEqual([
    'Literal value required for "prevent_destroy" | The value must be the literal true or false. References and other expressions are not allowed here. | 3',
    'Invalid "replace_triggered_by" argument | Each element must refer to a resource in this configuration, or to one of its instances or attributes. Variables, local values and function calls are not allowed. | host.name',
  ]);
});

describe("numbers that cannot be stored", () => {
  const ofStep = (setting: string) =>
    `circuit "web" {\n  hosts = { a = "10.0.0.1" }\n  step "s" {\n    wait_for {\n      ${setting}\n    }\n  }\n}\n`;

  it.each([
    [
      "an output",
      'output "x" {\n  value = [1, { a = 1 / 0 }]\n}\n',
      'Output "x" contains an infinite number',
    ],
    ["a setting", ofStep("port = 1 / 0"), "Invalid value | port must be a finite number, not infinity."],
    [
      "a setting that accepts fractions",
      ofStep("port = 80\n      timeout = -1 / 0"),
      "Invalid value | timeout must be a finite number, not infinity.",
    ],
    [
      "a host's setting",
      circuit('{ a = { address = "10.0.0.1", connect_timeout = 1 / 0 } }'),
      "Invalid value | connect_timeout must be a finite number, not infinity.",
    ],
  ])("are rejected in %s", (_, text, expected) => {
    const { values } = validate(text);
    expect(formatDiagnostics(values)).toEqual([expect.stringContaining(expected)]);
  });

  it("are allowed in values that are not stored", () => {
    const { text, values } = validate(
      circuit('{ a = { address = "10.0.0.1", connect_timeout = 1 / 3, vars = { x = 1 / 0 } } }'),
    );
    expect([...text, ...values]).toEqual([]);
  });
});

it.each([
  ['["canary"]', ['Unknown host or group canry | Did you mean canary? Valid names: a, canary. | ["canry"]']],
  ['["canry"]', []],
  ["var.groups", []],
])("checks rollout.first against the groups %s", (groups, expected) => {
  const text = circuit(`{ a = { address = "a", groups = ${groups} } }`, 'rollout {\nfirst = ["canry"]\n}');
  expect(formatDiagnostics(validate(`variable "groups" {}\n${text}`).values)).toEqual(expected);
});
