/** @module Turns a phrase into the start of a sentence. */

export const capitalise = (text: string): string => `${text.charAt(0).toUpperCase()}${text.slice(1)}`;
