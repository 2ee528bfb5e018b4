/**
 * @module The schema of the `s3` backend, with the same names and types as in OpenTofu 1.12.
 * Source: https://opentofu.org/docs/language/settings/backends/s3/
 */
import {
  boolType,
  mapOf,
  numberType,
  objectOf,
  setOf,
  stringType,
  type Type,
} from "../../../../values/type.ts";
import type { BackendSettingsSchema } from "../settings.ts";

const text = { type: stringType };
const flag = { type: boolType };
const count = { type: numberType };
const names = { type: setOf(stringType) };
const tags = { type: mapOf(stringType) };

const nested = (attributes: Readonly<Record<string, Type>>) => ({
  type: objectOf(attributes, Object.keys(attributes)),
});

const roleAttributes = {
  role_arn: stringType,
  session_name: stringType,
  duration: stringType,
  policy: stringType,
  policy_arns: names.type,
};

/** The settings. Their environment variables are read in `s3-settings.ts`, because most have several or are nested. */
export const s3Spec: BackendSettingsSchema = {
  bucket: text,
  key: text,
  region: text,
  workspace_key_prefix: text,
  use_lockfile: flag,
  dynamodb_table: text,

  encrypt: flag,
  kms_key_id: text,
  sse_customer_key: text,
  acl: text,
  state_tags: tags,
  lock_tags: tags,
  skip_s3_checksum: flag,

  endpoints: nested({ s3: stringType, sts: stringType, iam: stringType, dynamodb: stringType }),
  sts_region: text,
  use_path_style: flag,
  use_dualstack_endpoint: flag,
  use_fips_endpoint: flag,
  custom_ca_bundle: text,
  insecure: flag,
  http_proxy: text,
  https_proxy: text,
  no_proxy: text,
  max_retries: count,
  retry_mode: text,

  access_key: text,
  secret_key: text,
  token: text,
  profile: text,
  shared_config_files: names,
  shared_credentials_files: names,
  assume_role: nested({
    ...roleAttributes,
    external_id: stringType,
    tags: tags.type,
    transitive_tag_keys: names.type,
  }),
  assume_role_with_web_identity: nested({
    ...roleAttributes,
    web_identity_token: stringType,
    web_identity_token_file: stringType,
  }),
  skip_metadata_api_check: flag,
  ec2_metadata_service_endpoint: text,
  ec2_metadata_service_endpoint_mode: text,
  allowed_account_ids: names,
  forbidden_account_ids: names,

  // These settings disable checks that Conn3x never performs.
  skip_credentials_validation: flag,
  skip_region_validation: flag,
  skip_requesting_account_id: flag,

  // OpenTofu has deprecated these settings, but still accepts them.
  endpoint: text,
  sts_endpoint: text,
  iam_endpoint: text,
  dynamodb_endpoint: text,
  force_path_style: flag,
  shared_credentials_file: text,
  role_arn: text,
  session_name: text,
  external_id: text,
  assume_role_duration_seconds: count,
  assume_role_policy: text,
  assume_role_policy_arns: names,
  assume_role_tags: tags,
  assume_role_transitive_tag_keys: names,
};
