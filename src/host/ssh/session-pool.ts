/** @module Creates, reuses and closes the SSH sessions for one Conn3x run. */

import { hash } from "node:crypto";
import { createRedactor } from "../../diagnostics/redactor.ts";
import { defaultMinMaskLength } from "../../diagnostics/string-masker.ts";
import { findRegisteredSecrets, registerPublicAddress } from "../../values/secrets/secret-registry.ts";
import {
  createPassphraseProvider,
  type PassphraseProvider,
  type SecretPrompt,
} from "./auth/passphrase-provider.ts";
import { withRefusalAdvice } from "./auth-failure-advice.ts";
import type { Fence } from "./fence/host-fence.ts";
import type { HostSession } from "./host-session.ts";
import { createHostSession } from "./host-session.ts";
import { connectionKey, type SshLoginSettings } from "./login/login.ts";
import { createServerState, type SharedSshdState, type SshdChange } from "./login/renewable-connection.ts";
import type { RunAttribution, SessionPool } from "./session.ts";
import { createRunId } from "./shell/command-marker.ts";
import { createRunAttribution } from "./system-log.ts";
import { type HostLogEvent, type HostTracingOptions, mapEventStrings } from "./trace/host-event.ts";
import { tracedSession } from "./trace/traced-session.ts";
import { tracedTransport } from "./trace/traced-transport.ts";
import { createTransport } from "./transport/choose-transport.ts";
import { createConnectionLimiter, openFilesLimit } from "./transport/connection-limit.ts";
import type { LoginSettingsWarning, Transport } from "./transport/transport.ts";

export interface SessionPoolOptions {
  /** Overrides the SSH client implementation for all hosts. By default, each host's `transport` setting selects it. */
  readonly transport?: Transport;
  /** The maximum number of SSH handshakes in progress at once (default: 64). Ignored if `transport` is set. */
  readonly connections?: number;
  /** Prompts the user for the passphrase of a key, once per key. */
  readonly promptForPassphrase?: SecretPrompt;
  /** Replaces `promptForPassphrase`. See {@link sharePoolOptions}. */
  readonly passphrases?: PassphraseProvider;
  /** The default become password, for hosts that do not set `become_password`. This value is secret. */
  readonly becomePassword?: string;
  /**
   * The total time in seconds allowed for read-only queries to one host (default: 300). The clock restarts after each
   * change to the host. A longer `command_timeout` overrides this limit.
   */
  readonly reading?: number;
  /** See {@link SshLoginSettings.fallbackTimeout}. */
  readonly fallbackTimeout?: number;
  /**
   * Identifies the project, so that runs against the same state can be recognised. It defaults to the working directory
   * and workspace.
   */
  readonly project?: string;
  /** The run that the system logs of the hosts name. The default is a new run by the current user. */
  readonly attribution?: RunAttribution;
  /**
   * Called with warnings about SSH settings, such as an unsupported `ssh_config` option. Duplicate warnings are
   * reported only once.
   */
  warn?(warning: LoginSettingsWarning): void;
  /** Receives connection and request events with secrets masked. If it is unset, no events are collected. */
  readonly tracing?: HostTracingOptions;
  /**
   * The lease under which hosts are changed. Once it is lost, requests fail with code `fenced`. Each change also records
   * the token on its host, which then refuses changes with a lower token.
   */
  readonly fence?: Fence | undefined;
}

/**
 * Creates an empty pool of SSH sessions. Hosts with identical connection settings share one session, and its messages
 * use the name of the first such host.
 */
export function createSessionPool(
  options: SessionPoolOptions = {},
): SessionPool & Required<Pick<SessionPool, "attribution">> {
  const { tracing, reading, fence, fallbackTimeout } = options;
  const trace = tracing && createRedactingTracer(tracing);
  const sessions = new Map<string, HostSession>();
  const loginMask = createRedactor("(sensitive value)");
  /**
   * The SSH connection settings whose secrets have not been added to `loginMask` yet. They are added on first use,
   * because most runs never need to mask a message.
   */
  const pending: SshLoginSettings[] = [];
  const maskLogins = (text: string): string => {
    for (const secret of pending.splice(0).flatMap(sensitiveStrings)) loginMask.add(secret);
    return loginMask.conceal(text);
  };
  const passphrases = options.passphrases ?? createPassphraseProvider(options.promptForPassphrase);
  const baseTransport =
    options.transport ??
    createTransport({
      ...(trace && { report: trace.report }),
      ...(options.connections === undefined ? {} : { handshakes: options.connections }),
      ...(options.warn && {
        warn: deduplicateWarnings((warning) =>
          options.warn?.({ ...warning, text: maskLogins(warning.text) }),
        ),
      }),
      passphrases,
    });
  const limiter = createConnectionLimiter(baseTransport, openFilesLimit());
  const transport = trace ? tracedTransport(limiter.transport, trace.report) : limiter.transport;
  const create = (login: SshLoginSettings): HostSession => {
    const { refusalAdvice } = login;
    pending.push(login);
    registerPublicAddress(login.address);
    const session = createTraced(fallbackTimeout === undefined ? login : { ...login, fallbackTimeout });
    return refusalAdvice === undefined ? session : withRefusalAdvice(session, refusalAdvice);
  };
  const servers = new Map<string, SharedSshdState>();
  const restored = new Map<string, SshdChange>();
  const getServerState = ({
    address,
    port,
    bastions = [],
    proxyJump,
    proxyCommand,
    execCommand,
    sshConfigFile,
  }: SshLoginSettings): SharedSshdState => {
    const jumpHosts = bastions.map((jumpHost) => [jumpHost.address, jumpHost.port]);
    const key = JSON.stringify([
      address,
      port,
      jumpHosts,
      proxyJump,
      execCommand ?? proxyCommand,
      sshConfigFile,
    ]);
    return servers.getOrInsertComputed(key, () => ({
      ...createServerState(),
      passphrases,
      moved: restored.size === 0 ? undefined : restored.get(hashRoute(key)),
    }));
  };
  const createTraced = (login: SshLoginSettings): HostSession => {
    if (trace === undefined)
      return createHostSession(login, transport, run, reading, getServerState(login), fence);
    for (const secret of [...loginSecrets(login), ...sensitiveStrings(login)]) trace.add(secret);
    // A host without a name is labelled with its address, which may be sensitive.
    const logName = trace.nameOf(login) ?? trace.conceal(login.host);
    const session = createHostSession(
      { ...login, logName },
      transport,
      run,
      reading,
      getServerState(login),
      fence,
    );
    return tracedSession(session, trace);
  };
  limiter.holders = () => sessions.values();
  const run = createRunId(options.project ?? `${process.cwd()} ${process.env.TF_WORKSPACE ?? ""}`);
  return {
    ...(trace && { conceal: trace.add }),
    attribution: options.attribution ?? createRunAttribution(),
    maskLogins,
    session(requested) {
      const { becomePassword } = options;
      const needsPassword =
        requested.become && requested.becomePassword === undefined && becomePassword !== undefined;
      const login = needsPassword ? { ...requested, becomePassword } : requested;
      const key = connectionKey(login);
      return sessions.getOrInsertComputed(key, () => create(login));
    },
    listSshdChanges: () =>
      new Map(
        [...servers].flatMap(([key, { moved, newHostKey }]) => {
          const isChanged = newHostKey !== undefined || (moved && moved !== restored.get(hashRoute(key)));
          return isChanged
            ? [[hashRoute(key), { ...moved, ...(newHostKey && { hostKey: newHostKey }) }]]
            : [];
        }),
      ),
    restoreSshdChanges(changes) {
      for (const [route, change] of changes) restored.set(route, change);
      for (const [key, server] of servers) server.moved = changes.get(hashRoute(key)) ?? server.moved;
    },
    async close() {
      await Promise.all([...sessions.values()].map((session) => session.close()));
    },
  };
}

/** Returns options for several pools that together prompt once for each key, and report each warning once. */
export const sharePoolOptions = (options: SessionPoolOptions): SessionPoolOptions => ({
  ...options,
  passphrases: createPassphraseProvider(options.promptForPassphrase),
  ...(options.warn && { warn: deduplicateWarnings(options.warn) }),
});

const hashRoute = (key: string): string => hash("sha256", key, "base64");

/** Wraps a tracer so that secrets are removed from all events, regardless of their source. */
function createRedactingTracer({
  report,
  nameOf = () => undefined,
  hidesCommands = false,
}: HostTracingOptions) {
  const { add, conceal, hasShortSecret: hasShort } = createRedactor();
  // The hash of a short secret can be reversed by brute force, and machine IDs are confidential (machine-id(5)).
  const hide = (text: string, isCut?: boolean): string =>
    conceal(text, isCut).replace(/\b(?:[0-9a-f]{32}|[0-9a-f]{64})\b/g, "(hash)");
  return {
    add,
    nameOf,
    conceal: hide,
    hidesCommands: () => hidesCommands || hasShort(),
    report: (event: HostLogEvent) => report(mapEventStrings(event, (text) => hide(text))),
  };
}

/** Returns the passwords, passphrases and private keys in the SSH settings of a host and its jump hosts. */
function loginSecrets(login: SshLoginSettings): readonly string[] {
  const { becomePassword, bastions = [] } = login;
  const all = [login, ...bastions].flatMap(({ password, passphrase, privateKey }) => [
    password,
    passphrase,
    privateKey,
  ]);
  return [...all, becomePassword].filter((secret) => secret !== undefined);
}

function deduplicateWarnings(
  report: (warning: LoginSettingsWarning) => void,
): (warning: LoginSettingsWarning) => void {
  const reported = new Set<string>();
  return (warning) => {
    if (reported.has(warning.text)) return;
    reported.add(warning.text);
    report(warning);
  };
}

/**
 * The pattern for splitting a proxy command or jump host list into words. It matches shell and address punctuation, and
 * ssh_config(5) tokens such as `%h`.
 */
const separator = /%.|[\s"'`$\\|&;<>()[\]=,:@]/;

/**
 * Returns the sensitive values in a host's SSH settings, so that they can be masked in messages. A secret in
 * `proxy_command` or `proxy_jump` may be split into arguments and echoed in pieces, so each of its words is included as
 * well.
 */
function sensitiveStrings(login: SshLoginSettings): readonly string[] {
  const settings = [login, ...(login.bastions ?? [])].flatMap((hop) => Object.values(hop).flat());
  const parsed = [login.proxyCommand, login.proxyJump];
  const words = findRegisteredSecrets(parsed.filter(isString)).flatMap((secret) => secret.split(separator));
  return [
    ...findRegisteredSecrets(settings.filter(isString)),
    ...words.filter(({ length }) => length >= defaultMinMaskLength),
  ];
}

const isString = (value: unknown): value is string => typeof value === "string";
