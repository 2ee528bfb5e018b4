/** @module A PostgreSQL session that connects on the first query. Losing the connection releases its advisory locks. */

import type { Socket } from "node:net";
import type { Client, QueryResultRow } from "pg";
import type { DiagnosticCodeAndSummary } from "../../../diagnostics/diagnostic.ts";
import { describeConnectionError } from "../../../platform/http/http-error.ts";
import { trustSystemAuthorities } from "../../../platform/http/system-authorities.ts";
import { BackendError, maxStateResponseBytes } from "../state-backend.ts";
import type { PgSettings } from "./pg-settings.ts";

/** The time limit for one query, in milliseconds. */
const queryTimeout = 60_000;

/**
 * The pause between the statements that keep an idle connection, and thus its lock, from being closed. Proxies ignore TCP
 * keepalive, and Node.js gives up on it after ten seconds without a network.
 */
const heartbeatInterval = 10_000;

/** The value of a statement's parameter. A buffer is sent as it is, to a `text` or `bytea` parameter. */
export type PgValue = string | Buffer | null;

export interface PgSession {
  /**
   * Runs an SQL statement and returns its rows.
   *
   * @param title the code and summary of the error if the statement fails
   * @throws BackendError with the driver's error as its `cause`
   */
  query(
    statement: string,
    values: readonly PgValue[],
    title: DiagnosticCodeAndSummary,
  ): Promise<readonly QueryResultRow[]>;
  /**
   * Whether the session holds the state lock. If so, queries fail instead of reconnecting, because the lock is lost
   * with the connection.
   */
  isLocked: boolean;
  close(): Promise<void>;
}

/**
 * Creates a session without connecting yet.
 *
 * @param name the display name of the state, for error messages
 * @param repeatsStatements whether to repeat a statement once on a new connection if the server has closed the old one.
 *   All statements of the session must then be idempotent.
 */
export function createPgSession(
  connection: PgSettings["connection"],
  name: string,
  repeatsStatements = false,
): PgSession {
  let client: Client | undefined;
  let isLost = false;
  let socket: Socket | undefined;
  /**
   * The socket's received byte count when the current statement started. It is used to measure the size of the
   * response.
   */
  let before = 0;

  /** The last statement. The journal and the state are written concurrently, but a session runs one statement at a time. */
  let last: Promise<unknown> = Promise.resolve();

  /** The number of calls of `close`. */
  let closings = 0;

  const session: PgSession = {
    query(statement, values, title) {
      const earlier = closings;
      const isCancelled = () => repeatsStatements && closings > earlier;
      const result = last.then(() => query(statement, values, title, isCancelled));
      last = result.catch(() => undefined);
      return result;
    },
    isLocked: false,
    close,
  };
  return session;

  async function query(
    statement: string,
    values: readonly PgValue[],
    title: DiagnosticCodeAndSummary,
    isCancelled: () => boolean,
  ): Promise<readonly QueryResultRow[]> {
    // A background statement must not open a connection after `close`, because that would keep the process alive.
    if (isCancelled())
      throw new BackendError(title.code, title.summary, `The connection to ${name} was closed.`);
    if (isLost && session.isLocked)
      throw new BackendError(
        title.code,
        title.summary,
        `The connection to ${name} was lost, so this run cannot rely on its state lock. If the server still holds the lock, the next run reports how to release it.`,
      );
    const wasConnected = client !== undefined;
    try {
      before = socket?.bytesRead ?? 0;
      client ??= await connect();
      if (isCancelled()) throw new Error("the connection was closed");
      return (await client.query(statement, [...values])).rows;
    } catch (error) {
      if (repeatsStatements && !isStatementError(error)) {
        client = undefined;
        socket?.destroy();
        if (wasConnected && isDisconnection(error)) return query(statement, values, title, isCancelled);
      }
      const failure = new BackendError(title.code, title.summary, `${name}: ${describePgError(error)}.`);
      failure.cause = error;
      throw failure;
    }
  }

  async function connect(): Promise<Client> {
    const { Client } = await import("pg");
    const { Socket } = await import("node:net");
    if (connection.ssl && connection.ssl.rejectUnauthorized !== false) trustSystemAuthorities();
    socket = limitResponseSize(new Socket());
    const opened = new Client({
      stream: () => socket!,
      host: connection.host,
      port: connection.port,
      user: connection.user,
      password: connection.password,
      database: connection.database,
      ssl: connection.ssl,
      options: connection.options,
      application_name: connection.applicationName,
      connectionTimeoutMillis: connection.connectTimeout,
      query_timeout: queryTimeout,
      keepAlive: true,
    });
    opened.on("error", () => {
      isLost = true;
      if (client === opened) client = undefined;
    });
    await opened.connect();
    isLost = false;
    scheduleHeartbeat(opened);
    return opened;
  }

  function scheduleHeartbeat(opened: Client): void {
    setTimeout(() => {
      if (client !== opened) return;
      last = last.then(() => opened.query("SELECT 1")).catch(() => undefined);
      void last.then(() => scheduleHeartbeat(opened));
    }, heartbeatInterval).unref();
  }

  /**
   * Destroys the socket if a response exceeds the size limit. Raw bytes are counted, so the limit also applies during
   * the TLS handshake and authentication.
   */
  function limitResponseSize(opened: Socket): Socket {
    before = 0;
    const timer = setInterval(() => {
      if (opened.bytesRead - before > maxStateResponseBytes)
        opened.destroy(new Error(`the response is larger than ${maxStateResponseBytes / 2 ** 20} MiB`));
    }, 50);
    timer.unref();
    return opened.on("close", () => clearInterval(timer));
  }

  async function close(): Promise<void> {
    closings++;
    const closing = client;
    client = undefined;
    session.isLocked = false;
    await closing?.end().catch(() => undefined);
  }
}

/** Checks whether the server has rejected a statement, and the connection is still usable. */
const isStatementError = (error: unknown): boolean =>
  (error as { readonly severity?: string }).severity !== undefined && !isDisconnection(error);

/** Checks whether the connection was closed. The SQLSTATE codes 57P01 to 57P05 announce the end of the session. */
function isDisconnection(error: unknown): boolean {
  const { code = "", message } = error as NodeJS.ErrnoException;
  return /^(?:57P0\d|ECONNRESET|EPIPE)$/.test(code) || message.startsWith("Connection terminated");
}

/**
 * The SQLSTATE codes of a failover: PgBouncer reports a missing server as 08P01, a standby refuses writes with 25006, and
 * a new primary that is flooded with clients returns 53300.
 */
const failoverCodes = new Set(["08P01", "25006", "53300"]);

/** Checks whether a query failed because the server was unavailable, as opposed to rejecting the statement. */
export const isOutageError = (error: unknown): boolean =>
  error instanceof BackendError &&
  error.cause instanceof Error &&
  (!isStatementError(error.cause) || failoverCodes.has((error.cause as NodeJS.ErrnoException).code ?? ""));

/** Returns the SQLSTATE code of a failed query, or an empty string if the error has none. */
export const getSqlState = (error: unknown): string =>
  error instanceof BackendError
    ? String((error.cause as { readonly code?: string } | undefined)?.code ?? "")
    : "";

/**
 * Checks whether a query failed because the table or schema does not exist, which means that no state is stored yet.
 */
export const isMissingTableError = (error: unknown): boolean => /^(?:42P01|3F000)$/.test(getSqlState(error));

/**
 * Describes a database error for use in a diagnostic. PostgreSQL's messages are safe to quote because they never
 * contain the password.
 */
function describePgError(error: unknown): string {
  const { message, code } = error as { readonly message?: string; readonly code?: string };
  if (message === "The server does not support SSL connections")
    return "the server does not support TLS. To connect without encryption, set sslmode=disable in the connection string";
  // Every SQLSTATE code contains a digit, which distinguishes it from a system error code such as EPIPE.
  return /^(?=.*\d)[\dA-Z]{5}$/.test(code ?? "") && message !== undefined
    ? `PostgreSQL reported "${message}"`
    : describeConnectionError(error);
}
