/**
 * @module Obtains AWS credentials from the source that the settings select. The SDK's own chain is not used, because it
 * prefers `AWS_PROFILE` to keys in the environment, and silently continues with the machine's role if a profile fails.
 * Either could give Conn3x another identity than OpenTofu.
 */
import { callbackify } from "node:util";
import type {
  AssumeRoleRequest,
  AssumeRoleWithWebIdentityRequest,
  Credentials,
  STSClient,
  STSClientConfig,
} from "@aws-sdk/client-sts";
import { systemErrorText } from "../../../../diagnostics/system-error.ts";
import { readRegular } from "../../../../platform/files/read-regular.ts";
import { isExecutionForbidden, mayStartPrograms } from "../../../../platform/process/start.ts";
import type * as AwsLibrary from "./aws-library.ts";
import { runCredentialProcess } from "./credential-process.ts";
import type { AwsCredentials, CredentialSettings, WebIdentity } from "./credential-settings.ts";
import type { Profiles } from "./profiles.ts";
import { S3Problem } from "./s3-problem.ts";

type CredentialProvider = () => Promise<AwsCredentials>;

export interface CredentialContext {
  readonly aws: typeof AwsLibrary;
  readonly settings: CredentialSettings;
  readonly profiles: Profiles;
  /** Creates a client for the configured STS endpoint. */
  readonly createStsClient: (credentials?: AwsCredentials) => STSClient;
  /** The configuration of the clients with which the SDK queries IAM Identity Center. */
  readonly clientConfig: Pick<STSClientConfig, "requestHandler">;
  /** Receives each secret before it is sent, so that it can be masked in errors. */
  readonly noteSecret: (secret: string) => void;
}

/**
 * Selects the source of the credentials, without querying it. The provider does not cache its result.
 *
 * @throws S3Problem if there is no source, or if it would start a program that is not allowed
 */
export async function createCredentialProvider(context: CredentialContext): Promise<CredentialProvider> {
  const { source, role } = context.settings;
  const first =
    source.kind === "keys"
      ? async () => source.keys
      : source.kind === "web-identity"
        ? () => useWebIdentity(context, source)
        : await selectProfileSource(context);
  return role === undefined ? first : async () => assumeRole(context, await first(), role);
}

/** Reads a file that a setting names. */
export const readSettingFile = (path: string, description: string): Promise<string> =>
  readRegular(path).then(String, (error: unknown) => {
    throw new S3Problem(`${description} could not be read: ${systemErrorText(error)}`);
  });

/** The profile settings that indicate a source of credentials. */
const credentialKey =
  /^(?:aws_access_key_id|role_arn|credential_process|credential_source|login_session|sso_.*)$/;

async function selectProfileSource(context: CredentialContext): Promise<CredentialProvider> {
  const { aws, settings, profiles, clientConfig } = context;
  const profile = settings.profile ?? "default";
  const files = { configFilepath: settings.configFile, filepath: settings.credentialsFile };
  if (settings.profile !== undefined && profiles[profile] === undefined)
    throw new S3Problem(
      `the AWS profile "${profile}" was not found. Check "profile" and AWS_PROFILE, or create it with "aws configure"`,
    );
  if (Object.keys(profiles[profile] ?? {}).some((key) => credentialKey.test(key))) {
    checkCredentialProcess(profiles, profile, settings);
    // The SDK has no option for the function that runs a credential_process, but it uses this one if it is registered.
    aws.externalDataInterceptor.interceptToken("exec", callbackify(runCredentialProcess));
    return aws.fromIni({
      ...files,
      profile,
      clientConfig,
      roleAssumer: (credentials, role) => assumeRole(context, credentials, role),
      roleAssumerWithWebIdentity: (request) => assumeRoleWithToken(context, request),
    });
  }
  if (settings.usesContainer) return aws.fromHttp({});
  const missing = new S3Problem(
    'no AWS credentials were found. Set AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY, or select a profile with "profile" or AWS_PROFILE',
  );
  if (!settings.usesInstanceMetadata) throw missing;
  const fromInstance = aws.fromInstanceMetadata({ timeout: 1000, maxRetries: 1 });
  return () => fromInstance().catch(() => Promise.reject(missing));
}

/**
 * Checks that a profile and its source profiles may run their `credential_process`. Commands
 * such as `init` start no programs from the checkout, but still need the program in the user's own AWS files.
 */
function checkCredentialProcess(
  profiles: Profiles,
  first: string,
  { hasCustomFiles }: CredentialSettings,
): void {
  if (mayStartPrograms() || !(isExecutionForbidden() || hasCustomFiles)) return;
  const chain = new Set([first]);
  for (const name of chain) {
    const { credential_process: command, source_profile: source } = profiles[name] ?? {};
    if (source !== undefined) chain.add(source);
    if (command === undefined) continue;
    throw new S3Problem(
      isExecutionForbidden()
        ? `the AWS profile "${name}" has a credential_process, which -no-exec forbids. Pass the credentials in the environment instead`
        : `the AWS profile "${name}" has a credential_process, but this command does not start programs from files that the backend's settings name. If you trust the files, also name them in AWS_CONFIG_FILE and AWS_SHARED_CREDENTIALS_FILE`,
    );
  }
}

async function useWebIdentity(context: CredentialContext, { role, token, tokenFile }: WebIdentity) {
  const WebIdentityToken = token ?? (await readSettingFile(tokenFile!, "the web identity token file")).trim();
  return assumeRoleWithToken(context, { ...role, WebIdentityToken });
}

async function assumeRoleWithToken(
  { aws, createStsClient, noteSecret }: CredentialContext,
  request: AssumeRoleWithWebIdentityRequest,
): Promise<AwsCredentials> {
  noteSecret(request.WebIdentityToken ?? "");
  const response = await createStsClient().send(new aws.AssumeRoleWithWebIdentityCommand(request));
  return fromStsCredentials(response.Credentials);
}

async function assumeRole(
  { aws, createStsClient, noteSecret }: CredentialContext,
  credentials: AwsCredentials,
  role: AssumeRoleRequest,
): Promise<AwsCredentials> {
  noteSecret(credentials.sessionToken ?? "");
  return fromStsCredentials(
    (await createStsClient(credentials).send(new aws.AssumeRoleCommand(role))).Credentials,
  );
}

function fromStsCredentials(credentials: Credentials | undefined): AwsCredentials {
  const { AccessKeyId, SecretAccessKey, SessionToken, Expiration } = credentials ?? {};
  if (!AccessKeyId || !SecretAccessKey || !SessionToken || !Expiration)
    throw new S3Problem('STS returned no credentials for the role. Check "endpoints.sts"');
  return {
    accessKeyId: AccessKeyId,
    secretAccessKey: SecretAccessKey,
    sessionToken: SessionToken,
    expiration: Expiration,
  };
}
