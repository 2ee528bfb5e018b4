/**
 * @module The worker thread that runs one plug-in for `blocking-plugin.ts`. `scripts/bundle.mjs` bundles it separately.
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
  // Copy the bytes, because posting a view would clone its entire underlying buffer.
  await reply(started.then(async ({ send }) => new Uint8Array(await send(path, request))));
  Atomics.add(completedCalls, 0, 1);
  Atomics.notify(completedCalls, 0);
});
