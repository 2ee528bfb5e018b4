/**
 * @module The entry point of the worker thread that runs a plug-in for `synchronous-plugin-client.ts`.
 * `scripts/bundle.mjs` builds this file as a separate bundle.
 */
import { workerData } from "node:worker_threads";
import { internalErrorDiagnostic } from "../../diagnostics/internal-error.ts";
import { PluginError } from "./plugin-error.ts";
import { startPluginWithCertificate } from "./plugin-process.ts";
import type {
  PluginWorkerData,
  PluginWorkerReply,
  PluginWorkerRequest,
} from "./synchronous-plugin-client.ts";

const { launch, certificate, port, completedCalls } = workerData as PluginWorkerData;
const started = startPluginWithCertificate(launch, certificate);

async function reply<T>(work: Promise<T>): Promise<void> {
  const message: PluginWorkerReply<T> = await work.then(
    (value) => ({ value }),
    (error: unknown) => ({
      fault: internalErrorDiagnostic(error),
      status: error instanceof PluginError ? error.status : undefined,
    }),
  );
  port.postMessage(message);
}

void reply(started.then(({ pid }) => pid));
port.once("close", async () => {
  await started.then(({ close }) => close()).catch(() => undefined);
  // In a worker, `process.exit` ends only the current thread.
  process.exit();
});
port.on("message", async ({ path, request }: PluginWorkerRequest) => {
  // Copy the response into a new array. Otherwise `postMessage` would clone the entire underlying buffer.
  await reply(started.then(async ({ send }) => new Uint8Array(await send(path, request))));
  Atomics.add(completedCalls, 0, 1);
  Atomics.notify(completedCalls, 0);
});
