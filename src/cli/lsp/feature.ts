import type { Connection, ServerCapabilities } from "vscode-languageserver";
import type { Workspace } from "./workspace.ts";

/** A group of requests that the language server handles, such as those for completion. */
export interface Feature {
  readonly capabilities: ServerCapabilities;
  register(connection: Connection, workspace: Workspace): void;
}
