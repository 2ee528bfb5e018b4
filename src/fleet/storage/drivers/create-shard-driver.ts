/** @module Resolves the backend and the encryption of a sharded configuration. */
import { resolve } from "node:path";
import type { Configuration } from "../../../compiler/index.ts";
import { createEncryptedBackend } from "../../../engine/encryption/encrypted-backend.ts";
import type { EncryptionInputs } from "../../../engine/encryption/load-keyring.ts";
import { openKeyring } from "../../../engine/encryption/with-encryption.ts";
import { readInitializedBackend } from "../../../engine/state/backend/configured-backend.ts";
import { parsePgSettings, pgSpec } from "../../../engine/state/backend/pg-settings.ts";
import { checkDynamoDbTable } from "../../../engine/state/backend/s3/s3-backend.ts";
import { parseS3Settings, type S3Settings } from "../../../engine/state/backend/s3/s3-settings.ts";
import { s3Spec } from "../../../engine/state/backend/s3/s3-spec.ts";
import { type BackendSettingsSchema, withEnvironment } from "../../../engine/state/backend/settings.ts";
import { checkStateRestrictions, hasCloudBlock } from "../../../engine/state/backend/state-restrictions.ts";
import {
  checkNotShardWorkspace,
  isValidWorkspaceName,
  workspaceNameRule,
} from "../../../engine/state/backend/workspace.ts";
import { createLockInfo, stateLockedError } from "../../../engine/state/lock-info.ts";
import { BackendError, type StateBackend, throwBackendError } from "../../../engine/state/state-backend.ts";
import { adoptSharedSalt, createEncodedObjects } from "./encoded-objects.ts";
import { createPgShardServer } from "./pg-shard-server.ts";
import { createS3ShardServer } from "./s3-shard-server.ts";
import { createShardBackend } from "./shard-backend.ts";
import type { ShardDriver, ShardLayout, ShardServer } from "./shard-driver.ts";

type ShardedProject = EncryptionInputs & { readonly configuration: Configuration };

/**
 * Opens the storage with the settings of the current directory and environment. It connects only if the state is
 * encrypted. The caller must close the driver.
 *
 * @throws BackendError if the backend is not `pg` or `s3`, is not initialised, has invalid settings, or is not allowed
 */
export async function createShardDriver(
  project: ShardedProject & Parameters<typeof openKeyring>[0],
  layout: ShardLayout,
): Promise<ShardDriver> {
  const server = await createServer(project, layout);
  const keyring = await openKeyring(project, "state");
  const objects = createEncodedObjects(server, layout.workspace, keyring);
  if (keyring?.isEncrypting) await adoptSharedSalt(objects);
  const getOptions = (shard: string) => ({
    isRoot: layout.getStateWorkspace(shard) === layout.workspace,
    listWorkspaces: server.listWorkspaces,
    encrypt: (backend: StateBackend) => (keyring ? createEncryptedBackend(backend, keyring) : backend),
  });
  return {
    name: server.name,
    objects,
    openState: (shard) => createShardBackend(server.openState(shard), getOptions(shard)),
    async tryAcquire(shard, claim) {
      const own = createLockInfo(claim.operation, server.name);
      const info = { ...own, ID: claim.run, Who: claim.user ?? own.Who };
      const attempt = await server.tryAcquire(shard, claim, info);
      if (attempt.kind === "locked")
        return { ...attempt, conflict: stateLockedError(attempt.conflict.lines, attempt.conflict.remedy) };
      if (attempt.kind !== "granted") return attempt;
      const backend = createShardBackend(attempt.state, { ...getOptions(shard), lease: info });
      // An encrypted backend fetches the key for writing only if it is locked.
      await backend.lock({ operation: claim.operation, timeout: 0 });
      return { ...attempt, state: backend };
    },
    releaseReservations: server.releaseReservations,
    close: server.close,
  };
}

async function createServer({ configuration }: ShardedProject, layout: ShardLayout): Promise<ShardServer> {
  const restriction = checkStateRestrictions(configuration) ?? checkNotShardWorkspace(layout.workspace);
  if (restriction !== undefined) throwBackendError(restriction);
  if (!isValidWorkspaceName(layout.workspace))
    throw new BackendError(
      "invalid-workspace-name",
      "Invalid workspace name",
      `The name of a workspace consists of ${workspaceNameRule}, and cannot be "." or "..".`,
    );
  const declared = hasCloudBlock(configuration) ? "cloud" : configuration.backend?.type;
  if (declared !== undefined) checkBackendType(declared);
  const { declaration, overrides } = (await readInitializedBackend(configuration, throwBackendError))!;
  checkBackendType(declaration.type);
  const readSettings = (spec: BackendSettingsSchema) =>
    withEnvironment({ ...declaration.block, ...overrides }, spec, process.env, throwBackendError);
  if (declaration.type === "pg")
    return createPgShardServer(
      parsePgSettings(readSettings(pgSpec), process.env, throwBackendError)!,
      layout,
    );
  const settings = parseS3Settings(readSettings(s3Spec), process.env, throwBackendError)!;
  const refusal = checkDynamoDbTable(settings);
  return refusal === undefined
    ? createS3ShardServer(withAbsolutePaths(settings), layout)
    : throwBackendError(refusal);
}

/** Resolves the paths of the files that the AWS SDK reads later, when the process may be in another directory. */
function withAbsolutePaths({ connection, credentials, ...settings }: S3Settings): S3Settings {
  const { source, variables } = credentials;
  const [configFile, credentialsFile] = [
    resolve(credentials.configFile),
    resolve(credentials.credentialsFile),
  ];
  return {
    ...settings,
    connection: { ...connection, caBundle: connection.caBundle && resolve(connection.caBundle) },
    credentials: {
      ...credentials,
      source:
        source.kind === "web-identity"
          ? { ...source, tokenFile: source.tokenFile && resolve(source.tokenFile) }
          : source,
      configFile,
      credentialsFile,
      variables: { ...variables, AWS_CONFIG_FILE: configFile, AWS_SHARED_CREDENTIALS_FILE: credentialsFile },
    },
  };
}

function checkBackendType(type: string): void {
  if (type === "pg" || type === "s3") return;
  throw new BackendError(
    "unsupported-fleet-backend",
    "Unsupported backend for a fleet",
    `A sharded state requires the "pg" or "s3" backend, but this configuration uses the "${type}" backend. Declare one of them, and run "conn3x init -migrate-state".`,
  );
}
