/** @module Measures the response times of the language server in a module with 1,000 steps in 20 files. */
import { spawn } from "node:child_process";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { pathToFileURL } from "node:url";
import {
  createMessageConnection,
  type Diagnostic,
  type PublishDiagnosticsParams,
} from "vscode-languageserver/node";

const [files, stepsPerFile, rounds] = [20, 50, 15];

const printStep = (name: string) => `  step "${name}" {
    file {
      path    = "/etc/app/${name}.conf"
      content = var.text
    }
    notify = [handler.reload]
  }
`;

const printCircuit = (file: number) => `circuit "c${file}" {
  hosts = { web1 = "10.0.1.5", web2 = "10.0.1.6" }
${Array.from({ length: stepsPerFile }, (_, step) => printStep(`s${file}_${step}`)).join("")}  handler "reload" {
    service {
      name   = "app"
      action = "reload"
    }
  }
}
`;

export async function lspBench(): Promise<void> {
  const directory = mkdtempSync(join(tmpdir(), "conn3x-lsp-bench-"));
  writeFileSync(join(directory, "variables.tf"), 'variable "text" {\n  default = "a"\n}\n');
  for (let file = 0; file < files; file++)
    writeFileSync(join(directory, `c${file}.circuit.hcl`), printCircuit(file));
  const server = spawn(process.execPath, [join(__dirname, "conn3x.cjs"), "lsp"], {
    stdio: ["pipe", "pipe", "inherit"],
  });
  const client = createMessageConnection(server.stdout, server.stdin);
  const [uri, original] = [pathToFileURL(join(directory, "c0.circuit.hcl")).href, printCircuit(0)];
  let onDiagnostics = (_: PublishDiagnosticsParams): void => {};
  client.onNotification("textDocument/publishDiagnostics", (params) => onDiagnostics(params));
  client.listen();

  let version = 1;
  const edit = (text: string) =>
    client.sendNotification("textDocument/didChange", {
      textDocument: { uri, version: ++version },
      contentChanges: [{ text }],
    });
  /** Edits the file, and waits for a diagnostic that `isAwaited` accepts. */
  const editAndWait = (text: string, isAwaited: (diagnostic: Diagnostic) => boolean) =>
    new Promise<void>((resolve) => {
      onDiagnostics = (params) => {
        if (params.uri === uri && params.diagnostics.some(isAwaited)) resolve();
      };
      void edit(text);
    });
  /** Sends a request directly after an edit, as an editor does while the user types. */
  const editAndRequest = async (method: string, round: number, line: number, character: number) => {
    await edit(`${original}# ${round}\n`);
    const result = await client.sendRequest(method, { textDocument: { uri }, position: { line, character } });
    if (result === null) throw new Error(`${method} returned nothing.`);
  };
  const insert = (round: number, text: string) => `${"\n".repeat(round)}${text}\n${original}`;
  const cases: Readonly<Record<string, (round: number) => Promise<void>>> = {
    // The server keeps the previous round's diagnostic until the check ends, so each round has its own name.
    "Other diagnostics": (round) =>
      editAndWait(insert(round, `locals { a = var.missing_${round}_ }`), (diagnostic) =>
        JSON.stringify(diagnostic).includes(`missing_${round}_`),
      ),
    "Syntax errors": (round) =>
      editAndWait(
        insert(round + rounds, "locals { a = = }"),
        ({ range }) => range.start.line === round + rounds,
      ),
    Completion: (round) => editAndRequest("textDocument/completion", round, 5, 20),
    Hover: (round) => editAndRequest("textDocument/hover", round, 5, 8),
  };
  try {
    await client.sendRequest("initialize", {
      processId: null,
      rootUri: pathToFileURL(directory).href,
      capabilities: {},
    });
    await client.sendNotification("initialized", {});
    await client.sendNotification("textDocument/didOpen", {
      textDocument: { uri, languageId: "conn3x", version, text: original },
    });
    for (const [name, run] of Object.entries(cases)) {
      const times: number[] = [];
      for (let round = 0; round < rounds; round++) {
        const start = performance.now();
        await run(round);
        times.push(Math.round(performance.now() - start));
      }
      const sorted = times.toSorted((a, b) => a - b);
      console.log(
        `${name}: first ${times[0]} ms, median ${sorted[rounds >> 1]} ms, maximum ${sorted.at(-1)} ms`,
      );
    }
  } finally {
    client.dispose();
    server.kill();
    rmSync(directory, { recursive: true });
  }
}
