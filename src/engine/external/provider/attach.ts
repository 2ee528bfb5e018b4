/**
 * @module Serves the Conn3x provider from this process so that OpenTofu or Terraform can attach to it. This keeps SSH
 * connections open between commands, and lets Conn3x see why the provider planned each change.
 */

import { createApprovedChangeLookup } from "../../../../provider/adapters/approved-change-lookup.ts";
import { withBootWait } from "../../../../provider/adapters/boot-wait.ts";
import { createSettingsCheck } from "../../../../provider/adapters/embedded-only-settings.ts";
import {
  checkEmbeddedLock,
  withConfigureDiagnostics,
} from "../../../../provider/adapters/embedded-run-check.ts";
import { withLocalFileChecks } from "../../../../provider/adapters/local-file-changes.ts";
import { withPlanCheck } from "../../../../provider/adapters/plan-check.ts";
import { withConflictChecks } from "../../../../provider/adapters/plan-review.ts";
import { withReplacementPrefetch } from "../../../../provider/adapters/replacement-prefetch.ts";
import { reattachVariable } from "../../../../provider/server/handshake.ts";
import { createLog } from "../../../../provider/server/log.ts";
import { serve } from "../../../../provider/server/serve.ts";
import {
  createPlannedChanges,
  createProvider,
  PartialView,
  type Provider,
  providerSchema,
  withoutPostponement,
} from "../../../core/index.ts";
import { createOfflineSessionPool, type SessionPool } from "../../../host/ssh/index.ts";
import { createSocketDirectory } from "../../../platform/grpc/socket.ts";
import { type ImportSshLookupInput, withImportLogins } from "../state/import-ssh-settings.ts";
import type { RefreshSshResolverFactory } from "../state/instance-ssh-settings.ts";
import type { EngineStateInstance } from "../state/state-instances.ts";
import { type ExtraDiagnosticFieldsLookup, recordDiagnosticCodes } from "./diagnostic-codes.ts";
import { preparePrefetch } from "./prefetch.ts";
import { createProviderLog, type ProviderSideChannel } from "./provider-side-channel.ts";
import { ResultTransfers } from "./result-transfers.ts";

/** The Conn3x provider that this process serves to an external engine. */
export interface AttachedProvider {
  /** The environment variables that make the engine attach to the provider. */
  readonly environment: NodeJS.ProcessEnv;
  readonly log: ProviderSideChannel;
  readonly transfers: ResultTransfers;
  readonly findUnsentFields: ExtraDiagnosticFieldsLookup;
  /**
   * Runs `work` while the provider treats every host as unreachable and its calls are not recorded. This is used to
   * list resource instances without connecting to hosts.
   */
  withoutHosts<T>(work: () => Promise<T>): Promise<T>;
  /**
   * Makes the provider check during the apply whether two resources manage the same object. This is only needed if some
   * values were unknown at plan time. Otherwise the finished plan has already been checked.
   */
  checkConflictsDuringApply(): void;
  /** Sets the plan file with which hosts are compared (rule P5), also if the engine plans again for a batch or after a failure. */
  setApprovedPlan(planFile: string): void;
  /**
   * Runs `work` while the provider knows that the engine is applying a plan. The provider then detects machines that
   * the apply has rebuilt, and local files that were modified since the plan.
   *
   * @param planFile the path of the engine's plan file
   */
  whileApplying<T extends { readonly status: number }>(planFile: string, work: () => Promise<T>): Promise<T>;
  /** Stops serving the provider. The SSH sessions stay open. */
  close(): Promise<void>;
}

export interface ProviderAttachOptions {
  /**
   * The SSH session pool for the whole command. A new provider is created each time OpenTofu connects, and they all
   * share this pool.
   */
  readonly sessions: SessionPool;
  /** The source addresses under which the engine may request the provider. */
  readonly addresses: readonly string[];
  /** The instances in the state. They are used to batch the refresh into one round trip per host. */
  readonly stored: Promise<readonly EngineStateInstance[]>;
  /** Looks up the SSH settings for refreshing each instance. By default, the settings stored in the state are used. */
  readonly logins?: RefreshSshResolverFactory | undefined;
  /**
   * An existing record of provider calls to add to, such as the record from a saved plan. Defaults to an empty record.
   */
  readonly log?: ProviderSideChannel | undefined;
  /** Wraps each provider before its reads are prefetched. It receives the instances in the state. */
  readonly wrapProvider?:
    | ((provider: Provider, stored: ProviderAttachOptions["stored"]) => Provider)
    | undefined;
  /** Returns the objects to import and the SSH settings of their hosts. */
  readonly imports?: (() => ImportSshLookupInput) | undefined;
}

/**
 * Starts to serve the Conn3x provider on a Unix socket.
 *
 * @param directory the directory for the socket. Another directory is used if the socket path would be too long.
 * @throws Error if the socket cannot be created
 */
export async function attachProvider(
  directory: string,
  {
    sessions,
    addresses,
    stored,
    logins,
    log = createProviderLog(),
    imports,
    wrapProvider = (provider) => provider,
  }: ProviderAttachOptions,
): Promise<AttachedProvider> {
  let contactsHosts = true;
  const socket = await createSocketDirectory(directory);
  process.on("exit", socket.remove);
  const removeSocket = (): void => {
    socket.remove();
    process.off("exit", socket.remove);
  };
  // Each provider connection closes when its engine command exits, but the SSH sessions must stay open.
  const shared: SessionPool = { ...sessions, close: async () => undefined };
  const plannedChanges = createPlannedChanges();
  let applyView: PartialView | undefined;
  let appliedPlanFile: string | undefined;
  let approvedPlanFile: string | undefined;
  const listApprovedChanges = createApprovedChangeLookup(() => approvedPlanFile);
  const applying: Provider[] = [];
  const open = (): Provider => {
    const created = createProvider({
      sessions: shared,
      plannedChanges,
      engine: "attached",
      describeRun: () => ({ getApplyPhase: () => (appliedPlanFile === undefined ? "no" : "yes") }),
      listApprovedChanges,
    });
    const isApplying = () => appliedPlanFile !== undefined;
    const waiting = withBootWait(
      withPlanCheck(created, isApplying, createSettingsCheck),
      isApplying,
      () => log.approved.createsOtherResources,
    );
    const checked = withLocalFileChecks(withReplacementPrefetch(waiting), () => appliedPlanFile);
    if (appliedPlanFile !== undefined) applying.push(created);
    const provider = withConflictChecks(checked, () => applyView);
    return imports === undefined ? provider : withImportLogins(provider, imports);
  };
  const transfers = new ResultTransfers();
  const closing = new AbortController();
  try {
    const withPrefetch = preparePrefetch(
      createProvider({ sessions: createOfflineSessionPool() }),
      stored,
      logins,
      closing.signal,
    );
    const serving = await serve({
      openProvider: async () =>
        contactsHosts
          ? withConfigureDiagnostics(
              log.watch(transfers.wrap(withPrefetch(wrapProvider(open(), stored)))),
              await checkEmbeddedLock(process.env),
            )
          : createListingProvider(),
      socketPath: socket.path,
      schemaVariant: "minimal",
      log: createLog(process.env, (line) => process.stderr.write(line)),
    });
    // Commands that do not preload the state, such as `workspace list`, may never connect to the provider. The first
    // connection repeats any part of this work that fails, and reports the error.
    stored
      .then((instances) => (instances.length > 0 ? serving.prepare(providerSchema) : undefined))
      .catch(() => undefined);
    const codes = recordDiagnosticCodes();
    return {
      environment: {
        TF_REATTACH_PROVIDERS: mergeReattachProviders(reattachVariable(socket.path, process.pid, addresses)),
      },
      log,
      transfers,
      findUnsentFields: codes.find,
      async withoutHosts(work) {
        contactsHosts = false;
        try {
          return await work();
        } finally {
          contactsHosts = true;
        }
      },
      checkConflictsDuringApply() {
        if (log.hasUnknown()) applyView ??= new PartialView();
      },
      setApprovedPlan(planFile) {
        approvedPlanFile = planFile;
      },
      async whileApplying(planFile, work) {
        appliedPlanFile = planFile;
        try {
          const result = await work();
          // A higher status means that the engine has crashed or was killed.
          if (result.status <= 1) await Promise.all(applying.map((provider) => provider.confirmApply?.()));
          return result;
        } finally {
          applying.length = 0;
          appliedPlanFile = undefined;
        }
      },
      async close() {
        closing.abort();
        await serving.close();
        codes.stop();
        removeSocket();
      },
    };
  } catch (error) {
    closing.abort();
    removeSocket();
    throw error;
  }
}

/** Creates a provider that only lists the instances. Its plan has no refresh, which a postponed change would require. */
function createListingProvider(): Provider {
  const provider = createProvider({ sessions: createOfflineSessionPool() });
  return {
    ...provider,
    planResource: (request) =>
      provider.planResource({ ...request, priorPrivate: withoutPostponement(request.priorPrivate) }),
  };
}

/**
 * Merges the Conn3x provider into the user's `TF_REATTACH_PROVIDERS`, so that other attached providers keep working.
 */
function mergeReattachProviders(conn3xProvider: string): string {
  try {
    const others: unknown = JSON.parse(process.env.TF_REATTACH_PROVIDERS ?? "{}");
    return JSON.stringify({ ...(others as object), ...(JSON.parse(conn3xProvider) as object) });
  } catch {
    return conn3xProvider;
  }
}
