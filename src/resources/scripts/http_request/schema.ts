/**
 * @module Settings of `conn3x_http_request`.
 */

import {
  allOf,
  anyPath,
  bool,
  checkHttpUrl,
  hasLineBreak,
  oneOf,
  onRemove,
  rejectNullValues,
  type Show,
  string,
  stringMap,
} from "../../framework/index.ts";
import { comparisonSettings } from "../custom/comparison.ts";
import { badPath } from "../custom/json-path.ts";
import { readTimeout } from "../custom/read-scripts.ts";
import { scriptSettings } from "../custom/schema.ts";

const methods = ["PUT", "PATCH", "POST"];

const badAddress = (url: string, show: Show): string | undefined =>
  checkHttpUrl(url, show, "put an Authorization header into secret_headers");

/** RFC 9110, section 5. */
const badHeaders = (headers: Readonly<Record<string, string>>): string | undefined =>
  Object.entries(headers).every(([name, value]) => /^[\w!#$%&'*+.^`|~-]+$/.test(name) && !hasLineBreak(value))
    ? undefined
    : "must have names without blanks or colons, and values of one line";

/** How the server is spoken to is no change of what it has. */
const transport = { optional: true, hostEffect: false } as const;

export type HttpRequestSettings = typeof httpRequestSettings;

export const httpRequestSettings = {
  url: string({ required: true, identity: true, description: "URL of the object.", check: badAddress }),
  body: string({ required: true, observed: true, description: "What is sent, and what `GET` is to return." }),
  ...comparisonSettings("json_subset"),
  select: string({
    optional: true,
    description: "Path of the object in the JSON that `GET` returns, where that wraps it: `data`.",
    check: (path, show) => (/(^|[.[])\*/.test(path) ? "must name one part" : badPath(path, show)),
  }),
  method: oneOf(methods, {
    ...transport,
    description:
      "`PUT` (default), `PATCH` or `POST`. Since `PUT` replaces the object, it also sends back the members that are left to the host.",
  }),
  create_url: string({
    ...transport,
    description: "Where an absent object is created. Default: `url`.",
    check: badAddress,
  }),
  create_method: oneOf(methods, {
    ...transport,
    description: "How it is created. Default: `POST` with `create_url`, else `method`.",
  }),
  headers: stringMap({
    ...transport,
    description:
      "Headers of every request. `Content-Type` and `Accept` default to `application/json`, unless text is compared.",
    check: allOf(rejectNullValues, badHeaders),
  }),
  secret_headers: stringMap({
    ...transport,
    sensitive: true,
    description:
      "As `headers`, for tokens: masked wherever output is shown. They are in the state, since a refresh needs them; those of `headers_file` are not.",
    check: allOf(rejectNullValues, badHeaders),
  }),
  headers_file: string({
    ...transport,
    description:
      "File on the host with further headers, one `Name: value` on each line: for tokens that are to be in no state. A `file` step with `secret_content` can write it. Set `sensitive` if the server repeats them.",
    check: anyPath,
  }),
  unix_socket: string({
    optional: true,
    description:
      "Socket on the host to connect to instead of the URL's address. It may belong to a service's user. A path that any user can create or redirect, such as a user's socket in `/tmp`, is refused.",
    check: anyPath,
  }),
  ca_file: string({
    ...transport,
    description:
      "File on the host with the certificates to trust. It is refused if anyone but root, the effective user and system accounts can modify it. Default: the host's own.",
    check: anyPath,
  }),
  insecure: bool({ ...transport, description: "Whether any certificate is accepted. Default false." }),
  sensitive: bool({
    ...transport,
    description: "Whether responses are secret: they are then neither shown nor stored. Default false.",
  }),
  timeout: { ...scriptSettings.timeout, description: `Seconds for each request. Default ${readTimeout}.` },
  on_remove: onRemove,
};
