/** @module The entry point of a test provider process that serves the memory provider. */
import { runProviderProcess } from "../server/process.ts";
import { createMemoryProvider } from "./memory-provider.ts";

void runProviderProcess(() => createMemoryProvider(process.env.CONN3X_MEMORY_HOST ?? "/dev/null"));
