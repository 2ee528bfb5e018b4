/** @module Opens `conn3x_vault_secret` resources. */

import pLimit from "p-limit";
import { errorDiagnostic } from "../../diagnostics/diagnostic.ts";
import type { PlainObject } from "../../values/plain-data.ts";
import { registerSecrets } from "../../values/secrets/secret-registry.ts";
import type { SecretReading } from "../index.ts";
import { readKvSecret } from "./read-kv-secret.ts";
import { findDefaultToken, resolveConnection, type VaultServerSettings } from "./vault-connection.ts";
import { VaultError } from "./vault-error.ts";
import { createTokenPool, type TokenLease, type VaultLogin } from "./vault-login.ts";

/** Reads the secret that the validated settings of a `conn3x_vault_secret` describe. */
export type VaultReader = (settings: PlainObject) => Promise<SecretReading>;

/** The settings as the schema declares them. An omitted setting or block is null. */
interface VaultSecretSettings extends VaultServerSettings {
  readonly path: string;
  readonly mount: string | null;
  readonly version: number | null;
  readonly token: string | null;
  readonly approle: {
    readonly role_id: string | null;
    readonly secret_id: string | null;
    readonly mount: string | null;
  } | null;
  readonly jwt: {
    readonly token: string | null;
    readonly role: string | null;
    readonly mount: string | null;
  } | null;
}

/** Limits the connections when a resource has one instance for each of a thousand hosts. */
const maxConcurrentReads = 10;

/**
 * Creates a reader whose resources share their logins.
 *
 * @param signal cancels the logins and reads in progress, but not the revocation of tokens
 */
export function createVaultReader(environment: NodeJS.ProcessEnv, signal: AbortSignal): VaultReader {
  const acquireToken = createTokenPool(signal);
  const limit = pLimit(maxConcurrentReads);
  /** The recent failures that affect a whole server, by address. Otherwise each waiting read would also time out. */
  const outages = new Map<string, VaultError>();
  let pending = 0;
  const read: VaultReader = async (plain) => {
    const settings = plain as unknown as VaultSecretSettings;
    let lease: TokenLease | undefined;
    let address = "";
    try {
      const connection = await resolveConnection(settings, environment);
      address = connection.address;
      if (outages.has(address)) throw outages.get(address);
      const login = findLogin(settings);
      lease = login && acquireToken(connection, login);
      const token = checkToken(
        (await lease?.token) ?? settings.token ?? (await findDefaultToken(environment)),
      );
      const { mount, path, version } = settings;
      const attributes = await readKvSecret(connection, {
        mount: mount ?? "secret",
        path,
        version,
        token,
        signal,
      });
      return { attributes, release: lease?.release };
    } catch (error) {
      if (!(error instanceof VaultError)) {
        await lease?.release();
        throw error;
      }
      if (error.diagnostic.code === "vault-request-failed") outages.set(address, error);
      return { problem: error.diagnostic, release: lease?.release };
    } finally {
      if (--pending === 0) outages.clear();
    }
  };
  return (plain) => {
    pending++;
    return limit(read, plain);
  };
}

function findLogin({ approle, jwt }: VaultSecretSettings): VaultLogin | undefined {
  // Credentials often come from files, which end with a line break.
  if (typeof approle?.role_id === "string") {
    const body = { role_id: approle.role_id.trim(), secret_id: approle.secret_id?.trim() };
    return { method: "approle", mount: approle.mount ?? "approle", body };
  }
  if (typeof jwt?.token !== "string") return undefined;
  return {
    method: "jwt",
    mount: jwt.mount ?? "jwt",
    body: { jwt: jwt.token.trim(), role: jwt.role ?? undefined },
  };
}

/** Registers a token for masking and returns it without surrounding white space. */
function checkToken(text: string): string {
  const token = text.trim();
  registerSecrets([token]);
  if (/^[!-~]+$/.test(token)) return token;
  const detail = "The token is empty, or contains spaces or characters other than ASCII. Check its source.";
  throw new VaultError(errorDiagnostic("invalid-vault-setting", "Invalid Vault setting", detail));
}
