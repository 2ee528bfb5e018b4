/** @module Tests how `conn3x lsp` copes with the open folder, and with changes that are made outside the editor. */
import { spawn } from "node:child_process";
import { mkdirSync, mkdtempSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { pathToFileURL } from "node:url";
import { expect, onTestFinished, test } from "vitest";
import { createMessageConnection, type PublishDiagnosticsParams } from "vscode-languageserver/node";
import { builtProgram } from "../../support/program.ts";

const text = `circuit "c" {
  hosts = { web1 = var.address }
}
`;

test("follows a linked folder that is created, changed on disk and replaced", {
  timeout: 90_000,
}, async () => {
  const base = mkdtempSync(join(tmpdir(), "conn3x-lsp-"));
  const [real, link] = [join(base, "real"), join(base, "a link%20")];
  const toUri = (name: string) => pathToFileURL(join(link, name)).href;
  const [uri, variables] = [toUri("c.circuit.hcl"), toUri("variables.tf")];
  symlinkSync(real, link);
  const server = spawn(process.execPath, [builtProgram.file, "lsp"]);
  const client = createMessageConnection(server.stdout, server.stdin);
  onTestFinished(() => {
    client.dispose();
    server.kill();
    rmSync(base, { recursive: true });
  });
  const messages = new Map<string, string>();
  client.onNotification("textDocument/publishDiagnostics", (params: PublishDiagnosticsParams) => {
    messages.set(params.uri, params.diagnostics.map(({ message }) => message).join());
  });
  const registered = new Promise((resolve) => client.onRequest("client/registerCapability", resolve));
  const poll = (file: string) => expect.poll(() => messages.get(file), { timeout: 40_000 });
  const open = (file: string) =>
    client.sendNotification("textDocument/didOpen", {
      textDocument: { uri: file, languageId: "conn3x", version: 1, text },
    });
  client.listen();
  const capabilities = { workspace: { didChangeWatchedFiles: { dynamicRegistration: true } } };
  await client.sendRequest("initialize", { processId: null, rootUri: toUri("."), capabilities });
  await client.sendNotification("initialized", {});
  expect(await registered).toMatchObject({ registrations: [{ method: "workspace/didChangeWatchedFiles" }] });

  mkdirSync(real);
  await open(uri);
  await poll(uri).toContain("Undeclared variable");

  rmSync(real, { recursive: true });
  mkdirSync(real);
  writeFileSync(join(real, "variables.tf"), 'variable "address" {\n  default = "192.0.2.1"\n}\n');
  await client.sendNotification("workspace/didChangeWatchedFiles", {
    changes: [{ uri: variables, type: 1 }],
  });
  await poll(uri).not.toContain("Undeclared variable");

  const request = { textDocument: { uri }, position: { line: 1, character: 25 }, newName: "ip" };
  const { changes } = await client.sendRequest<{ changes: object }>("textDocument/rename", request);
  expect(Object.keys(changes).sort()).toEqual([uri, variables]);

  const outside = toUri("../other.circuit.hcl");
  await open(outside);
  await poll(outside).toContain("outside the open folder");
});
