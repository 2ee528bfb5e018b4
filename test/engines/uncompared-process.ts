/**
 * @module A provider executable that skips conflict detection between instances, and connects to no host. It is used
 * for the compiler's fixture circuits, whose instances may declare conflicting settings for one object.
 */
import { runProviderProcess } from "../../provider/server/process.ts";
import { createProvider } from "../../src/core/create-provider.ts";
import { createOfflineSessions } from "./offline-sessions.ts";

void runProviderProcess(() => createProvider({ sessions: createOfflineSessions() }));
