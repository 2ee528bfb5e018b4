/**
 * @module Reads the settings of the connection to Temporal.
 * Source of the variables: https://docs.temporal.io/references/client-environment-configuration
 */
import type { Configuration } from "../../compiler/index.ts";
import { systemErrorSentence } from "../../diagnostics/system-error.ts";
import { BackendError } from "../../engine/state/state-backend.ts";
import { readRegularSync } from "../../platform/files/read-regular.ts";

export interface TemporalSettings {
  readonly namespace: string;
  /** The options that the SDK's clients and workers both accept. */
  readonly connection: {
    readonly address: string;
    readonly apiKey?: string;
    readonly tls: false | TlsSettings;
  };
}

interface TlsSettings {
  readonly serverNameOverride?: string;
  readonly serverRootCACertificate?: Buffer;
  readonly clientCertPair?: { readonly crt: Buffer; readonly key: Buffer };
}

/** The variable with the path of a file that contains the API key. Temporal defines no such variable. */
const apiKeyFileVariable = "CONN3X_TEMPORAL_API_KEY_FILE";

/**
 * Combines the `temporal` block with the environment, which takes precedence. An API key or a TLS setting enables TLS.
 * @throws BackendError if there is no address, a file is unreadable, or the variables contradict each other
 */
export function readTemporalSettings(
  { fleet }: Pick<Configuration, "fleet">,
  environment: NodeJS.ProcessEnv,
): TemporalSettings {
  const address = environment.TEMPORAL_ADDRESS || fleet?.temporal?.address;
  if (fleet === undefined || address === undefined)
    throw new BackendError(
      "missing-temporal-address",
      "Missing Temporal address",
      'Workers need a fleet block with the address of a Temporal service. Add temporal { address = "HOST:PORT" } to the fleet block. To plan or apply without workers, use -local.',
    );
  const apiKey = readValue(environment, "TEMPORAL_API_KEY", apiKeyFileVariable)?.toString().trim();
  const tls = readTlsSettings(environment);
  const usesTls = readTlsSwitch(environment) ?? (apiKey !== undefined || Object.keys(tls).length > 0);
  return {
    namespace: environment.TEMPORAL_NAMESPACE || (fleet.temporal?.namespace ?? "default"),
    connection: { address, tls: usesTls && tls, ...(apiKey !== undefined && { apiKey }) },
  };
}

/** Returns a copy of an environment without the settings and credentials for Temporal. */
export const omitTemporalVariables = (environment: NodeJS.ProcessEnv): NodeJS.ProcessEnv =>
  Object.fromEntries(Object.entries(environment).filter(([name]) => !/^(CONN3X_)?TEMPORAL_/.test(name)));

function readTlsSettings(environment: NodeJS.ProcessEnv): TlsSettings {
  const [crt, key, authority] = ["CLIENT_CERT", "CLIENT_KEY", "SERVER_CA_CERT"].map((name) =>
    readValue(environment, `TEMPORAL_TLS_${name}_DATA`, `TEMPORAL_TLS_${name}_PATH`),
  );
  if ((crt === undefined) !== (key === undefined))
    throw createSettingsError(
      "Mutual TLS needs a certificate and its key. Set both TEMPORAL_TLS_CLIENT_CERT_PATH and TEMPORAL_TLS_CLIENT_KEY_PATH.",
    );
  const { TEMPORAL_TLS_SERVER_NAME: serverName } = environment;
  return {
    ...(serverName && { serverNameOverride: serverName }),
    ...(authority && { serverRootCACertificate: authority }),
    ...(crt && key && { clientCertPair: { crt, key } }),
  };
}

function readTlsSwitch({ TEMPORAL_TLS: text }: NodeJS.ProcessEnv): boolean | undefined {
  if (!text) return undefined;
  if (/^(true|false|1|0)$/i.test(text)) return /^(true|1)$/i.test(text);
  throw createSettingsError("TEMPORAL_TLS must be true or false.");
}

/** Returns the value of `dataVariable`, or the content of the file that `pathVariable` names. */
function readValue(
  environment: NodeJS.ProcessEnv,
  dataVariable: string,
  pathVariable: string,
): Buffer | undefined {
  const { [dataVariable]: data, [pathVariable]: path } = environment;
  if (data && path)
    throw createSettingsError(`Both ${dataVariable} and ${pathVariable} are set. Unset one of them.`);
  if (!path) return data ? Buffer.from(data) : undefined;
  try {
    return readRegularSync(path);
  } catch (error) {
    // The path is omitted, because it may be the key itself in the wrong variable.
    throw createSettingsError(
      `Could not read the file that ${pathVariable} names: ${systemErrorSentence(error)}`,
    );
  }
}

const createSettingsError = (detail: string): BackendError =>
  new BackendError("invalid-temporal-settings", "Invalid Temporal settings", detail);
