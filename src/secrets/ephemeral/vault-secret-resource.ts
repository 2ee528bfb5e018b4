/** @module Declares the ephemeral resource that reads a secret from HashiCorp Vault or OpenBao. */
import { dynamic, number, string, stringMap } from "../../values/schema/schema.ts";
import type { EphemeralResourceType } from "./ephemeral-resource-type.ts";

/** Rejects `.` and `..` segments, with which a path could reach other endpoints, such as the one that returns the token. */
function checkApiPath(path: string): string | undefined {
  const segments = path.replace(/^\/|\/$/g, "").split("/");
  return segments.some((segment) => ["", ".", ".."].includes(segment))
    ? 'must consist of names that are separated by single slashes, without "." or ".."'
    : undefined;
}

const checkAddress = (address: string): string | undefined =>
  /^https?:\/\/[^/@?#]+(\/[^?#]*)?$/.test(address) && URL.canParse(address)
    ? undefined
    : "must be an HTTP or HTTPS URL without a user name or query, such as https://vault.example.org:8200";

const authMount = (name: string) =>
  string({
    optional: true,
    default: name,
    check: checkApiPath,
    description: `The path at which the auth method is enabled, without \`auth/\`. Defaults to \`${name}\`.`,
  });

export const vaultSecretResource: EphemeralResourceType = {
  type: "conn3x_vault_secret",
  example: `ephemeral "conn3x_vault_secret" "db" {
  mount = "secret"
  path  = "shop/db"
}

resource "conn3x_file" "password" {
  path           = "/etc/app/db-password"
  mode           = "0600"
  secret_content = ephemeral.conn3x_vault_secret.db.data.password

  ssh = {
    address = "192.0.2.10"
  }
}`,
  schema: {
    version: 0,
    description: "A secret in a KV version 2 secrets engine of HashiCorp Vault or OpenBao.",
    attributes: {
      path: string({
        required: true,
        check: checkApiPath,
        description:
          "The path of the secret within the mount, as in `vault kv get -mount=MOUNT PATH`. Do not add `data/`.",
      }),
      mount: string({
        optional: true,
        default: "secret",
        check: checkApiPath,
        description: "The path at which the secrets engine is enabled. Defaults to `secret`.",
      }),
      version: number({
        optional: true,
        computed: true,
        check: (version) =>
          Number.isSafeInteger(version) && version > 0 ? undefined : "must be a positive whole number",
        description:
          "The version of the secret. Defaults to the latest version, whose number the attribute then contains.",
      }),
      address: string({
        optional: true,
        check: checkAddress,
        description: "The URL of the server. Defaults to `BAO_ADDR` or `VAULT_ADDR`.",
      }),
      namespace: string({
        optional: true,
        check: (namespace) =>
          /^[!-~]*$/.test(namespace) ? undefined : "must contain only printable ASCII characters",
        description:
          "The namespace of the secret and the login. Defaults to `BAO_NAMESPACE` or `VAULT_NAMESPACE`.",
      }),
      ca_certificate: string({
        optional: true,
        description:
          "The CA certificates that the server's certificate is verified with, in PEM format. Defaults to the file in `BAO_CACERT` or `VAULT_CACERT`, or else to the system's CAs.",
      }),
      token: string({
        optional: true,
        sensitive: true,
        oneOf: "login",
        description:
          "The token. If no login is configured, the token comes from `BAO_TOKEN`, `VAULT_TOKEN` or `~/.vault-token`.",
      }),
      data: dynamic({
        computed: true,
        sensitive: true,
        description: "The keys and values of the secret, as an object.",
      }),
      custom_metadata: stringMap({ computed: true, description: "The custom metadata of the secret." }),
    },
    blocks: {
      approle: {
        description: "Logs in with the AppRole auth method. The token is revoked after use.",
        oneOf: "login",
        attributes: {
          role_id: string({
            optional: true,
            sensitive: true,
            description: "The role ID. If it is null, the block is ignored.",
          }),
          secret_id: string({
            optional: true,
            sensitive: true,
            description: "The secret ID. It can be omitted if the role does not require one.",
          }),
          mount: authMount("approle"),
        },
        blocks: {},
      },
      jwt: {
        description:
          "Logs in with the JWT auth method, for example with the ID token of a CI job. The token is revoked after use.",
        oneOf: "login",
        attributes: {
          token: string({
            optional: true,
            sensitive: true,
            description: "The signed JSON Web Token. If it is null, the block is ignored.",
          }),
          role: string({
            optional: true,
            description: "The role. Defaults to the default role of the auth method.",
          }),
          mount: authMount("jwt"),
        },
        blocks: {},
      },
    },
  },
};
