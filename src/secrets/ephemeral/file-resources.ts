/** @module Declares the ephemeral resources that decrypt a file on the controller. */
import { dynamic, oneOf, string } from "../../values/schema/schema.ts";
import { contentEncodings } from "../content-encoding.ts";
import type { EphemeralResourceType } from "./ephemeral-resource-type.ts";

const path = string({
  required: true,
  description:
    "The path of the encrypted file. It is relative to the root module, so use `path.module` in a child module.",
});

const encoding = oneOf(contentEncodings, {
  optional: true,
  description: "The form of the result: `text` (the default) for UTF-8, or `base64` for a binary file.",
});

const content = string({
  computed: true,
  sensitive: true,
  description: "The decrypted content of the file.",
});

export const sopsResource: EphemeralResourceType = {
  type: "conn3x_sops",
  example: `ephemeral "conn3x_sops" "secrets" {
  path = "secrets.yaml"
}

resource "conn3x_file" "password" {
  path           = "/etc/app/db-password"
  mode           = "0600"
  secret_content = ephemeral.conn3x_sops.secrets.data.db.password

  ssh = {
    address = "192.0.2.10"
  }
}`,
  schema: {
    version: 0,
    description:
      "The decrypted values of a sops file. The file's MAC is verified, and the keys are found in the same way as for `provider::conn3x::sops`.",
    attributes: {
      path,
      encoding,
      data: dynamic({
        computed: true,
        sensitive: true,
        description:
          "The decrypted document: an object for a YAML, JSON or dotenv file, and a string for a binary file.",
      }),
    },
    blocks: {},
  },
};

export const ageResource: EphemeralResourceType = {
  type: "conn3x_age",
  example: `ephemeral "conn3x_age" "tls_key" {
  path = "tls.key.age"
}

resource "conn3x_file" "tls_key" {
  path           = "/etc/ssl/private/app.key"
  mode           = "0600"
  secret_content = ephemeral.conn3x_age.tls_key.content

  ssh = {
    address = "192.0.2.10"
  }
}`,
  schema: {
    version: 0,
    description:
      "The decrypted content of a file that is encrypted with age. The keys are found in the same way as for `provider::conn3x::age`.",
    attributes: { path, encoding, content },
    blocks: {},
  },
};

export const ansibleVaultResource: EphemeralResourceType = {
  type: "conn3x_ansible_vault",
  example: `ephemeral "conn3x_age" "vault_password" {
  path = "vault-password.age"
}

ephemeral "conn3x_ansible_vault" "secrets" {
  path     = "group_vars/all/vault.yml"
  password = chomp(ephemeral.conn3x_age.vault_password.content)
}

resource "conn3x_file" "password" {
  path           = "/etc/app/db-password"
  mode           = "0600"
  secret_content = yamldecode(ephemeral.conn3x_ansible_vault.secrets.content).db_password

  ssh = {
    address = "192.0.2.10"
  }
}`,
  schema: {
    version: 0,
    description: "The decrypted content of a file that is encrypted with `ansible-vault`.",
    attributes: {
      path,
      password: string({ required: true, sensitive: true, description: "The vault password." }),
      encoding,
      content,
    },
    blocks: {},
  },
};
