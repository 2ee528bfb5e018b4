/** @module Implements `conn3x lsp`, the language server. Only that command loads this bundle. */
import { resolve } from "node:path";
import { fileURLToPath } from "node:url";
import { createConnection, TextDocumentSyncKind } from "vscode-languageserver/node";
import { confineFiles } from "../../platform/files/file-access-boundary.ts";
import { resolvePath } from "../../platform/files/resolve-path.ts";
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
  connection.onInitialize(({ workspaceFolders, rootUri, capabilities }) => {
    const root = workspaceFolders?.[0]?.uri ?? rootUri;
    if (root?.startsWith("file:")) workspace.root = resolve(fileURLToPath(root));
    // The open folder may be missing or deleted later, and no path can be resolved in a deleted working directory.
    process.chdir("/");
    confineFiles({ isUntrusted: true, writesInCheckout: false }, resolvePath(workspace.root).target);
    if (capabilities.workspace?.didChangeWatchedFiles?.dynamicRegistration)
      connection.onInitialized(() => workspace.watch(connection));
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
