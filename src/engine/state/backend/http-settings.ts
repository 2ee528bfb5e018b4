/**
 * @module The settings of the `http` backend, with the same names, defaults and environment variables as in OpenTofu.
 * Source: https://opentofu.org/docs/language/settings/backends/http/
 */

import type { DiagnosticCallback } from "../../../diagnostics/diagnostic.ts";
import { type Diagnostic, errorDiagnostic } from "../../../diagnostics/diagnostic.ts";
import { basicAuthorization } from "../../../platform/http/http-message.ts";
import { boolType, mapOf, numberType, stringType } from "../../../values/type.ts";
import { type HttpCertificates, validateCertificates } from "./http-certificates.ts";
import { type BackendSettingsSchema, type BackendSettingValues, getStringSetting } from "./settings.ts";

export const httpSpec: BackendSettingsSchema = {
  address: { type: stringType, variable: "TF_HTTP_ADDRESS" },
  update_method: { type: stringType, variable: "TF_HTTP_UPDATE_METHOD" },
  lock_address: { type: stringType, variable: "TF_HTTP_LOCK_ADDRESS" },
  lock_method: { type: stringType, variable: "TF_HTTP_LOCK_METHOD" },
  unlock_address: { type: stringType, variable: "TF_HTTP_UNLOCK_ADDRESS" },
  unlock_method: { type: stringType, variable: "TF_HTTP_UNLOCK_METHOD" },
  username: { type: stringType, variable: "TF_HTTP_USERNAME" },
  password: { type: stringType, variable: "TF_HTTP_PASSWORD" },
  skip_cert_verification: { type: boolType },
  retry_max: { type: numberType, variable: "TF_HTTP_RETRY_MAX" },
  retry_wait_min: { type: numberType, variable: "TF_HTTP_RETRY_WAIT_MIN" },
  retry_wait_max: { type: numberType, variable: "TF_HTTP_RETRY_WAIT_MAX" },
  client_ca_certificate_pem: { type: stringType, variable: "TF_HTTP_CLIENT_CA_CERTIFICATE_PEM" },
  client_certificate_pem: { type: stringType, variable: "TF_HTTP_CLIENT_CERTIFICATE_PEM" },
  client_private_key_pem: { type: stringType, variable: "TF_HTTP_CLIENT_PRIVATE_KEY_PEM" },
  headers: { type: mapOf(stringType) },
};

/** The connection options that apply to every request of an `http` backend. */
export interface HttpConnectionOptions extends HttpCertificates {
  /** The configured headers, including basic authentication if `username` is set. */
  readonly headers: Readonly<Record<string, string>>;
  readonly skipCertVerification: boolean;
  /** The maximum number of retries for a failed request. */
  readonly retries: number;
  /** The delay between retries in milliseconds. It starts at `shortest` and doubles up to `longest`. */
  readonly retryWait: { readonly shortest: number; readonly longest: number };
  /** The idle timeout of a connection, in milliseconds. */
  readonly timeout: number;
  /** The time limit for one request including all retries, in milliseconds. */
  readonly total: number;
}

export interface HttpSettings {
  readonly address: URL;
  readonly updateMethod: string;
  readonly lock: { readonly address: URL; readonly method: string } | undefined;
  readonly unlock: { readonly address: URL; readonly method: string } | undefined;
  readonly transport: HttpConnectionOptions;
}

/** The idle timeout and the overall time limit of a request, in milliseconds. OpenTofu has no such limits. */
const timeout = 60_000;
const total = 10 * 60_000;

/** Validates the settings of the `http` backend and applies defaults. Returns undefined after reporting any errors. */
export function parseHttpSettings(
  settings: BackendSettingValues,
  report: DiagnosticCallback,
): HttpSettings | undefined {
  const problems: Diagnostic[] = [];
  const reportInvalid = (detail: string): void => {
    problems.push(
      errorDiagnostic("invalid-backend-configuration", 'Invalid "http" backend configuration', detail),
    );
  };
  const text = (name: string) => getStringSetting(settings, name);
  const address = text("address");
  if (address === undefined)
    reportInvalid(
      'The setting "address" is required. Set it in the backend block, with -backend-config=address=…, or with TF_HTTP_ADDRESS.',
    );
  const endpoint = (name: string, method: string): HttpSettings["lock"] => {
    const configured = text(`${name}_address`);
    const url = configured === undefined ? undefined : parseUrl(`${name}_address`, configured, reportInvalid);
    return url && { address: url, method: text(`${name}_method`) ?? method };
  };
  const url = address === undefined ? undefined : parseUrl("address", address, reportInvalid);
  const lock = endpoint("lock", "LOCK");
  const unlock = endpoint("unlock", "UNLOCK");
  const transport = parseTransport(settings, reportInvalid);
  problems.forEach(report);
  if (url === undefined || problems.length > 0) return undefined;
  return { address: url, updateMethod: text("update_method") ?? "POST", lock, unlock, transport };
}

function parseUrl(name: string, text: string, reportInvalid: (detail: string) => void): URL | undefined {
  const url = URL.canParse(text) ? new URL(text) : undefined;
  if (url?.protocol !== "http:" && url?.protocol !== "https:") {
    reportInvalid(`"${name}" must be a URL that begins with http:// or https://.`);
    return undefined;
  }
  if (isDecodable(url.username + url.password)) return url;
  reportInvalid(
    `The credentials in "${name}" contain a % that is not followed by two hexadecimal digits. Write a literal % as %25.`,
  );
  return undefined;
}

/** Checks whether a string is valid percent-encoded UTF-8. */
function isDecodable(text: string): boolean {
  try {
    return decodeURIComponent(text) !== undefined;
  } catch {
    return false;
  }
}

function parseTransport(
  settings: BackendSettingValues,
  reportInvalid: (detail: string) => void,
): HttpConnectionOptions {
  const text = (name: string) => getStringSetting(settings, name);
  const ca = text("client_ca_certificate_pem");
  const [certificate, privateKey] = [text("client_certificate_pem"), text("client_private_key_pem")];
  if ((certificate === undefined) !== (privateKey === undefined))
    reportInvalid('"client_certificate_pem" and "client_private_key_pem" must be set together.');
  else validateCertificates({ ca, certificate, privateKey }).forEach(reportInvalid);
  const count = (name: string, defaultValue: number): number => {
    const value = settings[name] ?? defaultValue;
    if (typeof value === "number" && Number.isInteger(value) && value >= 0 && value < 1e6) return value;
    reportInvalid(`"${name}" must be a whole number of at least 0.`);
    return defaultValue;
  };
  return {
    headers: parseHeaders(settings, reportInvalid),
    skipCertVerification: settings.skip_cert_verification === true,
    ca,
    certificate,
    privateKey,
    retries: count("retry_max", 2),
    retryWait: {
      shortest: count("retry_wait_min", 1) * 1000,
      longest: count("retry_wait_max", 30) * 1000,
    },
    timeout,
    total,
  };
}

function parseHeaders(
  settings: BackendSettingValues,
  reportInvalid: (detail: string) => void,
): Readonly<Record<string, string>> {
  const configured = Object.entries((settings.headers ?? {}) as Readonly<Record<string, string>>);
  const username = (settings.username as string | undefined) ?? "";
  for (const [name, value] of configured) {
    if (!/^[A-Za-z0-9_-]+$/.test(name))
      reportInvalid(`Header names in "headers" may contain only letters, digits, - and _.`);
    if (/^content-(?:type|md5)$/i.test(name))
      reportInvalid(`"headers" must not include ${name}, because Conn3x sets this header for each request.`);
    if (/^authorization$/i.test(name) && settings.username)
      reportInvalid(`"headers" must not include ${name} when "username" is set.`);
    if (value.trim() === "" || !/^[\x20-\x7e\t]*$/.test(value))
      reportInvalid(
        `The value of ${name} in "headers" must be a non-empty string of printable ASCII characters.`,
      );
  }
  const login =
    username === "" ? {} : { Authorization: basicAuthorization(username, String(settings.password ?? "")) };
  return { ...Object.fromEntries(configured), ...login };
}
