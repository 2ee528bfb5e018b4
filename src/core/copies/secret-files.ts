/** @module Finds the files that hold a managed secret. They are copied only for an adoption, so that old passwords do not pile up. */

import { getRoute, getSshBlock } from "../../host/login/index.ts";
import type { Kind, StepKind } from "../../resources/framework/kind.ts";
import { secretEditMarker } from "../../resources/framework/later-edits.ts";
import { getPathTraits } from "../../resources/framework/paths/path-traits.ts";
import { listWrittenFiles, secretContentFlag } from "../../resources/framework/text/file-content.ts";
import { getNameBelow, removeExtraSlashes } from "../../values/host-path.ts";
import { getFields } from "../../values/nested-values.ts";
import { listPathRoles } from "../../values/schema/attribute-flags.ts";
import { attributeEntries } from "../../values/schema/schema.ts";
import { isNull, type Value } from "../../values/value.ts";
import { hasUndeclaredSecrets } from "../hosts/undeclared-secrets.ts";
import { getLaterEdits } from "../later-edits/conceal-edits.ts";
import { getHostRecord, type StepScope } from "../ownership/step-scope.ts";
import type { ApplyRequest } from "../provider.ts";
import { findSession, type ProviderContext } from "../provider-context.ts";
import { hasSecretForm, setsWriteOnly } from "../stored/write-only-settings.ts";

type StepRequest = Pick<ApplyRequest, "prior" | "planned" | "config" | "sensitivePaths">;

/** The files of a step that may hold a secret. Kinds that choose the file for a secret themselves make it private. */
export type SecretLocation = "any file" | "private files";

/** Returns the files of a step that may hold a secret of that step or of another one. */
export function locateSecrets(scope: StepScope, request: StepRequest): SecretLocation | undefined {
  const own = locateOwnSecrets(scope.kind, request);
  if (own !== undefined) return own;
  return sharesSecretFile(scope, request) ? "private files" : undefined;
}

/** Records the file to which a planned instance writes a secret, so that the other steps on its host do not copy it. */
export function recordSecretFiles(context: ProviderContext, kind: Kind, request: StepRequest): void {
  if (kind.role !== "step" || !writesOwnPath(kind)) return;
  if (locateOwnSecrets(kind, request) === undefined) return;
  for (const object of [request.prior, request.planned]) {
    const session = isNull(object) ? undefined : findSession(context, getSshBlock(object));
    if (session === undefined) continue;
    const { secretFiles } = getHostRecord({ context, session, kind });
    for (const path of listWrittenFiles(kind.schema, object)) secretFiles.add(path);
  }
}

function locateOwnSecrets(kind: StepKind, request: StepRequest): SecretLocation | undefined {
  const { prior, planned, config } = request;
  const hasSecretEdits = [prior, planned].some((one) =>
    [getLaterEdits(one)].flat().includes(secretEditMarker),
  );
  if (hasUndeclaredSecrets(kind.schema, request) || hasSecretEdits) return "any file";
  const hasWriteOnlySecret =
    setsWriteOnly(kind, config) || hasSecretForm(kind, prior) || hasSecretFlag(prior);
  if (!hasWriteOnlySecret) return undefined;
  return !writesOwnPath(kind) ? "private files" : "any file";
}

/** Checks whether a kind writes or edits the file in its `path`, whose mode the configuration or the host decides. */
function writesOwnPath({ schema, occupies }: StepKind): boolean {
  return getPathTraits(schema).isFile === true || occupies.editedFile !== undefined;
}

const hasSecretFlag = (object: Value): boolean =>
  typeof getFields(object)?.get(secretContentFlag)?.data === "boolean";

/** Checks whether a step edits the secret file of another step, or builds its own file from it. */
function sharesSecretFile(scope: StepScope, { prior, planned }: StepRequest): boolean {
  const { context, kind, session } = scope;
  const { secretFiles } = getHostRecord(scope);
  if (secretFiles.size === 0 || !writesOwnPath(kind)) return false;
  const resolve = (path: string) => removeExtraSlashes(context.names.resolve(getRoute(session), path));
  const paths = [prior, planned]
    .flatMap((object) => [...listWrittenFiles(kind.schema, object), ...listSourcePaths(kind, object)])
    .map(resolve);
  return secretFiles
    .values()
    .map(resolve)
    .some((file) => paths.some((path) => getNameBelow(path, file) !== undefined));
}

/** Returns the files and directories on the host from which a step takes its content. */
const listSourcePaths = ({ schema }: StepKind, object: Value): readonly string[] =>
  attributeEntries(schema).flatMap(([name, attribute]) => {
    const path = getFields(object)?.get(name)?.data;
    const isSource = listPathRoles(attribute).some(({ role, select }) => role === "read" && !select);
    return isSource && typeof path === "string" ? path : [];
  });
