import { JinjaError, type JinjaErrorKind, type JinjaLocation } from "../jinja-error.ts";

/**
 * A value that stands for an undefined variable or a failed filter. As in Ansible, it becomes an error only when it is
 * used, and `default` and `is defined` handle only the kind `undefined`. An operation that uses a marker throws it.
 */
export class Marker {
  readonly kind: JinjaErrorKind;
  readonly reason: string;
  /** The evaluator sets the location, because filters do not have one. */
  location: JinjaLocation | undefined;

  constructor(kind: JinjaErrorKind, reason: string, location?: JinjaLocation) {
    this.kind = kind;
    this.reason = reason;
    this.location = location;
  }

  /** Converts the marker to an error, with the given location if the marker has none. */
  toError(fallback: JinjaLocation): JinjaError {
    return new JinjaError(this.kind, this.reason, this.location ?? fallback);
  }
}

/** Fails where Python raises an exception. The reason must not contain a value, which could be a secret. */
export function fail(reason: string): never {
  throw new Marker("invalid", reason);
}

/** Fails for a feature that Ansible has and Conn3x does not. */
export function failUnsupported(feature: string, advice = ""): never {
  throw new Marker("unsupported", `${feature} is not supported.${advice && ` ${advice}`}`);
}

/** Returns the result of an operation, or the marker that it throws. An exceeded limit always ends the evaluation. */
export function capture<T>(operation: () => T): T | Marker {
  try {
    return operation();
  } catch (error) {
    if (error instanceof Marker && error.kind !== "limit") return error;
    throw error;
  }
}

/** Returns whether a value is undefined, as opposed to defined or failed. */
export const isUndefined = (value: unknown): boolean => value instanceof Marker && value.kind === "undefined";

/** Returns whether a value stands for a withheld secret, or was computed from one. */
export const isSensitive = (value: unknown): value is Marker =>
  value instanceof Marker && value.kind === "sensitive";

/** Converts a stack overflow or a failed allocation to a marker, and returns any other error unchanged. */
export const toMarker = (error: unknown): unknown =>
  error instanceof RangeError
    ? new Marker("limit", "A value or a template is too large or nested too deeply.")
    : error;
