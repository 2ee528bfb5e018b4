/** @module Applies the decision about copies to a create, an update or a removal, before its operations run. */

import { getRoute } from "../../host/login/index.ts";
import type { CopyRequest } from "../../host/shell/copies/copy-request.ts";
import type { ReadResult } from "../../resources/framework/fact-query.ts";
import type { StepKind } from "../../resources/framework/kind.ts";
import type { Operation } from "../../resources/framework/operation.ts";
import { metadataSettingNames } from "../../resources/framework/paths/settings.ts";
import { isFileContent } from "../../resources/framework/text/file-content.ts";
import { parseDriftPolicy } from "../../revision/drift-policy.ts";
import { wasSkipped } from "../../revision/skipped-instances.ts";
import { getFields } from "../../values/nested-values.ts";
import type { PlainObject } from "../../values/plain-data.ts";
import { stepPath } from "../../values/step-name.ts";
import { isNull, type Value } from "../../values/value.ts";
import type { HostChange } from "../change/host-change.ts";
import { declaresAbsence } from "../guards/kind-safeguards.ts";
import { findPeer } from "../objects/object-peers.ts";
import { listRevertedFiles } from "../objects/restorable-step.ts";
import { listClaimsOnHost } from "../ownership/step-scope.ts";
import { createdObject, decodePrivate, lastApplied, type PrivateData } from "../stored/private-data.ts";
import { plainObject } from "../terraform-value-conversion.ts";
import { getContentOrigins } from "./content-origins.ts";
import { decideCopies } from "./decide-copies.ts";
import { describeLastWrite, type LastWrite, noWrite } from "./last-write.ts";
import { getCopyKey } from "./pending-copies.ts";
import { locateSecrets } from "./secret-files.ts";

interface CopyingChange extends HostChange {
  readonly kind: StepKind;
  readonly data: PrivateData;
}

/** The operations that a kind has returned for an object, and the facts that they are based on. */
interface DecidedChange {
  readonly desired: PlainObject;
  readonly found: ReadResult<unknown>;
  readonly operations: readonly Operation[];
}

/** Records in the progress of a step or removal which of its operations must copy a file first. */
export async function requestCopies(
  change: CopyingChange,
  { desired, found, operations }: DecidedChange,
): Promise<void> {
  const { context, kind, request, progress } = change;
  const limits = context.configured.now.copyLimits;
  progress.pendingCopies = undefined;
  const isExplicitDeletion = change.action === "remove" && desired.on_remove === "delete";
  if (limits === undefined || operations.length === 0 || isExplicitDeletion) return;
  const reason = getReason(change);
  const secrets = locateSecrets(change, request);
  if (secrets === "any file" && reason !== "adoption") return;
  const lastWrite = await findLastWrite(change, found);
  const origins = getContentOrigins(change);
  const copy: CopyRequest = {
    reason,
    step: request.instance === undefined ? "" : stepPath(request.instance),
    secrets: secrets && (reason === "adoption" ? "copy" : "skip"),
    limits,
  };
  progress.pendingCopies = new Map(
    decideCopies({ kind, object: desired, found, lastWrite, origins }, operations).map(
      ({ operation, unlessIntact }) => [
        getCopyKey(operation),
        { request: { ...copy, unlessIntact }, onReport: request.onCopyReport },
      ],
    ),
  );
}

const isNew = ({ request: { prior } }: CopyingChange): boolean =>
  isNull(prior) || wasSkipped(getFields(prior));

/** A step that only takes something away adopts nothing, and a full disk must not keep it from revoking access. */
function getReason(change: CopyingChange): CopyRequest["reason"] {
  const { action, kind, request, data } = change;
  if (action === "remove") return "removal";
  const adopts = (isNew(change) || data.imported === true) && !declaresAbsence(kind.type, request.planned);
  return adopts ? "adoption" : "update";
}

async function findLastWrite(change: CopyingChange, found: ReadResult<unknown>): Promise<LastWrite> {
  const { context, kind, request } = change;
  // A renamed step continues the work of another instance.
  const peer = isNew(change) ? findPeer(context, kind, request.planned) : undefined;
  if (isNew(change) && peer === undefined) return noWrite;
  const stored = peer?.state ?? request.prior;
  const data = peer === undefined ? change.data : decodePrivate(kind.schema, peer.private);
  // These objects have been read from the host, so the configuration may never have had their content.
  const isOnlyRead = data.imported === true || (ignoresContent(kind, stored) && !createdObject(data));
  if (isOnlyRead) return noWrite;
  const applied = lastApplied(stored, data);
  const isRevertible = kind.delivery !== undefined && !ignoresContent(kind, stored);
  const reverted = isRevertible ? await listRevertedFiles(change, stored) : undefined;
  return describeLastWrite({
    kind,
    applied: plainObject(applied),
    found,
    editedFiles: data.editedFiles,
    origins: getContentOrigins(change),
    isReverted: (path) => reverted?.has(context.names.resolve(getRoute(change.session), path)) === true,
    listClaims: () => listClaimsOnHost(change, applied),
  });
}

/** A step that delivers files has nothing else to ignore than their metadata and the source of their content. */
function ignoresContent(kind: StepKind, stored: Value): boolean {
  const { ignore } = parseDriftPolicy(getFields(stored)!);
  if (kind.delivery === undefined) return ignore.values().some(isFileContent);
  return !ignore.isSubsetOf(new Set(metadataSettingNames));
}
