/**
 * What is wrong with login secrets.
 */
import { describe, expect, it } from "vitest";
import { SourceFile } from "../diagnostics/source.ts";
import { compileFiles } from "./testing/compile-files.ts";
import { type ErrorCase, testErrors } from "./testing/error-cases.ts";
import { testKinds } from "./testing/kinds.ts";
import { compileText, inCircuit, readMarks, validStep } from "./testing/marked-source.ts";

const cases: Readonly<Record<string, ErrorCase>> = {
  "a secret from a resource of ours": {
    text: `${inCircuit(`  ssh {\n    password = «conn3x_file.x.path»\n  }\n  ${validStep("a")}`)}resource "conn3x_file" "x" {\n  path = "/x"\n}\n`,
    summary: "A login secret cannot come from a Conn3x resource or function",
    detail: "would create a dependency cycle. Use a variable, a file or a resource of another provider",
  },
  "a secret from a resource of ours, through a local value": {
    text: `${inCircuit(`  ssh {\n    password = «local.p»\n  }\n  ${validStep("a")}`)}resource "conn3x_file" "x" {\n  path = "/x"\n}\nlocals {\n  p = conn3x_file.x.path\n}\n`,
    summary: "A login secret cannot come from a Conn3x resource or function",
    detail: "would create a dependency cycle. Use a variable, a file or a resource of another provider",
  },
  "a host's secret from a resource of ours": {
    text: `circuit "web" {\n  hosts = { a = { address = "10.0.0.1", password = «conn3x_file.x.path» } }\n  ${validStep("a")}\n}\nresource "conn3x_file" "x" {\n  path = "/x"\n}\n`,
    summary: "A login secret cannot come from a Conn3x resource or function",
    detail: "would create a dependency cycle. Use a variable, a file or a resource of another provider",
  },
  "a secret of hosts that come from a resource of ours": {
    text: `circuit "web" {\n  hosts = { a = { address = conn3x_file.x.path, password = «"x"» } }\n  ${validStep("a")}\n}\nresource "conn3x_file" "x" {\n  path = "/x"\n}\n`,
    summary: "Computed hosts cannot have per-host login secrets",
    detail: "for the whole circuit",
  },
  "each in the secret of a step with keys": {
    text: inCircuit(
      `  ${validStep("a", '    for_each = toset(["x"])\n    ssh {\n      password = «each.key»\n    }')}`,
    ),
    summary: '"each" cannot be used in a login secret here',
    detail: 'Use "host" to refer to the current host',
  },
  "facts in a secret": {
    text: inCircuit(`  ${validStep("a", "    ssh {\n      password = «host.facts».os\n    }")}`),
    summary: '"host.facts" cannot be used to log in',
    detail: "vars",
  },
  "a bastion without an address": {
    text: inCircuit(`  ssh {\n    «bastion» {\n      user = "x"\n    }\n  }\n  ${validStep("a")}`),
    summary: "Missing bastion address",
    detail: "Set a DNS name or an IP address",
  },
  "a bastion with a setting that it cannot have": {
    text: inCircuit(
      `  ssh {\n    bastion {\n      address = "x"\n      «become» = true\n    }\n  }\n  ${validStep("a")}`,
    ),
    summary: 'Unknown argument "become"',
    detail: "in bastion",
  },
  "a host's bastion with a misspelt setting": {
    text: `circuit "web" {\n  hosts = { a = { address = "10.0.0.1", bastion = [{ address = "x", «usr» = "y" }] } }\n  ${validStep("a")}\n}\n`,
    summary: 'Unknown setting "usr"',
    detail: '"user"',
  },
  "a host's bastion that is an address": {
    text: `circuit "web" {\n  hosts = { a = { address = "10.0.0.1", bastion = [«"gate"»] } }\n  ${validStep("a")}\n}\n`,
    summary: "Invalid bastion",
    detail: "{ address",
  },
  "bastions that are no list": {
    text: inCircuit(`  ssh = { bastion = «{ address = "x" }» }\n  ${validStep("a")}`),
    summary: "Invalid bastion list",
    detail: "is an object, but it must be a list with one object for each jump host",
  },
  "bastions as blocks and as a list": {
    text: inCircuit(
      `  ssh {\n    bastion = «[]»\n    bastion {\n      address = "x"\n    }\n  }\n  ${validStep("a")}`,
    ),
    summary: 'Duplicate setting "bastion"',
    detail: "not both",
  },
  "a bastion and a jump host": {
    text: inCircuit(
      `  ssh {\n    proxy_jump = "x"\n    «bastion» {\n      address = "x"\n    }\n  }\n  ${validStep("a")}`,
    ),
    summary: 'Conflicting settings "bastion" and "proxy_jump"',
    detail: "only one",
  },
  "the same bastion twice": {
    text: inCircuit(
      `  ssh {\n    bastion {\n      address = "x"\n      port    = 22\n    }\n    bastion {\n      address = "x"\n    }\n    bastion {\n      address = «"x"»\n    }\n  }\n  ${validStep("a")}`,
    ),
    summary: 'Duplicate jump host "x"',
    detail: "Remove one of the entries",
    severity: "warning",
  },
  "the same bastion twice in a host's list": {
    text: `circuit "web" {\n  hosts = { a = { address = "y", bastion = [{ address = "x" }, { address = «"x"» }] } }\n  ${validStep("a")}\n}\n`,
    summary: 'Duplicate jump host "x"',
    detail: "Remove one of the entries",
    severity: "warning",
  },
  "the same jump host twice": {
    text: inCircuit(`  ssh {\n    proxy_jump = «"a@x:22,y,b@x:22"»\n  }\n  ${validStep("a")}`),
    summary: 'Duplicate jump host "x:22"',
    detail: "Remove one of the entries",
    severity: "warning",
  },
  "a bastion's secret from a resource of ours": {
    text: `${inCircuit(`  ssh {\n    bastion {\n      address  = "x"\n      password = «conn3x_file.x.path»\n    }\n  }\n  ${validStep("a")}`)}resource "conn3x_file" "x" {\n  path = "/x"\n}\n`,
    summary: "A login secret cannot come from a Conn3x resource or function",
    detail: "would create a dependency cycle. Use a variable, a file or a resource of another provider",
  },
  "the entry's name written by hand": {
    text: inCircuit(`  ssh {\n    «login» = "x"\n  }\n  ${validStep("a")}`),
    summary: 'Unknown argument "login"',
    detail: "Conn3x sets it automatically",
  },
  "logins written by hand beside the compiler's": {
    text: `${inCircuit(`  ssh {\n    password = "x"\n  }\n  ${validStep("a")}`)}provider "conn3x" {\n  «circuit_logins» = {}\n}\n`,
    summary: 'Conflicting "circuit_logins" setting',
    detail: "remove the setting from the provider block",
  },
  "hosts that are sensitive as a whole": {
    text: `circuit "web" {\n  hosts = «var.hosts»\n  ${validStep("a")}\n}\nvariable "hosts" {\n  sensitive = true\n}\n`,
    summary: "Invalid sensitive value for hosts",
    detail: "such as passwords",
  },
  "hosts made of something sensitive": {
    text: `circuit "web" {\n  hosts = «{ for k, v in local.all : k => v }»\n  ${validStep("a")}\n}\nlocals {\n  all = merge({ a = "10.0.0.1" }, sensitive({}))\n}\n`,
    summary: "Invalid sensitive value for hosts",
    detail: "such as passwords",
  },
};

testErrors("errors of logins", cases);

describe("secrets that are not in the text", () => {
  it("are not looked for where hosts come from a resource of ours", () => {
    const { circuitLogins, diagnostics } = compileText(
      `circuit "web" {\n  hosts = { a = jsondecode(conn3x_file.x.path) }\n  ${validStep("a")}\n}\nresource "conn3x_file" "x" {\n  path = "/x"\n}\n`,
    );
    expect(diagnostics).toEqual([]);
    expect(circuitLogins).toBeUndefined();
  });
});

describe("secrets in a module", () => {
  it("are refused", () => {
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

  it("are refused for a bastion as well, and left out of its block", () => {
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
