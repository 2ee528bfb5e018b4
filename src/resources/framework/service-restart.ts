/** @module Describes starts and restarts of services, so that a handler can skip a redundant restart. */

/** The service that a handler restarts or reloads. */
export interface ServiceRestart {
  /** Identifies the service across all steps and handlers, such as `service nginx`. */
  readonly serviceKey: string;
  /** True for a restart. False for a reload, which is redundant immediately after a restart. */
  readonly isRestart: boolean;
}

/** Records that a step has started a service that was previously stopped. */
export interface ServiceStart extends Pick<ServiceRestart, "serviceKey"> {
  /**
   * Whether the whole service, including its socket, was stopped before the step started it. If so, a handler does not
   * need to restart it.
   */
  readonly isComplete: boolean;
}

/** A start, together with the setting of the step that requires it. */
export interface RequiredStart extends ServiceStart {
  readonly setting: string;
}
