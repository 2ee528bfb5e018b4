import type { Feature } from "../feature.ts";
import { findHover } from "./hover.ts";
import { findSignatureHelp } from "./signature-help.ts";

export const hover: Feature = {
  capabilities: { hoverProvider: true, signatureHelpProvider: { triggerCharacters: ["(", ","] } },
  register(connection, workspace) {
    connection.onHover((request) => {
      const cursor = workspace.findCursor(request);
      return cursor && findHover(workspace, cursor);
    });
    connection.onSignatureHelp((request) => {
      const cursor = workspace.findCursor(request);
      return cursor && findSignatureHelp(cursor);
    });
  },
};
