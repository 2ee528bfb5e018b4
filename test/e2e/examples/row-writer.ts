/** @module A client that stores numbered rows through HTTP ten times a second, and records the outcome of each request. */
import { get, type IncomingMessage } from "node:http";
import { text } from "node:stream/consumers";

export interface RequestOutcome {
  readonly number: number;
  readonly seconds: number;
  /** The body of a response with status 200, which acknowledges the row. */
  readonly body?: string;
  readonly error?: string;
}

const requestsPerSecond = 10;
const timeoutMilliseconds = 10_000;

/** Sends one request on a new connection. It is never repeated. */
async function writeRow(address: string, number: number): Promise<RequestOutcome> {
  const start = performance.now();
  const elapsed = () => (performance.now() - start) / 1000;
  try {
    const options = { agent: false, signal: AbortSignal.timeout(timeoutMilliseconds) };
    const response = await new Promise<IncomingMessage>((resolve, reject) =>
      get(`http://${address}/?${number}`, options, resolve).on("error", reject),
    );
    const body = await text(response);
    if (response.statusCode !== 200) throw new Error(`status ${response.statusCode}`);
    return { number, seconds: elapsed(), body };
  } catch (error) {
    return { number, seconds: elapsed(), error: String(error) };
  }
}

/** Starts the client, which runs until it is disposed of. */
export function startRowWriter(address: string) {
  let number = 0;
  let requests: Promise<RequestOutcome>[] = [];
  const timer = setInterval(() => requests.push(writeRow(address, ++number)), 1000 / requestsPerSecond);
  return {
    [Symbol.dispose]: () => clearInterval(timer),
    /** Waits for the requests that have started since the previous call, and returns their outcomes. */
    collect(): Promise<RequestOutcome[]> {
      const started = requests;
      requests = [];
      return Promise.all(started);
    },
  };
}

/** Returns the figures of the guide for the requests of one operation. */
export function summarizeRequests(outcomes: readonly RequestOutcome[]) {
  const failed = outcomes.filter(({ error }) => error !== undefined);
  const span = failed.length === 0 ? 0 : failed.at(-1)!.number - failed[0]!.number + 1;
  return {
    requests: outcomes.length,
    failed: failed.length,
    secondsWithFailures: span / requestsPerSecond,
    slowestSeconds: Math.max(...outcomes.map(({ seconds }) => seconds)).toFixed(1),
  };
}
