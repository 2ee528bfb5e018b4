/**
 * @module A provider executable that uses simulated hosts. On exit, each process appends its peak memory in MiB to the
 * file named by `CONN3X_PEAK`.
 */
import { appendFileSync } from "node:fs";
import { runProviderProcess } from "../../provider/server/process.ts";
import { createProvider } from "../../src/core/create-provider.ts";
import { keepHeapSmallWhileWaiting } from "../../src/platform/v8/flags.ts";
import { localSessions } from "./local-sessions.ts";
import { peakMemory } from "./peak-memory.ts";

keepHeapSmallWhileWaiting();

process.on("exit", () => {
  if (process.env.CONN3X_PEAK !== undefined) appendFileSync(process.env.CONN3X_PEAK, `${peakMemory()}\n`);
});

void runProviderProcess(() => createProvider({ sessions: localSessions() }));
