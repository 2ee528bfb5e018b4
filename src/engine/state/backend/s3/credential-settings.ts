/** @module The settings that select the AWS credentials of the `s3` backend. */

import type { AssumeRoleRequest } from "@aws-sdk/client-sts";
import { parseDuration } from "../../../../values/duration.ts";
import { expandPath, type SettingReader } from "./setting-reader.ts";

export interface AwsCredentials {
  readonly accessKeyId: string;
  readonly secretAccessKey: string;
  readonly sessionToken?: string;
  readonly expiration?: Date;
}

type RoleParameters = Pick<
  AssumeRoleRequest,
  "RoleArn" | "RoleSessionName" | "DurationSeconds" | "Policy" | "PolicyArns"
>;

/** A role that is assumed with an OpenID Connect token. The file is read only if there is no literal token. */
export interface WebIdentity {
  readonly role: RoleParameters;
  readonly token: string | undefined;
  readonly tokenFile: string | undefined;
}

/** Where the first credentials come from. `profile` also covers the container and instance metadata services. */
export type CredentialSource =
  | { readonly kind: "keys"; readonly keys: AwsCredentials }
  | ({ readonly kind: "web-identity" } & WebIdentity)
  | { readonly kind: "profile" };

export interface CredentialSettings {
  readonly source: CredentialSource;
  /** The profile that the settings or the environment name. */
  readonly profile: string | undefined;
  readonly configFile: string;
  readonly credentialsFile: string;
  /** Whether the backend's settings replace one of the user's own AWS files. */
  readonly hasCustomFiles: boolean;
  readonly usesContainer: boolean;
  readonly usesInstanceMetadata: boolean;
  /** The settings that the AWS SDK accepts only as environment variables, by the name of the variable. */
  readonly variables: Readonly<Record<string, string>>;
  /** The role to assume with the first credentials. */
  readonly role: AssumeRoleRequest | undefined;
  readonly allowedAccounts: readonly string[] | undefined;
  readonly forbiddenAccounts: readonly string[] | undefined;
}

export function readCredentialSettings(reader: SettingReader): CredentialSettings {
  const { environment } = reader;
  reader.rejectBoth("allowed_account_ids", "forbidden_account_ids");
  reader.rejectBoth("shared_credentials_file", "shared_credentials_files");
  const config = readSharedFile(reader, "config", "AWS_CONFIG_FILE");
  const credentials = readSharedFile(reader, "credentials", "AWS_SHARED_CREDENTIALS_FILE");
  const mode = reader.text("ec2_metadata_service_endpoint_mode");
  if (mode !== undefined && mode !== "IPv4" && mode !== "IPv6")
    reader.reject('"ec2_metadata_service_endpoint_mode" must be "IPv4" or "IPv6".');
  const variables = Object.entries({
    AWS_CONFIG_FILE: config.override,
    AWS_SHARED_CREDENTIALS_FILE: credentials.override,
    AWS_EC2_METADATA_SERVICE_ENDPOINT: reader.text("ec2_metadata_service_endpoint"),
    AWS_EC2_METADATA_SERVICE_ENDPOINT_MODE: mode,
  });
  return {
    source: selectSource(reader),
    profile: reader.text("profile", "AWS_PROFILE", "AWS_DEFAULT_PROFILE"),
    configFile: config.path,
    credentialsFile: credentials.path,
    hasCustomFiles: config.isCustom || credentials.isCustom,
    usesContainer: Boolean(
      environment.AWS_CONTAINER_CREDENTIALS_RELATIVE_URI || environment.AWS_CONTAINER_CREDENTIALS_FULL_URI,
    ),
    usesInstanceMetadata: !(
      reader.flag("skip_metadata_api_check") ??
      environment.AWS_EC2_METADATA_DISABLED?.toLowerCase() === "true"
    ),
    variables: Object.fromEntries(variables.flatMap(([name, value]) => (value ? [[name, value]] : []))),
    role: readAssumedRole(reader),
    allowedAccounts: reader.names("allowed_account_ids"),
    forbiddenAccounts: reader.names("forbidden_account_ids"),
  };
}

/** Selects the AWS config or credentials file. `override` is its path if the SDK would not find the file itself. */
function readSharedFile(reader: SettingReader, kind: "config" | "credentials", variable: string) {
  const { environment } = reader;
  const setting = `shared_${kind}_files`;
  const [configured, second] = reader.names(setting) ?? reader.names(`shared_${kind}_file`) ?? [];
  if (second !== undefined)
    reader.reject(
      `The embedded engine supports only one file in "${setting}". Merge the files, or use -engine=tofu.`,
    );
  const standard = expandPath(environment[variable] || `~/.aws/${kind}`, environment);
  // OpenTofu reads AWS_SHARED_CONFIG_FILE in addition to the standard variable.
  const own = expandPath(environment[`AWS_SHARED_${kind.toUpperCase()}_FILE`] || standard, environment);
  const path = configured === undefined ? own : expandPath(configured, environment);
  return { path, isCustom: path !== own, override: path === standard ? undefined : path };
}

/** Applies OpenTofu's order of precedence, in which the `profile` setting overrides the environment but `AWS_PROFILE` does not. */
function selectSource(reader: SettingReader): CredentialSource {
  const { environment } = reader;
  if (reader.isSet("assume_role_with_web_identity")) return readWebIdentity(reader);
  if (reader.isSet("access_key") !== reader.isSet("secret_key"))
    reader.reject('"access_key" and "secret_key" must be set together.');
  const configured = asKeys(reader.text("access_key"), reader.text("secret_key"), reader.text("token"));
  if (configured !== undefined) return configured;
  if (reader.isSet("token")) reader.reject('"token" requires "access_key" and "secret_key".');
  if (reader.isSet("profile")) return { kind: "profile" };
  const ambient = asKeys(
    environment.AWS_ACCESS_KEY_ID || environment.AWS_ACCESS_KEY,
    environment.AWS_SECRET_ACCESS_KEY || environment.AWS_SECRET_KEY,
    environment.AWS_SESSION_TOKEN,
  );
  return ambient ?? (environment.AWS_WEB_IDENTITY_TOKEN_FILE ? readWebIdentity(reader) : { kind: "profile" });
}

const asKeys = (
  accessKeyId?: string,
  secretAccessKey?: string,
  sessionToken?: string,
): CredentialSource | undefined =>
  accessKeyId && secretAccessKey
    ? { kind: "keys", keys: { accessKeyId, secretAccessKey, ...(sessionToken ? { sessionToken } : {}) } }
    : undefined;

function readWebIdentity(reader: SettingReader): CredentialSource {
  const name = "assume_role_with_web_identity";
  reader.rejectBoth(`${name}.web_identity_token`, `${name}.web_identity_token_file`);
  const token = reader.text(`${name}.web_identity_token`, "AWS_WEB_IDENTITY_TOKEN");
  const file = reader.text(`${name}.web_identity_token_file`, "AWS_WEB_IDENTITY_TOKEN_FILE");
  if (token === undefined && file === undefined)
    reader.reject(`"${name}" requires "web_identity_token" or "web_identity_token_file".`);
  const role = {
    ...readRole(reader, name),
    RoleArn:
      reader.text(`${name}.role_arn`, "AWS_ROLE_ARN") ??
      reader.reject(`"${name}.role_arn" or AWS_ROLE_ARN is required to use a web identity token.`),
    RoleSessionName: reader.text(`${name}.session_name`, "AWS_ROLE_SESSION_NAME") ?? defaultSessionName,
  };
  return { kind: "web-identity", role, token, tokenFile: file && expandPath(file, reader.environment) };
}

const defaultSessionName = "conn3x";

/** The deprecated top-level settings, by the attribute of `assume_role` that replaces them. */
const deprecatedRoleSettings: Readonly<Record<string, string>> = {
  role_arn: "role_arn",
  session_name: "session_name",
  external_id: "external_id",
  duration: "assume_role_duration_seconds",
  policy: "assume_role_policy",
  policy_arns: "assume_role_policy_arns",
  tags: "assume_role_tags",
  transitive_tag_keys: "assume_role_transitive_tag_keys",
};

function readAssumedRole(reader: SettingReader): AssumeRoleRequest | undefined {
  for (const name of Object.values(deprecatedRoleSettings)) reader.rejectBoth("assume_role", name);
  const isNested = reader.isSet("assume_role");
  const path = (name: string): string => (isNested ? `assume_role.${name}` : deprecatedRoleSettings[name]!);
  const RoleArn = reader.text(path("role_arn"));
  if (RoleArn === undefined)
    return isNested ? reader.reject('"assume_role.role_arn" is required.') : undefined;
  const tags = reader.tags(path("tags"));
  return {
    RoleArn,
    RoleSessionName: reader.text(path("session_name")) ?? defaultSessionName,
    DurationSeconds: isNested
      ? readDuration(reader, path("duration"))
      : reader.count(path("duration")) || undefined,
    ...readPolicies(reader, path("policy"), path("policy_arns")),
    ExternalId: reader.text(path("external_id")),
    Tags: tags && Object.entries(tags).map(([Key, Value]) => ({ Key, Value })),
    TransitiveTagKeys: reader.names(path("transitive_tag_keys"))?.slice(),
  };
}

const readRole = (reader: SettingReader, name: string) => ({
  DurationSeconds: readDuration(reader, `${name}.duration`),
  ...readPolicies(reader, `${name}.policy`, `${name}.policy_arns`),
});

const readPolicies = (reader: SettingReader, policy: string, arns: string) => ({
  Policy: reader.text(policy)?.trim(),
  PolicyArns: reader.names(arns)?.map((arn) => ({ arn })),
});

/** Reads a duration such as `1h30m` as seconds. STS accepts from 15 minutes to 12 hours. */
function readDuration(reader: SettingReader, path: string): number | undefined {
  const text = reader.text(path);
  if (text === undefined) return undefined;
  const seconds = (parseDuration(text) ?? 0) / 1000;
  if (seconds >= 900 && seconds <= 43_200) return Math.floor(seconds);
  return reader.reject(`"${path}" must be a duration between "15m" and "12h", such as "1h30m".`);
}
