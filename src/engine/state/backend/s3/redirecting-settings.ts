/**
 * @module Stops a checkout from redirecting the controller's AWS credentials when `-no-exec` or `-untrusted` is set.
 * These credentials usually grant much more than access to a state, and a request carries the session token.
 */
import { type Diagnostic, errorDiagnostic } from "../../../../diagnostics/diagnostic.ts";
import { isExecutionForbidden } from "../../../../platform/process/start.ts";
import type { CredentialSettings } from "./credential-settings.ts";
import type { SettingReader } from "./setting-reader.ts";

/** The settings that select a server or a file to send, each with the environment variable that confirms its value. */
const variableBySetting = {
  "endpoints.s3": "AWS_ENDPOINT_URL_S3",
  endpoint: "AWS_ENDPOINT_URL_S3",
  "endpoints.sts": "AWS_ENDPOINT_URL_STS",
  sts_endpoint: "AWS_ENDPOINT_URL_STS",
  http_proxy: "HTTP_PROXY",
  https_proxy: "HTTPS_PROXY",
  ec2_metadata_service_endpoint: "AWS_EC2_METADATA_SERVICE_ENDPOINT",
  "assume_role_with_web_identity.web_identity_token_file": "AWS_WEB_IDENTITY_TOKEN_FILE",
};

/**
 * Returns an error for the first such setting that the environment does not confirm. Options from `-backend-config` are
 * not trusted either, because a checkout can contain the file in which `init` saves them.
 */
export function checkRedirectingSettings(
  reader: SettingReader,
  { hasCustomFiles }: CredentialSettings,
): Diagnostic | undefined {
  if (!isExecutionForbidden()) return undefined;
  const refuse = (setting: string, variable: string): Diagnostic =>
    errorDiagnostic(
      "untrusted-backend-setting",
      "Backend setting not allowed with -no-exec",
      `A checkout could use ${setting} to send your AWS credentials to any server. If you trust the value, also set it in the environment variable ${variable}.`,
    );
  for (const [setting, variable] of Object.entries(variableBySetting))
    if (reader.isSet(setting) && reader.text(setting) !== reader.environment[variable])
      return refuse(`"${setting}"`, variable);
  return hasCustomFiles
    ? refuse(
        '"shared_config_files" or "shared_credentials_files"',
        "AWS_CONFIG_FILE or AWS_SHARED_CREDENTIALS_FILE",
      )
    : undefined;
}
