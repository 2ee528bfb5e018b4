/**
 * @module Records the provider's responses for one shard. Unlike those in a plan file, they stay objects, which the graph
 * codec stores with their common parts shared. Every stage replays them, so the keys must be cheap too.
 */
import { hash } from "node:crypto";
import type { Provider } from "../../core/index.ts";
import type { ProviderCall, ResponseLookup } from "../../engine/saved/provider-recording.ts";
import { withoutAdoptedSecrets } from "../../engine/saved/serialize-planned-action.ts";
import { isEntries } from "../../values/compact-entries.ts";
import { withoutWriteOnly } from "../../values/schema/attribute-flags.ts";
import type { Value } from "../../values/value.ts";
import { valueKey } from "../../values/value-lookup-key.ts";

/** The responses by a hash of their requests. */
export type RecordedResponses = ReadonlyMap<string, ProviderCall["answer"]>;

type ProviderRequest = {
  [Call in ProviderCall as Call["call"]]: Pick<Call, "call" | "request">;
}[ProviderCall["call"]];

export const indexResponses = (provider: Provider, calls: readonly ProviderCall[]): RecordedResponses =>
  new Map(calls.map((one) => [getRequestKey(provider, one), toStoredResponse(one)]));

export function createResponseLookup(provider: Provider, responses: RecordedResponses): ResponseLookup {
  const find = <Response>(request: ProviderRequest) =>
    responses.get(getRequestKey(provider, request)) as Response | undefined;
  return {
    read: (request) => find({ call: "read", request }),
    plan: (request) => find({ call: "plan", request }),
    data: (request) => find({ call: "data", request }),
    import: (request) => find({ call: "import", request }),
  };
}

/** Omits the parts of a response that must never be saved. */
function toStoredResponse({ call, answer }: ProviderCall): ProviderCall["answer"] {
  if (call !== "plan") return answer;
  const { currentFiles: _, addSecrets: __, deferredErrors: ___, ...response } = answer;
  return { ...response, decision: withoutAdoptedSecrets(response.decision) };
}

const getRequestKey = (provider: Provider, one: ProviderRequest): string =>
  hash("sha256", JSON.stringify([one.call, one.request.type, ...describeRequest(provider, one)]), "base64");

function describeRequest({ schema }: Provider, { call, request }: ProviderRequest): readonly unknown[] {
  switch (call) {
    case "read":
      return [
        describeObject(request.current),
        toText(request.private),
        request.login && valueKey(request.login),
      ];
    case "plan": {
      const config = withoutWriteOnly(schema.resources.get(request.type)!, request.config);
      return [
        describeObject(request.prior),
        describeObject(config),
        toText(request.priorPrivate),
        request.unsettled === true,
      ];
    }
    case "data":
      return [valueKey(request.config)];
    case "import":
      return [request.id];
  }
}

/** Lists the attributes that are set. The keys of nested values, such as the `ssh` block, are computed only once. */
function describeObject({ data }: Value): readonly string[] | null {
  if (!isEntries(data)) return null;
  const parts: string[] = [];
  data.forEach((value, name) => {
    if (typeof value.data === "string") parts.push(`${name}=${value.data}`);
    else if (value.data !== null) parts.push(`${name}:${valueKey(value)}`);
  });
  return parts.sort();
}

const toText = (bytes: Uint8Array): string => Buffer.from(bytes).toString("latin1");
