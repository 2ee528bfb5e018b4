/** @module Handles the requests for definitions, references, the outline and renaming. */
import { LSPErrorCodes, ResponseError, type WorkspaceEdit } from "vscode-languageserver";
import { toLocation, toRange, toUri } from "../document.ts";
import type { Feature } from "../feature.ts";
import type { SourceEdit } from "./moved-edits.ts";
import { buildOutline } from "./outline.ts";
import { prepareRename, rename } from "./rename.ts";
import { RenameError } from "./rename-error.ts";
import { findDefinitions, findReferences } from "./search.ts";

export const navigation: Feature = {
  capabilities: {
    definitionProvider: true,
    referencesProvider: true,
    documentSymbolProvider: true,
    renameProvider: { prepareProvider: true },
  },
  register(connection, workspace) {
    connection.onDefinition((request) => {
      const cursor = workspace.findCursor(request);
      return cursor && findDefinitions(workspace, cursor).map(toLocation);
    });
    connection.onReferences((request) => {
      const cursor = workspace.findCursor(request);
      const { includeDeclaration } = request.context;
      return cursor && findReferences(workspace, cursor, includeDeclaration).map(toLocation);
    });
    connection.onDocumentSymbol((request) => {
      const document = workspace.findDocument(request);
      return document && buildOutline(workspace, document);
    });
    connection.onPrepareRename((request) => {
      const cursor = workspace.findCursor(request);
      return cursor && reportRefusal(() => toRange(prepareRename(workspace, cursor).range));
    });
    connection.onRenameRequest((request) => {
      const cursor = workspace.findCursor(request);
      return cursor && reportRefusal(() => toWorkspaceEdit(rename(workspace, cursor, request.newName)));
    });
  },
};

function reportRefusal<T>(respond: () => T): T | ResponseError {
  try {
    return respond();
  } catch (error) {
    if (error instanceof RenameError) return new ResponseError(LSPErrorCodes.RequestFailed, error.message);
    throw error;
  }
}

function toWorkspaceEdit(edits: readonly SourceEdit[]): WorkspaceEdit {
  const files = [...Map.groupBy(edits, ({ range }) => toUri(range.file))];
  const toTextEdit = ({ range, text }: SourceEdit) => ({ range: toRange(range), newText: text });
  return { changes: Object.fromEntries(files.map(([uri, inFile]) => [uri, inFile.map(toTextEdit)])) };
}
