/** Tests the diagnostics for invalid login settings and secrets. */
import { describe, expect, it } from "vitest";
import { SourceFile } from "../diagnostics/source.ts";
import { compileFiles } from "./testing/compile-files.ts";
import { type ErrorCase, testErrors } from "./testing/error-cases.ts";
import { testKinds } from "./testing/kinds.ts";
import { compileText, inCircuit, readMarks, validStep } from "./testing/marked-source.ts";

const cases: Readonly<Record<string, ErrorCase>> = {
  "rejects a secret that comes from a Conn3x resource": {
    text: `${inCircuit(`  ssh {\n    password = «conn3x_file.x.path»\n  }\n  ${validStep("a")}`)}resource "conn3x_file" "x" {\n  path = "/x"\n}\n`,
    summary: "A login secret cannot come from a Conn3x resource or function",
    detail: "would create a dependency cycle. Use a variable, a file or a resource of another provider",
  },
  "rejects a secret that comes from a Conn3x resource through a local value": {
    text: `${inCircuit(`  ssh {\n    password = «local.p»\n  }\n  ${validStep("a")}`)}resource "conn3x_file" "x" {\n  path = "/x"\n}\nlocals {\n  p = conn3x_file.x.path\n}\n`,
    summary: "A login secret cannot come from a Conn3x resource or function",
    detail: "would create a dependency cycle. Use a variable, a file or a resource of another provider",
  },
  "rejects a host's secret that comes from a Conn3x resource": {
    text: `circuit "web" {\n  hosts = { a = { address = "10.0.0.1", password = «conn3x_file.x.path» } }\n  ${validStep("a")}\n}\nresource "conn3x_file" "x" {\n  path = "/x"\n}\n`,
    summary: "A login secret cannot come from a Conn3x resource or function",
    detail: "would create a dependency cycle. Use a variable, a file or a resource of another provider",
  },
  "rejects a per-host secret if the hosts come from a Conn3x resource": {
    text: `circuit "web" {\n  hosts = { a = { address = conn3x_file.x.path, password = «"x"» } }\n  ${validStep("a")}\n}\nresource "conn3x_file" "x" {\n  path = "/x"\n}\n`,
    summary: "Computed hosts cannot have per-host login secrets",
    detail: "for the whole circuit",
  },
  "rejects each.key in the secret of a step with for_each": {
    text: inCircuit(
      `  ${validStep("a", '    for_each = toset(["x"])\n    ssh {\n      password = «each.key»\n    }')}`,
    ),
    summary: '"each" cannot be used in a login secret here',
    detail: 'Use "host" to refer to the current host',
  },
  "rejects host.facts in a secret": {
    text: inCircuit(`  ${validStep("a", "    ssh {\n      password = «host.facts».os\n    }")}`),
    summary: '"host.facts" cannot be used to log in',
    detail: "vars",
  },
  "rejects a bastion without an address": {
    text: inCircuit(`  ssh {\n    «bastion» {\n      user = "x"\n    }\n  }\n  ${validStep("a")}`),
    summary: "Missing bastion address",
    detail: "Set a DNS name or an IP address",
  },
  "rejects an unsupported setting in a bastion": {
    text: inCircuit(
      `  ssh {\n    bastion {\n      address = "x"\n      «become» = true\n    }\n  }\n  ${validStep("a")}`,
    ),
    summary: 'Unknown argument "become"',
    detail: "in bastion",
  },
  "reports a misspelt setting in a host's bastion": {
    text: `circuit "web" {\n  hosts = { a = { address = "10.0.0.1", bastion = [{ address = "x", «usr» = "y" }] } }\n  ${validStep("a")}\n}\n`,
    summary: 'Unknown setting "usr"',
    detail: '"user"',
  },
  "rejects a host's bastion that is a string instead of an object": {
    text: `circuit "web" {\n  hosts = { a = { address = "10.0.0.1", bastion = [«"gate"»] } }\n  ${validStep("a")}\n}\n`,
    summary: "Invalid bastion",
    detail: "{ address",
  },
  "rejects a bastion argument that is not a list": {
    text: inCircuit(`  ssh = { bastion = «{ address = "x" }» }\n  ${validStep("a")}`),
    summary: "Invalid bastion list",
    detail: "is an object, but it must be a list with one object for each jump host",
  },
  "rejects bastion as both a block and an argument": {
    text: inCircuit(
      `  ssh {\n    bastion = «[]»\n    bastion {\n      address = "x"\n    }\n  }\n  ${validStep("a")}`,
    ),
    summary: 'Duplicate setting "bastion"',
    detail: "not both",
  },
  "rejects bastion together with proxy_jump": {
    text: inCircuit(
      `  ssh {\n    proxy_jump = "x"\n    «bastion» {\n      address = "x"\n    }\n  }\n  ${validStep("a")}`,
    ),
    summary: 'Conflicting settings "bastion" and "proxy_jump"',
    detail: "only one",
  },
  "warns about a duplicate bastion block": {
    text: inCircuit(
      `  ssh {\n    bastion {\n      address = "x"\n      port    = 22\n    }\n    bastion {\n      address = "x"\n    }\n    bastion {\n      address = «"x"»\n    }\n  }\n  ${validStep("a")}`,
    ),
    summary: 'Duplicate jump host "x"',
    detail: "Remove one of the entries",
    severity: "warning",
  },
  "warns about a duplicate bastion in a host's list": {
    text: `circuit "web" {\n  hosts = { a = { address = "y", bastion = [{ address = "x" }, { address = «"x"» }] } }\n  ${validStep("a")}\n}\n`,
    summary: 'Duplicate jump host "x"',
    detail: "Remove one of the entries",
    severity: "warning",
  },
  "warns about a duplicate host in proxy_jump": {
    text: inCircuit(`  ssh {\n    proxy_jump = «"a@x:22,y,b@x:22"»\n  }\n  ${validStep("a")}`),
    summary: 'Duplicate jump host "x:22"',
    detail: "Remove one of the entries",
    severity: "warning",
  },
  "rejects a bastion's secret that comes from a Conn3x resource": {
    text: `${inCircuit(`  ssh {\n    bastion {\n      address  = "x"\n      password = «conn3x_file.x.path»\n    }\n  }\n  ${validStep("a")}`)}resource "conn3x_file" "x" {\n  path = "/x"\n}\n`,
    summary: "A login secret cannot come from a Conn3x resource or function",
    detail: "would create a dependency cycle. Use a variable, a file or a resource of another provider",
  },
  "rejects the generated login setting in an ssh block": {
    text: inCircuit(`  ssh {\n    «login» = "x"\n  }\n  ${validStep("a")}`),
    summary: 'Unknown argument "login"',
    detail: "Conn3x fills in this setting automatically",
  },
  "rejects a hand-written circuit_logins if the compiler generates one": {
    text: `${inCircuit(`  ssh {\n    password = "x"\n  }\n  ${validStep("a")}`)}provider "conn3x" {\n  «circuit_logins» = {}\n}\n`,
    summary: 'Conflicting "circuit_logins" setting',
    detail: "remove the setting from the provider block",
  },
  "rejects a sensitive variable as hosts": {
    text: `circuit "web" {\n  hosts = «var.hosts»\n  ${validStep("a")}\n}\nvariable "hosts" {\n  sensitive = true\n}\n`,
    summary: "Invalid sensitive value for hosts",
    detail: "such as passwords",
  },
  "rejects hosts that are derived from a sensitive value": {
    text: `circuit "web" {\n  hosts = «{ for k, v in local.all : k => v }»\n  ${validStep("a")}\n}\nlocals {\n  all = merge({ a = "10.0.0.1" }, sensitive({}))\n}\n`,
    summary: "Invalid sensitive value for hosts",
    detail: "such as passwords",
  },
};

testErrors("login errors", cases);

describe("hosts that are decoded from a Conn3x resource", () => {
  it("compile without errors and produce no circuit_logins", () => {
    const { providerSettings, diagnostics } = compileText(
      `circuit "web" {\n  hosts = { a = jsondecode(conn3x_file.x.path) }\n  ${validStep("a")}\n}\nresource "conn3x_file" "x" {\n  path = "/x"\n}\n`,
    );
    expect(diagnostics).toEqual([]);
    expect(providerSettings.map(({ name }) => name)).toEqual(["circuit_awaits_hosts", "applying"]);
  });
});

describe("secrets in a module", () => {
  it("are rejected", () => {
    const { text, expected } = readMarks(
      inCircuit(`  ssh {\n    password = «"x"»\n  }\n  ${validStep("a")}`),
    );
    const file = new SourceFile("main.circuit.hcl", text);
    const { diagnostics } = compileFiles([file], { directory: ".", kinds: testKinds, isModule: true });
    expect(diagnostics.map(({ severity, summary }) => [severity, summary])).toEqual([
      ["error", "Login secrets are not allowed in a module"],
    ]);
    expect(diagnostics[0]!.range).toMatchObject(expected);
  });

  it("are also rejected for a bastion, and omitted from its compiled block", () => {
    const hop = 'bastion {\n      address  = "gate"\n      password = «"x"»\n    }';
    const { text, expected } = readMarks(inCircuit(`  ssh {\n    ${hop}\n  }\n  ${validStep("a")}`));
    const file = new SourceFile("main.circuit.hcl", text);
    const compiled = compileFiles([file], { directory: ".", kinds: testKinds, isModule: true });
    expect(compiled.diagnostics).toMatchObject([
      { severity: "error", summary: "Login secrets are not allowed in a module", range: expected },
    ]);
    const ssh = compiled.resources[0]!.body.items.find(
      (item) => item.kind === "block" && item.type === "ssh",
    );
    const bastion = ssh?.kind === "block" ? ssh.body.items.at(-1) : undefined;
    expect(bastion).toMatchObject({
      type: "bastion",
      body: { items: [{ name: "address" }] },
    });
  });
});
