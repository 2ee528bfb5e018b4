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
  ignored,
  jsonText,
  knownEntries,
  knownSettings,
  type Operation,
  type Planned,
  quoted,
  type ReadResult,
  reportReadFailure,
  type Show,
  type Stored,
  tryParseJson,
} from "../../framework/index.ts";
import { type CommandSecretSettings, createOutputMasker } from "../command/secrets.ts";
import { checkComparison, createComparison } from "../custom/comparison.ts";
import { getChild, parsePath } from "../custom/json-path.ts";
import {
  defaultReadTimeout,
  defineScriptQuery,
  type ReadScriptResult,
  toReadFailure,
} from "../custom/read-scripts.ts";
import { buildCheckedCurlScript, buildCurlScript, type CurlRequest, curlSettings } from "./curl.ts";
import { type HttpRequestSettings, httpRequestSettings } from "./schema.ts";

/** The response body for the managed API object, or null if that object does not exist. */
type HttpApiObjectFacts = string | null;

const readSettings = ["url", "select", "sensitive", ...curlSettings, "timeout"] as const;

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
  validate: ({ config }) => checkComparison(config, "body"),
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
    values: ({ facts, settings }) => (facts === null ? {} : { body: observedBody(facts, settings) }),
    onFailure: reportReadFailure("object"),
  },
  apply: writeObject,
  delete: ({ prior, facts }) =>
    facts === null ? [] : [sendRequest(prior, { method: "DELETE", url: prior.url })],
  import: { parse: ({ id }) => ({ url: id.slice(1) }) },
  display: { json: ["body"] },
  execution: { explainMismatch: ({ settings, after, show }) => explainMismatch(settings, after, show) },
});

/**
 * Converts the secret headers to the format that the output masker expects. A scheme such as `Bearer` is removed,
 * because servers echo tokens without it.
 */
const toSecretSettings = ({ sensitive, secret_headers: headers }: HttpQueryKey): CommandSecretSettings => ({
  sensitive,
  secret_environment: Object.fromEntries(
    knownEntries(headers).map(([name, value]) => [name, value.replace(/^(?:Bearer|Basic|Token) /i, "")]),
  ),
});

function interpretResponse(result: ReadScriptResult, settings: HttpQueryKey): ReadResult<HttpApiObjectFacts> {
  if (result.status !== 0) return toReadFailure("the request", result, toSecretSettings(settings));
  const end = result.stdout.lastIndexOf("\n");
  const [body, status] = [result.stdout.slice(0, end), Number(result.stdout.slice(end + 1))];
  if (status === 404 || status === 410) return { state: "present", facts: null };
  if (!(status >= 200 && status < 300))
    return { state: "unreadable", why: `could not be read: GET returned HTTP status ${status}` };
  if (settings.compare === "text" && settings.select === null) return { state: "present", facts: body };
  const json = tryParseJson(body);
  if (json === undefined)
    return { state: "unreadable", why: "could not be read: the response to GET is not valid JSON" };
  if (typeof settings.select !== "string") return { state: "present", facts: body };
  const part = parsePath(settings.select)!.reduce(getChild, json);
  if (part === undefined)
    return {
      state: "unreadable",
      why: 'could not be read: the response to GET has no value at the JSON path that "select" specifies',
    };
  return {
    state: "present",
    facts: typeof part === "string" && settings.compare === "text" ? part : jsonText(part),
  };
}

function observedBody(present: string, settings: Stored<HttpRequestSettings>): string {
  const { body } = settings;
  const observed = body === null ? present : createComparison(settings).observed(body, present);
  return observed === body ? observed : createOutputMasker(toSecretSettings(settings))(observed);
}

function writeObject({
  desired,
  facts: present,
}: ApplyRequest<HttpRequestSettings, HttpApiObjectFacts>): readonly Operation[] {
  const { url, body, create_url: collection } = desired;
  if (body === ignored) return [];
  const method = desired.method ?? "PUT";
  if (present === null) {
    const creating = desired.create_method ?? (collection === null ? method : "POST");
    return [sendRequest(desired, { method: creating, url: collection ?? url, body })];
  }
  if (createComparison(desired).observed(body, present) === body) return [];
  const sendsOthers = method === "PUT" || desired.compare === "text";
  const { written } = createComparison(sendsOthers ? desired : { ...desired, compare: "json" });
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
  show: Show,
): string {
  if (after.state !== "present" || after.facts === null)
    return "Check that a GET request to the configured URL returns the object.";
  const returned = quoted(observedBody(after.facts, settings).slice(0, 500));
  return `If the server rewrites or omits some values, list their paths in "ignore". If the object is nested inside the response, set "select" to its path.${show(` The server returned ${returned}.`)}`;
}
