/**
 * @module Reads the profiles in the AWS config and credentials files.
 * Source: https://docs.aws.amazon.com/sdkref/latest/guide/file-format.html
 */
import type * as AwsLibrary from "./aws-library.ts";
import type { CredentialSettings } from "./credential-settings.ts";

/** The settings of each profile by its name. A section `[services NAME]` has the key `services.NAME`. */
export type Profiles = Readonly<Record<string, Readonly<Record<string, string | undefined>> | undefined>>;

/** Reads both files. A missing file counts as empty. */
export const readProfiles = (aws: typeof AwsLibrary, settings: CredentialSettings): Promise<Profiles> =>
  aws.parseKnownFiles({ configFilepath: settings.configFile, filepath: settings.credentialsFile });

/**
 * Returns the `endpoint_url` that a profile sets for a service. The SDK would ignore the backend's `profile` setting.
 * Source: https://docs.aws.amazon.com/sdkref/latest/guide/feature-ss-endpoints.html
 */
export function findProfileEndpoint(
  profiles: Profiles,
  name: string,
  service: "s3" | "sts",
): string | undefined {
  const profile = profiles[name] ?? {};
  const ignores = process.env.AWS_IGNORE_CONFIGURED_ENDPOINT_URLS ?? profile.ignore_configured_endpoint_urls;
  if (ignores?.toLowerCase() === "true") return undefined;
  return profiles[`services.${profile.services}`]?.[`${service}.endpoint_url`] ?? profile.endpoint_url;
}
