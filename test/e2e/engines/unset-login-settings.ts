/** @module Makes the `ssh` blocks in the states of different engines comparable. */

/**
 * A reviver for `JSON.parse` that drops the null settings of an `ssh` block. The embedded engine omits them, and every
 * engine reads a missing setting as null.
 */
export const withoutUnsetLoginSettings = (key: string, value: unknown): unknown =>
  key === "ssh" && typeof value === "object" && value !== null
    ? Object.fromEntries(Object.entries(value).filter(([, setting]) => setting !== null))
    : value;
