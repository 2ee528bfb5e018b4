/**
 * @module Settings of `conn3x_http_request`.
 */

import {
  allOf,
  bool,
  checkAbsolutePath,
  checkHttpUrl,
  credentialFlag,
  credentialsKey,
  hasLineBreak,
  oneOf,
  onRemove,
  rejectNullValues,
  type Show,
  string,
  stringMap,
} from "../../framework/index.ts";
import { comparisonSettings } from "../custom/comparison.ts";
import { checkJsonPath } from "../custom/json-path.ts";
import { defaultReadTimeout } from "../custom/read-scripts.ts";
import { scriptSettings } from "../custom/schema.ts";
import { findReleasedMembers } from "./released-members.ts";

const methods = ["PUT", "PATCH", "POST"];

const checkUrl = (url: string, show: Show): string | undefined =>
  checkHttpUrl(url, show, "set an Authorization header in secret_headers instead");

/** Checks the syntax of header names and values according to RFC 9110, section 5. */
const checkHeaders = (headers: Readonly<Record<string, string>>): string | undefined =>
  Object.entries(headers).every(([name, value]) => /^[\w!#$%&'*+.^`|~-]+$/.test(name) && !hasLineBreak(value))
    ? undefined
    : "must have header names without spaces or colons, and values without line breaks";

/**
 * The flags for settings that only affect how requests are sent. Changing such a setting does not change the object on
 * the server.
 */
const transportFlags = { optional: true, hostEffect: false } as const;

export type HttpRequestSettings = typeof httpRequestSettings;

export const httpRequestSettings = {
  url: string({ required: true, identity: true, description: "The URL of the object.", check: checkUrl }),
  body: string({
    optional: true,
    oneOf: "body",
    observed: true,
    keepsOnHost: findReleasedMembers,
    description:
      "The request body, which is also the expected response to `GET`. Exactly one of `body` and `secret_body` is required.",
  }),
  secret_body: string({
    optional: true,
    oneOf: "body",
    sensitive: true,
    writeOnly: "secret_intact",
    description:
      "The request body as a secret, which is never stored in the state. It accepts ephemeral values and implies `sensitive`. A new value is always sent, including the paths in `ignore`, so list the secrets that the server does not return there. Any change in the rest of the response counts as drift.",
  }),
  secret_intact: bool({
    computed: true,
    observed: true,
    follows: ["secret_body"],
    description:
      "Whether the response to `GET` is the same as after the last apply of `secret_body`. It is null if `secret_body` is not set.",
  }),
  ...comparisonSettings("json_subset"),
  select: string({
    optional: true,
    description:
      "The path of the object within the JSON response to `GET`, such as `data`. Set it if the response wraps the object.",
    check: (path, show) =>
      /(^|[.[])\*/.test(path) ? "must not contain wildcards" : checkJsonPath(path, show),
  }),
  method: oneOf(methods, {
    ...transportFlags,
    description:
      "The HTTP method for updates: `PUT` (the default), `PATCH` or `POST`. Because `PUT` replaces the whole object, its request also includes the current values of ignored and unmanaged keys.",
  }),
  create_url: string({
    ...transportFlags,
    description: "The URL to use when creating an object that does not exist yet. Defaults to `url`.",
    check: checkUrl,
  }),
  create_method: oneOf(methods, {
    ...transportFlags,
    description:
      "The HTTP method that creates a missing object. Defaults to `POST` if `create_url` is set, and to `method` otherwise.",
  }),
  headers: stringMap({
    ...transportFlags,
    description:
      "The headers to send with every request. `Content-Type` and `Accept` default to `application/json` unless `compare` is `text`.",
    check: allOf(rejectNullValues, checkHeaders),
  }),
  secret_headers: stringMap({
    ...transportFlags,
    sensitive: true,
    writeOnly: "secret_headers_set",
    credential: { refresh: true, delete: true },
    description:
      "Headers that contain secrets, such as tokens. They are masked wherever output is shown, are never stored in the state, and accept ephemeral values. Changing them does not update the object.",
    check: allOf(rejectNullValues, checkHeaders),
  }),
  secret_headers_set: credentialFlag("secret_headers"),
  credentials: credentialsKey,
  headers_file: string({
    hostPath: { role: "read", guarded: true },
    ...transportFlags,
    description:
      "The path of a file on the host that contains additional headers, one `Name: value` per line. A `file` step with `secret_content` can write the file. Set `sensitive` if the server echoes these headers.",
    check: checkAbsolutePath,
  }),
  unix_socket: string({
    hostPath: { role: "read", guarded: true },
    optional: true,
    description:
      "The path of a Unix socket on the host. If set, requests are sent to this socket instead of the address in the URL. The socket may belong to any user, but in a directory such as `/tmp` its owner must be trusted.",
    check: checkAbsolutePath,
  }),
  ca_file: string({
    hostPath: { role: "read", guarded: true },
    ...transportFlags,
    description:
      "The path of a file on the host that contains the CA certificates to trust. It may belong to any user, but in a directory such as `/tmp` its owner must be trusted. Defaults to the host's trust store.",
    check: checkAbsolutePath,
  }),
  insecure: bool({
    ...transportFlags,
    description: "Whether to skip verification of the server's TLS certificate. Defaults to `false`.",
  }),
  sensitive: bool({
    ...transportFlags,
    description:
      "Whether responses are sensitive. Sensitive responses are neither shown nor stored. Defaults to `false`.",
  }),
  timeout: {
    ...scriptSettings.timeout,
    description: `The time limit in seconds for each request. Defaults to ${defaultReadTimeout}.`,
  },
  on_remove: onRemove,
};
