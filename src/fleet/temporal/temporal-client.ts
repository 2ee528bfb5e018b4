/** @module Connects the CLI to Temporal, and converts the errors of its requests. */

import { BackendError } from "../../engine/state/state-backend.ts";
import { trustSystemAuthorities } from "../../platform/http/system-authorities.ts";
import type { Client, Connection } from "./client-library.ts";
import type { TemporalSettings } from "./temporal-settings.ts";

export interface TemporalClient {
  readonly library: typeof import("./client-library.ts");
  readonly namespace: string;
  /**
   * Sends requests with a time limit in milliseconds, which is 10 seconds by default.
   * @throws BackendError with the SDK's error as its cause
   */
  request<T>(send: (client: Client) => Promise<T>, timeout?: number): Promise<T>;
  close(): Promise<void>;
}

const connectTimeoutMs = 10_000;

/**
 * Connects to Temporal, and checks that the namespace exists.
 * @param advice a sentence that is appended to the error
 * @throws BackendError within ten seconds if Temporal is unavailable
 */
export async function connectToTemporal(settings: TemporalSettings, advice = ""): Promise<TemporalClient> {
  const library = await import("./client-library.ts");
  const { namespace } = settings;
  if (settings.connection.tls) trustSystemAuthorities();
  let connection: Connection | undefined;
  try {
    // Without retries, a refused connection fails at once and reports its cause.
    connection = library.Connection.lazy({
      ...settings.connection,
      interceptors: [],
      channelArgs: { "grpc.max_reconnect_backoff_ms": 2000 },
    });
    const { workflowService } = connection;
    await connection.withDeadline(Date.now() + connectTimeoutMs, () =>
      workflowService.describeNamespace({ namespace }),
    );
  } catch (error) {
    await connection?.close();
    throw createTemporalError(settings, error, advice);
  }
  const standard = new library.Client({ connection, namespace }).options.loadedDataConverter;
  const client = new library.Client({
    connection,
    namespace,
    dataConverter: ignoreInvalidPayloads(standard),
  });
  return {
    library,
    namespace,
    request: (send, timeout = 10_000) =>
      client
        .withDeadline(Date.now() + timeout, () => send(client))
        .catch((error: unknown) => {
          throw createTemporalError(settings, error);
        }),
    close: () => client.connection.close(),
  };
}

type LoadedDataConverter = Client["options"]["loadedDataConverter"];

/** Decodes an invalid payload as undefined. Otherwise, one workflow with a damaged memo would end every listing. */
const ignoreInvalidPayloads = ({ payloadConverter, ...rest }: LoadedDataConverter): LoadedDataConverter => ({
  ...rest,
  payloadConverter: {
    toPayload: (...args) => payloadConverter.toPayload(...args),
    fromPayload(...args) {
      try {
        return payloadConverter.fromPayload(...args);
      } catch {
        return undefined as never;
      }
    },
  },
});

/** Describes a failed connection or request of a client or a worker. */
export function createTemporalError(
  { connection, namespace }: TemporalSettings,
  error: unknown,
  advice = "",
): BackendError {
  let innermost = error as Error;
  while (innermost.cause instanceof Error) innermost = innermost.cause;
  // The worker's native library prints its errors as Rust structures.
  const message = /message: "([^"]+)"/.exec(innermost.message)?.[1] ?? innermost.message;
  const reason = message.replace(/\s*Resolution note:\s*$/, "").replace(/[.\s]+$/, "");
  const detail = `A request to the namespace "${namespace}" at ${connection.address} failed: ${reason}. Check the temporal block and the TEMPORAL_* variables. ${advice}`;
  return Object.assign(new BackendError("temporal-unavailable", "Failed to reach Temporal", detail.trim()), {
    cause: error,
  });
}
