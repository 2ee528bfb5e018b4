/**
 * @module A provider executable that skips conflict detection between instances. It is used for the compiler's fixture
 * circuits, whose instances may declare conflicting settings for one object.
 */
import { runProviderProcess } from "../../provider/server/process.ts";
import { createProvider } from "../../src/core/create-provider.ts";
import { createSessionPool } from "../../src/host/ssh/session-pool.ts";

void runProviderProcess(() => createProvider({ sessions: createSessionPool() }));
