import type { Feature } from "../feature.ts";
import { complete } from "./complete.ts";

export const completion: Feature = {
  capabilities: { completionProvider: { triggerCharacters: [".", '"', "/"] } },
  register(connection, workspace) {
    connection.onCompletion((request) => {
      const cursor = workspace.findCursor(request);
      return cursor && complete(workspace, cursor);
    });
  },
};
