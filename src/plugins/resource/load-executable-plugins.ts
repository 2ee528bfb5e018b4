/** @module Loads executable resource plug-ins. */
import { hash } from "node:crypto";
import type { Diagnostic } from "../../diagnostics/diagnostic.ts";
import { internalErrorDiagnostic } from "../../diagnostics/internal-error.ts";
import type { PluginLoadContext } from "../plugin-opt-in.ts";
import type { PluginSet } from "../plugin-set.ts";
import type { GrpcRequestSender } from "../program/grpc-method-call.ts";
import { resolvePinnedProgram } from "../program/pin-checksums.ts";
import { startBlockingPlugin } from "../program/synchronous-plugin-client.ts";
import { createProgramKind } from "./plugin-resource-type.ts";

/**
 * Starts the named resource plug-ins concurrently and registers their resource types. Returns an error diagnostic if
 * loading fails.
 */
export async function loadPrograms(
  names: readonly string[],
  context: PluginLoadContext,
  set: PluginSet,
): Promise<readonly Diagnostic[]> {
  try {
    // Verify every plug-in against the lock file before starting any of them.
    const launches = await Promise.all(names.map((name) => resolvePinnedProgram(name, context)));
    const starts = launches.map(startBlockingPlugin);
    for (const start of await Promise.allSettled(starts))
      if (start.status === "fulfilled") set.addProcess(start.value);
    for (const [i, { name, checksum }] of launches.entries()) {
      const kind = createProgramKind(name, withResponseCache((await starts[i]!).send));
      set.addKind({ ...kind, schema: { ...kind.schema, checksum } });
    }
    return [];
  } catch (error) {
    return [internalErrorDiagnostic(error)];
  }
}

/** The size in bytes above which the response cache is cleared. */
const maxCacheBytes = 16 * 2 ** 20;
/** The approximate overhead of a cache entry in bytes, excluding the response. */
const entryBytes = 300;

/**
 * Memoizes `send`. This is safe because plug-in methods are pure functions, and it saves time because the same request
 * often recurs for other hosts and during the apply.
 */
export function withResponseCache(send: GrpcRequestSender): GrpcRequestSender {
  const responses = new Map<string, Uint8Array>();
  let size = 0;
  return (path, request) => {
    const key = path + hash("sha256", request, "base64");
    const known = responses.get(key);
    if (known !== undefined) return known;
    if (size > maxCacheBytes) {
      responses.clear();
      size = 0;
    }
    const response = send(path, request);
    responses.set(key, response);
    size += response.length + entryBytes;
    return response;
  };
}
