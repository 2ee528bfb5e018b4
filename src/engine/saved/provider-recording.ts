/** @module Records the provider's responses during planning, and replays them when a saved plan is applied. */

import { hash } from "node:crypto";
import type {
  DataSourceReadRequest,
  DataSourceReadResponse,
  PlanRequest,
  PlanResponse,
  Provider,
  ReadRequest,
  ReadResponse,
} from "../../core/index.ts";
import { type Diagnostic, errorDiagnostic } from "../../diagnostics/diagnostic.ts";
import { getPath } from "../../values/nested-values.ts";
import type { Path } from "../../values/path.ts";
import { withoutWriteOnly } from "../../values/schema/attribute-flags.ts";
import { collectStrings } from "../../values/secrets/secret-registry.ts";
import type { Value } from "../../values/value.ts";
import { type PlannedInstance, toPlannedChange } from "../plan/planned-instance.ts";
import { hideSensitiveFileDiffs } from "../plan/sensitive-file-diffs.ts";
import type { Plan } from "../plan.ts";
import {
  deserializeDecision,
  deserializeValue,
  serializeDecision,
  serializeValue,
} from "./serialize-planned-action.ts";

/**
 * A provider response as stored in a saved plan. Values are encoded as base64 MessagePack that includes their types,
 * and bytes as base64.
 */
export interface RecordedResponse {
  readonly call: "read" | "plan" | "import" | "data";
  /** The SHA-256 hash of the request. */
  readonly request: string;
  readonly answer: unknown;
}

/** A request of the planner with its response. */
export type ProviderCall =
  | { readonly call: "read"; readonly request: ReadRequest; readonly answer: ReadResponse }
  | {
      readonly call: "data";
      readonly request: DataSourceReadRequest;
      readonly answer: DataSourceReadResponse;
    }
  | { readonly call: "plan"; readonly request: PlanRequest; readonly answer: PlanResponse }
  | { readonly call: "import"; readonly request: ImportRequest; readonly answer: ImportResponse };

interface ImportRequest {
  readonly type: string;
  readonly id: string;
}

type ImportResponse = Awaited<ReturnType<Provider["importResource"]>>;

export interface RecordingProvider {
  readonly provider: Provider;
  /**
   * Returns the calls so far, without the diffs that could quote write-only content.
   * @param foreign the instances of other shards on the same machines
   */
  calls(coverage?: Plan["coverage"], foreign?: readonly PlannedInstance[]): readonly ProviderCall[];
  responses(coverage?: Plan["coverage"]): readonly RecordedResponse[];
}

/** Wraps a provider to record its responses to read, plan and import requests. */
export function createRecordingProvider(provider: Provider): RecordingProvider {
  const calls: ProviderCall[] = [];
  return {
    provider: {
      ...provider,
      async readResource(request) {
        const answer = await provider.readResource(request);
        calls.push({ call: "read", request, answer });
        return answer;
      },
      async readData(request) {
        const answer = await provider.readData(request);
        calls.push({ call: "data", request, answer });
        return answer;
      },
      async planResource(request) {
        const answer = await provider.planResource(request);
        calls.push({ call: "plan", request, answer });
        return answer;
      },
      async importResource(type, id, login, configured) {
        const answer = await provider.importResource(type, id, login, configured);
        calls.push({ call: "import", request: { type, id }, answer });
        return answer;
      },
    },
    calls: (coverage, foreign) => withoutWriteOnlyLines(calls, coverage, foreign),
    responses: (coverage) =>
      withoutWriteOnlyLines(calls, coverage).map((one) => serializeCall(provider, one)),
  };
}

/** Hides the diffs that could quote a file with write-only content, because that content must never be saved. */
function withoutWriteOnlyLines(
  calls: readonly ProviderCall[],
  coverage: Plan["coverage"],
  foreign: readonly PlannedInstance[] = [],
): readonly ProviderCall[] {
  const planned = calls
    .filter((one) => one.call === "plan")
    .map((one) => {
      const { request, answer } = one;
      return {
        one,
        type: request.type,
        before: request.prior,
        after: answer.planned,
        decision: answer.decision,
      };
    });
  const realNames = calls.map(({ answer }) => ("realNames" in answer ? answer.realNames : undefined));
  for (const instance of foreign) realNames.push(instance.realNames);
  const hidden = new Map<ProviderCall, ProviderCall>(
    hideSensitiveFileDiffs(
      planned,
      coverage,
      realNames,
      foreign.map((one) => toPlannedChange(one)),
    ).map(({ one, decision }) => [one, { ...one, answer: { ...one.answer, decision } }]),
  );
  return calls.map((one) => hidden.get(one) ?? one);
}

function serializeCall(provider: Provider, one: ProviderCall): RecordedResponse {
  switch (one.call) {
    case "read":
      return { call: "read", request: readKey(one.request), answer: serializeReadResponse(one.answer) };
    case "data":
      return { call: "data", request: dataKey(one.request), answer: serializeDataResponse(one.answer) };
    case "plan":
      return {
        call: "plan",
        request: planKey(provider, one.request),
        answer: serializePlanResponse(one.answer),
      };
    case "import":
      return { call: "import", request: importKey(one.request), answer: serializeImportResponse(one.answer) };
  }
}

/**
 * Wraps a provider so that it replays the responses recorded in a saved plan. If a request was not recorded, an input
 * must have changed since planning, so the request fails with a "Saved plan is stale" error.
 */
export function createReplayingProvider(
  provider: Provider,
  responses: readonly RecordedResponse[],
): Provider {
  const known = new Map(responses.map(({ call, request, answer }) => [`${call} ${request}`, answer]));
  const find = <Stored, Response>(key: string, deserialize: (stored: Stored) => Response) =>
    known.has(key) ? deserialize(known.get(key) as Stored) : undefined;
  return replayResponses(provider, {
    read: (request) => find(`read ${readKey(request)}`, deserializeReadResponse),
    plan: (request) => find(`plan ${planKey(provider, request)}`, deserializePlanResponse),
    data: (request) => find(`data ${dataKey(request)}`, deserializeDataResponse),
    import: (request) => find(`import ${importKey(request)}`, deserializeImportResponse),
  });
}

/** Returns the recorded response to each type of request, or undefined if there is none. */
export type ResponseLookup = {
  readonly [Call in ProviderCall as Call["call"]]: (request: Call["request"]) => Call["answer"] | undefined;
};

/** Wraps a provider so that it plans from recorded responses. A request without one fails with "Saved plan is stale". */
export function replayResponses(provider: Provider, recorded: ResponseLookup): Provider {
  const diagnostics = [changedInputError];
  // The provider never sees these requests, but a later command may print their secrets.
  const mask = (object: Value, paths: readonly Path[] = []): void => {
    if (paths.length > 0)
      provider.maskInMessages(paths.flatMap((path) => getPath(object, path) ?? []).flatMap(collectStrings));
  };
  return {
    ...provider,
    // A plan is only saved if it has no conflicts.
    listDeliveredFiles: undefined,
    async readResource(request) {
      mask(request.current, request.sensitivePaths);
      return recorded.read(request) ?? { state: request.current, private: request.private, diagnostics };
    },
    async planResource(request) {
      mask(request.config, request.sensitivePaths);
      const response = recorded.plan(request);
      if (response !== undefined) {
        provider.recordUnplanned?.(request, response.planned);
        return response;
      }
      return {
        planned: request.prior,
        private: request.priorPrivate,
        requiresReplace: [],
        diagnostics,
        decision: { action: "none", reasons: [], edits: [], drift: [], requiresReplace: [] },
      };
    },
    readData: async (request) => recorded.data(request) ?? { state: request.config, diagnostics },
    importResource: async (type, id) => recorded.import({ type, id }) ?? { imported: [], diagnostics },
  };
}

const changedInputError = stalePlanError(
  "A file or other input that the configuration reads has changed since the plan was created, or the vault password of an inventory is not set.",
);

const readKey = ({ type, current, private: privateData, login }: ReadRequest): string =>
  digest([
    type,
    serializeValue(current),
    encodeBase64(privateData),
    login === undefined ? null : serializeValue(login),
  ]);

/** Hashes a plan request. Write-only attributes are excluded, because they must never be saved, even as a hash. */
const planKey = (
  { schema }: Provider,
  { type, prior, config, priorPrivate, unsettled = false }: PlanRequest,
): string =>
  digest([
    type,
    serializeValue(prior),
    serializeValue(withoutWriteOnly(schema.resources.get(type)!, config)),
    encodeBase64(priorPrivate),
    unsettled ? "unsettled" : null,
  ]);

const dataKey = ({ type, config }: DataSourceReadRequest): string => digest([type, serializeValue(config)]);
const serializeDataResponse = ({ state, ...rest }: DataSourceReadResponse) => ({
  ...rest,
  state: serializeValue(state),
});

const deserializeDataResponse = (
  stored: ReturnType<typeof serializeDataResponse>,
): DataSourceReadResponse => ({
  ...stored,
  state: deserializeValue(stored.state),
});

const importKey = ({ type, id }: ImportRequest): string => digest([type, id]);

const serializeImportResponse = ({ imported, diagnostics }: ImportResponse) => ({
  imported: imported.map(({ type, state, private: privateData }) => ({
    type,
    state: serializeValue(state),
    private: encodeBase64(privateData),
  })),
  diagnostics,
});
type SerializedImportResponse = ReturnType<typeof serializeImportResponse>;

const deserializeImportResponse = ({ imported, diagnostics }: SerializedImportResponse): ImportResponse => ({
  imported: imported.map(({ type, state, private: privateData }) => ({
    type,
    state: deserializeValue(state),
    private: decodeBase64(privateData),
  })),
  diagnostics,
});

const digest = (parts: readonly (string | null)[]): string => hash("sha256", JSON.stringify(parts), "base64");

const encodeBase64 = (bytes: Uint8Array): string => Buffer.from(bytes).toString("base64");
const decodeBase64 = (text: string): Uint8Array => new Uint8Array(Buffer.from(text, "base64"));

const serializeReadResponse = ({ state, private: privateData, ...rest }: ReadResponse) => ({
  ...rest,
  state: serializeValue(state),
  private: encodeBase64(privateData),
});
type SerializedReadResponse = ReturnType<typeof serializeReadResponse>;

const deserializeReadResponse = ({
  state,
  private: privateData,
  ...rest
}: SerializedReadResponse): ReadResponse => ({
  ...rest,
  state: deserializeValue(state),
  private: decodeBase64(privateData),
});

const serializePlanResponse = ({
  planned,
  private: privateData,
  decision,
  currentFiles: _,
  addSecrets: _addSecrets,
  deferredErrors: _deferredErrors,
  ...rest
}: PlanResponse) => ({
  ...rest,
  planned: serializeValue(planned),
  private: encodeBase64(privateData),
  decision: serializeDecision(decision),
});
type SerializedPlanResponse = ReturnType<typeof serializePlanResponse>;

const deserializePlanResponse = ({
  planned,
  private: privateData,
  decision,
  ...rest
}: SerializedPlanResponse): PlanResponse => ({
  ...rest,
  planned: deserializeValue(planned),
  private: decodeBase64(privateData),
  decision: deserializeDecision(decision),
});

/**
 * Returns the error for a saved plan that is no longer valid.
 *
 * @param reason a sentence that describes the change since planning
 */
export function stalePlanError(reason: string): Diagnostic {
  return errorDiagnostic(
    "stale-saved-plan",
    "Saved plan is stale",
    `${reason} No changes were made. Create a new plan.`,
  );
}
