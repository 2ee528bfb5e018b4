/**
 * @module Makes synchronous calls to an executable plug-in, because resource hooks cannot be asynchronous. The calling
 * thread blocks while a worker thread communicates with the plug-in process and enforces timeouts.
 */

import { once } from "node:events";
import { runInNewContext } from "node:vm";
import type { MessagePort } from "node:worker_threads";
import { MessageChannel, receiveMessageOnPort, Worker } from "node:worker_threads";
import type { Diagnostic } from "../../diagnostics/diagnostic.ts";
import type { PemCertificate } from "../../platform/grpc/certificate.ts";
import { selfSignedCertificate } from "../../platform/grpc/certificate.ts";
import type { GrpcRequestSender } from "./grpc-method-call.ts";
import type { PluginLaunchOptions } from "./launch-options.ts";
import { PluginError, pluginError } from "./plugin-error.ts";

/** The bundled source code of `thread.ts`. It is embedded as a string because the provider must be a single file. */
declare const pluginThreadSource: string;

/** The data that is passed to a plug-in's worker thread at startup. */
export interface PluginWorkerData {
  readonly launch: PluginLaunchOptions;
  readonly certificate: PemCertificate;
  /**
   * The message port to the calling thread. The worker first sends the plug-in's process ID, and then one
   * {@link PluginWorkerReply} per request. Closing the port stops the plug-in.
   */
  readonly port: MessagePort;
  /**
   * The number of completed plug-in calls. It is kept in shared memory so that the calling thread can block until it
   * changes.
   */
  readonly completedCalls: Int32Array;
}

export interface PluginWorkerRequest {
  readonly path: string;
  readonly request: Uint8Array;
}

export type PluginWorkerReply<T> =
  { readonly value: T } | { readonly fault: Diagnostic; readonly status: string | undefined };

export interface SynchronousPluginClient {
  readonly pid: number;
  readonly send: GrpcRequestSender;
  /**
   * Stops the plug-in. Calling this method is optional, because the plug-in is stopped automatically when Conn3x exits.
   */
  close(): Promise<void>;
}

/** The number of seconds to wait beyond the plug-in's timeout before the worker thread is considered dead. */
const threadGraceSeconds = 30;

/**
 * Starts a plug-in from a worker thread and returns a synchronous client for it.
 *
 * @throws PluginError if the plug-in fails to start
 */
export async function startBlockingPlugin(launch: PluginLaunchOptions): Promise<SynchronousPluginClient> {
  const { port1: port, port2 } = new MessageChannel();
  const completedCalls = new Int32Array(new SharedArrayBuffer(4));
  const workerData: PluginWorkerData = {
    launch,
    certificate: selfSignedCertificate(),
    port: port2,
    completedCalls,
  };
  const worker = new Worker(pluginThreadSource, {
    eval: true,
    execArgv: [],
    workerData,
    transferList: [port2],
  });
  worker.unref();
  const exited = once(worker, "exit").catch(() => undefined);
  let abandoned: PluginError | undefined;
  // Avoid `worker.terminate()`, which would leave zombie processes. Only the worker thread can reap its own children.
  const close = async (): Promise<void> => {
    abandoned ??= pluginError(
      launch.name,
      "was stopped",
      "The plug-in cannot be called because Conn3x has already shut it down.",
    );
    worker.ref();
    port.close();
    await exited;
  };
  const lost = pluginError(launch.name, "failed to start", "The worker thread that runs the plug-in failed.");
  const [started] = await Promise.race([
    once(port, "message"),
    exited.then(() => [{ fault: lost.diagnostic }]),
  ]);
  if ("fault" in started) await close();
  const send: GrpcRequestSender = (path, request) => {
    if (abandoned !== undefined) throw abandoned;
    const before = Atomics.load(completedCalls, 0);
    port.postMessage({ path, request } satisfies PluginWorkerRequest);
    waitForChange(completedCalls, before, launch.timeout + threadGraceSeconds);
    if (Atomics.load(completedCalls, 0) !== before)
      return unwrap<Uint8Array>(receiveMessageOnPort(port)!.message);
    void close();
    abandoned = pluginError(
      launch.name,
      "did not respond",
      "Conn3x was interrupted while waiting for a response, and stopped the plug-in.",
    );
    throw abandoned;
  };
  return { pid: unwrap<number>(started), send, close };
}

function unwrap<T>(reply: PluginWorkerReply<T>): T {
  if ("fault" in reply) throw new PluginError(reply.fault, reply.status);
  return reply.value;
}

/**
 * Blocks until a shared counter changes or the timeout expires. Signal handlers cannot run in a blocked thread, so long
 * waits run through `node:vm`, which Ctrl-C can interrupt.
 */
function waitForChange(counter: Int32Array, before: number, seconds: number): void {
  const wait = (milliseconds: number): boolean => {
    // Loop on the counter, because a late notification from the previous call can cause a spurious wakeup.
    while (Atomics.load(counter, 0) === before)
      if (Atomics.wait(counter, 0, before, milliseconds) === "timed-out") return false;
    return true;
  };
  if (wait(1000)) return;
  try {
    runInNewContext("wait()", { wait: () => wait(seconds * 1000) }, { breakOnSigint: true });
  } catch {
    process.kill(process.pid, "SIGINT");
  }
}
