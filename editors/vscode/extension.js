/** @module Starts `conn3x lsp` for VS Code. All language features are in the server. */

import { spawn } from "node:child_process";
import { once } from "node:events";
import { homedir } from "node:os";
import { commands, RelativePattern, Uri, window, workspace } from "vscode";
import { LanguageClient } from "vscode-languageclient/node";

/** A server reads only one checkout, so each folder has its own client. The values are promises, of undefined after a failure. */
const clients = new Map();

/** VS Code calls this when the first circuit or test file is opened. */
export function activate(context) {
  context.subscriptions.push(
    workspace.onDidOpenTextDocument(attach),
    workspace.onDidChangeConfiguration(async (event) => {
      if (!event.affectsConfiguration("conn3x.path")) return;
      await deactivate();
      workspace.textDocuments.forEach(attach);
    }),
  );
  workspace.textDocuments.forEach(attach);
}

export async function deactivate() {
  const running = [...clients.values()];
  clients.clear();
  await Promise.allSettled(running.map(async (client) => (await client)?.dispose()));
}

/** Starts the client for a document's workspace folder, or for its directory if it is outside the workspace. */
function attach({ languageId, uri }) {
  if (languageId !== "conn3x" || uri.scheme !== "file") return;
  const folder = workspace.getWorkspaceFolder(uri);
  const root = folder?.uri ?? Uri.joinPath(uri, "..");
  if (clients.has(root.fsPath)) return;
  const pattern = new RelativePattern(root, folder === undefined ? "*" : "**");
  const client = startClient({
    documentSelector: [{ scheme: "file", language: "conn3x", pattern }],
    workspaceFolder: folder ?? { uri: root, name: root.fsPath, index: 0 },
    middleware: { provideRenameEdits },
  });
  clients.set(root.fsPath, client);
}

/** The server reads `.tf` files from disk, so its edits would land in the wrong places of one that has unsaved changes. */
async function provideRenameEdits(document, position, newName, token, next) {
  const edit = await next(document, position, newName, token);
  const unsaved = workspace.textDocuments.find(
    ({ isDirty, languageId, uri }) => isDirty && languageId !== "conn3x" && edit?.has(uri),
  );
  if (unsaved !== undefined) throw new Error(`${unsaved.fileName} has unsaved changes. Save it first.`);
  return edit;
}

async function startClient(clientOptions) {
  const program = workspace.getConfiguration("conn3x").get("path") || "conn3x";
  // In the workspace, a relative path or a version manager's shim would let the repository choose the program.
  const options = { cwd: homedir() };
  try {
    // The library would report a missing program in several messages, none of which names the setting.
    const [status] = await once(spawn(program, ["help", "lsp"], { ...options, stdio: "ignore" }), "exit");
    if (status !== 0) throw new Error(`"conn3x help lsp" exited with status ${status}`);
    const client = new LanguageClient(
      "conn3x",
      "Conn3x",
      { command: program, args: ["lsp"], options },
      clientOptions,
    );
    await client.start();
    return client;
  } catch (error) {
    void reportFailure(program, error);
    return undefined;
  }
}

async function reportFailure(program, error) {
  const cause = error.code === "ENOENT" ? "the program was not found" : error.message;
  const choice = await window.showErrorMessage(
    `Failed to start "${program}": ${cause}. Install Conn3x, or set conn3x.path to its absolute path in your user settings.`,
    "Open Settings",
  );
  if (choice !== undefined) await commands.executeCommand("workbench.action.openSettings", "conn3x.path");
}
