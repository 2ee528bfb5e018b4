/** @module Selects the environment variables that a host inherits from a transport that does not use SSH. */

/**
 * The variables that give Conn3x or its engine an input variable, a decryption key, or access to the state, to Vault or
 * to the workers. Cloud credentials are not among them, because a program such as `kubectl` needs them to reach the host.
 */
const secretVariables = [
  /^TF_(VAR_|CLI_ARGS|ENCRYPTION$|HTTP_|TOKEN_)/,
  /^(PG_CONN_STR|PGPASSWORD|AWS_SSE_CUSTOMER_KEY|SOPS_AGE_KEY(_CMD)?|(VAULT|BAO)_TOKEN)$/,
  /^(CONN3X_(HISTORY_PASSPHRASE|WEBHOOK_URL)|TEMPORAL_(API_KEY|TLS_CLIENT_KEY_DATA))$/,
];

/** Returns the environment of this process without its secrets. */
export const getHostEnvironment = (): NodeJS.ProcessEnv =>
  Object.fromEntries(
    Object.entries(process.env).filter(([name]) => !secretVariables.some((pattern) => pattern.test(name))),
  );
