/** @module Refreshes an instance with its current login, and applies `strict_refresh` to the result. */

import { appendDetail, type Diagnostic } from "../../diagnostics/diagnostic.ts";
import { getSshBlock } from "../../host/login/index.ts";
import type { Kind } from "../../resources/framework/kind.ts";
import { credentialSettings } from "../../values/schema/credential-settings.ts";
import { valueKey } from "../../values/value-lookup-key.ts";
import { updateCredentialHashes } from "../credentials/credential-hashes.ts";
import { isHostLevelDiagnostic } from "../hosts/host-diagnostics.ts";
import type { ReadRequest, ReadResponse } from "../provider.ts";
import type { ProviderContext } from "../provider-context.ts";
import { expectCheck } from "../read/query-ansible.ts";
import { readResource } from "../read/read-resource.ts";
import { readLocalTree } from "../read/scan-local-directory.ts";
import { updatePrivate } from "../stored/planned-private-data.ts";
import { getCurrentLogin } from "./current-login.ts";
import { isDeclaredGone } from "./forget-gone-host.ts";
import { isOnForgottenHost } from "./forget-removed-host.ts";
import { toStrictRefreshError } from "./strict-refresh.ts";

/** Refreshes one instance. If the caller has no login for it, the stored login is used with the current file paths. */
export function refreshInstance(context: ProviderContext, request: ReadRequest): Promise<ReadResponse> {
  const kind = context.kinds.get(request.type)!;
  // The plan uses this scan if the configured source is still the stored one.
  if (request.precedesPlan) void readLocalTree(kind, request.current, context.localTrees);
  return credentialSettings(kind.schema).length === 0
    ? refreshObject(context, request)
    : expectCheck(context.stopping, kind.type, request.current, () =>
        refreshWithCredentials(context, kind, request),
      );
}

async function refreshWithCredentials(
  context: ProviderContext,
  kind: Kind,
  request: ReadRequest,
): Promise<ReadResponse> {
  const hashed = await updateCredentialHashes(context, kind, request.current, request.private);
  return refreshObject(context, { ...request, private: hashed });
}

function refreshObject(context: ProviderContext, request: ReadRequest): Promise<ReadResponse> {
  // The provider also reads objects that it is about to destroy, which is not part of the engine's refresh.
  if (!request.isEnding) context.walk.recordRefresh();
  if (isOnForgottenHost(context, request.current))
    return Promise.resolve({ state: request.current, private: request.private, diagnostics: [] });
  if (context.configured.now.excludedHosts.hasLogin(request.login ?? getSshBlock(request.current)))
    return Promise.resolve({
      state: request.current,
      private: request.private,
      diagnostics: [],
      unread: true,
    });
  const reading =
    request.login === undefined ? readWithStoredLogin(context, request) : readResource(context, request);
  return reading.then((response) => (response.unread ? explainUnread(context, request, response) : response));
}

function explainUnread(context: ProviderContext, request: ReadRequest, response: ReadResponse): ReadResponse {
  const isStored = request.login === undefined && context.engine !== "embedded";
  const failed = response.diagnostics.find(isHostLevelDiagnostic);
  const isGone = () => failed !== undefined && isDeclaredGone(context, getSshBlock(request.current));
  const isStrict = context.configured.now.isRefreshStrict && !isGone();
  const mayBeOutdated = isStored && failed !== undefined && failed.code !== "host-unreachable";
  const isRepeated =
    !isStrict && !request.isEnding && failed !== undefined && wasReported(context, request, failed);
  const explain = (diagnostic: Diagnostic): Diagnostic => {
    if (isStrict) return toStrictRefreshError(diagnostic, mayBeOutdated);
    return mayBeOutdated ? appendDetail(diagnostic, storedLoginNote) : diagnostic;
  };
  return {
    ...response,
    ...(isStored && {
      private: updatePrivate(context.kinds.get(request.type)!.schema, response.private, { unread: true }),
    }),
    diagnostics: isRepeated ? [] : response.diagnostics.map(explain),
  };
}

async function readWithStoredLogin(context: ProviderContext, request: ReadRequest): Promise<ReadResponse> {
  const login = getCurrentLogin(context, request.type, request.current, request.private);
  if (login === undefined) return readResource(context, request);
  const current = await readResource(context, { ...request, login });
  const isRefused = current.diagnostics.some(({ code }) => code === "login-refused");
  if (!isRefused || context.configured.now.isRefreshStrict) return current;
  // The instance may have its own key, whose path only happened to equal that of the circuit. A refused login implies
  // that the current known hosts file has accepted the host.
  const stored = await readResource(context, request);
  return stored.unread ? current : stored;
}

/** Checks whether a host's warning has already been returned. The other engines remove duplicates themselves. */
function wasReported(
  { engine, walk }: ProviderContext,
  { current }: ReadRequest,
  { severity, code }: Diagnostic,
): boolean {
  if (engine !== "standalone" || severity === "error") return false;
  const key = `${code} ${valueKey(getSshBlock(current) ?? current)}`;
  return walk.isRepeatedWarning(key);
}

const storedLoginNote =
  "A refresh logs in with the SSH settings of the last apply. If you have changed them, the plan reads the host with the new settings, and the apply stores them.";
