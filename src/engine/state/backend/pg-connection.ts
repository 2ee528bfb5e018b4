/**
 * @module Parses a PostgreSQL connection string, which is a URL or a list of `name=value` pairs. The libpq environment
 * variables supply missing parameters.
 * Source: "Connection Strings" and "Environment Variables" in the libpq documentation. Where OpenTofu differs from
 * libpq (`sslmode` defaults to `require`), this module follows OpenTofu.
 */

import type { ConnectionOptions } from "node:tls";
import type { DiagnosticCallback } from "../../../diagnostics/diagnostic.ts";
import { errorDiagnostic } from "../../../diagnostics/diagnostic.ts";
import { systemErrorSentence } from "../../../diagnostics/system-error.ts";
import { readRegularSync } from "../../../platform/files/read-regular.ts";
import { getLocalUser } from "../../../platform/process/local-user.ts";

export interface PgConnectionParameters {
  /** A host name, an IP address, or the directory of a Unix socket. */
  readonly host: string;
  readonly port: number;
  readonly user: string;
  /** The database password. If undefined, the driver looks it up in the PostgreSQL password file (`~/.pgpass`). */
  readonly password: string | undefined;
  readonly database: string;
  /** The TLS options, or false for an unencrypted connection. */
  readonly ssl: false | ConnectionOptions;
  /** The session settings, in the form `-c NAME=VALUE …`. */
  readonly options: string | undefined;
  readonly applicationName: string;
  /** The connection timeout in milliseconds. */
  readonly connectTimeout: number;
}

/** Maps each connection parameter to its libpq environment variable. */
const variables: Readonly<Record<string, string>> = {
  host: "PGHOST",
  port: "PGPORT",
  user: "PGUSER",
  password: "PGPASSWORD",
  dbname: "PGDATABASE",
  sslmode: "PGSSLMODE",
  sslrootcert: "PGSSLROOTCERT",
  sslcert: "PGSSLCERT",
  sslkey: "PGSSLKEY",
  options: "PGOPTIONS",
  application_name: "PGAPPNAME",
  connect_timeout: "PGCONNECT_TIMEOUT",
};

/** The parameters that configure the connection. Any other parameter is passed on as a session setting. */
const connectionParameters = new Set([
  ...Object.keys(variables),
  "fallback_application_name",
  "client_encoding",
]);

/** Parses a connection string and applies defaults from the environment. Returns undefined after reporting an error. */
export function parsePgConnection(
  text: string,
  environment: NodeJS.ProcessEnv,
  report: DiagnosticCallback,
): PgConnectionParameters | undefined {
  const reportInvalid = (detail: string): undefined => {
    report(errorDiagnostic("invalid-backend-configuration", 'Invalid "pg" backend configuration', detail));
    return undefined;
  };
  const parameters = /^postgres(?:ql)?:\/\//.test(text)
    ? parseUrlParameters(text)
    : parseKeywordParameters(text);
  if (parameters === undefined)
    return reportInvalid(
      '"conn_str" is not a valid connection string. Use the form postgres://USER@HOST:PORT/DATABASE or host=… user=… dbname=….',
    );
  const parameter = (name: string): string | undefined =>
    parameters.get(name) || (variables[name] && environment[variables[name]]) || undefined;
  const port = Number(parameter("port") ?? 5432);
  if (!Number.isInteger(port) || port < 1 || port > 65535)
    return reportInvalid("The database port must be a number from 1 to 65535.");
  const host = parameter("host") ?? "localhost";
  const ssl = sslOptions(host, parameter, reportInvalid);
  if (ssl === undefined) return undefined;
  const user = parameter("user") ?? getLocalUser().name;
  const session = [...parameters].filter(([name]) => !connectionParameters.has(name));
  const options = [
    parameter("options") ?? "",
    ...session.map(([name, value]) => `-c ${name}=${escapeOptionValue(value)}`),
  ];
  return {
    host,
    port,
    user,
    password: parameter("password"),
    database: parameter("dbname") ?? user,
    ssl,
    options: options.join(" ").trim() || undefined,
    applicationName: parameter("application_name") ?? parameters.get("fallback_application_name") ?? "conn3x",
    connectTimeout: (Number(parameter("connect_timeout")) || 30) * 1000,
  };
}

/** Escapes backslashes and spaces, because PostgreSQL splits `options` at spaces. */
const escapeOptionValue = (value: string): string => value.replace(/[\\ ]/g, "\\$&");

function parseUrlParameters(text: string): ReadonlyMap<string, string> | undefined {
  // A socket directory is passed in the query string: postgres:///db?host=/run/postgresql
  const url = URL.canParse(text) ? new URL(text) : undefined;
  if (url === undefined) return undefined;
  try {
    const parts: readonly (readonly [string, string])[] = [
      ["host", decodeURIComponent(url.hostname).replace(/^\[|\]$/g, "")],
      ["port", url.port],
      ["user", decodeURIComponent(url.username)],
      ["password", decodeURIComponent(url.password)],
      ["dbname", decodeURIComponent(url.pathname.slice(1))],
      ...url.searchParams,
    ];
    return new Map(parts.filter(([, value]) => value !== ""));
  } catch {
    return undefined;
  }
}

/**
 * Parses a connection string such as `host=a password='b c'`, in which a backslash escapes the next character. Returns
 * undefined if the syntax is invalid.
 */
function parseKeywordParameters(text: string): ReadonlyMap<string, string> | undefined {
  const word = /\s*([A-Za-z_.]+)\s*=\s*(?:'((?:[^'\\]|\\.)*)'|((?:[^\s'\\]|\\.)*))(?=\s|$)/sy;
  const found = new Map<string, string>();
  let end = 0;
  for (let match = word.exec(text); match !== null; match = word.exec(text)) {
    found.set(match[1]!, (match[2] ?? match[3] ?? "").replace(/\\(.)/gs, "$1"));
    end = word.lastIndex;
  }
  return text.slice(end).trim() === "" ? found : undefined;
}

function sslOptions(
  host: string,
  parameter: (name: string) => string | undefined,
  reportInvalid: (detail: string) => undefined,
): PgConnectionParameters["ssl"] | undefined {
  const mode = parameter("sslmode") ?? "require";
  if (mode === "disable" || host.startsWith("/")) return false;
  if (!/^(?:require|verify-ca|verify-full)$/.test(mode))
    return reportInvalid("The sslmode parameter must be disable, require, verify-ca or verify-full.");
  const files = { ca: parameter("sslrootcert"), cert: parameter("sslcert"), key: parameter("sslkey") };
  const texts: { ca?: string; cert?: string; key?: string } = {};
  for (const [name, path] of Object.entries(files)) {
    if (path === undefined) continue;
    try {
      texts[name as keyof typeof files] = readRegularSync(path).toString("utf8");
    } catch (error) {
      return reportInvalid(`${path}: ${systemErrorSentence(error)}`);
    }
  }
  // As in libpq, `require` verifies the certificate only if a root certificate is configured.
  if (mode === "require" && texts.ca === undefined) return { ...texts, rejectUnauthorized: false };
  return mode === "verify-full" ? texts : { ...texts, checkServerIdentity: () => undefined };
}
