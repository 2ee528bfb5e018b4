/** @module The `display` hooks of a definition, which supply the text of plans and of the history. */

import type { PlanDetail } from "./plan-display.ts";
import type { Displayed, Planned } from "./typed-settings.ts";

/** Adjusts how a plan displays an object. */
export interface DisplayHooks<S> {
  /**
   * Returns the label that a plan shows after the step type, such as the path after `file`. Defaults to the resource's
   * `id`.
   */
  readonly title?: (request: { readonly settings: Displayed<S> }) => string;
  /**
   * Returns extra plan lines for changes that are not visible in the settings, such as the changed files in a directory
   * tree. `before` is empty for a new object.
   */
  readonly details?: (request: {
    readonly before: Displayed<S>;
    readonly after: Displayed<S>;
  }) => readonly PlanDetail[];
  /**
   * Returns the lines that the history records for a change, such as the versions of upgraded packages. The history has no
   * values of settings, so the lines must not quote any. Sensitive settings are unknown, and `before` is empty for a new object.
   */
  readonly history?: (request: {
    readonly before: Partial<Planned<S>>;
    readonly after: Planned<S>;
  }) => readonly string[];
  /** Returns the condition under which the step runs, such as `unless test -e /srv/done`, or an empty string. */
  readonly condition?: (request: { readonly settings: Displayed<S> }) => string;
  /**
   * Returns an explanation for drift that originates outside the host, such as `its branch has moved` for a Git
   * checkout.
   */
  readonly drift?: (request: { readonly settings: Displayed<S> }) => string | undefined;
  /** Returns a phrase for a removal that may not delete the object, such as `is removed if it is empty`. */
  readonly removal?: (request: { readonly settings: Displayed<S> }) => string | undefined;
}
