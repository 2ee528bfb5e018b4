/**
 * @module Validates the settings of the `s3` backend, and applies the defaults and environment variables of OpenTofu.
 * Source: https://opentofu.org/docs/language/settings/backends/s3/
 */
import { posix } from "node:path";
import { type DiagnosticCallback, errorDiagnostic } from "../../../../diagnostics/diagnostic.ts";
import { type ProxySettings, readProxySettings } from "../../../../platform/http/proxy-settings.ts";
import { defaultWorkspace } from "../../../../values/urn.ts";
import type { BackendSettingValues } from "../settings.ts";
import { type CredentialSettings, readCredentialSettings } from "./credential-settings.ts";
import { checkRedirectingSettings } from "./redirecting-settings.ts";
import { createSettingReader, expandPath, type SettingReader } from "./setting-reader.ts";

/** The server-side encryption of all objects. The customer's key is encoded in base64. */
export type ServerSideEncryption =
  | { readonly kind: "s3" }
  | { readonly kind: "kms"; readonly keyId: string }
  | { readonly kind: "customer"; readonly key: string };

export interface AwsConnectionSettings {
  readonly region: string;
  readonly stsRegion: string;
  readonly s3Endpoint: URL | undefined;
  readonly stsEndpoint: URL | undefined;
  readonly usesPathStyle: boolean;
  /** Undefined leaves the choice to the environment and the profile, as it does for `usesFips` and `retryMode`. */
  readonly usesDualStack: true | undefined;
  readonly usesFips: true | undefined;
  /** The path of a PEM file with the authorities to trust. */
  readonly caBundle: string | undefined;
  readonly isInsecure: boolean;
  readonly proxy: ProxySettings;
  readonly retries: number;
  readonly retryMode: string | undefined;
}

export interface S3Settings {
  readonly bucket: string;
  /** The key of the default workspace's state. */
  readonly key: string;
  readonly workspacePrefix: string;
  readonly usesLockFile: boolean;
  readonly dynamoDbTable: string | undefined;
  readonly encryption: ServerSideEncryption | undefined;
  /** Whether an encryption key is configured but has no effect, because `encrypt` is not set. */
  readonly hasUnusedKey: boolean;
  readonly acl: string | undefined;
  readonly stateTags: Readonly<Record<string, string>> | undefined;
  readonly lockTags: Readonly<Record<string, string>> | undefined;
  readonly skipsChecksum: boolean;
  readonly connection: AwsConnectionSettings;
  readonly credentials: CredentialSettings;
}

/** Validates the settings without reading any file. Returns undefined after reporting any errors. */
export function parseS3Settings(
  settings: BackendSettingValues,
  environment: NodeJS.ProcessEnv,
  report: DiagnosticCallback,
): S3Settings | undefined {
  const problems: string[] = [];
  const reader = createSettingReader(settings, environment, (detail) => problems.push(detail));
  const required = (name: string): string =>
    reader.text(name) ??
    reader.reject(
      `The setting "${name}" is required. Set it in the backend block, or with -backend-config=${name}=….`,
    ) ??
    "";
  const key = readEncryptionKey(reader);
  const parsed: S3Settings = {
    bucket: required("bucket"),
    key: checkKey(reader, "key", required("key")),
    // The keys of workspaces have no repeated slashes, so a listing with such a prefix would find none.
    workspacePrefix: checkKey(
      reader,
      "workspace_key_prefix",
      String(settings.workspace_key_prefix ?? "env:"),
    ).replace(/\/+/g, "/"),
    usesLockFile: reader.flag("use_lockfile") === true,
    dynamoDbTable: reader.text("dynamodb_table"),
    encryption: reader.flag("encrypt") ? (key ?? { kind: "s3" }) : undefined,
    hasUnusedKey: key !== undefined && !reader.flag("encrypt"),
    acl: reader.text("acl"),
    stateTags: reader.tags("state_tags"),
    lockTags: reader.tags("lock_tags"),
    skipsChecksum: reader.flag("skip_s3_checksum") === true,
    connection: readConnection(reader),
    credentials: readCredentialSettings(reader),
  };
  for (const detail of problems)
    report(errorDiagnostic("invalid-backend-configuration", 'Invalid "s3" backend configuration', detail));
  if (problems.length > 0) return undefined;
  const refusal = checkRedirectingSettings(reader, parsed.credentials);
  if (refusal === undefined) return parsed;
  report(refusal);
  return undefined;
}

/** Returns the key of a workspace's state. */
export const getStateKey = ({ key, workspacePrefix }: S3Settings, workspace: string): string =>
  workspace === defaultWorkspace ? key : posix.join(workspacePrefix, workspace, key);

/**
 * Returns the prefix of the objects that Conn3x stores next to a workspace's state, such as the history. Neither engine
 * takes them for workspaces, because the key of a workspace must end with the configured key.
 */
export const getCompanionPrefix = (settings: S3Settings, workspace: string): string =>
  `${getStateKey(settings, workspace)}.conn3x/`;

function checkKey(reader: SettingReader, name: string, key: string): string {
  // A URL cannot address an object whose key has a segment "." or "..".
  if (/^\/|\/$|(?:^|\/)\.\.?(?:\/|$)/.test(key))
    reader.reject(`"${name}" must not begin or end with a slash, or contain the segments "." or "..".`);
  return key;
}

function readEncryptionKey(reader: SettingReader): ServerSideEncryption | undefined {
  const keyId = reader.text("kms_key_id");
  const key = reader.text("sse_customer_key", "AWS_SSE_CUSTOMER_KEY");
  if (key === undefined) return keyId === undefined ? undefined : { kind: "kms", keyId };
  const name = '"sse_customer_key" (or AWS_SSE_CUSTOMER_KEY)';
  if (keyId !== undefined) return reader.reject(`Only one of "kms_key_id" and ${name} can be set.`);
  if (/^[A-Za-z0-9+/]{43}=$/.test(key)) return { kind: "customer", key };
  return reader.reject(
    `${name} must be 32 bytes in base64, such as the output of "openssl rand -base64 32".`,
  );
}

function readConnection(reader: SettingReader): AwsConnectionSettings {
  const { environment } = reader;
  reader.rejectBoth("use_path_style", "force_path_style");
  const region =
    reader.text("region", "AWS_REGION", "AWS_DEFAULT_REGION") ??
    reader.reject('The setting "region" is required. Set it in the backend block, or with AWS_REGION.') ??
    "";
  const stsRegion = reader.text("sts_region") ?? region;
  // A region becomes part of a host name.
  if (!/^[\w-]*$/.test(region + stsRegion))
    reader.reject('"region" and "sts_region" must be names such as "eu-central-1".');
  const retryMode = reader.text("retry_mode");
  if (retryMode !== undefined && retryMode !== "standard" && retryMode !== "adaptive")
    reader.reject('"retry_mode" must be "standard" or "adaptive".');
  const caBundle = reader.text("custom_ca_bundle", "AWS_CA_BUNDLE");
  const proxy = readProxySettings(environment);
  return {
    region,
    stsRegion,
    s3Endpoint: readEndpoint(reader, "s3", "endpoint"),
    stsEndpoint: readEndpoint(reader, "sts", "sts_endpoint"),
    usesPathStyle: reader.flag("use_path_style") ?? reader.flag("force_path_style") ?? false,
    usesDualStack: reader.flag("use_dualstack_endpoint") || undefined,
    usesFips: reader.flag("use_fips_endpoint") || undefined,
    caBundle: caBundle && expandPath(caBundle, environment),
    isInsecure: reader.flag("insecure") === true,
    proxy: {
      httpProxy: reader.text("http_proxy") ?? proxy.httpProxy,
      httpsProxy: reader.text("https_proxy") ?? proxy.httpsProxy,
      noProxy: reader.text("no_proxy") ?? proxy.noProxy,
    },
    retries: reader.count("max_retries") ?? 5,
    retryMode,
  };
}

function readEndpoint(reader: SettingReader, service: "s3" | "sts", deprecated: string): URL | undefined {
  const [name, upper] = [`endpoints.${service}`, service.toUpperCase()];
  reader.rejectBoth(name, deprecated);
  const text =
    reader.text(name) ??
    reader.text(deprecated, `AWS_ENDPOINT_URL_${upper}`, `AWS_${upper}_ENDPOINT`, "AWS_ENDPOINT_URL");
  if (text === undefined) return undefined;
  const address = text.includes("://") ? text : `https://${text}`;
  const url = URL.canParse(address) ? new URL(address) : undefined;
  if (url !== undefined && /^https?:$/.test(url.protocol) && url.href === url.origin + url.pathname)
    return url;
  return reader.reject(
    `"${name}" (or AWS_ENDPOINT_URL_${upper}) must be an http:// or https:// URL without a login or a query.`,
  );
}
