/**
 * @module Determines the server, the TLS settings and the default token from the resource and the environment.
 * Source: the environment variables of Vault's and OpenBao's command-line clients.
 */

import { homedir } from "node:os";
import { join } from "node:path";
import { errorDiagnostic } from "../../diagnostics/diagnostic.ts";
import { systemErrorSentence } from "../../diagnostics/system-error.ts";
import { isCheckoutUntrusted } from "../../platform/files/file-access-boundary.ts";
import { readRegular } from "../../platform/files/read-regular.ts";
import type { TlsOptions } from "../../platform/http/http-message.ts";
import { mayStartPrograms } from "../../platform/process/start.ts";
import { parseDuration } from "../../values/duration.ts";
import { at } from "../../values/path.ts";
import { VaultError } from "./vault-error.ts";

/** The settings of a `conn3x_vault_secret` that select the server. An omitted setting is null. */
export interface VaultServerSettings {
  readonly address: string | null;
  readonly namespace: string | null;
  readonly ca_certificate: string | null;
}

export interface VaultConnection {
  /** The URL of the server, without a final slash. */
  readonly address: string;
  readonly namespace: string | undefined;
  readonly tls: TlsOptions;
  /** The time limit of one request in milliseconds. */
  readonly timeLimit: number;
}

/** The default of `VAULT_CLIENT_TIMEOUT` in Vault's client. */
const defaultTimeLimit = 60_000;

/** Returns `BAO_SUFFIX` or else `VAULT_SUFFIX`, as OpenBao's client does. An empty variable counts as unset. */
function findVariable(environment: NodeJS.ProcessEnv, suffix: string) {
  const name = [`BAO_${suffix}`, `VAULT_${suffix}`].find((one) => environment[one]);
  return name === undefined ? undefined : { name, value: environment[name]! };
}

const invalidSetting = (detail: string): VaultError =>
  new VaultError(errorDiagnostic("invalid-vault-setting", "Invalid Vault setting", detail));

/** @throws VaultError if a setting is missing or invalid, or if `-no-exec` or `-untrusted` forbids the connection */
export async function resolveConnection(
  settings: VaultServerSettings,
  environment: NodeJS.ProcessEnv,
): Promise<VaultConnection> {
  const address = resolveAddress(settings.address, environment);
  const getValue = (suffix: string) => findVariable(environment, suffix)?.value;
  const readFile = async (suffix: string): Promise<string | undefined> => {
    const variable = findVariable(environment, suffix);
    if (variable === undefined) return undefined;
    return readRegular(variable.value).then(String, (error) => {
      throw invalidSetting(
        `Failed to read ${variable.value}, which ${variable.name} names. ${systemErrorSentence(error)}`,
      );
    });
  };
  return {
    address,
    namespace: (settings.namespace ?? getValue("NAMESPACE")) || undefined,
    tls: {
      ca: settings.ca_certificate ?? (await readFile("CACERT")) ?? getValue("CACERT_BYTES"),
      certificate: await readFile("CLIENT_CERT"),
      privateKey: await readFile("CLIENT_KEY"),
      serverName: getValue("TLS_SERVER_NAME"),
      skipsVerification: /^(1|t|true)$/i.test(getValue("SKIP_VERIFY") ?? ""),
    },
    timeLimit: readTimeLimit(environment),
  };
}

function resolveAddress(configured: string | null, environment: NodeJS.ProcessEnv): string {
  const refuse = (detail: string) =>
    new VaultError(
      errorDiagnostic("vault-not-allowed", "Vault access not allowed", detail, { attribute: at("address") }),
    );
  if (isCheckoutUntrusted())
    throw refuse(
      "Secrets are not read from Vault with -untrusted, because the configuration could disclose them.",
    );
  const variable = findVariable(environment, "ADDR");
  const address = configured === null ? undefined : normaliseAddress(configured);
  const fallback = variable && normaliseAddress(variable.value);
  if (address !== undefined && address !== fallback && !mayStartPrograms())
    throw refuse(
      `With -no-exec, the configuration cannot choose the server that receives your credentials. If you trust ${address}, set VAULT_ADDR or BAO_ADDR to that address.`,
    );
  const chosen = address ?? fallback;
  if (chosen !== undefined) return chosen;
  throw invalidSetting(
    variable === undefined
      ? 'The address of the server is missing. Set "address" in the block, or set VAULT_ADDR or BAO_ADDR.'
      : `${variable.name} must be an HTTP or HTTPS URL, such as https://vault.example.org:8200.`,
  );
}

/** Returns a URL without its login and final slash, or undefined if it is not an HTTP or HTTPS URL. */
function normaliseAddress(text: string): string | undefined {
  if (!/^https?:\/\//.test(text) || !URL.canParse(text)) return undefined;
  const { origin, pathname } = new URL(text);
  return origin + pathname.replace(/\/+$/, "");
}

function readTimeLimit(environment: NodeJS.ProcessEnv): number {
  const variable = findVariable(environment, "CLIENT_TIMEOUT");
  if (variable === undefined) return defaultTimeLimit;
  const limit = parseDuration(variable.value);
  if (limit === undefined)
    throw invalidSetting(`${variable.name} must be a number of seconds or a duration such as 30s.`);
  return limit || defaultTimeLimit;
}

/**
 * Returns the token from the environment, or from the file that `vault login` writes.
 *
 * @throws VaultError if there is no token
 */
export async function findDefaultToken(environment: NodeJS.ProcessEnv): Promise<string> {
  const path = join(environment.HOME || homedir(), ".vault-token");
  const token =
    findVariable(environment, "TOKEN")?.value ??
    (await readRegular(path).then(String, (error: NodeJS.ErrnoException) => {
      if (error.code === "ENOENT") return "";
      throw invalidSetting(`Failed to read ${path}. ${systemErrorSentence(error)}`);
    }));
  if (token.trim() !== "") return token;
  throw new VaultError(
    errorDiagnostic(
      "vault-login-failed",
      "Missing Vault token",
      'No login is configured. Run "vault login" or "bao login", set VAULT_TOKEN or BAO_TOKEN, or add an approle or jwt block.',
    ),
  );
}
