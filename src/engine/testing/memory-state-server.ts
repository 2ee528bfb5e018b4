/** @module A remote backend in memory that stores a journal, for tests that delay or fail single requests. */
import { createRemoteBackend } from "../state/backend/state-server.ts";
import { BackendError, type StateBackend } from "../state/state-backend.ts";

export interface MemoryStateServer {
  state: string | undefined;
  readonly segments: Map<string, string>;
  /** The ID of the lock. Clearing it simulates `force-unlock`. */
  holder: string | undefined;
  /** Runs before a request such as `write segment` takes effect. The request fails if it throws. */
  onRequest(request: string): unknown;
  /** Returns a new client, as another process would create it. Its local files are in the current directory. */
  connect(workspace?: string): StateBackend;
}

/** The error of a server that cannot be reached. */
export const createOutageError = (): BackendError =>
  new BackendError("state-write-failed", "Failed to save state", "The server is down.");

export function createMemoryStateServer(): MemoryStateServer {
  const segments = new Map<string, string>();
  const server: MemoryStateServer = {
    state: undefined,
    segments,
    holder: undefined,
    onRequest() {},
    connect,
  };
  return server;

  async function serve<T>(request: string, work: () => T): Promise<T> {
    await server.onRequest(request);
    return work();
  }

  function connect(workspace = "default"): StateBackend {
    let id: string | undefined;
    return createRemoteBackend("memory", "state", {
      name: "the test state",
      workspace,
      read: () =>
        serve("read state", () => (server.state === undefined ? undefined : Buffer.from(server.state))),
      write: (content) =>
        serve("write state", () => {
          server.state = content.toString();
        }),
      async lock({ ID }) {
        if (server.holder !== undefined) return { held: { lines: ["The state is locked."], remedy: "" } };
        id = ID;
        server.holder = ID;
        return {
          async release() {
            if (server.holder === ID) server.holder = undefined;
          },
        };
      },
      forceUnlock: async () => undefined,
      close: async () => undefined,
      segments: {
        name: "the test journal",
        list: () => serve("list segments", () => [...segments.keys()].reverse()),
        read: (names) => serve("read segments", () => names.map((name) => segments.get(name))),
        write: (name, text) => serve("write segment", () => void segments.set(name, text)),
        async delete(names) {
          for (const name of names) await serve("delete segment", () => segments.delete(name));
        },
        isOwner: () => serve("read lock", () => server.holder === id),
      },
    });
  }
}
