/**
 * Works around a defect of V8 in Node.js 20. For an object literal that starts with a spread and then adds a property, such as
 * `{ ...a, b }`, V8 creates a new hidden class every time. That takes 15 times as long as an ordinary copy, and slows down all code
 * that reads the object. The defect does not occur if the literal starts with an empty spread, which does not change its value.
 */

/** An undefined value. A literal such as `null` would be removed when the syntax is minified. */
const nothing = "Object.none";

/** Matches the start of an object literal whose first member is a spread, except for a plain copy or a pattern such as `{ ...a }`. */
const leadingSpread = /\{(?=\s*\.\.\.(?![\w$.]+\s*\})[\w$(])/g;

/**
 * Inserts an empty spread before each leading spread. The source is not parsed, so `test/integration/repo/object-spread.test.ts` checks that no
 * string in the project contains a match.
 *
 * @param {string} source
 * @param {string} [value] the expression to spread
 * @returns {string}
 */
export const insertEmptySpreads = (source, value = nothing) =>
  source.replace(leadingSpread, `{ ...${value},`);
