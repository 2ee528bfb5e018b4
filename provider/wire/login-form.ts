/**
 * @module Converts the core's responses back to the form in which the engine sent the login. The core always returns an
 * `ssh` block, but an engine rejects a response whose form differs from the configuration.
 */
import {
  collapseSshBlock,
  collapseSshPath,
  getSshSettings,
  toSshBlock,
  withSshSettings,
} from "../../src/core/index.ts";
import type { Diagnostic } from "../../src/diagnostics/diagnostic.ts";
import { getPath } from "../../src/values/nested-values.ts";
import { at, type Path } from "../../src/values/path.ts";
import { isNull, isUnknown, type Value } from "../../src/values/value.ts";
import { valuesEqual } from "../../src/values/value-equality.ts";

/** Returns an object with its login in the same form as `sent`, the object in the request. */
export function inLoginForm(sent: Value, object: Value): Value {
  const settings = getSshSettings(sent);
  if (settings === undefined) return object;
  return hasLogin(object, settings) ? withSshSettings(object, settings) : collapseSshBlock(object, settings);
}

/**
 * Returns a planned object with its login in the form of the configuration. The engine accepts only configured values,
 * or prior values of the same attribute.
 */
export function inPlannedLoginForm(config: Value, prior: Value, planned: Value): Value {
  const [configured, stored] = [getSshSettings(config), getSshSettings(prior)];
  if (configured === undefined || isNull(planned)) return planned;
  if (stored === undefined || isUnknown(configured)) return withSshSettings(planned, configured);
  return hasLogin(planned, stored) ? withSshSettings(planned, stored) : inLoginForm(config, planned);
}

/** Returns the path that a setting has in `sent`, the object in the request. */
export const toSentPath = (sent: Value, path: Path): Path =>
  getSshSettings(sent) === undefined ? path : collapseSshPath(path);

/** Makes diagnostics point to the attributes of `sent`, the object in the request. */
export const withSentPaths = (sent: Value, diagnostics: readonly Diagnostic[]): readonly Diagnostic[] =>
  diagnostics.map((one) => (one.attribute ? { ...one, attribute: toSentPath(sent, one.attribute) } : one));

function hasLogin(object: Value, settings: Value): boolean {
  const ssh = getPath(object, at("ssh"));
  return ssh !== undefined && valuesEqual(ssh, toSshBlock(settings));
}
