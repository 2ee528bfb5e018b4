/** @module Loads the AWS SDK, obtains the credentials and creates the S3 client. */
import type { S3Client } from "@aws-sdk/client-s3";
import type * as AwsLibrary from "./aws-library.ts";
import type { AwsCredentials, CredentialSettings } from "./credential-settings.ts";
import { type CredentialContext, createCredentialProvider, readSettingFile } from "./credential-source.ts";
import { findProfileEndpoint, readProfiles } from "./profiles.ts";
import { createRequestHandler } from "./request-handler.ts";
import { describeAwsError, S3Problem } from "./s3-problem.ts";
import type { S3Settings } from "./s3-settings.ts";

export interface AwsSession {
  readonly aws: typeof AwsLibrary;
  /** The client, which renews temporary credentials before they expire. */
  readonly client: S3Client;
}

/**
 * Opens a session, and checks the account if the settings restrict it.
 *
 * @param secrets receives the secrets that the session sends
 * @param signal cancels the session's requests when it is aborted
 * @throws S3Problem
 */
export async function openAwsSession(
  { connection, credentials: settings, skipsChecksum }: S3Settings,
  secrets: Set<string>,
  signal: AbortSignal,
): Promise<AwsSession> {
  const aws = await import("./aws-library.ts");
  const { caBundle, usesDualStack, usesFips, retryMode } = connection;
  const profiles = await readProfiles(aws, settings);
  const endpoint = (service: "s3" | "sts") => {
    const url =
      connection[`${service}Endpoint`]?.href ??
      findProfileEndpoint(profiles, settings.profile ?? "default", service);
    return url === undefined ? { ignoreConfiguredEndpointUrls: true } : { endpoint: url };
  };
  const ca = caBundle && (await readSettingFile(caBundle, '"custom_ca_bundle" (or AWS_CA_BUNDLE)'));
  const clientConfig = { requestHandler: createRequestHandler(connection, ca, signal) };
  const common = {
    ...clientConfig,
    maxAttempts: connection.retries + 1,
    // The mode "auto" of a profile would query the instance metadata service.
    defaultsMode: "standard" as const,
    ...(settings.profile && { profile: settings.profile }),
    ...(retryMode && { retryMode }),
    ...(usesDualStack && { useDualstackEndpoint: true }),
    ...(usesFips && { useFipsEndpoint: true }),
  };
  const context: CredentialContext = {
    aws,
    settings,
    profiles,
    clientConfig,
    noteSecret: (secret) => secret === "" || secrets.add(secret),
    createStsClient: (credentials) =>
      new aws.STSClient({
        ...common,
        region: connection.stsRegion,
        ...endpoint("sts"),
        ...(credentials && { credentials: { ...credentials } }),
      }),
  };
  const provide = await createCredentialProvider(context);
  const credentials = () =>
    withSdkVariables(settings, async () => {
      const provided = await provide().catch((error: unknown) => {
        if (error instanceof S3Problem) throw error;
        throw new S3Problem(`the AWS credentials could not be obtained: ${describeAwsError(error, secrets)}`);
      });
      context.noteSecret(provided.sessionToken ?? "");
      return { ...provided };
    });
  return withSdkVariables(settings, async () => {
    const checksums = skipsChecksum ? "WHEN_REQUIRED" : "WHEN_SUPPORTED";
    const client = new aws.S3Client({
      ...common,
      credentials,
      region: connection.region,
      ...endpoint("s3"),
      forcePathStyle: connection.usesPathStyle,
      requestChecksumCalculation: checksums,
      responseChecksumValidation: checksums,
      expectContinueHeader: false,
    });
    await checkAccount(context, await client.config.credentials());
    return { aws, client };
  });
}

async function checkAccount(
  { aws, settings, createStsClient }: CredentialContext,
  credentials: AwsCredentials,
): Promise<void> {
  const { allowedAccounts, forbiddenAccounts } = settings;
  if (allowedAccounts === undefined && forbiddenAccounts === undefined) return;
  const setting = allowedAccounts === undefined ? "forbidden_account_ids" : "allowed_account_ids";
  const { Account: account = "" } = await createStsClient(credentials)
    .send(new aws.GetCallerIdentityCommand())
    .catch((error: unknown) => {
      const reason = describeAwsError(error, credentials.sessionToken ? [credentials.sessionToken] : []);
      throw new S3Problem(`"${setting}" could not be checked with STS: ${reason}`);
    });
  if (!/^[\w-]+$/.test(account))
    throw new S3Problem(`"${setting}" could not be checked, because STS returned no account`);
  if (forbiddenAccounts?.includes(account) || allowedAccounts?.includes(account) === false)
    throw new S3Problem(
      `the credentials belong to the AWS account ${account}, which "${setting}" does not permit. Use the credentials of another account`,
    );
}

/** The variables that are currently replaced, with their original values and the number of calls that need them. */
const replaced = new Map<string, { readonly original: string | undefined; users: number }>();

/**
 * Runs a function with the settings that the SDK reads only from the environment. They are removed afterwards, so that
 * other programs do not inherit them.
 */
async function withSdkVariables<T>({ variables }: CredentialSettings, work: () => Promise<T>): Promise<T> {
  const all = Object.entries(variables);
  for (const [name, value] of all) {
    const entry = replaced.getOrInsert(name, { original: process.env[name], users: 0 });
    entry.users += 1;
    process.env[name] = value;
  }
  try {
    return await work();
  } finally {
    for (const [name] of all) {
      const entry = replaced.get(name)!;
      entry.users -= 1;
      if (entry.users > 0) continue;
      replaced.delete(name);
      if (entry.original === undefined) delete process.env[name];
      else process.env[name] = entry.original;
    }
  }
}
