/**
 * @module Fetches the content of a replacement before the old object is deleted (rule X14).
 *
 * The request for that deletion has no configuration, but the engine passes it the private data of the planned creation.
 * This module therefore adds the new object to that data, and removes it again before the apply, so it never reaches the
 * state. A step that sets a write-only value is not prefetched, because a plan must not contain that value.
 */

import { setTimeout as delay } from "node:timers/promises";
import {
  type ApplyRequest,
  canPrefetch,
  decodePrivateField,
  encodePrivateField,
  listReadPaths,
  type PlanRequest,
  type PlanResponse,
  type Provider,
} from "../../src/core/index.ts";
import { type Diagnostic, hasErrors } from "../../src/diagnostics/diagnostic.ts";
import { getDeclaredRoute, getSshBlock } from "../../src/host/login/index.ts";
import { decodeMsgpack, encodeMsgpack } from "../../src/values/msgpack/msgpack.ts";
import { getFields } from "../../src/values/nested-values.ts";
import { withoutWriteOnly } from "../../src/values/schema/attribute-flags.ts";
import { dynamicType } from "../../src/values/type.ts";
import { isNull, type Value } from "../../src/values/value.ts";
import { valuesEqual } from "../../src/values/value-equality.ts";

/** The request with which the engine will create or update an object. */
type Prefetch = Pick<
  ApplyRequest,
  "type" | "prior" | "planned" | "config" | "plannedPrivate" | "sensitivePaths" | "retries"
>;

const getHost = (object: Value) => getDeclaredRoute(getSshBlock(object));

/** Identifies an object on a host. The default ID is that of `object`. */
const getKey = (object: Value, id = getFields(object)!.get("id")!.data): string =>
  JSON.stringify([getHost(object), typeof id === "string" ? id : null]);

/** Wraps a provider so that the deletion of a replacement fails if the new content cannot be fetched. */
export function withReplacementPrefetch(provider: Provider): Provider {
  /** The planned changes that fetch content. A later replacement may read one of their files. */
  const planned = new Map<string, Prefetch>();
  /** The results of the prefetches, by type and object. They are empty for an object whose own apply has begun. */
  const results = new Map<string, Promise<readonly Diagnostic[]>>();
  const getResultKey = ({ type, planned }: Prefetch) => `${type} ${getKey(planned)}`;
  const stopping = new AbortController();

  async function prefetchAll(prefetches: readonly Prefetch[]): Promise<Diagnostic | undefined> {
    for (const one of prefetches) {
      const diagnostics = await results.getOrInsertComputed(getResultKey(one), () =>
        prefetchWithRetries(provider, one, stopping.signal),
      );
      if (hasErrors(diagnostics)) return diagnostics.find(({ severity }) => severity === "error");
    }
    return undefined;
  }

  return {
    ...provider,
    async planResource(request) {
      const response = await provider.planResource(request);
      const own = toPrefetch(provider, request, response);
      if (own === undefined) return response;
      planned.set(getKey(own.planned), own);
      // The engine plans the new object of a replacement with the private data of the old one.
      const isReplacement = isNull(request.prior) && request.priorPrivate.length > 0;
      if (!isReplacement) return response;
      const suppliers = listReadPaths(provider.schema.resources.get(own.type)!, own.planned).flatMap(
        (path) => planned.get(getKey(own.planned, path)) ?? [],
      );
      const prefetch = JSON.stringify([...suppliers, own].map(encodePrefetch));
      return {
        ...response,
        private: encodePrivateField({ ...decodePrivateField(response.private), prefetch }),
      };
    },
    applyResource(received) {
      if (!canPrefetch(received.type)) return provider.applyResource(received);
      if (!isNull(received.planned)) results.set(getResultKey(received), Promise.resolve([]));
      const { prefetch, ...data } = decodePrivateField(received.plannedPrivate) ?? {};
      if (typeof prefetch !== "string") return provider.applyResource(received);
      const request = { ...received, plannedPrivate: encodePrivateField(data) };
      if (!isNull(request.planned)) return provider.applyResource(request);
      // Another host may not exist yet.
      const prefetches = (JSON.parse(prefetch) as EncodedPrefetch[])
        .map(decodePrefetch)
        .filter((one) => getHost(one.planned) === getHost(request.prior));
      return provider.applyResource({ ...request, prefetchReplacement: () => prefetchAll(prefetches) });
    },
    stop() {
      stopping.abort();
      provider.stop();
    },
  };
}

/** Returns undefined unless the plan creates or updates an object whose content can be fetched in advance. */
function toPrefetch(
  provider: Provider,
  { type, prior, config, sensitivePaths, retries }: PlanRequest,
  { planned, decision, diagnostics, private: plannedPrivate }: PlanResponse,
): Prefetch | undefined {
  if (decision.action !== "create" && decision.action !== "update") return undefined;
  if (!canPrefetch(type) || hasErrors(diagnostics)) return undefined;
  if (!valuesEqual(withoutWriteOnly(provider.schema.resources.get(type)!, config), config)) return undefined;
  return { type, prior, planned, config, plannedPrivate, retries, ...(sensitivePaths && { sensitivePaths }) };
}

async function prefetchWithRetries(
  provider: Provider,
  request: Prefetch,
  signal: AbortSignal,
): Promise<readonly Diagnostic[]> {
  const { attempts = 1, interval } = request.retries ?? {};
  for (let attempt = 1; ; attempt++) {
    // The provider cannot know whether the engine applies other steps before this one.
    const { diagnostics = [] } = (await provider.prefetch?.(request, true)) ?? {};
    if (!hasErrors(diagnostics) || attempt >= attempts) return diagnostics;
    await delay(interval, undefined, { signal }).catch(() => undefined);
    if (signal.aborted) return diagnostics;
  }
}

type EncodedPrefetch = ReturnType<typeof encodePrefetch>;

const encodeValue = (value: Value): string => encodeMsgpack(value, dynamicType).toBase64();
const decodeValue = (text: string): Value => decodeMsgpack(Uint8Array.fromBase64(text), dynamicType);

const encodePrefetch = (prefetch: Prefetch) => ({
  ...prefetch,
  prior: encodeValue(prefetch.prior),
  planned: encodeValue(prefetch.planned),
  config: encodeValue(prefetch.config),
  plannedPrivate: prefetch.plannedPrivate.toBase64(),
});

const decodePrefetch = (encoded: EncodedPrefetch): Prefetch => ({
  ...encoded,
  prior: decodeValue(encoded.prior),
  planned: decodeValue(encoded.planned),
  config: decodeValue(encoded.config),
  plannedPrivate: Uint8Array.fromBase64(encoded.plannedPrivate),
});
