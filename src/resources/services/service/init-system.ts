/** @module Defines the interface that each supported init system implements. The implementations are in this folder. */
import type { Script, SshConnection } from "../../framework/index.ts";
import type { UnitUser } from "./user-scope.ts";

export type InitSystemName = "systemd" | "openrc" | "sysv";

/** The state of a service as reported by the host's init system. */
export interface ServiceFacts {
  readonly init: InitSystemName;
  /** The user whose manager has the unit, or undefined for a unit of the system. */
  readonly user?: UnitUser;
  /**
   * The canonical name of the unit (systemd's `Id` property). It differs from the configured name if that is an alias.
   */
  readonly id?: string;
  /**
   * Whether the configured name is an alias with a link in `/etc`, which `systemctl disable` deletes and `systemctl mask`
   * refuses to replace. It is read only if the step has to disable or mask the service.
   */
  readonly isLocalAlias?: true;
  readonly exists: boolean;
  /** Whether the unit exists only until the next daemon-reload, because its file has been deleted. */
  readonly isDeleted?: true;
  /**
   * The most similar unit name on the host, for a "did you mean" hint. It is set only if the service does not exist.
   */
  readonly similar?: string;
  readonly running: boolean;
  /** Whether the facts were read from the unit files, because no manager runs, as in an image. */
  readonly isOffline?: true;
  readonly isOneshot?: true;
  /** Whether the service is an inactive oneshot unit that has not failed. Such a unit may or may not have run. */
  readonly idle?: true;
  /** Whether the service is still starting up. `running` is also true in this state. */
  readonly starting?: true;
  /** Whether systemd is about to restart the service. `running` is false, but only a stop cancels the restart. */
  readonly awaitsRestart?: true;
  /** The `Result` property of a unit that has failed, such as `exit-code` or `oom-kill`. See systemd.exec(5). */
  readonly crashResult?: string;
  readonly enabled: boolean;
  readonly masked: boolean;
  /** Whether the service is masked only until the next boot. */
  readonly maskedUntilBoot?: true;
  /** Whether the service can be enabled. It is false for a unit without an `[Install]` section. */
  readonly canEnable: boolean;
  /** Whether the service supports reloading its configuration, or undefined if the init system does not report that. */
  readonly canReload?: boolean;
  /**
   * True if the service definitely does not have a socket unit, so there is no socket to restart after a configuration
   * change.
   */
  readonly hasNoSocket?: true;
  /** The socket, timer and path units that start the service while they are active (systemd's `TriggeredBy` property). */
  readonly triggers?: readonly string[];
  /** The active units among {@link triggers}. They are read only to plan a step whose service is already stopped. */
  readonly activeTriggers?: readonly string[];
  /** Whether systemd has loaded the unit under its configured name, and does not report that it needs a reload. */
  readonly isCurrent?: true;
  /** Whether systemd has no record of an earlier start, so that no failure or start rate limit needs to be reset. */
  readonly neverStarted?: true;
  /**
   * Whether the unit is a service that has to be watched after a start, and whose crash systemd records as a failure or
   * as a restart after a failure.
   */
  readonly recordsCrashes?: true;
  /** The units listed in `Also=`. It is set only if `Also=` is the sole setting in the unit's `[Install]` section. */
  readonly also?: readonly string[];
  /** The `UnitFileState` property of the unit, such as `static` or `generated`. See systemctl(1). */
  readonly fileState?: string;
  /** The file from which systemd has loaded the unit. */
  readonly fragment?: string;
  /** The drop-ins that systemd has loaded for the unit, in the order in which it applies them. */
  readonly dropIns?: readonly string[];
  /**
   * The exit status and last log lines of the service, from {@link InitSystem.queryLastRun}. They are fetched only if
   * the service stopped right after starting, to explain the failure.
   */
  readonly lastRun?: string;
  /** The rules that a firewall service loads, by file. They are read only for a plan that starts or enables the service. */
  readonly storedRules?: {
    readonly files: readonly (readonly [path: string, rules: readonly string[]])[];
    readonly connection: SshConnection | undefined;
  };
}

/** The facts that let a script skip queries. They were read immediately before the script runs. */
export interface KnownUnitState
  extends Pick<ServiceFacts, "id" | "isOffline" | "isCurrent" | "neverStarted" | "recordsCrashes"> {
  /** Whether the step has just enabled, disabled or unmasked the unit, which makes systemd reload all unit files. */
  readonly isReloaded?: boolean;
}

/**
 * Builds the scripts that query and control services with one init system. A non-zero exit status means that a script
 * failed.
 */
export interface InitSystem {
  readonly name: InitSystemName;
  /** Returns a script that prints the state of all given services in the format that {@link parse} expects. */
  readonly query: (units: readonly string[]) => Script;
  /**
   * Parses the output of {@link query}.
   *
   * @returns the facts of each service, in the order of `units`
   * @throws ResponseError if the output is incomplete or malformed
   */
  readonly parse: (output: string, units: readonly string[]) => readonly ServiceFacts[];
  /** Returns a script that prints the units listed in a unit's `Also=` setting. It is only implemented for systemd. */
  readonly queryAlso?: (unit: string) => Script;
  /** Returns a script that prints `alias` if disabling the service deletes this name. It is only implemented for systemd. */
  readonly queryAlias?: (unit: string) => Script;
  /** Returns a script that prints the properties of a service's last run, an empty line, and its last log lines. */
  readonly queryLastRun?: (unit: string) => Script;
  readonly start: (unit: string, known?: KnownUnitState) => Script;
  readonly stop: (unit: string) => Script;
  readonly restart: (unit: string) => Script;
  /**
   * Returns a script that reloads a service. It skips a stopped service, which will read its configuration when it
   * starts.
   */
  readonly reload: (unit: string) => Script;
  /**
   * Returns the script that a handler runs instead of a restart or reload if the same apply has just started the
   * service.
   *
   * The service already has the new configuration, so the script normally only verifies that it is still up. It
   * restarts the service only if necessary, for example to update its socket. Init systems that cannot detect a fresh
   * start reliably omit this method.
   */
  readonly settle?: (unit: string) => Script;
  /**
   * Returns a script that fails if the service has died. It is a cheaper alternative to {@link settle} for a service
   * without a socket unit.
   */
  readonly checkRunning?: (unit: string) => Script;
  /** Returns a condition that holds if the service has crashed, as opposed to running or having been stopped. */
  readonly hasCrashed?: (unit: string) => Script;
  /** Returns a condition that holds if a live process is still starting the service. */
  readonly isStarting?: (unit: string) => Script;
  /**
   * Variants of the {@link restart} and {@link settle} scripts that omit the health check, so that the check can run
   * separately. The `watch` script performs the check, and fails if the service does not stay up.
   */
  readonly phases?: Readonly<Record<"restart" | "settle" | "watch", (unit: string) => Script>>;
  readonly enable: (unit: string, known?: KnownUnitState) => Script;
  /**
   * Returns a script that enables and starts a service with one command, or undefined if the service needs the checks of
   * {@link enable} and {@link start}.
   */
  readonly enableAndStart?: (unit: string, facts: ServiceFacts) => Script | undefined;
  readonly disable: (unit: string, known?: KnownUnitState) => Script;
  /** Returns a script that masks a service. It is undefined if the init system does not support masking. */
  readonly mask?: (unit: string) => Script;
  readonly unmask?: (unit: string, known?: KnownUnitState) => Script;
}
