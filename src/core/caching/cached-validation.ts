/** @module Validates the settings of a step once for all hosts on which they are equal. */
import type { Diagnostic } from "../../diagnostics/diagnostic.ts";
import type { Kind } from "../../resources/framework/kind.ts";
import { RecentResults } from "../../values/caching/recent-results.ts";
import type { Value } from "../../values/value.ts";
import { hasValidLogin, validateResource } from "../validate/validate.ts";
import { cachesResults, getSettingsGroup, haveSameSettings } from "./same-settings.ts";

export type ValidationCache = RecentResults<Value, readonly Diagnostic[]>;

export const createValidationCache = (): ValidationCache => new RecentResults(haveSameSettings);

/** Returns the result of {@link validateResource}. A valid login does not contribute to that result. */
export const validateOnce = (cache: ValidationCache, kind: Kind, config: Value): readonly Diagnostic[] =>
  cachesResults(kind) && hasValidLogin(kind.schema, config)
    ? cache.get(getSettingsGroup(kind, config), config, () => validateResource(kind, config))
    : validateResource(kind, config);
