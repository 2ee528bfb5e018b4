/**
 * @module Stores a state in an S3 bucket, with the same objects as OpenTofu's `s3` backend.
 * Source: https://opentofu.org/docs/language/settings/backends/s3/
 */
import { posix } from "node:path";
import { type Diagnostic, errorDiagnostic, warningDiagnostic } from "../../../../diagnostics/diagnostic.ts";
import { requestFailures, type StateBackend } from "../../state-backend.ts";
import { isBlank } from "../../state-content.ts";
import { listConnectionWarnings } from "../connection-problem.ts";
import { createRemoteBackend } from "../state-server.ts";
import { type Bucket, createBucket } from "./bucket.ts";
import { createS3SegmentStore, getJournalPrefix } from "./s3-journal.ts";
import { createS3Lock } from "./s3-lock.ts";
import { getStateKey, type S3Settings } from "./s3-settings.ts";

/** Creates the backend for one workspace, without connecting to the server. */
export function createS3Backend(settings: S3Settings, workspace: string): StateBackend {
  const bucket = createBucket(settings);
  const key = getStateKey(settings, workspace);
  const name = bucket.describe(key);
  const { holdsLock, ...locking } = createS3Lock(bucket, settings, key);
  return createRemoteBackend("s3", name, {
    name,
    cautions: listCautions(settings),
    async read() {
      const content = (await bucket.get(key, requestFailures.read))?.body;
      return content === undefined || isBlank(content) ? undefined : content;
    },
    async write(content) {
      await bucket.put(key, content, requestFailures.write, { tags: settings.stateTags });
    },
    ...locking,
    segments: createS3SegmentStore(bucket, settings, key, holdsLock),
    workspace,
    workspaces: {
      list: () => listS3Workspaces(bucket, settings),
      deleteCurrent: () => bucket.delete(key, requestFailures.write),
    },
    close: async () => bucket.close(),
  });
}

/** Returns the workspaces that have a state or a journal, except the default workspace. */
export async function listS3Workspaces(bucket: Bucket, settings: S3Settings): Promise<readonly string[]> {
  const prefix = settings.workspacePrefix === "" ? "" : `${settings.workspacePrefix}/`;
  // Only the default workspace's key keeps repeated slashes.
  const suffix = posix.normalize(settings.key);
  return (await bucket.list(prefix, requestFailures.read)).flatMap((found) => {
    const [candidate = "", ...rest] = found.slice(prefix.length).split("/");
    const object = rest.join("/");
    const isStored = object === suffix || object.startsWith(getJournalPrefix(suffix));
    return candidate !== "" && isStored ? [candidate] : [];
  });
}

/**
 * Returns an error if the settings require DynamoDB. Even with `use_lockfile`, OpenTofu would reject every state that
 * Conn3x wrote, because the table also stores the state's checksum.
 */
export const checkDynamoDbTable = ({ dynamoDbTable }: S3Settings): Diagnostic | undefined =>
  dynamoDbTable === undefined
    ? undefined
    : errorDiagnostic(
        "unsupported-backend-setting",
        "Unsupported DynamoDB locking",
        'The embedded engine does not support "dynamodb_table", and does not use the state without that lock. Use -engine=tofu, or switch to a lock in the bucket: add "use_lockfile = true", wait until all users of the state have that change, then remove "dynamodb_table" and run "conn3x init -reconfigure".',
      );

function listCautions({ connection, usesLockFile, hasUnusedKey }: S3Settings): readonly Diagnostic[] {
  const { s3Endpoint, isInsecure } = connection;
  const insecure = listConnectionWarnings(
    s3Endpoint?.hostname ?? "",
    s3Endpoint?.protocol === "http:"
      ? "The connection to the backend is not encrypted"
      : isInsecure
        ? "The backend's certificate is not verified (insecure)"
        : undefined,
    "Use an https:// endpoint with a certificate that can be verified.",
  );
  return [insecure, usesLockFile ? [] : unlockedWarning, hasUnusedKey ? unusedKeyWarning : []].flat();
}

const unlockedWarning = warningDiagnostic(
  "backend-without-locking",
  "State locking is not configured",
  'Two runs could change the same hosts at the same time and overwrite each other\'s state. Add "use_lockfile = true" to the backend block.',
);

const unusedKeyWarning = warningDiagnostic(
  "unused-backend-encryption-key",
  "Server-side encryption key is not used",
  'As in OpenTofu, "kms_key_id" and "sse_customer_key" have no effect unless the backend block sets "encrypt = true".',
);
