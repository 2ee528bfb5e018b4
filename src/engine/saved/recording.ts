/** @module Records the provider's responses during planning, and replays them when a saved plan is applied. */

import { createHash } from "node:crypto";
import type {
  DataRequest,
  DataResponse,
  PlanRequest,
  PlanResponse,
  Provider,
  ReadRequest,
  ReadResponse,
} from "../../core/index.ts";
import { type Diagnostic, errorDiagnostic, withStoredCode } from "../../diagnostics/diagnostic.ts";
import { withoutWriteOnly } from "../../values/schema/attribute-flags.ts";
import { decisionText, textDecision, textValue, valueText } from "./decision-text.ts";

/**
 * A provider response as stored in a saved plan. Values are encoded as base64 MessagePack that includes their types,
 * and bytes as base64.
 */
export interface RecordedAnswer {
  readonly call: "read" | "plan" | "import" | "data";
  /** The SHA-256 hash of the request. */
  readonly request: string;
  readonly answer: unknown;
}

type Call =
  | { readonly call: "read"; readonly request: ReadRequest; readonly answer: ReadResponse }
  | { readonly call: "data"; readonly request: DataRequest; readonly answer: DataResponse }
  | { readonly call: "plan"; readonly request: PlanRequest; readonly answer: PlanResponse }
  | { readonly call: "import"; readonly request: ImportRequest; readonly answer: ImportResponse };

interface ImportRequest {
  readonly type: string;
  readonly id: string;
}

type ImportResponse = Awaited<ReturnType<Provider["importResource"]>>;

export interface RecordingProvider {
  readonly provider: Provider;
  answers(): readonly RecordedAnswer[];
}

/** Wraps a provider to record its responses to read, plan and import requests. */
export function recording(provider: Provider): RecordingProvider {
  const calls: Call[] = [];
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
      async importResource(type, id, login) {
        const answer = await provider.importResource(type, id, login);
        calls.push({ call: "import", request: { type, id }, answer });
        return answer;
      },
    },
    answers: () => calls.map((one) => recorded(provider, one)),
  };
}

function recorded(provider: Provider, one: Call): RecordedAnswer {
  switch (one.call) {
    case "read":
      return { call: "read", request: readKey(one.request), answer: readText(one.answer) };
    case "data":
      return { call: "data", request: dataKey(one.request), answer: dataText(one.answer) };
    case "plan":
      return { call: "plan", request: planKey(provider, one.request), answer: planText(one.answer) };
    case "import":
      return { call: "import", request: importKey(one.request), answer: importText(one.answer) };
  }
}

/**
 * Wraps a provider to serve read, plan and import requests from recorded responses. A request without a recording means
 * that an input has changed, and yields a stale-plan error.
 */
export function replaying(provider: Provider, answers: readonly RecordedAnswer[]): Provider {
  const known = new Map(
    answers.map(({ call, request, answer }) => [`${call} ${request}`, withStoredCodes(answer)]),
  );
  return {
    ...provider,
    async readResource(request) {
      const answer = known.get(`read ${readKey(request)}`);
      if (answer !== undefined) return readAnswer(answer as ReadText);
      return { state: request.current, private: request.private, diagnostics: [changedInput] };
    },
    async planResource(request) {
      const answer = known.get(`plan ${planKey(provider, request)}`);
      if (answer !== undefined) {
        const response = planAnswer(answer as PlanText);
        provider.recordUnplanned?.(request, response.planned);
        return response;
      }
      return {
        planned: request.prior,
        private: request.priorPrivate,
        requiresReplace: [],
        diagnostics: [changedInput],
        decision: { action: "none", reasons: [], edits: [], drift: [], requiresReplace: [] },
      };
    },
    async readData(request) {
      const answer = known.get(`data ${dataKey(request)}`) as ReturnType<typeof dataText> | undefined;
      if (answer !== undefined) return { ...answer, state: textValue(answer.state) };
      return { state: request.config, diagnostics: [changedInput] };
    },
    async importResource(type, id) {
      const answer = known.get(`import ${importKey({ type, id })}`);
      if (answer !== undefined) return importAnswer(answer as ImportText);
      return { imported: [], diagnostics: [changedInput] };
    },
  };
}

function withStoredCodes(answer: unknown): unknown {
  // Every kind of recorded response has diagnostics.
  const response = answer as Pick<ReadResponse, "diagnostics">;
  return { ...response, diagnostics: response.diagnostics.map(withStoredCode) };
}

const changedInput = stale(
  "A file or other input that the configuration reads has changed since the plan was created.",
);

const readKey = ({ type, current, private: secret, login }: ReadRequest): string =>
  digest([type, valueText(current), bytesText(secret), login === undefined ? null : valueText(login)]);

/** Hashes a plan request. Write-only attributes are excluded, because not even their hashes may be stored. */
const planKey = (
  { schema }: Provider,
  { type, prior, config, priorPrivate, unsettled = false }: PlanRequest,
): string =>
  digest([
    type,
    valueText(prior),
    valueText(withoutWriteOnly(schema.resources.get(type)!, config)),
    bytesText(priorPrivate),
    unsettled ? "unsettled" : null,
  ]);

const dataKey = ({ type, config }: DataRequest): string => digest([type, valueText(config)]);
const dataText = ({ state, diagnostics }: DataResponse) => ({ state: valueText(state), diagnostics });

const importKey = ({ type, id }: ImportRequest): string => digest([type, id]);

const importText = ({ imported, diagnostics }: ImportResponse) => ({
  imported: imported.map(({ type, state, private: secret }) => ({
    type,
    state: valueText(state),
    private: bytesText(secret),
  })),
  diagnostics,
});
type ImportText = ReturnType<typeof importText>;

const importAnswer = ({ imported, diagnostics }: ImportText): ImportResponse => ({
  imported: imported.map(({ type, state, private: secret }) => ({
    type,
    state: textValue(state),
    private: textBytes(secret),
  })),
  diagnostics,
});

const digest = (parts: readonly (string | null)[]): string =>
  createHash("sha256").update(JSON.stringify(parts)).digest("base64");

const bytesText = (bytes: Uint8Array): string => Buffer.from(bytes).toString("base64");
const textBytes = (text: string): Uint8Array => new Uint8Array(Buffer.from(text, "base64"));

const readText = ({ state, private: secret, ...rest }: ReadResponse) => ({
  ...rest,
  state: valueText(state),
  private: bytesText(secret),
});
type ReadText = ReturnType<typeof readText>;

const readAnswer = ({ state, private: secret, ...rest }: ReadText): ReadResponse => ({
  ...rest,
  state: textValue(state),
  private: textBytes(secret),
});

const planText = ({ planned, private: secret, decision, ...rest }: PlanResponse) => ({
  ...rest,
  planned: valueText(planned),
  private: bytesText(secret),
  decision: decisionText(decision),
});
type PlanText = ReturnType<typeof planText>;

const planAnswer = ({ planned, private: secret, decision, ...rest }: PlanText): PlanResponse => ({
  ...rest,
  planned: textValue(planned),
  private: textBytes(secret),
  decision: textDecision(decision),
});

/**
 * Returns the error for a saved plan that is no longer valid.
 *
 * @param why a sentence that describes the change since planning
 */
export function stale(why: string): Diagnostic {
  return errorDiagnostic(
    "stale-saved-plan",
    "Saved plan is stale",
    `${why} No changes were made. Create a new plan.`,
  );
}
