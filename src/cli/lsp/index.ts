/** @module Implements `conn3x lsp`, the language server. Only that command loads this bundle. */
import { resolve } from "node:path";
import { fileURLToPath } from "node:url";
import { createConnection, TextDocumentSyncKind } from "vscode-languageserver/node";
import { confineFiles } from "../../platform/files/file-access-boundary.ts";
import { disableProgramExecution } from "../../platform/process/start.ts";
import type { ExitCode } from "../command.ts";
import { completion } from "./completion/index.ts";
import { diagnosticsFeature } from "./diagnostics/index.ts";
import type { Feature } from "./feature.ts";
import { hover } from "./hover/index.ts";
import { navigation } from "./navigation/index.ts";
import { Workspace } from "./workspace.ts";

const features: readonly Feature[] = [completion, diagnosticsFeature, hover, navigation];

/** Serves the Language Server Protocol on standard input and output. The connection ends the process. */
export function runLanguageServer(): Promise<ExitCode> {
  // Editors start the server for any repository that the user opens, so it always has the limits of `-untrusted`.
  disableProgramExecution();
  const connection = createConnection(process.stdin, process.stdout);
  const workspace = new Workspace(connection);
  connection.onInitialize(({ workspaceFolders, rootUri }) => {
    const root = workspaceFolders?.[0]?.uri ?? rootUri;
    // The working directory has its symbolic links resolved, but the editor's paths do not.
    if (root?.startsWith("file:")) workspace.root = resolve(fileURLToPath(root));
    process.chdir(workspace.root);
    confineFiles({ isUntrusted: true, writesInCheckout: false });
    return {
      serverInfo: { name: "conn3x" },
      capabilities: Object.assign(
        { textDocumentSync: { openClose: true, change: TextDocumentSyncKind.Incremental, save: true } },
        ...features.map(({ capabilities }) => capabilities),
      ),
    };
  });
  for (const { register } of features) register(connection, workspace);
  connection.listen();
  return new Promise(() => {});
}
