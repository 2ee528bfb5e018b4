/**
 * Sends requests at the offsets of the examples, and in damaged copies of them. `CONN3X_DAMAGED_COPIES` sets the number
 * of copies. If it is set, every offset of the examples is used instead of a sample.
 */
import { spawn } from "node:child_process";
import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { pathToFileURL } from "node:url";
import * as fc from "fast-check";
import { afterAll, beforeAll, expect, test } from "vitest";
import { createMessageConnection, LSPErrorCodes, type MessageConnection } from "vscode-languageserver/node";
import { TextDocument } from "vscode-languageserver-textdocument";
import { bundleProgram } from "../../support/program.ts";
import { sample } from "../../support/sample.ts";
import { testSeed } from "../../support/seed.ts";

const root = join(import.meta.dirname, "../../../examples");
const copies = Number(process.env.CONN3X_DAMAGED_COPIES || 200);
const stride = process.env.CONN3X_DAMAGED_COPIES ? 1 : 53;
const examples = readdirSync(root, { recursive: true, encoding: "utf8" })
  .filter((name) => name.endsWith(".hcl") && !name.includes("node_modules"))
  .map((name) => ({
    uri: pathToFileURL(join(root, name)).href,
    text: readFileSync(join(root, name), "utf8"),
  }));
const methods = [
  "completion",
  "hover",
  "signatureHelp",
  "definition",
  "references",
  "prepareRename",
  "rename",
];

let client: MessageConnection;
let stop: () => void;
/** The methods that have returned something, which shows that the requests reach the features. */
const answered = new Set<string>();
const failures: string[] = [];

beforeAll(async () => {
  const server = spawn(process.execPath, [(await bundleProgram()).file, "lsp"]);
  server.stderr.on("data", (chunk) => failures.push(String(chunk)));
  stop = () => server.kill();
  client = createMessageConnection(server.stdout, server.stdin);
  // The server reports an exception in a notification handler only in its log.
  client.onNotification(
    "window/logMessage",
    ({ type, message }) => void (type === 1 && failures.push(message)),
  );
  client.listen();
  await client.sendRequest("initialize", {
    processId: null,
    rootUri: pathToFileURL(root).href,
    capabilities: {},
  });
});
afterAll(() => {
  client.dispose();
  stop();
});

async function sendRequests(uri: string, text: string, offsets: readonly number[]): Promise<void> {
  const textDocument = { uri };
  const lines = TextDocument.create(uri, "conn3x", 1, text);
  const send = async (method: string, params: object) => {
    try {
      if (await client.sendRequest(`textDocument/${method}`, { textDocument, ...params }))
        answered.add(method);
    } catch (error) {
      // A refused rename is a regular response.
      if ((error as { code?: number }).code !== LSPErrorCodes.RequestFailed)
        failures.push(`${method} ${JSON.stringify(params)}: ${error}\n${text}`);
    }
  };
  await client.sendNotification("textDocument/didOpen", {
    textDocument: { uri, languageId: "conn3x", version: 1, text },
  });
  const range = { start: lines.positionAt(0), end: lines.positionAt(text.length) };
  await Promise.all([
    send("documentSymbol", {}),
    send("formatting", { options: {} }),
    send("codeAction", { range, context: { diagnostics: [] } }),
  ]);
  for (const offset of offsets) {
    const params = {
      position: lines.positionAt(offset),
      newName: "renamed",
      context: { includeDeclaration: true },
    };
    await Promise.all(methods.map((method) => send(method, params)));
  }
  await client.sendNotification("textDocument/didClose", { textDocument });
}

test("answers every request in the examples", { timeout: 60_000 + 900_000 / stride }, async () => {
  for (const { uri, text } of examples)
    await sendRequests(
      uri,
      text,
      Array.from({ length: Math.ceil((text.length + 1) / stride) }, (_, at) => at * stride),
    );
  expect(failures.splice(0).slice(0, 3)).toEqual([]);
  expect([...answered]).toEqual(
    expect.arrayContaining(["completion", "hover", "definition", "references", "rename"]),
  );
});

test("answers every request in damaged copies", { timeout: 60_000 + copies * 200 }, async () => {
  const fragments = [
    "",
    ...'{}[]()"=.,\n\\#😀',
    "${",
    "%{",
    "<<EOT\n",
    "/*",
    "\r\n",
    "step.",
    "[*]",
    "for ",
    "__proto__",
  ];
  const edit = fc.record({
    at: fc.nat(),
    removed: fc.constantFrom(0, 0, 1, 5, 60, 10_000),
    inserted: fc.constantFrom(...fragments),
  });
  const copy = fc.record({
    example: fc.constantFrom(...examples),
    edits: fc.array(edit, { minLength: 1, maxLength: 3 }),
  });
  for (const { example, edits } of sample(copy, copies, testSeed)) {
    let { text } = example;
    const offsets = edits.map(({ at, removed, inserted }) => {
      const start = at % (text.length + 1);
      text = text.slice(0, start) + inserted + text.slice(start + removed);
      return start + inserted.length;
    });
    await sendRequests(example.uri, text, offsets);
  }
  expect(failures.splice(0).slice(0, 3)).toEqual([]);
});
