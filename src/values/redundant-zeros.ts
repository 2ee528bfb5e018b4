/**
 * @module Recognises numbers whose spelling does not survive a conversion to a string.
 */

/**
 * Tests whether a decimal literal has leading zeros (`0400`) or trailing zeros after the point (`1.10`). Such a literal is
 * usually a file mode, a version or an identifier, and its zeros matter.
 */
export const hasRedundantZeros = (literal: string): boolean => /^(?:0\d+|\d+\.\d*0)$/.test(literal);
