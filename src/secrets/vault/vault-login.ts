/** @module Logs in with AppRole or JWT. Resources with the same login share one token until the last one is closed. */
import { type Diagnostic, errorDiagnostic, warningDiagnostic } from "../../diagnostics/diagnostic.ts";
import { at } from "../../values/path.ts";
import { registerSecrets } from "../../values/secrets/secret-registry.ts";
import type { VaultConnection } from "./vault-connection.ts";
import { VaultError } from "./vault-error.ts";
import { describeResponse, getMember, requestError, sendVaultRequest } from "./vault-request.ts";

export interface VaultLogin {
  /** The name of the block that configures the login. */
  readonly method: "approle" | "jwt";
  /** The path of the auth method, without `auth/`. */
  readonly mount: string;
  /** The parameters of the method's login endpoint. */
  readonly body: object;
}

/** One resource's use of a token. */
export interface TokenLease {
  /** Rejects with a {@link VaultError} if the login fails. */
  readonly token: Promise<string>;
  /** Ends the use, and revokes the token if it was the last one. Returns a warning if the token could not be revoked. */
  release(): Promise<readonly Diagnostic[]>;
}

interface IssuedToken {
  readonly token: string;
  /** False for a batch token, which Vault does not store and therefore cannot revoke. */
  readonly isRevocable: boolean;
}

/** A revocation also runs after Ctrl-C, so its time limit in milliseconds is short. */
const revocationTimeLimit = 5000;

/** Creates a function that logs in, or reuses the token of an identical login that is still in use. */
export function createTokenPool(
  signal: AbortSignal,
): (connection: VaultConnection, login: VaultLogin) => TokenLease {
  const shared = new Map<string, { readonly issued: Promise<IssuedToken>; users: number }>();
  return (connection, login) => {
    const key = JSON.stringify([connection, login]);
    const entry = shared.getOrInsertComputed(key, () => ({
      issued: logIn(connection, login, signal),
      users: 0,
    }));
    entry.users++;
    return {
      token: entry.issued.then(({ token }) => token),
      async release() {
        if (--entry.users > 0) return [];
        shared.delete(key);
        const issued = await entry.issued.catch(() => undefined);
        return issued?.isRevocable ? revoke(connection, issued.token) : [];
      },
    };
  };
}

async function logIn(
  connection: VaultConnection,
  { method, mount, body }: VaultLogin,
  signal: AbortSignal,
): Promise<IssuedToken> {
  const response = await sendVaultRequest(connection, { path: `auth/${mount}/login`, body, signal });
  const token = getMember(response.json, "auth", "client_token");
  if (typeof token === "string" && token !== "") {
    registerSecrets([token]);
    return { token, isRevocable: getMember(response.json, "auth", "token_type") !== "batch" };
  }
  const detail = `The login at auth/${mount} on ${connection.address} returned no token: ${describeResponse(response)}. Check the credentials in the ${method} block, and that the auth method is enabled at that path.`;
  throw new VaultError(
    errorDiagnostic("vault-login-failed", "Failed to log in to Vault", detail, { attribute: at(method) }),
  );
}

async function revoke(connection: VaultConnection, token: string): Promise<readonly Diagnostic[]> {
  const limited = { ...connection, timeLimit: Math.min(connection.timeLimit, revocationTimeLimit) };
  try {
    const response = await sendVaultRequest(limited, { path: "auth/token/revoke-self", token, body: {} });
    // A token that has expired or reached its use limit no longer exists.
    if (response.status < 300 || /\binvalid token\b/.test(response.text)) return [];
    throw requestError(connection, describeResponse(response));
  } catch (error) {
    if (!(error instanceof VaultError)) throw error;
    const detail = `${error.diagnostic.detail} The token that Conn3x created stays valid until it expires. Revoking it requires the "update" capability on auth/token/revoke-self, which the default policy grants.`;
    return [warningDiagnostic("vault-token-not-revoked", "Failed to revoke the Vault token", detail)];
  }
}
