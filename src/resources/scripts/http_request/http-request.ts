/**
 * @module Defines `conn3x_http_request`, which manages an object in an HTTP API by sending requests from the host.
 *
 * It avoids these problems of `uri`, `http.query` and `http_request`:
 * - The request is sent on every run, and is skipped in a dry run.
 * - Keys that the server adds count as a change, or are erased by a `PUT`.
 * - Status 401 or 503 is treated as an absent object.
 * - A token is sent to another server after a redirect, or appears in an error message.
 *
 * Reported in ansible/ansible#18935, #84386.
 */

import {
  type ApplyRequest,
  defineStep,
  errorAt,
  getRootName,
  jsonText,
  knownEntries,
  knownSettings,
  type Operation,
  type PartialValues,
  type Planned,
  type Problems,
  type ReadResult,
  reportReadFailure,
  type Stored,
  tryParseJson,
  type ValidateRequest,
} from "../../framework/index.ts";
import { type CommandSecretSettings, createOutputMasker, createResultMasker } from "../command/secrets.ts";
import { checkComparison, createComparison } from "../custom/comparison.ts";
import { getChild, parsePath } from "../custom/json-path.ts";
import {
  defaultReadTimeout,
  defineScriptQuery,
  describeReadFailure,
  formatReadOutput,
  type ReadScriptResult,
  toReadFailure,
} from "../custom/read-scripts.ts";
import { buildCheckedCurlScript, buildCurlScript, type CurlRequest, curlSettings } from "./curl.ts";
import { type HttpRequestSettings, httpRequestSettings } from "./schema.ts";

/** The response body for the managed API object in its original and canonical forms, or null if the object does not exist. */
type HttpApiObjectFacts = { readonly body: string; readonly canonical: string } | null;

const readSettings = [
  "url",
  "select",
  "sensitive",
  "secret_intact",
  "ignore",
  ...curlSettings,
  "timeout",
] as const;

type HttpQueryKey = Pick<Stored<HttpRequestSettings>, (typeof readSettings)[number]>;

export const httpRequestKind = defineStep({
  name: "http_request",
  description:
    "Manages an object in an HTTP API by sending requests from the host. The object is read with `GET`, written only if it differs, and removed with `DELETE`. Status 404 or 410 means that the object does not exist. The host must have `curl` installed. Redirects are not followed.",
  example: `step "checkout_flag" {
  http_request {
    url  = "http://localhost:8080/flags/checkout"
    body = jsonencode({ enabled = true, percent = 25 })
  }
}`,
  settings: httpRequestSettings,
  validate: validateBody,
  occupies: {
    id: {
      from: ["url", "unix_socket", "select"],
      format: ({ settings: { url, unix_socket: socket, select } }) =>
        `${url}${select ? ` (${select})` : ""}${socket ? ` at ${socket}` : ""}`,
    },
  },
  read: {
    query: defineScriptQuery<HttpApiObjectFacts, HttpQueryKey, Planned<HttpRequestSettings>>({
      subject: (settings) => knownSettings(settings, readSettings),
      script: (subject) => buildCurlScript(subject, { method: "GET", url: subject.url }).text,
      interpret: interpretResponse,
    }),
    exists: ({ facts }) => facts !== null,
    values: ({ facts, settings }) => (facts === null ? {} : observe(facts.body, settings)),
    secret: ({ facts }) => ({ fingerprint: facts?.canonical }),
    onFailure: reportReadFailure("object"),
  },
  plan: {
    // The read for this check lets the plan of an update report a failed read or a refusal.
    check: () => [],
  },
  apply: writeObject,
  delete: ({ prior, facts }) =>
    facts === null ? [] : [sendRequest(prior, { method: "DELETE", url: prior.url })],
  import: { parse: ({ id }) => ({ url: id.slice(1) }) },
  execution: {
    explainMismatch: ({ settings, after, hidesValues }) => explainMismatch(settings, after, hidesValues),
  },
});

function validateBody({ config }: ValidateRequest<HttpRequestSettings>): Problems {
  if (config.body === null && config.secret_body === null)
    return [
      errorAt("body", "missing-argument", "Missing request body", 'Set either "body" or "secret_body".'),
    ];
  return checkComparison(config, config.secret_body === null ? "body" : "secret_body");
}

/**
 * Converts the secret headers to the format that the output masker expects. A scheme such as `Bearer` is removed,
 * because servers echo tokens without it.
 */
const toSecretSettings = ({
  sensitive,
  secret_intact,
  secret_headers: headers,
}: HttpQueryKey): CommandSecretSettings => ({
  sensitive: sensitive === true || secret_intact !== null,
  secret_environment: Object.fromEntries(
    knownEntries(headers).map(([name, value]) => [name, value.replace(/^(?:Bearer|Basic|Token) /i, "")]),
  ),
});

function interpretResponse(result: ReadScriptResult, settings: HttpQueryKey): ReadResult<HttpApiObjectFacts> {
  if (result.status !== 0) return toReadFailure("the request", result, toSecretSettings(settings));
  const end = result.stdout.lastIndexOf("\n");
  const [body, status] = [result.stdout.slice(0, end), Number(result.stdout.slice(end + 1))];
  if (status === 404 || status === 410) return { state: "present", facts: null };
  if (!(status >= 200 && status < 300)) {
    const why = describeReadFailure(`GET returned HTTP status ${status}`, body, toSecretSettings(settings));
    return { state: "unreadable", why };
  }
  const found = (text: string): ReadResult<HttpApiObjectFacts> => ({
    state: "present",
    facts: { body: text, canonical: createComparison(settings).canonical(text) },
  });
  if (settings.compare === "text" && settings.select === null) return found(body);
  const json = tryParseJson(body);
  if (json === undefined)
    return { state: "unreadable", why: "could not be read: the response to GET is not valid JSON" };
  if (typeof settings.select !== "string") return found(body);
  const part = parsePath(settings.select)!.reduce(getChild, json);
  if (part === undefined)
    return {
      state: "unreadable",
      why: 'could not be read: the response to GET has no value at the JSON path that "select" specifies',
    };
  return found(typeof part === "string" && settings.compare === "text" ? part : jsonText(part));
}

/** A refresh has no `secret_body`, so the core compares the fingerprint instead. */
function observe(present: string, settings: Stored<HttpRequestSettings>): PartialValues<HttpRequestSettings> {
  const { secret_body: secret } = settings;
  if (secret !== null)
    return { secret_intact: createComparison(settings).observed(secret, present) === secret };
  return settings.secret_intact === null ? { body: observedBody(present, settings) } : {};
}

function observedBody(present: string, settings: Stored<HttpRequestSettings>): string {
  const { body } = settings;
  const observed = body === null ? present : createComparison(settings).observed(body, present);
  return observed === body ? observed : createResultMasker(toSecretSettings(settings))(observed);
}

function writeObject({
  desired,
  facts,
  changing,
}: ApplyRequest<HttpRequestSettings, HttpApiObjectFacts>): readonly Operation[] {
  const { url, secret_body: secret, create_url: collection } = desired;
  const body = secret ?? desired.body;
  if (body === null) return [];
  const method = desired.method ?? "PUT";
  if (facts === null) {
    const creating = desired.create_method ?? (collection === null ? method : "POST");
    return [sendRequest(desired, { method: creating, url: collection ?? url, body })];
  }
  const present = facts.body;
  // The response cannot show whether the server has the ignored parts of a new secret.
  const isNewSecret =
    secret !== null &&
    desired.ignore.length > 0 &&
    (changing?.changes.some(({ path }) => getRootName(path) === "secret_body") ?? true);
  if (!isNewSecret && createComparison(desired).observed(body, present) === body) return [];
  const sendsOthers = method === "PUT" || desired.compare === "text";
  const { written } = createComparison({
    compare: sendsOthers ? desired.compare : "json",
    ignore: secret === null ? desired.ignore : [],
  });
  return [sendRequest(desired, { method, url, body: written(body, present) })];
}

const sendRequest = (settings: HttpQueryKey, request: CurlRequest): Operation => ({
  do: "command",
  script: buildCheckedCurlScript(settings, request).text,
  written: `${request.method} ${request.url}`,
  purpose: `send the ${request.method} request`,
  subject: `the ${request.method} request`,
  timeout: settings.timeout ?? defaultReadTimeout,
  accept: [0],
  shown: createOutputMasker(toSecretSettings(settings)),
});

function explainMismatch(
  settings: Stored<HttpRequestSettings>,
  after: ReadResult<HttpApiObjectFacts>,
  hidesValues: boolean,
): string {
  if (after.state !== "present" || after.facts === null)
    return "Check that a GET request to the configured URL returns the object.";
  const advice =
    'If the server rewrites or omits some values, list their paths in "ignore". If the object is nested inside the response, set "select" to its path.';
  const wanted = settings.body ?? settings.secret_body;
  const { body } = after.facts;
  const returned = wanted === null ? body : createComparison(settings).observed(wanted, body);
  if (returned.trim() === "") return `${advice} The response was empty.`;
  const secrets = hidesValues ? { sensitive: true } : toSecretSettings(settings);
  return `${advice} The server returned:\n${formatReadOutput(returned, secrets)}`;
}
