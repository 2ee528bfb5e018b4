/**
 * @module `conn3x_http_request`: an object in an HTTP API, read, compared and written from the host.
 *
 * Faults of `uri`, `http.query` and `http_request` that it avoids: the request is sent on every run, and skipped in a dry run;
 * members that the server adds count as a change, or are wiped by a `PUT`; a 401 or 503 is taken for "absent"; a token follows
 * a redirection to another server, or shows in an error.
 *
 * Reported in ansible/ansible#18935, #84386.
 */
import { quoted } from "../../../diagnostics/quoted.ts";
import { jsonText, tryParseJson } from "../../../values/json/json-text.ts";
import type { PlainObject } from "../../../values/plain.ts";
import type { Show } from "../../../values/schema/schema.ts";
import type { StepKind } from "../../framework/kind.ts";
import { guarded } from "../../framework/obstacles.ts";
import type { Operation } from "../../framework/operation.ts";
import { entriesOf } from "../../framework/plain-settings.ts";
import type { Found } from "../../framework/reading.ts";
import { masker } from "../command/secrets.ts";
import { checkComparison, comparisonOf } from "../custom/comparison.ts";
import { child, parsePath } from "../custom/json-path.ts";
import { failedRead, readByScripts, readTimeout, type ScriptResult } from "../custom/read-scripts.ts";
import { curl, curlOrFail, curlSettings, type Request } from "./curl.ts";
import { httpRequestSchema, standardComparison } from "./schema.ts";

/** The object as the server returned it; null where it is absent. */
type Present = string | null;

export const httpRequestKind: StepKind<Present, PlainObject | null> = {
  role: "step",
  name: "http_request",
  type: "conn3x_http_request",
  example: `step "checkout_flag" {
  http_request {
    url  = "http://localhost:8080/flags/checkout"
    body = jsonencode({ enabled = true, percent = 25 })
  }
}`,
  schema: httpRequestSchema,
  id: {
    from: ["url", "unix_socket", "select"],
    of: ({ url, unix_socket: socket, select }) =>
      `${url}${select ? ` (${select})` : ""}${socket ? ` at ${socket}` : ""}`,
  },
  imported: (identity) => ({ url: identity.slice(1) }),
  shown: { json: ["body"] },
  check: (config) => checkComparison(withComparison(config), "body"),
  facts: readByScripts({
    settings: ["url", "select", "sensitive", ...curlSettings],
    script: (settings) => curl(settings, { method: "GET", url: String(settings.url) }).text,
    interpret,
  }),
  isOurs: (present) => present !== null,
  observe,
  explainMismatch,
  ...guarded<Present>({
    noun: "object",
    operate,
    remove: (prior, present) =>
      present === null ? [] : [send(prior, { method: "DELETE", url: String(prior.url) })],
  }),
};

const withComparison = (object: PlainObject): PlainObject => ({
  ...object,
  compare: object.compare ?? standardComparison,
});

/** The secrets as a command has them. Servers quote a token without its scheme. */
const secretsOf = ({ sensitive = null, secret_headers: headers }: PlainObject): PlainObject => ({
  sensitive,
  secret_environment: Object.fromEntries(
    entriesOf(headers).map(([name, value]) => [name, value.replace(/^(?:Bearer|Basic|Token) /i, "")]),
  ),
});

function interpret(result: ScriptResult, settings: PlainObject): Found<Present> {
  if (result.status !== 0) return failedRead("the request", result, secretsOf(settings));
  const end = result.stdout.lastIndexOf("\n");
  const [body, status] = [result.stdout.slice(0, end), Number(result.stdout.slice(end + 1))];
  if (status === 404 || status === 410) return { state: "present", facts: null };
  if (!(status >= 200 && status < 300))
    return { state: "unreadable", why: `could not be read: GET returned HTTP status ${status}` };
  if (settings.compare === "text" && settings.select === null) return { state: "present", facts: body };
  const json = tryParseJson(body);
  if (json === undefined)
    return { state: "unreadable", why: "could not be read: what GET returned is not JSON" };
  if (typeof settings.select !== "string") return { state: "present", facts: body };
  const part = parsePath(settings.select)!.reduce(child, json);
  if (part === undefined)
    return {
      state: "unreadable",
      why: "could not be read: what GET returned has nothing at the path in select",
    };
  return {
    state: "present",
    facts: typeof part === "string" && settings.compare === "text" ? part : jsonText(part),
  };
}

function observe(present: Present, object: PlainObject): PlainObject {
  if (present === null) return object;
  const { body } = object;
  const seen =
    typeof body === "string" ? comparisonOf(withComparison(object)).observed(body, present) : present;
  return seen === body ? object : { ...object, body: masker(secretsOf(object))(seen) };
}

function operate(want: PlainObject, present: Present): readonly Operation[] {
  const { body, create_url: collection } = want;
  if (typeof body !== "string") return [];
  const [url, method] = [String(want.url), String(want.method ?? "PUT")];
  if (present === null) {
    const creating = want.create_method ?? (collection === null ? method : "POST");
    return [send(want, { method: String(creating), url: String(collection ?? url), body })];
  }
  const settings = withComparison(want);
  if (comparisonOf(settings).observed(body, present) === body) return [];
  const sendsOthers = method === "PUT" || settings.compare === "text";
  const { written } = comparisonOf(sendsOthers ? settings : { ...settings, compare: "json" });
  return [send(want, { method, url, body: written(body, present) })];
}

const send = (object: PlainObject, request: Request): Operation => ({
  do: "command",
  script: curlOrFail(object, request).text,
  written: `${request.method} ${request.url}`,
  purpose: `send the ${request.method} request`,
  timeout: Number(object.timeout ?? readTimeout),
  accept: [0],
  shown: masker(secretsOf(object)),
});

function explainMismatch(want: PlainObject, after: Found<Present>, show: Show): string {
  if (after.state !== "present" || after.facts === null) return "url has to be where GET returns the object.";
  const returned = quoted(String(observe(after.facts, want).body).slice(0, 500));
  return `Name in ignore what the server rewrites or does not return, and set select if it wraps the object.${show(` It returned ${returned}.`)}`;
}
