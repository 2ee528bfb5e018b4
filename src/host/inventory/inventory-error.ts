/** @module Defines the error that is thrown for an invalid inventory. */

/** An error in an inventory. The message never quotes a variable's value, which may be a secret. */
export class InventoryError extends Error {
  override readonly name = "InventoryError";
}

/**
 * Creates an inventory error whose message starts with a location.
 *
 * @param location `FILE` or `FILE:LINE`
 * @param problem a lower-case description without a final period
 */
export const inventoryErrorAt = (location: string, problem: string): InventoryError =>
  new InventoryError(`${location}: ${problem}`);
