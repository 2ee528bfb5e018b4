/** @module Reads the provider's configuration and the environment variables that extend it. */

import { type Diagnostic, errorDiagnostic } from "../diagnostics/diagnostic.ts";
import {
  createForgottenHostCheck,
  createListedHostCheck,
  type ExcludedHosts,
  type ForgottenHostCheck,
  indexLoginFiles,
  type LoginFiles,
  readExcludedHosts,
} from "../host/login/index.ts";
import type { CopyLimits } from "../host/shell/copies/copy-request.ts";
import type { ReadOnlySession } from "../host/ssh/index.ts";
import { getFields } from "../values/nested-values.ts";
import { toPlain } from "../values/plain-data.ts";
import type { Value } from "../values/value.ts";
import { readCopyLimits } from "./copies/copy-settings.ts";
import { indexCredentials, type ProviderCredentials } from "./credentials/provider-credentials.ts";
import type { ProviderSshSettings } from "./hosts/resolve-ssh-settings.ts";
import { isAmong } from "./objects/work-identity.ts";

/** The settings from the provider's configuration, and a cache of the sessions that use them. */
export interface ProviderSettings extends ProviderSshSettings {
  readonly loginFiles: LoginFiles;
  readonly credentials: ProviderCredentials;
  /** See the parameter of `Provider.configure`. */
  readonly onMissingSecret?: (() => Diagnostic) | undefined;
  /** The addresses in `forget_hosts` and `CONN3X_FORGET_HOSTS`, each optionally followed by a colon and a port. */
  readonly goneHosts: readonly string[];
  readonly excludedHosts: ExcludedHosts;
  readonly isHostForgotten: ForgottenHostCheck;
  readonly isHostListed: ReturnType<typeof createListedHostCheck>;
  /** The names of the declared `before` actions, in the form `CIRCUIT/BLOCK/ACTION`. */
  readonly maintenanceActions: ReadonlySet<string>;
  /** The paths of the `run_once` steps and modules, in the form `CIRCUIT/STEP`. */
  readonly runOncePaths: readonly string[];
  /** The write-only forms that the circuits use, in the form `TYPE.SETTING`. */
  readonly writeOnlyForms: readonly string[];
  /** Whether an object that the refresh cannot read is an error instead of a warning. */
  readonly isRefreshStrict: boolean;
  /** The limits for the copies on hosts, or undefined if `keep_copies` is false. */
  readonly copyLimits: CopyLimits | undefined;
  /** The session for each `ssh` block. It is cached because a run uses each block several times. */
  readonly sessions: WeakMap<Value, ReadOnlySession>;
}

/**
 * Reads the provider's settings. `strict_refresh` takes precedence over `CONN3X_STRICT_REFRESH`, and the hosts in
 * `CONN3X_FORGET_HOSTS` are added to `forget_hosts`.
 *
 * @param config the value of the provider block, or undefined if the provider is not configured yet
 */
export function readProviderSettings(
  config: Value | undefined,
  environment: NodeJS.ProcessEnv,
): ProviderSettings {
  const fields = config && getFields(config);
  const strict = fields?.get("strict_refresh")?.data;
  const goneHosts = [
    ...listStrings(fields?.get("forget_hosts")),
    ...(environment.CONN3X_FORGET_HOSTS?.split(/[\s,]+/) ?? []),
  ];
  return {
    sshDefaults: fields?.get("ssh"),
    circuitLogins: fields?.get("circuit_logins"),
    credentials: indexCredentials(fields?.get("credentials"), fields?.get("circuit_credentials")),
    loginFiles: indexLoginFiles(fields?.get("circuit_files")),
    goneHosts,
    excludedHosts: readExcludedHosts(config),
    isHostForgotten: createForgottenHostCheck(fields?.get("circuit_hosts"), fields?.get("circuit_forgets")),
    isHostListed: createListedHostCheck(fields?.get("circuit_hosts")),
    maintenanceActions: new Set(listStrings(fields?.get("maintenance_actions"))),
    runOncePaths: listRunOncePaths(config),
    writeOnlyForms: listStrings(fields?.get("circuit_write_only")),
    isRefreshStrict: typeof strict === "boolean" ? strict : parseStrictRefresh(environment) === true,
    copyLimits: readCopyLimits(config),
    sessions: new WeakMap(),
  };
}

/** Returns the paths of the `run_once` steps and modules, whether they stay on their host or follow the first one. */
export const listRunOncePaths = (config: Value | undefined): readonly string[] =>
  ["circuit_run_once", "circuit_run_first"].flatMap((name) =>
    listStrings(config && getFields(config)?.get(name)),
  );

/** Checks whether an object belongs to a `run_once` step or module. */
export const isRunOnceStep = (config: Value | undefined, object: Value): boolean =>
  isAmong(listRunOncePaths(config), object);

/** Returns the known strings of a list setting. */
export function listStrings(setting: Value | undefined): readonly string[] {
  const items = setting && toPlain(setting);
  return Array.isArray(items) ? items.filter((item) => typeof item === "string") : [];
}

/** Reports an invalid `CONN3X_STRICT_REFRESH`. Ignoring a misspelt value would let a drift check pass silently. */
export const checkProviderEnvironment = (environment: NodeJS.ProcessEnv): readonly Diagnostic[] =>
  parseStrictRefresh(environment) === undefined
    ? [
        errorDiagnostic(
          "invalid-value",
          "Invalid value for CONN3X_STRICT_REFRESH",
          'The environment variable must be "true", "false", "1" or "0".',
        ),
      ]
    : [];

const booleans: ReadonlyMap<string, boolean> = new Map([
  ["", false],
  ["0", false],
  ["false", false],
  ["1", true],
  ["true", true],
]);

const parseStrictRefresh = ({ CONN3X_STRICT_REFRESH: value = "" }: NodeJS.ProcessEnv): boolean | undefined =>
  booleans.get(value.toLowerCase());
