/** Drives the diagnostics, quick fixes and formatting of the built language server over standard input and output. */
import { spawn } from "node:child_process";
import { readFileSync } from "node:fs";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { join } from "node:path";
import { pathToFileURL } from "node:url";
import { expect, onTestFinished, test, vi } from "vitest";
import {
  type CodeAction,
  createMessageConnection,
  type Diagnostic,
  type PublishDiagnosticsParams,
  type TextEdit,
} from "vscode-languageserver/node";
import { TextDocument } from "vscode-languageserver-textdocument";
import { step, useCheckout } from "./checkout.ts";

vi.setConfig({ testTimeout: 60_000 });

const { add, path, program, run, snapshot } = useCheckout();

const main = "main.circuit.hcl";
const circuit = (steps: string, hosts = 'hosts = { web1 = "10.0.0.1" }') =>
  `circuit "web" {\n${hosts}\n${steps}}\n`;
const motd = (...settings: readonly string[]) => step("file", 'path = "/etc/motd"', ...settings);
const applyEdits = (text: string, edits: TextEdit[]) =>
  TextDocument.applyEdits(TextDocument.create("", "", 0, text), edits);

async function startServer(env: Readonly<Record<string, string>> = {}) {
  const child = spawn(process.execPath, [program().file, "lsp"], { env: { HOME: path("../home"), ...env } });
  onTestFinished(() => void child.kill());
  const connection = createMessageConnection(child.stdout, child.stdin);
  const uri = (name: string) => pathToFileURL(path(name)).href;
  const published = new Map<string, Diagnostic[]>();
  let output = "";
  connection.onNotification("textDocument/publishDiagnostics", (sent: PublishDiagnosticsParams) => {
    published.set(sent.uri, sent.diagnostics);
    output += JSON.stringify(sent);
  });
  connection.listen();
  await connection.sendRequest("initialize", { processId: null, rootUri: uri("."), capabilities: {} });
  const list = (name: string) => published.get(uri(name)) ?? [];
  return {
    list,
    uri,
    output: () => output,
    request: <T>(method: string, name: string, rest: object) =>
      connection.sendRequest<T>(`textDocument/${method}`, { textDocument: { uri: uri(name) }, ...rest }),
    edit: (name: string, text: string) =>
      connection.sendNotification("textDocument/didOpen", {
        textDocument: { uri: uri(name), languageId: "conn3x", version: 1, text },
      }),
    close: (name: string) =>
      connection.sendNotification("textDocument/didClose", { textDocument: { uri: uri(name) } }),
    expectCodes: (name: string, ...codes: readonly string[]) =>
      expect.poll(() => list(name).map(({ code }) => code), { timeout: 20_000 }).toEqual(codes),
  };
}

test("reports the problems of unsaved files and templates, links them, and clears them", async () => {
  add({ "motd.tftpl": "Hello", "other.circuit.hcl": "locals {\n  a = var.nope\n}\n" });
  const { edit, close, expectCodes, list } = await startServer();
  await edit(main, circuit(motd('content = templatefile("motd.tftpl", {})', 'mode = "0666"')));
  await expectCodes("other.circuit.hcl", "undeclared-reference");
  await edit("new.circuit.hcl", 'variable "nope" {}\n');
  await expectCodes("other.circuit.hcl");
  await expectCodes(main, "analyzer-finding");
  const page = join(program().file, "../../docs/reference/rules.md");
  expect(list(main)[0]!.codeDescription).toEqual({ href: `${pathToFileURL(page).href}#world-writable` });
  await edit("motd.tftpl", "${name}");
  await expectCodes(main, "function-call-failed");
  await edit("tests/a.circuittest.hcl", 'rnu "a" {}\n');
  await expect.poll(() => list("tests/a.circuittest.hcl")[0]?.message).toContain('Did you mean "run"?');
  await edit(main, "locals {\n");
  await expectCodes(main, "unclosed-bracket");
  await close("new.circuit.hcl");
  await close(main);
  await expectCodes(main);
});

test("accepts a module without hosts, and shows its problems at the call", async () => {
  const module = (content: string) =>
    `variable "text" {\ndefault = null\n}\n${circuit(motd(content, "mode = 0644"), "")}`;
  add({ [`motd/${main}`]: module("content = var.text") });
  expect((await run(["-chdir=motd", "validate"])).output).not.toContain("has no hosts");
  const { edit, expectCodes, list } = await startServer();
  await edit(`motd/${main}`, module("content = var.text"));
  await expectCodes(`motd/${main}`, "number-loses-digits");
  await edit(main, circuit('module "motd" {\nsource = "./motd"\ntext = "a"\n}\n'));
  await expectCodes(main, "number-loses-digits");
  expect(list(main)[0]).toMatchObject({
    range: { start: { line: 2 } },
    message: expect.stringMatching(/^motd\//),
  });
});

test("quick fixes turn a misspelt configuration into the correct one, which it then formats", async () => {
  const write = (pick: (wrong: string, right: string) => string) =>
    `locals {\nbar = "a"\n}\n${circuit(`step "a" {
file {
${pick("dest", "path")} = "/a"
content = ${pick("uper", "upper")}(host.facts.${pick("hostnme", "hostname")})
mode = ${pick("0644", '"0644"')}
owner = ${pick("root", '"root"')}
group = "\${local.${pick("baz", "bar")}}-\${${pick("bar", "local.bar")}}"
}
notify = ${pick('"reload"', "[handler.reload]")}
}
step "b" {
${pick("copy", "file")} {
path = "/b"
content = ""
}
notify = [handler.${pick("relod", "reload")}]
depends_on = ${pick("step.a", "[step.a]")}
}
handler "reload" {
service {
name = "a"
action = "reload"
}
}
`)}`;
  const { edit, list, request, uri } = await startServer();
  const text = write((wrong) => wrong);
  await edit(main, text);
  await expect.poll(() => list(main).length, { timeout: 20_000 }).toBeGreaterThan(0);
  const range = { start: { line: 0, character: 0 }, end: { line: 99, character: 0 } };
  const actions = await request<CodeAction[]>("codeAction", main, { range, context: { diagnostics: [] } });
  const fixed = applyEdits(
    text,
    actions.flatMap((action) => action.edit!.changes![uri(main)]!),
  );
  expect(fixed).toBe(write((_, right) => right));
  await edit(main, "locals {\na=1\n}\n");
  expect(applyEdits("locals {\na=1\n}\n", await request("formatting", main, {}))).toBe(
    "locals {\n  a = 1\n}\n",
  );
  await edit(main, "locals {\na=1\n");
  expect(await request("formatting", main, {})).toEqual([]);
});

test("the quick fix for a ready-made circuit keeps its prefix", async () => {
  const { edit, expectCodes, request } = await startServer();
  await edit(main, circuit('module "a" {\nsource = "conn3x//ngnix"\n}\n'));
  await expectCodes(main, "unknown-ready-made-circuit");
  const range = { start: { line: 0, character: 0 }, end: { line: 99, character: 0 } };
  const actions = await request<CodeAction[]>("codeAction", main, { range, context: { diagnostics: [] } });
  expect(actions.map(({ title }) => title)).toEqual(['Change to "conn3x//nginx"']);
});

test("an endless check delays neither requests nor the check of the next edit for long", async () => {
  const { edit, expectCodes, request } = await startServer();
  await edit(main, "locals {\na = var.nope\n}\n");
  await expectCodes(main, "undeclared-reference");
  const loop = (inner: string) => `length([for i in range(1000) : ${inner}])`;
  await edit(main, `output "a" {\nvalue = ${loop(loop(loop(loop("i"))))}\n}\n`);
  await new Promise((resolve) => setTimeout(resolve, 500));
  expect(await request("formatting", main, {})).toHaveLength(1);
  await edit(main, "locals {\na = nope(1)\n}\n");
  await expectCodes(main, "unknown-function");
});

test("a hostile repository cannot make the server read, run, write or connect", async () => {
  const secret = "hunter2";
  let connections = 0;
  const server = createServer((_, response) => response.end()).on("connection", () => connections++);
  await new Promise<void>((resolve) => server.listen(0, "127.0.0.1", resolve));
  onTestFinished(() => void server.close());
  const { port } = server.address() as AddressInfo;
  const marker = path("../outside/ran");
  const script = `require("node:fs").writeFileSync(${JSON.stringify(marker)}, "");`;
  const show = (expression: string) => `output "a" {\nvalue = tonumber(${expression})\n}\n`;
  const hosts = `hosts = { web1 = { address = "127.0.0.1", port = ${port}, proxy_command = "touch ${marker}" } }`;
  // Each directory has the codes that prove that its check has finished.
  const cases: Readonly<Record<string, readonly [text: string, ...codes: string[]]>> = {
    inside: [show('file("readable")'), "invalid-function-argument"],
    outside: [show('file("../../outside/secret")'), "invalid-function-argument"],
    link: [show('file("link")'), "invalid-function-argument"],
    linked: ["", "file-read-failed"],
    module: ['module "a" {\nsource = "./out"\n}\n', "file-read-failed"],
    sensitive: [
      `variable "a" {\nsensitive = true\ndefault = "${secret}"\n}\n${show("var.a")}`,
      "invalid-function-argument",
    ],
    environment: [`variable "b" {}\n${show("var.b")}locals {\na = var.nope\n}\n`, "undeclared-reference"],
    plugin: [circuit(step("motd") + motd('content = ""', "mode = 0644")), "number-loses-digits"],
    programs: [
      `terraform {\nbackend "http" {\naddress = "http://127.0.0.1:${port}"\n}\n}\nanalyzer "a" {\nsource = "./a.cjs"\n}\n${circuit(motd('content = ""', 'mode = "0666"'), hosts)}`,
      "analyzer-finding",
    ],
    encrypted: [
      'locals {\na = var.nope\nb = provider::conn3x::ansible_vault("vault", "wrong")\n}\n',
      "undeclared-reference",
    ],
  };
  add({
    "../outside/secret": secret,
    [`../outside/${main}`]: `${secret} {}\n`,
    "inside/readable": "visible",
    "link/link": { link: "../../outside/secret" },
    "linked/a.circuit.hcl": { link: `../../outside/${main}` },
    "module/out": { link: "../../outside" },
    "plugin/conn3x.json": '{ "plugins": ["./a.cjs"] }',
    "plugin/a.cjs": script,
    "programs/a.cjs": script,
    // An attempt to decrypt this file would fail, because the password is wrong.
    "encrypted/vault": readFileSync(
      new URL("../../fixtures/inventories/vault/group_vars/all/vault.yml", import.meta.url),
      "utf8",
    ),
    ...Object.fromEntries(Object.entries(cases).map(([name, [text]]) => [`${name}/${main}`, text])),
  });
  const before = snapshot("..");
  const { edit, list, output } = await startServer({ CONN3X_PLUGINS: "allow", TF_VAR_b: secret });
  for (const [name, [text]] of Object.entries(cases)) await edit(`${name}/${main}`, text);
  const listCodes = () =>
    Object.keys(cases).map((name) => [name, ...list(`${name}/${main}`).map(({ code }) => code)]);
  await expect
    .poll(listCodes, { timeout: 20_000 })
    .toEqual(Object.entries(cases).map(([name, [, ...codes]]) => [name, ...codes]));
  expect(list(`inside/${main}`)[0]).toMatchObject({
    severity: 1,
    message: expect.stringContaining("visible"),
  });
  expect(list(`outside/${main}`)[0]).toMatchObject({ severity: 3 });
  expect(output()).not.toContain(secret);
  expect([snapshot(".."), connections]).toEqual([before, 0]);
});
