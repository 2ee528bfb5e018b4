/**
 * @module The public interface for communicating with hosts. `createSessionPool` opens one {@link Session} for each
 * distinct set of SSH connection settings ({@link SshLoginSettings}). Failures are reported as {@link HostError}.
 */
export { fetchFiles } from "./files/fetch-files.ts";
export { fetchCopy, listCopies, type StoredCopy } from "./files/read-copies.ts";
export type { FetchedPath, FetchOmission, FetchReceiver } from "./files/fetch-response.ts";
export { putTree } from "./files/put-tree.ts";
export type { HashedContent } from "./files/tree-upload-script.ts";
export { canSendInline } from "./files/put-file.ts";
export {
  type RequestPipeline,
  type RequestPipelinePosition,
  createRequestPipeline,
} from "./shell/request-pipeline.ts";
export {
  PipelineAbortedError,
  HostError,
  type HostErrorCode,
  type HostKeyAdvice,
  UnresponsiveHostError,
} from "./host-error.ts";
export type { Bastion, SshLoginSettings } from "./login/login.ts";
export type { LoginSettingsWarning } from "./transport/transport.ts";
export { type PartialLoginSettings, resolveLogin } from "./login/login-defaults.ts";
export type {
  SshdChanges,
  SshReloginControl,
  NewFileUploadRequest,
  OutputChunkListener,
  RunningCommandOrigin,
  RunCommandRequest,
  ReadOnlySession,
  Session,
  SessionPool,
  SpareChannel,
  StreamedContent,
  RequestLogOptions,
  UploadListener,
  UploadProgress,
} from "./session.ts";
export { createOfflineSessionPool } from "./offline-session-pool.ts";
export { createSessionPool, type SessionPoolOptions, sharePoolOptions } from "./session-pool.ts";
export type {
  HostResponseLogEvent,
  HostRequestLogEvent,
  HostLogEvent,
  HostTracingOptions,
} from "./trace/host-event.ts";
export type { RunAttribution } from "./session.ts";
export { createRunAttribution, formatLogLine } from "./system-log.ts";
export { hiddenFromLog } from "./trace/traced-session.ts";
export { SshConfigError } from "./config/config-lookup.ts";
export { listConfiguredHosts } from "./config/configured-hosts.ts";
export { matchesPatterns } from "./config/patterns.ts";
export { findUnknownOwnerAdvice } from "./files/put-file.ts";
export { queryTimeoutSeconds } from "./shell/fact-shell.ts";
export { createPrivateAgentPool } from "./transport/dedicated-ssh-agent.ts";
export { openTerminal } from "./transport/open-terminal.ts";
export { prepareOpensshCommand } from "./transport/openssh-command.ts";
export { findDefaultUser, loadEffectiveLogin } from "./config/effective-login-settings.ts";
