/**
 * @module Defines the `transport` of an inventory host that Conn3x cannot connect to. The value is a plain string that
 * fails validation, so every engine reports its reason, and only if a circuit uses the host.
 */
import type { AttributeSchema } from "../../values/schema/schema.ts";

const prefix = "unavailable: ";

/** @param reason the cause and a next step, in lower case and without a final period. It must contain no secret. */
export const unavailableTransport = (reason: string): string => prefix + reason;

/** Extends the validation of the `transport` setting, so that it reports the reason. */
export const withUnavailableTransport = (attribute: AttributeSchema): AttributeSchema => ({
  ...attribute,
  check: (value, show) =>
    String(value).startsWith(prefix)
      ? `is not available, because ${String(value).slice(prefix.length)}`
      : attribute.check?.(value, show),
});
